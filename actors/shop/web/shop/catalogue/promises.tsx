import type { JSX } from "preact";
import { Icon } from "../../../../../protocols/web/design/icon";
import { money } from "../../../../../protocols/web/shared/format";
import { t } from "../../../../../protocols/web/shared/words";
import { back, sheet, van } from "../icons";
import { useTerms } from "../terms";

/** What the shop's terms mean for a buyer. */
export function Promises({ currency }: { currency: string }): JSX.Element | null {
  const terms = useTerms().value?.terms;
  if (!terms) return null;
  const prices = terms.shipping.flatMap((one) => one.rates).filter((one) => one.price.currency === currency && !one.goodsMinMinor).map((one) => one.price.minor);
  return (
    <ul class="promises plain">
      {prices.length > 0 && <li><Icon of={van} />{t("Shipping from {price}", { price: money({ minor: Math.min(...prices), currency }) })}</li>}
      {terms.returnDays > 0 && <li><Icon of={back} />{t("Returns within {days} days", { days: terms.returnDays })}</li>}
      {terms.taxRates.length > 0 && <li><Icon of={sheet} />{terms.taxIncluded ? t("Prices include tax") : t("Tax is added at checkout")}</li>}
    </ul>
  );
}
