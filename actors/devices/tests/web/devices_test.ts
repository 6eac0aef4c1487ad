// The device application against a real node.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Locator, Page } from "playwright-core";
import type { AlertRule, Device, Fleet } from "../../../../protocols/web/shared/client";
import { button, command, fill, markup, row } from "../../../../tests/web/harness/desk_steps";
import { api, eventually, judge, startShop, visit, visitAs } from "../../../../tests/web/harness/browser";
import { connectMqtt, servesMqtt } from "../../../../tests/web/harness/mqtt";

const node = await startShop("dev", { BV_NODE_SAMPLE_DATA: "false" });
const page = await visit(node, "/devices");
const minute = 60_000, probe = "/api/bv/devices/probe:1";

const link = (within: Page | Locator, name: string): Locator => within.getByRole("link", { name, exact: true });
const openTab = (name: string): Promise<void> => link(page.getByRole("navigation", { name: "Device", exact: true }), name).click();
const goTo = (name: string): Promise<void> => link(page.getByRole("navigation", { name: "Devices" }), name).click();
const send = (records: unknown): Promise<unknown> => api(node, "gateway", "POST", "/api/bv/telemetry/devices/probe:1", records);
const chart = (series: string): Locator => page.getByRole("figure", { name: `Chart of ${series}`, exact: true });

async function look(name: string): Promise<void> {
  await judge(page, `devices-${name}`);
  assert.equal(await page.locator('img[src="x"], main b').count(), 0, `${name} has made elements of a device's text`);
}

test("an admin creates a group, registers a device, and issues and revokes its token", async () => {
  await page.getByText("No devices are registered.").waitFor();
  await look("empty");
  await goTo("Groups");
  await command(button(page, "New group"), { "Group ID": "labs", Name: "Laboratories" });
  await button(page, "New key Laboratories").click();
  await button(page, "Generate").click();
  const key = await page.getByRole("textbox", { name: "Provisioning key" }).inputValue();
  await button(page, "I have saved it").click();
  await api(node, `Bearer ${key}`, "POST", "/api/bv/provision", { device: "provisioned" });
  await row(page, "Laboratories").getByRole("cell", { name: "1", exact: true }).waitFor();
  await look("groups");

  await goTo("Fleet");
  await button(page, "Register device").click();
  await fill(page.getByRole("dialog"), { "Device ID": "provisioned" });
  await button(page, "Register").click();
  await page.getByRole("alert").getByText("already registered").waitFor();
  await page.keyboard.press("Escape");
  await command(button(page, "Register device"), { "Device ID": "probe:1", Name: markup, Group: "labs", Tags: "cold, <b>x" });
  await page.getByRole("heading", { name: markup }).waitFor();
  await button(page, "New token probe:1").click();
  await button(page, "Generate").click();
  assert.match(await page.getByRole("textbox", { name: "Token" }).inputValue(), /^bvd_/);
  await look("token");
  await button(page, "I have saved it").click();
  await command(button(page, /^Revoke /));
  await page.getByText("This device has no token.").waitFor();
  const { group, tags, tokens } = await api<Device.State>(node, "ann", "GET", probe);
  assert.deepEqual({ group, tags, tokens }, { group: "labs", tags: ["cold", "<b>x"], tokens: [] });
});

test("the twin shows what is pending, and an edit does not overwrite another one", async () => {
  const patch = (section: string, json: string): Promise<unknown> => api(node, "ann", "POST", `${probe}/${section}`, { patch: json });
  await patch("reported", `{"__proto__": 1, "led": {"on": false, "note": ${JSON.stringify(markup)}}}`);
  await patch("desired", '{"old": 1}');
  await openTab("Twin");
  await row(page, "old").getByText("Pending").waitFor();
  await row(page, "__proto__").waitFor();
  await command(button(page, "Edit desired state"), { "Desired state": '{"led": {"on": true}}' });
  await row(page, "led.on").getByText("Pending").waitFor();
  assert.equal((await api<Device.State>(node, "ann", "GET", probe)).desired.json, '{"led":{"on":true}}');
  await look("twin");
  await patch("reported", '{"led": {"on": true}}');
  await row(page, "led.on").getByText("Applied").waitFor();
  await command(button(page, "Edit desired state"), { "Desired state": '{"iccid": 8944500212345678912}' });
  await row(page, "iccid").getByText("8944500212345678912").waitFor();

  await button(page, "Edit desired state").click();
  await patch("desired", '{"other": 1}');
  await row(page, "other").waitFor();
  for (const [text, complaint] of [["{led}", "not valid JSON"], ['{"mine": 1}', "Somebody else"]] as const) {
    await fill(page.getByRole("dialog"), { "Desired state": text });
    await button(page, "Save").click();
    await page.getByRole("alert").getByText(complaint).waitFor();
  }
  await page.keyboard.press("Escape");
});

