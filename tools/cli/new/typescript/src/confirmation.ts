// A workflow that waits for the customer's confirmation. The node stores each step, so a run survives restarts.
import { minutes, saga, to } from "./bv.js";

export const confirmation = saga("confirmation", {
  input: "Confirmation",
  starts: { "booking.requested": { id: "meta.id", input: { booking: "meta.id" } } },
  ownerSignals: ["confirm"],
  ownerCanRead: true,

  async run(run, { booking }) {
    if (await run.wait("confirm", minutes(15))) {
      await run.call(to("booking", booking, "confirm"));
      return { confirmed: true };
    }
    await run.call(to("booking", booking, "expire"));
    return { confirmed: false };
  },
});
