import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { goTo, press, temporaryFolder } from "./console_domain";
import { api, eventually, judge, startShop, visit } from "./harness/browser";

// kcat hosts librdkafka's mock cluster, and ignores its own broker address.
const kafka = spawn("kcat", ["-b", "127.0.0.1:1", "-X", "test.mock.num.brokers=1", "-C", "-t", "unused"]);
after(() => kafka.kill());
let kafkaLog = "";
kafka.stderr.on("data", (text) => (kafkaLog += text));
const broker: string = await eventually("the mock cluster listens", () => /replaced with (\S+)/.exec(kafkaLog)?.[1]);

const config = join(temporaryFolder(), "node.toml");
writeFileSync(config, `
[kafka]
brokers = ["${broker}"]
[kafka.properties]
message.max.bytes = 1500
[kafka.out.products]
events = ["product.created"]
topic = "products"
`);
const node = await startShop("dev", { BV_NODE_SAMPLE_DATA: "false", BV_OUTBOUND_ALLOWED_NETWORKS: "127.0.0.0/8" }, ["--config", config]);

const createProduct = (id: string, description: string) =>
  api(node, "dev", "POST", `/api/actors/product/${id}/create`, { sku: id, name: id, category: "kitchen", description, price: { minor: 900, currency: "USD" } });

test("a connector and a webhook endpoint are listed and operated", async () => {
  for (const id of ["big-1", "big-2"]) await createProduct(id, "x".repeat(1900));
  await createProduct("small-1", "");
  const secret = `whsec_${Buffer.alloc(32, 7).toString("base64")}`;
  const { id: endpoint } = await api<{ id: string }>(node, "dev", "POST", "/api/webhooks", { url: `http://${node.address}/<b>hook</b>`, events: ["order"], secret });

  const page = await visit(node, "/console");
  const confirm = async (name: string) => {
    await page.getByRole("dialog").getByRole("button", { name, exact: true }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
  };
  const act = (name: string) => press(page, name).then(() => confirm(name));
  await page.getByText("The connector kafka.products has 2 dead letters.").waitFor();
  await goTo(page, "Connectors");
  await page.getByRole("row", { name: /kafka\.products to topic products active none 1 2 2/ }).waitFor();
  await page.getByText("/<b>hook</b>").waitFor();
  await judge(page, "console-connectors");

  await page.getByRole("link", { name: "kafka.products" }).click();
  await page.getByRole("row", { name: /big-1/ }).getByRole("button", { name: "Discard" }).click();
  await confirm("Discard");
  await page.getByRole("row", { name: /big-1/ }).waitFor({ state: "detached" });
  await page.getByRole("row", { name: /big-2/ }).getByRole("button", { name: "Retry" }).click();
  await confirm("Retry");
  await page.getByText("1 delivered, 3 failed").waitFor();

  await act("Pause");
  await createProduct("small-2", "");
  await page.getByText(/^\d+ events?, from /).waitFor();
  await act("Resume");
  await page.getByText("2 delivered, 3 failed").waitFor();
  await press(page, "Replay");
  await page.getByRole("dialog").getByRole("button", { name: "Replay", exact: true }).click();
  await page.getByText("Enter a start time or a cursor").waitFor();
  await page.getByLabel("From the beginning of the log").check();
  await confirm("Replay");
  await page.getByText("4 delivered, 5 failed").waitFor();

  kafka.kill();
  await page.getByText("kafka_unreachable").waitFor();
  await judge(page, "console-connector");
  await act("Discard all");
  await page.getByText("There are no dead letters.").waitFor();
  await goTo(page, "Overview");
  await page.getByText("The connector kafka.products is failing.").waitFor();
  assert.equal(await page.getByText("payment provider").count(), 0);

  await goTo(page, "Connectors");
  await page.getByRole("link", { name: `webhook.${endpoint}` }).click();
  await act("Pause");
  await page.getByRole("button", { name: "Resume" }).waitFor();
  assert.equal((await api(node, "dev", "GET", `/api/webhooks/${endpoint}`))["status"], "paused");
  await api(node, "dev", "PUT", `/api/webhooks/${endpoint}`, { url: `http://${node.address}/hook`, events: ["product.created"] });
  await createProduct("small-3", "");
  await page.getByText(/^\d+ events?, from /).waitFor();
  await press(page, "Replay");
  await page.getByLabel("From the beginning of the log").check();
  await confirm("Replay");
  await act("Cancel replay");
  await page.getByRole("button", { name: "Replay", exact: true }).waitFor();
});
