// MQTT.js against a node; clients_test.py runs it.
//   NODE_MODULES=FOLDER node mqtt_js.mjs TCP_URL WEBSOCKET_URL
import assert from "node:assert/strict";
import { on, once } from "node:events";
import { createRequire } from "node:module";
import test from "node:test";
import { pathToFileURL } from "node:url";

const mqtt = createRequire(pathToFileURL(process.env.NODE_MODULES + "/"))("mqtt");
const urls = process.argv.slice(2);

async function connect(context, url, options) {
  const client = mqtt.connect(url, { reconnectPeriod: 0, ...options });
  context.after(() => client.end(true));
  const messages = on(client, "message");
  const [connack] = await once(client, "connect");
  return { client, connack, next: async () => (await messages.next()).value[2] };
}

for (const url of urls) {
  const transport = new URL(url).protocol.slice(0, -1);
  for (const protocolVersion of [4, 5]) {
    const name = `${transport}-${protocolVersion}`;

    test(`${name}: each QoS, a retained message and a will`, async (context) => {
      const will = { topic: `${name}/will`, payload: "gone", qos: 1 };
      const publisher = await connect(context, url, { protocolVersion, will });
      await publisher.client.publishAsync(`${name}/state`, "kept", { qos: 1, retain: true });
      const { client, next } = await connect(context, url, { protocolVersion });
      await client.subscribeAsync(`${name}/#`, { qos: 2 });
      const retained = await next();
      assert.deepEqual([String(retained.payload), retained.retain], ["kept", true]);
      for (const qos of [0, 1, 2]) {
        const payload = Buffer.alloc(100_000, qos);
        await publisher.client.publishAsync(`${name}/data`, payload, { qos });
        const message = await next();
        assert.deepEqual([message.qos, message.payload], [qos, payload]);
      }
      publisher.client.stream.destroy();
      assert.equal((await next()).topic, will.topic);
    });

    test(`${name}: a persistent session receives what it missed`, async (context) => {
      const options = { protocolVersion, clientId: name, clean: false, properties: { sessionExpiryInterval: 600 } };
      const first = await connect(context, url, options);
      await first.client.subscribeAsync(`missed/${name}`, { qos: 2 });
      await first.client.endAsync();
      const publisher = await connect(context, url, { protocolVersion });
      const payloads = Array.from({ length: 50 }, (_, index) => String(index));
      await Promise.all(payloads.map((payload) => publisher.client.publishAsync(`missed/${name}`, payload, { qos: 2 })));
      const { connack, next } = await connect(context, url, options);
      assert.equal(connack.sessionPresent, true);
      for (const payload of payloads) assert.equal(String((await next()).payload), payload);
    });
  }

  test(`${transport}: aliases, a command with its response, and a rejection`, async (context) => {
    const options = { protocolVersion: 5, autoAssignTopicAlias: true, properties: { topicAliasMaximum: 4 } };
    const { client, next } = await connect(context, url, options);
    await client.subscribeAsync(`answers/${transport}`, { qos: 1 });
    const properties = { responseTopic: `answers/${transport}`, correlationData: Buffer.from("7") };
    const product = { sku: transport.toUpperCase(), name: "Mug", category: "kitchen", price: { minor: 900, currency: "USD" } };
    const create = () =>
      client.publishAsync(`$bv/commands/product/${transport}/create`, JSON.stringify(product), { qos: 1, properties: { ...properties } });
    await create();
    const response = await next();
    assert.deepEqual([JSON.parse(response.payload).result.version, String(response.properties.correlationData)], [1, "7"]);
    await assert.rejects(create, { code: 0x83 });
    assert.equal(JSON.parse((await next()).payload).problem.status, 409);
  });
}
