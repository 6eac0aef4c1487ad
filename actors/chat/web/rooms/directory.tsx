import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Icon } from "../../../../protocols/web/design/icon";
import { Heading } from "../../../../protocols/web/design/page";
import { arrowLeft } from "../../../../protocols/web/design/social/icons";
import { PagedList, SearchField } from "../../../../protocols/web/design/social/lists";
import { Badge } from "../../../../protocols/web/design/states";
import { counted } from "../../../../protocols/web/shared/counted";
import { node } from "../../../../protocols/web/shared/node";
import { usePages, useSettled } from "../../../../protocols/web/shared/use_pages";
import { roomAddress } from "./my_rooms";
import { RoomAvatar } from "./room_list";

/** Shown on a narrow screen only, where the room list is a screen of its own. */
export const BackLink = (): JSX.Element => <Link class="button quiet square back" href="/chat" aria-label="All conversations"><Icon of={arrowLeft} /></Link>;

export function Directory(): JSX.Element {
  const [typed, setTyped] = useState(""), text = useSettled(typed);
  const pages = usePages((cursor, signal) => node.query("ListBvChatPublicRooms", { q: text || undefined, cursor }, { signal }), (page) => page.items, [text]);
  return (
    <>
      <div class="bar"><BackLink /><Heading title="Public rooms" /></div>
      <div class="sheet stack">
        <SearchField label="Search rooms" onText={setTyped} />
        <PagedList pages={pages} label="Public rooms" empty={text ? "No public room matches." : "There are no public rooms yet."}>
          {(room) => (
            <li key={room.id}>
              <RoomAvatar id={room.id} kind="public" />
              <div class="grow">
                <Link class="one-line" href={roomAddress(room.id)}><bdi>{room.name}</bdi></Link>
                <p class="small muted">{counted(room.memberCount, "member")}{room.topic && <> · <bdi>{room.topic}</bdi></>}</p>
              </div>
              {room.joined && <Badge tone="good">Joined</Badge>}
            </li>
          )}
        </PagedList>
      </div>
    </>
  );
}
