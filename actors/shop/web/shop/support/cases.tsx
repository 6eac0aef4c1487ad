// The customer's support cases, and the form that opens one.
import type { JSX } from "preact";
import { Link, useLocation, useSearch } from "wouter-preact";
import { Field, submitted } from "../../../../../protocols/web/design/field";
import { Icon } from "../../../../../protocols/web/design/icon";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded, Refusal } from "../../../../../protocols/web/design/states";
import { moment } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { orderNumber } from "../../shared/order_status";
import { type Outcome, useAct, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { loggedIn } from "../../../../../protocols/web/shared/who";
import { t } from "../../../../../protocols/web/shared/words";
import { reader, useEntityEvents } from "../asking";
import { arrow } from "../icons";
import { becomeGuest, shopper } from "../shopper";
import { language } from "../words/language";
import { limitLength, messageLengthMax, retryOptions } from "./conversation";
import { CaseStatus } from "./status";
import "../cart/cart.css";
import "../orders/orders.css";

const subjectLengthMax = 120, casesShownMax = 200;

function AboutOrder({ id }: { id: string }): JSX.Element {
  const order = useAnswer((signal) => reader().state(`order/${id}`, { signal }), [id]).value;
  return <p>{t("About")}: <Link href={`/shop/orders/${encodeURIComponent(id)}`}>{order ? t("Order {number}", { number: orderNumber(order) }) : t("Your order")}</Link></p>;
}

function NewCase({ orderId }: { orderId: string | undefined }): JSX.Element {
  const act = useAct(), [, navigate] = useLocation();
  const open = async (field: (name: string) => string): Promise<Outcome<{ caseId: string }>> => {
    const status = shopper.value ? 200 : await becomeGuest();
    if (!shopper.value) return { ok: false, code: "login_required", detail: "", status: status === 0 || status >= 429 ? 0 : 401 };
    const request = { subject: field("subject"), text: field("text"), email: field("email") || undefined, orderId, language: language.value };
    return node.ask("bv_support_requester", "openCase", request, retryOptions(act));
  };
  const submit = submitted(async (field) => {
    const opened = await act.run(() => open(field));
    if (opened) navigate(`/shop/support/${opened.caseId}`);
  });
  const emailHint = orderId ? t("If you leave it empty, we send our answers to the order's address.")
    : loggedIn ? t("If you leave it empty, we send our answers to your account's address.") : t("Without an address, you see our answers only in this browser.");
  return (
    <form class="card stack" onSubmit={submit}>
      <h2>{t("Ask us")}</h2>
      {orderId && <AboutOrder id={orderId} />}
      <Field label={t("Subject")}><input name="subject" dir="auto" required onInput={limitLength(subjectLengthMax)} /></Field>
      <Field label={t("Your message")}><textarea name="text" rows={5} dir="auto" required onInput={limitLength(messageLengthMax)} /></Field>
      <Field label={t("E-mail (optional)")} hint={emailHint}><input name="email" type="email" autocomplete="email" maxLength={254} /></Field>
      <Refusal why={act.problem} />
      <div class="row end"><button class="primary" aria-disabled={act.busy}>{t("Send")}</button></div>
    </form>
  );
}

function MyCases(): JSX.Element {
  const page = useAnswer((signal) => reader().query("MyBvCases", { limit: casesShownMax }, { signal }), []);
  // A customer's stream is about one entity.
  const newest = page.value?.items.find((row) => row.status !== "closed");
  useEntityEvents(newest && `bv_case/${newest.id}`, page.again);
  return (
    <Loaded from={page}>
      {({ items }) => items.length > 0 && (
        <section class="stack">
          <h2>{t("Your cases")}</h2>
          <ul class="history plain">
            {items.map((row) => (
              <li key={row.id}>
                <Link class="card" href={`/shop/support/${row.id}`}>
                  <span class="stack tight"><b dir="auto">{row.subject}</b><span class="small muted">{row.updatedAt && moment(row.updatedAt)}</span></span>
                  <span class="row"><CaseStatus state={row} /><Icon of={arrow} /></span>
                </Link>
              </li>
            ))}
          </ul>
        </section>
      )}
    </Loaded>
  );
}

export function Cases(): JSX.Element {
  const orderId = new URLSearchParams(useSearch()).get("order") || undefined, cases = shopper.value && <MyCases />;
  return (
    <div class="narrower narrowest">
      <Page title={t("Support")}>
        {!orderId && cases}
        <NewCase orderId={orderId} />
        {orderId && cases}
      </Page>
    </div>
  );
}
