// What has been typed into a form so far. Only the node judges it: what is no number is sent as the text that it is.
import type { Shape } from "./shapes";

/** Of a value a text; of a list an array; of a struct or a union an object. Nothing, and an empty text, are left out. */
export type Draft = string | Draft[] | { [name: string]: Draft } | undefined;
export type Drafts = { [name: string]: Draft };

/** A contract may hold itself, and may ask for long lists. */
const depthMax = 6, elementsMax = 3;

/** Has the structs and elements that can't be left out; with `examples` their values too, where the contract has one. */
export function blank(shape: Shape, examples = false, depth = 0): Draft {
  if (examples && shape.example !== undefined) return draftOf(shape, shape.example);
  if (depth > depthMax) return undefined;
  if (shape.kind === "list") return Array.from({ length: Math.min(shape.min ?? 0, elementsMax) }, () => blank(shape.element!, examples, depth + 1));
  if (shape.kind === "union") return {};
  if (shape.kind !== "struct") return "";
  const given = shape.members.filter((one) => one.required || (examples && one.shape.example !== undefined));
  return Object.fromEntries(given.map((one) => [one.name, blank(one.shape, examples, depth + 1)]));
}

function draftOf(shape: Shape, value: unknown): Draft {
  if (Array.isArray(value)) return value.map((one) => draftOf(shape.element ?? shape, one));
  if (shape.kind === "instant") return localTime(new Date(String(value)));
  if (typeof value !== "object" || !value) return String(value ?? "");
  const given = shape.members.filter((one) => one.name in value);
  return Object.fromEntries(given.map((one) => [one.name, draftOf(one.shape, (value as Record<string, unknown>)[one.name])]));
}

/** As an input of the type datetime-local has it. */
const localTime = (at: Date): string => (isNaN(+at) ? "" : new Date(+at - at.getTimezoneOffset() * 60_000).toISOString().slice(0, 19));

/** Written as text, so that no number is rounded on the way. Nothing if it is left out. */
export function jsonOf(shape: Shape, draft: Draft): string | undefined {
  if (draft === undefined || draft === "") return undefined;
  // An element keeps its place even if it is empty: errors name it by that.
  if (Array.isArray(draft)) return `[${draft.map((one) => jsonOf(shape.element!, one) ?? '""').join(",")}]`;
  if (typeof draft === "object") {
    const written = shape.members.map(({ name, shape: of }) => [name, jsonOf(of, draft[name]) ?? (shape.kind === "union" && name in draft ? '""' : undefined)]);
    return `{${written.filter(([, json]) => json !== undefined).map(([name, json]) => `"${name}":${json}`).join(",")}}`;
  }
  if (shape.kind === "boolean") return draft;
  if (shape.kind === "instant" && !isNaN(Date.parse(draft))) return JSON.stringify(new Date(draft));
  const numeric = shape.kind === "integer" || shape.kind === "number";
  return numeric && /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i.test(draft.trim()) ? draft.trim() : JSON.stringify(draft);
}

/** Whether a form has a field for the `path` of a problem, as lines[3].sku. */
export function hasPlace(shape: Shape, draft: Draft, path: string): boolean {
  const [, index, name, rest = ""] = /^(?:\[(\d+)\]|\.?(\w+))(.*)$/s.exec(path) ?? [];
  if (typeof draft !== "object") return false;
  const inner = Array.isArray(draft) ? (Number(index) < draft.length ? shape.element : undefined) : shape.members.find((one) => one.name === name)?.shape;
  if (!inner) return false;
  return rest === "" || hasPlace(inner, Array.isArray(draft) ? draft[Number(index)] : draft[name!], rest);
}
