// Steps for the forms and dialogs of the desk, which other pages use too.
import assert from "node:assert/strict";
import type { Locator, Page } from "playwright-core";
import { judge } from "./browser";

/** Goes wherever users write. It has to come back as these very letters. */
export const markup = '<img src=x onerror="alert(1)"><b>&amp;';

export const button = (within: Page | Locator, name: string | RegExp): Locator => within.getByRole("button", { name, exact: true });
export const row = (page: Page, hasText: string | RegExp): Locator => page.getByRole("row").filter({ hasText });
export const goTo = (page: Page, name: string): Promise<void> => page.getByRole("navigation", { name: "Merchant admin" }).getByRole("link", { name, exact: true }).click();

/** By labels. A select takes the value of an option, a checkbox a truth. */
export async function fill(within: Page | Locator, fields: Record<string, string | boolean>): Promise<void> {
  for (const [label, value] of Object.entries(fields)) {
    const field = within.getByLabel(label, { exact: label.length < 16 && !label.endsWith(" ") }).first();
    if (typeof value === "boolean") await field.setChecked(value);
    else if (await field.evaluate((one) => one instanceof HTMLSelectElement)) await field.selectOption(value);
    else await field.fill(value);
  }
}

export async function submit(dialog: Locator): Promise<void> {
  await dialog.locator("form > .end > button").click();
  await dialog.waitFor({ state: "detached" });
}

/** Opens the dialog behind a button, fills it in, judges it under that name, and sees it through. */
export async function command(opener: Locator, fields: Record<string, string | boolean> = {}, judged?: string): Promise<void> {
  const page = opener.page();
  await opener.click();
  const dialog = page.getByRole("dialog", { name: await page.getByRole("dialog").getByRole("heading").innerText(), exact: true });
  await fill(dialog, fields);
  if (judged) await look(page, judged);
  await submit(dialog);
}

export async function look(page: Page, name: string): Promise<void> {
  await judge(page, `desk-${name}`);
  assert.equal(await page.locator('img[src="x"], main b').count(), 0, `${name} has made elements of a user's text`);
}
