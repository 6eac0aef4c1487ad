import type { JSX } from "preact";
import { Badge, type Tone } from "../../design/states";
import { locale } from "../../shared/words";

export const scheduleAddress = (id: string): string => `/console/schedules/${encodeURIComponent(id)}`;

const tones = { started: "good", skipped: "warn", missed: "warn", failed: "bad" } satisfies Record<string, Tone>;

export const OutcomeBadge = ({ outcome }: { outcome: keyof typeof tones }): JSX.Element => <Badge tone={tones[outcome]}>{outcome}</Badge>;

/** A time on the clock of the schedule's zone, or in UTC if the browser does not know that zone. */
export function ZoneTime({ at, zone }: { at: string | undefined; zone: string }): JSX.Element | null {
  if (!at) return null;
  let text = at;
  try {
    text = new Date(at).toLocaleString(locale.value, { dateStyle: "medium", timeStyle: "long", timeZone: zone || "UTC" });
  } catch (fault) {
    if (!(fault instanceof RangeError)) throw fault;
  }
  return <time dateTime={at} title={at}>{text}</time>;
}
