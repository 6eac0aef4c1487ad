"""What every broker's connectors must survive: killed nodes and an interrupted broker. A broker's test derives from
FaultRounds and unittest.TestCase, and implements make_broker(). BV_E2E_MESSAGES sets the size of the rounds."""
import json
import os
import re
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from itertools import count, islice
from pathlib import Path
from typing import Any, NamedTuple, Protocol

from bv_node import Node, Unreachable, eventually, pause, temporary_folder
from cluster import Cluster

MESSAGES = int(os.environ.get("BV_E2E_MESSAGES", "100000"))
CARTS = 200
BATCH_SIZE = 500
PATIENCE_S = 180
PRINCIPAL = 'principal = "partner"\nscopes = ["cart:manage:any"]\n'
SHORT_RETENTION = {"BV_RETENTION_KEEP": "cart 2s", "BV_RETENTION_WAY_BACK": "1s"}


class Record(NamedTuple):
    key: str
    id: str  # for a broker that has no identity of its own for a message
    body: bytes


class Broker(Protocol):
    """An attribute `can_be_interrupted = False` leaves the outages out of the rounds with killed nodes."""

    def outgoing_config(self) -> str:
        """The tables of one outgoing connector with `events = ["cart"]` and the default envelope."""

    def incoming_config(self, common_keys: str) -> str:
        """The tables of one incoming connector that preserves the order of a key's records."""

    def received(self) -> list[bytes]:
        """The bodies that the outgoing connector has sent since the last call, in the broker's order."""

    def publish(self, records: list[Record]) -> None:
        """Returns when the broker has stored the records for the incoming connector."""

    def is_drained(self) -> bool:
        """Whether the incoming connector has acknowledged every record."""

    def dead_letter_count(self) -> int: ...

    def interrupt(self) -> None: ...

    def restore(self) -> None: ...


def cart_commands() -> Iterator[dict[str, Any]]:
    """Five consecutive commands for one cart after the other. Each makes one event if they are applied in order."""
    for number in count():
        entity = f"cart/c{number // 5 % CARTS}"
        if number % 5 == 4:
            yield {"entity": entity, "command": "clear", "body": {}}
        else:
            yield {"entity": entity, "command": "addItem", "body": {"sku": "MUG-1"}}


