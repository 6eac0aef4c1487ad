// The experiments page of the merchant admin, and the feed's exposures.
import assert from "node:assert/strict";
import { test } from "node:test";
import { button, command, look, row } from "../../../../tests/web/harness/desk_steps";
import { api, eventually, startShop, visit } from "../../../../tests/web/harness/browser";
import { visitNamed } from "../../../../tests/web/harness/social_steps";

const node = await startShop("dev");
const page = await visit(node, "/desk/experiments");

test("staff start, widen and stop an experiment, and only a reader of the ranked feed is exposed", async () => {
  await page.getByText("No experiment has been started.").waitFor();
  await command(button(page, "New experiment"), { Feature: "feed-ranking", Participants: "200", "Share of users, %": "10" }, "experiment-form");
  await page.getByText("0 of 200, from 10% of users").waitFor();
  await page.getByText("Likes a post").waitFor();
  await command(button(page, "Widen feed-ranking"));
  await page.getByText("0 of 200, from 100% of users").waitFor();

  await api(node, "rita", "PUT", "/api/bv/feed/me", { name: "Rita" });
  await api(node, "rita", "POST", "/api/bv/feed/me/posts", { text: "Good morning" });
  const participants = async (): Promise<number> =>
    (await api<{ items: { arms: { participants: number }[] }[] }>(node, "mia", "GET", "/api/bv/experiments")).items[0]!.arms.reduce((sum, arm) => sum + arm.participants, 0);
  const reader = await visitNamed(node, "rita", "/feed");
  await reader.getByText("Good morning").waitFor();
  assert.equal(await participants(), 0);
  await button(reader, "Top").click();
  await eventually("the exposure is recorded", async () => (await participants()) === 1);
  await reader.context().close();

  await command(button(page, "Stop feed-ranking"));
  await page.getByText("The run was stopped before it was complete.").waitFor();
  await page.getByText("1 of 200, from 100% of users").waitFor();
  assert.equal(await button(page, "Stop feed-ranking").count(), 0);
});

test("a complete run shows its verdict and the better variant", async () => {
  await api(node, "mia", "POST", "/api/bv/experiments/banner/start", { plan: { arms: [{ variant: "plain" }, { variant: "bold" }], goal: "reported", size: 100, windowSeconds: 3 } });
  for (let number = 0; number < 100; ++number) {
    const user = `user-${number}`, { variant } = await api(node, user, "GET", "/api/bv/assignment?experiment=banner");
    await api(node, user, "POST", "/api/bv/exposures", { experiment: "banner" });
    if (variant === "bold") await api(node, user, "POST", "/api/bv/exposures/banner/goal", {});
  }
  await eventually("the verdict is in", async () => (await api<{ items: { verdict: string }[] }>(node, "mia", "GET", "/api/bv/experiments")).items[0]!.verdict === "different");
  await page.reload();
  await page.getByText("Difference found", { exact: true }).waitFor();
  await row(page, "bold").getByText("Better").waitFor();
  await look(page, "experiments");
});
