// The objectives of sli-targets.yaml, evaluated on the text of /metrics.

/** The series of a counter, or those whose `label` has one of `values`. */
export interface Selector {
  metric: string;
  label: string | undefined;
  values: string[];
}

export interface Objective {
  name: string;
  description: string;
  /** The share of events that must be good. */
  target: number;
  total: Selector;
  /** Selects the good events if `countsGood`, otherwise the bad ones. */
  part: Selector;
  countsGood: boolean;
}

export interface Counts {
  total: number;
  bad: number;
}

const objectivesMax = 100;

function parseSelector(text: string, where: string): Selector {
  const [, metric, label, operator, value = ""] = /^(\w+)(?:\{(\w+)(=~?)"([^"\\]*)"\})?$/.exec(text) ?? [];
  if (!metric || (operator === "=~" && /[^\w|-]/.test(value)))
    throw new Error(`${where} must be a metric name, optionally with {label="a"} or {label=~"a|b"}`);
  return { metric, label, values: operator === "=~" ? value.split("|") : [value] };
}

function parseScalar(text: string): string {
  const quoted = /^(["'])(.*?)\1\s*(?:\s#.*)?$/.exec(text);
  if (!quoted) return text.replace(/(^|\s+)#.*/, "").trim();
  return quoted[1] === "'" ? quoted[2]!.replaceAll("''", "'") : quoted[2]!.replaceAll(String.raw`\"`, '"');
}

function objectiveOf(fields: Map<string, string>, line: number): Objective {
  const name = fields.get("name"), target = Number(fields.get("target")), countsGood = fields.has("good"), partKey = countsGood ? "good" : "bad";
  if (!name) throw new Error(`line ${line}: the objective has no name`);
  if (!(target > 0 && target < 1)) throw new Error(`line ${line}: target must be above 0 and below 1, such as 0.99`);
  if (countsGood === fields.has("bad")) throw new Error(`line ${line}: the objective must have either good or bad`);
  const selector = (key: string): Selector => parseSelector(fields.get(key) ?? "", `line ${line}: ${key}`);
  return { name, description: fields.get("description") ?? "", target, total: selector("total"), part: selector(partKey), countsGood };
}

/** Reads the list `objectives`, in block style with one line per value. Throws an Error that names the line. */
export function parseObjectives(yaml: string): Objective[] {
  const entries: { line: number; fields: Map<string, string> }[] = [];
  let inList = false;
  for (const [index, line] of yaml.replace(/^\uFEFF/, "").split(/\r?\n/).entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    if (/^\w/.test(line)) {
      inList = /^objectives:\s*(#.*)?$/.test(line);
    } else if (inList) {
      const [, dash, key, value = ""] = /^\s*(- +)?(\w+):(?:\s+(.*))?$/.exec(line) ?? [];
      if (dash) entries.push({ line: index + 1, fields: new Map() });
      if (!key || entries.length === 0) throw new Error(`line ${index + 1}: expected "- key: value" or "key: value"`);
      entries.at(-1)!.fields.set(key, parseScalar(value));
    }
  }
  if (entries.length === 0 || entries.length > objectivesMax) throw new Error(`the file must list 1 to ${objectivesMax} objectives`);
  return entries.map(({ fields, line }) => objectiveOf(fields, line));
}

/** Undefined if no series matches. */
function sumOf({ metric, label, values }: Selector, metrics: string): number | undefined {
  let sum: number | undefined;
  for (const [, labels = "", value] of metrics.matchAll(new RegExp(`^${metric}(?:\\{(.*)\\})? (\\S+)$`, "gm"))) {
    const pairs = [...labels.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)];
    if (!label || pairs.some(([, name, text = ""]) => name === label && values.includes(text))) sum = (sum ?? 0) + Number(value);
  }
  return sum;
}

/** Undefined if the node does not report the series. A counter of failures may be absent until the first failure. */
export function countsOf({ total, part, countsGood }: Objective, metrics: string): Counts | undefined {
  const all = sumOf(total, metrics), selected = sumOf(part, metrics) ?? (countsGood ? undefined : 0);
  if (all === undefined || selected === undefined) return undefined;
  // The counters of one response are not read at the same instant.
  return { total: all, bad: Math.min(all, Math.max(0, countsGood ? all - selected : selected)) };
}

/** The share of bad events, as a multiple of the permitted share. 1 minus this is the remaining budget. */
export const burnRate = (target: number, { total, bad }: Counts): number => (total > 0 ? Math.max(0, bad) / total / (1 - target) : 0);
