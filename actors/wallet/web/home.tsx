import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Icon, plus } from "../../../protocols/web/design/icon";
import { Heading } from "../../../protocols/web/design/page";
import { Empty, Loaded } from "../../../protocols/web/design/states";
import { money } from "../../../protocols/web/shared/format";
import { node } from "../../../protocols/web/shared/node";
import { useAnswer } from "../../../protocols/web/shared/use_answer";
import type { LiveAccount } from "./ledger/accounts";
import { slip, viewfinder } from "./ledger/icons";
import { Lines } from "./ledger/lines";
import { OpenPayments } from "./open_payments";

const linesShown = 5;

export function Home({ wallet }: { wallet: LiveAccount }): JSX.Element {
  const { id, currency, available, balance, held, version } = wallet;
  const latest = useAnswer((signal) => node.query("Statement", { account: id, limit: linesShown }, { signal }), [id, version], true);
  return (
    <div class="home">
      <div class="balance">
        <div class="stack tight">
          <Heading title="Your money" />
          <div role="status">
            <p class="sum">{money({ minor: available, currency })}</p>
            {held > 0 && <p class="small">and {money({ minor: held, currency })} on hold for payments</p>}
          </div>
        </div>
        <div class="row">
          <Link class="button" href="/wallet/pay"><Icon of={viewfinder} />Pay</Link>
          <Link class="button" href="/wallet/top-up"><Icon of={plus} />Top up</Link>
        </div>
      </div>
      <div class="stack">
        {balance < 0 && (
          <p class="notice warn">
            A top-up was taken back after its money was spent, so you owe {money({ minor: -balance, currency })}. Top up to pay from this wallet again.
          </p>
        )}
        <OpenPayments wallet={wallet} />
        <section class="card stack" aria-labelledby="latest">
          <div class="row apart"><h2 id="latest">Latest</h2>{latest.value?.nextCursor && <Link href="/wallet/statement">See all</Link>}</div>
          <Loaded from={latest}>{(page) => (page.items.length ? <Lines of={page} /> : <Empty icon={slip}>No transactions yet. Top up, or ask somebody for money.</Empty>)}</Loaded>
        </section>
      </div>
    </div>
  );
}
