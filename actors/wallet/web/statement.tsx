import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { Link, useSearch } from "wouter-preact";
import { Page } from "../../../protocols/web/design/page";
import { Empty, Loaded } from "../../../protocols/web/design/states";
import { node } from "../../../protocols/web/shared/node";
import { useAnswer } from "../../../protocols/web/shared/use_answer";
import type { LiveAccount } from "./ledger/accounts";
import { slip } from "./ledger/icons";
import { Lines } from "./ledger/lines";

const directions = [["both", "All"], ["in", "Received"], ["out", "Sent"]] as const;

export function Statement({ wallet }: { wallet: LiveAccount }): JSX.Element {
  const asked = new URLSearchParams(useSearch()), list = useRef<HTMLDivElement>(null);
  const direction = directions.find(([one]) => one === asked.get("direction"))?.[0] ?? "both", cursor = asked.get("cursor") ?? undefined;
  // Only the first page can change.
  const lines = useAnswer((signal) => node.query("Statement", { account: wallet.id, direction, cursor }, { signal }), [direction, cursor ?? wallet.version], true);
  const older = lines.value?.nextCursor, newest = `/wallet/statement?direction=${direction}`;
  function toTheTop(): void {
    list.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }
  return (
    <Page title="Statement">
      <div class="stack">
        <nav class="segments" aria-label="Which lines">
          {directions.map(([one, name]) => <Link key={one} href={`/wallet/statement?direction=${one}`} aria-current={one === direction ? "true" : undefined}>{name}</Link>)}
        </nav>
        <div class="card stack" ref={list} tabIndex={-1}>
          <Loaded from={lines}>{(page) => (page.items.length ? <Lines of={page} balances /> : <Empty icon={slip}>{older ? "Nothing on this page." : "Nothing to show."}</Empty>)}</Loaded>
        </div>
        <nav class="row end" aria-label="Pages">
          {cursor && <Link class="button" href={newest} onClick={toTheTop}>Newest</Link>}
          {older && <Link class="button" href={`${newest}&cursor=${encodeURIComponent(older)}`} onClick={toTheTop}>Older</Link>}
        </nav>
      </div>
    </Page>
  );
}
