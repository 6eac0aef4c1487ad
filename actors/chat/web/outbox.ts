import { openOutbox } from "../../../protocols/web/shared/outbox";
import type { Queued } from "../../../protocols/web/shared/queued";
import type { Outcome } from "../../../protocols/web/shared/use_answer";
import { command, listen } from "./connection";
import type { Post } from "./types";

export interface Outgoing extends Post {
  room: string;
  text: string;
}

/** How long an accepted message stays in the queue if its event has not arrived. */
const eventWaitMs = 1000;

/** Waits for the message's event too, so that the message is on the screen at all times. */
async function send({ id, content: { room, ...post } }: Queued<Outgoing>): Promise<Outcome<unknown>> {
  let stopListening!: () => void;
  const arrival = new Promise<void>((resolve) => {
    stopListening = listen((update) => update.kind === "event" && update.event.eventType === "chat.bv_room.posted.v1" && update.event.payload.messageId === id && resolve());
  });
  const outcome = await command(`bv_room/${room}`, "post", { ...post, messageId: id }, id);
  if (outcome.ok) await Promise.race([arrival, new Promise((resolve) => setTimeout(resolve, eventWaitMs))]);
  stopListening();
  return !outcome.ok && outcome.code === "room_busy" ? { ...outcome, status: 503 } : outcome;
}

export const outbox = openOutbox("chat", send);
