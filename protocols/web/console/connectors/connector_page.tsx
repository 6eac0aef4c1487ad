import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { navigate } from "wouter-preact/use-browser-location";
import "../../design/list.css";
import { Page } from "../../design/page";
import { Empty, Loaded, Table } from "../../design/states";
import { CommandButton, mistake } from "../../design/admin/command";
import { Check, Input, When as TimeInput } from "../../design/admin/fields";
import type { Typed } from "../../design/admin/typed";
import { count } from "../../shared/format";
import { useIdInPath } from "../../shared/path_ids";
import { asMe, Shown } from "../contracts/shown";
import { counted, When } from "../measures";
import { usePolled } from "../../shared/pace";
import { type Commands, commandsOf, type Details, endpointOf, readConnector, type ReplayWindow } from "./connectors";
import { Lag, Status } from "./parts";

const shownDeadLettersMax = 100;

interface ControlProps {
  connector: Details;
  commands: Commands;
  onDone: () => void;
}

const windowOf = (typed: Typed): ReplayWindow =>
  ({ after: typed.maybe("after"), since: typed.instant("since"), before: typed.instant("before"), fromBeginning: typed.checked("fromBeginning") });

function ReplayButton({ connector: { id, replaying }, commands: { replay, send }, onDone }: ControlProps): JSX.Element {
  return replaying ? (
    <CommandButton key="cancel" label="Cancel replay" title={`Cancel the replay of ${id}`} says="The replay is cancelled." onDone={onDone} send={(_, how) => send("cancelReplay", how)}>
      <p>New events are still delivered.</p>
    </CommandButton>
  ) : (
    <CommandButton key="replay" label="Replay" title={`Replay events of ${id}`} says="The replay has started." onDone={onDone}
      send={(typed, how) => {
        const window = windowOf(typed);
        return window.after || window.since || window.fromBeginning ? replay(window, how) : mistake("enter a start time or a cursor, or replay from the beginning");
      }}>
      <p>Past events are sent again with their original IDs, alongside new ones. Times are in your browser's zone.</p>
      <div class="fields"><TimeInput label="Since" name="since" /><TimeInput label="Before" name="before" /></div>
      <Input label="After this cursor" name="after" maxLength={4096} />
      <Check label="From the beginning of the log" name="fromBeginning" />
    </CommandButton>
  );
}

function Actions(props: ControlProps): JSX.Element {
  const { connector: { id, status, incoming }, commands: { send }, onDone } = props;
  if (status === "undeclared")
    return (
      <CommandButton key="delete" label="Delete" title={`Delete ${id}?`} danger says="The connector is deleted." onDone={() => navigate("/console/connectors")} send={(_, how) => send("remove", how)}>
        <p>Its position and dead letters are deleted, and retention no longer waits for it.</p>
      </CommandButton>
    );
  return (
    <>
      {status === "paused" || status === "disabled" ? (
        <CommandButton key="resume" label="Resume" title={`Resume ${id}`} says="The connector is resumed." onDone={onDone} send={(_, how) => send("resume", how)}>
          <p>It continues from its stored position.{props.connector.problem?.code === "maker_unauthorized" && " You take the endpoint over, so check its URL first."}</p>
        </CommandButton>
      ) : (
        <CommandButton key="pause" label="Pause" title={`Pause ${id}`} says="The connector is paused." onDone={onDone} send={(_, how) => send("pause", how)}>
          <p>{incoming ? "Records wait in the broker" : "Events wait in the log"} until you resume it.</p>
        </CommandButton>
      )}
      {!incoming && <ReplayButton {...props} />}
    </>
  );
}

function Notices({ connector: { problem, status, lastLoss } }: { connector: Details }): JSX.Element {
  return (
    <>
      {problem && (
        <p class="notice bad anywhere">
          <code>{problem.code}</code> {problem.message}{problem.node && ` (reported by ${problem.node})`}{problem.since && <>. It began <When at={problem.since} />.</>}
        </p>
      )}
      {status === "undeclared" && <p class="notice warn">The config file no longer has this connector. Retention waits for it for seven days, or until you delete it.</p>}
      {lastLoss && <p class="notice warn anywhere">Retention deleted events before their delivery: {lastLoss}</p>}
    </>
  );
}

function Facts({ connector }: { connector: Details }): JSX.Element {
  const { incoming, target, events, lagEvents, delivered, failed, cursor } = connector;
  return (
    <section class="card stack">
      <h2>Progress</h2>
      <dl class="facts anywhere">
        <dt>Status</dt><dd><Status of={connector} /></dd>
        <dt>{incoming ? "Source" : "Destination"}</dt><dd>{target}</dd>
        {!incoming && <><dt>Events</dt><dd>{events.join(", ")}</dd></>}
        {lagEvents !== undefined && <><dt>Lag</dt><dd><Lag of={connector} /></dd></>}
        <dt>Totals</dt><dd>{incoming ? `${count(delivered)} committed, ${counted(failed, "dead letter")} in the broker` : `${count(delivered)} delivered, ${count(failed)} failed`}</dd>
        {cursor && <><dt>Cursor</dt><dd><code>{cursor}</code></dd></>}
      </dl>
    </section>
  );
}

