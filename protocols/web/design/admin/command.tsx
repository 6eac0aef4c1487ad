// Forms that send a command: on the page, or in a dialog behind a button.
import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Dialog } from "../../design/dialog";
import { submitted } from "../../design/field";
import { Refusal } from "../../design/states";
import { toast } from "../../design/toasts";
import type { AskOptions } from "../../shared/client";
import { type Outcome, useAct } from "../../shared/use_answer";
import { type Typed, typedIn } from "./typed";

interface FormProps<Value> {
  /** On the button that sends it. */
  verb: string;
  danger?: boolean;
  /** Has to hand `how` on: after a silence it has the key of the attempt before, so that nothing is done twice. */
  send: (typed: Typed, how: AskOptions) => Promise<Outcome<Value>>;
  /** The toast when it is done. */
  says: string;
  onDone?: (value: Value) => void;
  children?: ComponentChildren;
}

export function CommandForm<Value>({ verb, danger, send, says, onDone, children }: FormProps<Value>): JSX.Element {
  const act = useAct();
  const submit = submitted(async (_, form) => {
    const done = await act.run(() => send(typedIn(form), act.problem?.unsure ? { key: act.problem.key } : {}));
    if (done === undefined) return;
    toast(says);
    onDone?.(done);
  });
  return (
    <form class="stack" onSubmit={submit}>
      {children}
      <Refusal why={act.problem} />
      <div class="row end"><button class={danger ? "danger" : "primary"} aria-disabled={act.busy}>{verb}</button></div>
    </form>
  );
}

interface ButtonProps<Value> extends Omit<FormProps<Value>, "verb"> {
  label: string;
  /** Which of many it is about, for who does not see its row. */
  of?: string;
  class?: string;
  title: string;
  verb?: string;
}

export function CommandButton<Value>({ label, of, class: names, title, verb = label, onDone, ...form }: ButtonProps<Value>): JSX.Element {
  const [open, setOpen] = useState(false), button = useRef<HTMLButtonElement>(null);
  // A button goes when its work is done; the focus shall not fall back to the top of the page.
  useLayoutEffect(() => {
    const own = button.current;
    return () => void (document.activeElement === own && document.getElementById("main")?.focus({ preventScroll: true }));
  }, []);
  return (
    <>
      <button ref={button} type="button" class={names} aria-label={of && `${label} ${of}`} onClick={() => setOpen(true)}>{label}</button>
      {open && (
        <Dialog title={title} onClose={() => setOpen(false)}>
          <CommandForm {...form} verb={verb} onDone={(value) => { setOpen(false); onDone?.(value); }} />
        </Dialog>
      )}
    </>
  );
}

/** For what is wrong before the node is asked. */
export const mistake = async (detail: string): Promise<Outcome<never>> => ({ ok: false, code: "mistake", status: 400, detail });
