"""Diverged replicas, `bv admin check` and the scrub, on real nodes."""
# covers: runtime/node/node_integrity.cpp
import json
import random
import shutil
import subprocess
import threading
import unittest
from contextlib import closing, suppress
from pathlib import Path

from bv_node import FIXTURE, FIXTURE_LUA, Node, Unreachable, binary, eventually, long_only, temporary_folder
from carts import add_item, cart_path
from cluster import Cluster, at_rest
from regions import Regions

KILLS = 100
OLD_CARTS = 1200  # a start verifies the first compressed block and the last 256 batches
DELETABLE_TYPE = """
aggregate("diary", {
  state = {pages = "integer"}, commands = {write = {}, close = {}}, events = {wrote = {}, closed = {deletes = true}},
  decide = function(_, command) return {command[1] == "close" and "closed" or "wrote"} end,
  evolve = function(state) state.pages = state.pages + 1 end,
})
"""


def admin(node, *arguments):
    return subprocess.run([binary(), "admin", "--data-dir", node.folder / "data", *arguments], capture_output=True, text=True, timeout=120)


def metric(node, name):
    return next(float(line.split()[1]) for line in node.request("GET", "/metrics").body.decode().splitlines() if line.startswith(name + " "))


def wait_for_readyz(node, code):
    """Waits until /readyz has this error or warning."""
    def is_reported():
        assert node.process.poll() is None, node.log_excerpt
        node.port = node.find_port()
        with suppress(Unreachable):
            return node.port and code in node.request("GET", "/readyz").body.decode()
    eventually(f"/readyz reports {code}", is_reported, 60)


def fill_carts(node, prefix, count):
    for user in (f"{prefix}-{number}" for number in range(count)):
        eventually(f"{user} has an item", lambda: add_item(node, user, user).ok)


def count_carts(node, prefix, count):
    return sum(node.request("GET", cart_path(f"{prefix}-{number}")).ok for number in range(count))


def flip_bit_in_log(node):
    blob = max((node.folder / "data/log").glob("*.blob"), key=lambda path: path.stat().st_size)
    data = bytearray(blob.read_bytes())
    second_block = data.index(b"BVZ1", data.index(b"BVZ1") + 1)
    data[second_block + 100] ^= 1
    blob.write_bytes(data)


