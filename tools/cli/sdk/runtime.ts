// The contract-independent client runtime. It needs `fetch` and `crypto`: a browser, or Node 20 and later.
import type { AskOptions, CallOptions, ClientFor, Envelope, FollowOptions, Options, Problem, ReadOptions } from "./api.js";

/** Thrown by iterators, which cannot return a problem. */
export class ProblemError extends Error {
  readonly problem: Problem;
  constructor(problem: Problem) {
    super(`${problem.code}: ${problem.detail}`);
    this.problem = problem;
  }
}

type Fields = Record<string, unknown>;
/** Method and path by "type/" (a state), "type/command" or "?Query"; followed by "file" if a query returns one. */
type Routes = Readonly<Record<string, string>>;
type Asked = { method: string; path: string; headers?: Record<string, string>; body?: string };
type Outcome<Value> = { ok: true; value: Value; headers: Headers } | Problem;

const pauseMsMin = 50, pauseMsMax = 2000;
/** Retryable statuses. After those in the second list, a command may have been applied. */
const passing = [0, 408, 429, 502, 503, 504], undecided = [0, 500, 502, 504];

const problem = (code: string, status: number, detail: unknown): Problem => ({ ok: false, code, status, detail: String(detail) });

/** JSON.stringify does not support bigint, and turns NaN into null, which the node treats as omitted. */
const toJson = (fields: Fields): string =>
  JSON.stringify(fields, (_, value: unknown) =>
    typeof value === "bigint" ? { $: `${value}` } : typeof value === "number" && !isFinite(value) ? `${value}` : value,
  ).replace(/\{"\$":"(-?\d+)"\}/g, "$1");

/** Like JSON.parse, but integers that a number can't hold become bigints. No field of a contract is called `$`. */
export function parseExactly(text: string): unknown {
  // Most texts have no such number, and exact parsing is much slower.
  if (!/(?:^|[:,[])\s*-?\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(
    text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (word) => (/^-?\d+$/.test(word) && !Number.isSafeInteger(+word) ? `{"$":"${word}"}` : word)),
    (_, value: { $?: string } | null) => (value?.$ ? BigInt(value.$) : value),
  );
}

const toText = (value: unknown): string => (value instanceof Date ? value.toISOString() : String(value));

/** URL normalization would drop these segments and select another route. */
function segment(value: unknown): string {
  const text = toText(value ?? "");
  if (/^\.{0,2}$/.test(text)) throw new TypeError(`"${text}" can't be an id or a part of a path`);
  return encodeURIComponent(text);
}

const entityPath = (entity: string): string => `/api/actors/${entity.replace(/\/(.*)/s, (_, id: string) => `/${segment(id)}`)}`;

function queryString(fields: Fields, how: ReadOptions = {}): string {
  const all = new URLSearchParams();
  for (const [name, values] of Object.entries(fields)) for (const value of [values].flat()) if (value != null) all.append(name, toText(value));
  if (how.stale) all.append("consistency", "stale");
  return `?${all}`.replace(/\+/g, "%20");
}

/** A controller that is aborted with `signal`, until `release` is called. */
function linked(signal: AbortSignal | undefined): [own: AbortController, release: () => void] {
  signal?.throwIfAborted();
  const own = new AbortController(), abort = () => own.abort(signal?.reason);
  signal?.addEventListener("abort", abort);
  return [own, () => signal?.removeEventListener("abort", abort)];
}

/** Aborts `own` if the promise does not settle in time. */
function within<Value>(ms: number, own: AbortController, promise: Promise<Value>): Promise<Value> {
  const timer = setTimeout(() => own.abort(new Error(`no data received for ${ms} ms`)), ms);
  return promise.finally(() => clearTimeout(timer));
}

async function pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
  const [own, release] = linked(signal);
  await within(ms, own, new Promise((over) => (own.signal.onabort = over)));
  release();
  signal?.throwIfAborted();
}

