import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { Icon } from "../../../../../protocols/web/design/icon";
import { Refusal } from "../../../../../protocols/web/design/states";
import type { Offers, SaleTicker } from "../../../../../protocols/web/shared/client";
import { count, money } from "../../../../../protocols/web/shared/format";
import { node, reachable } from "../../../../../protocols/web/shared/node";
import { useAct, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { loginAddress, may } from "../../../../../protocols/web/shared/who";
import { t } from "../../../../../protocols/web/shared/words";
import { reader, useEntityEvents } from "../asking";
import { Stepper } from "../cart/stepper";
import { bolt } from "../icons";
import { unrecognized } from "../shopper";
import { language } from "../words/language";
import { Countdown } from "../../../../shared/web/countdown";
import { timeOf } from "./sales";

const readOutEveryMs = 60_000;

/** How a sale stands, live. `onPhase` hears when it begins or ends, as the product's price then does. */
export function useStanding(sale: Offers.SaleRow | undefined, onPhase: () => void): SaleTicker.Standing | undefined {
  const ticker = sale && (`sale_ticker/${sale.id}` as const);
  const asked = useAnswer<SaleTicker.State>(async (signal) => (ticker ? reader().state(ticker, { signal }) : { ok: true, value: {} }), [ticker]);
  // Its events bring the whole standing: five reads a second would use up a shopper's rate.
  const [heard, setHeard] = useState<{ ticker: string; sale: SaleTicker.Standing }>();
  useEntityEvents(ticker, (event) => (event ? setHeard({ ticker: event.partitionKey, ...(event.payload as { sale: SaleTicker.Standing }) }) : asked.again()));
  const told = [asked.value?.sale, heard && heard.ticker === ticker ? heard.sale : undefined].flatMap((one) => one ?? []);
  const standing = told.sort((one, other) => other.number - one.number)[0];
  useEffect(() => void (standing && onPhase()), [standing?.phase]);
  return standing;
}

/** For a screen reader, which would do nothing else if it were told each unit that goes. */
function ReadOut({ standing }: { standing: SaleTicker.Standing }): JSX.Element {
  const [rounds, setRounds] = useState(0);
  useEffect(() => {
    const ticking = setInterval(() => setRounds((before) => before + 1), readOutEveryMs);
    return () => clearInterval(ticking);
  }, []);
  const said = useMemo(() => t("{count} left", { count: count(standing.left) }), [rounds, language.value]);
  return <p class="unseen" role="status">{said}</p>;
}

export function SaleBanner({ sale: { plan, sold }, standing }: { sale: Offers.SaleRow; standing: SaleTicker.Standing | undefined }): JSX.Element {
  const left = standing?.left ?? plan.quota - sold, planned = standing ? standing.phase === "planned" : timeOf(plan.from) > Date.now();
  return (
    <section class="sale stack tight" aria-label={plan.quota ? t("Flash sale") : t("Sale")}>
      <div class="row apart">
        <span class="kicker"><Icon of={bolt} />{plan.quota ? t("Flash sale") : t("Sale")}</span>
        <Countdown from={timeOf(plan.from)} until={timeOf(plan.until)} />
      </div>
      {planned && <p>{t("It will cost {price}.", { price: money(plan.price) })}</p>}
      {plan.quota > 0 && (
        <>
          <span class="gauge"><span style={{ width: `${(100 * left) / plan.quota}%` }} /></span>
          <div class="row apart small">
            <b>{t("{count} of {quota} left", { count: count(left), quota: count(plan.quota) })}</b>
            {plan.perCustomerMax > 0 && <span class="muted">{t("At most {count} per person", { count: plan.perCustomerMax })}</span>}
          </div>
          {standing && <ReadOut standing={standing} />}
        </>
      )}
    </section>
  );
}

/** Holds units for him; `onHeld` then puts them into his cart. Who has claimed the last one can claim it again. */
export function Claim({ sale, onHeld }: { sale: Offers.SaleRow; onHeld: (quantity: number) => void }): JSX.Element {
  const act = useAct(), [quantity, setQuantity] = useState(1), most = sale.plan.perCustomerMax || sale.plan.quota;
  if (!reachable.value || unrecognized) return <p class="notice warn">{t("Claiming needs a connection.")}</p>;
  if (!may("sale:claim")) return <a class="button primary large" href={loginAddress()}>{t("Log in to claim yours")}</a>;
  async function claim(): Promise<void> {
    if (await act.run(() => node.ask(`sale/${sale.id}`, "claim", { quantity }))) onHeld(quantity);
  }
  return (
    <div class="stack tight">
      <div class="buy">
        {most > 1 && <Stepper name={t("Quantity")} value={quantity} most={most} onChange={setQuantity} />}
        <button type="button" class="primary large" aria-disabled={act.busy} onClick={() => void claim()}>{t("Claim yours")}</button>
      </div>
      <p class="small muted">{t("What you claim is held for a few minutes while you check out.")}</p>
      <Refusal why={act.problem} />
    </div>
  );
}
