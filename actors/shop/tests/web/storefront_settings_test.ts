// What a merchant sets up before opening, and what a buyer then sees.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { paletteOf } from "../../web/shared/palette";
import { api, judge, startShop, visit, visitAs } from "../../../../tests/web/harness/browser";
import { addToCart, button, heading, link } from "./shop_steps";

const node = await startShop("jwt", { BV_ACCESS_ROLES: "guest order:read order:write" });
const markup = "<img src=x onerror=alert(1)>";

function contrast(...colours: [string, string]): number {
  const [darker, lighter] = colours.map((hex) => {
    const linear = [1, 3, 5].map((at) => parseInt(hex.slice(at, at + 2), 16) / 255).map((value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
    return 0.2126 * linear[0]! + 0.7152 * linear[1]! + 0.0722 * linear[2]! + 0.05;
  }).sort((a, b) => a - b);
  return lighter! / darker!;
}

test("any accent and banner colour leave all text readable, in both schemes", () => {
  const tokens = readFileSync(join(process.env["BV_ROOT"]!, "protocols/web/design/tokens.css"), "utf8").split("prefers-color-scheme");
  const levels = ["00", "33", "66", "99", "cc", "ff"], colours = levels.flatMap((red) => levels.flatMap((green) => levels.map((blue) => `#${red}${green}${blue}`)));
  for (const [index, scheme] of (["light", "dark"] as const).entries()) {
    const token = (name: string): string => tokens[index]!.match(`--${name}: (#\\w{6})`)![1]!;
    const surfaces = ["page", "surface", "sunken"].map(token), texts = ["text", "muted", "good", "warn", "bad", "info"].map(token);
    for (const [at, accent] of colours.entries()) {
      const palette = paletteOf(accent, colours[(at * 7 + 3) % colours.length]!), shown = palette[`${scheme}-accent`], wash = palette[`${scheme}-wash`];
      const onAccent = token(scheme === "light" ? "on-accent" : "page");
      const pairs = [...[...surfaces, wash, onAccent].map((other) => [shown, other]), ...texts.map((text) => [text, wash]), [onAccent, palette[`${scheme}-hover`]]];
      for (const [front, back] of pairs) assert.ok(contrast(front!, back!) >= 4.5, `${scheme}, accent ${accent}: ${front} on ${back}`);
    }
  }
  assert.equal(paletteOf("#8a1c4a", "")["light-accent"], "#8a1c4a", "a readable colour is kept");
});

test("a colour that is not #rrggbb and an address with a line break are rejected", async () => {
  const key = `Bearer ${(await node.bvMeanwhile("access", "key", "checker", "--role", "staff")).stdout.trim()}`;
  await assert.rejects(api(node, key, "PUT", "/api/bv/storefronts/main/appearance", { accentColour: "red;x:y" }), /accentColour/);
  await assert.rejects(api(node, key, "PUT", "/api/bv/storefronts/main/order-mail", { email: "a@shop.example\nBcc: b" }), /email/);
});

test("the merchant sets up the storefront, and a buyer sees it with the legal pages and without the staff's tools", async () => {
  const merchant = await visitAs(node, "mia@shop.example", ["staff"], "/desk/storefront");
  const save = async (name: string, toast: string) => {
    await button(merchant, name).click();
    await merchant.getByText(toast).waitFor();
  };
  await merchant.getByLabel("Headline").fill(`Tea ${markup}`);
  await merchant.getByLabel("Accent colour", { exact: true }).fill("#ff5fa2");
  await merchant.getByLabel("Banner colour", { exact: true }).fill("#ffb300");
  await merchant.getByLabel("Logo").setInputFiles({ name: "logo.png", mimeType: "image/png", buffer: Buffer.from("not a picture") });
  await button(merchant, "Save the appearance").click();
  await merchant.getByRole("alert").waitFor();
  await merchant.getByLabel("Logo").setInputFiles({ name: "logo.png", mimeType: "image/png", buffer: await merchant.getByRole("heading", { level: 1 }).screenshot() });
  await save("Save the appearance", "The appearance is saved.");
  await merchant.getByLabel("E-mail address").fill("orders@shop.example");
  await save("Save the address", "The address is saved.");
  for (const [title, text] of [["Terms of sale", `# Scope\nThese terms apply to all orders.\n\n${markup}\nsecond line\n# Delivery\n\nWe ship within two days.`], ["Right of withdrawal", "14 days."]]) {
    await merchant.getByLabel(`Text of “${title}”`).fill(text!);
    await save(`Save “${title}”`, `“${title}” is saved.`);
  }
  await link(merchant, "View Right of withdrawal").waitFor();
  await judge(merchant, "desk-storefront");

  const buyer = await visit(node, "/shop"), footerLinks = (page = buyer) => page.getByRole("contentinfo").getByRole("link").allInnerTexts();
  await heading(buyer, `Tea ${markup}`);
  await buyer.waitForFunction(() => document.querySelector<HTMLImageElement>(".logo")?.naturalWidth);
  assert.equal(await buyer.evaluate(() => getComputedStyle(document.body).getPropertyValue("--accent").trim()), paletteOf("#ff5fa2", "")["light-accent"]);
  assert.deepEqual(await footerLinks(), ["Support", "Terms of sale", "Right of withdrawal"]);
  await judge(buyer, "shop-branded");
  await link(buyer, "Terms of sale").click();
  await buyer.getByRole("heading", { level: 2, name: "Delivery" }).waitFor();
  assert.deepEqual(await buyer.getByRole("article").locator("p").allInnerTexts(), ["These terms apply to all orders.", `${markup}\nsecond line`, "We ship within two days."]);
  await judge(buyer, "shop-legal");
  await buyer.goto("/shop/legal/privacy");
  await heading(buyer, "There is no such page");

  await buyer.goto("/shop/products/MUG-1");
  await addToCart(buyer);
  await buyer.goto("/shop/checkout");
  const [opened] = await Promise.all([buyer.context().waitForEvent("page"), buyer.getByRole("main").getByRole("link", { name: "Right of withdrawal" }).click()]);
  await opened.getByText("14 days.").waitFor();
  await opened.close();
  await judge(buyer, "shop-checkout-legal");

  await merchant.goto("/shop");
  await link(merchant, "API").waitFor();
  assert.ok((await footerLinks(merchant)).includes("Merchant admin"));
  for (const page of [merchant, buyer]) await page.context().close();
});
