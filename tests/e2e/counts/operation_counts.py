"""What one checkout or command costs a node, in counts that do not depend on the machine's speed.

The node is a process of its own, with 16 shards and auth mode `dev`. A checkout is one HTTP request with `Prefer: wait` for a
filled cart of two lines, and the mock provider approves it. docs/reference/benchmarks.md describes the method."""
import json
import subprocess
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import AbstractContextManager, ExitStack, closing, contextmanager
from itertools import pairwise
from pathlib import Path

from bv_node import Node, binary, eventually, pause, temporary_folder
from cluster import Cluster
from probed_node import ProbedNode, attach_probe, context_switches
from raw_clients import RawClients, post

# Name: (description, budget)
BUDGETS = {
    "fsyncs": ("sequential fsyncs of a lone checkout", 3),
    "batches": ("batches of a lone checkout", 9),
    "batches_16": ("batches per shopper, 16 clients", 7.5),
    "instructions": ("instructions per checkout, under load", 950_000),
    "allocations": ("allocations per checkout", 600),
    "puts": ("read-model puts per checkout", 12),
    "switches_1": ("context switches of a lone command, one node", 6),
    "switches_3": ("context switches of a lone command, three nodes", 20),
    "list_16": ("allocations of a consistent list, three nodes, 16 shards", 400),
    "list_64": ("allocations of a consistent list, three nodes, 64 shards", 400),
}
SHARDS, SKUS, CLIENTS = 16, 200, 128
LONE_CHECKOUTS, WARM_UP_CHECKOUTS, MEASURED_CHECKOUTS = 40, 256, 1000
NOMINAL_CHECKOUTS_PER_S = 4000  # the node's clock is slowed until it sees this rate
CALLGRIND_WARM_UP_SLOWDOWN = 50  # at the real speed, requests would time out
WRITE_DELAY_S_MAX = 10  # more than the time for which the node keeps derived rows in memory
DRAIN_INTERVAL_S, CALLGRIND_DRAIN_INTERVAL_S, DRAIN_INTERVALS_MAX = 0.75, 5, 40
LONE_CARTS, COMMANDS_PER_CART = 50, 8
LISTS_PER_RUN, LIST_RUNS = 200, 5


