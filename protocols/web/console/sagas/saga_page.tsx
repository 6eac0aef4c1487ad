// Reads the saga's state and the newest page of its timeline, so it opens as quickly after 20,000 events.
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Page } from "../../design/page";
import { Loaded } from "../../design/states";
import type { Saga, SagaTimeline } from "../../shared/client";
import { count } from "../../shared/format";
import { node } from "../../shared/node";
import { useIdInPath } from "../../shared/path_ids";
import { type Outcome, useAnswer } from "../../shared/use_answer";
import { useEvents } from "../../shared/use_events";
import { usePages } from "../../shared/use_pages";
import { may } from "../../shared/who";
import { sentence } from "../../shared/words";
import { entityAddress } from "../contracts/addresses";
import { asMe, Shown } from "../contracts/shown";
import { exactly, Value } from "../contracts/value";
import { counted, lasting, now, When } from "../measures";
import { usePaced } from "../../shared/pace";
import { ActDialog, commandsFor, these, verbOf, type Wish } from "./acts";
import { Attributes } from "./attributes";
import { stateOf } from "./matching";
import { isOpen, retryOf } from "./retries";
import "./sagas.css";
import { ScenarioButton } from "./scenario_button";
import { StateBadge } from "./state_badge";
import { Calls, EntityLink, parsed, Timeline, titleOf, WaitText } from "./timeline";
import { Tree } from "./tree";

type Seen = Saga.State & { events: number };

const causes = { none: "", failure: "a step has failed", deadline: "its deadline has passed", cancel: "it was cancelled" };

async function read(id: string, signal: AbortSignal): Promise<Outcome<Seen>> {
  const told = await node.state(`saga/${id}`, { signal });
  return told.ok ? { ok: true, value: { ...told.value, events: told.version } } : told;
}

/** A state has one time for each step: when it was done, or undone. A bar reaches from whatever ended before it to there. */
function Steps({ saga }: { saga: Seen }): JSX.Element {
  const start = Date.parse(saga.startedAt ?? ""), stands = isOpen(saga) || saga.status === "parked";
  const ends = saga.steps.map((step) => (step.finishedAt ? Date.parse(step.finishedAt) - start : undefined)), known = ends.filter((end) => end !== undefined);
  const whole = Math.max(1, ...known, (stands ? now.value : Date.parse(saga.endedAt ?? "")) - start || 0), share = (ms: number) => `${(100 * ms) / whole}%`;
  return (
    <ol class="plain steps">
      {saga.steps.map((step, at) => {
        const current = stands && at === saga.current, end = current ? whole : ends[at];
        const begin = Math.max(0, ...known.filter((other) => other < (end ?? 0) || (other === end && (current || ends.indexOf(other) < at))));
        const state = current ? stateOf({ ...saga, retry: retryOf(saga) }) : step.status;
        return (
          <li key={at} class={state}>
            <strong>{step.name}</strong>
            <span class="track" aria-hidden="true">{end !== undefined && <i style={{ left: share(begin), width: share(end - begin) }} />}</span>
            <span class="muted">{state}{!current && end !== undefined && ` at ${lasting(end)}`}</span>
            {step.fault && <p class="muted">{step.failedAttempts > 0 && `${counted(step.failedAttempts, "failed attempt")}, the last: `}{step.fault.message}</p>}
          </li>
        );
      })}
    </ol>
  );
}

function Facts({ id, saga }: { id: string; saga: Seen }): JSX.Element {
  return (
    <dl class="facts small">
      <dt>Definition</dt><dd>{saga.definition}, version {saga.version}</dd>
      {saga.startedAt && <><dt>Started</dt><dd>{exactly(saga.startedAt)}</dd></>}
      {saga.endedAt && <><dt>Ended</dt><dd>{exactly(saga.endedAt)}</dd></>}
      {saga.status === "running" && saga.deadlineAt && !saga.pointOfNoReturnPassed && <><dt>Deadline</dt><dd><When at={saga.deadlineAt} /></dd></>}
      {saga.pointOfNoReturnPassed && <><dt>Point of no return</dt><dd>passed</dd></>}
      {saga.cause !== "none" && <><dt>Compensated because</dt><dd>{causes[saga.cause]}</dd></>}
      {saga.owner && <><dt>Owner</dt><dd>{saga.owner}</dd></>}
      {saga.participants.length > 0 && <><dt>Participants</dt><dd>{saga.participants.map((one) => one.user).join(", ")}</dd></>}
      {saga.attributes.length > 0 && <><dt>Attributes</dt><dd><Attributes of={saga.attributes} /></dd></>}
      {saga.restarts > 0 && <><dt>Restarts</dt><dd>{count(saga.restarts)}</dd></>}
      {saga.iteration > 0 && <><dt>Iteration</dt><dd>{count(saga.iteration)}</dd></>}
      {saga.signals.length > 0 && <><dt>Unread signals</dt><dd>{saga.signals.map((one) => one.name).join(", ")}</dd></>}
      <dt>History</dt><dd><Link href={entityAddress(`saga/${id}`)}>{counted(saga.events, "event")}</Link></dd>
    </dl>
  );
}

