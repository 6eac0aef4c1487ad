// A contiguous part of a room's history, and how pages and events change it. Applying an event twice has no second
// effect, so a page that was in flight can be brought up to date by applying the recent events again.
import type { Message, Preview, RoomEvent } from "../types";

export interface History {
  /** Oldest first. `stamps` has the latest edit and reactions that arrived as events. */
  items: readonly (Message & { lacksQuotation?: boolean; stamps?: Record<string, string> })[];
  hasOlder: boolean;
  hasNewer: boolean;
}
export type Direction = "older" | "newer";

export const messagesMax = 300;

export const previewOf = ({ picture, ...message }: Message): Preview => ({ ...message, hasPicture: !!picture });

/** A message of an erased user has no text. */
export function summaryOf({ deleted, text, hasPicture }: Preview): string {
  if (deleted) return "Message deleted";
  return text || (hasPicture ? "Picture" : "Message removed");
}

/** Drops messages at the other end than `kept`. */
export function bounded(history: History, kept: Direction): History {
  if (history.items.length <= messagesMax) return history;
  return kept === "newer" ? { ...history, items: history.items.slice(-messagesMax), hasOlder: true } : { ...history, items: history.items.slice(0, messagesMax), hasNewer: true };
}

function merged(items: readonly Message[], added: readonly Message[]): Message[] {
  const byId = new Map([...items, ...added].map((message) => [message.id, message]));
  return [...byId.values()].sort((first, second) => (first.stamp < second.stamp ? -1 : 1));
}

export const withPage = (history: History, page: History, direction: Direction): History =>
  ({ ...history, items: merged(history.items, page.items), ...(direction === "older" ? { hasOlder: page.hasOlder } : { hasNewer: page.hasNewer }) });

/** Also changes the quotations of the message. Deletion wins over every other change. */
function changed(history: History, id: string, change: (message: Message) => Partial<History["items"][number]>, quotation?: Partial<Preview>): History {
  const items = history.items.map((message) => {
    if (message.id === id && !message.deleted) return { ...message, ...change(message) };
    return quotation && message.replyTo?.id === id && !message.replyTo.deleted ? { ...message, replyTo: { ...message.replyTo, ...quotation } } : message;
  });
  return { ...history, items };
}

export const withQuotation = (history: History, id: string, replyTo: Preview | undefined): History => changed(history, id, () => ({ replyTo, lacksQuotation: false }));

/** The newest reply that arrived as an event, and whose quoted message was not in the history. */
export const nextUnquoted = (history: History | undefined): string | undefined => history?.items.findLast((message) => message.lacksQuotation && !message.deleted)?.id;

function reactionsWith({ reactions }: Message, { emoji, user, withdrawn }: { emoji: string; user: string; withdrawn: boolean }): Message["reactions"] {
  const all = reactions.some((reaction) => reaction.emoji === emoji) ? reactions : [...reactions, { emoji, users: [] }];
  return all
    .map((reaction) => (reaction.emoji === emoji ? { emoji, users: [...reaction.users.filter((other) => other !== user), ...(withdrawn ? [] : [user])] } : reaction))
    .filter(({ users }) => users.length > 0);
}

/** Events from another region can arrive out of order: the latest stamp of each `part` of a message wins. */
function changedIfLatest(history: History, { messageId, stamp }: { messageId: string; stamp: string }, part: string, change: (message: Message) => Partial<Message>, quotation?: Partial<Preview>): History {
  const stamps = history.items.find(({ id }) => id === messageId)?.stamps;
  if (stamp < (stamps?.[part] ?? "")) return history;
  return changed(history, messageId, (message) => ({ ...change(message), stamps: { ...stamps, [part]: stamp } }), quotation);
}

/** A stamp starts with nanoseconds in 16 hexadecimal digits. An imported event's own time is that of the import. */
const timeOf = (stamp: string): string => new Date(parseInt(stamp.slice(0, 16), 16) / 1e6).toISOString();

export function withEvent(history: History, event: RoomEvent): History {
  switch (event.eventType) {
    case "chat.bv_room.posted.v1": {
      const { messageId: id, replyTo, ...posted } = event.payload, { items, hasOlder, hasNewer } = history;
      const outside = (hasOlder && posted.stamp < (items[0]?.stamp ?? "")) || (hasNewer && posted.stamp > (items.at(-1)?.stamp ?? ""));
      if (outside || items.some((message) => message.id === id)) return history;
      const quoted = items.find((message) => message.id === replyTo);
      const message = { ...posted, id, authorName: "", postedAt: timeOf(posted.stamp), edited: false, deleted: false, reactions: [], replyTo: quoted && previewOf(quoted), lacksQuotation: !!replyTo && !quoted };
      return { ...history, items: merged(items, [message]) };
    }
    case "chat.bv_room.edited.v1": {
      const { text } = event.payload;
      return changedIfLatest(history, event.payload, "text", () => ({ text, edited: true }), { text });
    }
    case "chat.bv_room.message_deleted.v1": {
      const removed = { deleted: true, text: "" };
      return changed(history, event.payload.messageId, () => ({ ...removed, replyTo: undefined, picture: undefined, mentions: [], reactions: [] }), removed);
    }
    case "chat.bv_room.reacted.v1":
      return changedIfLatest(history, event.payload, `${event.payload.emoji} ${event.payload.user}`, (message) => ({ reactions: reactionsWith(message, event.payload) }));
    default: return history;
  }
}