class Shop:
    """A probed node with filled carts. Each cart is checked out once."""

    def __init__(self, node: ProbedNode, clients: RawClients) -> None:
        self.node, self.clients, self.ordered = node, clients, 0
        clients.send([post("/api/catalog/products", {"sku": f"SKU-{number}", "name": "Benchmark goods", "category": "bench",
                                                     "price": {"minor": 1250, "currency": "USD"}, "initialStock": 1_000_000}, "keeper")
                      for number in range(SKUS)])

        def is_stocked() -> bool:
            rows = node.request("GET", f"/api/inventory?limit={SKUS}").json.get("items", [])
            return sum(row["onSale"] and row["available"] > 0 for row in rows) == SKUS
        eventually("all products are in stock", is_stocked, 120)
        carts = range(LONE_CHECKOUTS + WARM_UP_CHECKOUTS + MEASURED_CHECKOUTS)
        clients.send([post("/api/cart/items", {"sku": f"SKU-{(cart * 7 + line * 13) % SKUS}", "quantity": 1}, f"buyer-{cart}")
                      for line in range(2) for cart in carts])

    def enable_fraud_scoring(self) -> None:
        """With a logistic regression over all features, which allows every order."""
        examples = "/api/bv/fraud/examples?maturityDays=0"
        features = self.node.request("GET", examples, user="keeper").json["features"]
        model = {"features": features, "intercept": -9, "weights": [0.1] * len(features), "means": [0] * len(features)}
        for method, path, body in (("POST", "/api/bv/models/fraud/versions", {"definition": model}),
                                   ("POST", "/api/bv/models/fraud/promote", {"number": 1}),
                                   ("PUT", "/api/bv/fraud/policies/checkout", {"model": "fraud"}),
                                   ("GET", examples, None)):
            assert self.node.request(method, path, body, "keeper").ok, path
        self.node.wait_for_read_models()

    def checkout_requests(self, count: int) -> list[bytes]:
        self.ordered += count
        return [post("/api/orders", {"orderId": f"o-{cart}!at={cart}"}, f"buyer-{cart}", "Prefer: wait=20\r\n")
                for cart in range(self.ordered - count, self.ordered)]

    def lone_counts(self) -> dict[str, float]:
        """The fewest fsyncs and batches between a request and its response. Timing can split them, but cannot shorten the chain."""
        fsyncs, batches = [], [self.node.metrics()["bv_batch_records_count"]]
        for request in self.checkout_requests(LONE_CHECKOUTS):
            before = self.node.probe.fsyncs
            self.clients.send([request], b"200")
            fsyncs.append(self.node.probe.fsyncs - before)
            batches.append(self.node.metrics()["bv_batch_records_count"])
        return {"fsyncs": min(fsyncs), "batches": min(after - before for before, after in pairwise(batches))}

    def read(self) -> tuple[Counter[str], bool]:
        """The counts so far, and whether reactions and read models have caught up."""
        metrics = self.node.metrics()
        counts = Counter(puts=metrics["bv_read_model_writes_total"], completed=metrics['bv_sagas_total{outcome="completed"}'],
                         allocations=self.node.probe.allocations)
        if self.node.under_callgrind:
            counts["instructions"] = self.node.instructions()
        return counts, not any(value for name, value in metrics.items() if "_lag_events{" in name)

    def drain(self) -> tuple[Counter[str], Counter[str], int]:
        """Makes delayed writes due, again and again, until an interval passes in which the node has no work left.

        Returns the counts, the cost of that last, idle interval, and the number of intervals."""
        previous, was_caught_up = Counter(), False
        for intervals in range(1, DRAIN_INTERVALS_MAX + 1):
            self.node.advance_clock(WRITE_DELAY_S_MAX)
            pause(CALLGRIND_DRAIN_INTERVAL_S if self.node.under_callgrind else DRAIN_INTERVAL_S)
            counts, is_caught_up = self.read()
            if was_caught_up and counts["puts"] == previous["puts"]:
                return counts, counts - previous, intervals
            previous, was_caught_up = counts, is_caught_up
        raise AssertionError("the read models did not drain")

    def warm_up(self) -> AbstractContextManager[None]:
        """Returns the change of the clock under which the node sees the nominal rate."""
        count = WARM_UP_CHECKOUTS - CLIENTS
        with self.node.slow_clock(CALLGRIND_WARM_UP_SLOWDOWN if self.node.under_callgrind else 1):
            self.clients.send(self.checkout_requests(CLIENTS))  # Callgrind translates the code, which is not the node's speed
            began, allocated = time.monotonic(), self.node.probe.allocations
            self.clients.send(self.checkout_requests(count))
            seconds, allocations = time.monotonic() - began, self.node.probe.allocations - allocated
        if self.node.under_callgrind:  # the load takes so long there that the machine's speed changes
            return self.node.clock_paced_by_allocations(NOMINAL_CHECKOUTS_PER_S * allocations / count)
        return self.node.slow_clock(NOMINAL_CHECKOUTS_PER_S * seconds / count)

    def counts_under_load(self) -> dict[str, float]:
        nominal_clock = self.warm_up()
        requests = self.checkout_requests(MEASURED_CHECKOUTS)
        before, idle_before, _ = self.drain()
        with nominal_clock:
            self.clients.send(requests, b"200")
            # A read model that is still behind when drain() advances the clock writes its cursors twice.
            if not self.node.under_callgrind:  # there, only instructions count, and polling would add some
                eventually("the read models have caught up", lambda: self.read()[1])
        after, idle_after, intervals = self.drain()
        idle = idle_before & idle_after  # the smaller one, because one of them can include a round of retention
        completed = after.pop("completed") - before["completed"]
        assert completed == MEASURED_CHECKOUTS, f"{completed:.0f} sagas completed for {MEASURED_CHECKOUTS} checkouts"
        return {name: (after[name] - before[name] - intervals * idle[name]) / MEASURED_CHECKOUTS for name in after}


