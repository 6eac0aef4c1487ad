// The rules are pure functions, so these tests need no node.
import assert from "node:assert/strict";
import { test } from "node:test";
import { rules } from "../src/booking.js";
import { reject, type Booking, type Context } from "../src/bv.js";

const context: Context = {
  tenant: "default",
  id: "b1",
  version: 1,
  now: "2030-01-01T00:00:00Z",
  principal: "ada",
  byOperator: false,
  commandId: "c1",
  random: 0,
};
const pending: Booking.State = { customer: "ada", guests: 2, note: "by the window", status: "pending" };

test("a booking belongs to the user who requests it", () => {
  const empty: Booking.State = { customer: "", guests: 0, status: "pending" };
  assert.deepEqual(rules.decide.request(empty, { guests: 2, note: "outside" }, { ...context, version: 0 }), {
    requested: { customer: "ada", guests: 2, note: "outside" },
  });
});

test("an edit changes only the fields that it names", () => {
  const booking = { ...pending };
  rules.evolve.edited(booking, { note: "on the terrace" });
  assert.deepEqual(booking, { ...pending, note: "on the terrace" });
});

test("an expired booking cannot be edited", () => {
  assert.deepEqual(
    rules.decide.edit({ ...pending, status: "expired" }, { guests: 3 }, context),
    reject("booking_closed", "the booking is already expired"),
  );
});
