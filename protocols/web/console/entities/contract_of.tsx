// A contract as a manual.
import type { ComponentChildren, JSX } from "preact";
import { type EntityType, eventName } from "../contracts/contracts";
import { limitsOf, type Shape } from "../contracts/shapes";

function kindOf(shape: Shape): string {
  if (shape.element) return `list of ${kindOf(shape.element)}`;
  if (shape.refers) return `id of ${shape.refers}`;
  if (shape.kind === "choice") return shape.choices.join(" | ");
  const names = shape.members.map((one) => one.name);
  return shape.kind === "struct" ? `{ ${names.join(", ")} }` : shape.kind === "union" ? `one of ${names.join(", ")}` : shape.kind;
}

const Members = ({ of }: { of: Shape }): JSX.Element => (
  <ul class="plain stack tight small">
    {of.members.map(({ name, shape }) => (
      <li key={name}>
        <code>{name}</code> <span class="muted">{[kindOf(shape), limitsOf(shape)].filter(Boolean).join(", ")}</span>
        {shape.doc && <p>{shape.doc}</p>}
      </li>
    ))}
    {of.members.length === 0 && <li class="muted">No fields.</li>}
  </ul>
);

const Entry = ({ name, doc, children }: { name: string; doc: string; children: ComponentChildren }): JSX.Element => (
  <details class="contract-entry">
    <summary>{name}{doc && <span class="small muted">{doc}</span>}</summary>
    <div class="stack tight">{children}</div>
  </details>
);

export const ContractOf = ({ type }: { type: EntityType }): JSX.Element => (
  <div class="columns contract">
    <section class="card stack"><h2>State</h2><Members of={type.state} /></section>
    <section class="card stack tight">
      <h2>Commands</h2>
      {type.commands.map(({ name, doc, scope, fields, rejections }) => (
        <Entry key={name} name={name} doc={doc}>
          <Members of={fields} />
          <p class="small">Requires the scope <code>{scope}</code>.</p>
          {Object.entries(rejections).map(([code, why]) => <p key={code} class="small"><code class="refusal">{code}</code> {why}</p>)}
        </Entry>
      ))}
      {type.commands.length === 0 && <p class="small muted">All its commands are internal.</p>}
    </section>
    <section class="card stack tight">
      <h2>Events</h2>
      {type.events.map((one) => (
        <Entry key={one.type} name={eventName(one.type)} doc={one.doc}><code class="muted">{one.type}</code><Members of={one.payload} /></Entry>
      ))}
    </section>
  </div>
);
