// What the tests of the chat and the feed have in common.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import type { BrowserContextOptions, Locator, Page } from "playwright-core";
import { eventually, judge, visit } from "../harness/browser";

export { button, command, markup, submit } from "./desk_steps";

/** In auth mode dev. */
export function visitNamed(node: { url: string }, name: string, path: string, options: BrowserContextOptions = {}): Promise<Page> {
  const localStorage = ["chat", "feed"].map((application) => ({ name: `bv-name:${application}`, value: name }));
  return visit(node, path, { storageState: { cookies: [], origins: [{ origin: node.url, localStorage }] }, serviceWorkers: "block", ...options });
}

export const link = (within: Page | Locator, name: string | RegExp): Locator => within.getByRole("link", { name, exact: true });
export const numbered = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, index) => `${prefix} ${index + 1}`);

export async function look(page: Page, name: string): Promise<void> {
  await judge(page, name);
  assert.equal(await page.locator('img[src="x"], .user-text b').count(), 0, `${name} has made elements of a user's text`);
}

/** Waits until the elements have exactly these texts, in this order. */
export async function shows(elements: Locator, expected: readonly string[]): Promise<void> {
  let texts: string[] = [];
  await eventually("the texts are shown", async () => isDeepStrictEqual((texts = await elements.allTextContents()), expected)).catch(() => assert.deepEqual(texts, expected));
}

export const setHidden = (page: Page, hidden: boolean): Promise<unknown> =>
  page.evaluate((value) => Object.defineProperty(document, "hidden", { value, configurable: true }).dispatchEvent(new Event("visibilitychange")), hidden);

export const isFocused = (element: Locator): Promise<boolean> => element.evaluate((node) => node === document.activeElement);

/** Presses the key until the element has the focus. */
export async function tabTo(element: Locator, key = "Tab"): Promise<void> {
  await element.waitFor({ state: "attached" });
  for (let presses = 0; !(await isFocused(element)); ++presses) {
    assert.ok(presses < 60, `${key} does not reach ${String(element)}`);
    await element.page().keyboard.press(key);
  }
}

/** Resolves once the service worker can serve the page without a network. */
export const cached = (page: Page): Promise<unknown> => eventually("the page is cached", () => page.evaluate(() => !!navigator.serviceWorker.controller));
