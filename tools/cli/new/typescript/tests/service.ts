// Runs a real node and the handler in a temporary directory, so tests do not disturb `bv dev`.
import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";

const mainModule = fileURLToPath(new URL("../src/main.js", import.meta.url));
const waitMsMax = 60_000;

/** Repeats `check` until it does not throw. */
export async function eventually(check: () => unknown): Promise<void> {
  for (const deadline = Date.now() + waitMsMax; ; await setTimeout(20)) {
    try {
      return void (await check());
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
}

export class Service {
  private readonly directory = mkdtempSync(join(tmpdir(), "bv-test-"));
  private processes: ChildProcess[] = [];
  private address = "";

  async start(): Promise<void> {
    const cwd = this.directory;
    for (const path of ["node.toml", "contracts"]) cpSync(path, join(cwd, path), { recursive: true });
    execFileSync(process.execPath, [mainModule, "--write-manifest", "manifest.json"], { cwd });
    const socket = join(cwd, ".handler.sock");
    rmSync(socket, { force: true });
    this.processes.push(spawn(process.execPath, ["--enable-source-maps", mainModule], { cwd, stdio: "inherit" }));
    await eventually(() => {
      if (!existsSync(socket)) throw new Error("the handler does not listen");
    });

    const env = { ...process.env, BV_HTTP_LISTEN: "127.0.0.1:0", BV_LOG_LEVEL: "info", BV_LOG_FORMAT: "text" };
    const node = spawn("bv", ["node", "--config", "node.toml"], { cwd, env });
    this.processes.push(node);
    let log = "";
    await new Promise((resolve, reject) => {
      node.stderr.on("data", (text) => (log += text).includes("node: ready") && resolve(null));
      node.on("close", () => reject(new Error(`the node ended:\n${log}`))).on("error", reject);
    });
    this.address = /http: serving address=(\S+)/.exec(log)![1];
  }

  /** Ends the node and the handler without warning, and keeps the data. */
  async kill(): Promise<void> {
    const running = this.processes.splice(0).filter((child) => child.kill("SIGKILL"));
    await Promise.all(running.map((child) => once(child, "exit")));
  }

  async close(): Promise<void> {
    await this.kill();
    rmSync(this.directory, { recursive: true });
  }

  async request(user: string, method: string, path: string, body?: unknown): Promise<{ status: number; json: any }> {
    const headers = { "X-User-Id": user, "Content-Type": "application/json" };
    const response = await fetch(`http://${this.address}${path}`, { method, headers, body: JSON.stringify(body) });
    return { status: response.status, json: await response.json() };
  }
}
