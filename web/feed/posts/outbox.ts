import { node } from "../../shared/node";
import { openOutbox } from "../../shared/outbox";
import { me } from "../../shared/who";
import { showOwnPost } from "../home/timeline";
import { myEntity, type PostRef } from "../types";
import { refresh } from "./versions";

export interface Outgoing {
  text: string;
  /** For a comment. */
  parent?: PostRef | undefined;
}

export const outbox = openOutbox<Outgoing>("feed", async ({ id, content: { text, parent } }) => {
  const outcome = await (parent ? node.ask(myEntity, "comment", { ...parent, commentId: id, text }, { key: id }) : node.ask(myEntity, "post", { postId: id, text }, { key: id }));
  // The item stays in the queue, and so on the screen, until its result is there.
  if (outcome.ok) await (parent ? refresh(parent) : showOwnPost({ author: me, postId: id }));
  return !outcome.ok && outcome.code === "post_unknown" ? { ...outcome, detail: "the post was deleted" } : outcome;
});
