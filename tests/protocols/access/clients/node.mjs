// A real node, and a browser without scripts. Arguments of each test: the program, and node_modules.
import assert from "node:assert/strict";
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { after } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";

export const [program, modules] = process.argv.slice(2);
export const password = "correct horse battery";
export const library = (name) => import(createRequire(join(modules, "any.js")).resolve(name));

export async function eventually(what, look) {
  for (const deadline = Date.now() + 60_000; Date.now() < deadline; await pause(20)) {
    const seen = await look();
    if (seen) return seen;
  }
  assert.fail(`${what}: not within 60 s`);
}

export async function startBrowser(...options) {
  const { chromium } = (await library("playwright-core")).default;
  const browser = await chromium.launch({
    executablePath: process.env.PATH.split(delimiter).map((folder) => join(folder, "chromium")).find(existsSync),
    args: ["--disable-gpu", "--disable-quic", "--disable-background-networking", "--disable-component-update", "--disable-sync", ...options],
  });
  after(() => browser.close());
  return browser;
}

/** A server of the test's own, at any port. */
export async function serve(handler) {
  const server = createServer(handler).listen(0, "127.0.0.1").unref();
  await once(server, "listening");
  return server;
}

const isReady = (url, env) => (env.BV_TLS_CERTIFICATE
  ? promisify(execFile)("curl", ["--fail", "--insecure", `${url.replace("http", "https")}/readyz`]).then(() => true, () => false)
  : fetch(`${url}/readyz`).then((it) => it.ok, () => false));

export const devMode = { BV_AUTH_MODE: "dev", BV_ACCESS_URL: undefined, BV_ACCESS_KEY_FILE: undefined, BV_ACCESS_TENANTS: undefined };

/** The settings of a node that hosts only these applications. The sample data belongs to the shop. */
export const hosting = (...apps) => ({ BV_NODE_APPS: apps.join() || "none", BV_NODE_SAMPLE_DATA: String(apps.includes("shop")) });

/** By default in auth mode jwt and without sample data. A setting that is `undefined` is omitted. */
export async function startNode(settings = {}, nodeArguments = /** @type {string[]} */ ([])) {
  const folder = mkdtempSync(join(tmpdir(), "bv-access-"));
  const place = await serve(), port = place.address().port, url = `http://localhost:${port}`;
  const unlimited = ["COMMANDS_PER_PRINCIPAL", "READS_PER_PRINCIPAL", "COMMANDS_PER_ADDRESS", "READS_PER_ADDRESS", "LOGINS_PER_ADDRESS"];
  const env = {
    ...process.env, ...Object.fromEntries(unlimited.map((name) => [`BV_RATES_${name}`, "0"])),
    BV_NODE_DATA_DIR: join(folder, "data"), BV_NODE_SAMPLE_DATA: "false", BV_HTTP_LISTEN: `127.0.0.1:${port}`, BV_RPC_LISTEN: "127.0.0.1:0",
    BV_AUTH_MODE: "jwt", BV_ACCESS_URL: url, BV_ACCESS_KEY_FILE: join(folder, "access.keys"), BV_ACCESS_TENANTS: "acme",
    BV_PAYMENTS_APPROVE_PERCENT: "100", ...settings,
  };
  await new Promise((closed) => place.close(closed));
  let child, ended, log = "";
  const start = async () => {
    child = spawn(program, ["node", ...nodeArguments], { env });
    ended = once(child, "exit");
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (log += text));
    await eventually("the node is ready", () => (assert.equal(child.exitCode, null, log), isReady(url, env)));
  };
  process.on("exit", () => child.kill("SIGKILL"));
  after(async () => {
    child.kill();
    const [code] = await ended;
    rmSync(folder, { recursive: true });
    assert.equal(code, 0, log.slice(-3000));
  });
  await start();
  if (env.BV_NODE_SAMPLE_DATA === "true") await eventually("the sample data is there", () => log.includes("sample data is there"));
  const mail = join(folder, "data", "mail");
  return {
    url,
    port,
    address: `127.0.0.1:${port}`,
    socket: join(folder, "data", "rpc.sock"),
    log: () => log,
    residentBytes: () => 1024 * readFileSync(`/proc/${child.pid}/status`, "utf8").match(/VmRSS:\s*(\d+)/)[1],
    /** On the same port, with the same data. */
    async restart(signal, meanwhile = () => {}) {
      child.kill(signal);
      assert.deepEqual(await ended, signal === "SIGKILL" ? [null, signal] : [0, null], log.slice(-3000));
      await meanwhile();
      await start();
    },
    bv: (...words) => JSON.parse(execFileSync(program, [...words, "--json"], { env })),
    bvMeanwhile: (...words) => promisify(execFile)(program, words, { env }),
    /** The code that the API refuses with; empty if it does not. */
    async refusal(token, path = "/api/cart", method = "GET") {
      const answer = await fetch(url + path, { method, headers: { authorization: `Bearer ${token}` } }), said = await answer.json();
      return answer.ok ? "" : said.code;
    },
    linkFor: (email) => eventually("the mail comes", () => (existsSync(mail) ? readdirSync(mail) : []).filter((name) => name.endsWith(".eml"))
      .map((name) => readFileSync(join(mail, name), "utf8")).findLast((text) => text.includes(`To: ${email}`))?.match(/http\S+/)[0]),
  };
}

export class Visitor {
  cookies = new Map();

  constructor(node) { this.node = node; }

  /** Follows redirects within the node; gives the address that he is sent to outside of it, else nothing. */
  async go(url, fields) {
    const headers = { cookie: [...this.cookies].map((pair) => pair.join("=")).join("; "), origin: this.node.url };
    const answer = await fetch(new URL(url, this.node.url), { redirect: "manual", headers, ...(fields && { method: "POST", body: new URLSearchParams(fields) }) });
    // Debian's Node 18 lacks getSetCookie(). The node's cookies contain no comma.
    for (const cookie of answer.headers.get("set-cookie")?.split(", ") ?? []) this.cookies.set(...cookie.split(";")[0].split("="));
    [this.status, this.page] = [answer.status, await answer.text()];
    const next = answer.headers.get("location");
    return next?.startsWith("/") ? this.go(next) : next && new URL(next);
  }

  submit(action, typed = {}) {
    const form = this.page.match(new RegExp(`<form method="post" action="${action}">(.*?)</form>`, "s"));
    assert.ok(form, `no form for ${action} in ${this.page}`);
    const hidden = [...form[1].matchAll(/type="hidden" name="(\w+)" value="([^"]*)"/g)].map(([, name, value]) => [name, value.replaceAll("&amp;", "&")]);
    return this.go(action, { ...Object.fromEntries(hidden), ...typed });
  }

  /** Has an account, and is logged in. */
  static async invited(node, email, ...options) {
    const he = new Visitor(node), { id, link } = node.bv("access", "invite", email, ...options);
    await he.go(link);
    await he.submit("/auth/link", { password });
    return Object.assign(he, { id, email });
  }
}
