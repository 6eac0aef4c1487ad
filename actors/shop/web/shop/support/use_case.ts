// Reads a support case with its conversation. The storefront and the merchant admin both use it.
import { useMemo } from "preact/hooks";
import type { Aggregates, Client, Envelope, Problem, SupportCase } from "../../../../../protocols/web/shared/client";
import { type Answer, type Outcome, useAnswer } from "../../../../../protocols/web/shared/use_answer";

type Events = Aggregates["bv_case"]["events"];
export type CaseEvent = { [Name in keyof Events]: Envelope<Name, Events[Name]> }[keyof Events];

export interface CaseHistory {
  state: SupportCase.State;
  events: readonly CaseEvent[];
}

const eventsPerRequest = 1000;

/** `again` fetches only the events that are new. */
export function useCase(client: Client, id: string): Answer<CaseHistory> {
  const entity = `bv_case/${id}` as const;
  // By ID, because the history can be ahead of the state's version, and those events are then read twice.
  const known = useMemo(() => ({ version: 0, events: new Map<string, CaseEvent>() }), [id]);
  return useAnswer(async (signal): Promise<Outcome<CaseHistory>> => {
    const state = await client.state(entity, { signal });
    if (!state.ok) return state;
    try {
      if (state.version > known.version)
        for await (const event of client.history(entity, { after: known.version, limit: eventsPerRequest, signal })) known.events.set(event.eventId, event);
    } catch (fault) {
      const { problem } = fault as { problem?: Problem<unknown> };
      if (!problem) throw fault;
      return problem;
    }
    known.version = state.version;
    return { ok: true, value: { state: state.value, events: [...known.events.values()] } };
  }, [id]);
}
