import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Icon } from "../../../../../protocols/web/design/icon";
import { Page } from "../../../../../protocols/web/design/page";
import { Badge, Loaded, Refusal } from "../../../../../protocols/web/design/states";
import type { Product } from "../../../../../protocols/web/shared/client";
import { moment, type Money, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { pictureAddress } from "../../shared/pictures";
import { type Outcome, useAct, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may } from "../../../../../protocols/web/shared/who";
import { box } from "../icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { addressOf } from "../parts/address_of";
import { List, Search, Tabs, useChoice } from "../../../../../protocols/web/design/admin/lists";
import { exportProducts } from "./export";

const pageSize = 50;
const piles: Record<string, string> = { published: "In the shop", ...(may("catalogue:read") && { drafts: "Drafts and planned" }) };

type Row = Pick<Product.Entry, "sku" | "name" | "category" | "price" | "details"> & { id: string; regularPrice?: Money };

async function askRows(drafts: boolean, text: string | undefined, cursor: string | undefined, signal: AbortSignal): Promise<Outcome<{ items: Row[]; nextCursor?: string }>> {
  if (!drafts) return node.query("SearchProducts", { text, cursor, limit: pageSize }, { signal });
  const page = await node.query("ListEntries", { unpublishedOnly: true, cursor, limit: pageSize }, { signal });
  return page.ok ? { ok: true, value: { ...page.value, items: page.value.items.map(({ id, entry }) => ({ id, ...entry })) } } : page;
}

export function Publication({ of }: { of: Product.Publication | undefined }): JSX.Element {
  if (of?.draft) return <Badge tone="warn">Draft</Badge>;
  return of?.from && Date.parse(of.from) > Date.now() ? <Badge tone="info">From {moment(of.from)}</Badge> : <Badge tone="good">In the shop</Badge>;
}

function Line({ id, sku, name, category, price, regularPrice, details }: Row): JSX.Element {
  const picture = details?.pictures?.[0];
  return (
    <tr>
      <td class="roomy">
        <div class="with-thumb">
          {picture ? <img class="thumb" src={pictureAddress(picture, 160)} alt="" loading="lazy" /> : <span class="thumb"><Icon of={box} /></span>}
          <div><Link href={addressOf("products", id)}>{name}</Link><p class="muted">{[sku, ...(details?.options ?? []).map((one) => one.value)].join(" · ")}</p></div>
        </div>
      </td>
      <td>{category}</td>
      <td>{regularPrice ? <Badge tone="info">On sale</Badge> : <Publication of={details?.publication} />}</td>
      <td class="number last">{regularPrice && <s class="muted">{money(regularPrice)}</s>} {price && money(price)}</td>
    </tr>
  );
}

export function Products(): JSX.Element {
  const query = useQuery(), drafts = useChoice("show", piles) === "drafts", text = query.get("text") || undefined, cursor = query.get("cursor") || undefined;
  const products = useAnswer((signal) => askRows(drafts, text, cursor, signal), [drafts, text, cursor], true), saving = useAct();
  const acts = (
    <>
      {may("catalogue:read") && <button type="button" aria-disabled={saving.busy} onClick={() => void saving.run(exportProducts)}>Export</button>}
      {may("catalogue:read") && <Link class="button" href="/desk/products/import">Import</Link>}
      <Link class="button primary" href="/desk/products/new">New product</Link>
    </>
  );
  return (
    <Page title="Products" acts={acts}>
      <div class="stack">
        <Refusal why={saving.problem} />
        <div class="filters">
          <Tabs label="Which products" name="show" options={piles} />
          {!drafts && <Search label="Search products" placeholder="Name, description or SKU" />}
        </div>
        <Loaded from={products}>
          {(page) => (
            <List label="Products" heads={["Product", "Category", "Status", "#Price"]} of={page} icon={box} none={drafts ? "There are no drafts." : "No products match."}>
              {(one) => <Line key={one.id} {...one} />}
            </List>
          )}
        </Loaded>
      </div>
    </Page>
  );
}
