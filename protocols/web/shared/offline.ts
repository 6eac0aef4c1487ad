// Lets an application open without a network; worker.ts says what is kept.
import { reachable } from "./node";
import { start } from "./who";

const probeEveryMs = 5000, probePatienceMs = 3000;

/** The page has come from the worker's cache. That one is nobody's: unless names are believed, it is not known who looks at it. */
export const kept = document.getElementById("bv-start")!.hasAttribute("data-kept");

async function reloadIfAnswered(): Promise<void> {
  if (document.hidden) return;
  const answer = await fetch(location.href, { signal: AbortSignal.timeout(probePatienceMs) }).catch(() => undefined);
  if (answer?.ok) location.reload();
}

/** Once, in an application's main.tsx. */
export function workOffline(): void {
  // Only https and this machine have workers; without one the application works, and needs the network.
  const register = () => navigator.serviceWorker?.register("/worker.js", { scope: `/${location.pathname.split("/")[1]}` }).catch(() => undefined);
  // It fetches all views, which shall not hold up the first.
  if (document.readyState === "complete") void register();
  else addEventListener("load", () => void register());

  // The browser brings a page back as it was left, also when its visitor has logged out since.
  addEventListener("pageshow", (event) => event.persisted && location.reload());

  if (!kept || start.believesNames) return;
  reachable.value = false;
  addEventListener("online", () => void reloadIfAnswered());
  setInterval(() => void reloadIfAnswered(), probeEveryMs);
}
