// The handler of code_steps_test.py. The variables PGHOST and so on name the database.
import { saga, serve, type StepContext } from "./bv.js";
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { Pool } from "pg";

const pool = new Pool();

/** Only the idempotency key prevents a second row. Returns the row's ID. */
async function book(run: string, part: string, reference: string, { idempotencyKey, signal }: StepContext): Promise<number> {
  await pool.query("INSERT INTO executions VALUES ($1, $2)", [run, part]);
  const { rows } = await pool.query<{ id: number }>(
    `INSERT INTO entries (key, run, part, reference) VALUES ($1, $2, $3, $4)
     ON CONFLICT (key) DO UPDATE SET key = excluded.key RETURNING id`,
    [idempotencyKey, run, part, reference],
  );
  // The row is committed and the node does not know it, which is when the test kills a process.
  while ((await pool.query("SELECT 1 FROM held WHERE part = $1", [part])).rowCount) await pause(100, undefined, { signal });
  return rows[0]!.id;
}

const transfer = saga("transfer", {
  async run(run) {
    const reference = randomUUID();
    const ids: number[] = [];
    for (const part of ["debit", "fee", "credit"]) ids.push(await run.step(part, (context) => book(run.id, part, reference, context)));
    return { reference, ids };
  },
});

serve([transfer], { port: Number(process.argv[2]) });
