import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Page } from "../../design/page";
import { useAnswer } from "../../shared/use_answer";
import { useEvents } from "../../shared/use_events";
import { entityAddress, entityPath } from "../contracts/addresses";
import { call, queryOf } from "../contracts/calls";
import type { Contracts, EntityType } from "../contracts/contracts";
import { usePaced } from "../../shared/pace";
import { useAddressPart } from "./address_part";
import { Commands } from "./commands";
import { eventsShown, History, type Newest } from "./history";
import { presentOf, StateCard } from "./state_card";

export function EntityPage({ type, id, contracts }: { type: EntityType; id: string; contracts: Contracts }): JSX.Element {
  const entity = `${type.name}/${id}`, named = useAddressPart("version"), version = /^\d{1,15}$/.test(named) ? Number(named) : undefined;
  const around = version === undefined ? undefined : version + eventsShown / 2, [before, setBefore] = useState(around);
  const present = useAnswer((signal) => presentOf(entity, signal), []);
  const request = { path: `${entityPath(entity)}/events/newest${queryOf({ before, limit: eventsShown })}` };
  const history = useAnswer((signal) => call<Newest>(request, { signal }), [request], true);
  const latest = Math.max(present.value?.version ?? 0, history.value?.version ?? 0);

  // The history keeps its page for as long as that has the version that is looked at.
  useEffect(() => setBefore(history.value?.items.some((one) => one.version === version) ? before : around), [version]);
  const look = (): void => {
    present.again();
    history.again();
  };
  const paced = usePaced(look);
  useEvents({ entity }, (event) => (event ? paced() : look()));

  return (
    <Page title={id} about={<><Link href={entityAddress(type.name)}>{type.name}</Link>{type.doc && ` · ${type.doc}`}</>}>
      <div class="entity">
        <StateCard entity={entity} shape={type.state} present={present} version={version} latest={latest} />
        <Commands entity={entity} type={type} contracts={contracts} onSent={look} />
        <History entity={entity} from={history} request={request} version={version} onPage={setBefore} contracts={contracts} />
      </div>
    </Page>
  );
}
