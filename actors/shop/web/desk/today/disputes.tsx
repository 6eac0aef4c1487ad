import type { JSX } from "preact";
import { Badge } from "../../../../../protocols/web/design/states";
import type { DisputeList } from "../../../../../protocols/web/shared/client";
import { money } from "../../../../../protocols/web/shared/format";
import { PaymentLink } from "../orders/refunds";
import { Card } from "../../../../../protocols/web/design/admin/lists";

export const OpenDisputes = ({ disputes }: { disputes: DisputeList.DisputePage }): JSX.Element => (
  <Card title="Open disputes">
    <p class="muted">Respond to these in your payment provider’s dashboard before its deadline.</p>
    <ul class="plain ruled">
      {disputes.items.map((dispute) => (
        <li key={dispute.id} class="row">
          {dispute.wallet ? <span>Top-up of the wallet {dispute.wallet}</span> : <PaymentLink paymentId={dispute.paymentId} />}
          <Badge tone={dispute.inquiry ? "warn" : "bad"}>{dispute.inquiry ? "Inquiry" : "Chargeback"}</Badge>
          <span class="number last">{money(dispute.amount)}</span>
        </li>
      ))}
    </ul>
    {disputes.nextCursor && <p class="muted">More appear when these are closed.</p>}
  </Card>
);
