// The .proto files: against the released ones, against reflection, and in clients that were generated of them. And who may know them.
// covers: protocols/grpc/proto/*.cpp, protocols/grpc/manual.cpp
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { eventually, everything, examplesAt, folder, mirrored, mirrorProgram, program, put, rest, root, startMirror, startNode, startShop } from "../http/typed/servers.mjs";
import { buf, call, clientOf, grpc, heard, packagesOf, protos } from "./client.mjs";

const node = await startShop(), mirror = await startMirror(), shop = protos("shop", "--connect", node.socket);
for (const [, path, text] of execFileSync(mirrorProgram, [mirrored, "protos"], { encoding: "utf8" }).matchAll(/(.*?)\f(.*?)\f/gs)) put(`mirror/${path}`, text);
const curl = (server, method, request, ...words) => buf("curl", "--protocol", "grpc", "--http2-prior-knowledge", "-H", "X-User-Id: boss", "-d", JSON.stringify(request), ...words, `${server.url}/${method}`);

test("nothing breaks the released files; a field with another number would", async () => {
  const against = (tried) => buf("breaking", tried, "--against", join(root, "tests/protocols/grpc/golden"));
  const { code, stdout, stderr } = await against(shop);
  assert.equal(code, 0, stdout + stderr);
  const file = join(folder, "changed/ecommerce/cart/v1/cart.proto");
  cpSync(shop, join(folder, "changed"), { recursive: true });
  writeFileSync(file, readFileSync(file, "utf8").replace("string sku = 1", "string sku = 9"));
  assert.match((await against("changed")).stdout, /field "1" with name "sku"/);
});

test("bv proto says where it can't write", () => {
  const done = spawnSync(program, ["proto", join(put("file", ""), "below")], { encoding: "utf8" });
  assert.deepEqual([done.status, /write_failed.*file\/below/.test(done.stderr)], [1, true], done.stderr);
});

for (const [name, server] of Object.entries({ shop: node, mirror })) {
  test(`reflection tells what buf compiles of the files of the ${name}`, async () => {
    const filesOf = async (...source) => {
      const built = await buf("build", ...source, "--as-file-descriptor-set", "--exclude-source-info", "-o", "-#format=json");
      assert.equal(built.code, 0, built.stdout + built.stderr);
      return Object.fromEntries(JSON.parse(built.stdout).file.filter((one) => !one.name.startsWith("google/")).map((one) => [one.name, one]));
    };
    const compiled = await filesOf(name), { ServerReflection } = packagesOf("/usr/share/grpc-proto", ["grpc/reflection/v1/reflection.proto"]).grpc.reflection.v1;
    const { stream, messages } = heard(clientOf(ServerReflection, server).serverReflectionInfo());
    for (const fileByFilename of Object.keys(compiled)) stream.write({ fileByFilename });
    stream.end({ fileContainingSymbol: "no.Such" });
    await eventually("all are answered", () => messages.length > Object.keys(compiled).length);
    assert.equal(messages.pop().errorResponse.errorCode, grpc.status.NOT_FOUND);
    const varint = (n) => (n < 128 ? [n] : [n & 127 | 128, ...varint(n >> 7)]);
    const told = [...new Set(messages.flatMap((one) => [...one.fileDescriptorResponse.fileDescriptorProto].reverse()))].map((text) => Buffer.from(text, "base64"));
    assert.deepEqual(await filesOf(put(`${name}.binpb`, Buffer.concat(told.flatMap((one) => [Buffer.from([10, ...varint(one.length)]), one])))), compiled);
  });
}

test("the manual has an example of each method, and each runs", async () => {
  const examples = await examplesAt(node, "/docs/grpc"), listed = await buf("curl", "--schema", shop, "--list-methods");
  assert.deepEqual(examples.map((one) => one.name).sort(), listed.stdout.trim().split("\n").sort());
  assert.equal((await buf("build", shop, "-o", "image.binpb")).code, 0);
  const packages = packagesOf(shop), isStream = (name) => /\/Stream(Events)?$/.test(name);
  for (const { name, input } of examples) {
    if (isStream(name)) {
      const [service, method] = name.split("/"), { stream } = heard(clientOf(service.split(".").reduce((at, part) => at[part], packages), node)[method](input));
      assert.ok((await once(stream, "data"))[0].cursor, name);
      stream.cancel();
      continue;
    }
    const done = await curl(node, name, input, "--schema", "image.binpb");
    // What the examples name is not there, and some commands are the sagas'.
    const { code, message } = done.code ? JSON.parse(done.stderr) : {};
    if (code && !message.startsWith("id: ")) assert.match(code, /not_found|failed_precondition|permission_denied/, name + done.stderr);
  }
});

test("every kind of field is taken and told as REST has it", async () => {
  const colour = (name) => `COLOUR_${name.replace(/[A-Z]/, "_$&").toUpperCase()}`, wide = ["large", "huge", "signed", "minor"];
  const { plain, ...said } = JSON.parse(JSON.stringify(everything), (name, value) => (name === "colour" ? colour(value) : name === "colours" ? value.map(colour)
    : wide.includes(name) ? String(value) : name === "wide" ? value.map(String) : name === "tags" ? {} : value));
  const stored = await curl(mirror, "testing.sample.v1.SampleService/Store", { id: "s", everything: said });
  assert.equal(stored.code, 0, stored.stderr);
  assert.deepEqual((await (await rest(mirror, "GET", "/api/samples/s")).json()).everything, everything);
  assert.deepEqual(JSON.parse((await curl(mirror, "testing.sample.v1.SampleService/GetState", { id: "s" })).stdout).state.everything, said);
});

