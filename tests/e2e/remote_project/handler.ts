// The handler of remote_sagas_test.py. The variable EDITED selects a later version of its code.
import { aggregate, cancelSaga, hours, http, query, reject, saga, schedule, serve, signalSaga, stateOf, to, toSaga, view } from "./bv.js";
import type { Rows, Run, Types } from "./bv.js";

const edited = process.env["EDITED"] !== undefined;

const purse = aggregate("purse", {
  decide: {
    deposit: (_, { amount }) => ({ deposited: { amount } }),
    payIn: (_, { dollars }) => ({ paidIn: { dollars } }),
    withdraw: (state, { amount }) => (state.balance < amount ? reject("purse_empty") : { withdrawn: { amount } }),
    close: () => ({ closed: {} }),
    number: (_, { serial }) => ({ numbered: { serial } }),
  },
  upcast: { paidIn: ({ dollars }) => ({ deposited: { amount: dollars * 100 } }) },
  evolve: {
    deposited: (state, { amount }) => (state.balance = BigInt(state.balance) + BigInt(amount)),
    withdrawn: (state, { amount }) => (state.balance = BigInt(state.balance) - BigInt(amount)),
    closed: () => undefined,
    numbered: (state, { serial }) => (state.serial = serial),
  },
});

const payment = saga("payment", {
  input: "Payment",
  starts: { "parcel.ordered": { id: "meta.id", input: { parcel: "meta.id", purse: "event.purse", amount: "event.amount" } } },
  ownerSignals: ["confirmed", "declined"],
  async run(run, { parcel, purse, amount }) {
    if (edited) await run.sleep(1); // the added step
    await run.call(to("purse", purse, "withdraw", { amount }), { compensate: to("purse", purse, "deposit", { amount }) }); // the first step
    const signal = await run.wait(["confirmed", "declined"], hours(1));
    if (signal?.name !== "confirmed") return reject("declined");
    await run.pointOfNoReturn();
    await run.call(to("parcel", parcel, "ship"));
    const [state, withdrawals] = await run.all([stateOf("purse", purse), query("CountWithdrawals", { purse })]);
    const audit = await run.call(toSaga("audit", parcel, { purse }));
    return { balance: state?.balance, withdrawals: withdrawals.count, audit, payload: signal.json };
  },
});

const deposit = (id: string) => to("purse", id, "deposit", { amount: 1 });

const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1500);

const trials: Record<string, (run: Run<Types.Trial_Input>, input: Types.Trial) => Promise<unknown>> = {
  echo: async (_, input) => input,
  async concurrent(run) {
    await Promise.all([run.call(deposit("never")), run.sleep(1)]); // concurrent
  },
  async foreign(run) {
    await run.sleep(1); // foreign
    await new Promise((resolve) => setTimeout(resolve, 0));
  },
  async unawaited(run) {
    void run.call(deposit("never")); // unawaited
  },
  async throws(run) {
    await run.sleep(1);
    throw new Error("planted"); // throws
  },
  async floats(run) {
    void (async () => { throw new Error("floating"); })(); // floats
    await run.call(deposit("never"));
  },
  async forgetsReject(run) {
    reject("fraud"); // forgetsReject
    await run.call(deposit("never"));
  },
  async forgetsContinue(run, input) {
    run.continueWith(input); // forgetsContinue
  },
  async forgetsCall(run) {
    await run.sleep(1); // forgetsCall
    // @ts-expect-error a call is not a promise
    await deposit("never");
  },
  emptyCode: async () => reject(""), // emptyCode
  sleepsForever: (run) => run.sleep(Infinity), // sleepsForever
  throwsObject: () => Promise.reject(Object.assign(Object.create(null), { a: 1 })),
  overflows: async () => ({ sum: [2n ** 64n - 1n, 2n ** 64n] }),
  blocks: async () => block(),
  async encodings(run) {
    const get = (path: string) => run.call(http("locks", "GET", path, { query: { cursor: undefined } }));
    const [latin, marked, binary] = [await get("/latin"), await get("/marked"), await get("/binary")];
    return [latin.json, marked.json, [...binary.bytes], await (async () => binary.body)().catch(() => "not text")];
  },
  async catches(run) {
    const seen: string[] = [];
    try {
      await run.sleep(1);
      await run.call(deposit("catches"));
    } catch {
      await run.call(deposit("never"));
    } finally {
      seen.push("finally");
    }
    const [, rejected] = await run.try(to("purse", "catches", "withdraw", { amount: 2 }));
    const [, invalid] = await run.try(to("purse", "catches", "withdraw", { amount: 0 }));
    return [...seen, rejected?.code, invalid?.code, await run.call(stateOf("purse", "never"))];
  },
  async loops(run, { count }) {
    await run.call(deposit("loops"));
    return count > 1 ? run.continueWith({ name: "loops", count: count - 1 }) : run.iteration;
  },
  async service(run) {
    const url = await run.callback("locked");
    const response = await run.call(http<{ path: string }>("locks", "POST", ["locks", "a/b"], { json: { url }, query: { force: true } }));
    const [, missing] = await run.try(http("locks", "GET", "/missing"));
    return [response.status, response.json.path, missing?.code, missing?.status, (await run.wait("locked", null))?.payload];
  },
  async compiled(run) {
    await run.call(to("inventory", "MUG-9", "initialise", { productId: "mug" }));
    const { events } = await run.call(to("inventory", "MUG-9", "receive", { quantity: 4 }));
    return [events[0]?.received?.quantity, (await run.call(query("GetTotal", { purse: "MUG-9" }))).total];
  },
  waits: async (run) => (await run.wait("ping", Infinity))?.json,
  async signals(run) {
    await run.call(signalSaga("trial", "waits", "ping", { from: run.id, share: 0.1 }));
    return (await run.try(cancelSaga("trial", "absent")))[1]?.code;
  },
};

const trial = saga("trial", { input: "Trial", run: (run, input) => trials[input.name]!(run, input) });

function change(rows: Rows<Types.PurseRow>, id: string, amount: bigint, parcels = 0): void {
  const row = rows.get(["purse", id]) ?? { purse: id, total: 0, parcels: 0 };
  rows.put(["purse", id], { purse: id, total: BigInt(row.total) + amount, parcels: row.parcels + parcels });
}

const totals = view("totals", {
  row: "PurseRow",
  revision: edited ? 2 : 1,
  handlesDeletion: true,
  on: {
    "purse.deposited"({ amount }, rows, { id }) {
      change(rows, id, BigInt(amount));
      if (amount === 13 && !edited) throw new Error("unlucky");
      if (amount === 17) block();
    },
    "purse.withdrawn": ({ amount }, rows, { id }) => change(rows, id, -BigInt(amount)),
    "purse.closed": (_, rows, { id }) => rows.remove(["purse", id]),
    "parcel.ordered": ({ purse }, rows) => change(rows, purse, 0n, 1),
    "inventory.received": ({ quantity }, rows, { id }) => change(rows, id, BigInt(quantity)),
  },
  queries: { GetTotal: { get: ["purse", { parameter: "purse" }] }, ListTotals: { page: ["purse"], descending: true } },
});

const yearly = schedule("yearly", { rule: "0 9 1 1 *", zone: "Europe/Berlin", saga: trial, input: { name: "echo" }, timeField: "at" });

serve([purse, payment, trial, totals, yearly], { port: Number(process.argv[2]) });
