// A payment gateway on the server of npm's `soap`, with a strict ledger of its own.
//
//   node npm_gateway.mjs NODE_MODULES 1.1|1.2 PASSWORD      prints its port
//   PUT /wsdl     starts the service at /payments
//   PUT /faults   {"Capture": ["reset", "hang"]}: the next such requests are carried out, and their responses are lost
//                 "unavailable" instead sends that fault, without effect
//   GET /ledger   the payments, and the requests that were authenticated
import { createHash } from "node:crypto";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { text } from "node:stream/consumers";

const [modules, version, password] = process.argv.slice(2);
const soap = createRequire(join(resolve(modules), "index.js"))("soap");
const payments = {}, requests = [], nonces = new Set();
let faults = {}, passwordType = "";

function fault(code) {
  if (version === "1.1") return { Fault: { faultcode: `soap:Client.${code}`, faultstring: code, statusCode: 500 } };
  return { Fault: { Code: { Value: "soap:Sender", Subcode: { Value: `pay:${code}` } }, Reason: { Text: code }, statusCode: 400 } };
}

function authenticate(security) {
  const { Username, Password, Nonce, Created } = security.UsernameToken;
  passwordType = Password.attributes.Type.split("#")[1];
  const digest = createHash("sha1").update(Buffer.from(Nonce.$value, "base64")).update(Created).update(password).digest("base64");
  const isFresh = !nonces.has(Nonce.$value) && Math.abs(Date.parse(Created) - Date.now()) < 60_000;
  nonces.add(Nonce.$value);
  return isFresh && Username === "shop" && Password.$value === (passwordType === "PasswordDigest" ? digest : password);
}

const paymentOf = (reference) => (payments[reference] ??= { held: 0, captured: 0, refunded: 0, closed: false, refunds: [] });

const operations = {
  Ping: () => ({}),
  Authorize({ Reference, AmountMinor, CardToken }) {
    const payment = paymentOf(Reference);
    if (payment.closed || CardToken === "tok_decline") throw fault("Declined.NoFunds");
    if (payment.captured === 0) payment.held = Number(AmountMinor);
    return { AuthorizationCode: "<é&>" };
  },
  Capture({ Reference, AmountMinor }) {
    const payment = paymentOf(Reference);
    if (payment.captured > 0) return {};
    if (payment.held < Number(AmountMinor)) throw fault("AuthorizationExpired");
    Object.assign(payment, { held: 0, captured: Number(AmountMinor) });
    return {};
  },
  Reverse({ Reference }) {
    const payment = paymentOf(Reference);
    Object.assign(payment, { held: 0, refunded: payment.captured, closed: true });
    return {};
  },
  Refund({ Reference, AmountMinor, RefundReference }) {
    const payment = paymentOf(Reference);
    if (payment.closed || payment.refunds.includes(RefundReference)) return {};
    if (payment.refunded + Number(AmountMinor) > payment.captured) throw fault("InvalidRequest");
    payment.refunds.push(RefundReference);
    payment.refunded += Number(AmountMinor);
    return {};
  },
  Statement() {
    throw fault("NotSupported");
  },
};

const port = Object.fromEntries(Object.entries(operations).map(([name, operation]) => [name, (fields, _callback, _headers, request) => {
  requests.push({ name, passwordType, contentType: request.headers["content-type"], soapAction: request.headers.soapaction });
  const loss = faults[name]?.shift();
  if (loss === "unavailable") throw fault("Unavailable");
  const result = operation(fields);
  if (loss === "reset") request.socket.destroy();
  return loss ? undefined : result;
}]));

const server = createServer(async (request, response) => {
  const body = await text(request);
  if (request.url === "/wsdl") {
    const services = { PaymentGateway: { Soap11: port, Soap12: port } };
    const options = { path: "/payments", services, xml: body, forceSoap12Headers: version === "1.2", callback: () => response.end("{}") };
    soap.listen(server, options).authenticate = authenticate;
    return;
  }
  if (request.url === "/faults") faults = JSON.parse(body);
  response.statusCode = request.url === "/payments" ? 503 : 200;
  response.end(JSON.stringify({ payments, requests }));
});
server.listen(0, "127.0.0.1", () => console.log(server.address().port));
