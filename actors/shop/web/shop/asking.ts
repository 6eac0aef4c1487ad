// How the shop's views reach the node.
import { signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { type Client, connect } from "../../../../protocols/web/shared/client";
import { node, request } from "../../../../protocols/web/shared/node";
import { type Heard, useEvents } from "../../../../protocols/web/shared/use_events";

const once = connect({ fetch: request, retryForMs: 0 });

/** Without a network it asks once, which the worker may answer: nobody shall wait for retries that can't succeed. */
export const reader = (): Client => (navigator.onLine ? node : once);

/** A page has one stream. It follows the cart unless a view has taken it. */
export const streamTaken = signal(false);

/** As `useEvents`, for one entity, in the place of the cart. */
export function useEntityEvents(entity: string | undefined, hear: (event?: Heard) => void): void {
  useLayoutEffect(() => {
    if (!entity) return undefined;
    streamTaken.value = true;
    return () => void (streamTaken.value = false);
  }, [entity]);
  useEvents(entity ? { entity } : undefined, hear);
}
