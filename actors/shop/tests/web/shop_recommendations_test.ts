// Recommendations on the product page, in the cart and on the home page.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import type { Page } from "playwright-core";
import { api, eventually, judge, startShop, visit } from "../../../../tests/web/harness/browser";
import { stock } from "./showroom";
import { heading, named, paidOrder } from "./shop_steps";

const node = await startShop("dev");
await stock(node, "--shipping");
for (const name of ["ada", "bob"]) await paidOrder(node, name, { "PEN-1": 1, "INK-1": 1 });
for (const name of ["cy", "cy", "cy"]) await paidOrder(node, name, { "MUG-1": 1 });
await paidOrder(node, "cy", { "PEN-1": 1 });

async function open(t: TestContext, name: string, path: string): Promise<Page> {
  const page = await visit(node, path, { ...named(node, name), serviceWorkers: "block" });
  t.after(() => page.context().close());
  return page;
}

/** Scrolls down until the list with this title has these products. */
const shows = (page: Page, title: string, skus: string[]) =>
  eventually(`${title}: ${skus}`, async () => {
    await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
    const links = page.getByRole("region", { name: title }).getByRole("link");
    return String(await links.evaluateAll((all) => all.map((link) => link.getAttribute("href")!.split("/").at(-1)))) === String(skus);
  });

test("a product's page and the cart show what others bought with it, then popular products", async (t) => {
  await api(node, "ida", "POST", "/api/cart/items", { sku: "INK-1", quantity: 1 });
  const page = await open(t, "ida", "/shop/products/PEN-1");
  await shows(page, "Often bought together", ["INK-1", "MUG-1"]);
  await judge(page, "shop-bought-together");
  await page.getByRole("link", { name: /^Enamel mug .*Popular$/ }).click();
  await heading(page, "Enamel mug");
  await page.goto("/shop/cart");
  await shows(page, "Often bought together", ["PEN-1", "MUG-1"]);
  await judge(page, "shop-cart-recommendations");
});

test("the home page has a personal list for a customer, and popular products for a stranger", async (t) => {
  const page = await open(t, "cy", "/shop");
  await shows(page, "For you", ["MUG-1", "INK-1"]);
  await page.getByRole("link", { name: /^Enamel mug .*Buy again$/ }).waitFor();
  await judge(page, "shop-for-you");
  await shows(await open(t, "stranger", "/shop"), "Popular products", ["MUG-1", "PEN-1", "INK-1"]);
});

test("a visitor joins the experiment only after scrolling to the list", async (t) => {
  const plan = { arms: [{ variant: "control" }, { variant: "popular" }], goal: "purchase", size: 100 };
  await api(node, "mia", "POST", "/api/bv/experiments/recommendations/start", { plan });
  const participants = async (): Promise<number> => {
    const { items } = await api<{ items: { arms: { participants: number }[] }[] }>(node, "mia", "GET", "/api/bv/experiments");
    return items[0]!.arms.reduce((sum, arm) => sum + arm.participants, 0);
  };
  const page = await open(t, "eve", "/shop");
  await page.getByRole("timer").waitFor();
  assert.equal(await participants(), 0);
  await shows(page, "Popular products", ["MUG-1", "PEN-1", "INK-1"]);
  await eventually("the exposure is recorded", async () => (await participants()) === 1);
});