async function problemOf(answer: Response): Promise<Problem> {
  const text = await answer.text(), after = answer.headers.get("Retry-After") ?? "";
  const found = problem("bad_answer", answer.status, `HTTP ${answer.status}, but the response is not from a node`);
  if (answer.headers.get("Content-Type") === "application/problem+json") Object.assign(found, JSON.parse(text));
  const ms = after ? (/^\d+$/.test(after) ? +after * 1000 : Date.parse(after) - Date.now()) : 0;
  if (ms > 0) found.retryAfterMs = ms;
  return found;
}

function must<Value>(outcome: Outcome<Value>): Value {
  if (!outcome.ok) throw new ProblemError(outcome);
  return outcome.value;
}

export function makeClient<A, Q>(routes: Routes, parse: (text: string) => unknown, options: Options): ClientFor<A, Q> {
  const { token, user, cookie, retryForMs = 30_000, timeoutMs = 15_000, silenceMs = 45_000 } = options;
  const url = (options.url ?? "").replace(/\/+$/, "");
  const json = async (answer: Response) => parse(await answer.text()) as Fields;

  /** The route's method and path, the fields not used in the path, and whether it returns a file. */
  function routed(name: string, fields: Fields): [Asked, Fields, boolean] {
    const route = routes[name], rest = { ...fields };
    if (typeof route !== "string") throw new TypeError(`the contracts have no route for ${name}`);
    const [method = "", pattern = "", file] = route.split(" ");
    const path = pattern.replace(/\{(\w+)\}/g, (_, field: string) => (delete rest[field], segment(fields[field])));
    return [{ method, path }, rest, !!file];
  }

  /** One attempt. A wrong URL or header throws: a retry would not fix it. */
  async function attempt<Value>(asked: Asked, own: AbortController, read: (answer: Response) => Promise<Value>): Promise<Outcome<Value>> {
    const headers = { ...asked.headers };
    if (token) headers["Authorization"] = `Bearer ${typeof token === "string" ? token : await token()}`;
    if (user) headers["X-User-Id"] = user;
    if (cookie) Object.assign(headers, { Cookie: cookie, Origin: new URL(url).origin });
    const request = { method: asked.method, headers, body: asked.body ?? null };
    new Request(url + asked.path, request);
    const send = options.fetch ?? fetch;
    let status = 0;
    try {
      return await within(timeoutMs, own, send(url + asked.path, { ...request, signal: own.signal }).then(async (answer): Promise<Outcome<Value>> => {
        status = answer.status;
        return answer.ok ? { ok: true, value: await read(answer), headers: answer.headers } : problemOf(answer);
      }));
    } catch (fault) {
      return fault instanceof SyntaxError ? problem("bad_answer", status, fault) : problem("node_unreachable", 0, (fault as { cause?: unknown } | undefined)?.cause ?? fault);
    }
  }

  /** Pauses before the next attempt; false if there is to be none. */
  async function again(why: Problem, failures: number, until: number, signal: AbortSignal | undefined): Promise<boolean> {
    signal?.throwIfAborted();
    const ms = (why.retryAfterMs ?? 0) + (Math.min(pauseMsMax, pauseMsMin * 2 ** failures) * (1 + Math.random())) / 2;
    if (!passing.includes(why.status) || performance.now() + ms > until) return false;
    options.onRetry?.(why, ms);
    await pause(ms, signal);
    return true;
  }

  async function call<Value>(asked: Asked, how: CallOptions, read: (answer: Response) => Promise<Value>): Promise<Outcome<Value>> {
    const until = performance.now() + retryForMs, key = asked.headers?.["Idempotency-Key"];
    for (let failures = 0, doubt = false; ; ++failures) {
      const [own, release] = linked(how.signal), outcome = await attempt(asked, own, read).finally(release);
      if (outcome.ok) return outcome;
      const foreign = outcome.code === "bad_answer";
      doubt ||= foreign || undecided.includes(outcome.status);
      if (await again(outcome, failures, until, how.signal)) continue;
      // If an earlier attempt had been applied, the entity would accept this one too. But one may still be in flight.
      const final = !foreign && !outcome.retryAfterMs && [400, 404, 409, 412, 422].includes(outcome.status);
      return key ? { ...outcome, key, unsure: doubt && !final } : outcome;
    }
  }

  async function ask(entity: string, command: string, fields: Fields = {}, how: AskOptions = {}) {
    const [asked, rest] = entity.includes("/")
      ? [{ method: "POST", path: `${entityPath(entity)}/${command}` }, fields] : routed(`${entity}/${command}`, fields);
    const headers: Record<string, string> = {
      "Content-Type": "application/json", "Idempotency-Key": how.key ?? crypto.getRandomValues(new Uint32Array(4)).join("-"),
    };
    if (how.ifVersion !== undefined) headers["If-Match"] = `"${how.ifVersion}"`;
    const done = await call({ ...asked, headers, body: toJson(rest) }, how, json);
    if (!done.ok) return done;
    return { ok: true, value: done.value, location: done.headers.get("Location") ?? undefined, repeated: done.headers.has("Idempotent-Replayed") };
  }

  async function state(entity: string, how: ReadOptions = {}) {
    const path = entity.includes("/") ? entityPath(entity) : routed(`${entity}/`, {})[0].path;
    const seen = await call({ method: "GET", path: path + queryString({}, how) }, how, json);
    return seen.ok ? { ok: true, value: seen.value, version: Number(seen.headers.get("ETag")?.match(/\d+/)?.[0]) } : seen;
  }

  async function query(name: string, fields: Fields = {}, how: ReadOptions = {}) {
    const [{ method, path }, rest, file] = routed(`?${name}`, fields);
    const found = await call<unknown>({ method, path: path + queryString(rest, how) }, how, file ? (answer) => answer.blob() : json);
    return found.ok ? { ok: true as const, value: found.value as Fields } : found;
  }

  async function* pages(name: string, fields: Fields = {}, how: ReadOptions = {}) {
    let cursor = fields["cursor"];
    do {
      const page = await query(name, { ...fields, cursor }, how);
      if (!page.ok) throw new ProblemError(page);
      cursor = page.value["nextCursor"];
      yield page.value;
    } while (cursor);
  }

  async function* history(entity: string, how: ReadOptions & { after?: number; limit?: number } = {}) {
    for (let after: unknown = how.after ?? 0; after !== undefined; ) {
      const path = `${entityPath(entity)}/events${queryString({ after, limit: how.limit }, how)}`;
      const page = must(await call({ method: "GET", path }, how, json));
      after = page["nextAfter"];
      yield* page["items"] as unknown[];
    }
  }

  /** Yields a stream's complete messages (LF line endings, one data line each), and finally why it ended. */
  async function* messages(answer: Response, own: AbortController): AsyncGenerator<Record<string, string | undefined> | Problem> {
    try {
      const reader = answer.body!.pipeThrough(new TextDecoderStream()).getReader();
      for (let rest = ""; ; ) {
        const piece = await within(silenceMs, own, reader.read());
        if (piece.done) throw new Error("the stream has ended");
        const whole = (rest + piece.value).split("\n\n");
        rest = whole.pop()!;
        for (const text of whole) yield Object.fromEntries(text.split("\n").map((line) => line.split(/: (.*)/s)));
      }
    } catch (fault) {
      yield problem("node_unreachable", 0, fault);
    }
  }

  async function follow({ types = [], entity, after, signal }: FollowOptions<string, string> = {}) {
    const [whole, release] = linked(signal);
    let cursor = after === "start" ? "" : (after ?? ""), until = performance.now() + retryForMs;
    const path = `/api/events/stream${queryString({ as: "message", type: types.join() || null, entity, after: after === "start" ? "" : null })}`;

    /** Yields once without a value when the node first reports the stream's position. */
    async function* run() {
      for (let failures = 0; ; ++failures) {
        const [own, unlink] = linked(whole.signal);
        let why!: Problem;
        try {
          const opened = await attempt({ method: "GET", path, headers: cursor ? { "Last-Event-ID": cursor } : {} }, own, async (answer) => {
            if (answer.headers.get("Content-Type")?.startsWith("text/event-stream")) return answer;
            throw new SyntaxError("the response is not an event stream");
          });
          for await (const said of opened.ok ? messages(opened.value, own) : [opened]) {
            whole.signal.throwIfAborted();
            const { id, event, data } = said as Record<string, string | undefined>;
            if (said.ok === false || event === "error") {
              why = data ? { ok: false, ...JSON.parse(data) } : said;
              break;
            }
            if (!id) continue;
            if (id !== cursor) failures = 0;
            cursor = id;
            if (until < Infinity) yield void (until = Infinity);
            const told = data && (parse(data) as Envelope<string, unknown>);
            // The node also matches a name against the event names of all entity types.
            if (told && (!types.length || types.some((type) => type === told.eventType || told.partitionKey.startsWith(`${type}/`))))
              yield { ...told, cursor };
          }
        } finally {
          own.abort();
          unlink();
        }
        if (!(await again(why, failures, until, whole.signal))) throw new ProblemError(why);
      }
    }
    async function* untilClosed() {
      try {
        yield* run();
      } catch (fault) {
        if (!whole.signal.aborted || signal?.aborted) throw fault;
      } finally {
        release();
      }
    }

    const events = untilClosed();
    await events.next();
    return { get cursor() { return cursor; }, close() { whole.abort(); release(); }, [Symbol.asyncIterator]: () => events };
  }

  return { ask, state, query, pages, history, follow } as unknown as ClientFor<A, Q>;
}