/** `onSignal` is absent if the visitor may not send signals. */
function Waiting({ timeline: { waitingFor, current }, onSignal }: { timeline: SagaTimeline.BvSagaTimeline; onSignal: ((name: string) => void) | undefined }): JSX.Element {
  return (
    <section class="card stack waits">
      <h2>Waiting for</h2>
      <ul class="plain stack tight">
        {waitingFor.map((wait) => (
          <li key={`${wait.kind} ${wait.name}`} class="row">
            <p><WaitText wait={wait} /></p>
            {wait.kind === "signal" && onSignal && <button type="button" class="small" aria-label={`Send ${wait.name}`} onClick={() => onSignal(wait.name ?? "")}>Send</button>}
          </li>
        ))}
      </ul>
      {current && <p class="muted">Current step: <strong>{titleOf(current)}</strong>{current.number > 1 && ` · attempt ${count(current.number)}`}{current.source && ` · ${current.source}`}</p>}
      {current && <Calls attempt={current} />}
    </section>
  );
}

const Used = ({ timeline: { entities, moreEntities } }: { timeline: SagaTimeline.BvSagaTimeline }): JSX.Element => (
  <section class="card stack">
    <h2>Entities and sagas</h2>
    <ul class="plain used">
      {entities.map((entity) => <li key={entity}><EntityLink entity={entity} /></li>)}
      {moreEntities > 0 && <li class="muted">and {count(moreEntities)} more</li>}
    </ul>
  </section>
);

export function SagaPage(): JSX.Element {
  const id = useIdInPath(), entity = `saga/${id}`;
  const answer = useAnswer((signal) => read(id, signal), [id]), saga = answer.value, [wish, setWish] = useState<Wish>();
  const pages = usePages((cursor, signal) => node.query("GetBvSagaTimeline", { id, ...(cursor && { cursor }) }, { signal }), (page) => page.items, [id]);
  const timeline = pages.value?.first;
  useEvents(saga && { entity }, usePaced(() => { answer.again(); pages.again(); }));
  const standing = saga && { status: saga.status, retry: retryOf(saga) }, fault = standing?.retry?.fault ?? saga?.fault;
  const commands = commandsFor(saga?.status === "running" || saga?.status === "parked" ? saga.status : undefined)
    .filter((command) => !["cancel", "compensate"].includes(command) || !saga?.pointOfNoReturnPassed);
  const signal = (name: string): void => setWish({ command: "receive", choose: these([id]), fields: { name } });
  const awaited = timeline?.waitingFor.find((wait) => wait.kind === "signal")?.name ?? "";
  const acts = (
    <>
      {commands.map((command) => (
        <button key={command} type="button" onClick={() => (command === "receive" ? signal(awaited) : setWish({ command, choose: these([id]) }))}>{verbOf(command)}</button>
      ))}
      {saga && may("saga:read:any") && <ScenarioButton id={id} />}
    </>
  );
  return (
    <Page title={id} about={standing && <StateBadge saga={standing} />} acts={acts}>
      <Loaded from={answer}>
        {(seen) => (
          <>
            {fault && <p class={`notice anywhere ${seen.status === "parked" ? "bad" : isOpen(seen) ? "warn" : "neutral"}`}><code>{fault.code}</code> {sentence(fault.message)}</p>}
            {timeline && timeline.waitingFor.length > 0 && <Waiting timeline={timeline} onSignal={commands.includes("receive") ? signal : undefined} />}
            {seen.published && <section class="card stack anywhere"><h2>Published status</h2><Value of={parsed(seen.published)} /></section>}
            <Tree id={id} saga={seen} />
            {!seen.isWorkflow && <section class="card stack"><h2>Steps</h2><Steps saga={seen} /></section>}
            <section class="card stack"><h2>Details</h2><Facts id={id} saga={seen} /></section>
            {timeline && timeline.entities.length > 0 && <Used timeline={timeline} />}
            <section class="card stack">
              <h2>Timeline</h2>
              <Loaded from={pages}>{({ items }) => <Timeline entries={items} />}</Loaded>
              {pages.more && <div><button type="button" class="small" onClick={pages.more}>Older entries</button></div>}
            </section>
          </>
        )}
      </Loaded>
      <Shown request={{ path: `/api/bv/sagas/${encodeURIComponent(id)}/timeline` }} line={asMe("sagas", "show", id)} />
      {wish && <ActDialog wish={wish} onClose={() => setWish(undefined)} />}
    </Page>
  );
}
