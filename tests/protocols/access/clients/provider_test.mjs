// openid-client and oauth4webapi at the node's own provider.
// covers: protocols/access/oauth/*.cpp, protocols/access/keys/signing_keys.cpp, protocols/access/callers/standing.cpp
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { eventually, library, password, startNode, Visitor } from "./node.mjs";

const [openid, oauth, jose] = await Promise.all(["openid-client", "oauth4webapi", "jose"].map(library));
const node = await startNode({ BV_ACCESS_KEY_NOTICE_S: "2" });
const redirect = "https://app.example/back?from=shop", scopes = ["--scope", "cart:read", "--scope", "cart:manage"];
const { client_secret: secret } = node.bv("access", "client", "app", "--name", "The <App>", "--redirect", redirect, "--redirect", "https://app.example/bye", "--device", ...scopes);
node.bv("access", "client", "page", "--public", "--trusted", "--redirect", "http://127.0.0.1/back", ...scopes);
const service = node.bv("access", "client", "service", "--role", "staff", "--scope", "cart:read:any");
const discover = (id, authentication) =>
  openid.discovery(new URL(node.url), id, {}, authentication, { execute: [openid.allowInsecureRequests, openid.enableNonRepudiationChecks] });
const app = await discover("app", openid.ClientSecretBasic(secret)), page = await discover("page", openid.None());
const machine = await discover("service", openid.ClientSecretPost(service.client_secret));
const twenty = (what) => Promise.all(Array.from({ length: 20 }, what));
const refused = (promise, error) => assert.rejects(promise, (why) => (assert.equal(why.error, error), true));

async function request(config, more = {}) {
  const checks = { pkceCodeVerifier: openid.randomPKCECodeVerifier(), expectedState: "a b&c", expectedNonce: openid.randomNonce() };
  const url = openid.buildAuthorizationUrl(config, {
    redirect_uri: "http://127.0.0.1:4711/back", scope: "openid email cart:read", state: checks.expectedState, nonce: checks.expectedNonce,
    code_challenge: await openid.calculatePKCECodeChallenge(checks.pkceCodeVerifier), code_challenge_method: "S256", ...more,
  });
  return { url, checks };
}

async function tokensOf(he, more) {
  const { url, checks } = await request(page, more);
  return openid.authorizationCodeGrant(page, await he.go(url), checks);
}

// The 30 s pass while the other tests run.
const stolen = await tokensOf(await Visitor.invited(node, "robbed@example.com"));
const successor = await openid.refreshTokenGrant(page, stolen.refresh_token), usedAt = Date.now();

test("openid-client logs in, refreshes from twenty tabs, and logs out", async () => {
  const { id, email } = await Visitor.invited(node, "ada@example.com"), ada = new Visitor(node);
  const { url, checks } = await request(app, { redirect_uri: "https://app.example/bye" });
  await ada.go(url);
  await ada.submit("/auth/login", { email, password });
  assert.match(ada.page, /The &lt;App&gt;.*The current state of the cart/s);
  assert.doesNotMatch(ada.page, /Empties the cart/);
  let tokens = await openid.authorizationCodeGrant(app, await ada.submit("/auth/consent", { answer: "yes" }), checks);
  assert.deepEqual([tokens.claims().sub, tokens.claims().amr], [id, ["pwd"]]);
  assert.equal((await openid.fetchUserInfo(app, tokens.access_token, id)).email, email);
  assert.deepEqual([await node.refusal(tokens.access_token), await node.refusal(tokens.access_token, "/api/cart", "DELETE"), await node.refusal(tokens.id_token)], ["", "scope_missing", "bad_token"]);
  for (let round = 0; round < 3; ++round) {
    const all = await twenty(() => openid.refreshTokenGrant(app, tokens.refresh_token));
    assert.equal(new Set([tokens, ...all].map((one) => one.refresh_token)).size, 2);
    for (const one of all) assert.equal(await node.refusal(one.access_token), "");
    tokens = all[round];
  }
  const back = await ada.go(openid.buildEndSessionUrl(app, { id_token_hint: tokens.id_token, post_logout_redirect_uri: "https://app.example/bye", state: "s" }));
  assert.equal(back.href, "https://app.example/bye?state=s");
  assert.equal(await node.refusal(tokens.access_token), "bad_token");
  await refused(openid.refreshTokenGrant(app, tokens.refresh_token), "invalid_grant");
  assert.equal((await ada.go(url + "&prompt=none")).searchParams.get("error"), "login_required");
});

