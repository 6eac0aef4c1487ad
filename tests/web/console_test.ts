import { test } from "node:test";
import { api, judge, startShop, visit } from "./harness/browser";

const node = await startShop("dev");

test("the console shows a saga as it begins", async () => {
  const page = await visit(node, "/console");
  await api(node, "ada", "POST", "/api/cart/items", { sku: "MUG-1" });
  await api(node, "ada", "POST", "/api/orders", { orderId: "first" });
  await page.getByText("checkout-first").waitFor();
  await judge(page, "console-sagas");
  await page.getByRole("button", { name: "dev" }).click();
  await judge(page, "console-name");
});
