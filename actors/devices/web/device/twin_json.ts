// A twin's sections as JSON objects. Devices choose the keys, so `__proto__` is a key like any other.

export type JsonObject = Record<string, unknown>;

/** Older browsers have neither these functions nor a reviver's `source`, and round large integers. */
const raw = JSON as { rawJSON?: (text: string) => unknown; isRawJSON?: (value: unknown) => boolean };

export const isObject = (value: unknown): value is JsonObject => typeof value === "object" && value !== null && !Array.isArray(value) && !raw.isRawJSON?.(value);
const member = (object: unknown, key: string): unknown => (isObject(object) && Object.hasOwn(object, key) ? object[key] : undefined);
const keysOf = (...objects: unknown[]): string[] => [...new Set(objects.flatMap((object) => (isObject(object) ? Object.keys(object) : [])))].sort();

/** As JSON.parse, but JSON.stringify writes integers above 2^53 with their original digits. */
export const parseExactly = (json: string): unknown =>
  JSON.parse(json, (_key, value: unknown, { source = "" }: { source?: string } = {}) =>
    raw.rawJSON && /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? raw.rawJSON(source) : value);

export const parseSection = (json: string): JsonObject => parseExactly(json || "{}") as JsonObject;

/** The JSON merge patch (RFC 7396) that turns `before` into `after`. */
export function mergePatch(before: JsonObject, after: JsonObject): JsonObject {
  return Object.fromEntries(keysOf(before, after).flatMap((key): [string, unknown][] => {
    const old = member(before, key), now = member(after, key);
    if (JSON.stringify(old) === JSON.stringify(now)) return [];
    return [[key, isObject(old) && isObject(now) ? mergePatch(old, now) : now ?? null]];
  }));
}

/** JSON.parse rounds such numbers, so they would be saved with other digits. */
export const hasInexactNumber = (value: unknown): boolean =>
  typeof value === "number" ? Math.abs(value) > Number.MAX_SAFE_INTEGER : typeof value === "object" && value !== null && Object.values(value).some(hasInexactNumber);

export interface Property {
  path: string[];
  /** As JSON; undefined if the section lacks the property. */
  reported: string | undefined;
  desired: string | undefined;
  /** It is in the node's delta: the device has not reported the desired value. */
  pending: boolean;
}

/** One entry for each leaf of either section. */
export function propertiesOf(reported: unknown, desired: unknown, delta: unknown, parent: string[] = []): Property[] {
  return keysOf(reported, desired).flatMap((key) => {
    const sides = [member(reported, key), member(desired, key)], path = [...parent, key];
    if (sides.every((side) => side === undefined || isObject(side)) && keysOf(...sides).length) return propertiesOf(sides[0], sides[1], member(delta, key), path);
    return [{ path, reported: JSON.stringify(sides[0]), desired: JSON.stringify(sides[1]), pending: member(delta, key) !== undefined }];
  });
}
