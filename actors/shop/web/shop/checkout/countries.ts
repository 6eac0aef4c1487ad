// How the world writes addresses. The node checks them (actors/shop/commerce/rules/address.cpp); this only asks in the order and the words that people know.
import type { Address, Shop } from "../../../../../protocols/web/shared/client";
import { locale, t } from "../../../../../protocols/web/shared/words";

type Part = keyof Address.Address;

const among = (codes: string, country: string): boolean => codes.split(" ").includes(country);

/** Regions that `Intl` has a name for, and that are no countries of ISO 3166. */
const noCountries = "AC CP CQ DG EA EU EZ IC QO TA UN XA XB XK ZZ";

export const countryName = (code: string): string => new Intl.DisplayNames(locale.value, { type: "region" }).of(code) ?? code;

function allCountries(): string[] {
  const letters = Array.from("ABCDEFGHIJKLMNOPQRSTUVWXYZ"), names = new Intl.DisplayNames("en", { type: "region", fallback: "none" });
  const isCountry = (code: string) => names.of(code) && new Intl.Locale(`und-${code}`).region === code && !among(noCountries, code);
  return letters.flatMap((first) => letters.map((second) => first + second)).filter(isCountry);
}

/** Where the shop ships to, by name; without terms, everywhere. */
export function countriesOf(terms: Shop.Terms | undefined): { code: string; name: string }[] {
  const rates = terms?.shipping.flatMap((one) => one.rates) ?? [], names = new Intl.DisplayNames(locale.value, { type: "region" });
  const codes = rates.length > 0 && rates.every((one) => one.countries.length > 0) ? [...new Set(rates.flatMap((one) => one.countries))] : allCountries();
  return codes.map((code) => ({ code, name: names.of(code) ?? code })).sort((one, other) => one.name.localeCompare(other.name, locale.value));
}

export const hasRegions = (country: string): boolean => among("AU BR CA CN IN JP MX US", country);

/** The parts of each line, from the top. */
export function linesIn(country: string, withRegion: boolean): Part[][] {
  const region: Part[] = withRegion ? ["region"] : [], street: Part[][] = [["name"], ["company"], ["line1"], ["line2"]];
  if (among("CN JP KR TW", country)) return [["postalCode"], [...region, "city"], ["line1"], ["line2"], ["company"], ["name"]];
  return [...street, among("AU BR CA GB HK IE IN NZ SG US ZA", country) ? ["city", ...region, "postalCode"] : ["postalCode", "city", ...region]];
}

export const regionLabel = (country: string): string => (country === "JP" ? t("Prefecture") : among("CA CN", country) ? t("Province") : hasRegions(country) ? t("State") : t("Region"));
/** In these countries a label has the region's code, elsewhere its name. */
export const writesRegionCodes = (country: string): boolean => among("AU BR CA US", country);
export const postalLabel = (country: string): string => (country === "US" ? t("ZIP code") : t("Postal code"));
