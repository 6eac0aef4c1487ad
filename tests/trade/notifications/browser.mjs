// What a browser and its push service do, by other people's code. JSON in, JSON out; the argument is node_modules.
import { createECDH, createPublicKey, randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

const library = (name) => import(createRequire(join(process.argv[2], "any.js")).resolve(name));
const asked = JSON.parse(readFileSync(0, "utf8")), own = createECDH("prime256v1");

if (!asked.body) {
  const keys = { p256dh: own.generateKeys("base64url"), auth: randomBytes(16).toString("base64url") };
  console.log(JSON.stringify({ keys, private: own.getPrivateKey("base64url") }));
} else {
  const { default: ece } = await library("http_ece"), { jwtVerify } = await library("jose");
  const [, token, key] = asked.authorization.match(/^vapid t=(\S+), k=(\S+)$/), point = Buffer.from(key, "base64url");
  const jwk = { kty: "EC", crv: "P-256", x: point.toString("base64url", 1, 33), y: point.toString("base64url", 33) };
  const { payload: claims } = await jwtVerify(token, createPublicKey({ key: jwk, format: "jwk" }), { algorithms: ["ES256"], audience: asked.origin });
  own.setPrivateKey(asked.private, "base64url");
  const plain = ece.decrypt(Buffer.from(asked.body, "hex"), { version: "aes128gcm", privateKey: own, authSecret: asked.keys.auth });
  console.log(JSON.stringify({ key, claims, notification: JSON.parse(plain) }));
}
