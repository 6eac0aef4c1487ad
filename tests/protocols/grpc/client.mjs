import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { connect } from "node:http2";
import { join } from "node:path";
import { after } from "node:test";
import { promisify } from "node:util";
import { folder, modules, program, require } from "../http/typed/servers.mjs";

export const grpc = require("@grpc/grpc-js");

/** Gives what it has written and its exit code, whichever that is. */
export const buf = (...words) => promisify(execFile)(join(modules, ".bin/buf"), words, { cwd: folder, maxBuffer: 1 << 26, env: { ...process.env, BUF_CACHE_DIR: join(folder, "buf") } })
  .then((done) => ({ ...done, code: 0 }), (failed) => failed);

/** The folder that `bv proto` has filled. */
export function protos(name, ...words) {
  execFileSync(program, ["proto", join(folder, name), ...words]);
  return join(folder, name);
}

/** The packages of a folder's .proto files, as a generated client has them. */
export const packagesOf = (from, files = readdirSync(from, { recursive: true }).filter((name) => name.endsWith(".proto"))) =>
  grpc.loadPackageDefinition(require("@grpc/proto-loader").loadSync(files, { includeDirs: [from], longs: Number, enums: String, bytes: String, defaults: true }));

export function clientOf(Service, server, credentials = grpc.credentials.createInsecure(), options = {}) {
  const client = new Service(server.address, credentials, { "grpc.enable_http_proxy": 0, "grpc.initial_reconnect_backoff_ms": 50, "grpc.max_reconnect_backoff_ms": 100, ...options });
  after(() => grpc.Client.prototype.close.call(client));  // a method named Close replaces client.close
  return client;
}

export const metadata = (fields = { "x-user-id": "ada" }) => Object.entries(fields).reduce((all, pair) => (all.set(...pair), all), new grpc.Metadata());

/** Gives the answer, or the error. */
export const call = (client, method, request, fields, options = {}) =>
  new Promise((done) => client[method](request, metadata(fields), options, (why, answer) => done(why ?? answer)));

/** All messages of a stream, and its status. */
export function heard(stream) {
  const messages = [];
  stream.on("data", (one) => messages.push(one)).on("error", () => {});
  return { stream, messages, ended: new Promise((done) => stream.on("status", done)) };
}

export function frame(message, flags = 0) {
  const head = Buffer.from([flags, 0, 0, 0, 0]);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, Buffer.from(message)]);
}

/** A connection of HTTP/2 on which anything can be sent. The first request opens it, because the server closes idle ones. */
export function bareLine(server) {
  let session;
  after(() => session?.destroy());
  function open(path, fields) {
    session ??= connect(`http://${server.address}`, { maxSessionMemory: 100 });
    return session.request({ ":method": "POST", ":path": path, "content-type": "application/grpc", te: "trailers", ...fields }).on("error", () => {});
  }
  return {
    open,
    /** Headers and trailers as one; without `body` the request does not end. */
    async ask(path, body, fields) {
      const stream = open(path, fields), told = { body: Buffer.alloc(0) };
      for (const part of ["response", "trailers"]) stream.on(part, (said) => Object.assign(told, said));
      stream.on("data", (piece) => (told.body = Buffer.concat([told.body, piece])));
      if (body) stream.end(body);
      await once(stream, "end");
      stream.close();
      return told;
    },
  };
}
