"""Orders of the new products, each of a customer of its own, as far along as a merchant finds them on any morning."""
from dataclasses import replace

from .goods import SOLD_OUT, VARIANTS
from .node import Failure, Json, Node, each, eventually

COUNT_MAX = 200
ATTEMPTS_MAX = 8  # the mock declines one payment in ten
SKUS = [variant.sku for variant in VARIANTS if variant.sku != SOLD_OUT]
PLACES = [("Berlin", "10115", "DE"), ("Wien", "1010", "AT"), ("Lyon", "69001", "FR"), ("Hamburg", "20095", "DE"), ("Leeds", "LS1 1AA", "GB")]
PAID, SHIPPED, DELIVERED, RETURN_ASKED = range(4)
STAGES = [PAID, SHIPPED, DELIVERED, RETURN_ASKED, PAID, DELIVERED]


def place(node: Node, count: int) -> int:
    """How many were not there yet. One that is there is the merchant's, however far it has come."""
    return sum(each(lambda number: not node.get(f"/api/orders/showroom-{number}") and play(node, number), range(1, count + 1)))


def play(staff: Node, number: int) -> bool:
    customer = replace(staff, user=f"customer-{number}")
    customer.send("DELETE", "/api/cart", None)
    wanted = [{"sku": SKUS[(number * 3 + line * 7) % len(SKUS)], "quantity": 1 + (number + line) % 4 // 3} for line in range(1 + number % 3)]
    # What the merchant has taken off the shelf stays out of the cart.
    lines = [line for line in wanted if customer.send("POST", "/api/cart/items", line, unless=["product_unknown", "product_unavailable"])]
    if not lines:
        return False
    order, stage = buy(customer, number), STAGES[(number - 1) % len(STAGES)]
    if stage >= SHIPPED:
        staff.send("POST", f"{order}/parcels", {"lines": lines, "carrier": "Example Post", "trackingCode": f"EX{number:09}"})
    if stage >= DELIVERED:
        staff.send("POST", f"{order}/deliver", {})
    if stage >= RETURN_ASKED:
        customer.send("POST", f"{order}/return-requests", {"returnId": "return-1", "lines": lines[:1], "reason": "It is a size too small."})
    return True


def buy(customer: Node, number: int) -> str:
    """The path of the order that was paid. One that is declined stays, cancelled, and gives the cart back."""
    city, postal_code, country = PLACES[(number - 1) % len(PLACES)]
    address = {"name": f"Customer {number}", "line1": f"{number} Example Road", "city": city, "postalCode": postal_code, "country": country}
    for attempt in range(ATTEMPTS_MAX):
        order_id = f"showroom-{number}" + (f"-{attempt + 1}" if attempt else "")
        checkout = {"orderId": order_id, "shipTo": address, "coupons": ["WELCOME"] if number % 5 == 0 else []}
        if not customer.send("POST", "/api/orders", checkout, unless=["coupon_unknown", "coupon_unfit", "coupon_used_up"]):
            customer.send("POST", "/api/orders", checkout | {"coupons": []})
        if eventually(lambda: ended(customer, order_id), f"the checkout of {order_id} does not end")["status"] == "completed":
            return f"/api/orders/{order_id}"
    raise Failure(f"none of {ATTEMPTS_MAX} payments of {customer.user} was approved")


def ended(customer: Node, order_id: str) -> Json | None:
    saga = customer.get(f"/api/sagas/checkout-{order_id}")
    return saga if saga and saga["status"] not in ("running", "compensating") else None
