// A sudden demand for one product, which sells out. A threshold checks that no more units are sold than were in stock.
import { cleanUp, iteration, request, settings, think } from "./lib/client.js";
import { checkOut, createProducts, fillCart, removeProducts } from "./lib/shop.js";

export { handleSummary } from "./lib/client.js";

export function setup() {
  return createProducts(1, settings.stock);
}

export default function ([product]) {
  iteration(() => {
    think();
    request("get product", "GET", product.path);
    if (fillCart(product, { maySellOut: true })) checkOut();
  });
}

export function teardown(products) {
  cleanUp(() => removeProducts(products));
}
