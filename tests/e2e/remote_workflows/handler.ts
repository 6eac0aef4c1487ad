// The handler of remote_workflows_test.py. Its code steps record their effects in the folder FOLDER, and wait there for
// files that the test creates. The variable EDITED selects a later version of its code.
import { code, hours, reject, saga, serve, to, toSaga, type Run, type StepContext, type Types } from "./bv.js";
import { getRandomValues, randomBytes, randomInt, randomUUID, webcrypto } from "node:crypto";
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";

const folder = process.env["FOLDER"];
const edited = process.env["EDITED"] !== undefined;

type TrialRun = Run<Types.Trial_Input>;

/** Returns how many effects the run has had. */
function record(run: TrialRun, effect: unknown): number {
  appendFileSync(`${folder}/${run.id}.effects`, `${JSON.stringify(effect)}\n`);
  return readFileSync(`${folder}/${run.id}.effects`, "utf8").split("\n").length - 1;
}

async function released(run: TrialRun, { signal }: Pick<StepContext, "signal">): Promise<void> {
  try {
    while (!existsSync(`${folder}/${run.id}.released`)) await pause(10, undefined, { signal });
  } catch (error) {
    record(run, `aborted: ${signal.reason.message}`);
    throw error;
  }
}

const effect = (run: TrialRun, name: string) => code(name, () => void record(run, name));
const declined = code("decline", () => reject("declined", "the card was declined"));
const held = (run: TrialRun) =>
  code("hold", async (context) => {
    record(run, `attempt ${context.attempt}`);
    await released(run, context);
    return "released";
  });
const child = (run: TrialRun, name: string, options: Parameters<typeof toSaga>[3]) => toSaga("trial", `of-${run.id}`, { name }, options);

const draws = (run: TrialRun) => ({
  uuids: [run.uuid(), run.uuid(), randomUUID(), crypto.randomUUID(), webcrypto.randomUUID()],
  numbers: [run.random(), Math.random(), Math.random()],
  times: [Date.now(), new Date().getTime(), new (class extends Date {})().getTime(), run.now().getTime()],
  texts: [Date(), new Intl.DateTimeFormat("en", { second: "numeric", fractionalSecondDigits: 3 }).format()],
  clocks: [performance.now(), process.uptime(), process.hrtime(), process.hrtime.bigint()],
});

