import type { JSX } from "preact";
import { Icon } from "../../../../protocols/web/design/icon";
import type { Statement } from "../../../../protocols/web/shared/client";
import { money } from "../../../../protocols/web/shared/format";
import { locale } from "../../../../protocols/web/shared/words";
import { isOutside, nameOf } from "./accounts";
import { inward, outward } from "./icons";
import "./ledger.css";

/** A phone has no room for a year that goes without saying. */
const when = (at: Date): string => at.toLocaleString(locale.value, {
  year: at.getFullYear() === new Date().getFullYear() ? undefined : "numeric", month: "short", day: "numeric", hour: "numeric", minute: "2-digit",
});

const providerMemos = new Map([
  ["chargeback", "A top-up was charged back by the bank"],
  ["top-up-refunded", "A top-up was refunded to the card or bank"],
  ["top-up-restored", "A chargeback or refund of a top-up was reversed"],
]);

/** A user can write the same words in a memo, so only those of the provider's account are translated. */
const memoOf = (line: Statement.Line): string => (isOutside(line.with) && providerMemos.get(line.memo)) || line.memo;

/** A page of a statement; with `balances`, each line says what was there after it. */
export function Lines({ of: { items, currency }, balances = false }: { of: Statement.StatementPage; balances?: boolean }): JSX.Element {
  return (
    <ul class="plain ledger-lines">
      {items.map((line) => (
        <li key={`${line.transferId} ${line.with} ${line.minor}`} class={line.minor > 0 ? "good" : undefined}>
          <span class="disc"><Icon of={line.minor > 0 ? inward : outward} /></span>
          <div>
            <b>{nameOf(line.with)}</b>
            <p class="small">{line.returned ? "Could not be received, and came back" : memoOf(line)}</p>
            {line.at && <time class="small muted" dateTime={line.at}>{when(new Date(line.at))}</time>}
          </div>
          <div class="number">
            <b>{line.minor > 0 ? "+" : "−"}{money({ minor: Math.abs(line.minor), currency })}</b>
            {balances && <p class="small muted"><span class="unseen">Balance after it: </span>{money({ minor: line.balance, currency })}</p>}
          </div>
        </li>
      ))}
    </ul>
  );
}
