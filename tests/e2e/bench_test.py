"""Every benchmark runs, checks what it did, and says it in one JSON object: a moment each, so that none can rot. What they
measure is of no interest here."""
import json
import os
import subprocess
import tempfile
import unittest
from itertools import groupby
from pathlib import Path
from xml.etree import ElementTree

from bv_node import IS_SHORT, binary

NAMES = ["journal", "encryption", "commands", "hot", "http", "access-http", "access-token", "access-policy", "live",
         "tracing-all", "tracing-sampled",
         "websocket-commands", "websocket-fan-out", "websocket-memory", "websocket-tls-memory",
         "mqtt-qos0", "mqtt-qos1", "mqtt-memory", "mqtt-reconnect", "webhooks", "kafka",
         "graphql-catalogue", "graphql-product", "graphql-orders", "graphql-validate", "grpc-commands",
         "rpc-throughput", "rpc-latency", "transfers-spread", "transfers-hot", "transfers-batch", "script-throughput", "script-latency", "latency",
         "checkout", "checkout-http", "checkout-taxed", "sale", "catalogue-import", "catalogue-search", "memory",
         "memory-budget", "recovery", "recovery-hot", "fraud-score",
         "telemetry", "telemetry-cluster", "telemetry-storage", "telemetry-chart",
         "workflow", "workflow-resume", "chat", "chat-saturation", "chat-history", "feed", "feed-fan-out",
         "disk-log", "disk-expired", "disk-steady", "disk-list", "disk-backup",
         "growth-entities", "growth-shards", "growth-state", "growth-journal", "growth-history", "growth-rare", "cluster-throughput", "cluster-latency", "cluster-failover", "cluster-idle", "cluster-transfer", "cluster-region",
         "scale-shoppers", "scale-telemetry", "scale-shards", "scale-messages", "sim"]
SMALL_SCALE = {"scale-shards": ["--shards", "3,6"], "scale-messages": ["--nodes", "3,9", "--shards", "9"]}
FIRST_OF_EACH_FAMILY = [next(names) for _, names in groupby(NAMES, lambda name: name.partition("-")[0])]
KEYS = {"name", "value", "unit", "reference", "reference_value", "ratio", "p50_ms", "p99_ms", "cpu_us_per_op", "in_flight",
        "durability", "seed", "build", "checks", "curves", "node_per_op"}
CURVES = Path(__file__).resolve().parents[2] / "tools" / "curves"


def bench(*arguments):
    with tempfile.TemporaryDirectory(prefix="bv-bench-") as folder:
        done = subprocess.run([binary(), "bench", *arguments, "--folder", folder], capture_output=True, text=True, timeout=240)
        assert not os.listdir(folder), "a run leaves nothing behind"
        return done


class bench_test(unittest.TestCase):
    def test_each_says_one_object_and_what_it_checked(self):
        for name in FIRST_OF_EACH_FAMILY if IS_SHORT else NAMES:
            with self.subTest(name):
                sizes = SMALL_SCALE.get(name, ["--nodes", "4", "--shards", "4"]) if name.startswith("scale") else []
                done = bench(name, "--json", "--seconds", "0.2", "--scale", "2000", "--seed", "7", *sizes)
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
                said = json.loads(done.stdout)
                self.assertEqual(set(said), KEYS)
                self.assertEqual((said["name"], said["seed"], said["durability"]), (name, 7, None if name == "mqtt-qos0" else "fsync"))
                if name == "disk-expired":  # the difference of two sizes, which can be equal
                    self.assertLess(abs(said["value"]), 1000)
                else:
                    self.assertGreater(said["value"], 0)
                self.assertTrue(said["checks"])
                if name in ("commands", "http", "latency", "checkout", "checkout-http", "checkout-taxed"):
                    costs = said["node_per_op"]
                    self.assertGreater(min(costs["cpu_us"], costs["fsyncs"], costs["context_switches"]), 0)
                    self.assertIsNone(costs["allocations"])
                if name.startswith("checkout"):
                    self.assertGreater(said["node_per_op"]["read_model_puts"], 1, "buffered rows are counted")
                if name == "cluster-latency":
                    self.assertIn("three-process", said["reference"])
                    self.assertGreater(said["node_per_op"]["fsyncs"], 1.5, "a majority commits each command")
                    self.assertGreater(said["node_per_op"]["context_switches"], 0)
                if name == "latency":
                    self.assertGreaterEqual(said["node_per_op"]["fsyncs"], 1, "each lone command has its own commit")
                if said["reference"]:
                    self.assertAlmostEqual(said["ratio"], said["value"] / said["reference_value"], places=6)

    def test_a_curve_has_a_point_for_each_tenfold_size_and_is_drawn(self) -> None:
        printed = bench("growth-history", "--json", "--seconds", "0.2", "--scale", "2000").stdout
        said = json.loads(printed)
        self.assertEqual(said["curves"][0]["points"], [[200, said["reference_value"]], [2000, said["value"]]])
        drawn = subprocess.run([CURVES], input=printed, capture_output=True, text=True, check=True).stdout
        words = {text.strip() for text in ElementTree.fromstring(drawn).itertext()}
        self.assertLessEqual({"growth-history", "transfers", "the first 20 events of an account, ms"}, words)
        refused = subprocess.run([CURVES], input="latency: 1 ms", capture_output=True, text=True)
        self.assertEqual((refused.returncode, refused.stdout), (1, ""))
        self.assertIn("bv bench --json", refused.stderr)

    def test_a_time_in_which_nothing_is_answered_still_gives_a_figure(self) -> None:
        for name in ("checkout", "checkout-http"):
            with self.subTest(name):
                said = json.loads(bench(name, "--json", "--seconds", "0.000001").stdout)
                self.assertGreater(min(said["value"], said["reference_value"]), 0)

    def test_people_get_text(self):
        done = bench("latency", "--seconds", "0.2")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(done.stdout, r"^latency: [0-9.]+ ms, [0-9.]+ of p50 of write \+ fdatasync")

    def test_an_unknown_one_is_a_usage_error_that_lists_them(self):
        done = bench("nothing")
        self.assertEqual(done.returncode, 2)
        for name in NAMES:
            self.assertIn(name, done.stderr)


if __name__ == "__main__":
    unittest.main()
