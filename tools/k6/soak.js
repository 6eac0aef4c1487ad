// A long, steady mix of orders and chat, while tools/load samples the node's memory.
//
// This load alone would take hours to fill the storage caches, and their growth would look like a leak. A second scenario
// therefore posts and reads large pictures, which fills the caches and flushes the write buffers at little CPU cost.
import { sleep } from "k6";
import exec from "k6/execution";
import { cleanUp, iteration, request, settings, staff } from "./lib/client.js";
import { chatSession, closeRooms, createRooms, roomPath } from "./lib/rooms.js";
import { createProducts, orderFlow, removeProducts } from "./lib/shop.js";

export { handleSummary } from "./lib/client.js";

const PRODUCTS = 16;
const ITERATIONS_PER_CHAT = 4;
const PICTURE_ROOMS = 64; // enough to reach every shard, each of which caches its own log
const PICTURE_CHARACTERS = 660000;
const READ_DISTANCE = 100; // a picture this far back has left the write buffers, so reading it fills the block cache
const PNG = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGP4z8AAAAMBAQDJ/pLvAAAAAElFTkSuQmCC";

export function setup() {
  return { products: createProducts(PRODUCTS), rooms: createRooms(), pictureRooms: createRooms(settings.pictures ? PICTURE_ROOMS : 0, false) };
}

export default function ({ products, rooms }) {
  iteration(() => (exec.scenario.iterationInTest % ITERATIONS_PER_CHAT === 0 ? chatSession(rooms) : orderFlow(products)));
}

export function pictures({ pictureRooms }) {
  const messagesPath = (number) => `${roomPath(pictureRooms[number % pictureRooms.length])}/messages`;
  const number = exec.scenario.iterationInTest;
  const earlier = number - READ_DISTANCE;
  const dueMs = exec.scenario.startTime + (number * settings.seconds * 1000) / settings.pictures;
  sleep(Math.max(0, dueMs - Date.now()) / 1000);
  iteration(() => {
    const body = { messageId: `picture-${number}`, picture: { content: PNG + "A".repeat(PICTURE_CHARACTERS) } };
    request("post picture", "POST", messagesPath(number), { body, caller: staff });
    if (earlier >= 0) request("get picture", "GET", `${messagesPath(earlier)}/picture-${earlier}/picture`, { caller: staff });
  });
}

export function teardown({ products, rooms, pictureRooms }) {
  cleanUp(() => {
    removeProducts(products);
    closeRooms([...rooms, ...pictureRooms]);
  });
}
