// The file that `bv sim run --trace NAME.json` writes (sim/trace/render_json.cpp). It comes from a disk, so nothing in it is taken on trust.
import { bytes } from "../measures";

const format = "bv-run/1", fileBytesMax = 100e6;

export interface Line {
  /** Since clients and faults were let loose. */
  us: number;
  kind: string;
  place: string;
  what: string;
}

export type Band = [first: number, last: number];
export type Lead = [line: number, node: string, shards: number[]];
export type Change = [line: number, entity: string, version: number, events: string, state: string];

export interface Run {
  scenario: string;
  seed: string;
  hash: string;
  replay: string;
  /** The smaller scenario whose run this is; or empty. */
  shrunk: string;
  violations: string[];
  droppedLines: number;
  droppedChanges: number;
  lines: Line[];
  /** Faults that last, and nodes that are down. */
  bands: Band[];
  leads: Lead[];
  changes: Change[];
}

type Document = Omit<Run, "lines"> & { format: string; kinds: string[]; places: string[]; time: number[]; kind: number[]; place: number[]; what: string[] };
type Check = (value: unknown) => boolean;

const text: Check = (value) => typeof value === "string";
const listOf = (each: Check, length?: number): Check => (value) => Array.isArray(value) && value.every(each) && value.length === (length ?? value.length);
const tupleOf = (...each: Check[]): Check => (value) => Array.isArray(value) && each.every((check, at) => check(value[at]));
const indexInto = (list: unknown): Check => (value) => Array.isArray(list) && Number.isInteger(value) && (value as number) in list;

/** The first field that is not as it has to be. */
function damageOf(read: Document): string | undefined {
  const line = indexInto(read.time), length = Array.isArray(read.time) ? read.time.length : 0, whole = Number.isInteger;
  const checks: Record<Exclude<keyof Document, "format">, Check> = {
    scenario: text, seed: text, hash: text, replay: text, shrunk: text, violations: listOf(text), droppedLines: whole, droppedChanges: whole,
    kinds: listOf(text), places: listOf(text), time: listOf(whole, Math.max(length, 1)),
    kind: listOf(indexInto(read.kinds), length), place: listOf(indexInto(read.places), length), what: listOf(text, length),
    bands: listOf(tupleOf(line, line)), leads: listOf(tupleOf(line, text, listOf(whole))), changes: listOf(tupleOf(line, text, whole, text, text)),
  };
  return Object.entries(checks).find(([name, check]) => !check(read[name as keyof Document]))?.[0];
}

export function parsed(json: string, parse: (text: string) => unknown = JSON.parse): unknown {
  try {
    return parse(json);
  } catch {
    return undefined;
  }
}

/** The run, or what is wrong with the file. */
export async function openRun(file: File): Promise<Run | string> {
  if (file.size > fileBytesMax) return `${file.name} is ${bytes(file.size)}; the limit for a trace is ${bytes(fileBytesMax)}.`;
  const content = await file.text().catch(() => undefined);
  if (content === undefined) return `${file.name} can't be read.`;
  const read = parsed(content) as Document | null | undefined;
  if (read?.format !== format) {
    if (String(read?.format).startsWith("bv-run/")) return `${file.name} was written by another version of bv. Run its scenario again.`;
    if (content.startsWith(`{"format":"${format}"`)) return `${file.name} is cut off or damaged.`;
    return `${file.name} is not a trace. The file name after --trace must end with .json.`;
  }
  const damage = damageOf(read);
  if (damage) return `${file.name} is damaged in its field "${damage}".`;
  const { kinds, places, time, kind, place, what, ...rest } = read;
  return { ...rest, lines: time.map((us, at) => ({ us, kind: kinds[kind[at]!]!, place: places[place[at]!]!, what: what[at]! })) };
}
