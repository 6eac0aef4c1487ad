import type { JSX } from "preact";
import { Heading } from "../../../../protocols/web/design/page";
import { t } from "../../../../protocols/web/shared/words";
import { settings } from "./settings";

/** The built-in tagline belongs to the built-in headline, so a merchant's headline does not get it. */
export function Headline(): JSX.Element {
  const { headline, tagline } = settings.value?.appearance ?? {};
  const below = tagline || (!headline && t("Browse the whole range, order in a minute, and follow your order as it moves."));
  return <><Heading title={headline || t("Find something to keep")} />{below && <p>{below}</p>}</>;
}
