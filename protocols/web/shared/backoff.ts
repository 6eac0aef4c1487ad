const firstDelayMs = 1000, delayMsMax = 30_000;
/** A node that accepts a connection and then drops it has not recovered, so connecting alone does not reset the delay. */
const stableAfterMs = 60_000;

/** Reconnection delays: exponential, and random so that clients do not return at the same moment. */
export class Backoff {
  private failures = 0;
  private workingSinceMs: number | undefined;

  /** Call when the connection works. */
  working(nowMs: number): void {
    this.workingSinceMs ??= nowMs;
  }

  /** Call when it has failed. The result is never shorter than the delay that the server asked for. */
  nextDelayMs(nowMs: number, serverDelayMs = 0): number {
    if (nowMs - (this.workingSinceMs ?? nowMs) >= stableAfterMs) this.failures = 0;
    this.workingSinceMs = undefined;
    return serverDelayMs + (Math.min(delayMsMax, firstDelayMs * 2 ** this.failures++) * (1 + Math.random())) / 2;
  }
}
