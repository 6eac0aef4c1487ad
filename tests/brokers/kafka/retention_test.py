"""Retention waits for a connector whose broker is down, and for one that has left the config file."""
# covers: protocols/connector/protocol.cpp protocols/connector/service.cpp protocols/connector/settings.cpp
# covers: protocols/connector/task_thread.cpp
import json
import unittest

from bv_node import Node, eventually
from kafka_case import PATIENCE_S, KafkaCase, connector, wait_for_problem
from kafka_cluster import needs_mock

RETENTION = '[retention]\nkeep = ["cart 1s"]\nway_back = "1s"\n'
STATE = "/api/bv/connectors/kafka.removals"


def is_dropped(node: Node, cart: str) -> bool:
    return bool(node.request("GET", f"/api/actors/cart/{cart}/events").status == 404)


@needs_mock
class RetentionTest(KafkaCase):
    broker_count = 1

    def start_with_undelivered_event(self) -> Node:
        topic = self.kafka.create_topic("removals")
        self.kafka.set_up(False)
        node = self.start_node(RETENTION + self.kafka.table() + f'[kafka.out.removals]\nevents = ["cart.item_removed"]\ntopic = "{topic}"\n')
        self.add_item(node, "ada")
        self.assertTrue(node.request("DELETE", "/api/cart/items/MUG-1", user="ada").ok)
        wait_for_problem(node, "removals", "kafka_unreachable")
        return node

    def assert_retention_keeps_only_the_undelivered_event(self, node: Node) -> None:
        """Carts in other shards have no event that the connector sends. Once they are dropped, retention has run."""
        for round_number in range(2):
            carts = [f"later-{round_number}-{number}" for number in range(8)]
            for cart in carts:
                self.add_item(node, cart)
            eventually("later events are dropped", lambda: any(is_dropped(node, cart) for cart in carts), PATIENCE_S)
        self.assertEqual(node.request("GET", "/api/actors/cart/ada/events?after=1").json["items"][0]["version"], 2)
        self.assertGreater(connector(node, "removals")["lagEvents"], 0)

    def test_an_event_is_kept_until_the_broker_has_it(self) -> None:
        node = self.start_with_undelivered_event()
        self.assert_retention_keeps_only_the_undelivered_event(node)
        self.assertIn('bv_connector_failing{connector="kafka.removals"} 1', node.request("GET", "/metrics").body.decode())
        self.kafka.set_up(True)
        [record] = self.wait_for_records("removals", 1)
        self.assertEqual((record["key"], json.loads(record["payload"])["version"]), ("cart/ada", 2))
        eventually("it is dropped", lambda: node.request("GET", "/api/actors/cart/ada/events?after=1").status == 404, PATIENCE_S)
        self.assertEqual(node.request("GET", STATE).json["lastLoss"], "")

    def test_an_undeclared_connector_holds_its_events_until_it_is_deleted(self) -> None:
        node = self.start_with_undelivered_event()
        self.assertEqual(node.request("DELETE", STATE).json["code"], "connector_declared")
        self.assertEqual(node.stop(), 0)
        node = self.start_node(RETENTION)
        eventually("it is undeclared", lambda: connector(node, "removals")["status"] == "undeclared")
        self.assert_retention_keeps_only_the_undelivered_event(node)
        self.assertTrue(node.request("DELETE", STATE).ok)
        eventually("it is dropped", lambda: node.request("GET", "/api/actors/cart/ada/events?after=1").status == 404, PATIENCE_S)


if __name__ == "__main__":
    unittest.main(verbosity=2)
