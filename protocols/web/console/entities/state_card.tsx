import type { JSX } from "preact";
import { Empty, Loaded } from "../../design/states";
import { count } from "../../shared/format";
import { type Answer, type Outcome, useAnswer } from "../../shared/use_answer";
import { entityPath } from "../contracts/addresses";
import { call } from "../contracts/calls";
import { same } from "../contracts/differences";
import type { Shape } from "../contracts/shapes";
import { asMe, Shown } from "../contracts/shown";
import { Value } from "../contracts/value";
import { useRestingPart } from "./address_part";

export interface Seen {
  version: number;
  /** Absent if there is no such entity, or no more. */
  state?: unknown;
  before?: unknown;
}

export async function presentOf(entity: string, signal: AbortSignal): Promise<Outcome<Seen>> {
  const told = await call({ path: entityPath(entity) }, { signal });
  if (told.ok) return { ok: true, value: { version: Number(told.headers.get("ETag")?.match(/\d+/)?.[0]), state: told.value } };
  return told.code === "not_found" ? { ok: true, value: { version: 0 } } : told;
}

function Past({ entity, shape, version }: { entity: string; shape: Shape; version: number }): JSX.Element {
  const request = { path: `${entityPath(entity)}/versions/${version}` };
  const past = useAnswer((signal) => call<Seen>(request, { signal }), [request], true);
  return (
    <>
      <Loaded from={past}>
        {({ version: shown, state, before }) => (
          <>
            <p class="small muted" role="status">
              {shown === 0 ? "Before its first event." : `After event ${count(shown)}${before === undefined ? "" : same(before, state) ? ", which changed no visible field" : ", with its changes highlighted"}.`}
            </p>
            <Value of={state} before={before} shape={shape} />
          </>
        )}
      </Loaded>
      <Shown request={request} />
    </>
  );
}

interface StateProps {
  entity: string;
  shape: Shape;
  present: Answer<Seen>;
  /** That the address names; without one the card follows the entity. */
  version: number | undefined;
  latest: number;
}

export function StateCard({ entity, shape, present, version, latest }: StateProps): JSX.Element {
  const [slid, slide] = useRestingPart("version"), at = /^\d+$/.test(slid) ? Number(slid) : latest;
  return (
    <section class="card stack">
      <div class="row apart">
        <h2>State</h2>
        {version === undefined ? <span class="badge good">now</span> : <button type="button" class="small versions-end" onClick={() => slide("")}>Back to now</button>}
      </div>
      {latest > 0 && (
        <label class="versions">
          <span>Version <b>{count(at)}</b> of {count(latest)}</span>
          <input type="range" aria-label="Version" min={0} max={latest} value={at} onInput={(event) => slide(event.currentTarget.value)} />
        </label>
      )}
      {version !== undefined ? <Past entity={entity} shape={shape} version={version} /> : (
        <>
          <Loaded from={present}>
            {({ state }) => state !== undefined ? <Value of={state} shape={shape} /> : <Empty>{latest > 0 ? "It is deleted. Its earlier versions are still there." : "It does not exist yet."}</Empty>}
          </Loaded>
          <Shown request={{ path: entityPath(entity) }} line={asMe("get", entity)} />
        </>
      )}
    </section>
  );
}