/**
 * For the option `fetch`, in a cluster. It sends a request to the node that the last such request has named as the
 * leader. `nodes` has the nodes' URLs by name; no other URL is ever used. Clients of several users can share it. It
 * serves the `url` of the first client, and passes requests to other URLs through.
 */
export function followLeaders(nodes: Readonly<Record<string, string>>, send: NonNullable<Options["fetch"]> = fetch): NonNullable<Options["fetch"]> {
  const known = new Map(Object.entries(nodes).map(([name, url]) => {
    if (!/^https?:/.test(new URL(url).protocol)) throw new TypeError(`not an HTTP URL: ${url}`);
    return [name, { url: url.replace(/\/+$/, ""), avoidUntil: 0 }];
  }));
  const leaders = new Map<string, string>(), leadersMax = 10_000, avoidMs = 60_000;
  let cluster: string | undefined;
  return async (url, request) => {
    const [, base, path = ""] = /^(.*?)((?<!\/)\/api\/.*)/.exec(url) ?? [], headers = new Headers(request.headers);
    if (base === undefined || base !== (cluster ??= base)) return send(url, request);
    // Other routes can address the caller's own entity.
    const target = /^\/api\/actors\/[^/]+\/[^/?]+/.exec(path)?.[0] ??
      [path.split("?")[0], ...["Authorization", "X-User-Id", "Cookie"].map((name) => headers.get(name))].join();
    const hinted = known.get(leaders.get(target) ?? ""), node = hinted && hinted.avoidUntil <= Date.now() ? hinted : undefined;
    if (node && headers.has("Origin")) headers.set("Origin", new URL(node.url).origin);
    let response: Response | undefined;
    try {
      response = await send((node?.url ?? base) + path, { ...request, headers });
      if (!node || response.ok || response.status === 304 || /problem/.test(response.headers.get("Content-Type") ?? "")) return response;
      throw new TypeError(`${node.url} is not a node`); // the client retries, at `url`
    } catch (fault) {
      if (node) node.avoidUntil = Date.now() + avoidMs;
      throw fault;
    } finally {
      const leader = response?.headers.get("Bv-Leader");
      if (leader || !response || response.status >= 500) leaders.delete(target);
      if (leader) leaders.set(target, leader);
      if (leaders.size > leadersMax) leaders.delete(leaders.keys().next().value!);
    }
  };
}
