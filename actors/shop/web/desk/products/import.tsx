// A file is tried first, and entered only after its faults have been seen.
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Field, submitted } from "../../../../../protocols/web/design/field";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded, Refusal } from "../../../../../protocols/web/design/states";
import type { ProductImport } from "../../../../../protocols/web/shared/client";
import { count } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAct, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { randomId } from "../../../../../protocols/web/shared/bytes";
import { may } from "../../../../../protocols/web/shared/who";
import { mistake } from "../../../../../protocols/web/design/admin/command";
import { Check, currencies, Input, Select } from "../../../../../protocols/web/design/admin/fields";
import { Card, Figure, some } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import { useShop } from "../parts/shop";
import { type Typed, typedIn } from "../../../../../protocols/web/design/admin/typed";
import { ImportLines } from "./import_adjustments";
import { ImportPictures } from "./import_pictures";
import { sendFile } from "./send_file";
import { columns, headingsOf, isColumn, sourceOf } from "./sheet";

const locales = { "en-US": "English (US): 1,234.50", "en-GB": "English (UK): 1,234.50", de: "German: 1.234,50", fr: "French: 1 234,50", ja: "Japanese: 1,980" };

type Chosen = { file: File; headings: string[] | undefined };

/** An export needs no mapping. */
const unknownAmong = (headings: string[]): string[] => (sourceOf(headings) ? [] : headings.filter((one) => !isColumn(one)));

const isInventoryFile = (headings: string[] | undefined): boolean => sourceOf(headings ?? []) === "Shopify inventory";

function Settings({ headings, onLocale }: { headings: string[]; onLocale: (locale: string) => void }): JSX.Element {
  const { currency, zone } = useShop(), unknown = unknownAmong(headings), source = sourceOf(headings), isInventory = isInventoryFile(headings);
  return (
    <>
      {isInventory && <p>This is a Shopify inventory file. It sets the stock of existing products, to the sum of all locations.</p>}
      {source && !isInventory && <p>This is a {source} export. It names no currency, so check the one below.</p>}
      <div class="fields">
        <Select label="Locale" name="locale" hint="Determines how 1.234 and 1/3/2027 are read." options={{ "": "Not known", ...locales }} onChoose={onLocale} />
        <Select label="Currency" name="currency" hint="For prices without a currency." options={currencies(currency)} value={currency} />
        <Input label="Time zone" name="timeZone" hint="For dates without a time zone." value={zone} proposals={Intl.supportedValuesOf("timeZone")} />
        <Input label="Encoding" name="encoding" placeholder="Detect automatically" proposals={["utf-8", "windows-1252", "Shift_JIS"]} />
      </div>
      {source && !isInventory && <Check label="Download the pictures that the file links to" name="pictures" />}
      {unknown.length > 0 && (
        <fieldset class="stack">
          <legend>What do these headings stand for?</legend>
          <p class="small muted">A column such as sku, price, name:de or option:size. Leave it empty to ignore the column.</p>
          <div class="fields">{unknown.map((one) => <Input key={one} label={one} name={`column.${one}`} placeholder="Ignored" proposals={columns} maxLength={60} />)}</div>
        </fieldset>
      )}
    </>
  );
}

const settingsOf = (typed: Typed, { file, headings }: Chosen): ProductImport.Begin_Input => ({
  sizeBytes: file.size, format: headings ? "csv" : "ndjson",
  locale: typed.maybe("locale"), currency: typed.maybe("currency"), timeZone: typed.maybe("timeZone"), encoding: typed.maybe("encoding"),
  pictures: typed.checked("pictures"), stock: typed.checked("stock") || isInventoryFile(headings),
  headings: headings && unknownAmong(headings).map((heading) => ({ heading, column: typed.text(`column.${heading}`) })),
});

const changesOf = (counts: ProductImport.Counts): number => counts.created + counts.changed + counts.counted;
const figuresOf = (counts: ProductImport.Counts, isStock: boolean): Record<string, number> =>
  ({ ...(isStock ? { "Stock set": counts.counted } : { New: counts.created, Changed: counts.changed }), Unchanged: counts.unchanged, Faulty: counts.faulty });

