import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import type { BrowserContextOptions, Page } from "playwright-core";
import { api, eventually, hosting, judge, startShop, visit } from "../../../../tests/web/harness/browser";
import { balanceOf, enter, follow, openWallet, phone, press, told, usd } from "./wallets";

const node = await startShop("dev", hosting("wallet"));
const sends = "**/api/actors/intent/*/send";
await api(node, "boss", "PUT", "/api/limits/wallet", { approvalAbove: 100_00 });

/** A worker would hide requests from `page.route`. */
async function walletOf(t: TestContext, name: string, path: string, how: BrowserContextOptions = { serviceWorkers: "block" }): Promise<Page> {
  const storageState = { cookies: [], origins: [{ origin: node.url, localStorage: [{ name: "bv-name:wallet", value: name }] }] };
  const page = await visit(node, path, { ...phone, storageState, ...how });
  t.after(() => page.context().close());
  return page;
}

async function review(page: Page, to: string, amount: string, memo = ""): Promise<void> {
  await follow(page, "Send");
  await page.getByLabel("To", { exact: true }).fill(to);
  await page.getByLabel("What for").fill(memo);
  await enter(page, "Amount in USD", amount);
}

const paymentIn = (page: Page): string => page.url().split("/").at(-1)!;

test("a visitor opens a wallet, tops it up, and sees money come without asking", async (t) => {
  await openWallet(node, "ada", 30_00);
  const page = await visit(node, "/wallet", phone);
  t.after(() => page.context().close());
  await page.getByRole("heading", { name: "Open your wallet" }).waitFor();
  await judge(page, "wallet-welcome");
  await press(page, "Open the wallet");
  await follow(page, "Top up");
  await enter(page, "Amount in USD", "12.345");
  assert.equal(await page.locator("input:invalid").count(), 1);
  await judge(page, "wallet-top-up");
  await enter(page, "Amount in USD", "50,5");
  await told(page, "Topped up");
  await follow(page, "Back to the wallet");
  await told(page, "$50.50");
  await api(node, "ada", "POST", "/api/transfers", { to: "visitor", amount: usd(7_00), memo: "<b>lunch</b>" });
  await told(page, "$57.50");
  await page.getByText("<b>lunch</b>").waitFor();
  assert.equal(await balanceOf(node, "visitor"), 57_50);
});

test("a send is confirmed first, and what can't be sent says why", async (t) => {
  await Promise.all([openWallet(node, "bea", 40_00), openWallet(node, "ben")]);
  const page = await walletOf(t, "bea", "/wallet");
  await review(page, "ben", "40.01");
  await told(page, "You have $40.00, which is not enough.");
  await page.keyboard.press("Escape");
  await review(page, "benn", "5");
  await press(page, "Send $5.00");
  await told(page, "There is no wallet of this name.");
  await page.keyboard.press("Escape");
  await judge(page, "wallet-send");
  await review(page, "ben", "12.50", "Cinema");
  assert.deepEqual(await page.getByRole("dialog").getByRole("definition").allTextContents(), ["ben", "Cinema"]);
  await judge(page, "wallet-confirm");
  await page.getByRole("button", { name: "Send $12.50" }).dblclick();
  await told(page, "Sent");
  await eventually("ben has it", () => balanceOf(node, "ben"));
  assert.equal(await balanceOf(node, "bea"), 27_50);
});

test("a send during which the node is killed happens once", async (t) => {
  await Promise.all([openWallet(node, "cy", 40_00), openWallet(node, "cleo")]);
  const page = await walletOf(t, "cy", "/wallet");
  let attempts = 0;
  await page.route(sends, async (route) => {
    if (++attempts > 1) return route.continue();
    assert.ok((await route.fetch()).ok());
    await node.restart("SIGKILL", () => route.abort().then(() => told(page, "No response so far")));
  });
  await review(page, "cleo", "15");
  const repeated = page.waitForResponse((answer) => answer.url().endsWith("/send") && answer.ok());
  await press(page, "Send $15.00");
  await repeated;
  await told(page, "Sent");
  await eventually("cleo has it", () => balanceOf(node, "cleo"));
  assert.deepEqual([await balanceOf(node, "cy"), await balanceOf(node, "cleo")], [25_00, 15_00]);
});

test("a payment without an answer is called so, outlives a reload, and is paid once however often it is tried", async (t) => {
  await Promise.all([openWallet(node, "dan", 40_00), openWallet(node, "dora")]);
  const page = await walletOf(t, "dan", "/wallet");
  // A proxy that fails: first before the node has the command, then after. Nor does it let the payment be read.
  let passesOn = false, repaired = false;
  await page.route("**/api/actors/intent/**", async (route) => {
    if (repaired) return route.continue();
    if (passesOn) await route.fetch();
    await route.fulfill({ status: 500, body: "proxy error" });
  });
  await review(page, "dora", "10");
  await press(page, "Send $10.00");
  await told(page, "may still have succeeded");
  await judge(page, "wallet-unsure");
  await page.goto("/wallet");
  await page.getByRole("link", { name: "Outcome unknown" }).waitFor();
  await review(page, "dora", "10");
  await follow(page, "Look at it first");
  assert.equal(await balanceOf(node, "dan"), 40_00);
  passesOn = true;
  await press(page, "Try again");
  await eventually("dora has it", () => balanceOf(node, "dora"));
  await told(page, "Outcome unknown");
  // Reads fail until the next attempt. Otherwise the page could learn the outcome, and offer no further attempt.
  await page.route(sends, (route) => {
    repaired = true;
    return route.continue();
  });
  await Promise.all([page.waitForResponse(sends), press(page, "Try again")]);
  await told(page, "Sent");
  assert.deepEqual([await balanceOf(node, "dan"), await balanceOf(node, "dora")], [30_00, 10_00]);
});

