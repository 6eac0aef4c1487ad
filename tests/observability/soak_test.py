"""A node's memory stays flat under a light, steady load once its caches are full. BV_SOAK_MINUTES sets the length."""
import os
import time
import unittest
from pathlib import Path

from bv_node import ROOT, Node, temporary_folder
from load_run import K6_MISSING, LoadRun, request_counts
from metrics_test import metrics_of

SECONDS = round(60 * float(os.environ.get("BV_SOAK_MINUTES", "30")))
CACHE_BYTES = 64 << 20  # each of: the recent log, the journal's write buffer, and the block cache of the read models
PICTURE_BYTES = 660_000


@unittest.skipIf(K6_MISSING, K6_MISSING)
class soak_test(unittest.TestCase):
    def test_memory_is_flat_once_the_caches_are_full(self) -> None:
        # The default entity cache holds a million entities, which this load would not fill.
        node = Node(Path(self.enterContext(temporary_folder())), {"BV_RUNTIME_LIVE_ENTITIES_PER_SHARD_MAX": 64})
        self.addCleanup(node.close)
        node.start()
        run = LoadRun(ROOT / "build-load" / time.strftime("soak-test-%Y%m%d-%H%M%S"), "soak", node, "--seconds", SECONDS, targets=None)
        report = run.finish(0, SECONDS + 600)
        print(run.output)
        self.assertIsNotNone(next(check["value"] for check in report["checks"] if check["metric"] == "memory_growth"))
        # The load is steady, so a third of these totals falls into the warm-up.
        self.assertGreater(metrics_of(node)["bv_journal_bytes_total"] / 3, 2 * CACHE_BYTES)
        self.assertGreater(request_counts(report)["get picture"] * PICTURE_BYTES / 3, 2 * CACHE_BYTES)


if __name__ == "__main__":
    unittest.main(verbosity=2)
