// The chat page's logic that needs no browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { bounded, type History, messagesMax, withEvent } from "../../../web/chat/room/history";
import { mentionedIn, partialMention } from "../../../web/chat/room/mentions";
import type { RoomEvent } from "../../../web/chat/types";
import { Backoff } from "../../../web/shared/backoff";

const event = (name: string, payload: object): RoomEvent => ({ eventType: `chat.bv_room.${name}.v1`, payload }) as RoomEvent;
const posted = (number: number, replyTo = ""): RoomEvent =>
  event("posted", { messageId: `m${number}`, stamp: String(number).padStart(4, "0"), author: "ada", text: `text ${number}`, replyTo, mentions: [] });
const historyOf = (...events: RoomEvent[]): History => events.reduce(withEvent, { items: [], hasOlder: false, hasNewer: false });
const ids = ({ items }: History): string[] => items.map(({ id }) => id);

test("back-off is reset only after a minute of working, not by a connection", () => {
  const backoff = new Backoff();
  const afterWorking = (durationMs: number): number => (backoff.working(0), backoff.nextDelayMs(durationMs));
  for (const ceilingMs of [1000, 2000, 4000, 8000, 16_000, 30_000, 30_000]) {
    const delayMs = afterWorking(59_999);
    assert.ok(delayMs >= ceilingMs / 2 && delayMs <= ceilingMs, `${delayMs} ms for a ceiling of ${ceilingMs} ms`);
  }
  assert.ok(afterWorking(60_000) <= 1000);
});

test("clients do not reconnect at the same moment, and none before the server's delay", () => {
  const delays = Array.from({ length: 100 }, () => new Backoff().nextDelayMs(0, 5000));
  assert.ok(Math.min(...delays) >= 5000 && Math.max(...delays) - Math.min(...delays) > 250);
});

test("applying events again changes nothing, and deletion wins over a later edit", () => {
  const reacted = (user: string, withdrawn: boolean): RoomEvent => event("reacted", { messageId: "m2", user, emoji: "👍", withdrawn });
  const events = [
    posted(1), posted(2, "m1"), reacted("bob", false), reacted("bob", false), reacted("cy", false), reacted("cy", true),
    event("message_deleted", { messageId: "m1" }), event("edited", { messageId: "m1", text: "back again" }),
  ];
  const history = historyOf(...events);
  assert.deepEqual(history.items.map(({ text, replyTo, reactions }) => [text, replyTo?.text, reactions]), [["", undefined, []], ["text 2", "", [{ emoji: "👍", users: ["bob"] }]]]);
  assert.deepEqual(events.reduce(withEvent, history), history);
});

test("a message is placed by its stamp, and never beyond an end that has more messages", () => {
  const middle = { ...historyOf(posted(5), posted(3)), hasOlder: true, hasNewer: true };
  assert.deepEqual(ids([posted(1), posted(4), posted(9)].reduce(withEvent, middle)), ["m3", "m4", "m5"]);
});

test("a full list drops messages at the far end, and offers to load them again", () => {
  const full = historyOf(...Array.from({ length: messagesMax + 1 }, (_, index) => posted(index)));
  const newer = bounded(full, "newer"), older = bounded(full, "older");
  assert.deepEqual([ids(newer)[0], newer.items.length, newer.hasOlder, newer.hasNewer], ["m1", messagesMax, true, false]);
  assert.deepEqual([ids(older)[0], older.items.length, older.hasOlder, older.hasNewer], ["m0", messagesMax, false, true]);
});

test("a mention is a whole name after an @, and not part of an email address", () => {
  const people = [{ id: "1", name: "Ann" }, { id: "2", name: "Ann Lee" }, { id: "3", name: "李明" }, { id: "4", name: "Ann" }];
  assert.deepEqual(mentionedIn("@Ann Lee, 你好@李明！ @Ann @Ann", people), ["2", "3", "1"]);
  assert.deepEqual(mentionedIn("@Anna wrote to shop@Ann", people), []);
  assert.deepEqual(["hi @An", "@", "shop@An", "@Ann "].map(partialMention), ["An", "", undefined, undefined]);
});
