"""A support case that waits in the merchant admin's queue."""
from dataclasses import replace

from .node import Node


def open_case(staff: Node) -> bool:
    """Whether it was not there yet. It is about the first sample order. With an API key, the key's user asks, without an order."""
    customer = staff if staff.key else replace(staff, user="customer-1")
    if (customer.get("/api/bv/support/my-cases") or {}).get("items"):
        return False
    request = {"subject": "When will my order ship?", "text": "It is a birthday present. Can it arrive by Friday?"}
    if not staff.key and staff.get("/api/orders/showroom-1"):
        request["orderId"] = "showroom-1"
    customer.send("POST", "/api/bv/support/cases", request)
    return True
