import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { AmountField } from "../../../../../protocols/web/design/amount_field";
import { Field } from "../../../../../protocols/web/design/field";
import type { Product } from "../../../../../protocols/web/shared/client";
import { Check, Input, PriceField, Rows, Select, skuPattern, When, Whole } from "../../../../../protocols/web/design/admin/fields";
import { Card } from "../../../../../protocols/web/design/admin/lists";
import { useShop } from "../parts/shop";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";

const attributeTypes = { text: "Text", number: "Number", yesNo: "yes or no" };

/** Shows why the node has rejected the SKU, and takes the focus there: the form is longer than the screen. */
function SkuField({ rejection }: { rejection: string | undefined }): JSX.Element {
  const wrapper = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => void (rejection && wrapper.current?.querySelector("input")?.focus()), [rejection]);
  return (
    <div ref={wrapper}>
      <Field label="SKU" hint="Letters, digits and . _ -; it never changes." wrong={rejection}>
        <input name="sku" autocomplete="off" pattern={skuPattern} maxLength={64} required />
      </Field>
    </div>
  );
}

export function ProductFields({ of, skuRejection }: { of?: Product.State; skuRejection?: string | undefined }): JSX.Element {
  const { currency } = useShop(), details = of?.details;
  return (
    <>
      <Card title="Basic information">
        <Input label="Name" name="name" value={of?.name} maxLength={200} required />
        <Field label="Description"><textarea name="description" rows={3} maxLength={4000} defaultValue={of?.description ?? ""} /></Field>
        <div class="fields">
          {!of && <SkuField rejection={skuRejection} />}
          <Input label="Category" name="category" value={of?.category} hint="A path, such as Kitchen > Mugs." maxLength={200} required />
          {!of && <Whole label="Units in stock" name="initialStock" max={1_000_000} />}
        </div>
        {!of && <Check label="Untracked: it never sells out" name="untracked" />}
      </Card>
      <Card title="Price and shipping">
        <div class="fields">
          <PriceField label="Price" name="price" currency={of?.price.currency ?? currency} minor={of?.price.minor}>
            {(chosen) => <AmountField label="Compare at" name="compareAt" hint="Shown struck through while it is higher." currency={chosen} minor={details?.compareAtPrice?.minor} />}
          </PriceField>
        </div>
        <div class="fields">
          <Input label="Tax class" name="taxClass" value={details?.taxClass} placeholder="Standard" pattern={skuPattern} maxLength={40} />
          <Whole label="Weight (g)" name="grams" value={details?.weight?.grams} max={10_000_000} />
        </div>
        <Check label="Needs no shipping: a download or a service" name="withoutShipping" checked={details?.shipping?.required === false} />
        <Rows name="prices" noun="other currency" rows={details?.prices ?? []} max={20}>
          {(prefix, row) => <PriceField label="Price" name={`${prefix}price`} currency={row?.currency ?? currency} minor={row?.minor} />}
        </Rows>
      </Card>
      <Card title="Variants and filters">
        <Input label="Family" name="family" value={details?.family} hint="The same for all variants of one thing; options tell them apart." pattern={skuPattern} maxLength={64} />
        <Rows name="options" noun="option" rows={details?.options ?? []} max={10}>
          {(prefix, row) => <><Input label="Option" name={`${prefix}name`} value={row?.name} maxLength={40} required /><Input label="Value" name={`${prefix}value`} value={row?.value} maxLength={60} required /></>}
        </Rows>
        <Rows name="attributes" noun="attribute" rows={details?.attributes ?? []} max={100}>
          {(prefix, row) => (
            <>
              <Input label="Attribute" name={`${prefix}name`} value={row?.name} maxLength={40} required />
              <Select label="Type" name={`${prefix}type`} options={attributeTypes} value={row?.type} />
              <Input label="Value" name={`${prefix}value`} value={row?.value} maxLength={100} required />
            </>
          )}
        </Rows>
      </Card>
      <Card title="Other languages">
        <Rows name="translations" noun="language" rows={details?.translations ?? []} max={20}>
          {(prefix, row) => (
            <>
              <Input label="Language" name={`${prefix}language`} value={row?.language} placeholder="de" pattern="[a-z]{2,3}(-[A-Za-z0-9]{2,8})*" required />
              <Input label="Translated name" name={`${prefix}name`} value={row?.name} maxLength={200} />
              <div class="across"><Field label="Translated description"><textarea name={`${prefix}description`} rows={2} maxLength={4000} defaultValue={row?.description ?? ""} /></Field></div>
            </>
          )}
        </Rows>
      </Card>
      <Card title="In the shop">
        <Check label="A draft: neither listed nor sold" name="draft" checked={details?.publication?.draft} />
        <div class="fields"><When label="Not before" name="from" value={details?.publication?.from} /></div>
      </Card>
    </>
  );
}

/** A change touches only what it names: what was there and is not any more has to be named, as empty. */
function withGone<Row>(now: Row[], before: readonly Row[] | undefined, key: (row: Row) => string, empty: Partial<Row>): Row[] {
  const kept = new Set(now.map((one) => key(one).toLowerCase()));
  return [...now, ...(before ?? []).filter((one) => !kept.has(key(one).toLowerCase())).map((one) => ({ ...one, ...empty }))];
}

export function typedProduct(typed: Typed, before?: Product.Details) {
  const options = typed.rows("options").map((row) => ({ name: row.text("name"), value: row.text("value") }));
  const attributes = typed.rows("attributes").map((row) => ({ name: row.text("name"), value: row.text("value"), type: row.text("type") as Product.Attribute["type"] }));
  const translations = typed.rows("translations").map((row): Product.Translation => ({ language: row.text("language"), name: row.text("name"), description: row.text("description") }));
  const price = typed.amount("price")!;
  return {
    name: typed.text("name"), description: typed.text("description"), category: typed.text("category"), price,
    details: {
      family: typed.text("family"), taxClass: typed.text("taxClass"), weight: { grams: typed.number("grams") },
      compareAtPrice: typed.amount("compareAt", price.currency) ?? { ...price, minor: 0 },
      shipping: before?.shipping || typed.checked("withoutShipping") ? { required: !typed.checked("withoutShipping") } : undefined,
      publication: { draft: typed.checked("draft"), from: typed.instant("from") },
      options: withGone(options, before?.options, (one) => one.name, { value: "" }),
      attributes: withGone(attributes, before?.attributes, (one) => one.name, { value: "" }),
      prices: withGone(typed.rows("prices").map((row) => row.amount("price")!), before?.prices, (one) => one.currency, { minor: 0 }),
      translations: withGone(translations, before?.translations, (one) => one.language, { name: "", description: "" }),
    } satisfies Product.Details_Input,
  };
}
