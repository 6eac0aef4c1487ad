import type { JSX } from "preact";
import { Chart } from "../../../../../protocols/web/design/chart";
import { Page } from "../../../../../protocols/web/design/page";
import { Empty, Loaded, Table } from "../../../../../protocols/web/design/states";
import type { Desk } from "../../../../../protocols/web/shared/client";
import { count, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { locale } from "../../../../../protocols/web/shared/words";
import { ClosedDays } from "../closing/closed_days";
import { columns } from "../icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { Input } from "../../../../../protocols/web/design/admin/fields";
import { Card, Tabs, useChoice } from "../../../../../protocols/web/design/admin/lists";
import { Accounting } from "./accounting";
import { dayMs, daysAfter } from "./calendar";

const groupings = { day: "Day", product: "Product", category: "Category", channel: "Channel" };
const amounts = { grossMinor: "Goods", discountsMinor: "Discounts", shippingMinor: "Shipping", taxMinor: "Tax", refundsMinor: "Refunds", netMinor: "With tax", netOfTaxMinor: "Net" };
type Grouping = keyof typeof groupings;
type UnitColumn = [key: "units" | "returnedUnits" | "netUnits", name: string];

const unitColumns = (by: Grouping): UnitColumn[] => (by === "product" ? [["units", "Units"], ["returnedUnits", "Returned"], ["netUnits", "Net units"]] : [["units", "Units"]]);

const shortDay = (day: string): string => new Date(day).toLocaleDateString(locale.value, { day: "numeric", month: "short", timeZone: "UTC" });

const Row = ({ name, of, by }: { name: string; of: Desk.Figures; by: Grouping }): JSX.Element => (
  <tr>
    <th scope="row" class="whole">{name}</th>
    {unitColumns(by).map(([key]) => <td key={key} class="number">{count(of[key])}</td>)}
    {(Object.keys(amounts) as (keyof typeof amounts)[]).map((key) => <td key={key} class="number">{money({ minor: of[key], currency: of.currency })}</td>)}
  </tr>
);

function InCurrency({ report, total, by }: { report: Desk.Report; total: Desk.Figures; by: Grouping }): JSX.Element {
  const { currency } = total, rows = report.rows.filter((one) => one.currency === currency);
  if (by !== "day") rows.sort((one, other) => other.netOfTaxMinor - one.netOfTaxMinor);
  const days = Array.from({ length: (Date.parse(report.until) - Date.parse(report.from)) / dayMs + 1 }, (_, at) => daysAfter(report.from, at));
  const each = (of: (row: Desk.Figures) => number): number[] => days.map((day) => rows.filter((one) => one.key === day).map(of)[0] ?? 0);
  return (
    <div class="stack">
      {by === "day" && days.length > 1 && (
        <Card title={`Day by day, in ${currency}`}>
          <Chart title={`Paid and refunded in ${currency}`} across="Day" labels={days.map(shortDay)} format={(minor) => money({ minor, currency })}
            series={[{ name: "Paid", values: each((one) => one.netMinor + one.refundsMinor) }, { name: "Refunded", values: each((one) => one.refundsMinor) }]} />
        </Card>
      )}
      <Table label={`Sales in ${currency}`}>
        <thead><tr><th>{groupings[by]}</th>{[...unitColumns(by).map(([, name]) => name), ...Object.values(amounts)].map((name) => <th key={name} class="number">{name}</th>)}</tr></thead>
        <tbody>{rows.map((one) => <Row key={one.key} name={by === "day" ? shortDay(one.key) : one.key} of={one} by={by} />)}</tbody>
        <tfoot><Row name="Total" of={total} by={by} /></tfoot>
      </Table>
    </div>
  );
}

export function Reports(): JSX.Element {
  const query = useQuery(), by = useChoice("by", groupings), from = query.get("from") || undefined, until = query.get("until") || undefined;
  const report = useAnswer((signal) => node.query("SalesReport", { by, from, until }, { signal }), [by, from, until]);
  return (
    <Page title="Reports" about="Net is goods − discounts + shipping − refunds, without tax. A sale counts when it is paid, a refund when it is made.">
      <div class="stack">
        <div class="filters">
          <Tabs label="Grouped by" name="by" options={groupings} />
          <Input type="date" label="From" name="from" value={from ?? report.value?.from} onChange={(event) => query.go({ from: event.currentTarget.value }, true)} />
          <Input type="date" label="Until" name="until" value={until ?? report.value?.until} onChange={(event) => query.go({ until: event.currentTarget.value }, true)} />
        </div>
        <Loaded from={report}>
          {(known) => known.totals.length
            ? known.totals.map((total) => <InCurrency key={total.currency} report={known} total={total} by={by} />)
            : <div class="card"><Empty icon={columns}><p>Nothing was sold in these days.</p></Empty></div>}
        </Loaded>
        {report.value && <Accounting from={report.value.from} until={report.value.until} />}
        {report.value && <ClosedDays from={report.value.from} until={report.value.until} />}
      </div>
    </Page>
  );
}
