import { Fragment, type JSX } from "preact";
import { Link } from "wouter-preact";
import { Icon } from "../../../protocols/web/design/icon";
import { Page } from "../../../protocols/web/design/page";
import { bubble } from "../../../protocols/web/design/social/icons";
import { PagedList } from "../../../protocols/web/design/social/lists";
import { CommandButton } from "../../../protocols/web/design/admin/command";
import { counted } from "../../../protocols/web/shared/counted";
import { moment } from "../../../protocols/web/shared/format";
import { node } from "../../../protocols/web/shared/node";
import { age } from "../../../protocols/web/shared/times";
import { usePages } from "../../../protocols/web/shared/use_pages";
import { forgetTimeline } from "./home/timeline";
import { heart } from "./icons";
import { useRefresh } from "./refresh";
import { keyOf, myEntity, type Person, postAddress, profileAddress, refOf } from "./types";

const namesMax = 3;

/** "Ada, Bob and Cy". The node lists the people whom the user follows first. */
function Names({ people, others }: { people: readonly Person[]; others: string }): JSX.Element {
  const parts = [...people.map(({ id, name }) => <Link key={id} href={profileAddress(id)}><bdi>{name || "Removed user"}</bdi></Link>), ...(others ? [others] : [])];
  return <>{parts.map((part, index) => <Fragment key={index}>{index > 0 && (index < parts.length - 1 ? ", " : " and ")}{part}</Fragment>)}</>;
}

export function ActivityPage(): JSX.Element {
  const pages = usePages((cursor, signal) => node.query("ListBvFeedActivity", { cursor }, { signal }), (page) => page.groups, []);
  useRefresh(pages.again);
  return (
    <Page title="Activity">
      <div class="card stack">
        <PagedList pages={pages} label="Activity" empty="Likes and comments on your posts appear here.">
          {({ post, kind, count, people, at = "" }) => {
            // A user likes a post once, but may comment many times.
            const named = people.slice(0, namesMax), otherLikes = count - named.length;
            const others = kind === "like" ? (otherLikes > 0 ? counted(otherLikes, "other") : "") : people.length > namesMax ? "others" : "";
            return (
              <li key={`${keyOf(post)}/${kind}`}>
                <span class={kind === "like" ? "avatar bad" : "avatar info"}><Icon of={kind === "like" ? heart : bubble} /></span>
                <div class="grow activity">
                  <p><Names people={named} others={others} /> {kind === "like" ? "liked" : "commented on"} your post</p>
                  <Link class="one-line small muted" href={postAddress(post)}><bdi>{post.text || "Post removed"}</bdi></Link>
                  <time class="small muted" dateTime={at} title={moment(at)}>{age(at)}</time>
                </div>
                <CommandButton label="Mute" of="this thread" class="small quiet" title="Mute this thread?" says="The thread is muted."
                  send={(_, options) => node.ask(myEntity, "muteThread", refOf(post), options)} onDone={() => { forgetTimeline(); pages.again(); }}>
                  <p>The post and its comments no longer appear in your activity and on your home page.</p>
                </CommandButton>
              </li>
            );
          }}
        </PagedList>
      </div>
    </Page>
  );
}
