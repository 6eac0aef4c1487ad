// The one client of a page. client.ts is written by the build, as by `bv client ts`.
import { signal } from "@preact/signals";
import { connect } from "./client";
import { me, start } from "./who";

/** A node that restarts, or a new leader, is no news: only a longer silence is. */
const silentForMs = 3000;

/** Whether the node answers, as far as is known. */
export const reachable = signal(navigator.onLine);
addEventListener("online", () => (reachable.value = true));
addEventListener("offline", () => (reachable.value = false));

let doubt: ReturnType<typeof setTimeout> | undefined;

/** `fetch` as the visitor, for what the client has no word for. */
export async function request(url: string, how: RequestInit = {}): Promise<Response> {
  const headers = new Headers(how.headers);
  if (start.believesNames) headers.set("X-User-Id", me);
  // A stream never ends: at the usual priority, tools that wait for a page to have loaded would wait for it.
  const priority = url.includes("/api/events/stream") ? "low" : "auto";
  try {
    const answer = await fetch(url, { ...how, headers, priority });
    clearTimeout(doubt);
    doubt = undefined;
    reachable.value = navigator.onLine;
    return answer;
  } catch (fault) {
    if (!how.signal?.aborted) doubt ??= setTimeout(() => (reachable.value = false), silentForMs);
    throw fault;
  }
}

export const node = connect({ fetch: request });
