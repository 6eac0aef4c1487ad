// The user's rooms. Unread counts come from the node only: the page never counts, it asks again.
import { signal } from "@preact/signals";
import { createContext } from "preact";
import { useContext, useEffect, useMemo, useRef } from "preact/hooks";
import { node } from "../../../../protocols/web/shared/node";
import { throttled } from "../../../../protocols/web/shared/throttle";
import { type Answer, useAnswer } from "../../../../protocols/web/shared/use_answer";
import { visible } from "../../../../protocols/web/shared/use_events";
import { me } from "../../../../protocols/web/shared/who";
import { command, status, streamStarts, useUpdates } from "../connection";
import { labelOf, rememberName } from "../names";
import { outbox } from "../outbox";
import type { MyRoom, MyRooms, RoomEvent } from "../types";

/** docs/apps/chat.md adds up the request rates. Events that arrive together use one request of the burst. */
const refreshIntervalMs = 3000, refreshBurst = 8, burstIntervalMs = 500;
/** Half of the presence lease. */
const presenceIntervalMs = 30_000;
/** For this long after the user has joined a room, the list may not have it yet. */
const listOldForMs = 30_000;
const departuresMax = 100;

export const roomAddress = (id: string): string => `/chat/rooms/${encodeURIComponent(id)}`;
export const titleOf = (room: Pick<MyRoom, "name" | "peer">): string => (room.peer ? labelOf(room.peer) : room.name || "Direct message");
export const myEntity = `bv_chat_user/${me}` as const;

export const MyRoomsContext = createContext<Answer<MyRooms>>(undefined!);
export const useMyRooms = (): Answer<MyRooms> => useContext(MyRoomsContext);

/** The rooms in which the user's membership has ended while this page was open. */
export const departures = signal<readonly { room: string; reason: "left" | "removed" | "banned" }[]>([]);

function noteDeparture(room: string, event: RoomEvent): void {
  const others = departures.value.filter((departure) => departure.room !== room).slice(-departuresMax);
  if (event.eventType === "chat.bv_room.joined.v1") departures.value = others;
  if (event.eventType === "chat.bv_room.banned.v1") departures.value = [...others, { room, reason: "banned" }];
  if (event.eventType === "chat.bv_room.left.v1" && !departures.value.some((departure) => departure.room === room))
    departures.value = [...others, { room, reason: event.payload.by === me ? "left" : "removed" }];
}

/** Call once, at the top of the application. Also renews the user's presence. */
export function useLiveRooms(): Answer<MyRooms> {
  const rooms = useAnswer(async (signal) => {
    const found = await node.query("ListBvChatRooms", {}, { signal });
    if (found.ok) rememberName(me, found.value.me.name);
    return found;
  }, []);
  const connected = status.value === "connected", membershipChangedMs = useRef(-Infinity), wasHidden = useRef(false);
  const refresh = useMemo(() => throttled(throttled(() => visible.peek() && rooms.again(), refreshIntervalMs, refreshBurst), burstIntervalMs), []);
  useEffect(() => {
    if (visible.value && wasHidden.current) refresh();
    wasHidden.current = !visible.value;
  }, [visible.value]);

  useUpdates((update) => {
    if (update.kind === "user") refresh();
    if (update.kind !== "event" || update.event.eventType === "chat.bv_room.reacted.v1") return;
    // An admin's stream has all rooms, as has everyone's in auth mode dev.
    const { room, event } = update, aboutMe = "user" in event.payload && event.payload.user === me;
    if (aboutMe) noteDeparture(room, event);
    if (aboutMe) membershipChangedMs.current = performance.now();
    const listMayBeOld = !rooms.value || performance.now() - membershipChangedMs.current < listOldForMs;
    if (listMayBeOld || rooms.value?.items.some(({ id }) => id === room)) refresh();
  });
  useEffect(() => void (streamStarts.value && refresh()), [streamStarts.value]);
  useEffect(() => void (connected && outbox.flush()), [connected]);
  useEffect(() => {
    const renew = (): void => void command(myEntity, "online");
    renew();
    // Other users' presence has no events, and a failed handshake does not say that the login has ended.
    const timer = setInterval(() => { renew(); refresh(); }, presenceIntervalMs);
    return () => clearInterval(timer);
  }, [connected]);
  return rooms;
}