test("a rule is created and edited, and its alert acknowledged and cleared", async () => {
  await openTab("Alerts");
  await link(page, "New rule").click();
  await fill(page.getByRole("main"), { Name: "Too warm", Severity: "critical", Series: "temperature", Value: "30" });
  await look("rule");
  await button(page, "Save rule").click();
  await link(page, "Edit Too warm").click();
  await fill(page.getByRole("main"), { Value: "25.5" });
  await button(page, "Save rule").click();
  await row(page, "When temperature is above 25.5").waitFor();
  const { items } = await api<Fleet.BvAlertRulesPage>(node, "ann", "GET", "/api/bv/alert-rules");
  assert.deepEqual(items.map(({ definition }): Partial<AlertRule.Definition> => ({ device: definition.device, severity: definition.severity })), [{ device: "probe:1", severity: "critical" }]);

  await goTo("Alerts");
  await page.getByText("There are no open alerts.").waitFor();
  await eventually("the alert is raised", async () => (await send({ temperature: 26 }), row(page, "Too warm").isVisible()));
  await look("alerts");
  await goTo("Fleet");
  await link(page, "With open alerts").click();
  await row(page, "provisioned").waitFor({ state: "detached" });
  await row(page, "probe:1").getByText("1 open alert").waitFor();
  await goTo("Alerts");
  await button(page, /^Acknowledge /).click();
  await row(page, "Too warm").getByText("by mia").waitFor();
  assert.equal(await page.locator(":focus").innerText(), "Clear");
  await page.keyboard.press("Enter");
  await button(page.getByRole("dialog"), "Clear").click();
  await page.getByText("There are no open alerts.").waitFor();
});

test("a chart shows gaps, thresholds and new points, in the chosen time zone", async () => {
  const now = Math.floor(Date.now() / minute) * minute, minutesAgo = Array.from({ length: 50 }, (_, index) => index + 1).filter((ago) => ago < 20 || ago > 30);
  await send(minutesAgo.map((ago) => ({ time: now - ago * minute, temperature: 20 + Math.sin(ago / 5), [markup]: ago === 1 ? markup : ago })));
  await page.goto("/devices/fleet/probe%3A1?range=1h");
  await chart("temperature").getByText("Too warm: above 25.5").waitFor();
  assert.equal(await chart("temperature").locator("path.threshold").count(), 1);
  assert.equal(await chart(markup).locator("path.line").count(), 2);
  await send({ temperature: -7.25 });
  await chart("temperature").getByText("Minimum -7.25").waitFor();
  await look("charts");
  await chart(markup).locator("svg").hover({ position: { x: 1, y: 50 } });
  await chart(markup).locator(".readout strong").getByText("50", { exact: true }).waitFor();

  await fill(page, { "Time zone": "Asia/Tokyo" });
  await chart(markup).getByText("As a table").click();
  const oldest = new Date(now - 50 * minute).toLocaleString("en-US", { timeZone: "Asia/Tokyo", dateStyle: "medium", timeStyle: "medium" });
  await chart(markup).getByRole("rowheader", { name: oldest.replace(/\s/g, " ") }).waitFor();
  await page.getByRole("button", { name: /^temperature/, pressed: true }).click();
  await chart("temperature").waitFor({ state: "detached" });

  await openTab("Rejected points");
  await row(page, "value_not_numeric").getByText(`'${markup}' is not a number`).waitFor();
  await look("rejected");
});

