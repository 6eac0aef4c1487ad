import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { parseAmount, typeAmount } from "../shared/amounts";
import { decimalsOf, type Money } from "../shared/format";
import { locale, t } from "../shared/words";
import { Field } from "./field";

/** What was typed into an `AmountField`; undefined if it is empty, or no amount. */
export function amountOf(text: string, currency: string): Money | undefined {
  const minor = parseAmount(text, decimalsOf(currency), locale.value);
  return minor === undefined ? undefined : { minor, currency };
}

interface AmountFieldProps {
  label: string;
  name: string;
  currency: string;
  /** What stands in it to begin with. */
  minor?: number | undefined;
  hint?: string | undefined;
  required?: boolean;
  autofocus?: boolean;
}

/** Its form is not submitted while it holds anything but an amount. */
export function AmountField({ label, currency, minor, hint, ...rest }: AmountFieldProps): JSX.Element {
  const typed = (units: number): string => typeAmount(units, decimalsOf(currency), locale.value);
  const [text, setText] = useState(minor === undefined ? "" : typed(minor)), [told, tell] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  const wrong = text.trim() && !amountOf(text, currency) ? t("Type an amount, such as {example}.", { example: typed(1250) }) : "";
  useLayoutEffect(() => input.current?.setCustomValidity(wrong), [wrong]);
  return (
    <Field label={`${label} (${currency})`} hint={hint} wrong={told ? wrong : undefined}>
      <input ref={input} {...rest} value={text} inputMode="decimal" autocomplete="off"
        onInput={(event) => { setText(event.currentTarget.value); tell(false); }} onInvalid={() => tell(true)} />
    </Field>
  );
}
