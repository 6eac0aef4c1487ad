import { AsyncLocalStorage } from "node:async_hooks";
import { createHash } from "node:crypto";
import { existsSync, lstatSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { createRequire, findSourceMap, SourceMap, syncBuiltinESMExports } from "node:module";
import { connect } from "node:net";
import { fileURLToPath } from "node:url";
import { inspect, TextDecoder } from "node:util";

// Values

/** An RFC 3339 time. */
export type instant = string;
export type instant_or_date = string | Date;
export type base64 = string;
/** A number below 2^53, and a bigint from there on. Compute with `BigInt(value)`, or `Number(value)` if it is small. */
export type int64 = number | bigint;
/** null if it is not finite. */
export type real = int64 | null;
/** Read-only at every depth. */
export type Immutable<Value> = { readonly [Key in keyof Value]: Immutable<Value[Key]> };

/** Durations are in milliseconds. */
export const seconds = (count: number): number => count * 1000;
export const minutes = (count: number): number => count * 60_000;
export const hours = (count: number): number => count * 3_600_000;
export const days = (count: number): number => count * 86_400_000;

/** An entity ID that is equal for texts that differ only in case or Unicode form. The same as in C++ and Lua. */
export function idOfText(text: string): string {
  const visible = text.replace(/\p{Default_Ignorable_Code_Point}/gu, "").normalize("NFKC");
  const folded = visible.toLowerCase().toUpperCase().toLowerCase().replaceAll("ς", "σ");
  return createHash("sha256").update(folded.normalize("NFKC")).digest("hex");
}

export interface RejectionOptions {
  /** Selects the HTTP status. Default: conflict. */
  kind?: "conflict" | "not_found" | "forbidden" | "invalid";
  /** The rejection is temporary: a retry with the same idempotency key is decided again. */
  forNow?: boolean;
}

export class Rejection<Code extends string = string> {
  readonly rejected: { code: Code; message: string | undefined } & RejectionOptions;
  constructor(code: Code, message: string | undefined, options: RejectionOptions) {
    this.rejected = { code, message, ...options };
  }
}

/** Return or throw the result: from `decide` to reject the command, from a saga to compensate the run, or from a code step. */
export function reject<const Code extends string>(code: Code, message?: string, options: RejectionOptions = {}): Rejection<Code> {
  if (typeof code !== "string" || code === "") throw new Error("the code of a rejection must be a string that is not empty");
  expectEnding("rejected", reject);
  return new Rejection(code, message, options);
}

/** Where an event comes from. */
export interface Meta {
  tenant: string;
  type: string;
  /** The entity's ID. */
  id: string;
  version: number;
  at: instant;
  /** Who sent the command; empty for timers and sagas. */
  principal: string;
}

type Json = Record<string, unknown>;
type Member<Map, Key> = Map[Key & keyof Map];

/** The handler lacks a definition of the node's manifest. The node waits and asks again. */
class Mismatch extends Error {}

function own<Value>(map: Record<string, Value> | undefined, key: string): Value | undefined {
  return map && Object.hasOwn(map, key) ? map[key] : undefined;
}

/** The result of a function that must not be async. The exception of an async one would be lost. */
function synchronous<Value>(title: string, returned: Value): Value {
  if (!(returned instanceof Promise)) return returned;
  returned.catch(() => undefined);
  throw new Error(`${title} must not be async`);
}

/** The name and the fields of a command or an event. */
function memberOf(union: unknown): [string, unknown] {
  const [member, extra] = Object.entries(union ?? {}).filter(([, fields]) => fields !== undefined);
  if (!member || extra) throw new Error("an event or a command must have exactly one member, as in { sold: { count: 1 } }");
  return member;
}

// JSON with exact integers

/** The node accepts 32 levels, and a response uses two. */
const jsonDepthMax = 30;
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Most strings have none of these characters, and can be written and copied as they are. */
const escapeOrSurrogate = /["\\\u0000-\u001f\ud800-\udfff]/;

const isPlainObject = (value: unknown): value is Json =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;

/** Like JSON.parse, but an integer that a number would round becomes a bigint. */
function parseJson(json: string): unknown {
  // Every decision has a 16-digit `random`, which is below 2^53.
  if (!/\d{17}|(?<!"random":)9\d{15}/.test(json)) return JSON.parse(json);
  // No string in a text can start with the hash of that text.
  const mark = createHash("sha256").update(json).digest("hex");
  const marked = json.replace(stringOrNumber, (token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${mark}${token}"` : token,
  );
  return JSON.parse(marked, (_key, value: unknown) =>
    typeof value === "string" && value.startsWith(mark) ? BigInt(value.slice(mark.length)) : value,
  );
}

/**
 * Like JSON.stringify, but it writes bigints and throws for what that would turn into null or {}. A number of 2^53 or
 * more may already be rounded. It gets an exponent, which the node rejects in an integer field.
 */
function toJson(value: unknown, depth = 0): string {
  if (typeof value === "string")
    return escapeOrSurrogate.test(value) ? JSON.stringify(value.replace(/\p{Surrogate}/gu, "\ufffd")) : `"${value}"`;
  if (typeof value === "boolean" || typeof value === "bigint") return String(value);
  if (typeof value === "number" && Number.isFinite(value))
    return Math.abs(value) > Number.MAX_SAFE_INTEGER ? value.toExponential() : String(value);
  if (value === null || value === undefined) return "null";
  if (value instanceof Date) return `"${value.toISOString()}"`;
  if (depth >= jsonDepthMax) throw new Error("a value is nested too deeply, or contains itself");
  let members = "";
  if (Array.isArray(value)) {
    for (const element of value) members += (members ? "," : "") + toJson(element, depth + 1);
    return `[${members}]`;
  }
  const kind = isPlainObject(value) ? "Object" : Object.prototype.toString.call(value).slice(8, -1);
  if (kind !== "Object") throw new Error(`${kind === "Number" ? value : `a ${kind}`} cannot be sent as JSON`);
  for (const name of Object.keys(value)) {
    const member = (value as Json)[name];
    if (member !== undefined) members += `${members ? "," : ""}${toJson(name)}:${toJson(member, depth + 1)}`;
  }
  return `{${members}}`;
}

/** For JSON without a contract, in which the node would round an integer that needs more than 64 bits. */
function checkIntegers(title: string, value: unknown): void {
  const json = toJson(value);
  if (!/\d{19}/.test(json)) return;
  for (const [token] of json.matchAll(stringOrNumber))
    if (/^-?\d{19,}$/.test(token) && (BigInt(token) < -(2n ** 63n) || BigInt(token) >= 2n ** 64n))
      throw new Error(`${title} has the integer ${token}, which needs more than 64 bits; convert it to a string`);
}

/** The value as it would return from JSON. Later changes to it do not reach the copy. */
function copyOf<Value>(value: Value, depth = 0): Value {
  if (typeof value === "string" ? !escapeOrSurrogate.test(value) : typeof value === "boolean") return value;
  if (Number.isSafeInteger(value)) return (value || 0) as Value;
  if (depth < jsonDepthMax && Array.isArray(value)) return Array.from(value, (element) => copyOf(element, depth + 1)) as Value;
  if (depth >= jsonDepthMax || !isPlainObject(value) || Object.hasOwn(value, "__proto__")) return parseJson(toJson(value, depth)) as Value;
  const copy: Json = {};
  for (const name of Object.keys(value)) {
    const member = value[name];
    if (member !== undefined) copy[name] = copyOf(member, depth + 1);
  }
  return copy as Value;
}

// Source lines

const sourceLines = new Map<string, string>();
const sourceMaps = new Map<string, SourceMap | undefined>();

function sourceMapOf(file: string): SourceMap | undefined {
  if (!sourceMaps.has(file)) {
    try {
      sourceMaps.set(file, new SourceMap(JSON.parse(readFileSync(`${file}.map`, "utf8"))));
    } catch {
      // With --enable-source-maps or type stripping, the stack trace already has the original line.
      sourceMaps.set(file, /\.[cm]?js$/.test(file) ? findSourceMap(file) : undefined);
    }
  }
  return sourceMaps.get(file);
}

/** "rental.ts:17" for a line of a stack trace; empty if it names no file. */
function sourceOfFrame(frame: string): string {
  const known = sourceLines.get(frame);
  if (known !== undefined) return known;
  const [, path, line, column] = /^\s+at (?:async )?(?:.*? \()?(.+):(\d+):(\d+)\)?$/.exec(frame) ?? [];
  if (!path || path.startsWith("node:")) return "";
  const file = path.startsWith("file:") ? fileURLToPath(path) : path;
  const entry: { originalSource?: string; originalLine?: number } =
    sourceMapOf(file)?.findEntry(Number(line) - 1, Number(column) - 1) ?? {};
  const name = (entry.originalSource ?? file).replace(/^.*[\\/]/, "");
  const source = `${name}:${entry.originalLine === undefined ? line : entry.originalLine + 1}`;
  sourceLines.set(frame, source);
  return source;
}

type Callee = (...parameters: never[]) => unknown;

/** The stack trace of one frame, as `format` returns it. */
function traceOfCaller(callee: Callee, format: typeof Error.prepareStackTrace): unknown {
  const trace = { stack: undefined };
  const { stackTraceLimit, prepareStackTrace } = Error;
  Error.stackTraceLimit = 1;
  Error.prepareStackTrace = format;
  try {
    Error.captureStackTrace(trace, callee);
    return trace.stack;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
    Error.prepareStackTrace = prepareStackTrace;
  }
}

const firstCallSite = (_: Error, [site]: NodeJS.CallSite[]): unknown => site;
/** By script and position. Every replayed step needs its source, and formatting a frame is slow. */
const sourcesOfCallers = new Map<unknown, Map<number, string>>();

/** The file and line that have called `callee`. */
function callerOf(callee: Callee): string {
  const site = traceOfCaller(callee, firstCallSite) as NodeJS.CallSite | undefined;
  if (!site) return "";
  const script = site.getFileName();
  if (!sourcesOfCallers.has(script)) sourcesOfCallers.set(script, new Map());
  const sources = sourcesOfCallers.get(script)!;
  const position = site.getPosition();
  if (!sources.has(position)) {
    // Only the formatted trace has the original lines if Node or a loader applies source maps.
    const trace = String(traceOfCaller(callee, Error.prepareStackTrace));
    sources.set(position, sourceOfFrame(trace.slice(trace.indexOf("\n") + 1)));
  }
  return sources.get(position)!;
}

const sdkFile = (() => callerOf(callerOf).replace(/\d+$/, ""))();

/** The error with the first line outside this module that led to it. Any value can be thrown, and this never throws. */
function describeError(error: unknown): string {
  try {
    if (error instanceof Rejection) return `reject(${toJson(error.rejected.code)}) is not allowed here`;
    if (!(error instanceof Error)) return `the function threw ${inspect(error, { breakLength: Infinity })}`;
    const frames = (error.stack ?? "").split("\n").slice(error.message.split("\n").length);
    const source = frames.map(sourceOfFrame).find((line) => line && !line.startsWith(sdkFile));
    return source ? `${source}: ${String(error)}` : String(error);
  } catch {
    return "the function threw a value that cannot be converted to text";
  }
}
