"""Nodes of a cluster return after a pause, a restart or damage to their log, while clients keep writing."""
import signal
import subprocess
import unittest

from bv_node import binary, eventually, suspend
from cluster import NAMES, Shoppers
from cluster_test import ClusterCase


class cluster_restart_test(ClusterCase):
    def test_a_node_that_stands_still_is_passed_over_and_comes_back(self):
        shoppers = Shoppers(self.cluster).start()
        for name in ("a", "b"):
            suspend(self.nodes[name].process.pid)
            try:
                eventually("its shards have other leaders", lambda: name not in self.cluster.leaders("c"))
            finally:
                self.nodes[name].process.send_signal(signal.SIGCONT)
            eventually("it leads again", lambda: name in self.cluster.leaders("c"))
        self.finish(shoppers)

    def test_a_log_that_rots_while_its_node_is_down_is_mended_by_the_others(self):
        shoppers = Shoppers(self.cluster).start()
        eventually("there is something that can rot", lambda: shoppers.answered() > 300)
        self.assertEqual(self.nodes["c"].stop(), 0)
        log = self.nodes["c"].folder / "data" / "log"
        blobs = sorted(log.glob("*.blob"), key=lambda path: path.stat().st_size)
        data = bytearray(blobs[-1].read_bytes())
        for part in range(1, 6):  # in the middle, and in the last batch of a shard
            data[len(data) * part // 6] ^= 1
        data[-60] ^= 1
        blobs[-1].write_bytes(data)
        self.cluster.revive("c")
        eventually("its logs are whole", lambda: "has rejoined its group" in self.nodes["c"].log)
        self.finish(shoppers)
        self.assertIn("bv_shards_mending 0", self.nodes["c"].request("GET", "/metrics").body.decode())
        backup = [binary(), "admin", "--data-dir", self.nodes["c"].folder / "data", "backup", "--to", self.nodes["c"].folder / "backup"]
        eventually("a backup, which reads every batch, finds them sound",
                   lambda: subprocess.run(backup, capture_output=True, timeout=120).returncode == 0)

    def test_restarted_one_by_one_no_shopper_fails(self):
        shoppers = Shoppers(self.cluster).start()
        for name in NAMES:
            before = shoppers.answered()
            self.assertEqual(self.nodes[name].stop(), 0)
            eventually("the others go on", lambda: shoppers.answered() > before + 20)
            self.cluster.revive(name)
        self.finish(shoppers)
        self.assertNotIn("link_lost", shoppers.refusals())


if __name__ == "__main__":
    unittest.main(verbosity=2)
