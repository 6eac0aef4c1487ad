// Tall and edited texts on the feed page, against a real node.
import assert from "node:assert/strict";
import { test } from "node:test";
import { api, hosting, startShop } from "../../../../tests/web/harness/browser";
import { button, look, shows, tabTo, visitNamed } from "../../../../tests/web/harness/social_steps";

const node = await startShop("dev", hosting("feed"));
const feed = (method: string, path: string, body: unknown): Promise<unknown> => api(node, "ada", method, `/api/bv/feed${path}`, body);
await feed("PUT", "/me", { name: "Ada" });

test("only a tall post is clamped, and the keyboard expands it", async () => {
  for (const text of ["Short", `Top${"\n".repeat(900)}End`]) await feed("POST", "/me/posts", { text });
  const page = await visitNamed(node, "ada", "/feed"), height = async (): Promise<number> => (await page.locator(".post .user-text").first().boundingBox())!.height;
  await tabTo(button(page, "Show more"));
  assert.ok((await height()) < 400);
  await look(page, "feed-clamped");
  await button(page, "Show more").press("Enter");
  await page.getByRole("button", { name: "Show less", expanded: true }).waitFor();
  assert.ok((await height()) > 10_000);
  await page.keyboard.press("Enter");
  await button(page, "Show more").waitFor();
  await page.context().close();
});

test("each report shows the text that it was about", async () => {
  await feed("POST", "/me/posts", { postId: "p", text: "Mild" });
  for (const text of ["Rude", "Harmless"]) {
    await feed("POST", "/users/ada/posts/p/reports", { reason: "abuse" });
    await feed("PATCH", "/me/posts/p", { text });
  }
  const page = await visitNamed(node, "ada", "/feed/reports");
  await shows(page.locator(".notice .user-text"), ["Mild", "Rude"]);
  await look(page, "feed-reports-edited");
  await page.context().close();
});
