// Mistakes that do not reach the SDK as an exception
//
// Each call from the node runs in a scope, which its promises and timers inherit. An error that escapes from one of them
// fails that call. Without the scope it would end the process, and with it the calls of all other entities and runs.

interface Scope {
  /** The first result of `reject` or `run.continueWith`, with which the function must end. */
  ending?: { kind: "rejected" | "continued"; source: string };
  /** The target of a call that was awaited without `run.call`. */
  awaitedCall?: string;
  escapedError?: string;
  /** Of a code step, which outlasts the call that starts it. */
  onEscapedError?: (description: string) => void;
  hasResponded?: boolean;
  /** Only while a saga's function runs. */
  replay?: Replay | undefined;
}

const scopes = new AsyncLocalStorage<Scope>();

function expectEnding(kind: "rejected" | "continued", callee: Callee): void {
  const scope = scopes.getStore();
  if (scope) scope.ending ??= { kind, source: callerOf(callee) };
}

/** Describes a forgotten `return`. `result`: how the function has ended, if it has. */
function forgottenEnding(result: Json | undefined): string | undefined {
  const ending = scopes.getStore()?.ending;
  if (!ending || (result && ending.kind in result)) return undefined;
  const name = ending.kind === "rejected" ? "reject" : "run.continueWith";
  return `${ending.source}: the function went on after ${name}(); write \`return ${name}(…)\` as its last action`;
}

let catchesEscapedErrors = false;

function catchEscapedErrors(): void {
  if (catchesEscapedErrors) return;
  catchesEscapedErrors = true;
  for (const event of ["unhandledRejection", "uncaughtException"])
    process.on(event, (error: unknown) => {
      const scope = scopes.getStore();
      if (scope && !scope.hasResponded) {
        scope.escapedError ??= `${describeError(error)} (in a promise or callback that nothing awaits)`;
        scope.onEscapedError?.(scope.escapedError);
      } else if (scope) {
        console.error(`An error occurred after its call had ended: ${describeError(error)}`);
      } else if (process.listenerCount(event) === 1) {
        // It comes from the rest of the program, so do what Node does without a listener.
        console.error(error);
        process.exit(1);
      }
    });
}

/** The result of `work`, and the first error that has escaped from it. */
async function inScope<Result>(work: () => Promise<Result>): Promise<[Result, string | undefined]> {
  const scope: Scope = {};
  const result = await scopes.run(scope, work);
  // Node reports an unhandled rejection only after all promise reactions have run.
  await new Promise((resolve) => setImmediate(resolve));
  scope.hasResponded = true;
  return [result, scope.escapedError];
}
