import type { JSX } from "preact";
import { Field } from "../../../../protocols/web/design/field";
import { parseAmount, typeAmount } from "../../../../protocols/web/shared/amounts";
import { decimalsOf, type Money } from "../../../../protocols/web/shared/format";
import { locale } from "../../../../protocols/web/shared/words";
import { useFocus } from "./use_focus";

export const memoSizeMax = 140;

/** Undefined unless it is an amount above 0. */
export function amountOf(text: string, currency: string): Money | undefined {
  const minor = parseAmount(text, decimalsOf(currency), locale.value);
  return minor ? { minor, currency } : undefined;
}

export const amountText = ({ minor, currency }: Money): string => typeAmount(minor, decimalsOf(currency), locale.value);

interface AmountFieldProps {
  currency: string;
  hint?: string;
  optional?: boolean;
  focused?: boolean;
}

/** Its form is not submitted before `amountOf(field("amount"), currency)` has a value, or it is optional and empty. */
export function AmountField({ currency, hint, optional = false, focused = false }: AmountFieldProps): JSX.Element {
  const own = useFocus<HTMLInputElement>(focused);
  const check = ({ currentTarget: input }: JSX.TargetedInputEvent<HTMLInputElement>): void => {
    const fits = !input.value || amountOf(input.value, currency);
    input.setCustomValidity(fits ? "" : `Type an amount above 0, such as ${amountText({ minor: 1250, currency })}.`);
  };
  return (
    <Field label={`Amount in ${currency}`} hint={hint}>
      <input ref={own} name="amount" class="amount" inputMode="decimal" autocomplete="off" required={!optional}
        placeholder={amountText({ minor: 0, currency })} onInput={check} />
    </Field>
  );
}

const currencies = ["USD", "EUR", "GBP", "JPY", "AUD", "BRL", "CAD", "CHF", "CNY", "CZK", "DKK", "HKD", "INR", "KRW", "MXN", "NOK", "NZD", "PLN", "SEK", "SGD", "TRY", "ZAR"];

export function CurrencyField({ hint }: { hint: string }): JSX.Element {
  const names = new Intl.DisplayNames(locale.value, { type: "currency" });
  return (
    <Field label="Currency" hint={hint}>
      <select name="currency">{currencies.map((code) => <option key={code} value={code}>{names.of(code)} ({code})</option>)}</select>
    </Field>
  );
}
