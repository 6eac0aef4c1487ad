import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Icon } from "../../../../../protocols/web/design/icon";
import type { Browse, Sale } from "../../../../../protocols/web/shared/client";
import { type Outcome, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { t } from "../../../../../protocols/web/shared/words";
import { askArticle, productAddress } from "../catalogue/articles";
import { Picture, Price } from "../catalogue/parts";
import { bolt } from "../icons";
import { language } from "../words/language";
import { Countdown } from "../../../../shared/web/countdown";
import { askSales, timeOf } from "./sales";

interface Featured {
  article?: Browse.Article;
  plan?: Sale.Plan;
}

async function askFeatured(signal: AbortSignal): Promise<Outcome<Featured>> {
  const sales = await askSales(signal), open = sales.ok ? sales.value.filter(({ plan, sold }) => !plan.quota || sold < plan.quota) : [];
  const plan = (open.find((one) => one.plan.quota) ?? open[0])?.plan, told = plan && (await askArticle(plan.sku, signal));
  return { ok: true, value: plan && told?.ok ? { plan, article: told.value.article } : {} };
}

/** The next sale, one with a quota before others; without any, a product of the list. */
export function Spotlight({ otherwise }: { otherwise: readonly Browse.Article[] | undefined }): JSX.Element {
  const featured = useAnswer(askFeatured, [language.value]).value, plan = featured?.plan;
  const article = featured && (featured.article ?? otherwise?.findLast((one) => one.inStock));
  return (
    <div class="spotlight">
      {article && (
        <Link href={productAddress(article.sku)}>
          <Picture of={article} sizes="(min-width: 60rem) 11rem, 5.5rem" />
          <div>
            <span class="kicker">{plan && <Icon of={bolt} />}{!plan ? t("Have a look") : plan.quota ? t("Flash sale") : t("Sale")}</span>
            <span class="name">{article.name}</span>
            {plan ? <Price price={plan.price} regularPrice={article.regularPrice ?? article.price} /> : <Price {...article} />}
            {plan && <span class="small muted"><Countdown from={timeOf(plan.from)} until={timeOf(plan.until)} /></span>}
          </div>
        </Link>
      )}
    </div>
  );
}
