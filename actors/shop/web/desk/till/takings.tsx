import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { Loaded } from "../../../../../protocols/web/design/states";
import { toast } from "../../../../../protocols/web/design/toasts";
import { money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { type LiveAccount, nameOf } from "../../../../wallet/web/ledger/accounts";
import { Lines } from "../../../../wallet/web/ledger/lines";
import { chime } from "./chime";

const linesShown = 8;

/** The last payments. Each that arrives is heard, and named with its amount: it need not be that of the code on the screen. */
export function Takings({ account: { id, version, balance, currency } }: { account: LiveAccount }): JSX.Element {
  const latest = useAnswer((signal) => node.query("Statement", { account: id, direction: "in", limit: linesShown }, { signal }), [id, version], true);
  const told = useRef<string[]>();
  useEffect(() => {
    if (!latest.value) return;
    const { items } = latest.value, before = told.current, now = items.map((line) => JSON.stringify(line));
    const arrived = items.filter((_, place) => before && !before.includes(now[place]!));
    told.current = now;
    if (arrived.length) chime();
    for (const line of arrived.reverse()) toast(`${money({ minor: line.minor, currency })} from ${nameOf(line.with)} has arrived.`);
  }, [latest.value]);
  return (
    <section class="card stack" aria-labelledby="till-takings">
      <div class="row apart">
        <h2 id="till-takings">Last payments</h2>
        <p class="muted">On the account: <b>{money({ minor: balance, currency })}</b></p>
      </div>
      <Loaded from={latest}>{(page) => (page.items.length ? <Lines of={page} /> : <p class="muted">None so far.</p>)}</Loaded>
    </section>
  );
}
