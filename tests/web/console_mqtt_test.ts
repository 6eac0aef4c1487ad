import assert from "node:assert/strict";
import { test } from "node:test";
import { goTo } from "./console_domain";
import { api, judge, startShop, visit, visitAs } from "./harness/browser";
import { button, command, markup, row } from "./harness/desk_steps";
import { connectMqtt, servesMqtt } from "./harness/mqtt";
import { shows } from "./harness/social_steps";

const settings = { BV_NODE_SAMPLE_DATA: "false" };

test("sessions are listed, filtered, paged and removed", async () => {
  const node = await startShop("dev", { ...settings, ...servesMqtt, BV_MQTT_PARTITIONS: "4" }), page = await visit(node, "/console");
  const ids = page.getByRole("region", { name: "Sessions" }).locator("td:first-child > bdi");
  await goTo(page, "MQTT");
  await page.getByText("There are no sessions.").waitFor();
  const boiler = await connectMqtt(node, "boiler"), odd = await connectMqtt(node, markup), worker = await connectMqtt(node, "worker");
  await boiler.subscribe("commands/#");
  await worker.subscribe("$share/workers/jobs");
  boiler.close();
  for (const payload of ["on", "off"]) await api(node, "dev", "POST", "/api/actors/bv_broker/main/broadcast", { topic: "commands/boiler", payload, retain: true });
  await page.getByText("3 sessions, 2 connected, 1 retained message, 4 partitions").waitFor();
  await shows(row(page, "boiler").locator("td:nth-child(3), .badge, code"), ["disconnected", "2", "commands/#"]);
  await shows(page.getByRole("region", { name: "Shared subscriptions" }).getByRole("cell"), ["$share/workers/jobs", "1", "1", "0"]);
  await judge(page, "console-mqtt");

  for (const [label, expected] of [["With a backlog", ["boiler"]], ["Connected", [markup, "worker"]]] as const) {
    await page.getByLabel(label, { exact: true }).check();
    await shows(ids, expected);
    await page.getByLabel(label, { exact: true }).uncheck();
  }
  await button(page, `Remove ${markup}`).click();
  await judge(page, "console-mqtt-remove");
  await button(page.getByRole("dialog"), "Remove").click();
  await shows(ids, ["boiler", "worker"]);
  await odd.closed;
  await command(button(page, "Remove boiler"));
  await shows(ids, ["worker"]);

  const sensors = Array.from({ length: 105 }, (_, index) => `sensor-${100 + index}`);
  await Promise.all(sensors.map(async (id) => (await connectMqtt(node, id)).close()));
  await page.getByLabel("Client ID begins with").fill("sensor-");
  await page.waitForURL(/prefix=sensor-/);
  await shows(ids, sensors.slice(0, 100));
  await button(page, "Show more").click();
  await shows(ids, sensors);
});

test("a node without MQTT says how to enable it", async () => {
  const page = await visit(await startShop("dev", settings), "/console/mqtt");
  await page.getByText("This node does not serve MQTT.").waitFor();
  assert.equal(await page.getByRole("alert").count(), 0);
});

test("staff cannot remove a session, and a customer is told the missing scope", async () => {
  const node = await startShop("jwt", { ...settings, ...servesMqtt });
  await connectMqtt(node, "boiler", (node.bv("access", "key", "gateway", "--role", "admin") as { key: string }).key);
  const staff = await visitAs(node, "staff@example.com", ["staff"], "/console/mqtt");
  await row(staff, "boiler").waitFor();
  assert.equal(await button(staff, "Remove boiler").count(), 0);
  const customer = await visitAs(node, "customer@example.com", [], "/console/mqtt");
  await customer.getByRole("alert").getByText("mqtt:inspect").waitFor();
});
