import type { JSX } from "preact";
import { AmountField } from "../../../../../protocols/web/design/amount_field";
import { Field } from "../../../../../protocols/web/design/field";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded } from "../../../../../protocols/web/design/states";
import type { Shop } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { CommandForm } from "../../../../../protocols/web/design/admin/command";
import { Check, Input, PriceField, Rows, Select, skuPattern, Whole } from "../../../../../protocols/web/design/admin/fields";
import { Card } from "../../../../../protocols/web/design/admin/lists";
import { useShop } from "../parts/shop";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";
import { useVersioned } from "../parts/versioned";
import { BankTransferFields, typedBankTransfer } from "./bank_transfer";

const entity = "shop/main", defaultRetentionYears = 10;
const country = { pattern: "[A-Za-z]{2}", maxLength: 2, title: "Two letters, as DE or US", required: true };

const TaxRateFields = ({ prefix, of }: { prefix: string; of: Shop.TaxRate | undefined }): JSX.Element => (
  <>
    <Input label="Country" name={`${prefix}country`} value={of?.country} {...country} />
    <Input label="Region" name={`${prefix}region`} value={of?.region} placeholder="All" maxLength={60} />
    <Input label="Postal prefix" name={`${prefix}postalPrefix`} value={of?.postalPrefix} placeholder="All" maxLength={20} />
    <Input label="Tax class" name={`${prefix}taxClass`} value={of?.taxClass} placeholder="Standard" maxLength={32} />
    <Input label="Label" name={`${prefix}name`} value={of?.name} maxLength={40} required />
    <Input label="Percent" name={`${prefix}percent`} value={of?.percent} inputMode="decimal" pattern="(0|[1-9][0-9]?)([.,][0-9]{1,4})?" required />
  </>
);

function MethodFields({ prefix, of }: { prefix: string; of: Shop.ShippingMethod | undefined }): JSX.Element {
  const shop = useShop();
  return (
    <>
      <Input label="Label" name={`${prefix}name`} value={of?.name} maxLength={100} required />
      <Input label="Id" name={`${prefix}id`} value={of?.id} pattern={skuPattern} maxLength={40} required />
      <Input label="Tax class" name={`${prefix}taxClass`} value={of?.taxClass} placeholder="Standard" maxLength={32} />
      <div class="across">
        <Rows name={`${prefix}rates`} noun="shipping rate" rows={of?.rates ?? [undefined]} max={200}>
          {(inner, rate) => (
            <>
              <Input label="Countries" name={`${inner}countries`} value={rate?.countries.join(", ")} placeholder="All" />
              <Input label="Postal prefixes" name={`${inner}postalPrefixes`} value={rate?.postalPrefixes.join(", ")} placeholder="All" />
              <Whole label="Up to (g)" name={`${inner}gramsMax`} value={rate?.gramsMax} placeholder="Any" />
              <PriceField label="Price" name={`${inner}price`} currency={rate?.price.currency ?? shop.currency} minor={rate?.price.minor}>
                {(currency) => <AmountField label="From" name={`${inner}goodsMin`} currency={currency} minor={rate?.goodsMinMinor || undefined} />}
              </PriceField>
            </>
          )}
        </Rows>
      </div>
    </>
  );
}

