import { useCallback, useEffect, useRef, useState } from "preact/hooks";
import type { Problem } from "./client";

export type Outcome<Value> = { ok: true; value: Value } | Problem<unknown>;

export interface Answer<Value> {
  value: Value | undefined;
  problem: Problem<unknown> | undefined;
  /** Asks again; what is known stays meanwhile. However often it is called, one question is under way and one waits. */
  again: () => void;
}

/** Asks when the view appears and whenever `about` changes. With `keep` the answer about what was before stays until then. */
export function useAnswer<Value>(ask: (signal: AbortSignal) => Promise<Outcome<Value>>, about: readonly unknown[], keep = false): Answer<Value> {
  const subject = JSON.stringify(about);
  const [known, setKnown] = useState<{ subject: string; value?: Value | undefined; problem?: Problem<unknown> }>({ subject });
  const askAgain = useRef<() => void>();

  useEffect(() => {
    const view = new AbortController();
    let underWay = false, wanted = false;
    const run = async (): Promise<void> => {
      wanted = true;
      if (underWay) return;
      for (underWay = true; wanted && !view.signal.aborted; ) {
        wanted = false;
        const told = await ask(view.signal).catch((fault: unknown) => { if (!view.signal.aborted) throw fault; });
        if (!told || view.signal.aborted) return;
        // What is gone or forbidden by now is not shown any longer; what could not be fetched is.
        const passes = !told.ok && (told.status === 0 || told.status >= 429);
        setKnown((before) => told.ok ? { subject, value: told.value } : { subject, problem: told, value: passes && before.subject === subject ? before.value : undefined });
      }
      underWay = false;
    };
    askAgain.current = () => void run();
    void run();
    addEventListener("online", () => void run(), { signal: view.signal });
    return () => view.abort();
  }, [subject]);

  const again = useCallback(() => askAgain.current?.(), []), current = known.subject === subject;
  return { value: current || keep ? known.value : undefined, problem: current ? known.problem : undefined, again };
}

export interface Act {
  busy: boolean;
  problem: Problem<unknown> | undefined;
  /** Gives the value if it went well. Does nothing while one is under way: a double click is one click. */
  run: <Value>(send: () => Promise<Outcome<Value>>) => Promise<Value | undefined>;
}

/** What a button or a form knows of its command. */
export function useAct(): Act {
  const [state, setState] = useState<Omit<Act, "run">>({ busy: false, problem: undefined }), underWay = useRef(false);
  async function run<Value>(send: () => Promise<Outcome<Value>>): Promise<Value | undefined> {
    if (underWay.current) return undefined;
    underWay.current = true;
    setState({ busy: true, problem: undefined });
    let told: Outcome<Value> | undefined;
    try {
      told = await send();
    } finally {
      underWay.current = false;
      setState({ busy: false, problem: told?.ok ? undefined : told });
    }
    return told.ok ? told.value : undefined;
  }
  return { ...state, run };
}
