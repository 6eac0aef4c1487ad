// Replaces src/main.ts of `bv new --typescript`. The environment variable MISTAKE selects a bug.
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { rules } from "./booking.js";
import { aggregate, code, reject, saga, serve, view } from "./bv.js";
import { confirmation } from "./confirmation.js";
import { bookings } from "./my_bookings.js";

const mistake = process.env["MISTAKE"];
if (mistake === "import") throw new Error("no database");

function hang(): never {
  writeFileSync("hangs", "");
  for (;;);
}

const booking = aggregate("booking", {
  ...rules,
  decide: {
    ...rules.decide,
    request(state, command, context) {
      if (command.note === "odd") {
        console.log("an odd request");
        appendFileSync("requests", ".");
        const count = readFileSync("requests").length;
        if (mistake === "throw") throw new Error("odd note");
        if (mistake === "exit" && count === 1) process.exit(7);
        if (mistake === "kill") process.kill(process.pid, "SIGKILL");
        if (mistake === `hang at ${count}`) hang();
      }
      return rules.decide.request(state, command, context);
    },
  },
});

const notes = view("notes", {
  row: "BookingRow",
  revision: 1,
  on: {
    "booking.requested"({ customer }, rows, { id }) {
      if (mistake === "view") throw new Error("no row");
      rows.put(id, { id, customer, guests: mistake === "impure" ? Math.floor(Math.random() * 2 ** 31) : 0, status: "" });
    },
  },
});

function real(): { id: string } {
  writeFileSync("executed", "");
  return { id: "real" };
}

const deposit = saga("deposit", {
  input: "Confirmation",
  async run(run) {
    if (mistake === "saga") throw new Error("no deposit");
    const { id } = await run.step("charge", real, { compensate: () => code("refund", real) });
    const [mail, fault] = await run.try(code("mail", real), { attempts: 2 });
    if (fault?.code === "bounced") return reject("no_mail");
    return `${id} ${fault?.code ?? JSON.stringify(mail)}`;
  },
});

if (mistake !== "no serve") serve([booking, confirmation, bookings, notes, deposit], { path: ".handler.sock" });
