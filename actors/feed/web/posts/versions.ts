// The newest known version of each post that has changed since it was listed. A page that was in flight during a like or
// an edit has a lower revision, so it cannot make the numbers jump back.
import { signal } from "@preact/signals";
import { reasonOf } from "../../../../protocols/web/design/states";
import { toast } from "../../../../protocols/web/design/toasts";
import { node } from "../../../../protocols/web/shared/node";
import { keyOf, myEntity, type Post, type PostRef, refOf } from "../types";

const versionsMax = 1000;

/** Null for a deleted post. */
const versions = signal<ReadonlyMap<string, Post | null>>(new Map());
/** The likes and withdrawals that the node has yet to confirm. */
const intentions = signal<ReadonlyMap<string, boolean>>(new Map());

const withLike = (post: Post, liked: boolean): Post => ({ ...post, liked, likes: post.likes + Number(liked) - Number(post.liked) });

function confirmed(post: Post): Post | null {
  const known = versions.value.get(keyOf(post));
  return known === null || (known && known.revision > post.revision) ? known : post;
}

/** What to show for a listed post; null if it is deleted. */
export function currentOf(listed: Post): Post | null {
  const post = confirmed(listed);
  return post && withLike(post, intentions.value.get(keyOf(post)) ?? post.liked);
}

function store(key: string, post: Post | null): void {
  versions.value = new Map([...versions.value].slice(1 - versionsMax)).set(key, post);
}

export const remember = (post: Post): void => store(keyOf(post), confirmed(post));
export const noteDeleted = (post: PostRef): void => store(keyOf(post), null);

/** False if the post could not be read. */
export async function refresh(post: PostRef): Promise<boolean> {
  const thread = await node.query("GetBvFeedThread", { ...refOf(post), limit: 1 });
  if (thread.ok) remember(thread.value.post);
  else if (thread.code === "post_unknown") noteDeleted(post);
  return thread.ok;
}

/** Shown at once. One command per post is in flight at a time, so the last click wins. */
export async function setLiked(listed: Post, liked: boolean): Promise<void> {
  const key = keyOf(listed), inFlight = intentions.value.has(key);
  intentions.value = new Map(intentions.value).set(key, liked);
  if (inFlight) return;
  for (let sent: boolean | undefined; sent !== intentions.value.get(key); ) {
    sent = intentions.value.get(key)!;
    const outcome = await node.ask(myEntity, "like", { ...refOf(listed), liked: sent });
    if (!outcome.ok) {
      toast(`The like was not saved. ${reasonOf(outcome)}`);
      break;
    }
    const before = confirmed(listed);
    if (!(await refresh(listed)) && before && before.liked !== sent) remember({ ...withLike(before, sent), revision: before.revision + 1 });
  }
  intentions.value = new Map([...intentions.value].filter(([other]) => other !== key));
}
