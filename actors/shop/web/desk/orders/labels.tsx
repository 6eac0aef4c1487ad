import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Badge } from "../../../../../protocols/web/design/states";
import type { Address, Order } from "../../../../../protocols/web/shared/client";
import { orderNumber, orderStanding, type Standing } from "../../shared/order_status";
import { locale } from "../../../../../protocols/web/shared/words";
import { addressOf } from "../parts/address_of";

export const OrderLink = ({ of }: { of: { id: string; number: string } }): JSX.Element => <Link class="order-number" href={addressOf("orders", of.id)}>{orderNumber(of)}</Link>;

export const StandingBadge = ({ words, tone }: Standing): JSX.Element => <Badge tone={tone}>{words}</Badge>;
export const OrderStatus = ({ of }: { of: Pick<Order.State, "status" | "request"> }): JSX.Element => <StandingBadge {...orderStanding(of)} />;

export const countryName = (code: string): string => (code && new Intl.DisplayNames(locale.value, { type: "region" }).of(code.toUpperCase())) ?? code;

/** In the order of the destination's postal service, as on the invoice (actors/shop/commerce/rules/address.cpp). */
function labelLines({ name, company, line1, line2, city, region, postalCode, country }: Address.Address): string[] {
  const isIn = (countries: string): boolean => countries.split(" ").includes(country), joined = (...parts: string[]): string => parts.filter(Boolean).join(" ");
  if (isIn("CN JP KR TW")) return [postalCode, joined(region, city), line1, line2, company, name];
  const place = isIn("GB HK IE ZA") ? [city, region, postalCode] : [isIn("AU BR CA IN NZ SG US") ? joined(city, region, postalCode) : joined(postalCode, city, region)];
  return [name, company, line1, line2, ...place];
}

export const Postal = ({ to }: { to: Address.Address }): JSX.Element => (
  <p class="lines">{[...labelLines(to), countryName(to.country), to.phone].filter(Boolean).join("\n")}</p>
);
