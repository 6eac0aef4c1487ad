import type { JSX } from "preact";
import { useId, useMemo } from "preact/hooks";
import { Field } from "../../../../../protocols/web/design/field";
import type { Address, Shop } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { locale, t } from "../../../../../protocols/web/shared/words";
import { countriesOf, countryName, hasRegions, linesIn, postalLabel, regionLabel, writesRegionCodes } from "./countries";

type Part = keyof Address.Address;

export const noAddress: Address.Address = { name: "", company: "", line1: "", line2: "", city: "", region: "", postalCode: "", country: "", phone: "" };

/** Label, what a browser fills it with, and the most that the node takes. */
const partsIn = (country: string): Partial<Record<Part, [string, string, number]>> => ({
  name: [t("Full name"), "name", 100],
  company: [t("Company (optional)"), "organization", 100],
  line1: [t("Street and number"), "address-line1", 150],
  line2: [t("Flat, floor (optional)"), "address-line2", 150],
  city: [t("City"), "address-level2", 100],
  region: [regionLabel(country), "address-level1", 60],
  postalCode: [postalLabel(country), "postal-code", 20],
});

interface AddressFieldsProps {
  /** As the checkout calls it. */
  name: "shipTo" | "billTo";
  value: Address.Address;
  /** Whose countries are offered; without any, all. */
  terms?: Shop.Terms | undefined;
  /** The field that the node has refused, as "checkout.shipTo.city". */
  wrong: string | undefined;
  onChange: (value: Address.Address) => void;
}

/** The smallest regions of the country, by name. `closed`: the tax depends on them, and every rate names a listed region. */
function useRegions(country: string, terms: Shop.Terms | undefined): { needed: boolean; closed: boolean; options: { value: string; name: string }[] } {
  const taxed = terms?.taxRates.filter((rate) => rate.country === country && rate.region) ?? [], needed = hasRegions(country) || taxed.length > 0;
  const all = useAnswer(async (signal) => (needed ? node.query("CountryRegions", { country }, { signal }) : { ok: true as const, value: { items: [] } }), [country, needed]).value?.items ?? [];
  const smallest = all.filter((region) => !all.some((other) => other.parent === region.code));
  const options = smallest.map(({ code, name }) => ({ name, value: writesRegionCodes(country) || smallest.some((other) => other.name === name && other.code !== code) ? code : name }));
  const closed = taxed.length > 0 && taxed.every((rate) => all.some((region) => region.code === rate.region));
  return { needed, closed, options: options.sort((left, right) => left.name.localeCompare(right.name, locale.value)) };
}

export function AddressFields({ name, value, terms, wrong, onChange }: AddressFieldsProps): JSX.Element {
  const { country } = value, countries = useMemo(() => countriesOf(terms), [terms, locale.value]), parts = partsIn(country);
  const section = name === "shipTo" ? "shipping" : "billing", regions = useRegions(country, terms), listId = useId();
  const field = (part: Part) => {
    const [label, fills, maxLength] = parts[part]!, required = part === "name" || part === "line1" || part === "region";
    const common = { name: `${name}.${part}`, value: value[part], required, autocomplete: `${section} ${fills}` };
    const enter = (text: string) => onChange({ ...value, [part]: text });
    return (
      <Field key={part} label={label} wrong={wrong?.endsWith(`${name}.${part}`) ? t("Please check this for {country}.", { country: countryName(country) }) : undefined}>
        {part === "region" && regions.closed
          ? (
            <select {...common} onChange={(event) => enter(event.currentTarget.value)}>
              <option value="">{t("Please choose")}</option>
              {regions.options.map((region) => <option key={region.value} value={region.value}>{region.name}</option>)}
            </select>
          )
          : <input {...common} maxLength={maxLength} list={part === "region" ? listId : undefined} onInput={(event) => enter(event.currentTarget.value)} />}
      </Field>
    );
  };
  const move = (to: string) => onChange({ ...value, country: to, region: to === country ? value.region : "" });
  return (
    <div class="address">
      <Field label={t("Country")}>
        <select name={`${name}.country`} value={country} autocomplete={`${section} country`} onChange={(event) => move(event.currentTarget.value)}>
          {countries.map((one) => <option key={one.code} value={one.code}>{one.name}</option>)}
        </select>
      </Field>
      {linesIn(country, regions.needed).map((line) => <div key={line.length > 1 ? "place" : line[0]} class={line.length > 1 ? "place" : undefined}>{line.map(field)}</div>)}
      <datalist id={listId}>{regions.options.map((region) => <option key={region.value} value={region.value}>{region.name}</option>)}</datalist>
    </div>
  );
}

/** His browser's country if the shop ships there, else the shop's own. */
export function likelyCountry(terms: Shop.Terms | undefined): string {
  const offered = countriesOf(terms).map((one) => one.code);
  return [new Intl.Locale(navigator.language).maximize().region, terms?.seller.country].find((one) => one && offered.includes(one)) ?? offered[0]!;
}
