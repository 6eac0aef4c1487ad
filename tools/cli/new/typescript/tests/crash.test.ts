// The simulator does not run TypeScript handlers, so this scenario crashes a real node.
import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually, Service } from "./service.js";

test("a booking is confirmed after a crash of the node and the handler", async (context) => {
  const service = new Service();
  context.after(() => service.close());
  await service.start();
  assert.equal((await service.request("ada", "PUT", "/api/bookings/b1", { guests: 2 })).status, 201);
  assert.equal((await service.request("bob", "PUT", "/api/bookings/b2", { guests: 6 })).status, 201);

  await service.kill();
  await service.start();

  const run = "/api/bv/runs/confirmation-b1";
  await eventually(async () => assert.equal((await service.request("ada", "GET", run)).json.status, "running"));
  assert.equal((await service.request("ada", "POST", `${run}/signals/confirm`, {})).status, 202);
  await eventually(async () => {
    const { json } = await service.request("ada", "GET", "/api/bookings");
    assert.deepEqual(json.items, [{ id: "b1", customer: "ada", guests: 2, status: "confirmed" }]);
  });
});
