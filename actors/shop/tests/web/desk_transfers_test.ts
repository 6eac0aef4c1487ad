// Staff offer bank transfers, and record them in both directions.
import { test } from "node:test";
import type { Payment } from "../../../../protocols/web/shared/client";
import { button, command, fill, goTo, look } from "../../../../tests/web/harness/desk_steps";
import { api, eventually, startShop, visit } from "../../../../tests/web/harness/browser";
import { named } from "./shop_steps";

const node = await startShop("dev");
const page = await visit(node, "/desk");

const paymentIs = (what: string, holds: (payment: Payment.State) => boolean) =>
  eventually(what, () => api<Payment.State>(node, "mia", "GET", "/api/payments/o").then(holds, () => false));

test("a bank transfer is offered, received, and repaid after a refund", async () => {
  await goTo(page, "Store settings");
  await fill(page, { Name: "Mugs Ltd", Country: "DE", "Account holder": "Mugs Ltd", "IBAN or account number": "DE02 1203 0000 0000 2020 51" });
  await page.locator("textarea[name=address]").fill("1 Main Street");
  await button(page, "Save").click();
  await page.getByText("The store settings are saved.").waitFor();

  await api(node, "ann", "POST", "/api/cart/items", { sku: "MUG-1", quantity: 2 });
  await api(node, "ann", "POST", "/api/orders", { orderId: "o", payWith: { provider: "bankTransfer" } });
  await paymentIs("the payment waits", (payment) => payment.transfer !== undefined);
  await page.goto("/desk/orders/o");
  await command(button(page, "Transfer received"), {}, "transfer-received");
  await paymentIs("the order is paid", (payment) => payment.status === "captured");

  await api(node, "mia", "POST", "/api/payments/o/refunds", {});
  const storefront = await visit(node, "/shop/orders/o", named(node, "ann"));
  await storefront.getByText(/^Refund of .* in progress$/).waitFor();
  await goTo(page, "Today");
  await page.getByRole("heading", { name: "Bank transfers to repay" }).waitFor();
  await look(page, "transfers-to-repay");
  const waiting = page.getByRole("list", { name: "Waiting refunds" });
  await waiting.getByText("Bank transfer due").waitFor();
  await waiting.getByText("Transfer the amount to the customer").waitFor();
  await waiting.getByRole("link", { name: "o", exact: true }).click();
  await command(button(page, "Transfer repaid"));
  await paymentIs("nothing is left to repay", ({ transfer, amount }) => transfer?.toRepayMinor === 0 && transfer.repaidMinor === amount?.minor);
});

test("staff cancel an order whose transfer has not arrived", async () => {
  await api(node, "bob", "POST", "/api/cart/items", { sku: "MUG-1" });
  await api(node, "bob", "POST", "/api/orders", { orderId: "unpaid", payWith: { provider: "bankTransfer" } });
  await eventually("the payment waits", () => api<Payment.State>(node, "mia", "GET", "/api/payments/unpaid").then((payment) => payment.transfer !== undefined, () => false));
  await page.goto("/desk/orders/unpaid");
  await command(button(page, "Cancel order"), { Reason: "Not a serious order" }, "cancel-unpaid");
  await page.getByText("Reason: Not a serious order").waitFor();
});
