import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { Chart } from "../../../../../protocols/web/design/chart";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded, Table } from "../../../../../protocols/web/design/states";
import type { BvAnalytics } from "../../../../../protocols/web/shared/client";
import { count, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { visible } from "../../../../../protocols/web/shared/use_events";
import { locale } from "../../../../../protocols/web/shared/words";
import { Card, Figure, Tabs, useChoice } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import { useShop } from "../parts/shop";

const periods = { hour: "60 minutes", day: "24 hours", week: "7 days", month: "30 days" };
type Period = keyof typeof periods;
const units: Record<Period, string> = { hour: "Minute", day: "Hour", week: "Day", month: "Day" };
const stages = [["carts", "Carts"], ["checkouts", "Checkouts"], ["payments", "Payments"]] as const;

/** Windows move on without any event, and following every cart would cost more than it shows. */
const refreshMs = 10_000;

const share = (part: number, whole: number): string => (whole ? (part / whole).toLocaleString(locale.value, { style: "percent" }) : "–");

function Funnel({ total }: { total: BvAnalytics.BvSalesWindow }): JSX.Element {
  const widest = Math.max(1, ...stages.map(([key]) => total[key]));
  return (
    <Card title="From cart to payment">
      <Table label="Funnel">
        <thead><tr><th>Stage</th><th class="number">Count</th><th class="number">Of the previous stage</th></tr></thead>
        <tbody>
          {stages.map(([key, name], index) => (
            <tr key={key}>
              <th scope="row" class="full">{name}<progress max={widest} value={total[key]} aria-hidden="true" /></th>
              <td class="number">{count(total[key])}</td>
              <td class="number">{share(total[key], index ? total[stages[index - 1]![0]] : 0)}</td>
            </tr>
          ))}
        </tbody>
      </Table>
      <p class="small muted">Each stage counts when it happens, so a share can exceed 100% in a short period.</p>
    </Card>
  );
}

function Figures({ sales, period }: { sales: BvAnalytics.BvLiveSales; period: Period }): JSX.Element {
  const { total, windows, timeZone } = sales, shop = useShop();
  const codes = total.paid.length ? total.paid.map((amount) => amount.currency) : [shop.currency];
  const currencies = Object.fromEntries([...codes.filter((code) => code === shop.currency), ...codes].map((code) => [code, code]));
  const currency = useChoice("currency", currencies), format = (minor: number): string => money({ minor, currency });
  const paidIn = (figures: BvAnalytics.BvSalesWindow): number => figures.paid.find((amount) => amount.currency === currency)?.minor ?? 0;
  const across = units[period];
  const style: Intl.DateTimeFormatOptions = across === "Day" ? { day: "numeric", month: "short" } : { timeStyle: "short" };
  const labels = windows.map(({ from = "" }) => new Date(from).toLocaleString(locale.value, { ...style, timeZone }));
  return (
    <div class="stack">
      {codes.length > 1 && <Tabs label="Currency" name="currency" options={currencies} />}
      <dl class="columns">
        <Figure name="Paid" value={format(paidIn(total))} />
        <Figure name="Payments" value={count(total.payments)} />
        <Figure name="Conversion" value={share(total.payments, total.carts)} />
      </dl>
      <Card title={`Paid in ${currency}`}>
        <Chart title={`Paid in ${currency}`} across={across} labels={labels} format={format} series={[{ name: "Paid", values: windows.map(paidIn) }]} />
      </Card>
      <div class="columns halves">
        <Funnel total={total} />
        <Card title="Stages over time">
          <Chart title="Payments, checkouts and carts" across={across} labels={labels} format={count}
            series={stages.map(([key, name]) => ({ name, values: windows.map((figures) => figures[key]) })).reverse()} />
        </Card>
      </div>
    </div>
  );
}

export function LiveSales(): JSX.Element {
  const period = useChoice("period", periods);
  const sales = useAnswer((signal) => node.query("GetBvLiveSales", { period }, { signal }), [period]);
  useLive({ types: ["order"] }, 1, sales.again);
  useEffect(() => {
    const timer = visible.value ? setInterval(sales.again, refreshMs) : undefined;
    return () => clearInterval(timer);
  }, [visible.value, sales.again]);
  return (
    <Page title="Live sales" about="Payments include tax and shipping, before refunds. Times are in the shop’s time zone.">
      <div class="stack">
        <Tabs label="Period" name="period" options={periods} />
        <Loaded from={sales}>{(known) => <Figures sales={known} period={period} />}</Loaded>
      </div>
    </Page>
  );
}
