// The rules of contracts/booking.capnp.
import { aggregate, reject, type AggregateRules, type Booking, type Context, type Immutable } from "./bv.js";

function rejectUnlessPending(booking: Immutable<Booking.State>, context: Context) {
  if (context.version === 0) return reject("booking_unknown", "there is no such booking", { kind: "not_found" });
  return booking.status === "pending" ? null : reject("booking_closed", `the booking is already ${booking.status}`);
}

export const rules: AggregateRules<"booking"> = {
  // Turns a command into an event, or rejects it.
  decide: {
    request(_booking, { guests, note }, context) {
      if (context.version > 0) return reject("booking_exists", "this booking ID is already used");
      return { requested: { customer: context.principal, guests, note } };
    },
    edit: (booking, changes, context) => rejectUnlessPending(booking, context) ?? { edited: changes },
    confirm: (booking, _command, context) => rejectUnlessPending(booking, context) ?? { confirmed: {} },
    expire: (booking, _command, context) => rejectUnlessPending(booking, context) ?? { expired: {} },
  },

  // Applies an event to the state.
  evolve: {
    requested: (booking, event) => Object.assign(booking, event),
    edited(booking, { guests, note }) {
      booking.guests = guests ?? booking.guests;
      booking.note = note ?? booking.note;
    },
    confirmed: (booking) => (booking.status = "confirmed"),
    expired: (booking) => (booking.status = "expired"),
  },
};

export const booking = aggregate("booking", rules);