const Retries = ({ connector: { retries } }: { connector: Details }): JSX.Element => (
  <section class="stack">
    <h2>Waiting for a retry</h2>
    <div class="list">
      <Table label="Entities that wait for a retry">
        <thead><tr><th>Entity</th><th class="number">Versions</th><th class="number">Failures</th><th class="number">Next attempt</th></tr></thead>
        <tbody>
          {retries.map(({ entity, version, lastVersion, failures, nextAt }) => (
            <tr key={`${entity} ${version}`}>
              <td class="prose anywhere">{entity}</td>
              <td class="number">{version}{lastVersion > version && ` to ${lastVersion}`}</td>
              <td class="number">{count(failures)}</td>
              <td class="number"><When at={nextAt} /></td>
            </tr>
          ))}
        </tbody>
      </Table>
    </div>
  </section>
);

/** For one dead letter, or for all of them. */
function DeadLetterButtons({ event, commands: { resolve }, onDone }: Omit<ControlProps, "connector"> & { event?: string }): JSX.Element {
  const which = event === undefined ? "all dead letters" : `event ${event}`, look = event === undefined ? {} : { of: event, class: "small" };
  return (
    <div class="row end">
      <CommandButton {...look} label={event === undefined ? "Retry all" : "Retry"} title={`Retry ${which}`} says="The retry has started." onDone={onDone}
        send={(_, how) => resolve("replayDeadLetters", event, how)}>
        <p>An event leaves the list when it is delivered. It can arrive after later events of its entity.</p>
      </CommandButton>
      <CommandButton {...look} label={event === undefined ? "Discard all" : "Discard"} title={`Discard ${which}?`} danger says="Discarded." onDone={onDone}
        send={(_, how) => resolve("discardDeadLetters", event, how)}>
        <p>A discarded event is not sent, and retention may delete it.</p>
      </CommandButton>
    </div>
  );
}

function DeadLetters({ connector: { deadLetters }, ...control }: ControlProps): JSX.Element {
  const { permitted } = control.commands;
  return (
    <section class="stack">
      <div class="row apart"><h2>Dead letters</h2>{permitted && deadLetters.length > 0 && <DeadLetterButtons {...control} />}</div>
      {deadLetters.length === 0 ? <Empty>There are no dead letters.</Empty> : (
        <div class="list">
          <Table label="Dead letters, oldest first">
            <thead><tr><th>Event</th><th>Entity</th><th>Reason</th>{permitted && <th class="number">Actions</th>}</tr></thead>
            <tbody>
              {deadLetters.slice(0, shownDeadLettersMax).map(({ id, type, entity, reason, at }) => (
                <tr key={id}>
                  <td class="unbroken"><code>{id}</code> {type}</td>
                  <td class="prose anywhere">{entity}</td>
                  <td class="prose anywhere">{reason ?? "The last attempt failed"} <span class="muted"><When at={at} /></span></td>
                  {permitted && <td class="number"><DeadLetterButtons event={id} {...control} /></td>}
                </tr>
              ))}
            </tbody>
          </Table>
        </div>
      )}
      {deadLetters.length > shownDeadLettersMax && <p class="muted">These are the first {shownDeadLettersMax} of {count(deadLetters.length)}. <code>bv connectors deadletters list</code> shows all.</p>}
    </section>
  );
}

function Connector({ id }: { id: string }): JSX.Element {
  const answer = usePolled((signal) => readConnector(id, signal)), endpoint = endpointOf(id);
  const control = { commands: commandsOf(id), onDone: answer.again };
  const path = endpoint === undefined ? `/api/bv/connectors/${encodeURIComponent(id)}` : `/api/webhooks/${encodeURIComponent(endpoint)}`;
  return (
    <Page title={id} about={<Link href="/console/connectors">All connectors</Link>} acts={answer.value && control.commands.permitted && <Actions connector={answer.value} {...control} />}>
      <Loaded from={answer}>
        {(connector) => (
          <>
            <Notices connector={connector} />
            <Facts connector={connector} />
            {connector.retries.length > 0 && <Retries connector={connector} />}
            {!connector.incoming && <DeadLetters connector={connector} {...control} />}
          </>
        )}
      </Loaded>
      <Shown request={{ path }} line={asMe("connectors", "show", id)} />
    </Page>
  );
}

export function ConnectorPage(): JSX.Element {
  const id = useIdInPath();
  return <Connector key={id} id={id} />;
}
