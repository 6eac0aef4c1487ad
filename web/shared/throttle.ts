/** Runs `action` at once, and then at most once per interval. A call during the interval is not lost: it runs at its end. */
export function throttled(action: () => unknown, intervalMs: number): () => void {
  let waiting = false, requested = false;
  return function run(): void {
    requested = waiting;
    if (waiting) return;
    waiting = true;
    setTimeout(() => {
      waiting = false;
      if (requested) run();
    }, intervalMs);
    action();
  };
}
