import { signal } from "@preact/signals";
import type { FunctionComponent } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { Page } from "./page";
import { t } from "../shared/words";

/** A view whose code is fetched when it is first shown. */
export function late<Props extends object>(load: () => Promise<FunctionComponent<Props>>): FunctionComponent<Props> {
  const loaded = signal<FunctionComponent<Props>>();
  return (props) => {
    const View = loaded.value, [failed, setFailed] = useState(false);
    useLayoutEffect(() => void load().then((view) => (loaded.value = view), () => setFailed(true)), []);
    if (View) return <View {...props} />;
    if (!failed) return <p class="loading" role="status">{t("Loading…")}</p>;
    // A browser remembers that a module has failed, and after a new release the file is gone: only a new page helps.
    return <Page title={t("This page could not be loaded")}><p><button type="button" onClick={() => location.reload()}>{t("Try again")}</button></p></Page>;
  };
}
