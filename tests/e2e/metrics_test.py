"""/metrics as Prometheus reads it, of a node alone and of a cluster."""
import re
import shutil
import subprocess
import time
import unittest
from pathlib import Path

from bv_node import FIXTURE, ROOT, Node, eventually, needs_apps, temporary_folder
from carts import add_item
from cluster import Cluster
from span_collector import SpanCollector

PROMTOOL = shutil.which("promtool") or shutil.which("promtool", path=str(ROOT / "build-promtool"))


def text_of(node):
    return node.request("GET", "/metrics").body.decode()


def metrics_of(node):
    """By name with labels."""
    return {name: float(value) for name, value in (line.rsplit(" ", 1) for line in text_of(node).splitlines() if not line.startswith("#"))}


class metrics_test(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def node(self, **settings):
        node = Node(self.folder, settings)
        self.addCleanup(node.close)
        return node.start()

    @needs_apps
    def test_every_metric_is_in_the_guide(self):
        collector = SpanCollector()
        self.addCleanup(collector.close)
        node = self.node(BV_TRACING_OTLP_ENDPOINT=collector.url, BV_MQTT_ENABLED="true")
        self.assertTrue(add_item(node, "ann", "ann-1").ok)
        eventually("all has been looked at", lambda: "bv_disk_free_bytes" in text_of(node))
        answer = node.request("GET", "/metrics")
        self.assertTrue(answer.headers["content-type"].startswith("text/plain"))
        text = answer.body.decode()
        guide = (ROOT / "docs/operating/monitoring.md").read_text()
        names = {line.split()[2] for line in text.splitlines() if line.startswith("# TYPE ")}
        for name in sorted(names):
            self.assertIn(f"`{name}`", guide, "docs/operating/monitoring.md lists every metric")
        self.assertIn('bv_commands_total{outcome="accepted"}', text)
        samples = metrics_of(node)
        self.assertEqual([samples[f'bv_domain_events_total{{type="{name}"}}'] for name in ("cart.itemAdded", "order.placed")], [1, 0])
        eventually("the sample data's rows are written", lambda: metrics_of(node)["bv_read_model_writes_total"] > 0)
        self.assertIn('bv_http_request_seconds_bucket{le="0.5"}', samples, "deploy/sli-targets.yaml selects this bucket")
        for name in ("bv_command_seconds", "bv_commit_batches", "bv_commit_seconds", "bv_entities_live", "bv_sagas_total",
                     "bv_entities_live_bytes", "bv_entities_budget_bytes", "bv_entity_peak_bytes",
                     "bv_service_queue_depth"):
            self.assertIn(name, names)
        rules = "".join((ROOT / "deploy" / name).read_text() for name in ("alerts.yml", "sli-targets.yaml"))
        asked = re.findall(r"\b(?:bv|process)_(?!region_)[a-z_]+\b", rules)  # region_test.py checks the others
        self.assertEqual({re.sub("_(bucket|count)$", "", name) for name in asked} - names, set(), "rules ask for what is served")
        with self.subTest("promtool"):
            if not PROMTOOL:
                self.skipTest("promtool is missing: Debian has it in the package prometheus")
            checked = subprocess.run([PROMTOOL, "check", "metrics"], input=text, capture_output=True, text=True, timeout=60)
            self.assertEqual((checked.returncode, checked.stdout + checked.stderr), (0, ""))

    def test_a_node_tells_of_its_machine_and_its_certificates(self):
        before = time.time()
        certificate, key = self.folder / "node.crt", self.folder / "node.key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=node-1", "-days", "3",
                        "-keyout", key, "-out", certificate], check=True, capture_output=True, timeout=60)
        node = self.node(**FIXTURE, BV_RPC_CERTIFICATE=certificate, BV_RPC_KEY=key, BV_CLUSTER_SHARDS=4)
        self.assertTrue(add_item(node, "ann").ok)
        oldest = "bv_oldest_event_timestamp_seconds"
        seen = eventually("the first event has been seen", lambda: oldest in (now := metrics_of(node)) and now)
        self.assertAlmostEqual(seen['bv_certificate_end_timestamp_seconds{certificate="rpc"}'], before + 3 * 86400, delta=60)
        self.assertAlmostEqual(seen["process_start_time_seconds"], before, delta=60)
        self.assertAlmostEqual(seen[oldest], before, delta=60)
        self.assertEqual((seen["bv_shards_led"], seen["bv_shards_without_leader"]), (4, 0))
        self.assertGreater(seen['bv_data_folder_bytes{part="log"}'], 0)
        self.assertGreater(seen["bv_disk_free_bytes"], 0)
        self.assertGreater(seen["process_max_fds"], seen["process_open_fds"])

    def test_a_cluster_tells_who_leads_who_is_reached_and_who_is_behind(self):
        cluster = Cluster(self.folder, shards=4, settings=FIXTURE)
        self.addCleanup(cluster.close)
        cluster.start()
        a, b = cluster.nodes["a"], cluster.nodes["b"]
        both = lambda name: metrics_of(a)[name] + metrics_of(b)[name]
        self.assertEqual([metrics_of(a)[f'bv_member_reached{{member="{name}"}}'] for name in "abc"], [1, 1, 1])
        eventually("nobody is behind", lambda: both('bv_follower_lag_batches{member="c"}') == 0)
        cluster.nodes["c"].kill()
        eventually("a and b lead all", lambda: both("bv_shards_led") == 4 and both("bv_shards_without_leader") == 0)
        eventually("a does not reach c", lambda: metrics_of(a)['bv_member_reached{member="c"}'] == 0)
        for number in range(8):
            self.assertTrue(add_item(a, f"kim{number}", f"kim-{number}").ok)
        eventually("c is behind", lambda: both('bv_follower_lag_batches{member="c"}') >= 8)
        b.kill()
        eventually("a can't lead alone", lambda: metrics_of(a)["bv_shards_without_leader"] == 4)


if __name__ == "__main__":
    unittest.main(verbosity=2)
