import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { useLocation } from "wouter-preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded, reasonOf } from "../../../../../protocols/web/design/states";
import type { AskOptions } from "../../../../../protocols/web/shared/client";
import { count } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useIdInPath } from "../../../../../protocols/web/shared/path_ids";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may } from "../../../../../protocols/web/shared/who";
import { addressOf } from "../parts/address_of";
import { CommandButton, CommandForm } from "../../../../../protocols/web/design/admin/command";
import { Card } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";
import { useVersioned } from "../parts/versioned";
import { ProductFields, typedProduct } from "./form";
import { Publication } from "./list";
import { Pictures } from "./pictures";
import { StockActs, TrackingSwitch } from "./stock";

export function NewProduct(): JSX.Element {
  const [, navigate] = useLocation(), [skuRejection, setSkuRejection] = useState<string>();
  async function create(typed: Typed, how: AskOptions) {
    setSkuRejection(undefined);
    const stock = { initialStock: typed.number("initialStock"), tracking: typed.checked("untracked") ? "untracked" : undefined };
    const response = await node.ask("product", "create", { ...typedProduct(typed), sku: typed.text("sku"), ...stock }, how);
    if (!response.ok && response.code === "sku_taken") setSkuRejection(reasonOf(response));
    return response;
  }
  return (
    <Page title="New product">
      <div class="with-side">
        <CommandForm verb="Create product" says="The product is created." onDone={({ id }: { id: string }) => navigate(addressOf("products", id), { replace: true })} send={create}>
          <ProductFields skuRejection={skuRejection} />
        </CommandForm>
      </div>
    </Page>
  );
}

function OnTheShelf({ sku }: { sku: string }): JSX.Element {
  const entity = `inventory/${sku}` as const, stock = useAnswer((signal) => node.state(entity, { signal }), [entity]);
  useLive({ entity }, 1, stock.again);
  // The stock of a new product comes a moment after it.
  const coming = stock.problem?.status === 404;
  return (
    <Card title="Stock">
      <Loaded from={coming ? { ...stock, problem: undefined } : stock}>
        {({ available, reserved, sold, untracked }) => (
          <>
            <dl class="sums">{Object.entries({ Available: available, Reserved: reserved, Sold: sold }).map(([name, units]) => <div key={name}><dt>{name}</dt><dd class="number">{count(units)}</dd></div>)}</dl>
            {untracked && <p class="muted">The stock is untracked: the product never sells out.</p>}
            <div class="row"><StockActs sku={sku} onDone={stock.again} /><TrackingSwitch sku={sku} untracked={untracked} onDone={stock.again} /></div>
          </>
        )}
      </Loaded>
    </Card>
  );
}

export function OneProduct(): JSX.Element {
  const entity = `product/${useIdInPath()}` as const, [, navigate] = useLocation();
  const { answer, change } = useVersioned((signal) => node.state(entity, { signal }), entity), product = answer.value;
  const remove = product && (
    <CommandButton label="Remove" title="Remove this product?" verb="Remove permanently" danger says="The product is removed." onDone={() => navigate("/desk/products", { replace: true })}
      send={(_, how) => node.ask(entity, "remove", {}, how)}><p class="muted">That can’t be undone. To take it out of the shop for a while, make it a draft.</p></CommandButton>
  );
  return (
    <Page title={product?.name ?? "Product"} about={product && <div class="row"><Publication of={product.details?.publication} />{product.sku}</div>} acts={remove}>
      <Loaded from={answer}>
        {(known) => (
          <div class="with-side">
            <CommandForm key={entity} verb="Save" says="The product is saved." send={(typed, how) => change((same) => node.ask(entity, "update", typedProduct(typed, known.details), { ...how, ...same }))}>
              <ProductFields of={known} />
            </CommandForm>
            <div class="stack">
              <Pictures product={known} onChange={(pictures) => change((same) => node.ask(entity, "update", { details: { pictures } }, same))} />
              {may("inventory:read") && <OnTheShelf sku={known.sku} />}
            </div>
          </div>
        )}
      </Loaded>
    </Page>
  );
}