test("a client of today works against a contract that has grown, and what is new is in GraphQL too", async () => {
  const lamp = (more = {}) => put("lamp.lua", `aggregate("lamp", {
    domain = "home", state = {mode = "off | on${more.value ?? ""}", name = "text"${more.field ?? ""}},
    commands = {switch = {mode = "off | on${more.value ?? ""}", name = "text"${more.field ?? ""}}, reset = {}${more.command ?? ""}},
    events = {switched = {mode = "off | on${more.value ?? ""}", name = "text"${more.field ?? ""}}, was_reset = {}${more.event ?? ""}},
    decide = function(state, command)
      if command[1] == "dim" then return {"dimmed"} end
      return {"switched", mode = command.mode, name = command.name${more.field ? ", brightness = command.brightness" : ""}}
    end,
    evolve = function(state, event) if event[1] == "switched" then state.mode, state.name = event.mode, event.name ${more.field ? "state.brightness = event.brightness" : ""} end end})
    view("lamps", {row = {name = "text"${more.field ?? ""}}, on = {["lamp.switched"] = function(event, rows, about) rows:put({"id", about.id}, {name = event.name}) end},
      queries = {list_lamps = {parameters = {name = "text"${more.field ?? ""}}, ask = function(query, rows) return rows:page({"id"}) end}}})`);
  const home = await startShop({ BV_LUA_FILES: lamp() }), serviceOf = (name) => packagesOf(protos(name, "--connect", home.socket)).home.lamp.v1.LampService;
  const today = clientOf(serviceOf("today"), home);
  assert.equal((await call(today, "switch", { id: "desk", mode: "SWITCH_MODE_ON", name: "one" })).version, 1);
  await home.restart("SIGTERM", () => lamp({ value: " | blinking", field: ', brightness = {"integer", since = 2}', command: ", dim = {since = 2}", event: ", dimmed = {since = 2}" }));
  const tomorrow = clientOf(serviceOf("tomorrow"), home), breaks = await buf("breaking", "tomorrow", "--against", "today");
  assert.equal(breaks.code, 0, breaks.stdout);
  assert.equal((await call(tomorrow, "switch", { id: "desk", mode: "SWITCH_MODE_OFF", name: "two", brightness: 7 })).version, 2);
  assert.equal((await call(tomorrow, "dim", { id: "desk" })).version, 3);
  assert.deepEqual(await eventually("it is connected again", async () => (await call(today, "getState", { id: "desk" })).state), { mode: "STATE_MODE_OFF", name: "two" });
  assert.deepEqual(await (await rest(home, "POST", "/api/graphql", { query: '{ lamp(id: "desk") { brightness } }' })).json().then((it) => it.data), { lamp: { brightness: 7 } });
  assert.equal((await call(today, "switch", { id: "desk", mode: "SWITCH_MODE_ON", name: "four" })).version, 4);
  assert.deepEqual((await call(today, "listEvents", { id: "desk" })).items.map((one) => one.switched?.name ?? one.envelope.type), ["one", "two", "home.lamp.dimmed.v1", "four"]);
});

test("over TLS in auth mode jwt: a key lets in, reflection takes its scope, health takes nothing, and the trail names the wire", async () => {
  execFileSync(program, ["admin", "ca", "init", "--folder", join(folder, "ca")]);
  execFileSync(program, ["admin", "ca", "issue", "--ca", join(folder, "ca"), "--node", "n", "--host", "localhost", "--out", folder]);
  const checked = await startNode({ BV_TLS_CERTIFICATE: join(folder, "n.crt"), BV_TLS_KEY: join(folder, "n.key"), BV_ACCESS_URL: "https://localhost" });
  const address = checked.address.replace("127.0.0.1", "localhost"), authority = join(folder, "ca", "ca.crt");
  const key = (who, role) => `Bearer ${checked.bv("access", "key", who, "--role", role).key}`, customer = key("ann", "customer");
  const carts = clientOf(packagesOf(shop).ecommerce.cart.v1.CartService, { address }, grpc.credentials.createSsl(readFileSync(authority)));
  assert.equal((await call(carts, "getState", {}, { authorization: customer })).id, "ann");
  assert.equal((await call(carts, "getState", { id: "bob" }, { authorization: customer })).code, grpc.status.PERMISSION_DENIED);
  const list = (authorization) => buf("curl", "--protocol", "grpc", "--cacert", authority, "--reflect-header", `Authorization: ${authorization}`, "--list-services", `https://${address}`);
  assert.match((await list(customer)).stderr, /schema:read/);
  assert.match((await list(key("boss", "admin"))).stdout, /CartService/);
  const health = clientOf(packagesOf("/usr/share/grpc-proto", ["grpc/health/v1/health.proto"]).grpc.health.v1.Health, { address }, grpc.credentials.createSsl(readFileSync(authority)));
  assert.deepEqual(await call(health, "check", {}, {}), { status: "SERVING" });
  await eventually("the refusal is in the audit trail", async () => (await checked.bvMeanwhile("audit", "export")).stdout.split("\n").some((line) => /cart\/bob/.test(line) && /"grpc"/.test(line)));
});
