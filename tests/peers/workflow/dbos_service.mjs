// node dbos_service.mjs PORT: the workload on DBOS, which is a library, behind node:http. The PG* variables name its database.
// POST /ID runs the workflow with that ID and responds with its output.
import { createServer } from "node:http";
import { DBOS } from "@dbos-inc/dbos-sdk";
import pg from "pg";

// DBOS sends unnamed statements, which PostgreSQL plans each time. Naming them raises the rate by more than half.
const statementNames = new Map();
class PreparingClient extends pg.Client {
  query(text, values, callback) {
    if (typeof text !== "string" || !Array.isArray(values)) return super.query(text, values, callback);
    if (!statementNames.has(text)) statementNames.set(text, `s${statementNames.size}`);
    return super.query({ name: statementNames.get(text), text }, values, callback);
  }
}

// On two cores, one process with 8 connections is faster than one with 16 or 32, and than two processes.
const pool = new pg.Pool({ Client: PreparingClient, max: 8, idleTimeoutMillis: 0 });

// An idempotent stored function takes one round trip. A DBOS data source gives the same guarantee with five, and is slower.
const add = DBOS.registerStep(async (counter, amount) => {
  const { rows } = await pool.query("SELECT add_once($1, $2, $3, $4) AS total", [DBOS.workflowID, DBOS.stepID, counter, amount]);
  return rows[0].total;
}, { name: "add" });

const five = DBOS.registerWorkflow(async ({ first }) => {
  let sum = 0;
  for (let step = 0; step < 5; step++) sum += await add(`c${first + step}`, 1);
  return { sum };
}, { name: "five" });

const { PGUSER, PGPORT, PGDATABASE } = process.env;
DBOS.setConfig({
  name: "bench",
  systemDatabasePool: pool,
  systemDatabaseUrl: `postgresql://${PGUSER}@127.0.0.1:${PGPORT}/${PGDATABASE}`,  // so that no default can name another server
  useListenNotify: false,  // the workflow waits for no messages, and a listener would hold a connection
  enableOTLP: false,
  tracingEnabled: false,
  runAdminServer: false,
  logLevel: "warn",
});
await DBOS.launch();

createServer({ keepAliveTimeout: 0 }, async (request, response) => {
  try {
    const input = JSON.parse(Buffer.concat(await request.toArray()));
    response.end(JSON.stringify(await DBOS.withNextWorkflowID(request.url.slice(1), () => five(input))));
  } catch (error) {
    response.writeHead(500).end(String(error));
  }
}).listen(Number(process.argv[2]), "127.0.0.1");
