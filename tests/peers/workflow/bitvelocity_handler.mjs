// The workload as a remote handler. measure.mjs writes bv.ts beside this file.
import { aggregate, saga, serve, to } from "./bv.ts";

const counter = aggregate("counter", {
  decide: {
    add: (state, { amount }) => ({ added: { amount, total: state.total + amount } }),
    reset: () => ({ wasReset: {} }),
  },
  evolve: {
    added(state, { total }) { state.total = total; },
    wasReset(state) { state.total = 0; },
  },
});

const five = saga("five", {
  input: "Five",
  async run(run, { first }) {
    let sum = 0;
    for (let step = 0; step < 5; step++) {
      const { events } = await run.call(to("counter", `c${first + step}`, "add", { amount: 1 }));
      sum += events[0].added.total;
    }
    return { sum };
  },
});

serve([counter, five], { port: Number(process.argv[2]) });
