/**
 * Runs `action` at once up to `burst` times, and then once per interval; each idle interval restores one run of the burst.
 * A call that has to wait is not lost, and the calls that wait together cause one run.
 */
export function throttled(action: () => unknown, intervalMs: number, burst = 1): () => void {
  let used = 0, requested = false;
  function restore(): void {
    if (--used > 0) setTimeout(restore, intervalMs);
    if (requested) run();
  }
  function run(): void {
    requested = used >= burst;
    if (requested) return;
    if (used++ === 0) setTimeout(restore, intervalMs);
    action();
  }
  return run;
}

const queuedKeysMax = 1000;

/** Runs `action` for each queued key at the rate of `throttled`, newest first. A key that is still waiting is not queued twice. */
export function throttledQueue(action: (key: string) => unknown, intervalMs: number, burst: number): (key: string) => void {
  let keys: string[] = [];
  const next = throttled(() => {
    action(keys.pop()!);
    if (keys.length) next();
  }, intervalMs, burst);
  return (key) => {
    keys = [...keys.filter((other) => other !== key), key].slice(-queuedKeysMax);
    next();
  };
}
