import { test } from "node:test";
import { goTo } from "./console_domain";
import { judge, startShop, visit } from "./harness/browser";

test("the disk page lists the types with their retention, and the read models", async () => {
  const page = await visit(await startShop("dev", { BV_RETENTION_KEEP: "cart 90d" }), "/console");
  await goTo(page, "Disk");
  const row = (name: string) => page.getByRole("row").filter({ has: page.getByRole("rowheader", { name, exact: true }) });
  await row("product").getByText("forever").waitFor();
  await row("cart").getByText(/^90\sd$/).waitFor();
  await row("log/").getByText("not yet reclaimed").waitFor();
  await page.getByRole("heading", { name: "Read models" }).waitFor();
  await judge(page, "console-disk");
});
