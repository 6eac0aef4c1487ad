// Not followed live: reading the trail may be an entry of it.
import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Field } from "../../design/field";
import "../../design/list.css";
import { Badge, Empty, Loaded, Table } from "../../design/states";
import type { Audit, Envelope } from "../../shared/client";
import { count } from "../../shared/format";
import { node } from "../../shared/node";
import { type Outcome, useAnswer } from "../../shared/use_answer";
import { entityPath } from "../contracts/addresses";
import { call, queryOf } from "../contracts/calls";
import { Shown } from "../contracts/shown";
import { exactly } from "../contracts/value";
import { changeAddress, useAddressPart, useRestingPart } from "../entities/address_part";

const trail = "bv_audit/trail", pageSize = 200;

interface Stretch {
  /** The newest first. */
  entries: Audit.Noted[];
  /** The version behind which they begin. */
  after: number;
}

const requestOf = (after: number, limit: number) => ({ path: `${entityPath(trail)}/events${queryOf({ after, limit })}` });

/** `until`: a version; 0 for the last. */
async function read(until: number, signal: AbortSignal): Promise<Outcome<Stretch>> {
  const end = await node.state(trail, { signal });
  if (!end.ok) return end.code === "not_found" ? { ok: true, value: { entries: [], after: 0 } } : end;
  const last = Math.min(until || end.version, end.version), after = Math.max(0, last - pageSize);
  const page = await call<{ items: Envelope<string, Partial<Audit.Noted>>[] }>(requestOf(after, last - after), { signal });
  if (!page.ok) return page;
  return { ok: true, value: { entries: page.value.items.map((one) => one.payload).filter((one): one is Audit.Noted => "entry" in one).reverse(), after } };
}

/** Of a refusal that was about an entity, and of somebody who acted as himself. */
function questionOf({ who, action, about, outcome }: Audit.Entry) {
  const [type, verb] = action.split(".");
  return outcome !== "ok" && /^\S+$/.test(who) && about.startsWith(`${type}/`) ? { who, entity: about, action: verb } : undefined;
}

const Entries = ({ entries, filter }: { entries: Audit.Noted[]; filter: Record<string, string | undefined> }): JSX.Element => (
  <div class="list">
    <Table label="Entries, newest first">
      <thead><tr><th>When</th><th>Who</th><th>What</th><th>Outcome</th><th>From</th></tr></thead>
      <tbody>
        {entries.map(({ number, entry }) => {
          const why = questionOf(entry);
          return (
            <tr key={number}>
              <td class="unbroken muted">{entry.at && exactly(entry.at)}</td>
              <td class="principal one-line" title={entry.who}>{entry.who || "the system"}</td>
              <td class="prose">{entry.action} <span class="muted">{entry.about}</span>{entry.detail && <p class="muted">{entry.detail}</p>}</td>
              <td class="unbroken">
                <Badge tone={entry.outcome === "ok" ? "neutral" : "bad"}>{entry.outcome}</Badge> {why && <Link href={`/console/access${queryOf({ ...why, ...filter })}`} onClick={() => scrollTo(0, 0)}>Why?</Link>}
              </td>
              <td class="unbroken muted">{entry.wire} {entry.network}</td>
            </tr>
          );
        })}
      </tbody>
    </Table>
  </div>
);

export function Trail(): JSX.Element {
  const until = Math.max(0, Math.trunc(Number(useAddressPart("until"))) || 0), refusals = useAddressPart("only") === "refusals", [text, setText] = useRestingPart("text");
  const stretch = useAnswer((signal) => read(until, signal), [until]);
  const matches = ({ entry }: Audit.Noted) => (!refusals || entry.outcome !== "ok") && Object.values(entry).join(" ").toLowerCase().includes(text.toLowerCase());
  return (
    <Loaded from={stretch}>
      {({ entries, after }) => (
        <>
          <div class="filters">
            <Field label="Outcome">
              <select value={refusals ? "refusals" : ""} onChange={(chosen) => changeAddress({ only: chosen.currentTarget.value })}>
                <option value="">any</option><option value="refusals">denied</option>
              </select>
            </Field>
            <Field label="Text"><input value={text} onInput={(typed) => setText(typed.currentTarget.value)} autocapitalize="off" /></Field>
            <button type="button" onClick={() => (until ? changeAddress({ until: "" }, false) : stretch.again())}>Show newest</button>
          </div>
          {entries.some(matches) ? <Entries entries={entries.filter(matches)} filter={{ only: refusals ? "refusals" : "", text, until: String(until || "") }} /> : <Empty>None of these entries matches.</Empty>}
          {entries.length > 0 && (
            <p class="row small muted">
              Showing matches among entries {count(entries.at(-1)!.number)} to {count(entries[0]!.number)}.
              {after > 0 && <button type="button" class="small" onClick={() => changeAddress({ until: String(after) }, false)}>Older</button>}
            </p>
          )}
          <Shown request={requestOf(after, pageSize)} line={["audit", "export"]} />
        </>
      )}
    </Loaded>
  );
}