const TermsFields = ({ of }: { of: Shop.Terms | undefined }): JSX.Element => (
  <>
    <Card title="Seller">
      <div class="fields">
        <Input label="Name" name="name" value={of?.seller.name} maxLength={100} required />
        <Input label="Tax id" name="taxId" value={of?.seller.taxId} maxLength={50} />
      </div>
      <Field label="Address" hint="As it is printed on invoices."><textarea name="address" rows={3} maxLength={500} required defaultValue={of?.seller.address ?? ""} /></Field>
      <div class="fields">
        <Input label="Country" name="country" value={of?.seller.country} hint="Two letters, as DE or US." {...country} />
        <Input label="Time zone" name="timeZone" value={of?.seller.timeZone} hint="Reports use this time zone for their days." placeholder="UTC" proposals={Intl.supportedValuesOf("timeZone")} />
        <Whole label="Days for returns" name="returnDays" value={of?.returnDays} hint="After delivery. Empty: no limit." max={3650} />
        <Input type="number" label="Years to keep invoices" name="invoiceRetentionYears" value={of?.seller.invoiceRetentionYears ?? defaultRetentionYears} min={0} max={50} required
          hint="For this long, an invoice keeps the name and address of an erased customer." />
      </div>
    </Card>
    <Card title="Taxes">
      <p class="muted">Taxes depend on the destination. The most specific matching rate applies; without one, no tax is charged. A region is a code or a name, such as CA or California.</p>
      <div class="fields">
        <Select label="Rounding" name="rounding" options={{ line: "Each line by itself", total: "Once for each rate" }} value={of?.rounding} />
        <div class="beside-field"><Check label="Prices include the taxes" name="taxIncluded" checked={of?.taxIncluded} /></div>
        <div class="beside-field"><Check label="Tax shipping at the rates of the goods" name="shippingTaxFollowsGoods" checked={of?.shippingTaxFollowsGoods} /></div>
      </div>
      <Rows name="taxRates" noun="tax rate" rows={of?.taxRates ?? []} max={1000}>{(prefix, rate) => <TaxRateFields prefix={prefix} of={rate} />}</Rows>
    </Card>
    <Card title="Shipping">
      <p class="muted">The first matching rate of a method applies. “From” is the minimum order value. Separate countries with commas.</p>
      <Rows name="shipping" noun="shipping method" rows={of?.shipping ?? []} max={10}>{(prefix, method) => <MethodFields prefix={prefix} of={method} />}</Rows>
    </Card>
    <BankTransferFields of={of?.bankTransfer} />
  </>
);

const typedRate = (rate: Typed): Shop.ShippingRate_Input => ({
  countries: rate.list("countries"), postalPrefixes: rate.list("postalPrefixes"), gramsMax: rate.number("gramsMax"),
  goodsMinMinor: rate.amount("goodsMin", rate.text("price.currency"))?.minor, price: rate.amount("price")!,
});

const typedTerms = (typed: Typed): Shop.Terms_Input => ({
  seller: {
    name: typed.text("name"), address: typed.text("address"), country: typed.text("country"), taxId: typed.text("taxId"), timeZone: typed.text("timeZone"),
    invoiceRetentionYears: typed.number("invoiceRetentionYears"),
  },
  taxIncluded: typed.checked("taxIncluded"), rounding: typed.text("rounding") as Shop.Terms["rounding"], returnDays: typed.number("returnDays"),
  shippingTaxFollowsGoods: typed.checked("shippingTaxFollowsGoods"),
  taxRates: typed.rows("taxRates").map((rate) => ({
    country: rate.text("country"), region: rate.text("region"), postalPrefix: rate.text("postalPrefix"), taxClass: rate.text("taxClass"), name: rate.text("name"), percent: rate.text("percent").replace(",", "."),
  })),
  shipping: typed.rows("shipping").map((method) => ({ id: method.text("id"), name: method.text("name"), taxClass: method.text("taxClass"), rates: method.rows("rates").map(typedRate) })),
  bankTransfer: typedBankTransfer(typed),
});

export function Terms(): JSX.Element {
  const shop = useShop(), checked = useAnswer((signal) => node.query("CheckTaxSettings", {}, { signal }), []);
  const { answer, change } = useVersioned<Shop.State>(async (signal) => {
    const told = await node.state(entity, { signal });
    return !told.ok && told.status === 404 ? { ok: true, value: {}, version: 0 } : told;
  }, entity);
  return (
    <Page title="Store settings" about="Seller details, taxes and shipping. Existing orders keep the settings that they were placed with.">
      <Loaded from={answer}>
        {({ terms }) => (
          <CommandForm verb="Save" says="The store settings are saved." onDone={() => { shop.again(); checked.again(); }} send={(typed, how) => change((same) => node.ask(entity, "setUp", typedTerms(typed), { ...how, ...same }))}>
            {!terms && <p class="notice info">There are no store settings yet: an order costs the sum of its lines and has no invoice.</p>}
            {checked.value?.warnings.map((warning) => <p key={warning} class="notice warn">{warning}</p>)}
            <TermsFields of={terms} />
          </CommandForm>
        )}
      </Loaded>
    </Page>
  );
}
