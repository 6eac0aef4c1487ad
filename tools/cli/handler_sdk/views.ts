// Read models
//
// The node sends events, and the rows that the handler has asked for. An event that reads any other row cannot be
// finished yet. The later events then run too, but only to find more rows to ask for.

/** Numbers must be integers. Rows are sorted by the parts of their keys. */
export type KeyPart = string | int64 | Date;
export type Key = KeyPart | readonly KeyPart[];

/** The rows of the event's tenant. */
export interface Rows<Row> {
  /** Returns a copy: call `put` to store a change. */
  get(key: Key): Row | undefined;
  put(key: Key, row: Row): void;
  remove(key: Key): void;
}

/** A constant, a parameter of the query, or the user who sends it. */
export type QueryKeyPart<Fields> = string | int64 | { parameter: keyof Fields } | { caller: true };

/** The node runs it without the handler. */
export type QueryRule<Fields> =
  | { /** The key of the row to return. */ get: readonly QueryKeyPart<Fields>[]; page?: never }
  | { /** The first parts of the keys of the rows to list. */ page: readonly QueryKeyPart<Fields>[]; descending?: boolean };

export interface ViewRules<RowName extends keyof Structs> {
  /** A struct in one of the config's `[remote] contracts`. */
  row: RowName;
  /** Raise it whenever a function in `on` changes: the node then rebuilds the rows. */
  revision: number;
  /** "entity" if the order of events between entities does not matter. Default: causal. */
  order?: "causal" | "entity";
  /**
   * Only the replicas of a shard store the rows of its events, so an event may use only the rows of its own entity.
   * Instead of `true`, name the entities' type if each key starts with their ID.
   */
  perShard?: boolean | string;
  /** The functions remove an entity's rows on its deleting event, and do not need its earlier events. */
  handlesDeletion?: boolean;
  /** Pure functions: each may be called several times for one event. */
  on: { [Name in keyof Events]?: (event: Events[Name], rows: Rows<NoInfer<Structs[RowName]["read"]>>, meta: Meta) => void };
  queries?: { [Name in RemoteQuery]?: QueryRule<Queries[Name]["fields"]> };
}

export interface ViewDefinition {
  readonly kind: "view";
  readonly name: string;
  readonly revision: number;
  readonly declaration: Json;
  readonly on: Record<string, (event: unknown, rows: Rows<unknown>, meta: Meta) => unknown>;
}

/** Defines a read model. The node stores the rows and runs the queries. */
export function view<const RowName extends keyof Structs>(name: string, { on, ...declared }: ViewRules<RowName>): ViewDefinition {
  const declaration = { name, ...declared, on: Object.keys(on) };
  return { kind: "view", name, revision: declared.revision, declaration, on: on as ViewDefinition["on"] };
}

interface RowAddress {
  tenant: string;
  key: unknown[];
}

interface ProjectCall {
  op: "project";
  view: string;
  revision: number;
  events: { meta: Meta; event: unknown }[];
  rows: (RowAddress & { row: unknown })[];
}

/** After this many characters of changes, the remaining events are left for the next call. */
const changesLengthMax = 256 * 1024;
const missingRowsMax = 1000;

function encodeKey(key: Key): unknown[] {
  return [key].flat().map((part) => {
    if (part instanceof Date) return { at: part.toISOString() };
    if (typeof part === "string" || typeof part === "bigint" || Number.isSafeInteger(part)) return part;
    throw new Error(`a key must consist of strings, integers and dates, not ${String(part)}`);
  });
}

const rowId = ({ tenant, key }: RowAddress): string => toJson([tenant, key]);

function runView(definition: ViewDefinition, call: ProjectCall): Json {
  if (call.revision !== definition.revision)
    throw new Mismatch(`the node has revision ${call.revision} of the read model ${call.view}, and the handler has revision ${definition.revision}`);
  const known = new Map(call.rows.map((entry) => [rowId(entry), toJson(entry.row)]));
  const missing = new Map<string, RowAddress>();
  const applied: Json[][] = [];
  let length = 0;
  for (const { meta, event: union } of call.events) {
    const [name, event] = memberOf(union);
    const apply = own(definition.on, `${meta.type}.${name}`);
    if (!apply) throw new Mismatch(`the read model ${call.view} has no function for ${meta.type}.${name}`);
    const changes = new Map<string, Json>();
    const addressOf = (key: Key): RowAddress => ({ tenant: meta.tenant, key: encodeKey(key) });
    const put = (key: Key, row: unknown): void => {
      const address = addressOf(key);
      const [id, json] = [rowId(address), toJson(row)];
      known.set(id, json);
      changes.set(id, { key: address.key, row: parseJson(json) });
      length += id.length + json.length;
    };
    const get = (key: Key): unknown => {
      const address = addressOf(key);
      const json = known.get(rowId(address));
      if (json === undefined && missing.size < missingRowsMax) missing.set(rowId(address), address);
      return parseJson(json ?? "null") ?? undefined;
    };
    try {
      synchronous(`the function for ${meta.type}.${name}`, apply(event, { get, put, remove: (key) => put(key, null) }, meta));
    } catch (error) {
      if (missing.size === 0) return { applied, failed: describeError(error) };
    }
    if (missing.size === 0) applied.push([...changes.values()]);
    if (length > changesLengthMax) break;
  }
  return { applied, missing: [...missing.values()] };
}
