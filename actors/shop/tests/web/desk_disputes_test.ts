// Disputes of payments that have no order.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Payment } from "../../../../protocols/web/shared/client";
import { api, eventually, judge, startShop, visit } from "../../../../tests/web/harness/browser";
import { balanceOf, openWallet, usd } from "../../../wallet/tests/web/wallets";

const node = await startShop("dev", { BV_AUTH_OPERATORS: "ops" });
const page = await visit(node, "/desk");

async function expectDisputeWithoutLink(hasText: string): Promise<void> {
  await page.reload();
  const entry = page.getByRole("listitem").filter({ hasText });
  await entry.getByText("Chargeback").waitFor();
  assert.equal(await entry.getByRole("link").count(), 0);
}

test("a disputed top-up names its wallet, which shows the debt and its cause", async () => {
  await openWallet(node, "ann");
  await openWallet(node, "bob");
  await api(node, "ann", "POST", "/api/actors/intent/top-up/topUp", { amount: usd(50_00) });
  await eventually("the money is there", async () => (await balanceOf(node, "ann")) === 50_00);
  await api(node, "ann", "POST", "/api/transfers", { to: "bob", amount: usd(30_00), memo: "chargeback" });
  const dispute = { paymentId: "top-up", topUp: true, amount: usd(50_00) };
  await api(node, "ops", "PUT", "/api/disputes/of-top-up", dispute);
  await expectDisputeWithoutLink("Top-up of the wallet ann");

  await api(node, "ops", "PUT", "/api/disputes/of-top-up/outcome", { ...dispute, outcome: "lost" });
  const wallet = await visit(node, "/wallet", { storageState: { cookies: [], origins: [{ origin: node.url, localStorage: [{ name: "bv-name:wallet", value: "ann" }] }] } });
  await wallet.getByText("so you owe $30.00").waitFor();
  await wallet.getByText("A top-up was charged back by the bank").waitFor();
  await wallet.getByText("chargeback", { exact: true }).waitFor();
  await judge(wallet, "wallet-debt");
});

test("a disputed charge links to no order", async () => {
  await api(node, "cy", "POST", "/api/actors/payment/charge@fee/charge", { amount: usd(25_00) });
  await eventually("it is captured", async () => (await api<Payment.State>(node, "mia", "GET", "/api/payments/charge@fee")).status === "captured");
  await api(node, "ops", "PUT", "/api/disputes/of-charge", { paymentId: "charge@fee", amount: usd(25_00) });
  await expectDisputeWithoutLink("Charge fee");
});