test("oauth4webapi does the same, and takes the access token as RFC 9068 has it", async () => {
  const options = { [oauth.allowInsecureRequests]: true }, issuer = new URL(node.url), client = { client_id: "app" }, secretly = oauth.ClientSecretPost(secret);
  const server = await oauth.processDiscoveryResponse(issuer, await oauth.discoveryRequest(issuer, options));
  const bob = await Visitor.invited(node, "bob@example.com"), { url, checks } = await request(app, { redirect_uri: redirect, max_age: "300" });
  await bob.go(url);
  const code = oauth.validateAuthResponse(server, client, await bob.submit("/auth/consent", { answer: "yes" }), checks.expectedState);
  const tokens = await oauth.processAuthorizationCodeResponse(server, client,
    await oauth.authorizationCodeGrantRequest(server, client, secretly, code, redirect, checks.pkceCodeVerifier, options), { expectedNonce: checks.expectedNonce, maxAge: 300 });
  const shown = new Request(node.url, { headers: { authorization: `Bearer ${tokens.access_token}` } });
  assert.equal((await oauth.validateJwtAccessToken(server, shown, node.url, options)).sub, bob.id);
  const refresh = async (token) => oauth.processRefreshTokenResponse(server, client, await oauth.refreshTokenGrantRequest(server, client, secretly, token, options));
  const all = await twenty(() => refresh(tokens.refresh_token));
  assert.equal(new Set(all.map((one) => one.refresh_token)).size, 1);
  assert.ok((await bob.go(url)).searchParams.has("code"), "his consent is remembered");
  await bob.go(server.end_session_endpoint);
  assert.equal(await node.refusal(all[0].access_token), "", "without an ID token he is asked first");
  await bob.submit("/auth/logout");
  await refused(refresh(all[0].refresh_token), "invalid_grant");
});

test("a request that is not sound leads nowhere, or back with an error", async () => {
  const he = await Visitor.invited(node, "careful@example.com");
  for (const more of [{ redirect_uri: "http://127.0.0.1:4711/other" }, { redirect_uri: "http://127.0.0.1@evil.example/back" }, { redirect_uri: "https://evil.example/back" }, { client_id: "nobody" }])
    assert.deepEqual([await he.go((await request(page, more)).url), he.status], [null, 400]);
  for (const [more, error] of [[{ code_challenge_method: "plain" }, "invalid_request"], [{ code_challenge: "" }, "invalid_request"], [{ response_type: "token" }, "unsupported_response_type"], [{ scope: "cart:read:any" }, "invalid_scope"]])
    assert.equal((await he.go((await request(page, more)).url)).searchParams.get("error"), error);
  await he.go((await request(app, { redirect_uri: redirect })).url);
  assert.equal((await he.submit("/auth/consent", { answer: "no" })).searchParams.get("error"), "access_denied");
  await he.go((await request(page, { prompt: "login" })).url);
  assert.ok((await he.submit("/auth/login", { email: he.email, password })).searchParams.has("code"));
  assert.deepEqual([await he.go(`/oauth/logout?client_id=app&post_logout_redirect_uri=https://evil.example`), he.status], [null, 400]);
});

test("a code is for its client, with its verifier, once", async () => {
  const he = await Visitor.invited(node, "once@example.com"), { url, checks } = await request(page), back = await he.go(url);
  await refused(openid.authorizationCodeGrant(page, back, { ...checks, pkceCodeVerifier: openid.randomPKCECodeVerifier() }), "invalid_grant");
  await refused(openid.authorizationCodeGrant(app, back, checks), "invalid_grant");
  const tokens = await openid.authorizationCodeGrant(page, back, checks);
  await refused(openid.refreshTokenGrant(app, tokens.refresh_token), "invalid_grant");
  await refused(openid.refreshTokenGrant(page, tokens.refresh_token, { scope: "cart:manage" }), "invalid_scope");
  assert.equal(await node.refusal(tokens.access_token), "");
  await refused(openid.authorizationCodeGrant(page, back, checks), "invalid_grant");
  assert.equal(await node.refusal(tokens.access_token), "bad_token");
});

test("offline access outlasts a logout, and not a consent that is withdrawn and given anew", async () => {
  const he = await Visitor.invited(node, "offline@example.com"), tokens = await tokensOf(he, { scope: "openid offline_access cart:read" });
  await he.go("/auth/logout", {});
  assert.equal(await node.refusal(tokens.access_token), "");
  await he.go("/auth/login", { email: he.email, password });
  await he.submit("/auth/account/withdraw");
  await tokensOf(he);
  assert.equal(await node.refusal(tokens.access_token), "bad_token");
});

