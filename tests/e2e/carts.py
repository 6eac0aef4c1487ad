"""Requests to a user's cart on the generic routes, which the fixture domain and the shop both serve."""
from typing import Any

from bv_node import Answer, Connection, Node


def cart_path(user: str) -> str:
    return f"/api/actors/cart/{user}"


def add_item(client: Node | Connection, user: str, key: str | None = None, sku: str = "MUG-1", quantity: int = 1, **options: Any) -> Answer:
    response: Answer = client.request("POST", cart_path(user) + "/addItem", {"sku": sku, "quantity": quantity}, user, key, **options)
    return response


def get_cart(client: Node | Connection, user: str, query: str = "") -> Answer:
    """The status is 404 until the cart has an event."""
    response: Answer = client.request("GET", cart_path(user) + query, user=user)
    return response
