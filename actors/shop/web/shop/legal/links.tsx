import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { legalAddress, legalTitles } from "../../shared/legal_pages";
import { t } from "../../../../../protocols/web/shared/words";
import { settings } from "../settings";

export function LegalLinks(): JSX.Element | null {
  const pages = settings.value?.pages ?? [], titles = legalTitles();
  if (pages.length === 0) return null;
  return <nav aria-label={t("Legal information")}>{pages.map((kind) => <Link key={kind} href={legalAddress(kind)}>{titles[kind]}</Link>)}</nav>;
}

/** For the checkout. The pages open in a new tab, so that the form stays as it is. */
export function LegalNotice(): JSX.Element | null {
  const pages = settings.value?.pages ?? [], titles = legalTitles();
  if (pages.length === 0) return null;
  return (
    <p class="small muted">
      {t("Please read before you order:")}
      {pages.map((kind, index) => (
        <span key={kind}>{index > 0 ? ", " : " "}<a href={legalAddress(kind)} target="_blank" title={t("Opens in a new tab")}>{titles[kind]}</a></span>
      ))}
    </p>
  );
}
