export const isStruct = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null && !Array.isArray(value);

export function same(a: unknown, b: unknown): boolean {
  if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length && a.every((one, place) => same(one, b[place]));
  if (isStruct(a) && isStruct(b)) return Object.keys({ ...a, ...b }).every((name) => same(a[name], b[name]));
  return a === b;
}

/** What was added has nothing before, what was removed nothing after. */
export type Pair = [before: unknown, after: unknown];

/** Mostly one event changes a list in one place. So what is the same at both ends is matched, and the rest by position. */
export function paired(before: readonly unknown[], after: readonly unknown[]): Pair[] {
  let tail = 0;
  while (tail < Math.min(before.length, after.length) && same(before.at(-1 - tail), after.at(-1 - tail))) ++tail;
  const [was, is] = [before.slice(0, before.length - tail), after.slice(0, after.length - tail)];
  const head = Array.from({ length: Math.max(was.length, is.length) }, (_, place): Pair => [was[place], is[place]]);
  return [...head, ...after.slice(is.length).map((one): Pair => [one, one])];
}
