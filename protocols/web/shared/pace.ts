// How often the console asks: never for a page that nobody looks at, and within a principal's 100 reads a minute.
import { useEffect, useRef } from "preact/hooks";
import { type Answer, type Outcome, useAnswer } from "../shared/use_answer";
import { visible } from "../shared/use_events";
import { start } from "../shared/who";

export const pollMs = start.believesNames ? 2000 : 5000;
const afterEventMs = start.believesNames ? 300 : 4000;

/** For what no event tells of. Who has been refused is not asked about again: each refusal is an entry of the audit trail. */
export function usePolled<Value>(ask: (signal: AbortSignal) => Promise<Outcome<Value>>): Answer<Value> {
  const answer = useAnswer(ask, []), rested = useRef(false);
  const wanted = visible.value && answer.problem?.status !== 401 && answer.problem?.status !== 403;
  useEffect(() => {
    if (wanted && rested.current) answer.again();
    rested.current = !wanted;
    const timer = wanted ? setInterval(answer.again, pollMs) : undefined;
    return () => clearInterval(timer);
  }, [wanted]);
  return answer;
}

/** `again` at once, and then at a pace for as long as there is more. */
export function usePaced(again: () => void): () => void {
  const { current: pace } = useRef<{ timer?: ReturnType<typeof setTimeout> | undefined; more?: boolean }>({});
  useEffect(() => () => clearTimeout(pace.timer), []);
  return function paced() {
    pace.more = pace.timer !== undefined;
    if (pace.more || !visible.peek()) return;
    again();
    pace.timer = setTimeout(() => {
      pace.timer = undefined;
      if (pace.more) paced();
    }, afterEventMs);
  };
}
