import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { visible } from "../../../protocols/web/shared/use_events";
import { t } from "../../../protocols/web/shared/words";

const dayMs = 86_400_000;

/** The time, anew after each `everyMs` while the page is looked at. */
function useNow(everyMs: number): number {
  const [, setTicks] = useState(0);
  useEffect(() => {
    if (!visible.value) return undefined;
    const ticking = setInterval(() => setTicks((before) => before + 1), everyMs);
    return () => clearInterval(ticking);
  }, [everyMs, visible.value]);
  return Date.now();
}

/** "2 d 03:04:05" */
function clockOf(ms: number): string {
  const days = Math.floor(ms / dayMs), clock = new Date(ms).toISOString().slice(11, 19);
  return days ? t("{days} d {clock}", { days, clock }) : clock;
}

/** A timer is not read out as it changes. */
export function Countdown({ from, until }: { from: number; until: number }): JSX.Element {
  const now = useNow(1000);
  if (now >= until) return <span role="timer">{t("This sale is over")}</span>;
  return <span role="timer">{now < from ? t("Begins in") : t("Ends in")} <b>{clockOf((now < from ? from : until) - now)}</b></span>;
}