class integrity_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))

    def start_cluster(self, **settings):
        return self.enterContext(closing(Cluster(self.folder, shards=2, settings={**FIXTURE, **settings}))).start()

    def single_node(self, name, **settings):
        return self.enterContext(closing(Node(self.folder / name, {**FIXTURE, **settings})))

    def findings(self, node, *arguments):
        """The kinds and nodes that `bv admin check` reports."""
        done = admin(node, "check", "--json", *arguments)
        self.assertTrue(done.stdout, done.stderr)
        findings = json.loads(done.stdout)["findings"]
        self.assertEqual(done.returncode, 1 if findings else 0)
        return {(finding["kind"], finding["node"]) for finding in findings}

    def diverge(self, cluster, write_lost_commands):
        """Only node a keeps the lost commands: c misses them, and b returns to an old copy of its directory."""
        a, b, c = cluster.nodes.values()
        fill_carts(a, "shared", 4)
        at_rest(cluster)
        self.assertEqual(self.findings(a), set())
        c.kill()
        b.kill()
        shutil.copytree(b.folder / "data", b.folder / "copy", ignore=shutil.ignore_patterns("*.sock"))
        b.start()
        write_lost_commands(a)
        self.assertEqual(self.findings(a), {("unreachable", "c")})
        fill_carts(a, "last", 1)  # the node is killed before it stores that this command is committed
        a.kill()
        b.kill()
        shutil.rmtree(b.folder / "data")
        (b.folder / "copy").rename(b.folder / "data")
        c.spawn()
        b.start()
        c.wait_until_ready()
        fill_carts(b, "new", 24)
        a.spawn()
        wait_for_readyz(a, "replica_diverged")
        return a, b, c

    def assert_serves_nothing(self, node):
        cart = cart_path("lost-0")
        paths = ("/readyz", "/api/events", cart, cart + "?consistency=stale", cart + "/events", "/api/catalog/products",
                 "/api/catalog/products?consistency=stale")
        for path, response in {**{path: node.request("GET", path) for path in paths}, "a command": add_item(node, "late")}.items():
            self.assertEqual((response.status, response.json.get("code")), (503, "replica_diverged"), path)
        self.assertIn("replica_diverged", admin(node, "backup", "--to", self.folder / "refused").stderr)

    def test_a_node_with_entries_that_the_majority_has_lost_is_quarantined(self):
        a, b, c = self.diverge(self.start_cluster(), lambda node: fill_carts(node, "lost", 40))
        self.assert_serves_nothing(a)
        eventually("both shards are quarantined", lambda: metric(a, "bv_shards_diverged") == 2)
        nodes = admin(b, "nodes")
        self.assertEqual(nodes.returncode, 1)
        self.assertIn("replica_diverged", nodes.stdout)
        self.assertEqual(self.findings(b), {("quarantined", "a"), ("differs", "a")})
        self.assertRegex(admin(a, "check", "--shard", "1").stdout, r"shard 1: node c differs from node a, first at batch \d+")
        fill_carts(c, "later", 4)

    @long_only
    def test_a_quarantine_survives_a_kill_and_the_runbook_saves_the_events(self):
        a, b, c = self.diverge(self.start_cluster(), lambda node: fill_carts(node, "lost", 40))
        for node in (a, b, c):
            node.kill()
        a.spawn()
        wait_for_readyz(a, "replica_diverged")
        self.assert_serves_nothing(a)
        eventually("the node has applied its log", lambda: a.log_line("recovery failed"))
        saved = self.single_node("saved", BV_CLUSTER_SHARDS=2)
        for done in (admin(a, "backup", "--as-is", "--to", self.folder / "backup"),
                     admin(saved, "restore", "--as-is", "--drill", "--from", self.folder / "backup")):
            self.assertEqual(done.returncode, 0, done.stderr)
        saved.command = lambda: [binary(), "node", "--drill"]
        self.assertEqual(count_carts(saved.start(), "lost", 40), 40)
        self.assertEqual(count_carts(saved, "last", 1), 1)

        self.assertEqual(a.stop(), 0)
        (a.folder / "data").rename(a.folder / "diverged")
        c.spawn()
        b.start()
        a.spawn()
        eventually("the node is replaced", lambda: admin(b, "replace", "a").returncode == 0, 60, 0.5)
        a.wait_until_ready()
        self.assertEqual(count_carts(a, "new", 24), 24)
        self.assertEqual(self.findings(a), set())

    def damage_and_scrub(self, node):
        self.assertEqual(self.findings(node), set())
        self.assertEqual(node.stop(), 0)
        flip_bit_in_log(node)
        node.spawn()
        wait_for_readyz(node, "log_damaged")
        self.assertEqual(metric(node, "bv_shards_damaged"), 1)
        self.assertEqual({kind for kind, _ in self.findings(node)}, {"damaged"})

    def test_a_single_node_finds_damage_that_no_request_reads(self):
        node = self.single_node("single", BV_CLUSTER_SHARDS=1, BV_STORAGE_SCRUB_INTERVAL_MS=100).start()
        fill_carts(node, "old", OLD_CARTS)
        self.assertEqual(admin(node, "check", "--shard", "1").returncode, 2)
        self.damage_and_scrub(node)

    @long_only
    def test_a_follower_region_finds_damage_that_no_request_reads(self):
        regions = self.enterContext(closing(Regions(self.folder, shards=1, BV_STORAGE_SCRUB_INTERVAL_MS=100, **FIXTURE)))
        regions.start()
        fill_carts(regions.east.first, "old", OLD_CARTS)
        last_cart = cart_path(f"old-{OLD_CARTS - 1}") + "?consistency=stale"
        eventually("the follower has the carts", lambda: regions.west.first.request("GET", last_cart).ok)
        self.damage_and_scrub(regions.west.first)

    @long_only
    def test_kills_with_retention_and_erasure_raise_no_alarm(self):
        domain = self.folder / "domain.lua"
        domain.write_text(FIXTURE_LUA.read_text() + DELETABLE_TYPE)
        cluster = self.start_cluster(BV_LUA_FILES=domain, BV_RETENTION_KEEP="cart 2s", BV_RETENTION_WAY_BACK="1s",
                                     BV_STORAGE_SCRUB_INTERVAL_MS=1000)
        nodes, acknowledged, has_ended = list(cluster.nodes.values()), [], threading.Event()

        def write():
            chance = random.Random(1)
            while not has_ended.wait(0.05):
                node, diary = chance.choice(nodes), f"/api/actors/diary/d{len(acknowledged) // 5}"
                with suppress(Unreachable):
                    node.request("POST", diary + chance.choice(("/write", "/write", "/close")), {}, timeout_s=2)
                    if add_item(node, f"user-{chance.randrange(8)}", timeout_s=2).ok:
                        acknowledged.append(node)

        writer = threading.Thread(target=write)
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(has_ended.set)
        chance, kills = random.Random(2), 0
        while kills < KILLS:
            victims = chance.sample(nodes, chance.choice((1, 1, 1, 1, 2, 3)))
            kills += len(victims)
            for step in (Node.kill, Node.spawn, Node.wait_until_ready):
                for node in victims:
                    step(node)
            target = len(acknowledged) + 15
            eventually("the cluster accepts commands", lambda: len(acknowledged) >= target, 60)
            self.assertEqual(self.findings(victims[0]), set())

        for node in nodes:
            logs = "".join(path.read_text() for path in node.folder.glob("node-*.log"))
            self.assertEqual([text for text in ("retention dropped", "have been erased") if text not in logs], [])
            self.assertEqual([text for text in ("different histories", "replica_diverged", "corrupt") if text in logs], [])
            eventually("the digests are complete", lambda: metric(node, "bv_digests_pending") == 0)
        print(f"{kills} kills; {admin(nodes[0], 'check').stdout}", end="")


if __name__ == "__main__":
    unittest.main(verbosity=2)
