import type { JSX } from "preact";
import { Field } from "../../design/field";
import { Empty } from "../../design/states";
import { parseExactly } from "../../shared/client";
import { count } from "../../shared/format";
import { isStruct } from "../contracts/differences";
import { brief, Value } from "../contracts/value";
import { changeAddress, useAddressPart } from "../entities/address_part";
import { counted } from "../measures";
import { type Change, parsed } from "./run";
import type { Moment } from "./time_line";
import { timeText } from "./world";

const choicesMax = 500, recordsShown = 8;

function Events({ json }: { json: string }): JSX.Element {
  const read = parsed(json, parseExactly), events = Array.isArray(read) ? read.filter(isStruct) : [];
  return <div>{events.map((one, at) => <p key={at}><strong>{String(one["name"])}</strong> <span class="muted">{brief(one["payload"] ?? "")}</span></p>)}</div>;
}

function Entity({ world, at, goTo, entity }: Moment & { entity: string }): JSX.Element {
  const all = world.historyOf(entity), past = all.filter(([line]) => line <= at), next = all[past.length], latest = past.at(-1);
  const stateOf = (change: Change | undefined) => (change ? parsed(change[4], parseExactly) : undefined), state = stateOf(latest);
  return (
    <>
      <div class="row apart">
        <h3 class="anywhere">{entity}{latest && <span class="muted">, version {count(latest[2])}</span>}</h3>
        <button type="button" class="small" aria-disabled={!next} onClick={() => next && goTo(next[0])}>Its next change</button>
      </div>
      {!latest && <p class="muted">It does not exist yet.</p>}
      {state !== undefined && <Value of={state} before={stateOf(past.at(-2)) ?? state} />}
      {latest && (
        <ol class="plain divided small records" aria-label="Its events so far, the latest first">
          {past.slice(-recordsShown).reverse().map(([line, , , events]) => (
            <li key={line}><button type="button" class="small quiet" onClick={() => goTo(line)}>{timeText(world.run.lines[line]!.us)}</button><Events json={events} /></li>
          ))}
        </ol>
      )}
      {past.length > recordsShown && <p class="small muted">And {counted(past.length - recordsShown, "change")} before.</p>}
    </>
  );
}

export function EntityCard(moment: Moment): JSX.Element {
  const { world, at } = moment, chosen = useAddressPart("entity"), known = world.entitiesAt(at).map(([, name]) => name), entity = chosen || known[0];
  const choices = [...new Set([...(chosen ? [chosen] : []), ...known.slice(0, choicesMax)])].sort();
  const cutOff = world.run.droppedChanges > 0 && at > (world.run.changes.at(-1)?.[0] ?? 0);
  return (
    <section class="card stack">
      <h2>Entities</h2>
      {cutOff && <p class="notice warn small">The trace file reached its size limit here, so this state may be out of date.</p>}
      <Field label="Entity">
        <select value={chosen} onChange={(choice) => changeAddress({ entity: choice.currentTarget.value })}>
          <option value="">most recently changed, of {count(known.length)}</option>
          {choices.map((one) => <option key={one}>{one}</option>)}
        </select>
      </Field>
      {entity ? <Entity {...moment} entity={entity} /> : <Empty>No entities yet.</Empty>}
    </section>
  );
}
