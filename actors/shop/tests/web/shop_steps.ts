// What the tests of the storefront have in common.
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { api, eventually } from "../../../../tests/web/harness/browser";

type Node = { url: string };
export type Order = { id: string; status: string; total: { minor: number } };

const tabsMax = 80;

export const heading = (page: Page, name: string | RegExp): Promise<void> => page.getByRole("heading", { level: 1, name }).waitFor();
export const button = (page: Page, name: string | RegExp): Locator => page.getByRole("button", { name, exact: true });
export const link = (page: Page, name: string | RegExp): Locator => page.getByRole("link", { name, exact: true });
export const status = (page: Page, words: string): Promise<void> => page.getByRole("status", { name: "Status" }).getByText(words, { exact: true }).waitFor();
export const holds = (page: Page, units: number): Promise<void> => link(page, units ? `Cart ${units}` : "Cart").waitFor();

/** Presses Tab until it has the focus. */
export async function tabTo(target: Locator): Promise<void> {
  const element = await target.elementHandle();
  for (let tabs = 0; !(await element!.evaluate((it) => it === document.activeElement)); ++tabs) {
    assert.ok(tabs < tabsMax, `Tab does not lead to ${target}`);
    await target.page().keyboard.press("Tab");
  }
}

async function enter(target: Locator): Promise<void> {
  await tabTo(target);
  await target.page().keyboard.press("Enter");
}

async function type(target: Locator, text: string): Promise<void> {
  await tabTo(target);
  await target.page().keyboard.type(text);
}

/** From the first page to the thanks, in a shop with the showroom and its shipping: a red T-shirt of size M, by express, with a coupon. */
export async function buyByKeyboard(page: Page): Promise<void> {
  await type(page.getByRole("searchbox"), "shirt");
  await heading(page, "Results for “shirt”");
  await page.getByText("1 product", { exact: true }).waitFor();
  await enter(link(page, /^Heavy T-shirt/));
  await heading(page, "Heavy T-shirt");
  // The list leads to the first variant in stock, the blue one of size M.
  for (const [option, key, value] of [["Colour", "ArrowRight", "Red"], ["Size", "ArrowRight", "L"], ["Size", "ArrowLeft", "M"]] as const) {
    await tabTo(page.getByRole("group", { name: option }).getByRole("radio", { checked: true }));
    await page.keyboard.press(key);
    await page.getByRole("radio", { name: value, exact: true, checked: true }).waitFor();
  }
  await enter(button(page, "Add to cart"));
  await page.getByText("Added to your cart.").waitFor();
  await enter(link(page, "View cart"));
  await enter(link(page, "Check out"));

  await type(page.getByLabel("E-mail"), "buyer@shop.example");
  for (const [label, text] of [["Full name", "Ann Arndt"], ["Street and number", "7 Linden Street"], ["City", "Boston"], ["State", "MA"], ["ZIP code", "02108"]] as const)
    await type(page.getByLabel(label, { exact: true }), text);
  await tabTo(page.getByRole("radio", { name: /Standard/ }));
  await page.keyboard.press("ArrowDown");
  await type(page.getByLabel("Coupon code"), "welcome\n");
  await enter(button(page, "Order and pay $39.00"));
  await heading(page, "Thank you for your order");
  await status(page, "Paid");
  await page.getByText("Red · M").waitFor();
}

/** On a checkout in English. */
export async function fillAddress(page: Page, postalCode = "10115"): Promise<void> {
  await page.getByLabel("E-mail").fill("buyer@shop.example");
  await page.getByLabel("Country").selectOption("DE");
  for (const [label, text] of [["Full name", "Ann Arndt"], ["Street and number", "Lindenallee 7"], ["Postal code", postalCode], ["City", "Berlin"]] as const)
    await page.getByLabel(label, { exact: true }).fill(text);
}

/** On a product's page; its dialog has to say this. */
export async function addToCart(page: Page, said: string | RegExp = "Added to your cart."): Promise<void> {
  await button(page, "Add to cart").click();
  await page.getByRole("dialog").getByText(said).waitFor();
  await button(page, "Keep shopping").click();
}

/** Where names are believed: the browser's state of somebody who has chosen this one. */
export const named = (node: Node, name: string) => ({
  storageState: { cookies: [], origins: [{ origin: node.url, localStorage: [{ name: "bv-name:shop", value: name }] }] },
});

export const ordersOf = async (node: Node, name: string): Promise<Order[]> => (await api<{ items: Order[] }>(node, name, "GET", "/api/orders/me")).items;

export async function cartOf(node: Node, name: string): Promise<Record<string, number>> {
  const { lines } = await api<{ lines: { sku: string; quantity: number }[] }>(node, name, "GET", "/api/cart");
  return Object.fromEntries(lines.map((one) => [one.sku, one.quantity]));
}

export async function paidOrder(node: Node, name: string, items: Record<string, number>): Promise<string> {
  const id = `${name}-${(await ordersOf(node, name)).length}`;
  for (const [sku, quantity] of Object.entries(items)) await api(node, name, "POST", "/api/cart/items", { sku, quantity });
  await api(node, name, "POST", "/api/orders", { orderId: id, shipTo: { name: "Ann Arndt", line1: "Lindenallee 7", city: "Berlin", postalCode: "10115", country: "DE" } });
  await eventually("it is paid", async () => (await ordersOf(node, name))[0]?.status === "paid" && Object.keys(await cartOf(node, name)).length === 0);
  return id;
}

/** Until the worker has the application, and sees this page's requests. */
export const workerIsThere = (page: Page): Promise<unknown> =>
  eventually("the worker is there", () => page.evaluate(() => navigator.serviceWorker.controller?.state === "activated"));

/** The token of the link in an order's e-mail, once that is sent. */
export function mailedToken(node: { socket: string }, orderId: string): string | undefined {
  const folder = join(dirname(node.socket), "mail");
  const mails = (existsSync(folder) ? readdirSync(folder) : []).map((name) => readFileSync(join(folder, name), "utf8").replace(/=\r?\n/g, ""));
  return mails.map((mail) => new RegExp(`${orderId}#access=(?:3D)?(bvl_[\\w-]+)`).exec(mail)?.[1]).find(Boolean);
}
