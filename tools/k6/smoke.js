// A few users who each place an order and chat, to check a deployment.
import { cleanUp, iteration } from "./lib/client.js";
import { chatSession, closeRooms, createRooms } from "./lib/rooms.js";
import { createProducts, orderFlow, removeProducts } from "./lib/shop.js";

export { handleSummary } from "./lib/client.js";

export function setup() {
  return { products: createProducts(1), rooms: createRooms() };
}

export default function ({ products, rooms }) {
  iteration(() => {
    orderFlow(products);
    chatSession(rooms);
  });
}

export function teardown({ products, rooms }) {
  cleanUp(() => {
    removeProducts(products);
    closeRooms(rooms);
  });
}
