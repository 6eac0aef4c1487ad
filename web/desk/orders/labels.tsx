import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Badge } from "../../design/states";
import type { Address, Order } from "../../shared/client";
import { orderNumber, orderStanding, type Standing } from "../../shared/order_status";
import { locale } from "../../shared/words";
import { addressOf } from "../parts/address";

export const OrderLink = ({ of }: { of: { id: string; number: string } }): JSX.Element => <Link class="order-number" href={addressOf("orders", of.id)}>{orderNumber(of)}</Link>;

export const StandingBadge = ({ words, tone }: Standing): JSX.Element => <Badge tone={tone}>{words}</Badge>;
export const OrderStatus = ({ of }: { of: Pick<Order.State, "status" | "request"> }): JSX.Element => <StandingBadge {...orderStanding(of)} />;

export const countryName = (code: string): string => (code && new Intl.DisplayNames(locale.value, { type: "region" }).of(code.toUpperCase())) ?? code;

export const Postal = ({ to }: { to: Address.Address }): JSX.Element => (
  <p class="lines">{[to.name, to.company, to.line1, to.line2, `${to.postalCode} ${to.city}`.trim(), to.region, countryName(to.country), to.phone].filter(Boolean).join("\n")}</p>
);
