// Users who post and receive chat messages over WebSockets.
import { cleanUp, iteration } from "./lib/client.js";
import { chatSession, closeRooms, createRooms } from "./lib/rooms.js";

export { handleSummary } from "./lib/client.js";

export function setup() {
  return createRooms();
}

export default function (rooms) {
  iteration(() => chatSession(rooms));
}

export function teardown(rooms) {
  cleanUp(() => closeRooms(rooms));
}
