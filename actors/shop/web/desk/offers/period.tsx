import type { JSX } from "preact";
import { Badge } from "../../../../../protocols/web/design/states";
import { moment } from "../../../../../protocols/web/shared/format";

type Period = { from?: string; until?: string };

export const isOver = ({ until }: Period): boolean => !!until && Date.parse(until) <= Date.now();
const isPlanned = ({ from }: Period): boolean => !!from && Date.parse(from) > Date.now();

/** `spent` is what to call it if nothing is left of it. */
export function Phase({ of, spent }: { of: Period; spent: string | false }): JSX.Element {
  if (isOver(of) || spent) return <Badge>{spent || "Over"}</Badge>;
  return isPlanned(of) ? <Badge tone="info">Planned</Badge> : <Badge tone="good">Running</Badge>;
}

export const periodOf = (period: Period): string =>
  [isPlanned(period) && `From ${moment(period.from!)}`, period.until && `Until ${moment(period.until)}`].filter(Boolean).join("\n") || "No end";
