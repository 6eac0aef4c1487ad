// Support cases in the storefront and the merchant admin, with logins.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { command, goTo, look, markup, row } from "../../../../tests/web/harness/desk_steps";
import { api, eventually, judge, password, startShop, visit, visitAs } from "../../../../tests/web/harness/browser";
import { stock } from "./showroom";
import { addToCart, button, fillAddress, heading, link, mailedToken, status, tabTo } from "./shop_steps";

const node = await startShop("jwt", { BV_ACCESS_ROLES: "guest order:read order:write", BV_LETTERS_SITE: "https://shop.example" });
await stock(node, "--shipping", "--no-pictures");
const keyOf = async (name: string, role: string): Promise<string> => `Bearer ${(await node.bvMeanwhile("access", "key", name, "--role", role)).stdout.trim()}`;
const clerk = await keyOf("clerk", "staff");
const mia = await visitAs(node, "mia@shop.example", ["staff"], "/desk/support"), sam = await visitAs(node, "sam@shop.example", ["staff"], "/desk/support");

const says = (page: Page, text: string): Promise<void> => page.getByRole("log").getByText(text).waitFor();
const openByApi = async (customer: string, subject: string): Promise<string> =>
  (await api<{ caseId: string }>(node, await keyOf(customer, "customer"), "POST", "/api/bv/support/cases", { subject, text: "Hello" })).caseId;

async function ask(page: Page, subject: string, text: string): Promise<string> {
  await page.getByLabel("Subject").fill(subject);
  await page.getByLabel("Your message").fill(text);
  await button(page, "Send").click();
  await heading(page, subject);
  return page.url().split("/").at(-1)!;
}

async function send(page: Page, label: string, text: string): Promise<void> {
  await tabTo(page.getByLabel(label));
  await page.keyboard.insertText(text);
  await page.keyboard.press("Control+Enter");
  await says(page, text);
}

test("a visitor's case appears in the queue without a reload (Rocket.Chat#23642), and is taken, answered and reopened", async (t) => {
  await mia.getByText("The queue is empty.").waitFor();
  const visitor = await visit(node, "/shop");
  t.after(() => visitor.context().close());
  await link(visitor, "Support").click();
  await heading(visitor, "Support");
  await ask(visitor, "Do you ship to Norway?", `送料はいくらですか 🎁 ${markup}`);
  await status(visitor, "Waiting for an agent");

  await link(mia, "Do you ship to Norway?").click();
  await says(mia, `送料はいくらですか 🎁 ${markup}`);
  await button(mia, "Take case").click();
  await status(visitor, "With an agent");
  await sam.getByText("The queue is empty.").waitFor();
  await send(mia, "Your answer", "Yes, we do.");
  await says(visitor, "Yes, we do.");
  await look(mia, "support-case-without-order");

  // The first response is lost. The client's retry must not add the message again.
  await visitor.route("**/write", async (route) => { await route.fetch(); await route.abort(); }, { times: 1 });
  await send(visitor, "Your message", "Thank you!");
  await eventually("the retry is answered", async () => (await visitor.getByLabel("Your message").inputValue()) === "");
  await button(visitor, "Close case").click();
  await status(mia, "Closed");
  assert.equal(await mia.getByRole("log").getByText("Thank you!").count(), 1);
  await button(visitor, "Reopen case").click();
  await row(sam, "Do you ship to Norway?").waitFor();
  await button(mia, "Close case").click();
  await status(visitor, "Closed");
  await goTo(mia, "Support");
});

test("a case that is returned to the queue appears there without a reload (Rocket.Chat#22105)", async () => {
  const path = `/api/bv/support/cases/${await openByApi("returned", "A returned case")}`;
  await row(mia, "A returned case").waitFor();
  await api(node, clerk, "POST", `${path}/take`, {});
  await row(mia, "A returned case").waitFor({ state: "detached" });
  await api(node, clerk, "POST", `${path}/hand-over`, {});
  await row(mia, "A returned case").waitFor();
  await api(node, clerk, "POST", `${path}/close`, {});
});

test("a case that is opened while the agent is offline appears afterwards (Rocket.Chat#29402), and so does its escalation", async () => {
  await command(button(mia, "Change the deadline"), { Minutes: "30" }, "support-deadline");
  await sam.getByText("A case that waits 30 minutes").waitFor();
  await mia.context().setOffline(true);
  const waiting = await openByApi("patient", "Opened during the gap");
  await row(sam, "Opened during the gap").waitFor();
  await mia.context().setOffline(false);
  await row(mia, "Opened during the gap").waitFor();

  await api(node, clerk, "PUT", "/api/bv/support/teams/main/deadline", { answerWithinSeconds: 1 });
  await mia.getByText("A case that waits 1 second").waitFor();
  const overdue = await openByApi("impatient", "Nobody answers");
  await mia.locator("tbody tr:first-child").filter({ hasText: "Nobody answers" }).getByText("Escalated").waitFor();
  await look(mia, "support-queue");
  await api(node, clerk, "PUT", "/api/bv/support/teams/main/deadline", { answerWithinSeconds: 3600 });
  for (const id of [waiting, overdue]) await api(node, clerk, "POST", `/api/bv/support/cases/${id}/close`, {});
});

