// No index leads from an id to its type, so each type is asked.
import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { lens } from "../design/icon";
import { Page } from "../design/page";
import { Empty, Loaded } from "../design/states";
import { node } from "../shared/node";
import { type Outcome, useAnswer } from "../shared/use_answer";
import { entityAddress, entityPath, traceAddress } from "./contracts/addresses";
import { call } from "./contracts/calls";
import { readContracts } from "./contracts/contracts";
import { brief } from "./contracts/value";
import { useAddressPart } from "./entities/address_part";
import { sagaAddress } from "./sagas/addresses";

interface Found {
  hits: { name: string; href: string; about: string }[];
  /** Entities of which it is not known whether they exist, and why. */
  forbidden: number;
  unanswered: number;
}

/** A saga's id is its definition's name and the id of what it is about. The definitions are known from the newest sagas. */
async function sagasAbout(id: string, signal: AbortSignal): Promise<string[]> {
  const newest = await node.query("ListSagas", { limit: 100 }, { signal, stale: true });
  return newest.ok ? [...new Set(newest.value.items.map((one) => `saga/${one.definition}-${id}`))] : [];
}

async function find(id: string, signal: AbortSignal): Promise<Outcome<Found>> {
  const contracts = await readContracts();
  if (!contracts.ok) return contracts;
  const { types } = contracts.value, found: Found = { hits: [], forbidden: 0, unanswered: 0 };
  if (types.has(id)) found.hits.push({ name: id, href: entityAddress(id), about: "All entities of this type" });
  if (/^[0-9a-f]{32}$/.test(id)) found.hits.push({ name: `trace ${id}`, href: traceAddress(id), about: "Open as a trace ID" });
  if (/(^|\/)\.{0,2}$/.test(id)) return { ok: true, value: found };

  const entities = id.includes("/") ? [id] : [...[...types.keys()].map((type) => `${type}/${id}`), ...(await sagasAbout(id, signal))];
  const asked = entities.filter((entity) => types.has(entity.split("/")[0]!));
  const answers = await Promise.all(asked.map((entity) => call({ path: `${entityPath(entity)}?consistency=stale` }, { signal })));
  for (const [at, told] of answers.entries()) {
    const name = asked[at]!;
    if (told.ok) found.hits.push({ name, href: name.startsWith("saga/") ? sagaAddress(name.slice("saga/".length)) : entityAddress(name), about: brief(told.value) });
    else if (told.status === 401 || told.status === 403) found.forbidden += 1;
    else if (told.status !== 400 && told.status !== 404) found.unanswered += 1;
  }
  return { ok: true, value: found };
}

export function SearchPage(): JSX.Element {
  const id = useAddressPart("id"), found = useAnswer((signal) => find(id, signal), [id]);
  return (
    <Page title={`Find ${id}`}>
      <Loaded from={found}>
        {({ hits, forbidden, unanswered }) => (
          <>
            {unanswered > 0 && (
              <p class="notice warn row apart">The node did not respond for {unanswered} of the types.<button type="button" class="small" onClick={found.again}>Try again</button></p>
            )}
            {hits.length === 0 ? <Empty icon={lens}>Nothing was found under this id.</Empty> : (
              <ul class="card plain divided">
                {hits.map((one) => <li key={one.href}><Link href={one.href}>{one.name}</Link><p class="small muted one-line">{one.about}</p></li>)}
              </ul>
            )}
            {forbidden > 0 && <p class="small muted">You do not have permission to search {forbidden} of the types.</p>}
          </>
        )}
      </Loaded>
    </Page>
  );
}
