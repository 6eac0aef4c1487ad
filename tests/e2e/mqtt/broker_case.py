"""What the broker's tests share. Tests that share a node use their own topics and client IDs."""
import itertools
import re
import threading
import unittest
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from bv_node import FIXTURE, Node, earlier_binary, eventually, temporary_folder
from cluster import Cluster
from mqtt_client import Client
from mqtt_packets import V5, Packet

MQTT = FIXTURE | {"BV_MQTT_ENABLED": "true"}
HOUR_S = 3600
markers = itertools.count()
cluster_start = threading.Lock()  # concurrent tests would otherwise start more nodes at once than two cores can in time


def metric(node: Node, name: str) -> float:
    found = re.search(rf"^bv_mqtt_{name}(?:{{.*}})? (\S+)$", node.request("GET", "/metrics").body.decode(), re.M)
    assert found, name
    return float(found[1])


def pending(client: Client) -> list[Packet]:
    """Receives all that the client's partition has so far. Its messages have one order, so a new message marks the end."""
    marker = f"$marker/{next(markers)}"  # no filter that starts with a wildcard matches it
    assert client.subscribe(marker) == [1] and client.publish(marker).code == 0
    messages = list(itertools.takewhile(lambda message: message.topic != marker, iter(client.receive, None)))
    client.unsubscribe(marker)
    return messages


def texts(messages: list[Packet]) -> list[str]:
    return [message.text for message in messages]


def receive_texts(client: Client, count: int) -> list[str]:
    return [client.receive().text for _ in range(count)]


def numbers(count: int) -> list[str]:
    return [str(number) for number in range(count)]


def start_cluster(case: unittest.TestCase | type[unittest.TestCase], mqtt_ports: Sequence[int] = (0, 0, 0),
                  upgraded: bool = True, **options: Any) -> Cluster:
    """By default three nodes, which end with the test or with its class. Unless `upgraded`, the last has the feature level of release 0.2."""
    add_cleanup = case.addClassCleanup if isinstance(case, type) else case.addCleanup
    folder = temporary_folder()
    add_cleanup(folder.cleanup)
    cluster = Cluster(folder.name, **{"shards": 2} | options)
    add_cleanup(cluster.close)
    if not upgraded:
        cluster.nodes["c"].program = earlier_binary()
    with cluster_start:
        for node, port in zip(cluster.nodes.values(), mqtt_ports):
            node.settings |= MQTT | {"BV_MQTT_LISTEN": f"127.0.0.1:{port}"}
            node.spawn()
        for node in cluster.nodes.values():
            node.wait_until_ready()
    if cluster.copies == "replicas":
        cluster.wait_until_placed()
    if upgraded:
        eventually("the new cluster has raised its feature level", lambda: min(cluster.feature_levels().values()) > 1)
    return cluster


class BrokerCase(unittest.TestCase):
    node: Node

    @classmethod
    def start_shared_node(cls, **settings: Any) -> None:
        cls.node = Node(Path(cls.enterClassContext(temporary_folder())), MQTT | settings)
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def folder(self) -> Path:
        return Path(self.enterContext(temporary_folder()))

    def start_own_node(self, **settings: Any) -> Node:
        self.node = Node(self.folder(), MQTT | settings)
        self.addCleanup(self.node.close)
        self.node.start()
        return self.node

    def open(self, version: int = V5, node: Node | None = None, **options: Any) -> Client:
        """A connection that has not sent CONNECT."""
        return self.enterContext(Client((node or self.node).mqtt_port, version, **options))

    def client(self, client_id: str = "", version: int = V5, node: Node | None = None, **options: Any) -> Client:
        client = self.open(version, node)
        self.assertEqual(client.connect(client_id, **options).code, 0, client.connack)
        return client

    def persistent(self, client_id: str, version: int = V5, **options: Any) -> Client:
        """Creates or resumes a persistent session."""
        return self.client(client_id, version, clean=False, **({"session_expiry": HOUR_S} if version == V5 else {}) | options)

    def subscriber(self, *filters: str, options: int = 1, **connect_options: Any) -> Client:
        client = self.client(**connect_options)
        self.assertEqual(client.subscribe(*filters, options=options), [options & 3] * len(filters))
        return client

    def offline_session(self, client_id: str, topic_filter: str, qos: int = 1, **options: Any) -> None:
        client = self.persistent(client_id, **options)
        self.assertEqual(client.subscribe(topic_filter, options=qos), [qos])
        client.disconnect()
        # The node's operations are committed in order, so this CONNACK follows the end of that connection.
        self.client(node=options.get("node")).disconnect()

    def publish_all(self, topic: str, payloads: list[str], qos: int = 1, node: Node | None = None, **options: Any) -> None:
        publisher = self.client(node=node)
        for payload in payloads:
            self.assertEqual(publisher.publish(topic, payload, qos, **options).code, 0)
        publisher.disconnect()