const trials: Record<string, (run: TrialRun, input: Types.Trial) => Promise<unknown>> = {
  // Code steps
  async records(run) {
    const value = await run.step("read", async () => (record(run, "read"), { at: new Date(0), wide: 2n ** 63n, none: null }));
    return [value, await run.step("null", () => null), typeof (await run.step("nothing", () => undefined))];
  },
  retries: (run) =>
    run.step(
      "flaky",
      ({ attempt, idempotencyKey, heartbeat, lastHeartbeat }: StepContext<{ done: number }>) => {
        record(run, { attempt, key: idempotencyKey, done: lastHeartbeat?.done ?? 0, at: Date.now() });
        heartbeat({ done: attempt });
        if (attempt < 3) throw new Error("not yet");
        return attempt;
      },
      { retryDelay: 600, retryDelayMax: 600 },
    ),
  async fails(run) {
    const options = { attempts: 2, retryDelay: 1 };
    const throws = code("throw", () => {
      throw new Error(`planted ${record(run, "throw")}`); // throws
    });
    const floats = code("float", () => (void Promise.reject(new Error("floating")), pause(hours(1), 0, { ref: false })));
    const results = [
      await run.try(throws, options),
      await run.try(code("reject", () => (record(run, "reject"), reject("declined", "no", { kind: "forbidden" }))), options),
      await run.try(code("busy", () => (record(run, "busy"), reject("locked", "later", { forNow: true }))), options),
      await run.try(floats, options),
      await run.try(code("nest", () => run.sleep(1)), options),
    ];
    return results.map(([, fault]) => fault);
  },
  unrecordable: (run) => run.step("map", () => (record(run, "map"), new Map()), { compensate: effect(run, "never") }),
  holds: (run) => run.call(held(run), { attempts: 1, compensate: effect(run, "undo") }),
  timesOut: (run) => run.call(held(run), { attemptTimeout: 1 }),
  async fallsSilent(run) {
    return (await run.try(held(run), { heartbeatTimeout: 1, attempts: 1 }))[1]?.code;
  },
  async resumes(run) {
    const copy = async (context: StepContext<string>) => {
      record(run, context.lastHeartbeat ?? "start");
      context.heartbeat("halfway");
      await released(run, context);
    };
    await run.step("copy", copy);
  },
  async repaired(run) {
    await run.pointOfNoReturn();
    return run.step("connect", () => (record(run, "connect") > 1 ? "connected" : Promise.reject(new Error("down"))), { attempts: 1 });
  },
  renamed: (run) => run.step(edited ? "new name" : "old name", (context) => (record(run, "began"), released(run, context))),
  async large(run, { text }) {
    const doubled = await run.step("double", () => text + text);
    return doubled.length === text.length * 2 ? doubled : reject("truncated");
  },

  // Compensations
  async refunds(run) {
    const refund = (charge: { id: string }) => effect(run, `refund ${charge.id}`);
    await run.step("charge", () => ({ id: "c1" }), { compensate: refund });
    await run.call(to("ticket", run.id, "issue"), { compensate: ({ version }) => effect(run, `void ticket ${version}`) });
    await run.tryAll([code("second", () => ({ id: "c2" })), declined, code("free", () => 0)], {
      compensate: [refund, () => effect(run, "never"), () => null],
    });
    await run.call(effect(run, "book"), { compensate: code("cancel", () => reject("gone")), compensationAccepts: ["gone"] });
    return reject("sold_out");
  },
  refundsAfterCancel: (run) => run.call(held(run), { compensate: (result) => effect(run, `refund ${result}`) }),
  async corrected(run) {
    await run.step("charge", () => "c1", { compensate: (id) => (edited ? effect(run, `refund ${id}`) : declined) });
    return reject("sold_out");
  },

  // Concurrent calls
  triesAll: (run) => run.tryAll([code("one", () => 1), declined]),
  async races(run) {
    const never = code("never", ({ signal }) => pause(hours(1), 0, { signal }));
    const won = [
      await run.race([never, declined, code("fast", () => pause(20, "fast"))]),
      await run.race([never], { timeout: 20 }),
      (await run.race([declined, declined])).fault?.code,
      await run.race([never], { signals: ["stop"] }),
    ];
    run.respond("stopped");
    return won;
  },

  // Supervision
  failsTwice: (run) => run.step("start", () => (record(run, "start") < 3 ? reject("not_yet") : "started")),
  rejects: async () => reject("broken"),
  waits: async (run) => (await run.wait("go")).payload,
  restarts: (run) => run.call(child(run, "failsTwice", { restarts: 2 })),
  continues: async (run) => [await run.call(child(run, "rejects", { onFailure: "continue" }))],
  escalates: (run) => run.call(child(run, "rejects", { onFailure: "escalate" })),
  cancelsChild: (run) => run.call(child(run, "waits", { wait: false, onParentEnd: "cancel" })),
  async detaches(run) {
    await run.call(child(run, "waits", { detached: true }));
    return reject("failed");
  },

  // Stable values
  async draws(run) {
    const first = draws(run);
    const seenByStep = await run.step("echo", () => first);
    const real = await run.step("draw", () => ({ uuid: randomUUID(), bytes: randomBytes(4).length, now: Date.now() }));
    await run.sleep(5);
    return { first, seenByStep, real, later: draws(run), isDate: new Date() instanceof Date && new Date().constructor === Date };
  },
  randomBytes: async () => randomBytes(4), // randomBytes
  randomInt: async () => randomInt(4), // randomInt
  getRandomValues: async () => getRandomValues(new Uint8Array(4)), // getRandomValues

  async patches(run) {
    const fees = [edited && run.patched("fee")];
    if (fees[0]) await run.call(effect(run, "fee"));
    await run.wait("go");
    fees.push(edited && run.patched("fee"), edited && run.patched("receipt"));
    await run.sleep(1);
    return fees;
  },
};

const trial = saga("trial", { input: "Trial", run: (run, input) => trials[input.name]!(run, input) });

const tab = saga("tab", {
  ownerSignals: ["tip", "close"],
  ownerCanRead: true,
  usersCanStart: true,
  async run(run) {
    run.admit("bob", ["tip"]);
    run.setAttributes({ table: 7, open: true });
    for (let total = 0; ; ) {
      run.publish({ total });
      const signal = await run.wait(["tip", "close"]);
      if (signal.name === "close") {
        run.setAttributes({ open: false });
        return total;
      }
      if (Number(signal.json) < 0) run.rejectSignal("tip_negative", "a tip cannot be negative");
      else run.respond({ total: (total += Number(signal.json)) }, signal.request);
    }
  },
});

const echo = saga("echo", { repeatable: true, run: async (run) => (await run.wait("say")).payload });

serve([trial, tab, echo], { port: Number(process.argv[2]) }, { maxConcurrentSteps: Number(process.env["STEPS_MAX"] ?? 1000) });
