// The chat page's logic that needs no browser.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { RecentEvents } from "../../web/recent_events";
import { bounded, type History, messagesMax, nextUnquoted, withEvent, withQuotation } from "../../web/room/history";
import { mentionedIn, partialMention } from "../../web/room/mentions";
import type { RoomEvent } from "../../web/types";
import { Backoff } from "../../../../protocols/web/shared/backoff";
import { failureOf, parseQueued } from "../../../../protocols/web/shared/queued";
import { throttled, throttledQueue } from "../../../../protocols/web/shared/throttle";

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

test("an older edit or reaction from another region does not replace a newer one", () => {
  const edited = (stamp: string): RoomEvent => event("edited", { messageId: "m1", stamp, text: `edit ${stamp}` });
  const reacted = (stamp: string, withdrawn: boolean): RoomEvent => event("reacted", { messageId: "m1", stamp, user: "bob", emoji: "👍", withdrawn });
  const { items } = historyOf(posted(1), edited("3"), reacted("5", true), edited("2"), reacted("4", false));
  assert.deepEqual(items.map(({ text, reactions }) => [text, reactions]), [["edit 3", []]]);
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

test("a quotation is loaded only for a reply in the list whose original is not, and only once", () => {
  const history = historyOf(posted(2), posted(3, "m1"), posted(4, "m2"));
  assert.equal(nextUnquoted(history), "m3");
  assert.equal(nextUnquoted(withEvent(withQuotation(history, "m3", undefined), posted(3, "m1"))), undefined);
  assert.equal(nextUnquoted(withEvent({ ...historyOf(posted(2)), hasNewer: true }, posted(3, "m1"))), undefined);
});

test("recent events are kept per room, and are dropped at a gap in the stream or in the membership", () => {
  const recent = new RecentEvents("ada"), edit = event("edited", { messageId: "m1", text: "old" });
  const hasEdit = (room: string, nowMs = 0): boolean => recent.of(room, nowMs).includes(edit);
  for (const room of ["a", "b"]) recent.add(room, edit, 0);
  recent.add("a", event("joined", { user: "bob" }), 0);
  assert.deepEqual([hasEdit("a"), hasEdit("c"), hasEdit("a", 60_000)], [true, false, false]);
  recent.add("a", event("joined", { user: "ada" }), 0);
  assert.deepEqual([hasEdit("a"), hasEdit("b")], [false, true]);
  recent.clear();
  assert.equal(hasEdit("b"), false);
});

/** Returns a function that lets one interval pass. */
function mockTimers(context: TestContext): () => void {
  const timers: (() => void)[] = [];
  context.mock.method(globalThis, "setTimeout", (action: () => void) => timers.push(action));
  return () => timers.splice(0).forEach((action) => action());
}

test("a throttle allows a burst, then one run per interval, loses no call, and recovers when idle", (context) => {
  let runs = 0;
  const tick = mockTimers(context), call = throttled(() => runs++, 3000, 3);
  const flood = (): void => Array.from({ length: 10 }).forEach(call);
  flood();
  assert.equal(runs, 3);
  for (let interval = 0; interval < 20; ++interval) [flood, tick].forEach((step) => step());
  assert.equal(runs, 23);
  for (let interval = 0; interval < 9; ++interval) tick();
  flood();
  assert.equal(runs, 26);
});

test("a throttled queue runs each waiting key once, newest first", (context) => {
  const keys: string[] = [], tick = mockTimers(context), add = throttledQueue((key) => keys.push(key), 4000, 2);
  for (const key of "abcdc") add(key);
  assert.equal(keys.join(""), "ab");
  for (let interval = 0; interval < 5; ++interval) tick();
  assert.equal(keys.join(""), "abcd");
});

test("an outbox skips malformed values, and does not take an unknown outcome for a rejection", () => {
  const item = { id: "1", order: 1, content: { text: "" } };
  assert.deepEqual([null, "{", "null", "7", '{"id":"1","order":1}', JSON.stringify(item)].flatMap((stored) => parseQueued(stored) ?? []), [item]);
  assert.deepEqual([429, 403, 500, 200].map(failureOf), ["temporary", "rejected", "unsure", "unsure"]);
});

test("a mention is a whole name after an @, and not part of an email address", () => {
  const people = [{ id: "1", name: "Ann" }, { id: "2", name: "Ann Lee" }, { id: "3", name: "李明" }, { id: "4", name: "Ann" }];
  assert.deepEqual(mentionedIn("@Ann Lee, 你好@李明！ @Ann @Ann", people), ["2", "3", "1"]);
  assert.deepEqual(mentionedIn("@Anna wrote to shop@Ann", people), []);
  assert.deepEqual(["hi @An", "@", "shop@An", "@Ann "].map(partialMention), ["An", "", undefined, undefined]);
});
