// As much of an MQTT 3.1.1 client as a page's test needs. Packets must be shorter than 128 bytes.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import type { RunningNode } from "./browser";

export const servesMqtt = { BV_MQTT_ENABLED: "true", BV_MQTT_LISTEN: "127.0.0.1:0" };

export interface MqttClient {
  subscribe: (filter: string) => Promise<void>;
  /** Resolves when the connection has ended. */
  closed: Promise<unknown>;
  close: () => void;
}

const prefixed = (text: string): number[] => [0, Buffer.byteLength(text), ...Buffer.from(text)];

/** With a persistent session. It acknowledges no message. */
export async function connectMqtt(node: RunningNode, clientId: string, password?: string): Promise<MqttClient> {
  const port = Number(/serving MQTT.*?127\.0\.0\.1:(\d+)/.exec(node.log())?.[1]);
  const socket = connect(port, "127.0.0.1").unref();
  async function exchange(type: number, body: number[]): Promise<number | undefined> {
    socket.write(Uint8Array.from([type, body.length, ...body]));
    const [response] = (await once(socket, "data", { signal: AbortSignal.timeout(15_000) })) as [Buffer];
    return response.at(-1);
  }
  const credential = password ? [...prefixed("device"), ...prefixed(password)] : [];
  assert.equal(await exchange(0x10, [...prefixed("MQTT"), 4, password ? 0xc0 : 0, 0, 0, ...prefixed(clientId), ...credential]), 0);
  return {
    subscribe: async (filter) => assert.equal(await exchange(0x82, [0, 1, ...prefixed(filter), 1]), 1),
    closed: new Promise((resolve) => socket.on("close", resolve)),
    close: () => socket.destroy(),
  };
}
