// gRPC's interop cases (its doc/interop-test-descriptions.md) with @grpc/grpc-js and Debian's grpc-proto, and what no client would send.
// covers: protocols/grpc/calls/*.cpp
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { gunzipSync, gzipSync } from "node:zlib";
import { eventually, startMirror } from "../http/typed/servers.mjs";
import { bareLine, call, clientOf, frame, grpc, heard, metadata, packagesOf } from "./client.mjs";

const server = await startMirror(), { testing } = packagesOf("/usr/share/grpc-proto", ["grpc/testing/test.proto"]).grpc;
const client = clientOf(testing.TestService, server), line = bareLine(server);
const payload = (size) => ({ body: Buffer.alloc(size) }), sizeOf = (answer) => Buffer.from(answer.payload.body, "base64").length;
const asked = [27182, 8, 1828, 45904], answered = [31415, 9, 2653, 58979], large = { responseSize: 314159, payload: payload(271828) };
const round = (i) => ({ responseParameters: [{ size: answered[i] }], payload: payload(asked[i]) });
const { OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED } = grpc.status;
const echo = "/grpc.testing.TestService/Echo", duplex = "/grpc.testing.TestService/FullDuplexCall";

test("empty_unary", async () => assert.deepEqual(await call(client, "emptyCall", {}), {}));
test("large_unary", async () => assert.equal(sizeOf(await call(client, "unaryCall", large)), 314159));
test("concurrent_large_unary", async () => {
  await Promise.all(Array.from({ length: 1000 }, async () => assert.equal(sizeOf(await call(client, "unaryCall", large)), 314159)));
});

for (const [name, options] of Object.entries({ client_streaming: {}, client_compressed_streaming: { "grpc.default_compression_algorithm": 2 } })) {
  test(name, async () => {
    const told = await new Promise((done) => {
      const stream = clientOf(testing.TestService, server, undefined, options).streamingInputCall((why, answer) => done(why ?? answer));
      for (const size of asked) stream.write({ payload: payload(size) });
      stream.end();
    });
    assert.deepEqual(told, { aggregatedPayloadSize: 74922 });
  });
}

test("client_compressed_unary and server_compressed_unary", async () => {
  assert.equal(sizeOf(await call(clientOf(testing.TestService, server, undefined, { "grpc.default_compression_algorithm": 2 }), "unaryCall", large)), 314159);
  const text = "a".repeat(5000), packed = await line.ask(echo, frame(gzipSync(text), 1), { "grpc-encoding": "gzip" });
  assert.deepEqual([packed["grpc-encoding"], packed.body[0], gunzipSync(packed.body.subarray(5)).toString()], ["gzip", 1, text]);
  const unwilling = await line.ask(echo, frame(gzipSync(text), 1), { "grpc-encoding": "gzip", "grpc-accept-encoding": "identity" });
  assert.deepEqual([unwilling["grpc-accept-encoding"], unwilling.body], ["gzip", frame(text)]);
  assert.deepEqual((await line.ask(echo, frame(text), { "accept-encoding": "gzip" })).body, frame(text));
});

test("server_streaming", async () => {
  const { stream, messages } = heard(client.streamingOutputCall({ responseParameters: answered.map((size) => ({ size })) }));
  await once(stream, "end");
  assert.deepEqual(messages.map(sizeOf), answered);
});

test("ping_pong", async () => {
  const { stream, ended } = heard(client.fullDuplexCall());
  for (const i of answered.keys()) {
    stream.write(round(i));
    assert.equal(sizeOf((await once(stream, "data"))[0]), answered[i]);
  }
  stream.end();
  assert.equal((await ended).code, OK);
});

test("empty_stream", async () => {
  const { messages, ended } = heard(client.fullDuplexCall().end());
  assert.deepEqual([(await ended).code, messages], [OK, []]);
});

test("custom_metadata", async () => {
  const sent = () => metadata({ "x-grpc-test-echo-initial": "test_initial_metadata_value", "x-grpc-test-echo-trailing-bin": Buffer.from("ababab", "hex") });
  await Promise.all([client.unaryCall(large, sent(), () => {}), heard(client.fullDuplexCall(sent())).stream.end(round(0))].map(async (one) => {
    const [[initial], [last]] = await Promise.all([once(one, "metadata"), once(one, "status")]);
    assert.deepEqual([initial.get("x-grpc-test-echo-initial"), last.metadata.get("x-grpc-test-echo-trailing-bin")], [["test_initial_metadata_value"], [Buffer.from("ababab", "hex")]]);
  }));
});

