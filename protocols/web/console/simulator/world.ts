// What is so after a line of a run.
import type { Tone } from "../../design/states";
import type { Band, Change, Line, Run } from "./run";

/** By the line that tells it. */
const conditions = new Map<string, [name: string, tone: Tone]>([
  ["starts", ["starting", "warn"]], ["serves", ["up", "good"]], ["crashes", ["down", "bad"]], ["stopped", ["stopped", "bad"]],
  ["waits to be let in", ["waits to be let in", "neutral"]],
]);

export interface NodeAt {
  name: string;
  condition: string;
  tone: Tone;
  leads: number[];
}

export class World {
  readonly nodes: string[];
  /** Lines at which a fault strikes or ends, or an invariant is broken. */
  readonly landmarks: number[];
  readonly breaches: number[];
  readonly #turns: number[];
  readonly #histories = new Map<string, Change[]>();

  constructor(readonly run: Run) {
    const linesWhere = (isSo: (line: Line) => boolean) => run.lines.flatMap((line, at) => (isSo(line) ? [at] : []));
    this.#turns = linesWhere(({ kind, what }) => (kind === "node" || kind === "fault") && conditions.has(what));
    this.nodes = [...new Set(this.#turns.map((at) => run.lines[at]!.place))].sort();
    this.landmarks = linesWhere(({ kind }) => kind === "fault" || kind === "check");
    this.breaches = linesWhere(({ kind }) => kind === "check");
    for (const change of run.changes) if (!this.#histories.get(change[1])?.push(change)) this.#histories.set(change[1], [change]);
  }

  nodesAt(at: number): NodeAt[] {
    const { lines, leads } = this.run;
    return this.nodes.map((name) => {
      const turn = this.#turns.findLast((one) => one <= at && lines[one]!.place === name);
      const [condition, tone] = conditions.get(lines[turn ?? -1]?.what ?? "") ?? ["not started", "neutral"];
      // What it has led before it last started is over, also if nobody has looked since.
      const began = this.#turns.findLast((one) => one <= at && lines[one]!.place === name && lines[one]!.what !== "serves") ?? 0;
      const led = leads.findLast(([line, node]) => line <= at && node === name);
      return { name, condition, tone, leads: led && led[0] > began ? led[2] : [] };
    });
  }

  /** Not a node's being down: that is its condition. */
  faultsAt(at: number): Band[] {
    return this.run.bands.filter(([first, last]) => first <= at && at < last && this.run.lines[first]!.kind === "fault");
  }

  /** The last change of each entity that there is by then, the latest first. */
  entitiesAt(at: number): Change[] {
    return [...this.#histories.values()].map((all) => all.findLast(([line]) => line <= at)).filter((one) => one !== undefined).sort((a, b) => b[0] - a[0]);
  }

  historyOf(entity: string): Change[] {
    return this.#histories.get(entity) ?? [];
  }
}

/** As the text of `bv sim run --timeline` has it: 02:05.000300, and 29d 00:00:14.000000. */
export function timeText(us: number): string {
  const seconds = Math.floor(Math.abs(us) / 1e6), two = (value: number) => String(Math.floor(value)).padStart(2, "0");
  const days = seconds >= 86_400 ? `${Math.floor(seconds / 86_400)}d ` : "", hours = seconds >= 3600 ? `${two((seconds / 3600) % 24)}:` : "";
  return `${us < 0 ? "-" : ""}${days}${hours}${two((seconds / 60) % 60)}:${two(seconds % 60)}.${String(Math.abs(us) % 1e6).padStart(6, "0")}`;
}
