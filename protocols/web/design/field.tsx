import { cloneElement, type JSX, type VNode } from "preact";
import { useId } from "preact/hooks";

interface FieldProps {
  label: string;
  hint?: string | undefined;
  /** What is wrong with it; stands in place of the hint. */
  wrong?: string | undefined;
  /** One input, select or textarea. */
  children: VNode;
}

export function Field({ label, hint, wrong, children }: FieldProps): JSX.Element {
  const id = useId(), note = wrong || hint;
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {cloneElement(children, { id, "aria-describedby": note ? `${id}-note` : undefined, "aria-invalid": wrong ? true : undefined })}
      {note && <p id={`${id}-note`} class={wrong ? "wrong" : undefined}>{note}</p>}
    </div>
  );
}

/** For `onSubmit`: hands over the form's texts by name, and keeps the browser from leaving. */
export const submitted = (handle: (field: (name: string) => string, form: HTMLFormElement) => unknown) =>
  (event: JSX.TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const typed = new FormData(event.currentTarget, event.submitter);
    handle((name) => String(typed.get(name) ?? "").trim(), event.currentTarget);
  };
