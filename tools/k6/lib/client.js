// Logins, measured requests and the metrics that the thresholds name. tools/load supplies the settings and k6's options.
import { sleep } from "k6";
import { SharedArray } from "k6/data";
import exec from "k6/execution";
import http from "k6/http";
import { Counter, Rate, Trend } from "k6/metrics";

export const settings = JSON.parse(__ENV.LOAD_SETTINGS);
export const TIMEOUT_MS = 15000;
const WARNINGS_PER_USER_MAX = 3;

const logins = new SharedArray("logins", () => JSON.parse(open(settings.loginsFile)));

// k6's own HTTP metrics would include the setup and omit WebSocket requests.
const requestDuration = new Trend("request_duration", true);
const loginDuration = new Trend("login_duration", true); // not in the p95, because password hashing is slow by design
const requestFailed = new Rate("request_failed");
const scriptErrors = new Counter("script_errors");

export const staff = __ENV.STAFF_KEY ? { Authorization: `Bearer ${__ENV.STAFF_KEY}` } : { "X-User-Id": "load-staff" };

// Each virtual user has its own copy of these variables.
let identity;
let commandCount = 0;
let warningCount = 0;

/** Ends an iteration after a failure that has been recorded. */
class RequestFailure extends Error {}

/** Records the outcome of a request. With a `cause`, it has failed, and the iteration ends. */
export function record(name, durationMs, cause, trend = requestDuration) {
  trend.add(durationMs, { name });
  requestFailed.add(Boolean(cause), cause ? { name, cause } : { name });
  if (cause) throw new RequestFailure(`${name}: ${cause}`);
}

/** The `code` of a problem response, or an empty string. */
export function codeOf(response) {
  return (response.headers["Content-Type"] ?? "").startsWith("application/problem+json") ? response.json().code : "";
}

export function succeeded(response) {
  return response.status >= 200 && response.status < 300;
}

function causeOf(response) {
  return response.status ? `${response.status} ${codeOf(response)}`.trim() : `no response (k6 error ${response.error_code})`;
}

export function send(name, method, path, { body, headers }) {
  const sent = { ...headers };
  if (method !== "GET") sent["Idempotency-Key"] = `load-${settings.runId}-${__VU}-${Date.now()}-${++commandCount}`;
  if (body) sent["Content-Type"] = "application/json";
  return http.request(method, settings.url + path, body ? JSON.stringify(body) : null, { headers: sent, tags: { name }, timeout: TIMEOUT_MS });
}

/** A measured request of the current user, or of `caller`. `accept` decides whether the response is a success. */
export function request(name, method, path, { body, headers, caller = userHeaders(), accept = succeeded } = {}) {
  const response = send(name, method, path, { body, headers: { ...caller, ...headers } });
  record(name, response.timings.blocked + response.timings.duration, accept(response) ? "" : causeOf(response));
  return response;
}

/** An unmeasured request of the setup or teardown. */
export function asStaff(method, path, body) {
  const response = send("setup", method, path, { body, headers: staff });
  if (succeeded(response)) return response;
  const hint = [401, 403].includes(response.status) ? "; set STAFF_KEY to a staff API key, and pass --logins" : "";
  const detail = codeOf(response) ? `: ${response.json().detail}` : "";
  throw new Error(`${method} ${path}: ${causeOf(response)}${detail}${hint}`);
}

function logIn() {
  if (logins.length === 0) return { "X-User-Id": `load-${settings.runId}-${exec.vu.idInTest}` };
  const { token, email, password } = logins[exec.vu.idInTest - 1];
  if (token) return { Authorization: `Bearer ${token}` };
  // The session cookie stays in the user's cookie jar, and is valid only together with this header.
  const headers = { Origin: settings.url };
  const response = http.post(`${settings.url}/auth/login`, { email, password }, { headers, tags: { name: "log in" }, timeout: TIMEOUT_MS });
  record("log in", response.timings.duration, response.status === 303 ? "" : causeOf(response), loginDuration);
  return headers;
}

/** The headers that identify the current user, who logs in on first use. */
export function userHeaders() {
  identity = identity ?? logIn();
  return identity;
}

/** Random, so that users do not send their requests simultaneously. */
export function thinkTimeMs() {
  return Math.max(1, settings.thinkSeconds * 1000 * (0.5 + Math.random()));
}

export function think() {
  sleep(thinkTimeMs() / 1000);
}

/** Runs one iteration. k6 only logs an exception, so an unexpected one is counted here to fail the test. */
export function iteration(steps) {
  try {
    steps();
  } catch (error) {
    if (!(error instanceof RequestFailure)) scriptErrors.add(1);
    if (++warningCount <= WARNINGS_PER_USER_MAX) console.warn(String(error));
  }
}

/** Runs a teardown. Its failure does not change the result. */
export function cleanUp(steps) {
  try {
    steps();
  } catch (error) {
    console.warn(`products or rooms of the run ${settings.runId} remain: ${error}`);
  }
}

export function handleSummary(summary) {
  return { [settings.summaryFile]: JSON.stringify(summary.metrics) };
}
