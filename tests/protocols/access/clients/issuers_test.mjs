// Tokens of others: oidc-provider as it is, and an issuer of the test's own whose tokens jose makes.
// covers: protocols/access/callers/foreign_issuer.cpp
import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually, library, serve, startNode } from "./node.mjs";

URL.parse ??= (...parts) => (URL.canParse(...parts) ? new URL(...parts) : null); // oidc-provider needs it, and Node 18 lacks it
const jose = await library("jose"), { default: Provider } = await library("oidc-provider");
const algorithms = ["RS256", "PS256", "ES256", "EdDSA"];
const urlOf = (server) => `http://127.0.0.1:${server.address().port}`;
let keysMade = 0;
async function newKey(alg) {
  const { publicKey, privateKey } = await jose.generateKeyPair(alg, { extractable: true }), about = { alg, kid: `key-${++keysMade}` };
  return { ...about, privateKey, published: { ...(await jose.exportJWK(publicKey)), ...about }, whole: { ...(await jose.exportJWK(privateKey)), ...about } };
}

const corp = await serve();
corp.on("request", new Provider(urlOf(corp), {
  jwks: { keys: (await Promise.all(algorithms.map(newKey))).map((key) => key.whole) },
  clients: algorithms.map((alg) => ({ client_id: alg, client_secret: "secret", grant_types: ["client_credentials"], redirect_uris: [], response_types: [] })),
  extraTokenClaims: () => ({ realm: { roles: ["staff", "of-no-meaning-here"] } }),
  features: {
    devInteractions: { enabled: false }, clientCredentials: { enabled: true },
    resourceIndicators: { enabled: true, getResourceServerInfo: (_, audience, client) => ({ audience, scope: "cart:read:any order:read", accessTokenFormat: "jwt", jwt: { sign: { alg: client.clientId } } }) },
  },
  ttl: { ClientCredentials: 600 },
}).callback());

const own = { keys: [await newKey("ES256"), await newKey("RS256")], fetches: 0, down: false };
const plain = await serve((asked, answer) => {
  own.fetches += asked.url !== "/keys";
  if (own.down) return answer.writeHead(500).end();
  answer.end(JSON.stringify(asked.url === "/keys" ? { keys: own.keys.map((key) => key.published) } : { issuer: urlOf(plain), jwks_uri: `${urlOf(plain)}/keys` }));
});
const liar = await serve((_, answer) => answer.end(JSON.stringify({ issuer: urlOf(plain), jwks_uri: `${urlOf(plain)}/keys` })));
const node = await startNode({
  BV_ACCESS_ISSUER_REFETCH_S: "1",
  BV_ACCESS_ISSUERS: [`corp ${urlOf(corp)} audience=urn:shop roles_claim=realm.roles`, `plain ${urlOf(plain)} audience=shop prefix= tenant_claim=org`, `liar ${urlOf(liar)} audience=shop`].join(),
});

let tokensMade = 0;
function tokenBy(key, claims = {}, header = {}) {
  const all = { iss: urlOf(plain), aud: "shop", sub: "ada", org: "acme", exp: Math.floor(Date.now() / 1000) + 600, jti: ++tokensMade, ...claims };
  return new jose.CompactSign(Buffer.from(JSON.stringify(all))).setProtectedHeader({ alg: key.alg, kid: key.kid, typ: "at+jwt", ...header }).sign(key.privateKey, { crit: { ours: true } });
}

test("oidc-provider's tokens count in each algorithm, with its roles and within its scopes", async () => {
  for (const alg of algorithms) {
    const tokenFor = async (resource) => (await (await fetch(`${urlOf(corp)}/token`, {
      method: "POST", headers: { authorization: `Basic ${btoa(`${alg}:secret`)}` }, body: new URLSearchParams({ grant_type: "client_credentials", scope: "cart:read:any", resource }),
    })).json()).access_token;
    const token = await tokenFor("urn:shop");
    assert.equal(jose.decodeProtectedHeader(token).alg, alg);
    assert.deepEqual([await node.refusal(token), await node.refusal(token, "/api/actors/cart/bob"), await node.refusal(token, "/api/cart", "DELETE"), await node.refusal(await tokenFor("urn:other"))],
                     ["", "not_found", "scope_missing", "bad_token"], alg);
  }
});

