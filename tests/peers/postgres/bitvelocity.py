"""One BitVelocity node, or a cluster of three, with the products of schema.sql."""
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from typing import Any

from bv_node import Node, eventually, temporary_folder
from cluster import Cluster
from command_line import progress
from http_clients import SKUS, UNITS_PER_SKU, Client, Outcome, new_client, verify_sales
from processes import MeasurementError
from raw_clients import RawClients, post

SETTINGS = {
    "BV_CLUSTER_SHARDS": 16,
    "BV_NODE_SAMPLE_DATA": "false",
    "BV_PAYMENTS_APPROVE_PERCENT": 90,  # as in shopper.sql
}
# As in `bv bench`: the requests have no idempotency key, so an election on a busy machine would fail the load.
CLUSTER_SETTINGS = {"BV_CLUSTER_ELECTION_TIMEOUT_MS": 1500}
PLACEMENT_KEYS_LEVEL = 7
STOCKING_CLIENTS, PAGE_ROWS, SETTLE_TIMEOUT_S = 32, 200, 120


def metrics_of(node: Node) -> dict[str, float]:
    lines = node.request("GET", "/metrics").body.decode().splitlines()
    return {name: float(value) for name, _, value in (line.rpartition(" ") for line in lines if line.startswith("bv_"))}


def stock_of(node: Node) -> list[dict[str, Any]]:
    rows, query = [], ""
    while True:
        response = node.request("GET", f"/api/inventory?limit={PAGE_ROWS}{query}")
        if not response.ok:
            raise MeasurementError(f"BitVelocity did not list its stock: {response.body.decode()}")
        page = response.json
        rows += page["items"]
        if not page.get("nextCursor"):
            return rows
        query = f"&cursor={page['nextCursor']}"


def accepts_placement_keys(node: Node) -> bool:
    """An order of an empty cart is rejected in any case. Release 0.3.0 has another reason if its ID has a placement key."""
    plain, placed = (node.request("POST", "/api/orders", {"orderId": name}, "nobody").json["code"] for name in ("probe", "probe!at=1"))
    return bool(plain == placed)


class BitVelocity:
    """Unlike PostgreSQL's tables, its data is kept from one load to the next."""

    def __init__(self, nodes: list[Node], workload: str) -> None:
        self.nodes, self.workload, self.outcome = nodes, workload, Outcome()
        self.ports, self.pids = [node.port for node in nodes], [node.process.pid for node in nodes]
        self.clients: list[Client] = []
        self.with_placement_keys = accepts_placement_keys(nodes[0])

    def stock(self) -> None:
        with closing(RawClients(self.ports[0], STOCKING_CLIENTS)) as clients:
            clients.send([post("/api/catalog/products", {"sku": f"sku-{number}", "name": "Benchmark goods", "category": "bench",
                                                         "price": {"minor": 1250, "currency": "USD"}, "initialStock": UNITS_PER_SKU}, "keeper")
                          for number in range(SKUS)])
        for node in self.nodes:
            eventually("all products are in stock", lambda: sum(row["onSale"] and row["available"] > 0 for row in stock_of(node)) == SKUS,
                       SETTLE_TIMEOUT_S, interval_s=0.2)

    def prepare(self, client_count: int) -> list[Client]:
        self.clients += [new_client(self.workload, number, self.outcome, self.with_placement_keys)
                         for number in range(len(self.clients), client_count)]
        return self.clients[:client_count]

    def settle(self) -> None:
        for node in self.nodes:
            eventually("read models and reactions have caught up",
                       lambda: not any(value for name, value in metrics_of(node).items() if "_lag_events{" in name), SETTLE_TIMEOUT_S)

    def verify(self) -> None:
        metrics = [metrics_of(node) for node in self.nodes]

        def events(*types: str) -> int:
            return round(sum(node_metrics[f'bv_domain_events_total{{type="{name}"}}'] for node_metrics in metrics for name in types))

        paid, declined = self.outcome.paid, self.outcome.orders - self.outcome.paid
        for types, expected in ((("cart.itemAdded", "cart.cleared"), self.outcome.cart_changes), (("order.placed",), self.outcome.orders),
                                (("order.cancelled",), declined), (("payment.declined",), declined), (("payment.captured",), paid)):
            if events(*types) != expected:
                raise MeasurementError(f"BitVelocity has {events(*types)} events of {' and '.join(types)}, but its responses add up to {expected}")
        for node in self.nodes:
            rows = stock_of(node)
            verify_sales("BitVelocity", self.outcome, events("order.paid"), {row["sku"]: row["sold"] for row in rows})
            if wrong := [row for row in rows if row["reserved"] != 0 or row["available"] + row["sold"] != UNITS_PER_SKU]:
                raise MeasurementError(f"BitVelocity's stock does not add up: {wrong[0]}")


def kill(node: Node) -> None:
    """Its data is discarded, so a clean stop would only take time."""
    if node.process:
        node.process.kill()
        node.process.wait()


@contextmanager
def start_bitvelocity(as_cluster: bool, workload: str) -> Iterator[BitVelocity]:
    with temporary_folder() as folder, ExitStack() as stack:
        nodes = list(Cluster(folder, settings=SETTINGS | CLUSTER_SETTINGS).nodes.values()) if as_cluster else [Node(Path(folder), SETTINGS)]
        for node in nodes:
            stack.callback(kill, node)
            node.spawn()
        for node in nodes:
            node.wait_until_ready()
        server = BitVelocity(nodes, workload)
        if workload == "shopper" and not server.with_placement_keys:
            progress("this build does not accept placement keys, so the order IDs have none")
        if as_cluster and server.with_placement_keys:
            eventually("the new cluster has raised its feature level",
                       lambda: all(node.request("GET", "/api/cluster").json["featureLevel"] >= PLACEMENT_KEYS_LEVEL for node in nodes))
        server.stock()
        yield server
