import type { BvStorefront } from "../../../../protocols/web/shared/client";
import { t } from "../../../../protocols/web/shared/words";

export type PageKind = BvStorefront.LegalPage["kind"];

export const legalTitles = (): Record<PageKind, string> => ({
  terms: t("Terms of sale"),
  privacy: t("Privacy policy"),
  withdrawal: t("Right of withdrawal"),
  contact: t("Contact and imprint"),
});

export const legalAddress = (kind: PageKind): string => `/shop/legal/${kind}`;
