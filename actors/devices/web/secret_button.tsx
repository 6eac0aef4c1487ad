// Tokens and provisioning keys: the node generates one and returns it once.
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Dialog } from "../../../protocols/web/design/dialog";
import { Field } from "../../../protocols/web/design/field";
import { Refusal } from "../../../protocols/web/design/states";
import type { Problem } from "../../../protocols/web/shared/client";
import { request } from "../../../protocols/web/shared/node";
import { type Outcome, useAct } from "../../../protocols/web/shared/use_answer";

async function generate(path: string): Promise<Outcome<string>> {
  const response = await request(path, { method: "POST" }).catch(() => undefined);
  if (!response) return { ok: false, code: "node_unreachable", status: 0, detail: "", unsure: true };
  const body = (await response.json().catch(() => ({}))) as Partial<Problem> & { token?: string; key?: string };
  const secret = response.ok && (body.token ?? body.key);
  return secret ? { ok: true, value: secret } : { ok: false, code: body.code ?? "bad_answer", status: response.status, detail: body.detail ?? `HTTP ${response.status}` };
}

function Secret({ noun, secret, onClose }: { noun: string; secret: string; onClose: () => void }): JSX.Element {
  const [copied, setCopied] = useState(false), area = useRef<HTMLTextAreaElement>(null);
  // The button that had the focus is gone.
  useEffect(() => area.current?.focus(), []);
  return (
    <>
      <Field label={noun} hint="It is shown only once. The node stores only its hash.">
        <textarea class="secret" rows={3} readOnly value={secret} ref={area} onFocus={(event) => event.currentTarget.select()} />
      </Field>
      <div class="row end">
        {isSecureContext && <button type="button" onClick={() => void navigator.clipboard.writeText(secret).then(() => setCopied(true), () => setCopied(false))}>{copied ? "Copied" : "Copy"}</button>}
        <button type="button" class="primary" onClick={onClose}>I have saved it</button>
      </div>
    </>
  );
}

interface SecretProps {
  label: string;
  /** The device or group, for screen readers. */
  of: string;
  noun: string;
  path: string;
  onDone: () => void;
  /** Explains the secret before it is generated. */
  children: ComponentChildren;
}

function SecretDialog({ of, noun, path, onDone, onClose, children }: SecretProps & { onClose: () => void }): JSX.Element {
  const act = useAct(), [secret, setSecret] = useState<string>();
  const run = async (): Promise<void> => {
    setSecret(await act.run(() => generate(path)) ?? secret);
    onDone();
  };
  return (
    <Dialog title={`${noun} for ${of}`} onClose={onClose}>
      {children}
      <Refusal why={act.problem} />
      {secret ? <Secret noun={noun} secret={secret} onClose={onClose} />
        : <div class="row end"><button type="button" class="primary" aria-disabled={act.busy} onClick={() => void run()}>Generate</button></div>}
    </Dialog>
  );
}

export function SecretButton(props: SecretProps): JSX.Element {
  const [open, setOpen] = useState(false);
  return (
    <>
      <button type="button" class="small" aria-label={`${props.label} ${props.of}`} onClick={() => setOpen(true)}>{props.label}</button>
      {open && <SecretDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}
