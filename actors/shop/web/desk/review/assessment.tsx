// A payment's fraud assessment, and what staff can decide about it.
import type { JSX } from "preact";
import { Badge, type Tone } from "../../../../../protocols/web/design/states";
import type { BvFraudView, BvRisk } from "../../../../../protocols/web/shared/client";
import { count, moment, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may, me } from "../../../../../protocols/web/shared/who";
import { CommandButton } from "../../../../../protocols/web/design/admin/command";
import { Card, some } from "../../../../../protocols/web/design/admin/lists";

type Entry = BvFraudView.Entry;

const fromLog = (value: number): number => Math.round(Math.expm1(value));
const either = (yes: string, no: string) => (value: number): string => (value ? yes : no);
const featureWords: Record<string, (value: number) => string> = {
  log_amount: () => "The amount",
  log_amount_over_usual: (value) => (value ? `${Math.exp(value).toFixed(1)} times the usual amount` : "A first payment, or the usual amount"),
  attempts_1h: (value) => `${some(value, "attempt")} in the last hour`,
  attempts_24h: (value) => `${some(value, "attempt")} in the last day`,
  log_spent_24h: (value) => `About ${count(fromLog(value))} US dollars spent in the last day`,
  failures_24h: (value) => `${some(value, "failed payment")} in the last day`,
  log_earlier_payments: (value) => some(fromLog(value), "earlier payment"),
  log_days_known: (value) => `Known for ${some(fromLog(value), "day")}`,
  new_destination: either("A new destination", "A known destination"),
  earlier_frauds: (value) => some(value, "earlier fraud"),
  guest: either("A guest", "Not a guest"),
  countries_differ: either("Billing and shipping countries differ", "No second country"),
  discounted: either("With a discount", "Without a discount"),
  pays_by_wallet: either("Paid by wallet", "Paid by card"),
  log_units: (value) => some(fromLog(value), "unit"),
  to_merchant: either("To a merchant", "To a person"),
  payee_frauds: (value) => `The payee has received ${some(value, "fraudulent payment")}`,
};

export const reasonsOf = ({ reasons }: BvRisk.Assessment): string =>
  reasons.map(({ feature, value }) => featureWords[feature]?.(value ?? 0) ?? feature).join(" · ");

export function scoreOf({ scores }: BvRisk.Assessment): string {
  const decisive = scores.find((score) => !score.shadow);
  return decisive ? `${Math.round((decisive.score ?? 0) * 100)} %` : "None";
}

/** What follows `order.`, `payment.` or `transfer.` in its ID. */
export const referenceOf = ({ id }: BvRisk.Assessment): string => id.slice(id.indexOf(".") + 1);

const reviewWords: Record<Exclude<Entry["review"], "unopened">, [string, Tone]> = {
  waiting: ["Waiting", "warn"], approved: ["Approved", "good"], rejected: ["Rejected", "bad"], expired: ["Not reviewed in time", "neutral"], withdrawn: ["Cancelled", "neutral"],
};
const actionWords: Record<BvRisk.Assessment["action"], [string, Tone]> = { allow: ["Allowed", "good"], review: ["Payment not completed", "neutral"], decline: ["Declined", "bad"] };

export function Outcome({ entry }: { entry: Entry }): JSX.Element {
  const [words, tone] = entry.review === "unopened" ? actionWords[entry.assessment.action] : reviewWords[entry.review];
  return (
    <span class="row badges">
      <Badge tone={tone}>{words}</Badge>
      {entry.source === "dispute" && <Badge tone="bad">Disputed as fraud</Badge>}
      {entry.source === "staff" && (entry.label === "fraud" ? <Badge tone="bad">Marked as fraud</Badge> : <Badge tone="good">Marked as legitimate</Badge>)}
    </span>
  );
}

export function Decisions({ entry, onDone }: { entry: Entry; onDone: () => void }): JSX.Element | null {
  const { assessment } = entry, entity = `bv_fraud_case/${assessment.id}` as const, of = referenceOf(assessment);
  if (!may("bv_fraud:review:any") || assessment.payer === me) return null;
  if (entry.review === "waiting") {
    const payment = assessment.subject === "checkout" ? `Order ${of} by ${assessment.payer}` : `Payment from ${assessment.payer} to ${assessment.destination}`;
    return (
      <div class="row">
        <CommandButton key="approve" label="Approve" of={of} class="small" title="Approve the payment" says="The payment is approved." onDone={onDone}
          send={(_, how) => node.ask(entity, "approve", {}, how)}>
          <p>{payment}: {money(assessment.amount)} will be charged.</p>
        </CommandButton>
        <CommandButton key="reject" label="Reject" of={of} class="small" danger title="Reject the payment as fraud" says="The payment is rejected." onDone={onDone}
          send={(_, how) => node.ask(entity, "reject", {}, how)}>
          <p>{payment}, {money(assessment.amount)}: its goods and money will be released. The payer sees a declined payment.</p>
        </CommandButton>
      </div>
    );
  }
  const labels = (["fraud", "legitimate"] as const).filter((label) => label !== entry.label);
  return (
    <div class="row">
      {labels.map((label) => (
        <CommandButton key={label} label={`Mark as ${label}`} of={of} class="small" title={`Mark the payment as ${label}`} says="The label is saved." onDone={onDone}
          send={(_, how) => node.ask(entity, "setLabel", { label }, how)}>
          <p>The label is used for training and for this payer’s next scores. It does not cancel or resume the payment.</p>
        </CommandButton>
      ))}
    </div>
  );
}

/** For the order page. Nothing if the order was not scored. */
export function FraudCheck({ orderId, status }: { orderId: string; status: string }): JSX.Element | null {
  const page = useAnswer((signal) => node.query("ListBvFraudAssessments", { assessment: `order.${orderId}` }, { signal }), [orderId, status]);
  const entry = page.value?.items[0];
  if (!entry) return null;
  return (
    <Card title="Fraud check">
      <Outcome entry={entry} />
      <dl class="facts">
        <dt>Score</dt><dd>{scoreOf(entry.assessment)}</dd>
        {entry.assessment.reasons.length > 0 && <><dt>Reasons</dt><dd>{reasonsOf(entry.assessment)}</dd></>}
        {entry.review === "waiting" && <><dt>Review by</dt><dd>{moment(entry.dueAt!)}</dd></>}
      </dl>
      <Decisions entry={entry} onDone={page.again} />
    </Card>
  );
}
