import assert from "node:assert/strict";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { api, eventually, judge, startShop, visit, visitAs } from "../../../../tests/web/harness/browser";
import { fitCamera } from "./camera";
import { balanceOf, enter, follow, openWallet, phone, press, told, usd } from "./wallets";

const [believing, checking] = await Promise.all([startShop("dev"), startShop("jwt", { BV_RATES_READS_PER_PRINCIPAL: "100" })]);

/** Gives the merchant's account. */
async function openTill(till: Page, name: string): Promise<string> {
  const opened = till.waitForResponse("**/api/merchants");
  await enter(till, "Name of your business", name);
  await till.getByLabel("Scan or search").waitFor();
  return ((await (await opened).json()) as { id: string }).id;
}

/** As a hand scanner does it: wherever the focus is, and without waiting. */
const scan = (till: Page, ...codes: string[]): Promise<void> => till.keyboard.type(codes.map((code) => `${code}\n`).join(""));

const photographCode = (till: Page): Promise<Buffer> => till.getByRole("img", { name: "QR code to pay with" }).screenshot();

/** Gives how many notes have been played on a speaker that is on. */
async function listenTo(till: Page): Promise<() => Promise<number>> {
  let notes = 0;
  await till.exposeFunction("heard", () => ++notes);
  await till.addInitScript(() => {
    const start = Reflect.get(AudioScheduledSourceNode.prototype, "start") as (at?: number) => void;
    OscillatorNode.prototype.start = function (at) {
      if (this.context.state === "running") void (window as unknown as { heard: () => Promise<void> }).heard();
      start.call(this, at);
    };
  });
  await till.reload();
  return async () => notes;
}

test("the till shows a code, a wallet pays it through its camera, and the till is heard to get it", async (t) => {
  await openWallet(believing, "visitor", 80_00);
  const till = await visit(believing, "/desk/till"), wallet = await visit(believing, "/wallet/pay", phone);
  t.after(() => Promise.all([till.context().close(), wallet.context().close()]));
  const notes = await listenTo(till);
  await till.getByLabel("Name of your business").waitFor();
  await judge(till, "till-opening");
  const shop = await openTill(till, "Corner Shop");

  await till.getByLabel("Scan or search").fill("walden");
  await till.getByRole("button", { name: "Walden $11.00" }).click();
  await scan(till, "MUG-1", "4006381333931", "]C0MUG-1", "MUG-1");
  await told(till, "“4006381333931” was not added.");
  await told(till, "Total $48.50");
  await press(till, "One less: Enamel mug");
  await enter(till, "Amount in USD", "0,40");
  await told(till, "Total $36.40");
  await judge(till, "till-sale");
  await press(till, "Show the code");
  await told(till, "Waiting for the payment");
  await till.reload();
  await till.getByText("Waiting for the payment").click(); // a page may sound only after a click
  const code = await photographCode(till);
  await judge(till, "till-code");

  const camera = await fitCamera(wallet);
  await told(wallet, "Hold the QR code inside the frame");
  await judge(wallet, "wallet-pay");
  await camera.holdUp(code);
  await wallet.getByRole("definition").getByText("Corner Shop", { exact: true }).waitFor();
  await wallet.getByText("Corner Shop: Walden, 2 × Enamel mug").waitFor();
  await eventually("the camera is off", async () => !(await camera.isOn()));
  assert.equal(await notes(), 0);
  await Promise.all([told(till, "$36.40 from visitor has arrived."), press(wallet, "Pay $36.40")]);
  await told(till, "Paid by visitor");
  await told(wallet, "Paid");
  await judge(till, "till-paid");
  assert.equal(await notes(), 2);
  assert.deepEqual([await balanceOf(believing, "visitor"), await balanceOf(believing, shop, "boss")], [43_60, 36_40]);
  await till.keyboard.press("Enter");
  await told(till, "Total $0.00");

  await till.getByLabel("Sound").uncheck();
  await Promise.all([told(till, "$1.00 from visitor"), api(believing, "visitor", "POST", "/api/transfers", { to: shop, amount: usd(1_00) })]);
  assert.equal(await notes(), 2);
});

test("the browser's own reader scans a product; a withdrawn code leaves the sale as it was; another device finds the account", async (t) => {
  const till = await visit(believing, "/desk/till");
  t.after(() => till.context().close());
  await fitCamera(till);
  await till.evaluate(() => {
    class BarcodeDetector {
      static getSupportedFormats = async () => ["qr_code", "code_128"];
      detect = async () => ("inSight" in window ? [{ rawValue: window.inSight }] : []);
    }
    Object.assign(window, { BarcodeDetector });
  });
  const kiosk = await openTill(till, "Kiosk am Fluß");
  await press(till, "Scan with the camera");
  await told(till, "Hold the code inside the frame.");
  await judge(till, "till-camera");
  await till.evaluate(() => void Object.assign(window, { inSight: "MUG-2" }));
  await told(till, "Total $18.00");
  await press(till, "Show the code");
  await press(till, "Withdraw the code");
  await told(till, "Withdrawn");
  assert.equal((await api(believing, "boss", "GET", `/api/barcodes/${till.url().slice(-13)}`))["status"], "withdrawn");
  await press(till, "Back to the sale");
  await told(till, "Total $18.00");

  await press(till, "Other account");
  assert.notEqual(await openTill(till, "Kiosk"), kiosk);
  await till.evaluate(() => localStorage.clear());
  await till.reload();
  assert.equal(await openTill(till, "Kiosk am Fluß"), kiosk);
});

test("with logins: a merchant takes a customer's money, and a typed code costs no more than was confirmed", async () => {
  const stranger = await visit(checking, "/wallet/pay", phone);
  await stranger.getByRole("link", { name: "Log in to continue" }).waitFor();
  await judge(stranger, "wallet-log-in");
  await stranger.context().close();
  const till = await visitAs(checking, "till@example.org", ["merchant"], "/desk/till");
  const wallet = await visitAs(checking, "payer@example.org", [], "/wallet", phone);
  const camera = await fitCamera(wallet);
  await press(wallet, "Open the wallet");
  await follow(wallet, "Top up");
  await enter(wallet, "Amount in USD", "20");
  await told(wallet, "Topped up");

  const shop = await openTill(till, "Corner Shop");
  await scan(till, "MUG-1");
  await told(till, "Total $12.50");
  await press(till, "Show the code");
  const digits = await till.locator("figcaption").innerText();
  await follow(wallet, "Pay");
  await enter(wallet, "Or type the code", digits);
  await enter(wallet, "Amount in USD", "2.50");
  await press(wallet, "Pay $2.50");
  await told(wallet, /fixed amount of 12\.50/);
  await press(wallet, "Close");
  await camera.holdUp(await photographCode(till));
  await press(wallet, "Use the camera again");
  await wallet.getByText(`the code that begins ${digits.slice(0, 9)}`).waitFor();
  await judge(wallet, "wallet-pay-confirm");
  await press(wallet, "Pay $12.50");
  await told(till, "Paid by");
  await told(wallet, "Paid");
  await wallet.getByText("Corner Shop: Enamel mug").waitFor();
  await follow(wallet, "Back to the wallet");
  await told(wallet, "$7.50");
  assert.equal(((await (await till.request.get(`/api/accounts/${shop}`)).json()) as { balance: number }).balance, 12_50);
});