function Findings({ id, enter }: { id: string; enter: ((good: number) => JSX.Element) | undefined }): JSX.Element {
  const entity = `product_import/${id}` as const;
  const run = useAnswer((signal) => node.state(entity, { signal }), [entity]), done = run.value?.status === "done";
  useLive(done ? undefined : { entity }, 1, run.again);
  return (
    <Loaded from={run}>
      {({ counts, file: { dryRun, pictures, stock } }) => (
        <section class="stack">
          <div class="row apart">
            <div role="status"><h2>{!done ? "Importing…" : dryRun ? "Checked: nothing has changed yet" : "Imported"}</h2></div>
            {done && (dryRun ? changesOf(counts) > 0 && enter?.(changesOf(counts)) : <Link class="button" href="/desk/products">To the products</Link>)}
          </div>
          <dl class="columns counts">
            {Object.entries(figuresOf(counts, stock)).map(([name, lines]) => <Figure key={name} name={name} value={count(lines)} />)}
          </dl>
          {done && pictures && !dryRun && <ImportPictures importId={id} />}
          <ImportLines importId={id} counts={counts} done={done} />
        </section>
      )}
    </Loaded>
  );
}

export function Import(): JSX.Element {
  const query = useQuery(), shown = query.get("run"), sending = useAct(), [sent, setSent] = useState(0);
  const [chosen, choose] = useState<Chosen>(), [tried, setTried] = useState<{ id: string; settings: ProductImport.Begin_Input }>();
  const here = useRef(true);
  useEffect(() => () => void (here.current = false), []);

  async function look(file: File | undefined, locale = ""): Promise<void> {
    if (file !== chosen?.file) choose(undefined);
    if (file) choose({ file, headings: await headingsOf(file, locale) });
  }
  async function send(id: string, settings: ProductImport.Begin_Input): Promise<void> {
    const onSent = (bytes: number): boolean => (setSent(bytes), here.current);
    const done = await sending.run(() => (chosen?.file.size ? sendFile(id, chosen.file, settings, onSent) : mistake("the file is empty")));
    if (done && here.current) query.go({ run: done }, true);
  }
  const check = submitted((_, form) => {
    if (!chosen || sending.busy) return;
    const next = { id: randomId(), settings: settingsOf(typedIn(form), chosen) };
    setTried(next);
    void send(next.id, { ...next.settings, dryRun: true });
  });
  // Under one id, so that the button goes on where a failure has left it.
  const enter = tried?.id === shown
    ? (good: number) => <button type="button" class="primary" aria-disabled={sending.busy} onClick={() => void send(`${tried.id}-entered`, tried.settings)}>{tried.settings.stock ? "Set the stock of" : "Import"} {some(good, "product")}</button>
    : undefined;
  return (
    <Page title="Import products" about="Each line creates or updates the product with its SKU. Invalid lines are skipped, and nothing is removed.">
      <Card title="The file">
        <form class="stack" onSubmit={check} onInput={() => setTried(undefined)}>
          <Field label="CSV or NDJSON" hint="A Shopify or WooCommerce export as it is, or a file with sku, name, category and price.">
            <input type="file" accept=".csv,.tsv,.txt,.ndjson" required onChange={(event) => void look(event.currentTarget.files?.[0])} />
          </Field>
          {chosen?.headings && <Settings headings={chosen.headings} onLocale={(locale) => void look(chosen.file, locale)} />}
          {chosen && !isInventoryFile(chosen.headings) && may("inventory:write") && <Check label="Only set the stock of existing products" name="stock" />}
          {sending.busy && <Field label="Sending the file" hint="Leaving this page stops it."><progress max={chosen?.file.size} value={sent} /></Field>}
          <Refusal why={sending.problem} />
          {chosen && <div class="row end"><button class={enter ? undefined : "primary"} aria-disabled={sending.busy}>Check the file</button></div>}
        </form>
      </Card>
      {/^[\w-]+$/.test(shown) && <Findings key={shown} id={shown} enter={enter} />}
    </Page>
  );
}
