import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Dialog } from "../../../../../protocols/web/design/dialog";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded } from "../../../../../protocols/web/design/states";
import type { Desk, InvoiceBook, Order } from "../../../../../protocols/web/shared/client";
import { moment, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { type Outcome, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { sheet } from "../icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { addressOf } from "../parts/address_of";
import { List } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";

type Paper = InvoiceBook.Document;
const pagesMax = 10, pageSize = 200;

const kindOf = (paper: Paper): string => (paper.refundId ? "Credit note" : "Invoice");
const PaperLink = ({ of }: { of: Paper }): JSX.Element => <a href={`/api/invoices/${encodeURIComponent(of.number)}`} target="_blank" rel="noopener">{of.number}</a>;

/** No query names an order's papers, so the newest are looked through. Its invoice is the oldest of them. */
async function askPapers(orderId: string, signal: AbortSignal): Promise<Outcome<{ papers: Paper[]; all: boolean }>> {
  const papers: Paper[] = [];
  for (let pages = 0, cursor: string | undefined; pages < pagesMax; ++pages) {
    const page = await node.query("ListInvoices", { limit: pageSize, cursor }, { signal });
    if (!page.ok) return page;
    papers.push(...page.value.items.filter((one) => one.orderId === orderId));
    cursor = page.value.nextCursor;
    if (!cursor || papers.some((one) => !one.refundId)) return { ok: true, value: { papers, all: true } };
  }
  return { ok: true, value: { papers, all: false } };
}

function PapersOf({ orderId }: { orderId: string }): JSX.Element {
  const found = useAnswer((signal) => askPapers(orderId, signal), [orderId]);
  return (
    <Loaded from={found}>
      {({ papers, all }) => (
        <>
          <ul class="plain ruled">
            {papers.toReversed().map((one) => <li key={one.number} class="row apart"><span>{kindOf(one)} <PaperLink of={one} /></span><span class="muted">{moment(one.issuedAt!)}</span></li>)}
          </ul>
          {all && !papers.length && <p class="row apart">The invoice is being created.<button type="button" class="small" onClick={found.again}>Check again</button></p>}
          {!all && <p class="notice">Its invoice is not among the newest {pagesMax * pageSize}. <Link href="/desk/invoices">The list of invoices</Link> has it.</p>}
        </>
      )}
    </Loaded>
  );
}

export function Papers({ order }: { order: Order.State }): JSX.Element {
  const [open, setOpen] = useState(false);
  return (
    <>
      <button type="button" class="small" onClick={() => setOpen(true)}>Invoice</button>
      {open && <Dialog title="Invoice and credit notes" onClose={() => setOpen(false)}><PapersOf orderId={order.id} /></Dialog>}
    </>
  );
}

const SummaryCells = ({ of }: { of: Desk.InvoiceSummary | undefined }): JSX.Element => (
  <><td class="clipped">{of?.customerName || of?.customer}</td><td class="number">{of && money(of.total)}</td></>
);

export function Invoices(): JSX.Element {
  const cursor = useQuery().get("cursor") || undefined;
  const papers = useAnswer((signal) => node.query("ListInvoices", { cursor }, { signal }), [cursor]);
  useLive({ types: ["invoice_book"] }, 1, papers.again);
  return (
    <Page title="Invoices" about="Each opens as a page to print. Reports has them as CSV.">
      <Loaded from={papers}>
        {(page) => (
          <List label="Invoices" heads={["Number", "Kind", "Issued", "Customer", "#Amount", "Order"]} of={page} icon={sheet} none="Once the store settings are saved, each paid order gets an invoice.">
            {(one) => (
              <tr key={one.number}>
                <td class="whole"><PaperLink of={one} /></td>
                <td class="whole">{kindOf(one)}</td>
                <td class="whole">{moment(one.issuedAt!)}</td>
                <SummaryCells of={page.summaries.find((summary) => summary.number === one.number)} />
                <td class="clipped"><Link href={addressOf("orders", one.orderId)}>{one.orderId}</Link></td>
              </tr>
            )}
          </List>
        )}
      </Loaded>
    </Page>
  );
}