for (const [name, message] of Object.entries({ status_code_and_message: "test status message", special_status_message: "\t\ntest with whitespace\r\nand Unicode BMP ☺ and non-BMP 😈\t\n" })) {
  test(name, async () => {
    const request = { responseStatus: { code: UNKNOWN, message } };
    for (const { code, details } of [await call(client, "unaryCall", request), await heard(client.fullDuplexCall().end(request)).ended]) assert.deepEqual([code, details], [UNKNOWN, message]);
  });
}

test("unimplemented_method and unimplemented_service", async () => {
  for (const one of [client, clientOf(testing.UnimplementedService, server)]) assert.equal((await call(one, "unimplementedCall", {})).code, UNIMPLEMENTED);
  assert.equal((await heard(client.halfDuplexCall()).ended).code, UNIMPLEMENTED);
});

test("cancel_after_begin", async () => assert.equal((await new Promise((done) => client.streamingInputCall(done).cancel())).code, CANCELLED));

test("cancel_after_first_response", async () => {
  const { stream, ended } = heard(client.fullDuplexCall());
  stream.write(round(0));
  await once(stream, "data");
  stream.cancel();
  assert.equal((await ended).code, CANCELLED);
});

test("timeout_on_sleeping_server; the server ends it too", async () => {
  assert.equal((await heard(client.fullDuplexCall({ deadline: Date.now() + 1 })).ended).code, DEADLINE_EXCEEDED);
  assert.equal((await line.ask(duplex, undefined, { "grpc-timeout": "50m" }))["grpc-status"], "4");
});

test("what is no call of gRPC is told what it is", async () => {
  const gzip = { "grpc-encoding": "gzip" }, wrong = [
    ["12 one_message_wanted", Buffer.alloc(0)], ["12 one_message_wanted", Buffer.concat([frame("a"), frame("b")])],
    ["13 malformed_frame", frame("abc").subarray(0, 6)], ["13 malformed_frame", frame("a", 2)], ["13 malformed_frame", frame("a", 1)],
    ["13 malformed_gzip", frame("a", 1), gzip], ["3 body_too_large", frame(gzipSync(Buffer.alloc(50 << 20)), 1), gzip],
    ["3 body_too_large", frame(Buffer.alloc(3 << 20))], ["3 body_too_large", Buffer.from("00ffffffff", "hex")],
    ["12 unsupported_compression", frame("a", 1), { "grpc-encoding": "snappy" }], ["3 bad_timeout", frame(""), { "grpc-timeout": "soon" }],
    ["4 deadline_exceeded", frame(""), { "grpc-timeout": "1n" }], ["16 bad_token", frame(""), { authorization: "Bearer dev.none" }],
  ];
  for (const [told, body, fields] of wrong) {
    const answer = await line.ask(echo, body, fields);
    assert.deepEqual([answer[":status"], `${answer["grpc-status"]} ${answer["bv-code"]}`, answer.body.length], [200, told, 0]);
  }
  assert.equal((await line.ask(duplex, frame("abc").subarray(0, 6)))["bv-code"], "malformed_frame");
  assert.equal((await line.ask("/api/actors/sample/s/store", frame("")))["bv-code"], "no_such_method");
  assert.equal((await fetch(`${server.url}/api/samples/s`)).status, 404, "REST has not taken it for a command without a body");
  assert.equal((await line.ask(echo, frame(""), { "content-type": "application/json" }))[":status"], 415);
  assert.equal((await fetch(server.url + echo, { method: "POST", body: frame(""), headers: { "content-type": "application/grpc" } })).status, 505);
});

test("who sends without reading is ended, and there are only so many streams", async () => {
  const request = frame(testing.TestService.service.FullDuplexCall.requestSerialize({ responseParameters: [{ size: 100_000 }], payload: payload(10_000) }));
  const deaf = bareLine(server).open(duplex), ended = once(deaf, "trailers");
  await new Promise((sent) => deaf.write(Buffer.concat(Array(1000).fill(request)), sent));
  let size = 0;
  deaf.on("data", (piece) => (size += piece.length));
  assert.equal((await ended)[0]["bv-code"], "answers_unread");
  assert.ok(size < 1 << 20, `${size} bytes of 100 MB waited for him`);
  const open = Array.from({ length: 17 }, () => line.open(duplex));
  assert.ok((await Promise.all(open.map((one) => once(one, "response")))).some(([head]) => head["bv-code"] === "too_many_streams"));
  for (const one of open) one.close(8);
  await eventually("there is room again", async () => (await line.ask(duplex, Buffer.alloc(0)))["grpc-status"] === "0");
});
