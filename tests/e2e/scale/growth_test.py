"""A cluster without whole copies grows from three nodes to seven and shrinks to three, under load and while nodes are
killed. The books, two live streams, a Kafka connector and a webhook must all be exact."""
import http.client
import json
import random
import subprocess
import threading
import unittest
from collections import defaultdict
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from itertools import count
from pathlib import Path
from typing import Any

from backup_cut_rounds import ledger
from bv_node import IS_SHORT, Answer, Node, Unreachable, binary, eventually, pause, temporary_folder
from cluster import Cluster
from fault_rounds import cart_events
from kafka_cluster import KafkaCluster
from receiver import AT_HOME, Endpoint, Receiver
from shop import UNDECIDED, audit

SHARDS = 7 if IS_SHORT else 21
PATIENCE_S = 180
THINK_S = 0.1 if IS_SHORT else 0.02
STOCK, FUNDS = 1_000_000, 500_00
SKUS = [f"GROW-{number}" for number in range(4)]
WALLETS = [f"w{number}" for number in range(6)]


def usd(minor: int) -> dict[str, object]:
    return {"minor": minor, "currency": "USD"}


def ids_by_entity(events: Iterable[dict[str, Any]]) -> dict[str, list[str]]:
    ids = defaultdict(list)
    for event in events:
        ids[event["partitionKey"]].append(event["eventId"])
    return dict(ids)


