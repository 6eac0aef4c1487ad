"""Records of other Kafka clients as commands: dead letters, offsets, pausing and the group's problems."""
import signal
import time
import unittest

from bv_node import Node, eventually, suspend
from kafka_case import PATIENCE_S, KafkaCase, add_item_record, cart_version, connector, wait_for_problem
from kafka_cluster import GROUP_AUTHORIZATION_FAILED, OFFSET_COMMIT, OFFSET_METADATA_TOO_LARGE, PRODUCE, TOPIC_AUTHORIZATION_FAILED, \
    UNKNOWN_TOPIC, needs_mock


class IncomingTest(KafkaCase):
    def setUp(self) -> None:
        super().setUp()
        self.topic, self.dead_letters = self.kafka.create_topic("commands"), self.kafka.create_topic("dead", 1)
        self.group = f"{self.topic}-group"

    def config(self, keys: str = "", properties: str = "") -> str:
        return (self.kafka.table(properties=properties) + f'[kafka.in.partner]\ntopics = ["{self.topic}"]\ngroup = "{self.group}"\n'
                f'dead_letter_topic = "{self.dead_letters}"\nprincipal = "partner"\nscopes = ["cart:manage:any"]\n{keys}')

    def start_consumer(self, keys: str = "", properties: str = "") -> Node:
        return self.start_node(self.config(keys, properties))

    def wait_for_commit(self, count: int) -> None:
        eventually(f"{count} records are committed", lambda: self.kafka.committed_count(self.group, self.topic) == count, PATIENCE_S)

    def wait_for_version(self, node: Node, version: int) -> None:
        eventually(f"the cart has {version} events", lambda: cart_version(node, "ada") == version, PATIENCE_S)

    def test_invalid_records_become_dead_letters_with_their_reason_and_source(self) -> None:
        node = self.start_consumer(properties="message.max.bytes = 5000")
        key, valid = add_item_record("ada")
        bodies = ["{", None, '{"entity": "inventory/MUG-1", "command": "receive", "payload": {"quantity": 1}}', "x" * 6000, valid.decode()]
        self.kafka.kafkajs("produce", self.topic, records=[{"key": key, "value": body, "headers": {"origin": "erp", "bv-error-field": "old"}}
                                                           for body in bodies])
        self.wait_for_commit(len(bodies))
        self.assertEqual(cart_version(node, "ada"), 1)
        letters = sorted(self.kafka.read(self.dead_letters), key=lambda letter: letter["headers"]["bv-source-offset"])
        self.assertEqual([letter["headers"]["bv-error-code"] for letter in letters],
                         ["malformed_json", "empty_record", "scope_missing", "malformed_json"])
        partition = str(self.kafka.read(self.topic)[0]["partition"])
        for offset, letter in enumerate(letters):
            source = [letter["headers"][f"bv-source-{name}"] for name in ("topic", "partition", "offset")]
            self.assertEqual(source, [self.topic, partition, str(offset)])
            self.assertNotEqual(letter["headers"].get("bv-error-field"), "old")
        self.assertEqual((letters[2]["key"], letters[2]["payload"], letters[2]["headers"]["origin"]), (key, bodies[2], "erp"))
        self.assertEqual((letters[3]["payload"], letters[3]["headers"]["bv-source-omitted"]), ("", "true"))
        eventually("the connector counts them", lambda: [connector(node, "partner")[name] for name in ("delivered", "failed")] == [1, 4])

    @needs_mock
    def test_without_committed_offsets_the_window_fills_and_a_redelivery_is_harmless(self) -> None:
        self.kafka.fail_requests(OFFSET_COMMIT, OFFSET_METADATA_TOO_LARGE)
        self.kafka.produce(self.topic, [add_item_record("ada")] * 8)
        node = self.start_consumer("window_records = 5")
        self.wait_for_version(node, 5)
        eventually("the connector has reported", lambda: connector(node, "partner")["delivered"] == 5)
        self.assertEqual((cart_version(node, "ada"), self.kafka.committed_count(self.group, self.topic)), (5, 0))
        node.kill()
        self.kafka.accept_requests(OFFSET_COMMIT)
        node.start()
        self.wait_for_commit(8)
        self.assertEqual(cart_version(node, "ada"), 8)

    @needs_mock
    def test_no_offset_passes_a_dead_letter_that_is_not_stored(self) -> None:
        self.kafka.produce(self.topic, [("cart/ada", b"{"), add_item_record("ada")])
        self.kafka.fail_requests(PRODUCE, TOPIC_AUTHORIZATION_FAILED)
        node = self.start_consumer()
        wait_for_problem(node, "partner", "kafka_not_authorized")
        self.assertEqual(self.kafka.committed_count(self.group, self.topic), 0)
        self.kafka.accept_requests(PRODUCE)
        self.wait_for_commit(2)
        self.assertEqual((cart_version(node, "ada"), self.kafka.record_count(self.dead_letters)), (1, 1))

    @needs_mock
    def test_a_paused_connector_fetches_nothing_and_stays_in_its_group(self) -> None:
        node = self.start_consumer(properties="max.poll.interval.ms = 3000")
        self.kafka.produce(self.topic, [add_item_record("ada")])
        self.wait_for_commit(1)
        self.assertTrue(node.request("POST", "/api/bv/connectors/kafka.partner/pause", {}, "admin").ok)
        paused_at = time.monotonic()

        def wait_until(seconds: float) -> None:
            eventually("time has passed", lambda: time.monotonic() > paused_at + seconds)

        wait_until(2)  # every node reads the connector's state once a second
        self.kafka.produce(self.topic, [add_item_record("ada")])
        wait_until(5)  # longer than max.poll.interval.ms
        self.assertEqual(cart_version(node, "ada"), 1)
        self.assertNotIn("MAXPOLL", node.log)
        self.assertTrue(node.request("POST", "/api/bv/connectors/kafka.partner/resume", {}, "admin").ok)
        self.wait_for_version(node, 2)

    @needs_mock
    def test_a_node_that_was_suspended_drops_its_records_and_joins_again(self) -> None:
        node = self.start_consumer()
        self.kafka.produce(self.topic, [add_item_record("ada")])
        self.wait_for_commit(1)
        suspend(node.process.pid)
        try:
            suspended_at = time.monotonic()
            self.kafka.produce(self.topic, [add_item_record("ada")])
            eventually("the session has timed out", lambda: time.monotonic() > suspended_at + 3.5)
        finally:
            node.process.send_signal(signal.SIGCONT)
        self.assertIn("suspended", wait_for_problem(node, "partner", "kafka_group_stalled")["message"])
        self.wait_for_commit(2)
        self.assertEqual(cart_version(node, "ada"), 2)

    @needs_mock
    def test_problems_are_reported_until_they_end(self) -> None:
        self.kafka.produce(self.topic, [add_item_record("ada")])
        self.kafka.set_topic_error(self.topic, UNKNOWN_TOPIC)
        self.kafka.fail_requests(OFFSET_COMMIT, GROUP_AUTHORIZATION_FAILED)
        node = self.start_consumer()
        wait_for_problem(node, "partner", "kafka_topic_missing")
        self.kafka.set_topic_error(self.topic, 0)
        wait_for_problem(node, "partner", "kafka_not_authorized")
        self.kafka.accept_requests(OFFSET_COMMIT)
        self.wait_for_commit(1)
        wait_for_problem(node, "partner", None)

    @needs_mock
    def test_a_node_stops_although_a_commit_waits_for_the_broker(self) -> None:
        """librdkafka waits for a session timeout, which here is longer than Node.stop() does."""
        self.kafka.fail_requests(OFFSET_COMMIT, OFFSET_METADATA_TOO_LARGE)
        self.kafka.produce(self.topic, [add_item_record("ada")])
        node = self.start_node(self.config().replace("session.timeout.ms = 3000", "session.timeout.ms = 120000"))
        self.wait_for_version(node, 1)
        self.kafka.set_up(False)
        wait_for_problem(node, "partner", "kafka_unreachable")
        began = time.monotonic()
        self.assertEqual(node.stop(), 0)
        print(f"stopped in {time.monotonic() - began:.1f} s")


if __name__ == "__main__":
    unittest.main(verbosity=2)
