// The same for contracts that no program has: the schema's sample, and awkward.capnp.
import { connect, type Sample } from "./other.js";
import type { Sample as Exact } from "./exact.js";

const client = connect();
const store = (everything: Sample.Everything_Input) => client.ask("sample/s", "store", { everything });

await store({ large: 2n ** 62n, huge: 7, at: new Date(), colours: ["red", "darkGreen"] as const, choice: { left: { weight: 1 } } });
// @ts-expect-error: one member of a union
await store({ choice: { left: {}, right: {} } });
// @ts-expect-error: not none
await store({ choice: {} });
// @ts-expect-error: 32 bits are a number
await store({ medium: 1n });
// @ts-expect-error: an instant is no number
await store({ at: 0 });
// @ts-expect-error: internal
await store({ secret: "" });
// @ts-expect-error: the node draws it
await client.ask("sample/s", "audit", { seal: "mine" });
// @ts-expect-error: only sagas send it
await client.ask("sample/s", "correct");

export const weight = ({ choice }: Sample.Everything): number | string => (choice?.left ? choice.left.weight : (choice?.right.name ?? ""));
export const rounded = (told: Sample.Everything): number => told.large;
// @ts-expect-error: it may be a bigint
export const exact = (told: Exact.Everything): number => told.large;
// @ts-expect-error: null if it is not finite
export const ratio = (told: Sample.Everything): number => told.ratio;

const made = await client.ask("3_default/x", "new", { when: { new: new Date() } });
if (!made.ok && made.code === "ok") await client.ask("3_default/x", "then", { then: "" });
const seen = await client.state("3_default");
export const told: ["null" | "undefined" | "void", string | undefined] | false = seen.ok && [seen.value.class, seen.value.delete.of[0]?.new];
