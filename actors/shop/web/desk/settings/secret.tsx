import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { Dialog } from "../../../../../protocols/web/design/dialog";
import { Field } from "../../../../../protocols/web/design/field";
import { base64Of } from "../../../../../protocols/web/shared/bytes";

const draw = (): string => `whsec_${base64Of(crypto.getRandomValues(new Uint8Array(32)))}`;

function Shown({ secret, onClose }: { secret: string; onClose: () => void }): JSX.Element {
  const [copied, setCopied] = useState(false);
  return (
    <Dialog title="Give this secret to the receiver" onClose={onClose}>
      <Field label="Secret" hint="The secret is shown only once. The receiver uses it to verify the signature of each request.">
        <textarea class="secret" rows={2} readOnly value={secret} onFocus={(event) => event.currentTarget.select()} />
      </Field>
      <div class="row end">
        {isSecureContext && <button type="button" onClick={() => void navigator.clipboard.writeText(secret).then(() => setCopied(true), () => setCopied(false))}>{copied ? "Copied" : "Copy"}</button>}
        <button type="button" class="primary" onClick={onClose}>I have saved it</button>
      </div>
    </Dialog>
  );
}

/** The browser draws a secret; the node never tells one. `next` stays the same until it has been shown, for a command that is sent again. */
export function useSecret(): { next: () => string; show: () => void; dialog: JSX.Element | false } {
  const drawn = useRef<string>(), [shown, setShown] = useState<string>();
  return {
    next: () => (drawn.current ??= draw()),
    show: () => { setShown(drawn.current); drawn.current = undefined; },
    dialog: !!shown && <Shown secret={shown} onClose={() => setShown(undefined)} />,
  };
}