test("a token is refused for each thing that is wrong with it", async () => {
  const [ec, rsa] = own.keys, stranger = await newKey("ES256"), good = await tokenBy(ec), [head, body, signature] = good.split(".");
  const encoded = (it) => Buffer.from(JSON.stringify(it)).toString("base64url");
  assert.deepEqual([await node.refusal(good), await node.refusal(await tokenBy(rsa, { aud: ["other", "shop"], sub: "a b/c" }, { typ: "application/AT+JWT" }))], ["", ""]);
  assert.equal(await node.refusal(await tokenBy(ec, { exp: 1_000_000 })), "token_expired");
  const wrong = {
    "no algorithm": `${encoded({ alg: "none", kid: ec.kid, typ: "at+jwt" })}.${body}.`,
    "the public key as a secret": await tokenBy({ alg: "HS256", kid: rsa.kid, privateKey: Buffer.from(JSON.stringify(rsa.published)) }),
    "another algorithm than the key's": await tokenBy({ ...rsa, alg: "PS256", privateKey: await jose.importJWK({ ...rsa.whole, alg: "PS256" }) }),
    "a key of its own": await tokenBy(stranger, {}, { kid: ec.kid, jwk: stranger.published }),
    "another's claims": `${head}.${encoded({ ...jose.decodeJwt(good), sub: "bob" })}.${signature}`,
    "a signature of zeros": `${head}.${body}.${"A".repeat(86)}`,
    "padding": `${good}==`,
    "an ID token": await tokenBy(ec, {}, { typ: "JWT" }),
    "an extension": await tokenBy(ec, {}, { crit: ["ours"], ours: 1 }),
    "no end": await tokenBy(ec, { exp: undefined }),
    "not yet": await tokenBy(ec, { nbf: Date.now() / 1000 + 300 }),
    "another issuer's name": await tokenBy(ec, { iss: urlOf(corp), aud: "urn:shop" }),
    "an audience among words": await tokenBy(ec, { aud: "other shop" }),
    "the node's own tenant": await tokenBy(ec, { org: "default" }),
    "a person of the node's": await tokenBy(ec, { sub: "person-1" }),
    "a device": await tokenBy(ec, { sub: "bv_device:lamp" }),
    "a person of another issuer": await tokenBy(ec, { sub: "corp:RS256" }),
    "bound to a key": await tokenBy(ec, { cnf: { jkt: "x" } }),
  };
  for (const [what, token] of Object.entries(wrong)) assert.equal(await node.refusal(token), "bad_token", what);
  assert.equal(await node.refusal(await tokenBy(ec, { iss: urlOf(liar) })), "issuer_unreachable");
});

test("a thousand unknown keys make few fetches, and the keys from before outlast an outage", async () => {
  const began = Date.now(), before = own.fetches;
  own.down = true;
  await Promise.all(Array.from({ length: 20 }, async (_, worker) => {
    for (let i = 0; i < 50; ++i) assert.equal(await node.refusal(await tokenBy(own.keys[0], {}, { kid: `${worker}-${i}` })), "bad_token");
  }));
  assert.equal(await node.refusal(await tokenBy(own.keys[0])), "");
  own.down = false;
  assert.ok(own.fetches - before <= 2 + (2 * (Date.now() - began)) / 1000, `${own.fetches - before} fetches`);
});

test("its keys are rotated under load without notice, and no request fails", async () => {
  const asked = own.fetches;
  await eventually("the issuer is asked again", async () => (await node.refusal(await tokenBy(own.keys[0], {}, { kid: "next" })), own.fetches > asked));
  let signing = own.keys[0], changedAt = Date.now(), rotations = 0, requests = 0;
  const before = own.fetches, next = await Promise.all(["ES256", "EdDSA", "ES256"].map(newKey));
  await Promise.all(Array.from({ length: 8 }, async () => {
    for (; rotations <= next.length; ++requests) {
      if (Date.now() > changedAt + 1500 && next[rotations++]) [own.keys, signing, changedAt] = [[signing, next[rotations - 1]], next[rotations - 1], Date.now()];
      assert.equal(await node.refusal(await tokenBy(signing)), "");
    }
  }));
  assert.ok(requests > 50, `${requests} requests`);
  assert.equal(own.fetches - before, next.length);
});
