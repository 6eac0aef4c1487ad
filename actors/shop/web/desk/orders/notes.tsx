import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Field } from "../../../../../protocols/web/design/field";
import { Loaded } from "../../../../../protocols/web/design/states";
import type { OrderNotes } from "../../../../../protocols/web/shared/client";
import { moment } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { type Outcome, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { me } from "../../../../../protocols/web/shared/who";
import { CommandButton, CommandForm } from "../../../../../protocols/web/design/admin/command";
import { Card } from "../../../../../protocols/web/design/admin/lists";

export function Notes({ orderId }: { orderId: string }): JSX.Element {
  const entity = `order_notes/${orderId}` as const, [written, setWritten] = useState(0);
  const notes = useAnswer(async (signal): Promise<Outcome<OrderNotes.State>> => {
    const told = await node.state(entity, { signal });
    return !told.ok && told.status === 404 ? { ok: true, value: { notes: [] } } : told;
  }, [entity]);
  return (
    <Card title="Notes">
      <Loaded from={notes}>
        {(known) => known.notes.length > 0 && (
          <ul class="plain ruled">
            {known.notes.map((one, at) => (
              <li key={one.id} class="item">
                <div><p class="lines">{one.text}</p><p class="small muted">{one.by === me ? "You" : one.by} · {moment(one.at!)}</p></div>
                <CommandButton label="Remove" of={`note ${at + 1}`} class="small quiet" title="Remove this note?" danger says="The note is removed." onDone={notes.again}
                  send={(_, how) => node.ask(entity, "strike", { noteId: one.id }, how)}><p class="lines muted">{one.text}</p></CommandButton>
              </li>
            ))}
          </ul>
        )}
      </Loaded>
      <CommandForm key={written} verb="Add note" says="The note is added." onDone={() => { setWritten(written + 1); notes.again(); }}
        send={(typed, how) => node.ask(entity, "addNote", { text: typed.text("text") }, how)}>
        <Field label="New note" hint="Only staff see it."><textarea name="text" rows={2} maxLength={2000} required ref={(area) => void (written > 0 && document.activeElement === document.body && area?.focus())} /></Field>
      </CommandForm>
    </Card>
  );
}
