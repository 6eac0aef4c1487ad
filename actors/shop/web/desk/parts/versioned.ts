import { useRef } from "preact/hooks";
import type { Problem } from "../../../../../protocols/web/shared/client";
import { type Answer, type Outcome, useAnswer } from "../../../../../protocols/web/shared/use_answer";

interface Versioned<State> {
  answer: Answer<State>;
  /** `send` has to hand on what it is given. */
  change: (send: (same: { ifVersion: number }) => Promise<Outcome<{ version: number }>>) => Promise<Outcome<unknown>>;
}

/** For a form that sends all of an entity: it must not undo what a colleague has changed since it was filled in. */
export function useVersioned<State>(ask: (signal: AbortSignal) => Promise<{ ok: true; value: State; version: number } | Problem<unknown>>, entity: string): Versioned<State> {
  const filledFrom = useRef<{ entity: string; version: number }>();
  const answer = useAnswer(async (signal) => {
    const told = await ask(signal);
    if (told.ok && filledFrom.current?.entity !== entity) filledFrom.current = { entity, version: told.version };
    return told;
  }, [entity]);
  const change: Versioned<State>["change"] = async (send) => {
    const told = await send({ ifVersion: filledFrom.current!.version });
    if (!told.ok) return told.code === "version_mismatch" ? { ...told, detail: "somebody else has changed it meanwhile. Reload the page to see the changes" } : told;
    filledFrom.current = { entity, version: told.value.version };
    answer.again();
    return told;
  };
  return { answer, change };
}