class AnyNode:
    """Sends each request to the next member, and repeats it until it is decided."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.turns = cluster, count()

    def next(self) -> Node:
        nodes: list[Node] = list(self.cluster.nodes.values())
        return nodes[next(self.turns) % len(nodes)]

    def request(self, method: str, path: str, body: object = None, user: str | None = None, key: str | None = None) -> Answer:
        def decided() -> Answer | None:
            try:
                response: Answer = self.next().request(method, path, body, user, key, timeout_s=15)
            except Unreachable:
                return None
            return None if response.status in UNDECIDED else response

        response: Answer = eventually(f"{method} {path} is decided", decided, PATIENCE_S)
        return response

    def get(self, path: str, user: str | None = None) -> Answer:
        return self.request("GET", path, user=user)

    def post(self, path: str, body: object, user: str, key: str) -> Any:
        response = self.request("POST", path, body, user, key)
        assert response.ok, (path, response.status, response.body)
        return response.json


class Listener:
    """Follows all cart events as an EventSource does. `choose_node` is asked before each connection."""

    def __init__(self, choose_node: Callable[[], Node], events_per_connection: float) -> None:
        self.choose_node, self.events_per_connection = choose_node, events_per_connection
        self.events: list[dict[str, Any]] = []
        self.cursor = ""

    def listen_once(self) -> None:
        with closing(http.client.HTTPConnection("127.0.0.1", self.choose_node().port, timeout=3)) as connection:
            try:
                connection.request("GET", "/api/events/stream?type=cart&after=", headers={"Last-Event-ID": self.cursor} if self.cursor else {})
                response = connection.getresponse()
                assert response.status in (200, *UNDECIDED), (response.status, response.read())
                if response.status == 200:
                    self.read(response)
            except (OSError, http.client.HTTPException):
                pass

    def read(self, response: http.client.HTTPResponse) -> None:
        message: dict[str, str] = {}
        last = len(self.events) + self.events_per_connection
        while len(self.events) < last and (line := response.readline().decode()):
            name, _, value = line.partition(":")
            if line != "\n":
                message[name] = value.strip()
                continue
            if message.get("event") == "error":
                return
            if "data" in message:
                self.events.append(json.loads(message["data"]))
            self.cursor, message = message.get("id", self.cursor), {}


class GrowthTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.kafka = self.enterContext(closing(KafkaCluster()))
        self.topic = self.kafka.create_topic("events", 16)
        self.receiver = self.enterContext(closing(Receiver()))
        self.config = self.folder / "node.toml"
        self.config.write_text(self.kafka.table() + f'[kafka.out.events]\nevents = ["cart"]\ntopic = "{self.topic}"\n')
        self.cluster = Cluster(self.folder, SHARDS, copies="replicas", settings={"BV_NODE_SAMPLE_DATA": "false", **AT_HOME})
        self.nodes: dict[str, Node] = self.cluster.nodes
        for node in self.nodes.values():
            self.spawn(node)
        for node in self.nodes.values():
            node.wait_until_ready()
        self.client = AnyNode(self.cluster)
        self.random = random.Random(1)
        self.orders: list[str] = []
        self.transfers: list[tuple[str, str, int]] = []
        self.threads = self.enterContext(ThreadPoolExecutor(8))
        self.load_ends, self.streams_end = threading.Event(), threading.Event()
        self.addCleanup(self.load_ends.set)
        self.addCleanup(self.streams_end.set)

    def spawn(self, node: Node) -> None:
        node.config = self.config
        self.addCleanup(node.stop)
        node.spawn()

    def repeat(self, step: Callable[[int], None], until: threading.Event) -> Any:
        def loop() -> None:
            for number in count():
                if until.is_set():
                    return
                step(number)
                pause(THINK_S)

        return self.threads.submit(loop)

    def stock(self) -> None:
        for sku in SKUS:
            self.client.post("/api/catalog/products", {"sku": sku, "name": sku, "category": "home", "price": usd(15_00), "initialStock": STOCK},
                             "keeper", sku)
        for name in WALLETS:
            self.client.post("/api/wallets", {"currency": "USD"}, name, "open")
            self.client.post("/api/top-ups", {"amount": usd(FUNDS)}, name, "fund")
        eventually("the wallets are funded", lambda: set(self.balances().values()) == {FUNDS}, PATIENCE_S)
        eventually("the products are in stock",
                   lambda: all(self.client.get(f"/api/inventory/{sku}").json.get("received") == STOCK for sku in SKUS), PATIENCE_S)

    def balances(self) -> dict[str, int]:
        return {name: self.client.get(f"/api/accounts/{name}", name).json.get("balance") for name in WALLETS}

    def buy(self, number: int) -> None:
        customer = f"buyer-{number}"
        for line in range(2):
            self.client.post("/api/cart/items", {"sku": SKUS[(number + line) % len(SKUS)], "quantity": 1}, customer, f"line-{line}")
        self.client.post("/api/orders", {"orderId": f"order-{number}"}, customer, "checkout")
        self.orders.append(f"order-{number}")

    def pay(self, number: int) -> None:
        sender, receiver, minor = WALLETS[number % len(WALLETS)], WALLETS[(number + 1) % len(WALLETS)], 1 + number % 7
        self.client.post("/api/transfers", {"to": receiver, "amount": usd(minor)}, sender, f"transfer-{number}")
        self.transfers.append((sender, receiver, minor))

    def change(self, command: str, name: str) -> None:
        done = subprocess.run([binary(), "admin", "--data-dir", self.nodes["a"].folder / "data", command, name, "--no-wait"],
                              capture_output=True, text=True, timeout=PATIENCE_S)
        self.assertEqual(done.returncode, 0, done.stderr)

    def await_progress(self) -> None:
        orders, transfers = len(self.orders), len(self.transfers)
        eventually("the load goes on", lambda: len(self.orders) > orders + 2 and len(self.transfers) > transfers + 2
                   or [load.result() for load in self.loads if load.done()], PATIENCE_S)

    def kill_and_restart(self, names: Iterable[str]) -> None:
        """Node a is never killed: it takes the operator's commands, and serves one stream throughout."""
        victim = self.nodes[self.random.choice(sorted(set(names) - {"a"}))]
        victim.kill()
        self.await_progress()
        victim.spawn()
        victim.wait_until_ready()

    def await_placement(self, names: set[str]) -> None:
        def is_placed() -> bool:
            report = self.cluster.wait_until_placed(timeout_s=PATIENCE_S)
            votes = {node["name"]: node["votes"] for node in report["nodes"]}
            return not report["problems"] and set(votes) == names and max(votes.values()) - min(votes.values()) <= 1

        try:
            eventually(f"the shards are spread over {sorted(names)}", is_placed, PATIENCE_S, 0.2)
        except AssertionError as failure:
            failure.add_note(json.dumps(self.cluster.report()))
            raise
        self.await_progress()

    def grow(self, names: str) -> None:
        joining = {name: self.cluster.newcomer(name) for name in names}
        for node in joining.values():
            self.spawn(node)
        eventually("the new nodes wait", lambda: {node["name"] for node in self.cluster.report()["waiting"]} == set(names), PATIENCE_S, 0.2)
        for name in names:
            self.change("join", name)
        self.kill_and_restart(self.nodes)
        for name, node in joining.items():
            node.wait_until_ready()
            self.nodes[name] = node
        self.await_placement(set(self.nodes))

    def shrink(self, names: str) -> None:
        staying = set(self.nodes) - set(names)
        for name in names:
            self.change("remove", name)
        self.kill_and_restart(staying)
        self.await_placement(staying)
        for name in names:
            self.assertEqual(self.nodes.pop(name).process.wait(PATIENCE_S), 3)

    def listed_orders(self) -> list[str]:
        """Each page comes from another node."""
        listed, query = list[str](), ""
        while True:
            page = self.client.get("/api/orders?limit=25" + query, "auditor").json
            listed += [row["id"] for row in page["items"]]
            if "nextCursor" not in page:
                return listed
            query = "&cursor=" + page["nextCursor"]

    def check_books(self) -> None:
        books = audit(self.client, self.orders, dict.fromkeys(SKUS, STOCK))
        self.assertEqual(books.problems, [])
        self.assertEqual((books.orders, sum(books.sold.values())), (len(self.orders), 2 * len(self.orders)))
        self.assertCountEqual(self.listed_orders(), self.orders)
        expected = dict.fromkeys(WALLETS, FUNDS)
        for sender, receiver, minor in self.transfers:
            expected[sender] -= minor
            expected[receiver] += minor
        eventually("all transfers have arrived", lambda: not ledger(self.nodes["a"])["transfersOnTheirWay"], PATIENCE_S)
        self.assertEqual(self.balances(), expected)
        for node in self.nodes.values():
            self.assertEqual(ledger(node)["currencies"][0]["transfers"], len(WALLETS) + len(self.transfers))

    def published(self) -> list[dict[str, Any]]:
        """The first delivery of each event: a connector repeats some when it changes nodes."""
        events = [json.loads(record["payload"]) for record in self.kafka.read(self.topic)]
        return list({event["eventId"]: event for event in events}.values())

    def check_readers(self, listeners: list[Listener]) -> None:
        logged = list(cart_events(self.client.next()))
        added = [event for event in logged if event["eventType"] == "ecommerce.cart.item_added.v1"]
        self.assertEqual(len(added), 2 * len(self.orders))
        for listener in listeners:
            eventually("a stream has caught up", lambda: len(listener.events) >= len(logged), PATIENCE_S)
            self.assertEqual(ids_by_entity(listener.events), ids_by_entity(logged))
        eventually("the connector has caught up", lambda: len(self.published()) >= len(logged), PATIENCE_S, 0.5)
        self.assertEqual(ids_by_entity(self.published()), ids_by_entity(logged))
        versions = {entity: list(range(1, len(ids) + 1)) for entity, ids in ids_by_entity(logged).items()}
        eventually("the webhook has caught up", lambda: sum(map(len, self.receiver.versions().values())) >= len(logged), PATIENCE_S)
        self.assertEqual(self.receiver.versions(), versions)

    def test_three_nodes_become_seven_and_then_three(self) -> None:
        self.stock()
        Endpoint(self.nodes["a"], self.receiver.url, ["cart"])
        listeners = [Listener(lambda: self.nodes["a"], float("inf")), Listener(self.client.next, 10)]
        streams = [self.repeat(lambda _, one=listener: one.listen_once(), self.streams_end) for listener in listeners]  # type: ignore[misc]
        self.loads = [self.repeat(step, self.load_ends) for step in (self.buy, self.pay)]
        self.await_progress()

        for names in ["defg"] if IS_SHORT else "defg":
            self.grow(names)
        self.kill_and_restart(self.nodes)
        ledger(self.nodes["g"])
        started = set(self.orders)
        eventually("seven nodes list the orders", lambda: started <= set(self.listed_orders()), PATIENCE_S)
        for names in ["bcde"] if IS_SHORT else "bcde":
            self.shrink(names)

        self.load_ends.set()
        for load in self.loads:
            load.result()
        self.check_books()
        self.check_readers(listeners)
        self.streams_end.set()
        for stream in streams:
            stream.result()
        self.cluster.close()
        print(f"{len(self.orders)} orders, {len(self.transfers)} transfers", flush=True)


if __name__ == "__main__":
    unittest.main()
