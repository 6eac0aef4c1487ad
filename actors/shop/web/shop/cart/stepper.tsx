import type { JSX } from "preact";
import { Icon, plus } from "../../../../../protocols/web/design/icon";
import { t } from "../../../../../protocols/web/shared/words";
import { minus } from "../icons";

interface StepperProps {
  name: string;
  value: number;
  least?: number;
  /** Default: what a cart can be asked for. Its shop may allow less, and then says so. */
  most?: number;
  onChange: (value: number) => void;
}

/** At its ends a button does nothing, but keeps the focus. */
export function Stepper({ name, value, least = 1, most = 1000, onChange }: StepperProps): JSX.Element {
  const step = (label: string, icon: string, to: number) => {
    const possible = to >= least && to <= most;
    return <button type="button" class="quiet" aria-label={label} aria-disabled={!possible} onClick={() => possible && onChange(to)}><Icon of={icon} /></button>;
  };
  return <div class="stepper" role="group" aria-label={name}>{step(t("One less"), minus, value - 1)}<output>{value}</output>{step(t("One more"), plus, value + 1)}</div>;
}
