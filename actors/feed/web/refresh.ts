import { useEffect, useRef } from "preact/hooks";
import { visible } from "../../../protocols/web/shared/use_events";

const refreshIntervalMs = 20_000;

/** For likes, comments and reports, which have no events for their readers. Refreshes while the page is visible, and when it becomes so. */
export function useRefresh(refresh: () => void): void {
  const latest = useRef(refresh), wasHidden = useRef(false);
  latest.current = refresh;
  useEffect(() => {
    if (visible.value && wasHidden.current) latest.current();
    wasHidden.current = !visible.value;
    const timer = visible.value ? setInterval(() => latest.current(), refreshIntervalMs) : undefined;
    return () => clearInterval(timer);
  }, [visible.value]);
}
