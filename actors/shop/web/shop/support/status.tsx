import type { JSX } from "preact";
import { Badge } from "../../../../../protocols/web/design/states";
import type { SupportCase } from "../../../../../protocols/web/shared/client";
import { t } from "../../../../../protocols/web/shared/words";

/** As the customer sees it. */
export function CaseStatus({ state }: { state: SupportCase.State }): JSX.Element {
  if (state.status === "closed") return <Badge>{t("Closed")}</Badge>;
  if (!state.waitingSince) return <Badge tone="good">{t("Answered")}</Badge>;
  return <Badge tone="info">{state.agent ? t("With an agent") : t("Waiting for an agent")}</Badge>;
}
