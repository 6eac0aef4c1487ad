// What stands where an answer will be, or should have been.
import type { ComponentChildren, JSX } from "preact";
import type { Problem } from "../shared/client";
import type { Answer } from "../shared/use_answer";
import { loginAddress } from "../shared/who";
import { sentence, t } from "../shared/words";
import { Icon } from "./icon";

export type Tone = "neutral" | "good" | "warn" | "bad" | "info";

export const Badge = ({ tone = "neutral", children }: { tone?: Tone; children: ComponentChildren }): JSX.Element => (
  <span class={`badge ${tone}`}>{children}</span>
);

export const Empty = ({ icon, children }: { icon?: string; children: ComponentChildren }): JSX.Element => (
  <div class="empty">{icon && <Icon of={icon} />}{children}</div>
);

/** The node's own words, unless the dictionary has some for the code. */
export function reasonOf(why: Problem<unknown>): string {
  if (why.status === 0) return why.unsure ? t("There was no response. The request may still have succeeded.") : t("There is no connection.");
  const code = String(why.code), known = t(code);
  return known === code ? sentence(why.detail) : known;
}

export function Refusal({ why, onAgain }: { why: Problem<unknown> | undefined; onAgain?: () => void }): JSX.Element | null {
  if (!why) return null;
  if (why.status === 401)
    return <div class="notice info row apart" role="alert">{t("Log in to continue.")}<a class="button primary" href={loginAddress()}>{t("Log in")}</a></div>;
  const passes = why.status === 0 || why.status === 429 || why.status >= 500;
  return (
    <div class="notice bad row apart" role="alert">
      {reasonOf(why)}
      {onAgain && passes && <button type="button" class="small" onClick={onAgain}>{t("Try again")}</button>}
    </div>
  );
}

/** Shows the answer when it is there; a refusal stands above what was known before. */
export function Loaded<Value>({ from, children }: { from: Answer<Value>; children: (value: Value) => ComponentChildren }): JSX.Element {
  return (
    <>
      <Refusal why={from.problem} onAgain={from.again} />
      {from.value !== undefined ? children(from.value) : !from.problem && <p class="loading" role="status">{t("Loading…")}</p>}
    </>
  );
}

/** A table that scrolls by itself where it is too wide, by keyboard too. */
export const Table = ({ label, children }: { label: string; children: ComponentChildren }): JSX.Element => (
  <div class="table" role="region" aria-label={label} tabIndex={0}><table>{children}</table></div>
);
