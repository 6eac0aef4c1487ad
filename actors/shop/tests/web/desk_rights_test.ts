// The desk where people log in, with the rate limits as they are delivered for all but admins: the test asks as one.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import type { Page } from "playwright-core";
import type { Directory } from "../../../../protocols/web/shared/client";
import { serve } from "../../../../tests/protocols/access/clients/node.mjs";
import { button, command, goTo, look, markup, row } from "../../../../tests/web/harness/desk_steps";
import { api, eventually, startShop, visit, visitAs } from "../../../../tests/web/harness/browser";

const node = await startShop("jwt", { BV_OUTBOUND_ALLOWED_NETWORKS: "127.0.0.1/32", BV_RATES_READS_PER_PRINCIPAL: undefined, BV_RATES_ROLES: "admin 100000" });
const key = `Bearer ${(await node.bvMeanwhile("access", "key", "checker", "--role", "admin")).stdout.trim()}`;
const admin = await visitAs(node, "boss@example.com", ["admin"], "/desk/staff");
await admin.getByText("(you)").waitFor(); // the clerk comes after the list
const clerk = await visitAs(node, "clerk@example.com", [], "/desk/orders");

const placesOf = (page: Page): Promise<string[]> => page.getByRole("navigation", { name: "Merchant admin" }).getByRole("link").allInnerTexts();
const theClerk = async () => (await api<Directory.PeoplePage>(node, key, "GET", "/api/people")).items.find((one) => one.email === "clerk@example.com")!;

test("a stranger is asked to log in, and a customer is told that the desk is not his", async () => {
  const stranger = await visit(node, "/desk/orders");
  assert.equal(await stranger.getByRole("main").getByRole("link", { name: "Log in" }).getAttribute("href"), "/auth/login?next=%2Fdesk%2Forders");
  await stranger.context().close();
  await clerk.getByRole("heading", { name: "The merchant admin is for the shop’s staff" }).waitFor();
  assert.deepEqual(await placesOf(clerk), []);
  await look(clerk, "kept-out");
});

test("an admin makes him a merchant, then staff; he is offered what he may", async () => {
  await admin.getByRole("searchbox").fill("clerk");
  await command(button(admin, "Roles clerk@example.com"), { "Merchant: takes payments": true }, "roles");
  await clerk.goto("/desk");
  await clerk.waitForURL("**/desk/till");
  assert.deepEqual(await placesOf(clerk), ["Till"]);

  await row(admin, "clerk").getByText("merchant", { exact: true }).waitFor();
  await command(button(admin, "Roles clerk@example.com"), { "Merchant: takes payments": false, "Staff: orders, products": true });
  assert.deepEqual((await theClerk()).roles, ["staff"]);
  await admin.getByRole("searchbox").fill("");
  await row(admin, "(you)").waitFor();
  await look(admin, "staff");

  await clerk.goto("/desk/staff");
  await row(clerk, "boss@example.com").waitFor();
  assert.equal(await clerk.getByRole("main").getByRole("button").count(), 0);
  const places = await placesOf(clerk);
  assert.ok(places.length > 10 && !places.includes("Till"));
  for (const name of places) {
    await goTo(clerk, name);
    await clerk.getByRole("heading", { name, level: 1 }).waitFor();
    await clerk.locator(".loading").first().waitFor({ state: "detached" });
    assert.deepEqual(await clerk.getByRole("alert").allInnerTexts(), [], name);
  }
});