@contextmanager
def open_shop(under_callgrind: bool) -> Iterator[Shop]:
    with temporary_folder() as folder, closing(ProbedNode(Path(folder), under_callgrind)) as node:
        node.settings["BV_CLUSTER_SHARDS"] = SHARDS
        node.start()
        with closing(RawClients(node.port, CLIENTS)) as clients:
            yield Shop(node, clients)


def checkout_counts() -> dict[str, float]:
    """`fsyncs`, `batches`, `allocations` and `puts`."""
    with open_shop(under_callgrind=False) as shop:
        return {**shop.lone_counts(), **shop.counts_under_load()}


def batches_per_shopper() -> float:
    """A shopper sends two add-to-cart requests and an awaited checkout. It depends on timing which commands share a batch."""
    with temporary_folder() as folder:
        done = subprocess.run([binary(), "bench", "checkout-http", "--clients", "16", "--seconds", "2", "--json", "--folder", folder],
                              capture_output=True, text=True, check=True, timeout=300)
    return float(json.loads(done.stdout)["node_per_op"]["batches"])


def checkout_instructions() -> float:
    with open_shop(under_callgrind=True) as shop:
        shop.node.tell_callgrind("instrumentation", "on")
        return shop.counts_under_load()["instructions"]


def scored_checkout_instructions() -> float:
    with open_shop(under_callgrind=True) as shop:
        shop.enable_fraud_scoring()
        shop.node.tell_callgrind("instrumentation", "on")
        instructions = shop.counts_under_load()["instructions"]
        page = shop.node.request("GET", "/api/bv/fraud/examples?maturityDays=0&limit=1", user="keeper").json
        assert page["items"][0]["scores"], "the checkouts were not scored"
        return instructions


def lone_command_switches(node_count: int) -> float:
    """Of all nodes together, for add-to-cart. One node gets all requests, so a cluster forwards two thirds of them."""
    with temporary_folder() as folder, ExitStack() as stack:
        if node_count == 1:
            nodes = [stack.enter_context(closing(Node(Path(folder), {"BV_CLUSTER_SHARDS": SHARDS}))).start()]
        else:
            nodes = list(stack.enter_context(closing(Cluster(folder, shards=SHARDS))).start().nodes.values())
        client = stack.enter_context(closing(RawClients(nodes[0].port, 1)))
        requests = [post("/api/cart/items", {"sku": "MUG-1", "quantity": 1}, f"shopper-{cart}") for cart in range(LONE_CARTS)]
        client.send(requests)
        before = sum(map(context_switches, nodes))
        client.send(requests * COMMANDS_PER_CART)
        return (sum(map(context_switches, nodes)) - before) / (LONE_CARTS * COMMANDS_PER_CART)


def lone_list_allocations(shards: int) -> float:
    """Of three nodes together, for an empty list of orders. Heartbeats count too, so the run with the fewest is taken."""
    with temporary_folder() as folder, closing(Cluster(folder, shards=shards)) as cluster:
        probes = [attach_probe(node) for node in cluster.nodes.values()]
        cluster.start()
        eventually("a list needs one request per node", lambda: min(cluster.feature_levels().values()) >= 7)
        request = b"GET /api/orders HTTP/1.1\r\nHost: 127.0.0.1\r\nX-User-Id: ann\r\n\r\n"
        counts = []
        with closing(RawClients(cluster.nodes["a"].port, 1)) as client:
            for _ in range(LIST_RUNS):
                before = sum(probe.allocations for probe in probes)
                client.send([request] * LISTS_PER_RUN)
                counts.append((sum(probe.allocations for probe in probes) - before) / LISTS_PER_RUN)
        return min(counts)
