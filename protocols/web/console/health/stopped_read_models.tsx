// The error and event at which each read model has stopped, and the two ways to resume it.
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Dialog } from "../../design/dialog";
import { Loaded, Refusal } from "../../design/states";
import { toast } from "../../design/toasts";
import { useAct } from "../../shared/use_answer";
import { may } from "../../shared/who";
import { call } from "../contracts/calls";
import { Shown } from "../contracts/shown";
import { usePolled } from "../../shared/pace";

interface ReadModel {
  name: string;
  state: "running" | "rebuilding" | "stopped";
  error?: string;
  /** Absent if the failure was not caused by an event. */
  event?: { entity: string; version: number; shard: number; offset: number };
}

const listPath = "/api/cluster/read-models";

function StoppedReadModel({ model, refresh }: { model: ReadModel; refresh: () => void }): JSX.Element {
  const { name, error, event } = model, action = useAct(), [confirming, setConfirming] = useState(false);
  const post = (verb: string) => ({ method: "POST", path: `${listPath}/${encodeURIComponent(name)}/${verb}` });
  const position = event ? [String(event.shard), String(event.offset)] : [], skip = `skip/${position.join("/")}`;

  async function send(verb: string, message: string): Promise<void> {
    setConfirming(false);
    if (await action.run(() => call<object>(post(verb)))) toast(message);
    refresh();
  }

  return (
    <section class="card stack anywhere" aria-label={`Stopped read model ${name}`}>
      <h2>{name} has stopped</h2>
      <dl class="facts">
        <dt>Error</dt><dd>{error}</dd>
        {event && <><dt>Event</dt><dd>{event.entity}, version {event.version}</dd></>}
        {event && <><dt>Position</dt><dd>shard {event.shard}, offset {event.offset}</dd></>}
      </dl>
      <p class="muted">Only stale queries are served. If the handler has a bug, fix it and restart the node.</p>
      <Refusal why={action.problem} />
      {may("cluster:manage") && (
        <div class="row">
          <button type="button" onClick={() => void send("retry", `Retrying ${name}.`)}>Retry</button>
          {event && <button type="button" onClick={() => setConfirming(true)}>Skip event</button>}
        </div>
      )}
      {confirming && event && (
        <Dialog title="Skip this event?" onClose={() => setConfirming(false)}>
          <p>
            On every node, {name} continues without version {event.version} of {event.entity}, so its rows may be
            incomplete. The event stays in the log, and a rebuild with a corrected handler applies it.
          </p>
          <Shown request={post(skip)} line={["admin", "read-models", "skip", name, ...position]} />
          <button type="button" class="primary" onClick={() => void send(skip, "The event is skipped.")}>Skip</button>
        </Dialog>
      )}
    </section>
  );
}

export function StoppedReadModels(): JSX.Element {
  const models = usePolled((signal) => call<{ items: ReadModel[] }>({ path: listPath }, { signal }));
  // The key includes the position, so that an open confirmation never applies to a different event.
  const keyOf = ({ name, event }: ReadModel) => `${name}/${event?.shard}/${event?.offset}`;
  return (
    <Loaded from={models}>
      {({ items }) => items.filter((model) => model.state === "stopped").map((model) => (
        <StoppedReadModel key={keyOf(model)} model={model} refresh={models.again} />
      ))}
    </Loaded>
  );
}