test("a client's own tokens, looked into and revoked; another tenant's client sees none", async () => {
  const { access_token: token } = await openid.clientCredentialsGrant(machine);
  assert.deepEqual([await node.refusal(token, "/api/actors/cart/x"), await node.refusal(token, "/api/orders/x")], ["not_found", "scope_missing"]);
  assert.equal((await openid.tokenIntrospection(app, token)).sub, "client-service");
  const foreign = node.bv("access", "client", "service", "--tenant", "acme");
  assert.deepEqual(await openid.tokenIntrospection(await discover(foreign.client_id, openid.ClientSecretBasic(foreign.client_secret)), token), { active: false });
  await refused(openid.tokenRevocation(app, token), "invalid_grant");
  await openid.tokenRevocation(machine, token);
  assert.deepEqual([await node.refusal(token), (await openid.tokenIntrospection(app, token)).active], ["bad_token", false]);
  await refused(openid.clientCredentialsGrant(app), "unauthorized_client");
  await refused(openid.clientCredentialsGrant(await discover("service", openid.None())), "invalid_client");
  await refused(openid.tokenIntrospection(page, token), "invalid_client");
});

test("a device is let in, or refused", async () => {
  const he = await Visitor.invited(node, "device@example.com");
  const answered = async (answer) => {
    const begun = await openid.initiateDeviceAuthorization(app, { scope: "cart:read" });
    await refused(openid.genericGrantRequest(app, "urn:ietf:params:oauth:grant-type:device_code", { device_code: begun.device_code }), "authorization_pending");
    await he.go(begun.verification_uri_complete);
    await he.submit("/auth/device", { user_code: begun.user_code });
    await he.submit("/auth/device", { answer });
    return openid.pollDeviceAuthorizationGrant(app, begun);
  };
  const tokens = await answered("yes");
  assert.equal((await openid.tokenIntrospection(app, tokens.refresh_token)).sub, he.id);
  await openid.tokenRevocation(app, tokens.refresh_token);
  assert.equal(await node.refusal(tokens.access_token), "bad_token");
  await refused(answered("no"), "access_denied");
});

test("a refresh token that is shown again after 30 s ends its family", async () => {
  assert.equal(await node.refusal(successor.access_token), "");
  await pause(Math.max(0, usedAt + 30_100 - Date.now()));
  await refused(openid.refreshTokenGrant(page, stolen.refresh_token), "invalid_grant");
  await refused(openid.refreshTokenGrant(page, successor.refresh_token), "invalid_grant");
  assert.equal(await node.refusal(successor.access_token), "bad_token");
});

test("a new key is published for the whole notice before it signs, however long it took to make", async () => {
  const published = async () => (await (await fetch(`${node.url}/oauth/jwks`)).json()).keys.map((key) => key.kid);
  let missingAt = Date.now();
  const old = await published(), rotated = node.bvMeanwhile("access", "rotate");
  await eventually("it is published", async () => {
    const askedAt = Date.now();
    return (await published()).length > old.length || void (missingAt = askedAt);
  });
  await eventually("it signs", async () => !old.includes(jose.decodeProtectedHeader((await openid.clientCredentialsGrant(machine)).access_token).kid));
  assert.ok(Date.now() - missingAt >= 2000, `it signed ${Date.now() - missingAt} ms after it was missing`);
  await rotated;
});

test("keys are rotated under load, and no request fails", async () => {
  // As another service would, which keeps the keys as long as it is told to and never asks in between.
  const keys = jose.createRemoteJWKSet(new URL(`${node.url}/oauth/jwks`), { cacheMaxAge: 1000, cooldownDuration: 600_000 });
  const first = (await openid.clientCredentialsGrant(machine)).access_token, signers = new Set();
  let requests = 0, going = true;
  const load = Promise.all(Array.from({ length: 8 }, async () => {
    for (; going; ++requests) {
      const { access_token: token } = await openid.clientCredentialsGrant(machine);
      signers.add((await jose.jwtVerify(token, keys, { issuer: node.url, typ: "at+jwt" })).protectedHeader.kid);
      assert.deepEqual([await node.refusal(token), await node.refusal(first)], ["", ""]);
    }
  }));
  const rotations = (async () => {
    for (let seen = 1; seen <= 3; ++seen) {
      await eventually("the next key signs", () => signers.size === seen);
      if (seen < 3) await node.bvMeanwhile("access", "rotate");
    }
  })();
  await Promise.all([load, rotations].map((one) => one.finally(() => (going = false))));
  assert.ok(requests > 50, `${requests} requests`);
  node.bv("access", "rotate", "--now");
  assert.deepEqual([await node.refusal(first), await node.refusal((await openid.clientCredentialsGrant(machine)).access_token)], ["bad_token", ""]);
});
