import type { JSX } from "preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Badge, Empty, Loaded, Table, type Tone } from "../../../../../protocols/web/design/states";
import { usePolling } from "../../../../../protocols/web/shared/refresh";
import { count, moment } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may } from "../../../../../protocols/web/shared/who";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { CommandButton } from "../../../../../protocols/web/design/admin/command";
import { Whole } from "../../../../../protocols/web/design/admin/fields";
import { Card, Pager } from "../../../../../protocols/web/design/admin/lists";
import { goals, PlanFields, type Run, startRun } from "./plan";

type Arm = Run["arms"][number];

export const flask = "M9 3.5h6M10 3.5v6L5 19a1 1 0 0 0 .9 1.5h12.2A1 1 0 0 0 19 19l-5-9.5v-6M7.5 15h9";
/** Staff cannot follow other users' exposures, and a verdict comes without an event. */
const refreshMs = 10_000;

const verdicts: Record<Run["verdict"], { name: string; tone: Tone; text: (run: Run) => string }> = {
  collecting: { name: "Collecting", tone: "info", text: () => "There is no verdict before the planned size. Do not act on these rates yet." },
  waiting: { name: "Waiting", tone: "info", text: (run) => `The last participants can convert until ${moment(run.windowsEndAt!)}. The verdict follows then.` },
  stoppedEarly: { name: "No verdict", tone: "neutral", text: () => "The run was stopped before it was complete." },
  splitSkewed: { name: "No verdict", tone: "bad", text: () => "The variants cannot be compared." },
  noDifference: { name: "No difference found", tone: "neutral", text: () => "A true difference can still be anywhere in its interval." },
  different: { name: "Difference found", tone: "good", text: () => "At least one variant differs from the control." },
};

const percent = (fraction: number | null): string => `${((fraction ?? 0) * 100).toFixed(1)}%`;
const points = (fraction: number): string => `${fraction < 0 ? "−" : "+"}${Math.abs(fraction * 100).toFixed(1)}`;

function Difference({ difference }: { difference: NonNullable<Arm["difference"]> }): JSX.Element {
  const estimate = difference.estimate ?? 0, low = difference.low ?? 0, high = difference.high ?? 0;
  return (
    <>
      {low > 0 && <Badge tone="good">Better</Badge>}{high < 0 && <Badge tone="bad">Worse</Badge>} {points(estimate)} points
      <div class="small muted">{points(low)} to {points(high)}</div>
    </>
  );
}

function Actions({ run, onDone }: { run: Run; onDone: () => void }): JSX.Element {
  const { experiment, plan, verdict } = run;
  return (
    <div class="row">
      {plan.sharePercent < 100 && (
        <CommandButton label="Widen" of={experiment} class="small" title={`Widen ${experiment}`} says="The share is raised." onDone={onDone}
          send={(typed, how) => node.ask(`bv_experiment/${experiment}`, "widen", { sharePercent: typed.number("share") }, how)}>
          <Whole label="Share of users, %" name="share" value={100} min={plan.sharePercent} max={100} required hint="Participants keep their variants." />
        </CommandButton>
      )}
      <CommandButton label="Stop" of={experiment} class="small" title={`Stop ${experiment}?`} danger says="The experiment is stopped." onDone={onDone}
        send={(_, how) => node.ask(`bv_experiment/${experiment}`, "stop", {}, how)}>
        <p class="muted">All users get the default again.{(verdict === "collecting" || verdict === "waiting") && " The run is not complete, so it will have no verdict."}</p>
      </CommandButton>
    </div>
  );
}

function RunCard({ run, onChange }: { run: Run; onChange: () => void }): JSX.Element {
  const { plan, arms, stoppedAt } = run, verdict = verdicts[run.verdict], title = `${run.experiment}, run ${run.number}`;
  const participants = arms.reduce((sum, arm) => sum + arm.participants, 0);
  return (
    <Card title={title} acts={!stoppedAt && may("bv_experiment:write") && <Actions run={run} onDone={onChange} />}>
      <p><Badge tone={verdict.tone}>{verdict.name}</Badge> {verdict.text(run)}</p>
      {run.skewed && <p class="notice bad">The variants’ sizes do not match the plan. Exposures are probably lost in one of them.</p>}
      <dl class="facts">
        <dt>Goal</dt><dd>{goals[plan.goal]}</dd>
        <dt>Participants</dt><dd>{count(participants)} of {count(plan.size)}, from {plan.sharePercent}% of users</dd>
        <dt>Period</dt><dd>{stoppedAt ? `${moment(run.startedAt!)} to ${moment(stoppedAt)}` : `Running since ${moment(run.startedAt!)}`}</dd>
      </dl>
      <Table label={`Results of ${title}`}>
        <thead><tr><th>Variant</th><th class="number">Converted</th><th class="number">Rate, 95% interval</th><th class="number">Against the control</th></tr></thead>
        <tbody>
          {arms.map((arm) => (
            <tr key={arm.variant}>
              <th scope="row">{arm.variant}</th>
              <td class="number">{count(arm.conversions)} of {count(arm.participants)}</td>
              <td class="number">{arm.participants ? <>{percent(arm.rate.estimate)}<div class="small muted">{percent(arm.rate.low)} to {percent(arm.rate.high)}</div></> : "–"}</td>
              <td class="number">{arm.difference ? <Difference difference={arm.difference} /> : "–"}</td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

export function Experiments(): JSX.Element {
  const cursor = useQuery().get("cursor") || undefined;
  const runs = useAnswer((signal) => node.query("ListBvExperiments", { cursor }, { signal }), [cursor]);
  usePolling(runs, refreshMs);
  const start = may("bv_experiment:write") && (
    <CommandButton label="New experiment" class="primary" title="Start an experiment" verb="Start" says="The experiment is running." send={startRun} onDone={runs.again}><PlanFields /></CommandButton>
  );
  return (
    <Page title="Experiments" about="Show variants of a feature to different users, and compare how many reach a goal." acts={start}>
      <Loaded from={runs}>
        {(page) => (
          <div class="stack">
            {page.items.map((run) => <RunCard key={`${run.experiment}/${run.number}`} run={run} onChange={runs.again} />)}
            {!page.items.length && <div class="card"><Empty icon={flask}><p>No experiment has been started.</p></Empty></div>}
            <Pager next={page.nextCursor} />
          </div>
        )}
      </Loaded>
    </Page>
  );
}
