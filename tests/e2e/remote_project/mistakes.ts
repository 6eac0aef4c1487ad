// The compiler must reject each marked line.
import { aggregate, code as codeStep, query, reject, saga, schedule, stateOf, to, toSaga, view, type AggregateRules, type Immutable } from "./bv.js";

// @ts-expect-error no such aggregate
to("purses", "p", "close");
// @ts-expect-error no such command
to("purse", "p", "withdrw", { amount: 1 });
// @ts-expect-error no such field
to("parcel", "p", "order", { prse: "p" });
// @ts-expect-error a required field is missing
to("purse", "p", "withdraw");
// @ts-expect-error the field is a number
to("purse", "p", "withdraw", { amount: "1" });
// @ts-expect-error no such parameter
query("CountWithdrawals", { id: "p" });
// @ts-expect-error a Lua aggregate is not remote
aggregate("parcel", {} as never);

type Decide = AggregateRules<"purse">["decide"];
// @ts-expect-error the command does not have this rejection
export const code: Decide["deposit"] = () => reject("purse_empty");
// @ts-expect-error no such event
export const event: Decide["deposit"] = () => ({ deposit: { amount: 1 } });
// @ts-expect-error no such field
export const field: Decide["deposit"] = () => ({ deposited: { amont: 1 } });
// @ts-expect-error an event has no function
export const evolve: AggregateRules<"purse">["evolve"] = { deposited: () => undefined, withdrawn: () => undefined };
// @ts-expect-error only `evolve` changes the state
export const change: Decide["close"] = (state) => (state.balance = 0) || [];
// @ts-expect-error nor a list in it
export const pop = (state: Immutable<{ holds: { count: number }[] }>) => state.holds.pop();
// @ts-expect-error nor an element of that list
export const nested = (state: Immutable<{ holds: { count: number }[] }>) => state.holds[0]!.count++;

saga("started", {
  input: "Payment",
  starts: {
    "parcel.ordered": {
      // @ts-expect-error no such field
      id: "event.id",
      // @ts-expect-error the field is not a text
      input: { parcel: "event.amount", purse: { value: "p" } },
    },
  },
  run: async () => undefined,
});

const child = saga("child", {
  input: "Payment",
  async run(run, input) {
    // @ts-expect-error the entity may not exist
    void (await run.call(stateOf("purse", input.purse))).balance;
    const { events } = await run.call(to("purse", input.purse, "close"));
    // @ts-expect-error no such event
    void events[0]?.deleted;
    // @ts-expect-error not the saga's input
    return input.amount > 0 ? { paid: true } : run.continueWith({ name: "p" });
  },
});

saga("parent", {
  async run(run) {
    // @ts-expect-error not the child's input
    await run.call(toSaga(child, "c", { purse: "p" }));
    const { paid } = await run.call(toSaga(child, "c", { parcel: "p", purse: "p" }));
    // @ts-expect-error the output is a boolean
    return paid.length;
  },
});

// @ts-expect-error not a field of the input
schedule("daily", { rule: "@daily", saga: child, timeField: "at" });

view("rows", {
  row: "PurseRow",
  revision: 1,
  // @ts-expect-error the row lacks a field
  on: { "purse.closed": (_, rows) => rows.put("key", { purse: "p", total: 1 }) },
  // @ts-expect-error no such parameter
  queries: { GetTotal: { get: [{ parameter: "id" }] } },
});

saga("steps", {
  async run(run) {
    const row = await run.step("read", async () => ({ id: 1, at: new Date(), tags: ["a"], pair: [1, "b"] as [number, string] }));
    void [row.at.length, row.tags[0]?.length, row.pair[1].length];
    // @ts-expect-error a date is recorded as a string
    row.at.getTime();
    const charge = codeStep("charge", () => (row.id > 0 ? { id: "c1" } : reject("declined")));
    await run.call(charge, { compensate: ({ id }) => to("purse", id, "close") });
    // @ts-expect-error the result has no such field
    await run.call(charge, { compensate: ({ key }) => to("purse", key, "close") });
    // @ts-expect-error a compensation's function must not be async
    await run.call(charge, { compensate: async ({ id }) => to("purse", id, "close").target });
    await run.all([charge, stateOf("purse", "p")], { compensate: [({ id }) => to("purse", id, "close"), null] });
    await run.all([charge, charge], { compensate: ["a", "b"].map((id) => to("purse", id, "close")) });

    const [[charged, fault]] = await run.tryAll([charge]);
    // @ts-expect-error the call may have failed
    void charged.id;
    if (!fault) void charged.id;

    const won = await run.race([charge, stateOf("purse", "p")], { signals: ["cancel"], timeout: 1 });
    if (won.call === 0) void won.result.id;
    if (won.signal) run.respond(won.payload.length, won.request);
    // @ts-expect-error the other call's result
    if (won.call === 1) void won.result?.id;
    // @ts-expect-error not a signal of the race
    void (won.signal === "stop");

    const input = { parcel: "p", purse: "p" };
    void (await run.call(toSaga(child, "c", input, { restarts: 1, onFailure: "escalate" }))).paid;
    // @ts-expect-error the child may have failed
    void (await run.call(toSaga(child, "c", input, { onFailure: "continue" }))).paid;
    // @ts-expect-error a detached child returns nothing
    void (await run.call(toSaga(child, "c", input, { detached: true }))).paid;
  },
});
