// The list of sagas does not say which of them fail and try again. Each is asked once; from then on its events tell.
import type { Saga } from "../../shared/client";
import { node } from "../../shared/node";
import type { Outcome } from "../../shared/use_answer";
import type { Heard } from "../../shared/use_events";
import { eventName } from "../contracts/contracts";

const knownMax = 10_000;
const beside = new Set(["signalled", "joined", "member_ended", "followers_informed"]);

export type Retry = Pick<Saga.Step, "failedAttempts" | "retryAt" | "fault">;

export const isOpen = (saga: { status: Saga.State["status"] }): boolean => saga.status === "running" || saga.status === "compensating";

export function retryOf(saga: Saga.State): Retry | undefined {
  const step = saga.steps[saga.current];
  return isOpen(saga) && step?.failedAttempts && step.retryAt ? step : undefined;
}

/** True for as long as it hears all events of sagas. */
export class Retries {
  readonly #known = new Map<string, Retry | undefined>();

  knows(id: string): boolean {
    return this.#known.has(id);
  }

  of(id: string): Retry | undefined {
    return this.#known.get(id);
  }

  hear({ eventType, partitionKey, payload }: Heard): void {
    const name = eventName(eventType);
    if (!beside.has(name)) this.#note(partitionKey.slice("saga/".length), name === "attempt_failed" ? (payload as Saga.AttemptFailed) : undefined);
  }

  /** Asks those of which nothing is known, one after the other. */
  async learn(ids: readonly string[], signal: AbortSignal): Promise<Outcome<true>> {
    for (const id of ids) {
      if (this.knows(id)) continue;
      const told = await node.state(`saga/${id}`, { signal });
      if (!told.ok) return told;
      // An event that has come meanwhile may be newer; if it is older, more follow.
      if (!this.knows(id)) this.#note(id, retryOf(told.value));
    }
    return { ok: true, value: true };
  }

  #note(id: string, retry: Retry | undefined): void {
    this.#known.delete(id);
    this.#known.set(id, retry);
    if (this.#known.size > knownMax) this.#known.delete(this.#known.keys().next().value!);
  }
}
