// What the client of the shop lets through, and what not. It is compiled, never run.
import { connect, type Cart, type OtherCode, type Saga } from "./shop.js";

type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
/** `exactly<T>()(value)` compiles if that is the value's type: `any` does not. */
const exactly = <Wanted>() => <Is>(_: Is, ...__: Same<Wanted, Is> extends true ? [] : [never]) => {};

const shop = connect({ token: async () => "token" });
declare const who: string;

export async function commands() {
  const added = await shop.ask(`cart/${who}`, "addItem", { sku: "MUG-1" }, { key: "k", ifVersion: 3 });
  // @ts-expect-error: nobody has looked whether it was accepted
  added.value;
  if (added.ok) exactly<number>()(added.value.version);
  // @ts-expect-error: this command makes no order
  if (added.ok) added.value.orderId;
  if (!added.ok && added.code === "cart_full") exactly<"cart_full">()(added.code);
  // @ts-expect-error: that is a rejection of another command
  if (!added.ok && added.code === "cart_empty") return;
  // @ts-expect-error: misspelt
  if (!added.ok && added.code === "cart_ful") return;

  const ordered = await shop.ask("cart", "checkout");
  if (ordered.ok) exactly<string>()(ordered.value.orderId);

  const cleared = await shop.ask("cart", "clear");
  if (!cleared.ok)
    switch (cleared.code) {
      case "cart_checking_out":
      case "node_unreachable": case "bad_answer": case "not_found": case "version_mismatch": case "command_id_reused": case "id_taken":
      case "forbidden": case "user_required": case "login_required": case "bad_token": case "token_expired":
        break;
      default:
        exactly<OtherCode>()(cleared.code);
    }

  await shop.ask("product/p", "update", { description: null });
  // @ts-expect-error: null takes a value away only in a PATCH
  await shop.ask("cart", "addItem", { sku: "MUG-1", quantity: null });
  // @ts-expect-error: no such type
  await shop.ask("kart/alice", "clear");
  // @ts-expect-error: a command of another type
  await shop.ask("cart/alice", "ship");
  // @ts-expect-error: only timers send it
  await shop.ask("cart/alice", "expire");
  // @ts-expect-error: it needs an id
  await shop.ask("order", "deliver");
  // @ts-expect-error: it needs fields
  await shop.ask("cart", "addItem");
  // @ts-expect-error: it needs a sku
  await shop.ask("cart", "addItem", { quantity: 1 });
  // @ts-expect-error: no such field
  await shop.ask("cart", "addItem", { sku: "MUG-1", amount: 1 });
  // @ts-expect-error: it has none
  await shop.ask("cart", "clear", { sku: "MUG-1" });
  // @ts-expect-error: a number
  await shop.ask("cart", "addItem", { sku: "MUG-1", quantity: "1" });
}

export async function reads() {
  const cart = await shop.state("cart");
  if (cart.ok) exactly<Cart.State>()(cart.value);
  if (cart.ok) exactly<string | undefined>()(cart.value.touchedAt);
  // @ts-expect-error: an empty cart has none
  if (cart.ok) cart.value.total.minor;
  // @ts-expect-error: nobody has an order of his own
  await shop.state("order");

  const saga = await shop.state(`saga/checkout-${who}`);
  if (saga.ok && saga.value.status === "compensated") exactly<Saga.Fault | undefined>()(saga.value.fault);
  // @ts-expect-error: no such status
  if (saga.ok && saga.value.status === "done") return;
  // @ts-expect-error: no protocol shows it
  if (saga.ok) saga.value.input;

  const found = await shop.query("ListSagas", { status: "parked" });
  if (found.ok) exactly<string | undefined>()(found.value.nextCursor);
  else if (found.code === "cursor_invalid") return;
  for await (const page of shop.pages("SearchProducts")) exactly<number>()(page.items[0]!.price.minor);
  // @ts-expect-error: no such query
  await shop.query("ListCarts");
  // @ts-expect-error: no such status
  await shop.query("ListSagas", { status: "done" });
  // @ts-expect-error: it has no pages
  shop.pages("BarcodePicture", { id: "1" });
}

export async function events() {
  for await (const event of await shop.follow({ types: ["cart", "sagas.saga.completed.v1"] })) {
    exactly<string>()(event.cursor);
    if (event.eventType === "ecommerce.cart.item_added.v1") exactly<Cart.ItemAdded>()(event.payload);
    if (event.eventType === "sagas.saga.completed.v1") exactly<Saga.Completed>()(event.payload);
    // @ts-expect-error: not asked for
    if (event.eventType === "sagas.saga.parked.v1") return;
    // @ts-expect-error: not every event has it
    event.payload.line;
  }
  for await (const event of await shop.follow()) if (event.eventType === "sagas.saga.parked.v1") exactly<Saga.Parked>()(event.payload);
  for await (const event of await shop.follow({ entity: `cart/${who}` })) exactly<string | undefined>()(event.payload.at);
  for await (const event of shop.history(`cart/${who}`)) {
    if (event.eventType === "ecommerce.cart.item_removed.v1") exactly<string>()(event.payload.sku);
    // @ts-expect-error: of another type
    if (event.eventType === "sagas.saga.parked.v1") return;
  }
  // @ts-expect-error: no such event
  await shop.follow({ types: ["ecommerce.cart.item_added.v9"] });
}