test("staff ship an order with a sealed address, and a busy shop does not use up their reads", async () => {
  await goTo(clerk, "Today");
  await clerk.getByText("Orders to ship").waitFor();
  let reads = 0;
  clerk.on("response", (answer) => (reads += Number(answer.ok() && answer.url().includes("/api/"))));
  const began = performance.now(), orders = 25, shipTo = { name: "Ann Arndt", line1: "Lindenallee 7", city: "Berlin", postalCode: "10115", country: "DE" };
  for (let at = 0; at < orders; ++at) {
    await api(node, key, "POST", "/api/cart/items", { sku: "MUG-1" });
    await api(node, key, "POST", "/api/orders", { orderId: `o${at}`, shipTo });
    await eventually("it is paid", () => api(node, key, "GET", "/api/orders?status=paid&limit=100").then((page) => (page["items"] as unknown[]).length > at));
    await eventually("the cart is free", () => api(node, key, "GET", "/api/cart").then((cart) => !(cart["lines"] as unknown[]).length, () => true));
  }
  await clerk.getByRole("listitem").filter({ hasText: `Orders to ship${orders}` }).waitFor();
  const seconds = (performance.now() - began) / 1000;
  assert.ok(reads <= 50 + seconds, `${reads} reads in ${seconds} s`);
  await clerk.goto("/desk/orders/o0");
  await clerk.getByText("Lindenallee 7").waitFor();
  await command(button(clerk, "Ship"));
  assert.equal((await api(node, key, "GET", "/api/orders/o0"))["status"], "shipped");
});

test("a webhook's secret is shown once and signs; its attempts are listed, and it is replayed", async () => {
  const heard: { id: string; signed: string; signatures: string }[] = [];
  let status = 500;
  const receiver = await serve(async (asked: IncomingMessage, answer: ServerResponse) => {
    const { "webhook-id": id, "webhook-timestamp": at, "webhook-signature": signatures } = asked.headers;
    heard.push({ id: String(id), signed: `${id}.${at}.${await text(asked)}`, signatures: String(signatures) });
    answer.writeHead(status, { connection: "close" }).end();
  });
  const signs = (secret: string): boolean => heard.at(-1)!.signatures.includes(createHmac("sha256", Buffer.from(secret.slice(6), "base64")).update(heard.at(-1)!.signed).digest("base64"));
  async function takeSecret(judged?: string): Promise<string> {
    const secret = await admin.getByLabel("Secret", { exact: true }).inputValue();
    if (judged) await look(admin, judged);
    await button(admin, "I have saved it").click();
    await admin.getByRole("dialog").waitFor({ state: "detached" });
    return secret;
  }

  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/hooks`;
  await goTo(admin, "Webhooks");
  await command(button(admin, "New webhook"), { URL: url, Events: "order.delivered", Description: markup }, "new-webhook");
  const secret = await takeSecret("secret");
  await look(admin, "webhooks");
  await admin.getByRole("link", { name: url }).click();
  await api(node, key, "POST", "/api/orders/o0/deliver", {});
  await row(admin, "order/o0").getByText("500", { exact: true }).first().waitFor();
  assert.ok(signs(secret));

  status = 204;
  await button(admin, "Pause").click();
  await button(admin, "Resume").click();
  await row(admin, "order/o0").getByText("204", { exact: true }).first().waitFor();
  await look(admin, "webhook");
  await command(button(admin, "New secret"));
  const next = await takeSecret();
  await command(button(admin, "Replay"), { Since: "2020-01-01T00:00" }, "replay");
  await eventually("it comes again, under the new secret", () => signs(next));
  assert.deepEqual([next === secret, heard.at(-1)!.id], [false, heard[0]!.id]);
  await command(button(admin, "Change"), { Description: "Warehouse" });

  await clerk.goto(admin.url());
  await clerk.getByRole("heading", { name: "Warehouse" }).waitFor();
  assert.deepEqual(await clerk.getByRole("main").getByRole("button").allInnerTexts(), ["Refresh"]);
  await command(button(admin, "Remove"));
  await admin.getByText("There are no webhooks.").waitFor();
});

test("who is kept out can do nothing more", async () => {
  await goTo(admin, "Staff");
  await command(button(admin, "Suspend clerk@example.com"));
  assert.equal((await theClerk()).suspended, true);
  await goTo(clerk, "Orders");
  await clerk.getByText("Log in to continue.").waitFor();
});
