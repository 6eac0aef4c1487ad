// A real node, Chromium, and the judges of each screen.
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import axe from "axe-core";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { devMode, eventually, hosting, password, startBrowser, startNode } from "../../protocols/access/clients/node.mjs";

export { eventually, hosting, password };
export type RunningNode = Awaited<ReturnType<typeof startNode>>;
type Settings = Record<string, string | undefined>;

const patienceMs = 15_000;
const widths = [320, 768, 1440];
/** Where the pictures of all screens go; without it none are taken. */
const pictures = process.env["BV_PICTURES"];

export const browser: Browser = await startBrowser();

/** With the sample data, and a processor that approves of all. In mode `jwt` people log in. */
export function startShop(mode: "dev" | "jwt", settings: Settings = {}, nodeArguments: string[] = []): Promise<RunningNode> {
  return startNode({ ...(mode === "dev" ? devMode : {}), BV_NODE_SAMPLE_DATA: "true", ...settings }, nodeArguments);
}

/** A request beside the browser, which has to go well. `as` is a name, or "Bearer …". */
export async function api<Answer = Record<string, unknown>>(node: { url: string }, as: string, method: string, path: string, body?: unknown): Promise<Answer> {
  const who: Record<string, string> = as.startsWith("Bearer ") ? { authorization: as } : { "x-user-id": as };
  const answer = await fetch(node.url + path, { method, headers: { "content-type": "application/json", ...who }, body: body === undefined ? null : JSON.stringify(body) });
  const text = await answer.text();
  assert.ok(answer.ok, `${method} ${path}: ${text}`);
  return JSON.parse(text || "{}") as Answer;
}

/** The browser logs these itself, and a page cannot prevent that. */
const networkFailure = /^Failed to load resource|^WebSocket connection to .*net::ERR_INTERNET_DISCONNECTED$/;
const faults = new WeakMap<Page, string[]>();

/** Notes what no page may do: throw, break its content security policy, or ask anybody but the node. */
function watch(page: Page): void {
  const seen: string[] = [];
  faults.set(page, seen);
  page.on("pageerror", (why) => seen.push(why.stack ?? why.message));
  page.on("console", (said) => said.type() === "error" && !networkFailure.test(said.text()) && seen.push(said.text()));
  page.on("request", (asked) => /^(data:|blob:|http:\/\/(localhost|127\.0\.0\.1):)/.test(asked.url()) || seen.push(asked.url()));
}

/** The first tab of somebody who has never been here; `page.context().newPage()` is his second. */
export async function visit(node: { url: string }, path: string, how: BrowserContextOptions = {}): Promise<Page> {
  const visitor = await browser.newContext({ baseURL: node.url, locale: "en-US", timezoneId: "UTC", reducedMotion: "reduce", viewport: { width: 1440, height: 900 }, ...how });
  visitor.setDefaultTimeout(patienceMs);
  visitor.on("page", watch);
  const page = await visitor.newPage();
  await page.goto(path);
  return page;
}

/** In mode `jwt`: a browser that is logged in, with these roles beside `customer`. */
export async function visitAs(node: RunningNode, email: string, roles: string[], path: string, how: BrowserContextOptions = {}): Promise<Page> {
  const { link } = node.bv("access", "invite", email, ...roles.flatMap((role) => ["--role", role])) as { link: string };
  const page = await visit(node, link, how);
  await page.locator('input[type="password"]').fill(password);
  await page.keyboard.press("Enter");
  await page.waitForURL((at) => at.pathname !== "/auth/link");
  await page.goto(path);
  return page;
}

async function violations(page: Page): Promise<string[]> {
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
  return page.evaluate(async () => {
    const found = await (window as unknown as { axe: typeof axe }).axe.run({ resultTypes: ["violations"] });
    return found.violations.flatMap((rule) => rule.nodes.map((one) => `${rule.id}: ${one.html.slice(0, 160)}: ${one.failureSummary}`));
  });
}

async function picture(page: Page, name: string): Promise<void> {
  if (!pictures) return;
  mkdirSync(pictures, { recursive: true });
  await page.screenshot({ path: join(pictures, `${name}.png`), fullPage: (await page.locator("dialog[open]").count()) === 0 });
}

/**
 * Judges what the page shows now: axe with all its rules, light at full width and dark on a phone; nothing sticks out at any width;
 * and nothing has gone wrong on the way here.
 */
export async function judge(page: Page, name: string): Promise<void> {
  const before = page.viewportSize()!;
  await page.locator(".loading").first().waitFor({ state: "detached" });
  for (const width of widths) {
    await page.setViewportSize({ width, height: 900 });
    const wide = await page.evaluate(() => document.documentElement.scrollWidth);
    await picture(page, `${name}-${width}`);
    assert.ok(wide <= width, `${name} is ${wide} px wide in a window of ${width}`);
  }
  assert.deepEqual(await violations(page), [], name);
  await page.emulateMedia({ colorScheme: "dark" });
  await picture(page, `${name}-dark`);
  await page.setViewportSize({ width: widths[0]!, height: 900 });
  assert.deepEqual(await violations(page), [], `${name}, dark and narrow`);
  await page.emulateMedia({ colorScheme: "light" });
  await page.setViewportSize(before);
  assert.deepEqual(faults.get(page), [], name);
}
