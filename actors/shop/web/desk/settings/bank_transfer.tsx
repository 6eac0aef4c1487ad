import type { JSX } from "preact";
import type { Shop } from "../../../../../protocols/web/shared/client";
import { Input, Whole } from "../../../../../protocols/web/design/admin/fields";
import { Card } from "../../../../../protocols/web/design/admin/lists";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";

const accountPattern = "[A-Za-z0-9 \\-]*";

export const BankTransferFields = ({ of }: { of: Shop.Terms["bankTransfer"] }): JSX.Element => (
  <Card title="Bank transfer">
    <p class="muted">With an account here, customers can pay by bank transfer. Their goods stay reserved until it is due.</p>
    <div class="fields">
      <Input label="Account holder" name="bankHolder" value={of?.account.holder} maxLength={100} />
      <Input label="IBAN or account number" name="bankNumber" value={of?.account.number} pattern={accountPattern} maxLength={50} />
      <Input label="BIC or bank code" name="bankCode" value={of?.account.bankCode} pattern={accountPattern} maxLength={20} />
      <Input label="Bank" name="bankName" value={of?.account.bankName} maxLength={100} />
      <Whole label="Days to pay" name="bankDays" value={of?.days} placeholder="7" min={1} max={60} />
    </div>
  </Card>
);

export function typedBankTransfer(typed: Typed): Shop.Terms_Input["bankTransfer"] {
  const account = { holder: typed.text("bankHolder"), number: typed.text("bankNumber"), bankCode: typed.text("bankCode"), bankName: typed.text("bankName") };
  return account.holder || account.number ? { account, days: typed.number("bankDays") || 7 } : undefined;
}
