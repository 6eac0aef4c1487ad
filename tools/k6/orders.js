// Customers who search, view a product, fill the cart and check out, with think time between the steps.
import { cleanUp, iteration } from "./lib/client.js";
import { createProducts, orderFlow, removeProducts } from "./lib/shop.js";

export { handleSummary } from "./lib/client.js";

const PRODUCTS = 16;

export function setup() {
  return createProducts(PRODUCTS);
}

export default function (products) {
  iteration(() => orderFlow(products));
}

export function teardown(products) {
  cleanUp(() => removeProducts(products));
}
