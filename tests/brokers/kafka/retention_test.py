"""Retention and erasure wait for a connector whose broker is down, and for one that has left the config file."""
# covers: protocols/connector/node/protocol.cpp protocols/connector/node/service.cpp protocols/connector/settings.cpp
# covers: protocols/connector/node/task_thread.cpp protocols/connector/domain/domain.cpp
import json
import unittest
from hashlib import sha256

from bv_node import Node, eventually
from kafka_case import PATIENCE_S, KafkaCase, connector, wait_for_problem
from kafka_cluster import needs_mock

RETENTION = '[retention]\nkeep = ["cart 1s"]\nway_back = "1s"\n'
STATE = "/api/bv/connectors/kafka.removals"
OLD_CARTS = [f"old-{number}" for number in range(12)]
DELETABLE_TYPES = """
for _, name in ipairs{"diary", "memo"} do
  aggregate(name, {
    state = {text = "text"},
    commands = {write = {text = "text"}, close = {}},
    events = {wrote = {text = "text"}, closed = {deletes = true}},
    decide = function(state, command)
      if command[1] == "close" then return {"closed"} end
      return {"wrote", text = command.text}
    end,
    evolve = function(state, event) if event[1] == "wrote" then state.text = event.text end end,
  })
end
"""


def is_dropped(node: Node, cart: str) -> bool:
    return bool(node.request("GET", f"/api/actors/cart/{cart}/events").status == 404)


def metric(node: Node, name: str) -> float:
    prefix = f'bv_connector_{name}{{connector="kafka.removals"}} '
    [line] = [line for line in node.request("GET", "/metrics").body.decode().splitlines() if line.startswith(prefix)]
    return float(line.removeprefix(prefix))


@needs_mock
class RetentionTest(KafkaCase):
    broker_count = 1

    def setUp(self) -> None:
        """Leaves carts from before the connector, and one with an undelivered event. Retention has not run yet."""
        super().setUp()
        topic = self.kafka.create_topic("removals")
        self.declaration = self.kafka.table() + f'[kafka.out.removals]\nevents = ["cart.item_removed"]\ntopic = "{topic}"\n'
        self.kafka.set_up(False)
        node = self.start_node("")
        for cart in OLD_CARTS:
            self.add_item(node, cart)
        self.assertEqual(node.stop(), 0)
        node = self.start_node(self.declaration)
        self.add_item(node, "ada")
        self.assertTrue(node.request("DELETE", "/api/cart/items/MUG-1", user="ada").ok)
        wait_for_problem(node, "removals", "kafka_unreachable")
        self.assertEqual(node.request("DELETE", STATE).json["code"], "connector_declared")
        eventually("the event is older than `keep`", lambda: metric(node, "lag_seconds") > 1)
        self.assertEqual(metric(node, "failing"), 1)
        self.assertEqual(node.stop(), 0)

    def start_with_retention(self, config: str) -> Node:
        node = self.start_node(RETENTION + config)
        eventually("retention has run", lambda: all(is_dropped(node, cart) for cart in OLD_CARTS), PATIENCE_S)
        self.assertFalse(is_dropped(node, "ada"))
        return node

    def test_events_are_kept_until_the_connector_has_passed_them(self) -> None:
        node = self.start_with_retention(self.declaration)
        self.kafka.set_up(True)
        [record] = self.wait_for_records("removals", 1)
        self.assertEqual((record["key"], json.loads(record["payload"])["version"]), ("cart/ada", 2))
        self.add_item(node, "unselected")
        eventually("they are dropped", lambda: is_dropped(node, "ada") and is_dropped(node, "unselected"), PATIENCE_S)
        self.assertEqual(node.request("GET", STATE).json["lastLoss"], "")

    def test_an_undeclared_connector_holds_its_events_until_it_is_deleted(self) -> None:
        node = self.start_with_retention("")
        self.assertEqual(connector(node, "removals")["status"], "undeclared")
        self.assertTrue(node.request("DELETE", STATE).ok)
        eventually("they are dropped", lambda: is_dropped(node, "ada"), PATIENCE_S)


@needs_mock
class ErasureTest(KafkaCase):
    broker_count = 1

    def test_a_deleted_entity_is_erased_after_the_connector_has_sent_its_events(self) -> None:
        topic = self.kafka.create_topic("diaries", 1)
        (self.folder / "types.lua").write_text(DELETABLE_TYPES)
        self.kafka.set_up(False)
        node = self.start_node(self.kafka.table() + f'[kafka.out.diaries]\nevents = ["diary"]\ntopic = "{topic}"\n',
                               BV_LUA_FILES=self.folder / "types.lua", BV_NODE_SAMPLE_DATA="false", BV_RETENTION_WAY_BACK="1s")
        wait_for_problem(node, "diaries", "kafka_unreachable")
        texts = {name: sha256(name.encode()).hexdigest() for name in ("diary", "memo")}

        def is_stored(name: str) -> bool:
            return texts[name].encode() in node.request("GET", f"/api/events?type={name}").body

        for name, text in texts.items():
            self.assertTrue(node.request("POST", f"/api/actors/{name}/a/write", {"text": text}, "ada").ok)
            self.assertTrue(is_stored(name))
            self.assertTrue(node.request("POST", f"/api/actors/{name}/a/close", {}, "ada").ok)
        # The memo was deleted later, so the diary would have been erased with it.
        eventually("the memo is erased", lambda: not is_stored("memo") and "have been erased" in node.log, PATIENCE_S)
        self.assertTrue(is_stored("diary"))

        self.kafka.set_up(True)
        self.assertIn(texts["diary"], self.wait_for_records(topic, 2)[0]["payload"])
        eventually("the diary is erased", lambda: not is_stored("diary"), PATIENCE_S)
        self.assertEqual(node.request("GET", "/api/bv/connectors/kafka.diaries").json["lastLoss"], "")


if __name__ == "__main__":
    unittest.main(verbosity=2)
