// All that the console knows of a domain, it has from the node's /openapi.json.
import { type Answer, useAnswer } from "../../shared/use_answer";
import { call, type Called } from "./calls";
import { type Schema, type Shape, shaper } from "./shapes";

export interface Command {
  name: string;
  doc: string;
  scope: string;
  sagasOnly: boolean;
  rejections: Record<string, string>;
  fields: Shape;
}

export interface EventType {
  /** As ecommerce.cart.item_added.v1. */
  type: string;
  doc: string;
  payload: Shape;
}

export interface EntityType {
  name: string;
  domain: string;
  doc: string;
  state: Shape;
  commands: Command[];
  events: EventType[];
}

export interface Contracts {
  types: Map<string, EntityType>;
  events: Map<string, EventType>;
}

type Content = { content?: Record<string, { schema: Schema }> };
interface Operation {
  description?: string;
  requestBody?: Content;
  responses: Record<string, Content>;
  "x-scope": string;
  "x-sagas-only"?: boolean;
  "x-rejections"?: Record<string, string>;
}
interface Description {
  tags: { name: string; description: string; "x-domain"?: string }[];
  paths: Record<string, { get?: Operation; post?: Operation }>;
  components: { schemas: Record<string, Schema> };
}

function contractsOf({ tags, paths, components }: Description): Contracts {
  const shapeOf = shaper(components.schemas), shapeIn = (of?: Content) => shapeOf(of?.content?.["application/json"]?.schema ?? {});
  const found: Contracts = { types: new Map(), events: new Map() };
  for (const { name, description, "x-domain": domain = "" } of tags) {
    const read = paths[`/api/actors/${name}/{id}`]?.get;
    if (read) found.types.set(name, { name, domain, doc: description, state: shapeIn(read.responses["200"]), commands: [], events: [] });
  }
  for (const [path, { post }] of Object.entries(paths)) {
    const [, type = "", name = ""] = /^\/api\/actors\/([^/]+)\/\{id\}\/([^/]+)$/.exec(path) ?? [];
    if (!post) continue;
    found.types.get(type)?.commands.push({
      name, doc: post.description?.split("\n\nRejections:")[0] ?? "", scope: post["x-scope"], sagasOnly: post["x-sagas-only"] ?? false,
      rejections: post["x-rejections"] ?? {}, fields: shapeIn(post.requestBody),
    });
  }
  for (const [type, schema] of Object.entries(components.schemas)) {
    if (!schema["x-aggregate"]) continue;
    const event = { type, doc: schema.description ?? "", payload: shapeOf(schema.properties?.["payload"] ?? {}) };
    found.events.set(type, event);
    found.types.get(schema["x-aggregate"])?.events.push(event);
  }
  return found;
}

let reading: Promise<Called<Contracts>> | undefined, known: Contracts | undefined;

/** Read once for as long as the page lives, unless that fails. */
export function readContracts(): Promise<Called<Contracts>> {
  reading ??= call<Description>({ path: "/openapi.json" }).then((told) => {
    if (told.ok) return { ...told, value: (known = contractsOf(told.value)) };
    reading = undefined;
    return told;
  });
  return reading;
}

export const useContracts = (): Answer<Contracts> => ({ ...useAnswer(readContracts, []), ...(known && { value: known }) });

/** "item_added" of ecommerce.cart.item_added.v1. */
export const eventName = (type: string): string => /([^.]+)\.v\d+$/.exec(type)?.[1] ?? type;
