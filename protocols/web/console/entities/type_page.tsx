import type { JSX } from "preact";
import { Link, useLocation } from "wouter-preact";
import { Field, submitted } from "../../design/field";
import { lens } from "../../design/icon";
import { Page } from "../../design/page";
import { Badge, Empty, Loaded, Table } from "../../design/states";
import { count } from "../../shared/format";
import { useAnswer } from "../../shared/use_answer";
import { entityAddress } from "../contracts/addresses";
import { call, queryOf } from "../contracts/calls";
import type { EntityType } from "../contracts/contracts";
import { Shown } from "../contracts/shown";
import { isEmpty, isSimple, Value } from "../contracts/value";
import { changeAddress, useAddressPart, useRestingPart } from "./address_part";
import { ContractOf } from "./contract_of";

const rowsMax = 25, columnsMax = 4, cellLengthMax = 40;

interface Row {
  id: string;
  version: number;
  gone?: true;
  state?: Record<string, unknown>;
}

/** No contract says what a list shows. So: the first fields that fit a cell, and say something that the id does not. */
const columnsOf = (type: EntityType, rows: Row[]) =>
  type.state.members.filter(({ name }) => {
    const fits = rows.every(({ state }) => isSimple(state?.[name]) && String(state?.[name]).length <= cellLengthMax);
    return fits && rows.some(({ id, state }) => !isEmpty(state?.[name]) && state?.[name] !== id);
  }).slice(0, columnsMax);

function Rows({ type, rows }: { type: EntityType; rows: Row[] }): JSX.Element {
  const columns = columnsOf(type, rows);
  return (
    <Table label={`Entities of the type ${type.name}`}>
      <thead><tr><th>Id</th>{columns.map(({ name }) => <th key={name}>{name}</th>)}<th class="number">Version</th></tr></thead>
      <tbody class="entity-rows">
        {rows.map(({ id, version, gone, state }) => (
          <tr key={id}>
            <td><Link href={entityAddress(`${type.name}/${id}`)}>{id}</Link> {gone && <Badge>deleted</Badge>}</td>
            {columns.map(({ name, shape }) => <td key={name}>{!isEmpty(state?.[name]) && <Value of={state?.[name]} shape={shape} />}</td>)}
            <td class="number">{count(version)}</td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

export function TypePage({ type }: { type: EntityType }): JSX.Element {
  const [, go] = useLocation(), [typed, setTyped] = useRestingPart("prefix", { after: "" });
  const prefix = useAddressPart("prefix").trim(), after = useAddressPart("after");
  const request = { path: `/api/actors/${type.name}${queryOf({ prefix, after, limit: rowsMax, with: "state" })}` };
  const page = useAnswer((signal) => call<{ items: Row[]; nextAfter?: string }>(request, { signal }), [request], true), next = page.value?.nextAfter;
  return (
    <Page title={type.name} about={type.doc} acts={<Link href="/console/entities">All types</Link>}>
      <section class="stack" aria-label="Search">
        <form class="entity-search" onSubmit={submitted((field) => go(entityAddress(`${type.name}/${field("id")}`)))}>
          <Field label="ID or ID prefix">
            <input type="search" name="id" value={typed} onInput={(event) => setTyped(event.currentTarget.value)} required autocomplete="off" autocapitalize="off" spellcheck={false} />
          </Field>
          <button>Open</button>
        </form>
        <Loaded from={page}>
          {({ items }) => items.length > 0 ? <Rows type={type} rows={items} /> : (
            <div class="card"><Empty icon={lens}>{next ? "None on this page." : prefix ? `No id begins with ${prefix}.` : "No entities yet."} Open an id to send it its first command.</Empty></div>
          )}
        </Loaded>
        {(after || next) && (
          <div class="row">
            <button type="button" class="small" disabled={!after} onClick={() => changeAddress({ after: "" }, false)}>First page</button>
            <button type="button" class="small" disabled={!next} onClick={() => changeAddress({ after: next ?? "" }, false)}>Next page</button>
          </div>
        )}
        <Shown request={request} />
      </section>
      <ContractOf type={type} />
    </Page>
  );
}