def make_events(nodes: list[Node], commands: Iterator[dict[str, Any]], wanted: int) -> None:
    """Sends commands to the nodes in turn until at least that many events are confirmed."""
    deadline = time.monotonic() + PATIENCE_S
    for turn in count():
        if wanted <= 0:
            return
        assert time.monotonic() < deadline, f"{wanted} events are still missing"
        lines = "\n".join(json.dumps(command) for command in islice(commands, min(BATCH_SIZE, wanted + 4) // 5 * 5))
        try:
            response = nodes[turn % len(nodes)].request("POST", "/api/commands", lines.encode(), "shopper",
                                                        headers={"Content-Type": "application/x-ndjson"})
            wanted -= response.body.count(b'"ecommerce.cart.')
        except Unreachable:
            pause(0.02)


def cart_events(node: Node) -> Iterator[dict[str, Any]]:
    cursor = ""
    while True:
        page = node.request("GET", f"/api/events?type=cart&limit=1000&after={cursor}").json
        yield from page["items"]
        if page["atEnd"]:
            return
        cursor = page["cursor"]


def connector_of(node: Node) -> dict[str, Any]:
    """The only connector, or nothing before it has been declared."""
    return next(iter(node.request("GET", "/api/bv/connectors").json.get("items", [])), {})


def delivered_by(node: Node) -> float:
    page = node.request("GET", "/metrics").body.decode()
    return sum(float(value) for value in re.findall(r"^bv_connector_delivered_total\S* (\S+)$", page, re.M))


def log_sizes(nodes: list[Node]) -> list[int]:
    return [sum(shard["lastOffset"] for shard in node.request("GET", "/api/cluster").json["shards"]) for node in nodes]


def resident_mib(node: Node) -> float:
    return int(Path(f"/proc/{node.process.pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGESIZE") / 2**20


class Deliveries:
    """The first delivery of each event, by entity."""

    def __init__(self, broker: Broker) -> None:
        self.broker = broker
        self.ids: set[str] = set()
        self.by_entity: dict[str, list[str]] = defaultdict(list)
        self.repeated = 0

    def collect(self) -> int:
        for body in self.broker.received():
            event = json.loads(body)
            if event["eventId"] in self.ids:
                self.repeated += 1
            else:
                self.ids.add(event["eventId"])
                self.by_entity[event["partitionKey"]].append(event["eventId"])
        return len(self.ids)

    def assert_equal_to(self, events: Iterator[dict[str, Any]]) -> None:
        logged = defaultdict(list)
        for event in events:
            logged[event["partitionKey"]].append(event["eventId"])
        total = sum(map(len, logged.values()))
        eventually(f"the broker has all {total} events", lambda: self.collect() >= total, PATIENCE_S)
        for entity, ids in logged.items():
            assert self.by_entity[entity] == ids, f"{entity}: the log has {ids}, the broker {self.by_entity[entity]}"


class FaultRounds:
    addCleanup: Callable[..., None]

    def make_broker(self) -> Broker:
        """A running broker without messages. Its end is added to the test's cleanups."""
        raise NotImplementedError

    def setUp(self) -> None:
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.broker = self.make_broker()

    def write_config(self, tables: str) -> Path:
        (self.folder / "node.toml").write_text(tables)
        return self.folder / "node.toml"

    def start_cluster(self, tables: str) -> list[Node]:
        cluster = Cluster(self.folder)
        self.addCleanup(cluster.close)
        for node in cluster.nodes.values():
            node.config = self.write_config(tables)
        return list(cluster.start().nodes.values())

    def start_pair(self, settings: dict[str, str]) -> tuple[Node, Node]:
        """A node with an outgoing connector, and one without."""
        nodes = Node(self.folder / "with", settings, config=self.write_config(self.broker.outgoing_config())), Node(self.folder / "without", settings)
        for node in nodes:
            self.addCleanup(node.close)
            node.start()
        return nodes

    def run_faults(self, nodes: list[Node], load: Callable[[int], None], progress: Callable[[], int], outgoing: bool) -> None:
        """Each fault begins while a share of the load is being processed, and the node that is killed is the busiest."""
        faults = [{"node"}, {"broker"}, {"node"}, {"node", "broker"}, {"node"}]
        if not getattr(self.broker, "can_be_interrupted", True):
            faults = [{"node"}] * len(faults)
        share = -(-MESSAGES // len(faults))
        with ThreadPoolExecutor(1) as pool:
            for number, fault in enumerate(faults):
                before = [delivered_by(node) for node in nodes]
                loading = pool.submit(load, share)
                if not outgoing:
                    loading.result()  # the publisher needs the broker
                eventually("the connector makes progress", lambda: progress() >= number * share + share // 4, PATIENCE_S)
                victim = max(zip(nodes, before), key=lambda pair: delivered_by(pair[0]) - pair[1])[0]
                if "broker" in fault:
                    self.broker.interrupt()
                if "node" in fault:
                    victim.kill()
                loading.result()
                if "broker" in fault:
                    survivor = next(node for node in nodes if node is not victim)
                    eventually("the connector reports a problem", lambda: connector_of(survivor).get("problem"), PATIENCE_S)
                    self.broker.restore()
                if "node" in fault:
                    victim.start()

    def test_no_event_is_missing_and_first_deliveries_are_in_order(self) -> None:
        nodes, commands = self.start_cluster(self.broker.outgoing_config()), cart_commands()
        deliveries, began = Deliveries(self.broker), time.monotonic()
        self.run_faults(nodes, lambda share: make_events(nodes, commands, share), deliveries.collect, outgoing=True)
        eventually("the connector has caught up", lambda: connector_of(nodes[0]).get("lagEvents") == 0, PATIENCE_S)
        eventually("all nodes have the same events", lambda: len(set(log_sizes(nodes))) == 1, PATIENCE_S)
        deliveries.assert_equal_to(cart_events(nodes[0]))
        assert len(deliveries.ids) >= MESSAGES
        print(f"{len(deliveries.ids)} events, {deliveries.repeated} repeated deliveries, {time.monotonic() - began:.0f} s")

    def test_each_incoming_command_is_applied_once_and_in_order(self) -> None:
        nodes, commands = self.start_cluster(self.broker.incoming_config(PRINCIPAL)), enumerate(cart_commands())
        sent: dict[str, list[str]] = defaultdict(list)

        def publish(share: int) -> None:
            records = []
            for number, command in islice(commands, share):
                entity, correlation = command["entity"], f"n{number}"
                sent[entity].append(correlation)
                body = {"entity": entity, "command": command["command"], "payload": command["body"], "correlation": correlation}
                records.append(Record(entity, correlation, json.dumps(body).encode()))
            self.broker.publish(records)

        initial, began = max(log_sizes(nodes)), time.monotonic()
        self.run_faults(nodes, publish, lambda: max(log_sizes(nodes)) - initial, outgoing=False)
        eventually("every record is acknowledged", self.broker.is_drained, PATIENCE_S)
        eventually("all nodes have the same events", lambda: len(set(log_sizes(nodes))) == 1, PATIENCE_S)
        applied = defaultdict(list)
        for event in cart_events(nodes[0]):
            applied[event["partitionKey"]].append(event["correlationId"])
        for entity, correlations in sent.items():
            assert applied[entity] == correlations, f"{entity}: sent {correlations}, applied {applied[entity]}"
        assert self.broker.dead_letter_count() == 0
        print(f"{sum(map(len, applied.values()))} commands, each applied once, {time.monotonic() - began:.0f} s")

    def test_an_outage_neither_blocks_commands_nor_grows_memory(self) -> None:
        """A connector that buffered its events would need about 100 MiB more than the node without one."""
        nodes, deliveries = self.start_pair({}), Deliveries(self.broker)
        make_events([nodes[0]], cart_commands(), 5)
        eventually("the connector is connected", deliveries.collect)
        self.broker.interrupt()
        before, seconds = [resident_mib(node) for node in nodes], [0.0, 0.0]
        streams = [cart_commands() for _ in nodes]
        for _ in range(10):
            for index, node in enumerate(nodes):
                began = time.monotonic()
                make_events([node], streams[index], MESSAGES // 10)
                seconds[index] += time.monotonic() - began
        growth = [resident_mib(node) - size for node, size in zip(nodes, before)]
        print(f"with and without a connector: {seconds[0]:.1f} and {seconds[1]:.1f} s, {growth[0]:.0f} and {growth[1]:.0f} MiB more")
        assert growth[0] < growth[1] + 60
        eventually("the connector reports a problem", lambda: connector_of(nodes[0]).get("problem"), PATIENCE_S)
        assert nodes[0].request("GET", "/readyz").status == 200
        self.broker.restore()
        deliveries.assert_equal_to(cart_events(nodes[0]))

    def test_retention_waits_for_the_broker(self) -> None:
        def has_dropped(node: Node) -> bool:
            return bool(node.request("GET", "/api/actors/cart/c0/events").status == 404)

        def control_drops() -> None:
            make_events([control], cart_commands(), 1000)
            eventually("a node without a connector drops its events", lambda: has_dropped(control), PATIENCE_S)

        self.broker.interrupt()
        node, control = self.start_pair(SHORT_RETENTION)
        make_events([node], cart_commands(), 1000)
        control_drops()
        control_drops()  # so the other node has had a whole round of retention
        events = list(cart_events(node))
        assert len(events) == 1000
        self.broker.restore()
        Deliveries(self.broker).assert_equal_to(iter(events))
        eventually("delivered events are dropped", lambda: has_dropped(node), PATIENCE_S)
