// node measure.mjs BV NAME FOLDER WARM_UP_SECONDS SECONDS: prints how many workflows of `bv bench workflow` a system runs per second.
// ./run starts it, removes the folder, and kills whatever is left of its process group.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, readFileSync, writeFileSync } from "node:fs";
import { Agent, request } from "node:http";
import { createServer } from "node:net";
import { join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";

const [program, name, folder, warmUpSeconds, seconds] = process.argv.slice(2);
const counters = 10_000, steps = 5, startLimitMs = 120_000;
const agent = new Agent({ keepAlive: true });
const children = [];

function start(command, words, environment = {}) {
  const log = openSync(join(folder, "log"), "a");
  children.push(spawn(command, words, { env: { ...process.env, DO_NOT_TRACK: "1", ...environment }, stdio: ["ignore", log, log] }));
}

async function freePorts(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => new Promise((closed) => server.close(closed))));
  return ports;
}

async function post(port, path, body, headers = {}) {
  const sent = request({ host: "127.0.0.1", port, path, agent, method: "POST", headers: { "content-type": "application/json", ...headers } });
  const [response] = await once(sent.end(JSON.stringify(body)), "response");
  const text = Buffer.concat(await response.toArray()).toString();
  assert.ok(response.statusCode < 300, text);
  return JSON.parse(text);
}

async function whenReady(attempt) {
  for (const limit = Date.now() + startLimitMs; ; await pause(200)) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > limit || children.some((child) => child.exitCode !== null)) throw error;
    }
  }
}

// Each starts a system and returns a function that runs one workflow to its end.
const systems = {
  async typescript() {
    const [http, handler] = await freePorts(2), address = `http://127.0.0.1:${handler}`;
    writeFileSync("node.toml", `[node]\ndata_dir = "${folder}/data"\n[http]\nlisten = "127.0.0.1:${http}"\n[rpc]\nenabled = false\n`
      + `[auth]\noperators = ["boss"]\n[log]\nlevel = "warning"\n`
      + `[remote]\ncontracts = ["five.capnp"]\naggregates = ["counter.capnp ${address}"]\nmanifests = ["manifest.json ${address}"]\n`);
    execFileSync(program, ["handler", "ts", "--config", "node.toml", "--out", "bv.ts"]);
    execFileSync(process.execPath, ["bitvelocity_handler.mjs", "--write-manifest", "manifest.json"]);
    start(process.execPath, ["bitvelocity_handler.mjs", handler]);
    start(program, ["node", "--config", "node.toml"]);
    await whenReady(async () => assert.ok((await fetch(`http://127.0.0.1:${http}/readyz`)).ok));
    return async (id, input) => {
      const body = { definition: "five", input: JSON.stringify(input) };
      return JSON.parse((await post(http, `/api/bv/sagas/five-${id}/start`, body, { "x-user-id": "boss", prefer: "wait=30" })).output);
    };
  },

  // Four partitions instead of 24, which is faster on few cores. The log is fsynced.
  async restate() {
    const [node, admin, ingress, handler] = await freePorts(4);
    writeFileSync("restate.toml", `bind-ip = "127.0.0.1"\nadvertised-host = "127.0.0.1"\nbind-port = ${node}\nlisten-mode = "tcp"\n`
      + `base-dir = "${folder}/data"\ndisable-telemetry = true\nlog-filter = "warn"\ndefault-num-partitions = 4\n`
      + `[admin]\nbind-port = ${admin}\ndisable-web-ui = true\n[ingress]\nbind-port = ${ingress}\n`);
    start(process.execPath, ["restate_handler.mjs", handler]);
    start(resolve(`node_modules/@restatedev/restate-server-linux-${process.arch}/bin/restate-server`), ["--no-logo", "-c", "restate.toml"]);
    await whenReady(() => post(admin, "/deployments", { uri: `http://127.0.0.1:${handler}` }));
    await whenReady(() => post(ingress, "/counter/ready/add", 1));
    return (_id, input) => post(ingress, "/five/run", input);
  },

  // ./run has started PostgreSQL and created the counters.
  async dbos() {
    const [port] = await freePorts(1);
    start(process.execPath, ["dbos_service.mjs", port]);
    await whenReady(() => post(port, "/ready", { first: counters }));
    return (id, input) => post(port, `/five-${id}`, input);
  },

  async temporal() {
    const { Client, Connection } = await import("@temporalio/client");
    const [port] = await freePorts(1), address = `127.0.0.1:${port}`;
    start("temporal", ["server", "start-dev", "--headless", "--ip", "127.0.0.1", "--port", port, "--db-filename", join(folder, "temporal.db")]);
    const connection = await whenReady(() => Connection.connect({ address }));
    await whenReady(() => connection.workflowService.describeNamespace({ namespace: "default" }));
    start(process.execPath, ["temporal_worker.mjs", address]);
    const { workflow } = new Client({ connection });
    await workflow.execute("five", { taskQueue: "bench", workflowId: "ready", args: [{ first: counters }] });
    return (id, input) => workflow.execute("five", { taskQueue: "bench", workflowId: `five-${id}`, args: [input] });
  },
};

/** The better throughput of 64 and 256 clients. Checks that every step took effect once. */
async function measure(runWorkflow) {
  let runs = 0, sum = 0, best = 0;
  for (const clients of [64, 256]) {
    const from = performance.now() + warmUpSeconds * 1000, until = from + seconds * 1000;
    let finished = 0;
    await Promise.all(Array.from({ length: clients }, async () => {
      while (performance.now() < until) {
        const id = runs++, output = await runWorkflow(id, { first: id * steps % counters }), now = performance.now();
        sum += output.sum;
        if (now >= from && now < until) finished++;
      }
    }));
    best = Math.max(best, finished / seconds);
  }
  // A counter that ends at n has returned 1 + 2 + … + n.
  const rounds = Math.floor(runs * steps / counters), ahead = runs * steps % counters;
  assert.equal(sum, counters * rounds * (rounds + 1) / 2 + ahead * (rounds + 1));
  assert.ok(best > 0, "no workflow ended in the measured time: use longer loads, or an idle machine");
  return best;
}

try {
  console.log(await measure(await systems[name]()));
} catch (error) {
  if (children.length > 0) console.error(readFileSync(join(folder, "log"), "utf8").slice(-4000));
  console.error(error);
  process.exitCode = 1;
}
await Promise.all(children.map((child) => child.kill("SIGKILL") && once(child, "exit")));
process.exit();  // the Temporal client would keep reconnecting
