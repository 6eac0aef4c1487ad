"""Data format 2 on real nodes: the conversion and expiry under kills, and copies of a log with range records."""
import json
import random
import shutil
import unittest
from contextlib import closing
from pathlib import Path

from bv_node import IS_SHORT, Node, earlier_binary, eventually, long_only, pause, temporary_folder
from carts import get_cart
from cluster import Cluster
from regions import Regions
from writers import EXPIRING, Writers, admin_json, has_blocks, has_expired, run_admin

KILLS = 5 if IS_SHORT else 100
KILLS_PER_CONVERSION = 5


class compaction_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))
        self.writers = Writers()

    def expire(self, node, cart="ann"):
        eventually("the cart's events expire", lambda: has_expired(node, cart, self.writers.carts[cart]), 90)

    def test_kills_during_the_conversion_and_expiry_lose_nothing(self):
        chance, writers = random.Random(80), self.writers
        node = self.enterContext(closing(Node(self.folder, dict(EXPIRING))))
        interrupted = 0
        for kill in range(KILLS):
            if kill % KILLS_PER_CONVERSION == 0:
                node.settings["BV_STORAGE_FORMAT"] = 1
                writers.write(node.start(), products=700 if IS_SHORT else 1500, items=200)
                self.assertEqual(node.stop(), 0)
                self.assertEqual((has_blocks(node), "allows no rollback" in node.log), (kill > 0, kill > 0))
                del node.settings["BV_STORAGE_FORMAT"]
                node.spawn()
                eventually("the conversion begins", lambda: "compressing the log" in node.log, interval_s=0.001)
                pause(chance.uniform(0, 0.05))
                node.kill()
                self.assertEqual("will be converted to data format 2" in node.log, kill == 0)
                interrupted += "compressed the log" not in node.log
            else:
                writers.check(self, node.start(), chance.sample(sorted(writers.products), 30))
                writers.write_until_killed(node, chance.uniform(0.1, 3))
        writers.write(node.start(), products=0, items=1)
        self.expire(node)
        writers.check(self, node)
        node.kill()
        self.assertTrue(has_blocks(node))
        shutil.rmtree(node.folder / "data" / "derived")
        writers.check(self, node.start())
        admin_json(node, "check")
        print(f"{KILLS} kills, {interrupted} of them within a conversion: {len(writers.products)} products, "
              f"{sum(writers.carts.values())} cart commands", flush=True)

    def test_a_returning_and_a_new_member_catch_up_from_range_records(self):
        cluster = self.enterContext(closing(Cluster(self.folder, shards=2, settings=EXPIRING))).start()
        eventually("the cluster has recorded its feature level", lambda: min(cluster.feature_levels().values()) >= 7)
        first, returning = cluster.nodes["a"], cluster.nodes["c"]
        self.writers.write(first, products=60, items=100)
        returning.kill()
        self.writers.write(first, products=0, items=700)
        self.writers.write(first, products=20, items=100, cart="ben")
        for name in "ab":
            self.expire(cluster.nodes[name], "ben")
        cluster.revive("c")
        new = cluster.nodes["d"] = cluster.newcomer("d")
        new.spawn()
        eventually("d waits to join", lambda: json.loads(run_admin(first, "nodes").stdout)["waiting"])
        admin_json(first, "join", "d")
        new.wait_until_ready()
        for node in (returning, new):
            self.assertEqual(get_cart(node, "ann", "?stale=true").json["lines"][0]["quantity"], 800)
            self.writers.check(self, node)
            self.assertEqual(admin_json(node, "check")["findings"], [])
        self.assertLess(admin_json(new, "check")["size_bytes"], 80 * 4000 + 50_000 + 900 * 100)

    def test_a_follower_region_is_built_from_range_records_and_promoted(self):
        regions = self.enterContext(closing(Regions(self.folder, shards=2, **EXPIRING)))
        regions.start_east()
        east, west = regions.east.first, regions.west.first
        self.writers.write(east, products=60, items=300)
        self.expire(east)
        regions.west.spawn()
        regions.west.wait_for_role("follower")
        # It then stops within what becomes one range record.
        self.writers.write(east, products=0, items=50)
        eventually("the follower has the cart", lambda: get_cart(west, "ann", "?stale=true").json["lines"][0]["quantity"] == 350)
        west.kill()
        self.writers.write(east, products=0, items=50)
        self.expire(east)
        regions.west.spawn()
        regions.west.wait_for_role("follower")
        regions.west.operate_when_possible("switch")
        regions.west.wait_for_role("primary")
        self.writers.write(west, products=5, items=5)
        self.writers.check(self, west)

    @long_only
    def test_a_cluster_switches_when_its_last_member_is_upgraded(self):
        settings = {name: value for name, value in EXPIRING.items() if "RETENTION" not in name}
        cluster = self.enterContext(closing(Cluster(self.folder, shards=2, settings=settings)))
        cluster.nodes["c"].program = earlier_binary()
        cluster.start()
        self.writers.write(cluster.nodes["a"], products=300, items=10)
        for node in cluster.nodes.values():
            self.assertEqual(node.stop(), 0)
            self.assertFalse(has_blocks(node))
            node.program = None
            node.start()
        for node in cluster.nodes.values():
            eventually("the node converts its log", lambda: has_blocks(node))
            self.writers.check(self, node)


if __name__ == "__main__":
    unittest.main()
