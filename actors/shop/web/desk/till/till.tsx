// The barcode till of the merchant's desk.
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded } from "../../../../../protocols/web/design/states";
import { me } from "../../../../../protocols/web/shared/who";
import { useAccount } from "../../../../wallet/web/ledger/accounts";
import { readySpeaker, sounds } from "./chime";
import { Counter } from "./counter";
import { OpenTill } from "./open_till";
import { Takings } from "./takings";
import "./till.css";

const storageKey = `bv-till:${me}`;

function OpenedTill({ id, onLeave }: { id: string; onLeave: () => void }): JSX.Element {
  const account = useAccount(id);
  // The node may have begun anew, with other data.
  useEffect(() => void ([403, 404].includes(account.problem?.status ?? 0) && onLeave()), [account.problem]);
  useEffect(() => {
    const view = new AbortController();
    for (const gesture of ["click", "keydown"]) addEventListener(gesture, readySpeaker, { signal: view.signal });
    return () => view.abort();
  }, []);
  const acts = (
    <>
      <label class="choice"><input type="checkbox" checked={sounds.value} onChange={(event) => (sounds.value = event.currentTarget.checked)} />Sound</label>
      <button type="button" class="quiet" onClick={onLeave}>Other account</button>
    </>
  );
  return (
    <Page title="Till" about={account.value?.name} acts={acts}>
      <Loaded from={account}>{(live) => <div class="stack"><Counter account={live} /><Takings account={live} /></div>}</Loaded>
    </Page>
  );
}

/** For those who have `merchant:manage`. */
export function Till(): JSX.Element {
  const [id, setId] = useState(() => localStorage.getItem(storageKey) ?? "");
  function choose(account: string): void {
    localStorage.setItem(storageKey, account);
    setId(account);
  }
  return id ? <OpenedTill id={id} onLeave={() => choose("")} /> : <Page title="Till"><OpenTill onOpened={choose} /></Page>;
}
