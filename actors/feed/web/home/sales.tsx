import type { JSX } from "preact";
import { Icon } from "../../../../protocols/web/design/icon";
import { Avatar } from "../../../../protocols/web/design/social/avatar";
import { Badge } from "../../../../protocols/web/design/states";
import { bolt } from "../../../../protocols/web/design/admin/icons";
import { count, money } from "../../../../protocols/web/shared/format";
import { Countdown } from "../../../shared/web/countdown";
import { hasPage } from "../../../../protocols/web/shared/who";
import type { Sale } from "../types";

/** The feed may still list sales from before the shop was switched off. */
export const hasShop = hasPage("/shop");

const productAddress = (sale: Sale): string => `/shop/products/${encodeURIComponent(sale.sku)}`;

const Remaining = ({ sale }: { sale: Sale }): JSX.Element => (
  <span class="small">{sale.quota > 0 && `${sale.left ? `${count(sale.left)} left` : "Sold out"} · `}<Countdown from={0} until={Date.parse(sale.until ?? "")} /></span>
);

export const Ticker = ({ sales }: { sales: readonly Sale[] }): JSX.Element => (
  <section class="ticker notice warn" aria-label="Flash sales">
    <ul class="plain">
      {sales.map((sale) => (
        <li key={sale.saleId} class="row">
          <a class="grow" href={productAddress(sale)}><Icon of={bolt} /> <bdi>{sale.name}</bdi> for {money(sale.price)}</a>
          <Remaining sale={sale} />
        </li>
      ))}
    </ul>
  </section>
);

export const SaleCard = ({ sale }: { sale: Sale }): JSX.Element => (
  <article class="card post" tabIndex={-1}>
    <Avatar id={sale.saleId} name=""><Icon of={bolt} /></Avatar>
    <div class="byline"><b>Flash sale</b><Badge tone="warn">Promoted</Badge></div>
    <div class="body row apart">
      <div><p><bdi>{sale.name}</bdi> is now {money(sale.price)}.</p><p class="muted"><Remaining sale={sale} /></p></div>
      <a class="button small" href={productAddress(sale)}>See the offer</a>
    </div>
  </article>
);
