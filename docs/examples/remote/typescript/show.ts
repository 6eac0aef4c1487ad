// The rules of ../show.capnp.
import { aggregate, reject, seconds, type Immutable, type Show } from "./bv.js";

function shortage(show: Immutable<Show.State>, count: number) {
  if (show.tickets === 0) return reject("show_unknown", "there is no such show", { kind: "not_found" });
  const left = show.holds.reduce((rest, hold) => rest - hold.count, show.tickets - show.sold);
  return left < count ? reject("sold_out", `${left} are left`, { forNow: true }) : null;
}

const endOf = (hold: Show.Hold): number => Date.parse(hold.until ?? "");

function removeHold(show: Show.State, holdId: string): void {
  show.holds = show.holds.filter((hold) => hold.holdId !== holdId);
}

export const show = aggregate("show", {
  decide: {
    open: (_show, { tickets }, context) => (context.version > 0 ? reject("show_exists") : { opened: { tickets } }),
    sell: (show, { order, count }) => shortage(show, count) ?? { sold: { order, count } },
    hold(show, { holdId, count, seconds: duration }, context) {
      if (show.holds.some((hold) => hold.holdId === holdId)) return reject("hold_exists");
      const until = new Date(Date.parse(context.now) + seconds(duration)).toISOString();
      return shortage(show, count) ?? { held: { holdId, count, until } };
    },
    confirm(show, { holdId }, context) {
      const hold = show.holds.find((hold) => hold.holdId === holdId && endOf(hold) > Date.parse(context.now));
      return hold ? { confirmed: { holdId, count: hold.count } } : reject("hold_unknown");
    },
    expire: (show, _command, context) =>
      show.holds.filter((hold) => endOf(hold) <= Date.parse(context.now)).map(({ holdId }) => ({ lapsed: { holdId } })),
  },

  evolve: {
    opened: (show, event) => (show.tickets = event.tickets),
    sold: (show, event) => (show.sold += event.count),
    held: (show, event) => show.holds.push(event),
    confirmed(show, event) {
      show.sold += event.count;
      removeHold(show, event.holdId);
    },
    lapsed(show, event) {
      show.lapsed += 1;
      removeHold(show, event.holdId);
    },
  },

  wakeUp: (show) => (show.holds.length > 0 ? { at: new Date(Math.min(...show.holds.map(endOf))), command: { expire: {} } } : null),
});
