import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Field } from "../../design/field";
import "../../design/list.css";
import { Page } from "../../design/page";
import { Empty, Loaded, Refusal, Table } from "../../design/states";
import { count } from "../../shared/format";
import { useAnswer } from "../../shared/use_answer";
import { useEvents } from "../../shared/use_events";
import { queryOf } from "../contracts/calls";
import { asMe, Shown } from "../contracts/shown";
import { changeAddress, useAddressPart, useRestingPart } from "../entities/address_part";
import { counted, When } from "../measures";
import { usePaced } from "../../shared/pace";
import { ActDialog, commandsFor, verbFor, type Wish } from "./acts";
import { sagaAddress } from "./addresses";
import { Attributes } from "./attributes";
import { errorOf, type Filter, grouped, listSagas, matching, openIds, type Row, sagasMax, states, statusesOf } from "./matching";
import { Retries } from "./retries";
import "./sagas.css";
import { StateBadge } from "./state_badge";

const depths = [25, 100, 300, sagasMax], errorsShown = 5;

function Filters({ filter, definitions }: { filter: Filter; definitions: string[] }): JSX.Element {
  const [definition, setDefinition] = useRestingPart("definition"), [attribute, setAttribute] = useRestingPart("attribute");
  return (
    <div class="filters">
      <Field label="State">
        <select value={filter.state ?? ""} onChange={(chosen) => changeAddress({ state: chosen.currentTarget.value, error: "" })}>
          <option value="">any</option>
          {states.map((one) => <option key={one}>{one}</option>)}
        </select>
      </Field>
      <Field label="Definition">
        <input list="definitions" placeholder="any" maxLength={64} autocapitalize="off" value={definition} onInput={(typed) => setDefinition(typed.currentTarget.value)} />
      </Field>
      <Field label="Attribute">
        <input placeholder="name=value" autocapitalize="off" value={attribute} onInput={(typed) => setAttribute(typed.currentTarget.value)} />
      </Field>
      <datalist id="definitions">{definitions.map((one) => <option key={one}>{one}</option>)}</datalist>
    </div>
  );
}

function Errors({ rows, filter }: { rows: Row[]; filter: Filter }): JSX.Element | null {
  const groups = grouped(rows, errorOf);
  if (filter.error)
    return <p class="notice row apart anywhere">Only with {filter.error}<button type="button" class="small" onClick={() => changeAddress({ error: "" }, false)}>Clear the error filter</button></p>;
  return groups.length === 0 ? null : (
    <section class="card stack">
      <h2>Latest errors</h2>
      <ul class="plain divided small">
        {groups.slice(0, errorsShown).map(([error, of]) => <li key={error}><strong>{count(of.length)}×</strong> <Link href={`/console/sagas${queryOf({ ...filter, error })}`}>{error}</Link></li>)}
      </ul>
    </section>
  );
}

const Rows = ({ rows }: { rows: Row[] }): JSX.Element => (
  <div class="list">
    <Table label="Sagas, newest first">
      <thead><tr><th>Saga</th><th>State</th><th>Latest error</th><th class="number">Started</th></tr></thead>
      <tbody>
        {rows.map((one) => {
          const { step, code, message } = one.retry?.fault ?? one;
          return (
            <tr key={one.id}>
              <td class="unbroken"><Link href={sagaAddress(one.id)}>{one.id}</Link>{one.attributes.length > 0 && <Attributes of={one.attributes} />}</td>
              <td class="unbroken"><StateBadge saga={one} />{one.restarts > 0 && <span class="small muted"> {counted(one.restarts, "restart")}</span>}</td>
              <td class="prose">{code && <>{step && <span class="muted">{step}: </span>}{message}</>}</td>
              <td class="number muted"><When at={one.startedAt} /></td>
            </tr>
          );
        })}
      </tbody>
    </Table>
  </div>
);

/** The list, kept current, and what is known of its retries. */
function useSagas(filter: Filter, depth: number) {
  const listed = useAnswer((signal) => listSagas(filter, depth, signal), [filter.state, filter.definition, filter.attribute, depth]);
  const paced = usePaced(listed.again);
  // What was known before the stream began may have changed unheard.
  const retries = useRef(new Retries()), [streams, setStreams] = useState(0);
  useEvents({ types: ["saga"] }, (event) => {
    paced();
    if (event) return retries.current.hear(event);
    retries.current = new Retries();
    setStreams(streams + 1);
  });
  const unknown = openIds(listed.value?.rows ?? []).filter((id) => !retries.current.knows(id));
  const learning = useAnswer((signal) => retries.current.learn(streams > 0 ? unknown : [], signal), [streams, unknown]);
  return { listed, retries, unknown: unknown.length, learning };
}

export function SagasPage(): JSX.Element {
  const named = useAddressPart("state"), attribute = useAddressPart("attribute");
  const filter: Filter = { state: states.find((one) => one === named), definition: useAddressPart("definition"), attribute, error: useAddressPart("error") };
  const [level, setLevel] = useState(0), [wish, setWish] = useState<Wish>();
  useEffect(() => setLevel(0), [filter.state, filter.definition, filter.attribute]);
  const { listed, retries, unknown, learning } = useSagas(filter, depths[level]!);
  const rows = matching(listed.value?.rows ?? [], filter, retries.current), [status] = statusesOf(filter.state), { definition } = filter;

  const allThatMatch: Wish["choose"] = async (signal) => {
    const all = await listSagas(filter, sagasMax, signal), known = retries.current;
    if (!all.ok) return all;
    const learnt = await known.learn(openIds(all.value.rows), signal);
    return learnt.ok ? { ok: true, value: { ids: matching(all.value.rows, filter, known).map((one) => one.id), more: all.value.more } } : learnt;
  };
  const acts = rows.length > 0 && commandsFor(filter.state).map((command) => (
    <button key={command} type="button" onClick={() => setWish({ command, choose: allThatMatch })}>{verbFor(command)} all that match</button>
  ));

  return (
    <Page title="Sagas" about="Multi-step workflows, newest first." acts={acts}>
      <Filters filter={filter} definitions={[...new Set(rows.map((one) => one.definition))]} />
      <Loaded from={listed}>
        {({ rows: seen, more }) => (
          <>
            <Refusal why={learning.problem} onAgain={learning.again} />
            <Errors rows={rows} filter={filter} />
            {rows.length > 0 ? <Rows rows={rows} /> : unknown === 0 && <Empty>{more ? "None of the newest matches." : "No saga matches."}</Empty>}
            {unknown > 0 && !learning.problem && <p class="loading small">Checking {counted(unknown, "saga")} for retries…</p>}
            {more && (
              <p class="row small muted">
                Only the newest {count(seen.length)} were searched.
                {level + 1 < depths.length && <button type="button" class="small" onClick={() => setLevel(level + 1)}>Search more</button>}
              </p>
            )}
          </>
        )}
      </Loaded>
      <Shown
        request={{ path: `/api/sagas${queryOf({ status, definition, attribute })}` }}
        line={asMe("sagas", ...(status ? ["--status", status] : []), ...(definition ? ["--definition", definition] : []), ...(attribute ? ["--attribute", attribute] : []))}
      />
      {wish && <ActDialog wish={wish} onClose={() => setWish(undefined)} />}
    </Page>
  );
}
