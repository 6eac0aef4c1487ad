import type { ProductImport } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import type { Outcome } from "../../../../../protocols/web/shared/use_answer";
import { base64Of } from "../../../../../protocols/web/shared/bytes";
import { mistake } from "../../../../../protocols/web/design/admin/command";
import { chunkAt } from "./sheet";

const busyPauseMs = 250, busyTriesMax = 480;

/** From where the node has it on, so the same call goes on after a failure. Stops when `onSent` says no. */
export async function sendFile(id: string, file: Blob, settings: ProductImport.Begin_Input, onSent: (bytes: number) => boolean): Promise<Outcome<string>> {
  const entity = `product_import/${id}` as const;
  const begun = await (settings.stock ? node.ask(entity, "beginStock", { file: settings }) : node.ask(entity, "begin", settings));
  if (!begun.ok) return begun;
  const known = await node.state(entity);
  if (!known.ok) return known;
  for (let offset = known.value.receivedBytes, tries = 0; offset < file.size; ) {
    if (!onSent(offset)) return mistake("the import was stopped");
    const chunk = await chunkAt(file, offset).catch(() => undefined);
    if (!chunk) return mistake("the file has changed since it was chosen: choose it again");
    const told = await node.ask(entity, "append", { offset, content: base64Of(chunk) });
    if (told.ok) [offset, tries] = [offset + chunk.length, 0];
    else if (told.code === "import_busy" && ++tries < busyTriesMax) await new Promise((over) => setTimeout(over, busyPauseMs));
    else return told;
  }
  return { ok: true, value: id };
}