test("a guest's case about an order is assigned, handed over, answered and closed, and nobody else reads it", async (t) => {
  await command(button(mia, "Become available"), { "Your name": "Mia" }, "support-join");
  await command(button(sam, "Become available"), { "Your name": "Sam" });
  const guest = await visit(node, "/shop/products/MUG-1");
  t.after(() => guest.context().close());
  await addToCart(guest);
  await guest.goto("/shop/checkout");
  await fillAddress(guest);
  await button(guest, /^Order and pay/).click();
  await heading(guest, "Thank you for your order");
  const orderId = new URL(guest.url()).pathname.split("/").at(-1)!;
  await link(guest, "Get help").click();
  await link(guest, /^Order \S+$/).waitFor();
  await judge(guest, "shop-support-new");
  const id = await ask(guest, "The mug has a crack", "It leaks at the handle.\nCan you replace it?");
  await status(guest, "With an agent");

  await link(mia, "1 customer waiting for your answer").click();
  await link(mia, "The mug has a crack").waitFor();
  await look(mia, "support-mine");
  await link(mia, "The mug has a crack").click();
  await mia.getByRole("heading", { name: "Items" }).waitFor();
  await mia.getByRole("button", { name: "Hand over" }).click();
  await mia.getByRole("dialog").getByLabel("To").selectOption({ label: "Sam" });
  await mia.getByLabel("Note").fill("Third crack in this batch.");
  await look(mia, "support-hand-over");
  await button(mia, "Hand over").last().click();
  await mia.getByText("This case is assigned to Sam.").waitFor();

  await sam.goto(`/desk/orders/${orderId}`);
  await link(sam, "The mug has a crack").waitFor();
  await look(sam, "support-order");
  await link(sam, "The mug has a crack").click();
  await says(sam, "Third crack in this batch.");
  await send(sam, "Your answer", "We are sending a new one today.");
  await says(guest, "We are sending a new one today.");
  await status(guest, "Answered");
  await look(sam, "support-case");
  await judge(guest, "shop-support-case");
  const history = await (await guest.request.get(`/api/actors/bv_case/${id}/events`)).text();
  assert.ok(history.includes("We are sending a new one") && !history.includes("Third crack"), "the customer gets the answer and not the note");

  await eventually("the answer is e-mailed", async () => !!mailedToken(node, id));
  const reader = await visit(node, `/shop/support/${id}#access=${mailedToken(node, id)}`);
  t.after(() => reader.context().close());
  await says(reader, "We are sending a new one today.");
  assert.equal(await button(reader, "Send").count(), 0);

  const stranger = await visitAs(node, "eve@shop.example", [], `/shop/support/${id}`);
  t.after(() => stranger.context().close());
  await stranger.getByRole("alert").getByText("This belongs to somebody else.").waitFor();
  for (const path of [`/api/bv/support/cases/${id}`, `/api/actors/bv_case/${id}/events`, `/api/events/stream?entity=bv_case/${id}`, "/api/bv/support/cases?list=open"])
    assert.equal((await stranger.request.get(path)).status(), 403, path);
  await stranger.goto(`/shop/support?order=${orderId}`);
  await stranger.getByLabel("Subject").fill("Not mine");
  await stranger.getByLabel("Your message").fill("Hello");
  await button(stranger, "Send").click();
  await stranger.getByRole("alert").getByText("You have no such order.").waitFor();
  assert.equal(await stranger.getByRole("heading", { name: "Your cases" }).count(), 0);

  // After logging in, the guest keeps the case and can still ask about the order.
  await (await visitAs(node, "ann@shop.example", [], "/shop")).context().close();
  await guest.goto("/auth/login?next=/shop/support");
  await guest.locator('input[name="email"]').fill("ann@shop.example");
  await guest.locator('input[type="password"]').fill(password);
  await guest.keyboard.press("Enter");
  await link(guest, /^The mug has a crack/).waitFor();
  await judge(guest, "shop-support-cases");
  await link(guest, /^The mug has a crack/).click();
  await heading(guest, "The mug has a crack");
  await send(guest, "Your message", "It has arrived.");
  await says(sam, "It has arrived.");
  await button(sam, "Close case").click();
  await status(guest, "Closed");
  await guest.goto(`/shop/support?order=${orderId}`);
  await ask(guest, "An invoice, please", "For my company.");
});

test("a retry opens one case, limits count characters and cases, and erasure empties the conversation", async () => {
  const authorization = await keyOf("limited", "customer");
  const open = async (key: string, text: string) => {
    const headers = { authorization, "content-type": "application/json", "idempotency-key": key };
    const response = await fetch(`${node.url}/api/bv/support/cases`, { method: "POST", headers, body: JSON.stringify({ subject: "A private matter", text }) });
    return (await response.json()) as { caseId?: string; code?: string; path?: string };
  };
  assert.equal((await open("long", "🎁".repeat(4001))).path, "text");
  assert.equal((await open("blank", " \n")).path, "text");
  const { caseId } = await open("first", "🎁".repeat(4000));
  assert.equal((await open("first", "🎁".repeat(4000))).caseId, caseId);
  const burst = await Promise.all(["a", "b", "c", "d", "e", "f"].map((key) => open(key, "Hello")));
  assert.equal(burst.filter(({ code }) => code === "too_many_cases").length, 2);

  await sam.goto(`/desk/support/${caseId}`);
  await says(sam, "🎁🎁🎁");
  assert.match((await node.bvMeanwhile("privacy", "export", "limited")).stdout, /A private matter/);
  await node.bvMeanwhile("privacy", "erase", "limited", "--yes");
  // Another browser, because erasure does not change the version, and so not the ETag of a state that Sam's has cached.
  await mia.goto(`/desk/support/${caseId}`);
  await heading(mia, "Removed");
  await says(mia, "This message was removed.");
  await button(mia, "Close case").click();
  await status(mia, "Closed");
});
