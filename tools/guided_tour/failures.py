"""The steps that take a node and a region away from the shop."""
from collections import Counter

from bv_node import Node

from .clients import Json, User
from .deployment import Deployment
from .ordering import ORDER, ORDER_ID, TOTAL_MINOR, buy, captured_at_gateway, check_out, event_ids
from .terminal import check, check_soon, explain, show

# Sample products that no other step uses, with their prices.
PEN, PEN_MINOR = "PEN-1", 2400
NOTEBOOK, NOTEBOOK_MINOR = "NOTE-A5", 1600


def customer_at(node: Node) -> User:
    return User("ada", f"127.0.0.1:{node.port}")


def leaders(shop: Deployment) -> list[str | None]:
    shards: list[Json] = shop.merchant.get("/api/cluster")["shards"]
    return [shard.get("leader") for shard in shards]


def order_status_at(node: Node, order_id: str) -> object:
    """From the node's own copy. An ordinary read would be passed to the shard's leader."""
    return customer_at(node).get(f"/api/orders/{order_id}?consistency=stale").get("status")


def failover(shop: Deployment) -> None:
    nodes = {node.settings["BV_NODE_ID"]: node for node in shop.regions.east.nodes}
    events_before = event_ids(shop.customer.history(ORDER))
    shard_counts = Counter(leaders(shop))
    victim_id = max(nodes, key=lambda node_id: shard_counts[node_id])
    victim = nodes.pop(victim_id)
    explain(f"The node {victim.folder.name} leads {shard_counts[victim_id]} of {shard_counts.total()} shards. The tour kills it without a warning.")
    show(f"$ kill -KILL {victim.process.pid}")
    victim.kill()
    shop.node = next(iter(nodes.values()))
    check_soon("the other two nodes lead all shards", lambda: [leader for leader in leaders(shop) if leader not in nodes], [])
    check("the order has all its events", event_ids(shop.customer.history(ORDER))[:len(events_before)], events_before)

    explain("Ada repeats her first checkout with its idempotency key, as if its response had been lost. Then she orders a pen.")
    check_out(shop.customer, ORDER_ID)
    buy(shop.customer, "tour-2", PEN)
    check("each order was charged once", captured_at_gateway(shop), {ORDER_ID: TOTAL_MINOR, "tour-2": PEN_MINOR})

    explain(f"{victim.folder.name} restarts and catches up.")
    victim.spawn()
    victim.wait_until_ready()
    check_soon("its own copy has the order that it missed", lambda: order_status_at(victim, "tour-2"), "paid")


def regions(shop: Deployment) -> None:
    east, west = shop.regions.east, shop.regions.west
    explain("A second region, west, starts with three empty nodes and copies the log of east.")
    west.spawn()
    west.wait_for_role("follower")
    events_before = event_ids(shop.customer.history(ORDER))
    status = shop.customer.get(f"/api/orders/{ORDER_ID}")["status"]
    check_soon("west has Ada's order", lambda: order_status_at(west.first, ORDER_ID), status)

    explain("A planned switch makes west the primary, and loses no command. Ada orders a notebook there.")
    show(f"$ bv region switch --data-dir {west.first.folder.name}/data")
    west.operate_when_possible("switch")
    west.wait_for_role("primary")
    east.wait_for_role("follower")
    shop.node = west.first
    check("west reports that it is the primary", shop.merchant.get("/api/bv/region")["primaryRegion"], "west")
    check("the order has all its events", event_ids(shop.customer.history(ORDER))[:len(events_before)], events_before)
    buy(shop.customer, "tour-3", NOTEBOOK)
    captured = captured_at_gateway(shop)
    check("the old and the new order were each charged once", (captured.get(ORDER_ID), captured.get("tour-3")), (TOTAL_MINOR, NOTEBOOK_MINOR))
    check_soon("east follows, and has the new order", lambda: order_status_at(east.first, "tour-3"), "paid")
