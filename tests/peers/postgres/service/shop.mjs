// node shop.mjs POOL_SIZE PIPELINE_DEPTH: the functions of ../schema.sql behind BitVelocity's routes. Prints its port.
// It has no framework, access control, validation, logging or metrics. The PG* variables name the database.
import { createServer } from "node:http";
import postgres from "postgres";

const [poolSize, pipelineDepth] = process.argv.slice(2).map(Number);
const approvedShare = 0.9;
// Postgres.js prepares each statement, and pipelines queries when all connections are busy. With many clients, that makes it a
// third faster than node-postgres with its pool.
const sql = postgres({ max: poolSize, max_pipeline: pipelineDepth });

const routes = new Map(Object.entries({
  async "POST /api/cart/items"(user, { sku }) {
    await sql`SELECT add_item(${user}, ${sku})`;
    return { id: user };
  },
  async "DELETE /api/cart"(user) {
    await sql`SELECT clear_cart(${user})`;
    return { id: user };
  },
  // Two transactions, with the payment provider's decision between them.
  async "POST /api/orders"(user, { orderId }) {
    const [{ number }] = await sql`SELECT place_order(${user}, ${orderId}) AS number`;
    const approved = Math.random() < approvedShare;
    await sql`SELECT settle_order(${number}, ${approved})`;
    return { id: orderId, number, status: approved ? "paid" : "cancelled" };
  },
}));

function respond(response, status, result) {
  const body = JSON.stringify(result);
  response.writeHead(status, { "content-type": "application/json", "content-length": Buffer.byteLength(body) }).end(body);
}

// Connections stay open however long they are idle, as those of a load balancer do.
const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
  const route = routes.get(`${request.method} ${request.url}`);
  if (!route) return respond(response, 404, { error: "no such route" });
  let body = "";
  request.setEncoding("utf8").on("data", (chunk) => { body += chunk; }).on("end", async () => {
    try {
      respond(response, 200, await route(request.headers["x-user-id"], body && JSON.parse(body)));
    } catch (error) {
      respond(response, 500, { error: error.message });
    }
  });
});
server.listen(0, "127.0.0.1", () => console.log(server.address().port));
