import type { JSX } from "preact";
import { Field } from "../../../../../protocols/web/design/field";
import { Refusal } from "../../../../../protocols/web/design/states";
import type { Product } from "../../../../../protocols/web/shared/client";
import { fitPicture } from "../../../../../protocols/web/shared/fit_picture";
import { node } from "../../../../../protocols/web/shared/node";
import { pictureAddress } from "../../shared/pictures";
import { type Outcome, useAct } from "../../../../../protocols/web/shared/use_answer";
import { base64Of, randomId } from "../../../../../protocols/web/shared/bytes";
import { CommandButton, mistake } from "../../../../../protocols/web/design/admin/command";
import { Input } from "../../../../../protocols/web/design/admin/fields";
import { Card } from "../../../../../protocols/web/design/admin/lists";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";

/** What the node takes. */
const bytesMax = 1_000_000, picturesMax = 20;

export const fitting = (file: Blob): Promise<Blob | undefined> => fitPicture(file, bytesMax);

export function Pictures({ product, onChange }: { product: Product.State; onChange: (pictures: string[]) => Promise<Outcome<unknown>> }): JSX.Element {
  const pictures = product.details?.pictures ?? [], moving = useAct(), without = (id: string): string[] => pictures.filter((other) => other !== id);
  async function upload(typed: Typed): Promise<Outcome<unknown>> {
    const file = await fitting(typed.file("file")), id = `${product.sku}-${randomId()}`;
    if (!file) return mistake("this is not a readable JPEG, PNG or WebP file");
    const told = await node.ask(`picture/${id}`, "upload", { content: base64Of(new Uint8Array(await file.arrayBuffer())), text: typed.text("text") });
    return told.ok ? onChange([...pictures, id]) : told;
  }
  const add = pictures.length < picturesMax && (
    <CommandButton label="Add picture" class="small" title="Add a picture" verb="Upload" says="The picture is added." send={upload}>
      <Field label="File" hint="JPEG, PNG or WebP. A large one is made smaller."><input type="file" name="file" accept="image/jpeg,image/png,image/webp" required /></Field>
      <Input label="Alt text" name="text" hint="Describes the picture for screen readers." maxLength={300} required />
    </CommandButton>
  );
  return (
    <Card title="Pictures" acts={add}>
      <Refusal why={moving.problem} />
      {!pictures.length && <p class="muted">No pictures yet.</p>}
      {pictures.length > 0 && (
        <ul class="plain gallery">
          {pictures.map((id, at) => (
            <li key={id}>
              <img src={pictureAddress(id, 480)} alt={`No. ${at + 1} of ${product.name}`} />
              <div class="row">
                {at > 0 && <button type="button" class="small quiet" aria-label={`First: picture ${at + 1}`} onClick={() => void moving.run(() => onChange([id, ...without(id)]))}>First</button>}
                <CommandButton label="Remove" of={`picture ${at + 1}`} class="small quiet" title="Remove this picture from the product?" danger says="The picture is removed." send={() => onChange(without(id))} />
              </div>
            </li>
          ))}
        </ul>
      )}
    </Card>
  );
}
