// JSON Schema, as far as the node writes it, in the terms of contracts.

export interface Schema {
  $ref?: string;
  anyOf?: Schema[];
  oneOf?: Schema[];
  type?: string | string[];
  format?: string;
  contentEncoding?: string;
  enum?: (string | null)[];
  properties?: Record<string, Schema>;
  required?: string[];
  items?: Schema;
  description?: string;
  examples?: unknown[];
  minimum?: number;
  maximum?: number;
  minLength?: number;
  maxLength?: number;
  minItems?: number;
  maxItems?: number;
  pattern?: string;
  "x-refers"?: string;
  "x-aggregate"?: string;
}

export type Kind = "text" | "integer" | "number" | "boolean" | "instant" | "bytes" | "choice" | "list" | "struct" | "union";

export interface Shape {
  kind: Kind;
  doc?: string | undefined;
  example?: unknown;
  /** Of a number its value, of a text or a list its length. */
  min?: number | undefined;
  max?: number | undefined;
  pattern?: string | undefined;
  /** The type of the entity whose id it is. */
  refers?: string | undefined;
  choices: string[];
  element?: Shape | undefined;
  /** Of a struct or a union. Shapes may hold themselves. */
  members: Member[];
}

export interface Member {
  name: string;
  required: boolean;
  shape: Shape;
}

function kindOf(schema: Schema): Kind {
  if (schema.oneOf) return "union";
  if (schema.enum) return "choice";
  if (schema.format === "date-time") return "instant";
  if (schema.contentEncoding) return "bytes";
  const [type] = [schema.type].flat();
  return type === "string" ? "text" : type === "array" ? "list" : type === "integer" || type === "number" || type === "boolean" ? type : "struct";
}

/** Gives what makes shapes of a document's schemas. */
export function shaper(components: Record<string, Schema>): (schema: Schema) => Shape {
  const named = new Map<string, Shape>();

  function made(schema: Schema, name?: string): Shape {
    const shape: Shape = {
      kind: kindOf(schema), doc: schema.description, example: schema.examples?.[0] ?? undefined, pattern: schema.pattern, refers: schema["x-refers"],
      min: schema.minimum ?? schema.minLength ?? schema.minItems, max: schema.maximum ?? schema.maxLength ?? schema.maxItems,
      choices: schema.enum?.filter((one) => one !== null) ?? [], members: [],
    };
    if (name) named.set(name, shape);
    if (schema.items) shape.element = { ...shapeOf(schema.items), refers: shape.refers };
    for (const part of schema.oneOf ?? [schema])
      for (const [member, of] of Object.entries(part.properties ?? {}))
        shape.members.push({ name: member, required: part.required?.includes(member) ?? false, shape: shapeOf(of) });
    return shape;
  }

  function shapeOf(schema: Schema): Shape {
    // `anyOf` only ever adds null.
    const name = (schema.$ref ?? schema.anyOf?.[0]?.$ref)?.split("/").pop();
    if (!name) return made(schema);
    const shape = named.get(name) ?? made(components[name] ?? {}, name);
    return { ...shape, doc: schema.description ?? shape.doc, example: schema.examples?.[0] };
  }
  return shapeOf;
}

/** What a type can hold anyway is no limit to tell of. */
const ends = new Set([8, 16, 32].flatMap((bits) => [2 ** bits - 1, 2 ** (bits - 1) - 1, -(2 ** (bits - 1))]).filter((end) => Math.abs(end) > 255));

/** As "1 to 64 characters"; empty if there are none. */
export function limitsOf({ kind, min, max }: Shape): string {
  const [least, most] = [min || undefined, max].map((end) => (end === undefined || ends.has(end) ? undefined : end.toLocaleString("en")));
  const range = least && most ? (least === most ? least : `${least} to ${most}`) : least ? `at least ${least}` : most ? `at most ${most}` : "";
  const unit = kind === "text" ? " character" : kind === "list" ? " element" : "";
  return range && range + unit + (unit && (most ?? least) !== "1" ? "s" : "");
}