test("a hidden page sends no requests, and reads again when it is shown", async () => {
  const tab = await visit(node, "/readyz"), requests: string[] = [];
  await tab.clock.install();
  await tab.goto("/devices/fleet/probe%3A1");
  await tab.getByRole("figure").first().waitFor();
  const setHidden = (hidden: boolean): Promise<unknown> => tab.evaluate((value) => {
    Object.defineProperty(document, "hidden", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
  }, hidden);
  await tab.locator(".loading").first().waitFor({ state: "detached" });
  await setHidden(true);
  await tab.evaluate(() => fetch("/readyz"));
  tab.on("request", (request) => request.url().includes("/api/") && requests.push(request.url()));
  await tab.clock.runFor(3 * minute);
  await tab.evaluate(() => fetch("/readyz"));
  assert.deepEqual(requests, []);
  await Promise.all([tab.waitForRequest(/buckets/), setHidden(false).then(() => tab.clock.runFor(1000))]);
  await tab.context().close();
});

test("the fleet of the simulator is searched and filtered", async () => {
  await node.bvMeanwhile("devices", "simulate", "--url", node.url, "--count", "7", "--history", "1d", "--duration", "1s");
  await page.goto("/devices");
  await row(page, "sim-meter-2").locator("time").waitFor();
  await look("fleet");
  await fill(page, { Group: "sim-freezers" });
  await page.getByRole("searchbox").fill("warehouse");
  await eventually("one device is left", async () => (await page.locator("tbody tr").count()) === 1);
  await link(page, "Freezer 2").click();
  await link(page, "24 hours").click();
  await chart("temperature").getByText("Freezer too warm").waitFor();
  await page.goto("/devices/fleet/nobody");
  await page.getByRole("heading", { name: "There is no such device" }).waitFor();
});

test("an unregistered sender is found, charted and registered", async () => {
  await api(node, "gateway", "POST", "/api/bv/telemetry/devices/plug~c3~bc", { power: 12 });
  await page.goto("/devices");
  await link(page, "All senders").click();
  await row(page, "plug~c3~bc").waitFor();
  await look("senders");
  await link(page, "plug~c3~bc").click();
  await chart("power").waitFor();
  await look("unregistered");
  await command(button(page, "Register device"), { Name: "Plug" });
  await page.getByRole("heading", { name: "Plug", exact: true }).waitFor();
});

test("with logins, each role is offered what it may do", async () => {
  const secured = await startShop("jwt", { BV_NODE_SAMPLE_DATA: "false" });
  const key = (await secured.bvMeanwhile("access", "key", "simulator", "--role", "admin")).stdout.trim();
  await secured.bvMeanwhile("devices", "simulate", "--url", secured.url, "--token", key, "--count", "1", "--duration", "1s");
  const stranger = await visit(secured, "/devices/alerts");
  assert.equal(await link(stranger.getByRole("main"), "Log in").getAttribute("href"), "/auth/login?next=%2Fdevices%2Falerts");
  const staff = await visitAs(secured, "staff@example.com", ["staff"], "/devices/fleet/sim-freezer-1");
  await staff.getByRole("figure", { name: "Chart of temperature" }).waitFor();
  await link(staff, "Twin").click();
  await button(staff, "Edit desired state").waitFor();
  for (const path of ["/devices", "/devices/groups", "/devices/rules", "/devices/fleet/sim-freezer-1?tab=credentials"]) {
    await staff.goto(path);
    await staff.locator("main :is(table, .empty)").waitFor();
    assert.deepEqual([await staff.getByRole("main").getByRole("button").count(), await staff.getByRole("alert").count()], [0, 0], path);
  }
  const admin = await visitAs(secured, "admin@example.com", ["admin"], "/devices/fleet/sim-freezer-1?tab=credentials");
  await button(admin, /^New token/).click();
  await button(admin, "Generate").click();
  assert.match(await admin.getByRole("textbox", { name: "Token" }).inputValue(), /^bvd_/);
});

test("a device shows whether it is connected, on its page and in the fleet", async () => {
  const secured = await startShop("jwt", { BV_NODE_SAMPLE_DATA: "false", ...servesMqtt });
  const admin = await visitAs(secured, "admin@example.com", ["admin"], "/devices");
  for (const id of ["fridge", "boiler"]) {
    await admin.goto("/devices");
    await command(button(admin, "Register device"), { "Device ID": id });
  }
  await button(admin, "New token boiler").click();
  await button(admin, "Generate").click();
  const token = await admin.getByRole("textbox", { name: "Token" }).inputValue();
  const staff = await visitAs(secured, "staff@example.com", ["staff"], "/devices/fleet/boiler");
  await staff.getByText("Not connected over MQTT").waitFor();

  const client = await connectMqtt(secured, "any-client-id", token);
  await staff.getByText("Connected", { exact: true }).waitFor();
  await judge(staff, "devices-connected");
  await admin.goto("/devices");
  await row(admin, "boiler").getByText("Connected").waitFor();
  assert.equal(await row(admin, "fridge").getByText("Connected").count(), 0);
  await judge(admin, "devices-fleet-connected");

  client.close();
  await staff.getByText("Not connected over MQTT").waitFor();
});
