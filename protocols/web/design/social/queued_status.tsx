import type { JSX } from "preact";
import type { Outbox } from "../../shared/outbox";
import type { Queued } from "../../shared/queued";
import "./social.css";

interface QueuedStatusProps<Content> {
  item: Queued<Content>;
  outbox: Outbox<Content>;
  connected: boolean;
  /** Moves a rejected item's text back into the composer. */
  onEdit?: ((content: Content) => void) | undefined;
}

/** The line below an item that has not been sent yet. */
export function QueuedStatus<Content>({ item, outbox, connected, onEdit }: QueuedStatusProps<Content>): JSX.Element {
  const discard = <button type="button" class="small quiet" onClick={() => outbox.discard(item)}>Discard</button>;
  if (!item.rejection) return <div class="row small muted">{connected ? "Sending…" : <>Waiting for a connection{discard}</>}</div>;
  return (
    <div class="row small">
      <span class="rejection" role="alert">{item.unsure ? "This may not have been sent." : "Not sent."} {item.rejection}</span>
      <button type="button" class="small" onClick={() => outbox.retry(item)}>Try again</button>
      {onEdit && !item.unsure && <button type="button" class="small quiet" onClick={() => { onEdit(item.content); outbox.discard(item); }}>Edit</button>}
      {discard}
    </div>
  );
}
