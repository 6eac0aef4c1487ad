"""A traced node's memory stays flat under a light, steady load once its caches are full. BV_SOAK_MINUTES shortens the run."""
import os
import subprocess
import time
import unittest
from pathlib import Path

from bv_node import ROOT, Node, temporary_folder
from load_run import K6_MISSING, LoadRun, request_counts
from metrics_test import metrics_of
from span_collector import SpanCollector

SECONDS = round(60 * float(os.environ.get("BV_SOAK_MINUTES", "30")))
# A run of 30 minutes uses the node's defaults. In a shorter one, these caches must be smaller to fill during the warm-up.
SCALE = min(SECONDS / 1800, 1)
RECENT_SPANS_MAX, IDLE_S = round(16_384 * SCALE), round(600 * SCALE)
CACHE_BYTES = 64 << 20  # each of: the recent log, the journal's write buffer, and the block cache of the read models
PICTURE_BYTES = 660_000
EXPORTED_SPANS = 'bv_tracing_spans_exported_total{format="otlp"}'


@unittest.skipIf(K6_MISSING, K6_MISSING)
class soak_test(unittest.TestCase):
    def test_memory_is_flat_once_the_caches_are_full(self) -> None:
        collector = SpanCollector()
        self.addCleanup(collector.close)
        node = Node(Path(self.enterContext(temporary_folder())), {
            "BV_TRACING_OTLP_ENDPOINT": collector.url, "BV_TRACING_RECENT_SPANS_MAX": RECENT_SPANS_MAX,
            "BV_RUNTIME_IDLE_BEFORE_PASSIVATION_S": IDLE_S})
        self.addCleanup(node.close)
        node.start()
        with LoadRun(ROOT / "build-load" / time.strftime("soak-test-%Y%m%d-%H%M%S"), "soak", node, "--seconds", SECONDS, targets=None) as run:
            with self.assertRaises(subprocess.TimeoutExpired, msg="the run has ended during its warm-up"):
                run.process.wait(SECONDS / 3)
            warm = metrics_of(node)
            report = run.finish(0, SECONDS + 600)
        print(run.output)
        last = metrics_of(node)
        self.assertGreater(warm[EXPORTED_SPANS], RECENT_SPANS_MAX)
        self.assertGreater(warm["bv_journal_bytes_total"], 2 * CACHE_BYTES)
        self.assertGreater(request_counts(report)["get picture"] * PICTURE_BYTES / 3, 2 * CACHE_BYTES)
        self.assertGreater(last["bv_entities_passivated_total"], last["bv_entities_live"])
        self.assertEqual(last["bv_tracing_spans_dropped_total"], 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
