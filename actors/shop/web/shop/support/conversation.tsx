// The parts of a conversation that customers and agents share.
import type { ComponentChildren, JSX } from "preact";
import { Field, submitted } from "../../../../../protocols/web/design/field";
import { Refusal } from "../../../../../protocols/web/design/states";
import type { AskOptions } from "../../../../../protocols/web/shared/client";
import { moment } from "../../../../../protocols/web/shared/format";
import { type Act, type Outcome, useAct } from "../../../../../protocols/web/shared/use_answer";
import { t } from "../../../../../protocols/web/shared/words";
import "./conversation.css";

export const messageLengthMax = 4000;

/** For `onInput`. Unlike `maxLength`, it counts characters as the node does, and does not cut a pasted text. */
export const limitLength = (max: number) => ({ currentTarget: field }: { currentTarget: HTMLInputElement | HTMLTextAreaElement }): void =>
  field.setCustomValidity(Array.from(field.value).length > max ? t("Please use at most {max} characters.", { max }) : /^\s+$/.test(field.value) ? t("Please enter a text.") : "");

/** After an attempt without a response, the next one has the same key, so that it cannot take effect twice. */
export const retryOptions = (act: Act): AskOptions => (act.problem?.unsure ? { key: act.problem.key } : {});

export const Conversation = ({ children }: { children: ComponentChildren }): JSX.Element => (
  <div class="conversation" role="log" aria-label={t("Conversation")} tabIndex={0}><div class="stack">{children}</div></div>
);

export const Message = ({ author, at, kind, text }: { author: string; at: string; kind: "own" | "other" | "note"; text: string }): JSX.Element => (
  <div class={`case-message ${kind}`}>
    <p class="small muted">{author} · <time dateTime={at}>{moment(at)}</time></p>
    {text ? <p class="text" dir="auto">{text}</p> : <p class="text muted">{t("This message was removed.")}</p>}
  </div>
);

export const Milestone = ({ at, children }: { at: string; children: ComponentChildren }): JSX.Element => (
  <p class="milestone small muted">{children} · <time dateTime={at}>{moment(at)}</time></p>
);

interface MessageFormProps {
  label: string;
  hint?: string | undefined;
  send: (text: string, options: AskOptions) => Promise<Outcome<unknown>>;
  onSent: () => void;
}

/** The text stays in the field until the node has accepted it. Ctrl+Enter sends. */
export function MessageForm({ label, hint, send, onSent }: MessageFormProps): JSX.Element {
  const act = useAct();
  const submit = submitted(async (field, form) => {
    if (!(await act.run(() => send(field("text"), retryOptions(act))))) return;
    form.reset();
    onSent();
  });
  return (
    <form class="stack" onSubmit={submit}>
      <Field label={label} hint={hint}>
        <textarea name="text" rows={3} dir="auto" required readOnly={act.busy} onInput={limitLength(messageLengthMax)}
          onKeyDown={(event) => event.key === "Enter" && (event.ctrlKey || event.metaKey) && event.currentTarget.form?.requestSubmit()} />
      </Field>
      <Refusal why={act.problem} />
      <div class="row end"><button class="primary" aria-disabled={act.busy}>{t("Send")}</button></div>
    </form>
  );
}
