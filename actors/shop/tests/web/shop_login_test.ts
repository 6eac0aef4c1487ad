// The storefront where people log in, and guests may order.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { eventually, judge, password, startShop, visit, visitAs } from "../../../../tests/web/harness/browser";
import { stock } from "./showroom";
import { addToCart, button, buyByKeyboard, fillAddress, heading, holds, link, mailedToken, workerIsThere } from "./shop_steps";

const node = await startShop("jwt", { BV_ACCESS_ROLES: "guest order:read order:write", BV_LETTERS_SITE: "https://shop.example" });
await stock(node, "--shipping", "--no-pictures");

test("a first-time visitor buys as a guest with the keyboard alone; the order is his cookie's", async (t) => {
  const page = await visit(node, "/shop");
  t.after(() => page.context().close());
  await buyByKeyboard(page);
  const order = page.url(), invoice = (await link(page, "Invoice").getAttribute("href"))!;
  await eventually("the invoice is there", async () => (await (await page.request.get(invoice)).text()).includes("Ann Arndt"));
  await link(page, "Orders").click();
  await link(page, /^Order .* Paid/).waitFor();
  await page.goto("/shop/products/CAN-2");
  await link(page, "Log in to claim yours").waitFor();

  await page.context().clearCookies();
  await page.goto(order);
  await page.getByText("Log in to see your orders.").waitFor();
  await judge(page, "shop-logged-out");
  await page.goto("/shop/products/MUG-1");
  await addToCart(page);
  await page.goto(order);
  await page.getByRole("alert").getByText("This belongs to somebody else.").waitFor();
});

test("the link in the order's e-mail opens the order and its invoice in another browser", async (t) => {
  const buyer = await visit(node, "/shop/products/MUG-1");
  t.after(() => buyer.context().close());
  await addToCart(buyer);
  await buyer.goto("/shop/checkout");
  await fillAddress(buyer);
  await button(buyer, /^Order and pay/).click();
  await heading(buyer, "Thank you for your order");
  const path = new URL(buyer.url()).pathname, token = () => mailedToken(node, path.split("/").at(-1)!);
  await eventually("the e-mail is sent", async () => !!token());

  const page = await visit(node, `${path}#access=${token()}`);
  t.after(() => page.context().close());
  await page.getByText("Ann Arndt").waitFor();
  assert.equal(await button(page, "Cancel order").count(), 0);
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Invoice").click()]);
  assert.match(readFileSync((await download.path())!, "utf8"), /Ann Arndt/);

  await page.goto("/shop/products/MUG-1");
  await addToCart(page);
  await page.goto(`${path}#access=${token()}`);
  await page.getByText("Ann Arndt").waitFor();
  await page.goto("/shop");
  await page.goto(`${path}#access=${token()!.slice(0, -4)}`);
  await page.getByText("This link is incomplete or has expired.").waitFor();
});

test("where guests may not order, one logs in at the checkout, and his cart comes along", async () => {
  const plain = await startShop("jwt"), page = await visitAs(plain, "ann@shop.example", [], "/auth/account");
  await button(page, "Log out").click();
  await page.waitForURL("**/auth/logout");
  await page.goto("/shop/products/MUG-1");
  await addToCart(page);
  await link(page, "Cart 1").click();
  await link(page, "Check out").click();
  await page.getByText("Log in to order.").waitFor();
  await judge(page, "shop-login-needed");
  await page.getByRole("main").getByRole("link", { name: "Log in" }).click();
  await page.locator('input[name="email"]').fill("ann@shop.example");
  await page.locator('input[type="password"]').fill(password);
  await page.keyboard.press("Enter");
  await heading(page, "Checkout");
  await fillAddress(page);
  await button(page, "Order and pay $12.50").click();
  await heading(page, "Thank you for your order");
  await page.context().close();
});

test("nothing of one person is shown to the next: not from a cache, not in another tab, not by going back", async (t) => {
  const page = await visitAs(node, "bob@shop.example", [], "/shop/products/KETTLE-1"), browser = page.context();
  t.after(() => browser.close());
  await workerIsThere(page);
  await addToCart(page);
  await page.goto("/shop/cart");
  await link(page, "Gooseneck kettle").waitFor();
  const other = await browser.newPage();
  await other.goto("/shop");
  await holds(other, 1);

  // A change of his still waits when he leaves.
  await browser.route("**/setQuantity", (asked) => asked.abort());
  await button(page, "One more").click();
  await holds(other, 2);
  await link(page, "Account").click();
  await button(page, "Log out").click();
  await page.waitForURL("**/auth/logout");

  const next = await browser.newPage();
  await browser.setOffline(true);
  await next.goto("/shop/cart");
  await next.getByText("What was in your cart before shows when you are online again.").waitFor();
  assert.doesNotMatch(await next.locator("body").innerText(), /kettle/);
  const kept = await next.evaluate(async () => {
    const all = await Promise.all((await caches.keys()).map(async (name) => (await caches.open(name)).matchAll()));
    return Promise.all(all.flat().filter((one) => !one.url.includes("/assets/")).map((one) => one.text()));
  });
  assert.ok(kept.some((one) => one.includes("bv-start")));
  assert.deepEqual(kept.filter((one) => one.includes("person-")), []);

  await browser.setOffline(false);
  await next.getByText("Your cart is empty.").waitFor();
  await link(other, "Log in").waitFor();
  await holds(other, 0);
  await page.evaluate(() => history.go(-2));
  await page.getByText("Your cart is empty.").waitFor();
  await link(page, "Log in").waitFor();
});
