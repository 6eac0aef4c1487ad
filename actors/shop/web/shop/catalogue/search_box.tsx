import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { useLocation, useSearch } from "wouter-preact";
import { submitted } from "../../../../../protocols/web/design/field";
import { Icon, lens } from "../../../../../protocols/web/design/icon";
import { t } from "../../../../../protocols/web/shared/words";
import { listAddress, wishesNow } from "./wishes";

/** Between two keys of somebody who is still typing. */
const pauseMs = 180;

/** Searches the whole catalogue as one types, from any page. */
export function SearchBox(): JSX.Element {
  const [at, navigate] = useLocation(), search = useSearch();
  const input = useRef<HTMLInputElement>(null), pause = useRef<ReturnType<typeof setTimeout>>(), ledTo = useRef("");

  useEffect(() => {
    if (location.pathname + location.search === ledTo.current) return;
    clearTimeout(pause.current);
    ledTo.current = "";
    input.current!.value = wishesNow().get("text") ?? "";
  }, [at, search]);

  function look(): void {
    clearTimeout(pause.current);
    ledTo.current = listAddress({ text: input.current!.value.trim() });
    // One search is one step back, however many letters it has.
    navigate(ledTo.current, { replace: wishesNow().has("text") });
  }
  function typed(): void {
    clearTimeout(pause.current);
    pause.current = setTimeout(look, pauseMs);
  }

  return (
    <form class="search" role="search" onSubmit={submitted(look)}>
      <Icon of={lens} />
      <input ref={input} type="search" name="text" aria-label={t("Search products")} placeholder={t("Search products")} maxLength={200} autocomplete="off" data-keeps-focus onInput={typed} />
    </form>
  );
}
