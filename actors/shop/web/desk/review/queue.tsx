import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded } from "../../../../../protocols/web/design/states";
import type { BvFraudView, BvRisk } from "../../../../../protocols/web/shared/client";
import { moment, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { addressOf } from "../parts/address_of";
import { List, Tabs, useChoice } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import { Decisions, Outcome, reasonsOf, referenceOf, scoreOf } from "./assessment";

export const shield = "M12 3l7 2.5V11c0 4.5-2.8 8-7 10-4.2-2-7-5.5-7-10V5.5zM9 12l2.2 2.2L15 10";

const lists = { waiting: "Waiting", flagged: "All held or declined" };
const whenEmpty = { waiting: "No payment is waiting for a review.", flagged: "No payment has been held or declined." };

const Payment = ({ assessment }: { assessment: BvRisk.Assessment }): JSX.Element => (
  <>
    {assessment.subject === "checkout"
      ? <Link href={addressOf("orders", referenceOf(assessment))}>Order by {assessment.payer}</Link>
      : <>{assessment.payer} to {assessment.destination}</>}
    <p class="small muted">{reasonsOf(assessment)}</p>
  </>
);

const subjectWords = { checkout: "Checkouts", wallet: "Wallet payments" };

function PolicyLine({ policy: { subject, model, version, problem, currenciesWithoutRate } }: { policy: BvFraudView.PolicyStatus }): JSX.Element {
  const words = {
    none: `are scored by version ${version} of the model “${model}”.`,
    modelUnknown: `are all allowed, because the model “${model}” does not exist.`,
    noCurrentVersion: `are all allowed, because the model “${model}” has no current version.`,
    noKnownFeature: `all get the same score, because version ${version} of the model “${model}” uses none of their features.`,
  };
  return (
    <>
      <p class={problem === "none" ? undefined : "notice"}>{subjectWords[subject]} {words[problem]}</p>
      {currenciesWithoutRate.length > 0 && (
        <p class="notice warn">{subjectWords[subject]} in {currenciesWithoutRate.join(", ")} are scored without their amounts, because the policy has no exchange rate for them.</p>
      )}
    </>
  );
}

function Policies(): JSX.Element {
  const status = useAnswer((signal) => node.query("GetBvFraudStatus", {}, { signal }), []);
  return (
    <Loaded from={status}>
      {({ policies }) => (policies.length > 0
        ? <>{policies.map((policy) => <PolicyLine key={policy.subject} policy={policy} />)}</>
        : <p>Payments are scored once an admin has set a fraud policy.</p>)}
    </Loaded>
  );
}

export function ReviewQueue(): JSX.Element {
  const list = useChoice("list", lists), cursor = useQuery().get("cursor") || undefined, isQueue = list === "waiting";
  const page = useAnswer((signal) => node.query("ListBvFraudAssessments", { list, cursor }, { signal }), [list, cursor]);
  useLive({ types: ["bv_fraud_case"] }, 1, page.again);
  return (
    <Page title="Fraud review">
      <div class="stack">
        <Policies />
        <Tabs label="Payments" name="list" options={lists} />
        <Loaded from={page}>
          {(known) => (
            <List label={lists[list]} heads={["Payment", "#Amount", "#Score", isQueue ? "Review by" : "Outcome", "_Decision"]} of={known} icon={shield} none={whenEmpty[list]}>
              {(entry) => (
                <tr key={entry.assessment.id}>
                  <th scope="row" class="roomy"><Payment assessment={entry.assessment} /></th>
                  <td class="number">{money(entry.assessment.amount)}</td>
                  <td class="number">{scoreOf(entry.assessment)}</td>
                  {isQueue ? <td class="whole muted">{moment(entry.dueAt!)}</td> : <td><Outcome entry={entry} /></td>}
                  <td><Decisions entry={entry} onDone={page.again} /></td>
                </tr>
              )}
            </List>
          )}
        </Loaded>
      </div>
    </Page>
  );
}
