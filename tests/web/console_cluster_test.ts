import assert from "node:assert/strict";
import { test } from "node:test";
import { serve } from "../protocols/access/clients/node.mjs";
import { goTo } from "./console_domain";
import { api, eventually, judge, startShop, visit } from "./harness/browser";

const places = await Promise.all([1, 2, 3].map(() => serve(undefined)));
const seeds = places.map((one) => `127.0.0.1:${(one.address() as { port: number }).port}`);
await Promise.all(places.map((one) => new Promise((closed) => one.close(closed))));
const [a, , c] = await Promise.all(["a", "b", "c"].map((name, at) => startShop("dev", {
  BV_NODE_ID: name, BV_NODE_SAMPLE_DATA: "false", BV_CLUSTER_LISTEN: seeds[at], BV_CLUSTER_SEEDS: seeds.join(), BV_CLUSTER_REPLICAS: "3", BV_CLUSTER_SHARDS: "6", BV_CLUSTER_COPIES: "replicas", BV_NODE_ZONE: at === 0 ? "west" : "east", BV_CLUSTER_INSECURE: "true",
})));

test("the placement page shows zones, held shards and the zone that must not fail", async () => {
  const page = await visit(a!, "/console/placement");
  await page.getByRole("alert").getByText("The loss of zone east would stop 6 of 6 shards.").waitFor();
  await page.getByRole("row", { name: /^a west .* all$/ }).waitFor();
  await page.getByRole("row", { name: /^5 [abc] a, b, c \d/ }).waitFor();
  await judge(page, "console-placement");
  await page.context().close();
});

test("three nodes bear the loss of one, and then the page says that they bear no other", async () => {
  const page = await visit(a!, "/console/cluster");
  const card = (name: string) => page.getByRole("listitem").filter({ has: page.getByRole("heading", { name, exact: true }) });
  const roles = (name: string) => page.getByRole("row").filter({ has: page.getByRole("rowheader", { name, exact: true }) }).locator("td .unseen").allTextContents();
  await eventually("the grid is what the node says", async () => {
    const { shards } = await api<{ shards: { leader: string }[] }>(a!, "dev", "GET", "/api/cluster");
    const same = async (name: string) => String(await roles(name)) === String(shards.map((one) => (one.leader === name ? "leads" : "votes")));
    return shards.every((one) => one.leader) && (await Promise.all(["a", "b", "c"].map(same))).every(Boolean);
  });
  for (const name of ["a", "b", "c"]) await card(name).getByText("Service would continue").waitFor();
  await card("b").getByText("Drain it").click();
  await card("b").getByText("bv admin drain b").waitFor();
  await judge(page, "console-cluster");

  await c!.restart("SIGKILL", async () => {
    await card("c").getByText("unreachable").waitFor();
    await card("b").getByText("6 of 6 shards would lose quorum").waitFor();
    assert.equal(await card("c").getByText("If it failed now").count(), 0);
    await eventually("others lead", async () => !(await roles("c")).includes("leads"));
    await judge(page, "console-cluster-short");
    await goTo(page, "Overview");
    await page.getByText("Node c can't be reached.").waitFor();
  });
  await goTo(page, "Cluster");
  await card("b").getByText("Service would continue").waitFor();
  await page.context().close();
});
