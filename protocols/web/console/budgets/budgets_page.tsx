import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import shippedTargets from "../../../../deploy/sli-targets.yaml?raw";
import { Field } from "../../design/field";
import { Page } from "../../design/page";
import { Badge, Loaded, type Tone } from "../../design/states";
import { count } from "../../shared/format";
import type { Outcome } from "../../shared/use_answer";
import { locale } from "../../shared/words";
import { Shown } from "../contracts/shown";
import { type Metrics, readMetrics } from "../health/metrics";
import { lasting, rounded, When } from "../measures";
import { usePolled } from "../../shared/pace";
import "./budgets.css";
import { burnRate, countsOf, type Objective, parseObjectives } from "./objectives";

const recentMs = 5 * 60_000, fileBytesMax = 100_000, storageKey = "bv-console-sli-targets";
/** The page warns when less than this share of a budget remains. */
const lowBudget = 0.25;

/** The newest reading, and the oldest of the same process within `recentMs`. */
interface Readings {
  first: Metrics;
  last: Metrics;
}

const startOf = (metrics: Metrics): number => metrics.of("process_start_time_seconds");
const percent = (share: number, digits: number): string => share.toLocaleString(locale.value, { style: "percent", maximumFractionDigits: digits });

function statusOf(total: number, remaining: number, recentRate: number): [Tone, string] {
  if (total === 0) return ["neutral", "no events yet"];
  if (remaining <= 0) return ["bad", "exhausted"];
  if (recentRate > 1) return ["warn", "burning"];
  return remaining < lowBudget ? ["warn", "low"] : ["good", "within budget"];
}

function Budget({ objective, first, last }: Readings & { objective: Objective }): JSX.Element {
  const { name, description, target } = objective, counts = countsOf(objective, last.text);
  if (!counts) return <li class="card stack"><h2>{name}</h2><p class="muted">This node does not report the objective's metrics.</p></li>;
  const earlier = countsOf(objective, first.text) ?? { total: 0, bad: 0 }, recent = { total: counts.total - earlier.total, bad: counts.bad - earlier.bad };
  const remaining = 1 - burnRate(target, counts), recentRate = burnRate(target, recent), [tone, status] = statusOf(counts.total, remaining, recentRate);
  return (
    <li class="card stack">
      <div class="row apart"><h2>{name}</h2><Badge tone={tone}>{status}</Badge></div>
      {description && <p class="small muted">{description}</p>}
      <div class={`budget-bar ${tone}`} aria-hidden="true"><b style={{ width: `${100 * Math.max(0, remaining)}%` }} /></div>
      <dl class="facts small">
        <dt>Budget left</dt><dd>{percent(Math.max(0, remaining), 1)}{remaining < 0 && ` (used ${rounded(1 - remaining)}×)`}</dd>
        <dt>Target</dt><dd>{percent(target, 4)}</dd>
        {counts.total > 0 && <><dt>Achieved</dt><dd>{percent(1 - counts.bad / counts.total, 4)}</dd></>}
        <dt>Bad events</dt><dd>{count(counts.bad)} of {count(counts.total)}</dd>
        <dt>Burn rate</dt><dd>{recent.total > 0 ? `${rounded(recentRate)}× in the last ${lasting(last.at - first.at)}` : "waiting for new events"}</dd>
      </dl>
    </li>
  );
}

function storedObjectives(): Objective[] | undefined {
  try {
    return parseObjectives(localStorage.getItem(storageKey) ?? "");
  } catch {
    return undefined;
  }
}

function TargetsFile({ isCustom, onChange }: { isCustom: boolean; onChange: (objectives: Objective[] | undefined) => void }): JSX.Element {
  const [problem, setProblem] = useState("");
  async function open(input: HTMLInputElement): Promise<void> {
    const file = input.files?.[0];
    if (!file) return;
    try {
      if (file.size > fileBytesMax) throw new Error(`the file is larger than ${count(fileBytesMax)} bytes`);
      const text = await file.text(), objectives = parseObjectives(text);
      localStorage.setItem(storageKey, text);
      onChange(objectives);
      setProblem("");
    } catch (error) {
      setProblem(`${file.name}: ${(error as Error).message}`);
    }
    input.value = "";
  }
  function reset(): void {
    localStorage.removeItem(storageKey);
    onChange(undefined);
  }
  return (
    <section class="card stack">
      <Field label="Your own sli-targets.yaml" hint="The file is kept in this browser and is not uploaded.">
        <input class="file-input" type="file" accept=".yaml,.yml" onChange={(event) => void open(event.currentTarget)} />
      </Field>
      {problem && <p class="notice bad anywhere" role="alert">{problem}</p>}
      {isCustom && <p class="small">The objectives above are from your file.</p>}
      {isCustom && <div><button type="button" class="small" onClick={reset}>Use the built-in objectives</button></div>}
    </section>
  );
}

export function BudgetsPage(): JSX.Element {
  const [custom, setCustom] = useState(storedObjectives), history = useRef<Metrics[]>([]);
  const readings = usePolled(async (signal): Promise<Outcome<Readings>> => {
    const response = await readMetrics(signal);
    if (!response.ok) return response;
    const last = response.value;
    history.current = [...history.current.filter((earlier) => startOf(earlier) === startOf(last) && last.at - earlier.at <= recentMs), last];
    return { ok: true, value: { first: history.current[0]!, last } };
  });
  return (
    <Page title="Error budgets" about="Each objective permits a share of bad events. This is how much of that budget is left.">
      <Loaded from={readings}>
        {(value) => (
          <>
            <p class="notice info">
              These figures cover only this node, since it started <When at={new Date(1000 * startOf(value.last)).toISOString()} />.
              Use Prometheus for the whole cluster and the full window.
            </p>
            <ul class="plain columns budgets">
              {(custom ?? parseObjectives(shippedTargets)).map((objective, index) => <Budget key={index} objective={objective} {...value} />)}
            </ul>
            <TargetsFile isCustom={custom !== undefined} onChange={setCustom} />
            <Shown request={{ path: "/metrics" }} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
