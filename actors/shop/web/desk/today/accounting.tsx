// What a VAT return needs: the tax by country and rate, and the orders, invoices and payments as CSV.
import type { JSX } from "preact";
import { Loaded, Refusal, Table } from "../../../../../protocols/web/design/states";
import type { Desk } from "../../../../../protocols/web/shared/client";
import { money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAct, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may } from "../../../../../protocols/web/shared/who";
import { countryName } from "../orders/labels";

interface Period {
  from: string;
  until: string;
}

/** Long enough for the browser to start saving the file. */
const fileLifeMs = 60_000;
const amounts = { salesMinor: "Sales", refundsMinor: "Refunds", netMinor: "Net", taxMinor: "Tax" };

const TaxRow = ({ name, rate, of }: { name: string; rate: string; of: Desk.TaxFigures }): JSX.Element => (
  <tr>
    <th scope="row" class="whole">{name}</th>
    <td class="number">{rate}</td>
    {(Object.keys(amounts) as (keyof typeof amounts)[]).map((key) => <td key={key} class="number">{money({ minor: of[key], currency: of.currency })}</td>)}
  </tr>
);

const TaxTable = ({ rows, total }: { rows: readonly Desk.TaxFigures[]; total: Desk.TaxFigures }): JSX.Element => (
  <Table label={`Tax in ${total.currency}`}>
    <thead><tr><th>Country</th>{["Rate", ...Object.values(amounts)].map((name) => <th key={name} class="number">{name}</th>)}</tr></thead>
    <tbody>
      {rows.filter((row) => row.currency === total.currency).map((row) => (
        <TaxRow key={`${row.country}/${row.region}/${row.percent}`} name={[countryName(row.country) || "Unknown", row.region].filter(Boolean).join(", ")}
          rate={row.percent ? `${row.percent}%` : "None"} of={row} />
      ))}
    </tbody>
    <tfoot><TaxRow name="All countries" rate="" of={total} /></tfoot>
  </Table>
);

export function Accounting({ from, until }: Period): JSX.Element {
  const report = useAnswer((signal) => node.query("TaxByRate", { from, until }, { signal }), [from, until]), act = useAct();
  async function save(query: "OrdersAsCsv" | "InvoicesAsCsv" | "PaymentsAsCsv", name: string): Promise<void> {
    const file = await act.run(() => node.query(query, { from, until }));
    if (!file) return;
    const href = URL.createObjectURL(file);
    Object.assign(document.createElement("a"), { href, download: `${name}-${from}-${until}.csv` }).click();
    setTimeout(() => URL.revokeObjectURL(href), fileLifeMs);
  }
  return (
    <section class="stack">
      <div class="row apart">
        <h2>Tax by country and rate</h2>
        <div class="row">
          <button type="button" aria-disabled={act.busy} onClick={() => void save("OrdersAsCsv", "orders")}>Orders as CSV</button>
          {may("invoice:read:any") && <button type="button" aria-disabled={act.busy} onClick={() => void save("InvoicesAsCsv", "invoices")}>Invoices as CSV</button>}
          {may("payment:read:any") && <button type="button" aria-disabled={act.busy} onClick={() => void save("PaymentsAsCsv", "payments")}>Payments as CSV</button>}
        </div>
      </div>
      <Refusal why={act.problem} />
      <Loaded from={report}>{({ rows, totals }) => totals.map((total) => <TaxTable key={total.currency} rows={rows} total={total} />)}</Loaded>
    </section>
  );
}
