import { ProblemError } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import type { Outcome } from "../../../../../protocols/web/shared/use_answer";

const keptForMs = 60_000;

/** Saves all products as NDJSON, which an import reads. */
export async function exportProducts(): Promise<Outcome<true>> {
  const parts: Blob[] = [];
  try {
    for await (const page of node.pages("ListEntries", { limit: 500 })) parts.push(new Blob(page.items.map((one) => `${JSON.stringify(one.entry)}\n`)));
  } catch (fault) {
    if (fault instanceof ProblemError) return fault.problem;
    throw fault;
  }
  const href = URL.createObjectURL(new Blob(parts, { type: "application/x-ndjson" }));
  Object.assign(document.createElement("a"), { href, download: "products.ndjson" }).click();
  setTimeout(() => URL.revokeObjectURL(href), keptForMs);
  return { ok: true, value: true };
}
