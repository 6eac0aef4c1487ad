// The layout of a waterfall.

export interface Span {
  spanId: string;
  parentId?: string;
  name: string;
  kind: string;
  node: string;
  startedAt: string;
  durationUs: number;
  failed: boolean;
  entity?: string;
  user?: string;
  attributes: Record<string, string | number | bigint | boolean>;
}

export interface SpanRow {
  span: Span;
  depth: number;
  /** From the start of the earliest span. */
  offsetMs: number;
  durationMs: number;
}

/** With the fraction that a Date would cut off. */
export const millisecondsOf = (at: string): number => Date.parse(at.replace(/\.\d+/, "")) + 1000 * Number(/\.\d+/.exec(at)?.[0] ?? 0);

/** Each span is followed by its descendants. `spans` is ordered by start. One whose parent is absent has depth 0. */
export function spanRows(spans: readonly Span[]): SpanRow[] {
  const ids = new Set(spans.map((span) => span.spanId)), children = new Map<string | undefined, Span[]>();
  for (const span of spans) {
    const parent = span.parentId !== undefined && ids.has(span.parentId) ? span.parentId : undefined;
    children.set(parent, [...(children.get(parent) ?? []), span]);
  }
  const rows = new Map<string, SpanRow>(), start = spans[0] ? millisecondsOf(spans[0].startedAt) : 0;
  // A caller chooses the parent of its request, so parents can form a cycle. Such spans follow the roots.
  const stack = [...(children.get(undefined) ?? []), ...spans].map((span) => ({ span, depth: 0 })).reverse();
  for (let next = stack.pop(); next; next = stack.pop()) {
    const { span, depth } = next;
    if (rows.has(span.spanId)) continue;
    rows.set(span.spanId, { span, depth, offsetMs: millisecondsOf(span.startedAt) - start, durationMs: span.durationUs / 1000 });
    stack.push(...(children.get(span.spanId) ?? []).map((child) => ({ span: child, depth: depth + 1 })).reverse());
  }
  return [...rows.values()];
}
