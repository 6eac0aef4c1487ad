import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { navigate } from "wouter-preact/use-browser-location";
import "../../design/list.css";
import { Page } from "../../design/page";
import { Badge, Empty, Loaded, Table } from "../../design/states";
import { CommandButton } from "../../design/admin/command";
import { Input, When as TimeInput } from "../../design/admin/fields";
import { count } from "../../shared/format";
import { node } from "../../shared/node";
import { useIdInPath } from "../../shared/path_ids";
import { useAnswer } from "../../shared/use_answer";
import { useEvents } from "../../shared/use_events";
import { may } from "../../shared/who";
import { queryOf } from "../contracts/calls";
import { asMe, Shown } from "../contracts/shown";
import { When } from "../measures";
import { usePaced } from "../../shared/pace";
import { sagaAddress } from "../sagas/addresses";
import { OutcomeBadge, ZoneTime } from "./parts";

const useSchedule = (id: string) => useAnswer((signal) => node.state(`bv_schedule/${id}`, { signal }), [id]);
type Schedule = NonNullable<ReturnType<typeof useSchedule>["value"]>;

const overlapTexts = { skip: "Skip the time", queue: "Queue the run", allow: "Start the run anyway", replace: "Cancel the previous run" };

function Actions({ id, schedule, onDone }: { id: string; schedule: Schedule; onDone: () => void }): JSX.Element {
  const entity = `bv_schedule/${id}` as const;
  return (
    <>
      <CommandButton label="Trigger" title={`Trigger ${id}`} says="A run is requested." onDone={onDone}
        send={(typed, how) => node.ask(entity, "trigger", { scheduledAt: typed.instant("scheduledAt") }, how)}>
        <p>This requests an additional run of {schedule.settings.saga}. The overlap policy applies.</p>
        <TimeInput label="Scheduled time" name="scheduledAt" hint="The time that the run is given, in your browser's zone. Leave it empty for now." />
      </CommandButton>
      {schedule.paused ? (
        <CommandButton key="resume" label="Resume" title={`Resume ${id}`} says="The schedule is resumed." onDone={onDone} send={(_, how) => node.ask(entity, "resume", {}, how)}>
          <p>Times during the pause are not run.</p>
        </CommandButton>
      ) : (
        <CommandButton key="pause" label="Pause" title={`Pause ${id}`} says="The schedule is paused." onDone={onDone}
          send={(typed, how) => node.ask(entity, "pause", { reason: typed.text("reason") }, how)}>
          <p>Queued times are skipped. Runs that have started continue.</p>
          <Input label="Reason" name="reason" maxLength={200} />
        </CommandButton>
      )}
      {!schedule.declared && (
        <CommandButton label="Delete" title={`Delete ${id}?`} danger says="The schedule is deleted." onDone={() => navigate("/console/schedules")}
          send={(_, how) => node.ask(entity, "remove", {}, how)}>
          <p>Runs that have started continue.</p>
        </CommandButton>
      )}
    </>
  );
}

function Settings({ schedule: { settings, declared, counts } }: { schedule: Schedule }): JSX.Element {
  const missedTexts = { latest: "Run the latest missed time", skip: "Run no missed time", all: `Run up to ${settings.catchUpMax} missed times` };
  return (
    <section class="card stack">
      <h2>Settings</h2>
      <dl class="facts anywhere">
        <dt>Rule</dt><dd><code>{settings.rule}</code> in {settings.zone || "UTC"}</dd>
        <dt>Saga</dt><dd><Link href={`/console/sagas${queryOf({ definition: settings.saga })}`}>{settings.saga}</Link></dd>
        <dt>Input</dt><dd><code>{settings.input || "{}"}</code>{settings.timeField && <>, and the scheduled time in <code>{settings.timeField}</code></>}</dd>
        <dt>On overlap</dt><dd>{overlapTexts[settings.overlap]}</dd>
        <dt>After an outage</dt><dd>{missedTexts[settings.missed]}</dd>
        <dt>Source</dt><dd>{declared ? "Declared in code" : "Set by a command"}</dd>
        <dt>Totals</dt><dd>{Object.entries(counts).map(([outcome, total]) => `${count(total)} ${outcome}`).join(", ")}</dd>
      </dl>
    </section>
  );
}

function Upcoming({ schedule: { upcoming, queue, starting, settings } }: { schedule: Schedule }): JSX.Element {
  return (
    <section class="card stack">
      <h2>Next times</h2>
      <ul class="plain divided small">
        {starting && <li class="row apart"><ZoneTime at={starting.due.scheduledAt} zone={settings.zone} /><Badge tone="info">starting</Badge></li>}
        {queue[0] && <li class="row apart"><ZoneTime at={queue[0].scheduledAt} zone={settings.zone} /><Badge tone="info">{count(queue.length)} queued</Badge></li>}
        {upcoming.map(({ at }) => <li key={at} class="row apart"><ZoneTime at={at} zone={settings.zone} /><span class="muted"><When at={at} /></span></li>)}
      </ul>
    </section>
  );
}

function Recent({ schedule: { recent, settings } }: { schedule: Schedule }): JSX.Element {
  return recent.length === 0 ? <Empty>No time has been due yet.</Empty> : (
    <div class="list">
      <Table label="Recent outcomes, newest first">
        <thead><tr><th>Scheduled time</th><th>Outcome</th><th>Run or reason</th><th class="number">Recorded</th></tr></thead>
        <tbody>
          {recent.map((entry) => (
            <tr key={`${entry.scheduledAt} ${entry.trigger}`}>
              <td class="unbroken"><ZoneTime at={entry.scheduledAt} zone={settings.zone} />{entry.trigger > 0 && <span class="muted"> (manual)</span>}</td>
              <td><OutcomeBadge outcome={entry.outcome} /></td>
              <td class="prose anywhere">{entry.runId ? <Link href={sagaAddress(entry.runId)}>{entry.runId}</Link> : entry.reason}</td>
              <td class="number muted"><When at={entry.at} /></td>
            </tr>
          ))}
        </tbody>
      </Table>
    </div>
  );
}

export function SchedulePage(): JSX.Element {
  const id = useIdInPath(), answer = useSchedule(id);
  useEvents({ entity: `bv_schedule/${id}` }, usePaced(answer.again));
  const actions = answer.value && may("saga:manage") && <Actions id={id} schedule={answer.value} onDone={answer.again} />;
  return (
    <Page title={id} about={<Link href="/console/schedules">All schedules</Link>} acts={actions}>
      <Loaded from={answer}>
        {(schedule) => (
          <>
            {schedule.paused && <p class="notice warn anywhere">Paused{schedule.pauseReason && `: ${schedule.pauseReason}`}</p>}
            <Settings schedule={schedule} />
            {(schedule.upcoming.length > 0 || schedule.queue.length > 0 || schedule.starting) && <Upcoming schedule={schedule} />}
            <Recent schedule={schedule} />
          </>
        )}
      </Loaded>
      <Shown request={{ path: `/api/bv/schedules/${encodeURIComponent(id)}` }} line={asMe("schedules", "show", id)} />
    </Page>
  );
}
