import type { JSX } from "preact";
import { Link, useLocation } from "wouter-preact";
import { Icon } from "../../../../protocols/web/design/icon";
import { Avatar } from "../../../../protocols/web/design/social/avatar";
import { Loaded, Refusal } from "../../../../protocols/web/design/states";
import { toast } from "../../../../protocols/web/design/toasts";
import { lock } from "../../../../protocols/web/design/admin/icons";
import { node } from "../../../../protocols/web/shared/node";
import { age } from "../../../../protocols/web/shared/times";
import { useAct } from "../../../../protocols/web/shared/use_answer";
import { me } from "../../../../protocols/web/shared/who";
import { hash } from "../icons";
import { outbox } from "../outbox";
import { summaryOf } from "../room/history";
import { nameOf } from "../names";
import type { MyRoom } from "../types";
import { myEntity, roomAddress, titleOf, useMyRooms } from "./my_rooms";

const countShownMax = 99;
const short = (count: number | bigint): string => (count > countShownMax ? `${countShownMax}+` : `${count}`);

export const RoomAvatar = ({ id, kind, peer }: Pick<MyRoom, "id" | "kind" | "peer">): JSX.Element =>
  peer ? <Avatar {...peer} /> : <Avatar id={id} name=""><Icon of={kind === "public" ? hash : lock} /></Avatar>;

function RoomLink({ room }: { room: MyRoom }): JSX.Element {
  const [path] = useLocation(), last = room.lastMessage, href = roomAddress(room.id);
  const failed = outbox.items.value.some((item) => item.rejection && item.content.room === room.id);
  return (
    <Link href={href} aria-current={path === href ? "page" : undefined} class={room.unread ? "unread" : undefined}>
      <RoomAvatar {...room} />
      <span class="name one-line"><bdi>{titleOf(room)}</bdi>{room.peer?.online && <span class="unseen">, online</span>}</span>
      <time class="muted" dateTime={last?.postedAt}>{last?.postedAt && age(last.postedAt)}</time>
      <span class="one-line small muted">
        {last && (last.author === me ? "You: " : !room.peer && <><bdi>{last.authorName || nameOf(last.author)}</bdi>: </>)}
        <bdi>{last ? summaryOf(last) : "No messages yet"}</bdi>
      </span>
      <span class="counts">
        {failed && <span class="badge bad">Not sent</span>}
        {room.unreadMentions > 0 && <span class="badge warn">@{short(room.unreadMentions)}<span class="unseen"> mentioning you</span></span>}
        {room.unread > 0 && <span class="badge count">{short(room.unread)}<span class="unseen"> unread</span></span>}
      </span>
    </Link>
  );
}

export function RoomList(): JSX.Element {
  const rooms = useMyRooms(), marking = useAct(), hasUnread = rooms.value?.items.some((room) => room.unread > 0);
  async function markAllRead(): Promise<void> {
    if (!hasUnread || !(await marking.run(() => node.ask(myEntity, "markAllRead")))) return;
    rooms.again();
    toast("All messages are marked as read.");
  }
  return (
    <nav aria-label="Conversations">
      <div class="row apart">
        <span class="small muted">Conversations</span>
        <button type="button" class="small quiet" aria-disabled={!hasUnread} onClick={() => void markAllRead()}>Mark all read</button>
      </div>
      <Refusal why={marking.problem} />
      <Loaded from={rooms}>{({ items }) => <ul class="plain">{items.map((room) => <li key={room.id}><RoomLink room={room} /></li>)}</ul>}</Loaded>
    </nav>
  );
}
