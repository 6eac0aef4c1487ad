// Runs a project's handler for the simulator. Each simulated run leases a worker thread, which has its own instance of the
// project's modules. Workers are reused, because starting one takes longer than most runs.
//
// A run connects to the inherited socket and keeps that connection, its lease, open. It receives its worker's address, and
// later the cause if the worker ends. It sends the requests of the handler protocol to the worker. A NUL ends each message.
"use strict";
const fs = require("node:fs");
const { Worker } = require("node:worker_threads");

const [descriptor, hostAddress] = process.argv.slice(1);
/** A worker that does not respond within this time after its lease is in an endless loop. */
const idleWithinMs = 2000;

/** The program of a worker. It posts a message whenever it is ready for a run. */
function work() {
  const { existsSync, readFileSync, writeSync } = require("node:fs");
  const { parentPort, workerData: address } = require("node:worker_threads");
  // Standard output is the simulator's.
  process.stdout.write = process.stderr.write = (text) => (writeSync(2, text), true);

  globalThis[Symbol.for("bitvelocity.simulator")] = (handle) => {
    const server = require("node:net").createServer((connection) => {
      let received = "";
      connection.setEncoding("utf8").on("error", () => {});
      connection.on("data", async (text) => {
        received += text;
        if (!text.endsWith("\0")) return;
        const request = received.slice(0, -1);
        received = "";
        connection.write(`${await handle(request)}\0`);
      });
    });
    server.listen(`\0${address}`, () => parentPort.on("message", () => parentPort.postMessage(null)).postMessage(null));
  };

  const project = existsSync("package.json") ? JSON.parse(readFileSync("package.json", "utf8").replace(/^\uFEFF/, "")) : {};
  const mainModule = project.main ?? "build/main.js";
  if (!existsSync(mainModule))
    throw `there is no ${mainModule}; the simulator needs the TypeScript SDK, and "main" in package.json must name the module that calls serve()`;
  process.argv[1] = require("node:path").resolve(mainModule);
  import(require("node:url").pathToFileURL(process.argv[1]));
}

const idle = [];
let startedCount = 0;

function startHandler() {
  const address = `${hostAddress}-${++startedCount}`;
  // Without `stdout` and `stderr`, Node would make the descriptors that it shares with the simulator non-blocking.
  const options = { eval: true, workerData: address, execArgv: ["--enable-source-maps"], stdout: true, stderr: true };
  const handler = { address, worker: new Worker(`(${work})()`, options), isReady: false };
  let cause;
  handler.worker.on("message", () => {
    handler.isReady = true;
    clearTimeout(handler.deadline);
    if (handler.lease) handler.lease.write(`${address}\0`);
    else if (!handler.isEnding) idle.push(handler);
  });
  handler.worker.on("error", (error) => (cause = String(error?.stack ?? error)));
  handler.worker.on("exit", (code) => {
    if (idle.includes(handler)) idle.splice(idle.indexOf(handler), 1);
    handler.lease?.end(`${cause ?? `it ended with exit code ${code}${handler.isReady ? "" : " before it called serve()"}`}\0`);
  });
  return handler;
}

function release(handler) {
  handler.lease = undefined;
  const end = () => ((handler.isEnding = true), handler.worker.terminate());
  if (!handler.isReady) return end();
  handler.deadline = setTimeout(end, idleWithinMs);
  handler.worker.postMessage(null);
}

if (process.versions.node.localeCompare("20.8", "en", { numeric: true }) < 0) {
  fs.writeSync(2, `the simulator needs Node.js 20.8 or later, but this is ${process.version}\n`);
  process.exit(1);
}
require("node:net")
  .createServer((lease) => {
    const handler = idle.pop() ?? startHandler();
    handler.lease = lease.on("error", () => {}).on("close", () => release(handler)).resume();
    if (handler.isReady) lease.write(`${handler.address}\0`);
  })
  .listen({ fd: Number(descriptor) });
