// Wallets as the API has them, and the steps that people take in theirs.
import type { BrowserContextOptions, Page } from "playwright-core";
import { api, eventually, type RunningNode } from "../../../../tests/web/harness/browser";

export const phone: BrowserContextOptions = { viewport: { width: 390, height: 800 } };
export const usd = (minor: number): { minor: number; currency: string } => ({ minor, currency: "USD" });

export const balanceOf = async (node: RunningNode, account: string, as = account): Promise<number> =>
  (await api<{ balance: number }>(node, as, "GET", `/api/accounts/${account}`)).balance;

/** In mode `dev`. */
export async function openWallet(node: RunningNode, name: string, minor = 0): Promise<void> {
  await api(node, name, "POST", "/api/wallets", { currency: "USD" });
  if (minor) await api(node, name, "POST", "/api/top-ups", { amount: usd(minor) });
  await eventually("the money is there", async () => (await balanceOf(node, name)) === minor);
}

export const press = (page: Page, name: string): Promise<void> => page.getByRole("button", { name, exact: true }).click();
export const follow = (page: Page, name: string): Promise<void> => page.getByRole("link", { name, exact: true }).first().click();

/** Waits until it stands where a screen reader says it, too. Capitals count: "Paid" is not in "not paid yet". */
export function told(page: Page, text: string | RegExp): Promise<void> {
  const hasText = typeof text === "string" ? new RegExp(text.replace(/[$.]/g, "\\$&")) : text;
  return page.locator('[role="status"], [role="alert"]').filter({ hasText }).first().waitFor();
}

export async function enter(page: Page, label: string, text: string): Promise<void> {
  await page.getByLabel(label).fill(text);
  await page.keyboard.press("Enter");
}
