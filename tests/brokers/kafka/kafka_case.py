"""A test with a Kafka cluster and nodes of its own."""
import json
import unittest
from pathlib import Path
from typing import Any

from bv_node import Node, eventually, temporary_folder
from kafka_cluster import KafkaCluster

PATIENCE_S = 60


def connector(node: Node, name: str) -> dict[str, Any]:
    rows = node.request("GET", "/api/bv/connectors").json["items"]
    return next((row for row in rows if row["id"] == f"kafka.{name}"), {})


def wait_for_problem(node: Node, name: str, code: str | None) -> dict[str, Any]:
    """None waits until the connector has no problem."""
    def problem() -> dict[str, Any]:
        return connector(node, name).get("problem") or {}

    eventually(f"{name} has the problem {code}", lambda: problem().get("code") == code, PATIENCE_S)
    return problem()


def add_item_record(cart: str, **fields: Any) -> tuple[str, bytes]:
    return f"cart/{cart}", json.dumps({"command": "addItem", "payload": {"sku": "MUG-1"}, **fields}).encode()


def cart_version(node: Node, cart: str) -> int:
    return len(node.request("GET", f"/api/actors/cart/{cart}/events").json.get("items", []))


class KafkaCase(unittest.TestCase):
    broker_count = 3

    def setUp(self) -> None:
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.kafka = KafkaCluster(self.broker_count)
        self.addCleanup(self.kafka.close)

    def start_node(self, config: str, **settings: object) -> Node:
        (self.folder / "node.toml").write_text(config)
        node = Node(self.folder / "node", settings, config=self.folder / "node.toml")
        self.addCleanup(node.close)
        node.start()
        return node

    def add_item(self, node: Node, cart: str, **headers: str) -> None:
        response = node.request("POST", "/api/cart/items", {"sku": "MUG-1"}, cart, headers=headers)
        self.assertTrue(response.ok, response.body)

    def wait_for_records(self, topic: str, count: int) -> list[dict[str, Any]]:
        eventually(f"{topic} has {count} records", lambda: self.kafka.record_count(topic) >= count, PATIENCE_S)
        return self.kafka.read(topic)
