import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Envelope } from "../../shared/client";
import { type Contracts, eventName } from "../contracts/contracts";
import { brief, isEmpty, Value } from "../contracts/value";

/** An item of a history or of a trace. */
export interface Versioned {
  version: number;
  /** Empty: a saga or a timer. Absent: the reader is not told. */
  by?: string;
  event: Envelope<string, unknown>;
}

export const senderOf = ({ by }: Versioned): string => (by === undefined ? "" : ` · by ${by || "the platform"}`);

/** One line, which opens to all of the event. */
export function Happened({ event, contracts }: { event: { eventType: string; payload?: unknown }; contracts: Contracts }): JSX.Element {
  const [open, setOpen] = useState(false), { eventType, payload } = event, type = contracts.events.get(eventType);
  return (
    <details class="happened" onToggle={(toggled) => setOpen(toggled.currentTarget.open)}>
      <summary>{eventName(eventType)} {!open && payload !== undefined && <span class="muted">{brief(payload)}</span>}</summary>
      {open && (
        <div class="stack tight">
          <p class="small muted"><code>{eventType}</code> {type?.doc}</p>
          {!isEmpty(payload) && <Value of={payload} shape={type?.payload} />}
        </div>
      )}
    </details>
  );
}
