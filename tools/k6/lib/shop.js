// A customer's requests to the shop, on products that the test creates.
import { sleep } from "k6";
import { Counter } from "k6/metrics";
import { asStaff, codeOf, request, send, settings, staff, succeeded, think } from "./client.js";

const CATEGORY = "load-test";
const PRICE_MINOR = 2500;
const STOCK_MAX = 1000000;
const ON_SALE_TIMEOUT_MS = 30000;
const POLL_SECONDS = 0.2;

const ordersPaid = new Counter("orders_paid");
const ordersCancelled = new Counter("orders_cancelled");
const soldOut = new Counter("sold_out");

/** A cart accepts a product only after the read models have its stock. */
function waitUntilOnSale({ sku }) {
  const deadline = Date.now() + ON_SALE_TIMEOUT_MS;
  for (;;) {
    const response = send("setup", "POST", "/api/cart/items", { body: { sku }, headers: staff });
    if (succeeded(response)) break;
    if (Date.now() > deadline) throw new Error(`the cart does not accept ${sku}: ${response.status} ${codeOf(response)}`);
    sleep(POLL_SECONDS);
  }
  asStaff("DELETE", `/api/cart/items/${sku}`);
}

export function createProducts(count, initialStock = STOCK_MAX) {
  const products = Array.from({ length: count }, (_, index) => {
    const sku = `LOAD-${settings.runId}-${index}`;
    const price = { minor: PRICE_MINOR, currency: settings.currency };
    const response = asStaff("POST", "/api/catalog/products", { sku, name: `Load test ${index}`, category: CATEGORY, price, initialStock });
    return { sku, path: response.headers.Location };
  });
  products.forEach(waitUntilOnSale);
  return products;
}

export function removeProducts(products) {
  for (const { path } of products) asStaff("DELETE", path);
}

/** Makes the product the cart's only item; a declined order leaves its items there. Returns false if it is sold out. */
export function fillCart({ sku }, { maySellOut = false } = {}) {
  request("clear cart", "DELETE", "/api/cart");
  const accept = (response) => succeeded(response) || (maySellOut && codeOf(response) === "product_unavailable");
  const added = succeeded(request("add item", "POST", "/api/cart/items", { body: { sku }, accept }));
  if (!added) soldOut.add(1);
  return added;
}

/** The duration includes the checkout saga. A saga that has not ended in time (202) is a failure; a declined payment is not. */
export function checkOut() {
  const accept = (response) => response.status === 200;
  const response = request("check out", "POST", "/api/orders", { body: settings.checkout, headers: { Prefer: "wait=10" }, accept });
  (response.json().status === "cancelled" ? ordersCancelled : ordersPaid).add(1);
}

export function orderFlow(products) {
  const product = products[Math.floor(Math.random() * products.length)];
  think();
  request("search products", "GET", `/api/catalog/products?category=${CATEGORY}&limit=20`);
  think();
  request("get product", "GET", product.path);
  think();
  fillCart(product);
  request("get cart", "GET", "/api/cart");
  think();
  checkOut();
}
