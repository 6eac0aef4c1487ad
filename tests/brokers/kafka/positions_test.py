"""An incoming connector's positions: it repeats and skips nothing silently, whatever happens to the broker's offsets."""
# covers: protocols/kafka/assignment.cpp protocols/kafka/partition_monitor.cpp
import json
import re
import shutil
import subprocess
import unittest
from typing import Any

from bv_node import Node, binary, eventually
from kafka_case import PATIENCE_S, KafkaCase, connector, wait_for_problem
from kafka_cluster import FETCH, NOT_LEADER, OFFSET_OUT_OF_RANGE, KafkaCluster, needs_mock

TOPIC = "commands"
SAMPLE_STOCK = (("BAG-35", 48), ("BLANKET-1", 33))  # by partition
RECEIVE = b'{"command": "receive", "payload": {"quantity": 1}}'


@needs_mock
class PositionsTest(KafkaCase):
    """Each record adds one unit to the stock of its partition's SKU."""
    broker_count = 1
    node: Node

    def setUp(self) -> None:
        super().setUp()
        self.create_topics()

    def create_topics(self) -> None:
        self.kafka.create_topic(TOPIC, 2)
        self.kafka.create_topic("dead", 1)

    def config(self, group: str) -> str:
        return (self.kafka.table() + f'[kafka.in.stock]\ntopics = ["{TOPIC}"]\ngroup = "{group}"\ndead_letter_topic = "dead"\n'
                'principal = "warehouse"\nscopes = ["inventory:write"]\n')

    def start(self) -> None:
        """The sample data must exist before the first record is read."""
        self.node = self.start_node("")
        self.assertEqual(self.node.stop(), 0)
        self.restart()

    def restart(self, group: str = "shop") -> None:
        (self.folder / "node.toml").write_text(self.config(group))
        self.node.start()

    def produce(self, partition: int, count: int, padding_bytes: int = 0) -> None:
        self.kafka.produce(TOPIC, [(f"inventory/{SAMPLE_STOCK[partition][0]}", RECEIVE + b" " * padding_bytes)] * count, "-p", str(partition))

    def stock(self, partition: int) -> int:
        """What the records have added."""
        sku, initial = SAMPLE_STOCK[partition]
        return int(self.node.request("GET", f"/api/inventory/{sku}").json["available"]) - initial

    def partition(self, number: int) -> dict[str, Any]:
        stored = self.node.request("GET", "/api/bv/connectors/kafka.stock").json.get("partitions", [])
        return next((entry for entry in stored if entry["id"] == f"{TOPIC}/{number}"), {})

    def wait_for_commit(self, count: int, group: str = "shop") -> None:
        eventually(f"the offsets add up to {count}", lambda: self.kafka.committed_count(group, TOPIC) == count, PATIENCE_S)

    def wait_for_metric(self, name: str, value: int) -> None:
        line = f'\nbv_connector_{name}{{connector="kafka.stock"}} {value}\n'.encode()
        eventually(f"{name} is {value}", lambda: line in self.node.request("GET", "/metrics").body, PATIENCE_S, 0.1)

    def wait_for_stop(self, number: int) -> dict[str, Any]:
        wait_for_problem(self.node, "stock", "kafka_position_lost")
        stop: dict[str, Any] = eventually("the stop is stored", lambda: self.partition(number).get("stop"))
        return stop

    def bv(self, *arguments: str, code: int = 0) -> str:
        done = subprocess.run([binary(), "connectors", *arguments], capture_output=True, text=True, timeout=60, env=self.node.environment())
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def apply_and_stop_node(self, *counts: int) -> None:
        for partition, count in enumerate(counts):
            self.produce(partition, count)
        self.start()
        self.wait_for_commit(sum(counts))
        self.assertEqual(self.node.stop(), 0)

    def test_a_transient_offset_out_of_range_repeats_nothing(self) -> None:
        """An entity remembers 10,000 commands, so it would not recognize these."""
        self.produce(0, 12_000)
        self.start()
        self.wait_for_commit(12_000)
        self.kafka.fail_requests(FETCH, OFFSET_OUT_OF_RANGE, 1)
        for total in (12_001, 12_002):  # a fetch that was already waiting can bring the first
            self.produce(0, 1)
            self.wait_for_commit(total)
        self.assertEqual(self.stock(0), 12_002)
        self.produce(1, 1)
        self.wait_for_commit(12_003)
        self.assertEqual(connector(self.node, "stock")["status"], "active")
        self.wait_for_metric("delivered_total", 12_003)
        self.wait_for_metric("losses_total", 0)

    def test_a_lasting_offset_out_of_range_is_reported(self) -> None:
        self.produce(0, 3)
        self.kafka.fail_requests(FETCH, OFFSET_OUT_OF_RANGE)
        self.start()
        wait_for_problem(self.node, "stock", "kafka_partition_unavailable")
        self.kafka.accept_requests(FETCH)
        self.wait_for_commit(3)
        wait_for_problem(self.node, "stock", None)
        self.assertEqual(self.stock(0), 3)

    def test_the_stored_position_wins_over_the_offsets_of_the_group(self) -> None:
        """Another group has other offsets, and its records have other command IDs, which would show a repetition."""
        self.apply_and_stop_node(5)
        for total, (group, offset) in enumerate((("lost", None), ("rewound", 2), ("advanced", 8)), start=6):
            self.produce(0, 1)
            if offset is not None:
                self.kafka.commit(group, TOPIC, 0, offset)
            self.restart(group)
            eventually("the new record is applied", lambda: self.stock(0) >= total, PATIENCE_S)
            self.wait_for_commit(total, group)
            self.assertEqual(self.stock(0), total, group)
            self.assertEqual(self.node.stop(), 0)

    def test_without_a_stored_position_the_offset_of_the_group_is_adopted(self) -> None:
        self.produce(0, 10)
        self.produce(1, 2)
        self.kafka.commit("shop", TOPIC, 0, 7)
        self.start()
        self.wait_for_commit(12)
        self.assertEqual((self.stock(0), self.stock(1)), (3, 2))
        self.assertEqual(self.partition(0), {"id": "commands/0", "offset": 10, "start": "offset"})

    def test_a_log_without_the_position_that_it_committed_stops(self) -> None:
        """As after the restore of a backup that is older than the connector's first record."""
        self.apply_and_stop_node(5)
        shutil.rmtree(self.folder / "node")
        self.start()
        self.assertIn("has committed the offset 5, but the log has no position", self.wait_for_stop(0)["reason"])
        self.bv("seek", "kafka.stock", "--to", "oldest")
        eventually("the records are applied", lambda: self.stock(0) == 5, PATIENCE_S)

    def test_records_that_retention_deleted_stop_their_partition_until_a_seek(self) -> None:
        self.apply_and_stop_node(1)
        self.produce(0, 999, padding_bytes=10_000)  # the mock keeps the last 5 MiB
        self.produce(1, 2)
        self.restart()
        stop = self.wait_for_stop(0)
        self.assertEqual(stop["endOffset"], 1000)
        self.assertIn(f'deleted the offsets 1 to {stop["oldestOffset"] - 1} ', stop["reason"])
        self.node.expect_logged(stop["reason"])
        self.assertRegex(self.bv("show", "kafka.stock"), "commands/0 +stopped at offset 1: " + re.escape(stop["reason"]))
        self.wait_for_commit(3)
        self.assertEqual((self.stock(0), self.stock(1)), (1, 2))
        for name, value in (("losses_total", 1), ("stopped_partitions", 1), ("failing", 1), ("lag_records", 999)):
            self.wait_for_metric(name, value)

        self.node.kill()
        self.restart()
        self.produce(1, 1)
        self.wait_for_commit(4)
        self.assertEqual((self.wait_for_stop(0), self.stock(0)), (stop, 1))
        self.assertIn("partition_required", self.bv("seek", "kafka.stock", "--to", "7", code=2))
        self.bv("seek", "kafka.stock", "--to", "oldest")
        self.wait_for_commit(1003)
        self.assertEqual(self.stock(0), 1 + 1000 - stop["oldestOffset"])
        wait_for_problem(self.node, "stock", None)
        for name in ("stopped_partitions", "lag_records"):
            self.wait_for_metric(name, 0)

    def test_retention_that_overtakes_a_running_node_stops_the_partition(self) -> None:
        self.start()
        self.produce(0, 1)
        self.wait_for_commit(1)
        self.kafka.fail_requests(FETCH, NOT_LEADER)
        self.produce(0, 999, padding_bytes=10_000)
        self.kafka.accept_requests(FETCH)
        self.assertIn("deleted the offsets", self.wait_for_stop(0)["reason"])
        self.assertEqual(self.stock(0), self.partition(0)["offset"])
        self.wait_for_metric("losses_total", 1)

    def test_a_recreated_topic_stops_whether_it_is_shorter_or_longer(self) -> None:
        self.apply_and_stop_node(5, 5)
        self.kafka = KafkaCluster(self.broker_count)
        self.addCleanup(self.kafka.close)
        self.create_topics()
        self.produce(0, 3)
        self.produce(1, 8)
        self.restart()
        self.assertIn("it ends at offset 3, before the position 5", self.wait_for_stop(0)["reason"])
        self.assertIn("the record at offset 4 is not the one that was applied", self.wait_for_stop(1)["reason"])
        self.wait_for_metric("losses_total", 2)
        self.assertEqual((self.stock(0), self.stock(1)), (5, 5))

        moved = self.node.request("POST", "/api/bv/connectors/kafka.stock/seek", {"partition": "commands/1", "to": "2"}, "admin")
        self.assertTrue(moved.ok, moved.body)
        self.wait_for_commit(5 + 8)
        self.assertEqual((self.stock(0), self.stock(1)), (5, 11))
        self.bv("seek", "kafka.stock", "commands/0", "--to", "end")
        self.wait_for_commit(3 + 8)
        self.produce(0, 1)
        self.wait_for_commit(4 + 8)
        self.assertEqual(self.stock(0), 6)
        self.assertEqual([entry["offset"] for entry in json.loads(self.bv("show", "kafka.stock", "--json"))["partitions"]], [4, 8])

    def test_a_topic_that_is_recreated_after_a_seek_stops(self) -> None:
        self.produce(0, 7)
        self.start()
        self.wait_for_commit(7)
        self.bv("seek", "kafka.stock", "commands/0", "--to", "end")
        eventually("the position is located", lambda: self.partition(0)["start"] == "offset")
        self.produce(1, 1)  # its commit follows the fetch of the record before the position
        self.wait_for_commit(8)
        self.assertEqual(self.node.stop(), 0)
        self.kafka = KafkaCluster(self.broker_count)
        self.addCleanup(self.kafka.close)
        self.create_topics()
        self.produce(0, 9)
        self.restart()
        self.assertIn("the record at offset 6 is not", self.wait_for_stop(0)["reason"])

    def test_a_partition_without_a_leader_is_reported_with_its_lag(self) -> None:
        self.start()
        self.produce(0, 1)
        self.wait_for_commit(1)
        self.bv("pause", "kafka.stock")
        self.wait_for_metric("paused", 1)
        self.produce(0, 100)
        self.wait_for_metric("lag_records", 100)
        self.kafka.set_leader(TOPIC, 0, -1)
        self.assertIn("commands/0 cannot be read: it has no leader", wait_for_problem(self.node, "stock", "kafka_partition_unavailable")["message"])
        self.bv("resume", "kafka.stock")
        self.produce(1, 1)
        self.wait_for_commit(2)
        self.wait_for_metric("failing", 1)
        self.wait_for_metric("lag_records", 100)
        self.kafka.set_leader(TOPIC, 0, 1)
        self.wait_for_commit(102)
        wait_for_problem(self.node, "stock", None)
        self.assertEqual((self.stock(0), self.stock(1)), (101, 1))


if __name__ == "__main__":
    unittest.main(verbosity=2)
