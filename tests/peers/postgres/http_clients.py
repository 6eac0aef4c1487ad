"""The workloads of cart.sql and shopper.sql as HTTP requests. BitVelocity and the Node service get the same bytes."""
from collections import Counter
from collections.abc import Generator
from dataclasses import dataclass, field
from typing import Protocol

from processes import MeasurementError

SKUS, CART_SKUS, UNITS_PER_SKU = 1000, 200, 1_000_000
CARTS_PER_CLIENT, ITEMS_BEFORE_CLEAR = 157, 8
HEAD = b" HTTP/1.1\r\nHost: 127.0.0.1\r\nX-User-Id: shopper-%d\r\n"
JSON_BODY = b"Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%b"
ADD_ITEM = b"POST /api/cart/items" + HEAD + JSON_BODY
CLEAR_CART = b"DELETE /api/cart" + HEAD + b"\r\n"
PLACE_ORDER = b"POST /api/orders" + HEAD + b"Prefer: wait=20\r\n" + JSON_BODY

Operation = Generator[bytes, bytes, None]  # yields each request, and is sent its response


@dataclass
class Outcome:
    """What the responses have told all clients. The system's own records must agree with it."""
    operations: int = 0
    cart_changes: int = 0
    orders: int = 0
    paid: int = 0
    sold: Counter[int] = field(default_factory=Counter)  # units by the number of the SKU


class Client(Protocol):
    def operation(self) -> Operation: ...


def add_item(shopper: int, sku: int) -> bytes:
    body = b'{"sku":"sku-%d","quantity":1}' % sku
    return ADD_ITEM % (shopper, len(body), body)


class CartClient:
    """Walks through carts of its own, and empties one at each ninth visit."""

    def __init__(self, number: int, outcome: Outcome) -> None:
        self.number, self.outcome, self.count = number, outcome, 0

    def operation(self) -> Operation:
        visit, cart = divmod(self.count, CARTS_PER_CLIENT)
        shopper = self.number * CARTS_PER_CLIENT + cart
        if visit % (ITEMS_BEFORE_CLEAR + 1) == ITEMS_BEFORE_CLEAR:
            yield CLEAR_CART % shopper
        else:
            yield add_item(shopper, (self.number + self.count * 7) % CART_SKUS)
        self.count += 1
        self.outcome.cart_changes += 1
        self.outcome.operations += 1


class ShopperClient:
    """Adds two items to its cart, orders them and waits for the payment. The items of a declined order stay in the cart."""

    def __init__(self, number: int, outcome: Outcome, with_placement_keys: bool) -> None:
        self.number, self.outcome, self.with_placement_keys = number, outcome, with_placement_keys
        self.cart: list[int] = []

    def operation(self) -> Operation:
        order = self.outcome.orders
        self.outcome.orders += 1
        for sku in (order * 7 % SKUS, (order * 7 + 13) % SKUS):
            yield add_item(self.number, sku)
            self.cart.append(sku)
            self.outcome.cart_changes += 1
        body = b'{"orderId":"order-%d!at=%d"}' % (order, order) if self.with_placement_keys else b'{"orderId":"order-%d"}' % order
        response = yield PLACE_ORDER % (self.number, len(body), body)
        if b'"status":"paid"' in response:
            self.outcome.paid += 1
            self.outcome.sold.update(self.cart)
            self.cart.clear()
        elif b'"status":"cancelled"' not in response:
            raise MeasurementError(f"order-{order} is neither paid nor cancelled: {response.decode(errors='replace')}")
        self.outcome.operations += 1


def new_client(workload: str, number: int, outcome: Outcome, with_placement_keys: bool = True) -> Client:
    if workload == "cart":
        return CartClient(number, outcome)
    return ShopperClient(number, outcome, with_placement_keys)


def verify_sales(system: str, outcome: Outcome, paid: int, sold: dict[str, int]) -> None:
    if paid != outcome.paid:
        raise MeasurementError(f"{system} has {paid} paid orders, but reported {outcome.paid} to its clients")
    for number in range(SKUS):
        if (units := sold.get(f"sku-{number}")) != outcome.sold[number]:
            raise MeasurementError(f"{system} has sold {units} of sku-{number}, but the paid orders have {outcome.sold[number]}")