test("a large payment waits; its approval is seen, and so is a refusal while one looks elsewhere", async (t) => {
  await Promise.all([openWallet(node, "eve", 900_00), openWallet(node, "emil")]);
  const page = await walletOf(t, "eve", "/wallet");
  await review(page, "emil", "150", "Rent for the allotment");
  await press(page, "Send $150.00");
  await told(page, "Waiting for approval");
  await api(node, "boss", "POST", `/api/payment-intents/${paymentIn(page)}/approval`);
  await told(page, "Sent");
  await judge(page, "wallet-sent");

  await review(page, "emil", "200");
  await press(page, "Send $200.00");
  await told(page, "Waiting for approval");
  const second = paymentIn(page);
  await follow(page, "Back to the wallet");
  await told(page, /\$550\.00.*\$200\.00 on hold/);
  await page.getByRole("link", { name: "Waiting for approval" }).waitFor();
  await judge(page, "wallet-home");
  await api(node, "boss", "POST", `/api/payment-intents/${second}/refusal`, { reason: "not known to us" });
  await follow(page, "Rejected");
  await told(page, "Not known to us. No money has moved.");
  await follow(page, "Back to the wallet");
  await told(page, "$750.00");
  await page.getByRole("heading", { name: "Open payments" }).waitFor({ state: "detached" });
});

test("one asks for money, and the other, who has no camera, types the code", async (t) => {
  await Promise.all([openWallet(node, "fay", 5_00), openWallet(node, "finn", 20_00)]);
  const asks = await walletOf(t, "fay", "/wallet/ask"), pays = await walletOf(t, "finn", "/wallet");
  await asks.getByLabel("What for").waitFor();
  await judge(asks, "wallet-ask");
  await enter(asks, "What for", "Flowers for Jo");
  const digits = await asks.locator("figcaption").innerText();
  await api(node, "finn", "POST", "/api/transfers", { to: "fay", amount: usd(1_00) }); // pays no code
  await judge(asks, "wallet-code");
  await told(asks, "Waiting for the payment");

  await pays.evaluate(() => void (navigator.mediaDevices.getUserMedia = () => Promise.reject(new DOMException("", "NotAllowedError"))));
  await follow(pays, "Pay");
  await told(pays, "This page may not use the camera");
  await enter(pays, "Or type the code", digits.slice(0, -1));
  await pays.getByText("That is not a payment code").waitFor();
  await enter(pays, "Or type the code", digits);
  await pays.getByText("This code leaves the amount to you.").waitFor();
  await judge(pays, "wallet-pay-amount");
  await enter(pays, "Amount in USD", "8");
  assert.deepEqual(await pays.getByRole("definition").allTextContents(), ["fay", "Flowers for Jo"]);
  await press(pays, "Pay $8.00");
  await told(asks, "Paid by finn");
  await asks.getByText("$8.00").waitFor();
  await told(pays, "Paid");
  await follow(pays, "Pay");
  await enter(pays, "Or type the code", digits);
  await told(pays, "somebody has used it");
  assert.deepEqual([await balanceOf(node, "fay"), await balanceOf(node, "finn")], [14_00, 11_00]);
});

test("the statement has pages and directions, each at its address", async (t) => {
  await Promise.all([openWallet(node, "gus", 90_00), openWallet(node, "gwen")]);
  for (let day = 1; day <= 22; ++day) await api(node, "gus", "POST", "/api/transfers", { to: "gwen", amount: usd(3_20), memo: `Coffee, day ${day}.` });
  const page = await walletOf(t, "gus", "/wallet/statement"), lines = page.getByRole("main").getByRole("listitem");
  await page.getByText("day 22.").waitFor();
  assert.equal(await lines.count(), 20);
  await follow(page, "Older");
  await page.reload();
  await page.getByText("day 2.").waitFor();
  assert.deepEqual(await lines.locator(".number > b").allTextContents(), ["−$3.20", "−$3.20", "+$90.00"]);
  await judge(page, "wallet-statement");
  await follow(page, "Received");
  await page.getByText("day 2.").waitFor({ state: "detached" });
  assert.equal(await lines.count(), 1);
});

test("without a network nothing is sent or put off, and the wallet still opens", async (t) => {
  await openWallet(node, "hal", 9_00);
  const page = await walletOf(t, "hal", "/wallet", {});
  await review(page, "gwen", "1");
  await page.waitForFunction(() => navigator.serviceWorker.controller);
  await page.context().setOffline(true);
  await press(page, "Send $1.00");
  await told(page, "Nothing was sent.");
  await page.goto("/wallet");
  await page.getByText("as soon as there is a connection").waitFor();
  await page.context().setOffline(false);
  await told(page, "$9.00");
  assert.equal(await page.getByRole("heading", { name: "Open payments" }).count(), 0);
});
