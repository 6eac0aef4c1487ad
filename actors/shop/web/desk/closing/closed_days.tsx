// The end-of-day job: its settings, and the closed days of the report's range.
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { Link } from "wouter-preact";
import { Badge, Loaded, Table } from "../../../../../protocols/web/design/states";
import type { BvDayEnd } from "../../../../../protocols/web/shared/client";
import { money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { type Outcome, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may } from "../../../../../protocols/web/shared/who";
import { CommandButton } from "../../../../../protocols/web/design/admin/command";
import { Input, Whole } from "../../../../../protocols/web/design/admin/fields";

const entity = "bv_day_end/main";
const flowNames = { sales: "Sales", refunds: "Refunds" };
/** How often the panel asks while a day that has ended is still open. */
const catchUpPollMs = 2000;

function Differences({ summary }: { summary: BvDayEnd.Summary }): JSX.Element {
  return (
    <>
      {summary.comparisons.filter((row) => row.expectedMinor !== row.foundMinor).map(({ book, flow, currency, expectedMinor, foundMinor }) => (
        <p key={`${currency}/${book}/${flow}`}>
          {flowNames[flow]} in the {book}: {money({ minor: foundMinor, currency })} instead of {money({ minor: expectedMinor, currency })}
        </p>
      ))}
      {summary.unmatchedOrders.map((id) => <p key={id}><Link href={`/desk/orders/${encodeURIComponent(id)}`}>Order {id}</Link></p>)}
    </>
  );
}

const DayRow = ({ day: { period, summary, agrees } }: { day: BvDayEnd.ClosedDay }): JSX.Element => (
  <tr>
    <th scope="row" class="whole">{period.day}</th>
    <td class="number">{summary.sales.map(({ netMinor, currency }) => money({ minor: netMinor, currency })).join(", ") || "None"}</td>
    <td>
      <Badge tone={agrees ? "good" : "bad"}>{agrees ? "Books agree" : "Books differ"}</Badge>
      <Differences summary={summary} />
    </td>
  </tr>
);

async function askEmail(signal: AbortSignal): Promise<Outcome<string>> {
  const settings = await node.state(entity, { signal });
  if (settings.ok) return { ok: true, value: settings.value.email };
  return settings.status === 404 ? { ok: true, value: "" } : settings;
}

function Settings({ enabled, onChange }: { enabled: boolean; onChange: () => void }): JSX.Element {
  const email = useAnswer(askEmail, []);
  function changed(): void {
    email.again();
    onChange();
  }
  return (
    <div class="row">
      <CommandButton label={enabled ? "Change address" : "Close days automatically"} title="End-of-day closing" verb="Save" says="Days are closed after midnight." onDone={changed}
        send={(typed, options) => node.ask(entity, "enable", { email: typed.maybe("email"), pastDays: typed.number("pastDays") }, options)}>
        <Loaded from={email}>
          {(address) => <Input key={address} label="E-mail address" name="email" type="email" value={address} maxLength={254} hint="Receives each day’s summary. Empty: no messages." />}
        </Loaded>
        {!enabled && <Whole label="Past days" name="pastDays" max={31} placeholder="0" hint="Also closes this many days before today." />}
      </CommandButton>
      {enabled && (
        <CommandButton label="Stop closing" title="Stop closing days?" danger says="Days are no longer closed." onDone={changed} send={(_, options) => node.ask(entity, "disable", {}, options)}>
          <p>The closed days are kept.</p>
        </CommandButton>
      )}
    </div>
  );
}

export function ClosedDays({ from, until }: { from: string; until: string }): JSX.Element {
  const open = useAnswer((signal) => node.query("GetBvOpenDay", {}, { signal }), []), period = open.value?.period;
  const closed = useAnswer((signal) => node.query("ListBvClosedDays", { from, until }, { signal }), [from, until, open.value?.previousDay], true);
  const overdue = period?.ends !== undefined && Date.parse(period.ends) < Date.now();
  useEffect(() => {
    const timer = overdue ? setInterval(open.again, catchUpPollMs) : undefined;
    return () => clearInterval(timer);
  }, [overdue, open.again]);
  return (
    <section class="stack">
      <div class="row apart">
        <h2>Closed days</h2>
        {open.value && may("shop:write") && <Settings enabled={period !== undefined} onChange={open.again} />}
      </div>
      <Loaded from={open}>
        {() => (
          <p class="muted">
            {period ? `${period.day} ${overdue ? "is being closed" : "is closed next, after midnight"}. ` : "Closing is off. "}
            A closed day’s sales are compared with the payments, the invoices and the ledger.
          </p>
        )}
      </Loaded>
      <Loaded from={closed}>
        {({ items }) => items.length > 0 && (
          <Table label="Results by day">
            <thead><tr><th>Day</th><th class="number">With tax</th><th>Check</th></tr></thead>
            <tbody>{items.map((day) => <DayRow key={day.period.day} day={day} />)}</tbody>
          </Table>
        )}
      </Loaded>
    </section>
  );
}
