"""A data directory that is opened with the wrong config, has lost files, or is on a full disk."""
# covers: tools/server/node/data_folder/opening.cpp tools/cli/maintenance/accept_loss_command.cpp
import contextlib
import json
import shutil
import subprocess
import unittest
from pathlib import Path

from bv_node import FIXTURE, FIXTURE_LUA, Node, binary, eventually, long_only, temporary_folder
from carts import add_item, get_cart
from cluster import Cluster, at_rest
from regions import Regions

SINGLE = {**FIXTURE, "BV_CLUSTER_SHARDS": 2}


def data(node):
    return node.folder / "data"


def contents(node):
    return {path: hash(path.read_bytes()) for path in data(node).rglob("*") if path.is_file() and path.name != "LOCK"}


def delete(node, pattern):
    paths = list(data(node).glob(pattern))
    assert paths, pattern
    for path in paths:
        path.unlink()


def write(node, count):
    for _ in range(count):
        key = f"item-{quantity(node)}"
        eventually("the write is accepted", lambda: add_item(node, "ada", key).ok)


def quantity(node):
    cart = eventually("the cart is readable", lambda: (response := get_cart(node, "ada")).status in (200, 404) and response)
    return cart.json["lines"][0]["quantity"] if cart.ok else 0


class data_directory_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))

    def single(self, name="single"):
        node = Node(self.folder / name, dict(SINGLE))
        self.addCleanup(node.close)
        return node

    def cluster(self, names="abc"):
        cluster = Cluster(self.folder, shards=2, names=tuple(names), settings=FIXTURE)
        self.addCleanup(cluster.close)
        return cluster

    def bv(self, *words, code=0, env=None):
        done = subprocess.run([binary(), *map(str, words)], input="", env=env, cwd=self.folder, capture_output=True, text=True, timeout=90)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def admin(self, node, *words, code=0):
        output = self.bv("admin", "--data-dir", data(node), *words, "--json", code=code)
        return output if code else json.loads(output)

    def assert_rejected(self, node, *parts, settings=None):
        """By the check and by a start, neither of which changes a file."""
        before, env = contents(node), Node(node.folder, settings or node.settings).environment()
        for output in (self.bv("node", "--check", env=env, code=2), self.bv("node", env=env, code=1)):
            for part in parts:
                self.assertIn(part, output)
        self.assertEqual(contents(node), before)

    def test_a_backup_is_not_opened_as_a_data_directory(self):
        node, mistaken = self.single(), self.single("mistaken")
        self.assertIn("starts empty", self.bv("node", "--check", env=node.environment()))
        write(node.start(), 1)
        node.expect_logged("starts empty")
        self.assertNotIn("starts empty", self.bv("node", "--check", env=node.environment()))
        self.admin(node, "backup", "--to", data(mistaken))
        self.assert_rejected(mistaken, "data_dir_is_backup", "bv admin restore")
        self.assertIn("data_dir_is_backup", self.bv("repl", "--embedded", "--data-dir", data(mistaken), "-", code=1))
        self.bv("admin", "verify", "--from", data(mistaken))
        node.stop()
        delete(node, "derived/CURRENT")
        self.assertEqual(quantity(node.start()), 1)

    def test_only_its_own_config_opens_the_directory_of_a_member(self):
        member = self.cluster("a").start().nodes["a"]
        write(member, 2)
        member.close()
        self.assert_rejected(member, "cluster_required", settings=SINGLE)
        other = Cluster(self.folder / "other", 2, ("a", "b"), replicas=1, settings=FIXTURE).nodes
        self.assert_rejected(member, "name_changed", settings=other["b"].settings)
        self.assert_rejected(member, "another_cluster", settings=other["a"].settings)
        moved = member.environment() | {name: other["a"].settings[name] for name in ("BV_CLUSTER_LISTEN", "BV_CLUSTER_SEEDS")}
        self.assertIn("no address that this data directory knows", self.bv("node", "--check", env=moved))
        before = contents(member)
        self.assertIn("cluster_required", self.bv("repl", "--embedded", "--data-dir", data(member), FIXTURE_LUA, code=1))
        self.assertIn("detach_required", self.admin(member, "accept-loss", code=1))
        self.assertEqual(contents(member), before)
        delete(member, "cluster.json")
        self.assert_rejected(member, "identity_missing")
        self.assert_rejected(member, "identity_missing", settings=SINGLE)
        self.admin(member, "accept-loss", "--detach")
        self.assertEqual(quantity(member.start()), 2)

    def test_a_single_node_without_its_wal_starts_only_after_the_loss_is_accepted(self):
        node = self.single().start()
        write(node, 10)
        node.close()
        self.assertIn("nothing_lost", self.admin(node, "accept-loss", code=1))
        write(node.start(), 40)
        self.assertIn("data_dir_locked", self.admin(node, "accept-loss", code=1))
        node.kill()
        delete(node, "log/*.log")
        self.assert_rejected(node, "journal_corrupt", "restore a backup", "accept-loss")
        self.admin(node, "accept-loss")
        self.assertEqual(quantity(node.start()), 10)
        write(node, 1)

    def test_a_running_node_saves_a_deleted_wal_and_reports_other_files(self):
        node = self.single().start()
        write(node, 5)
        delete(node, "log/*.log")
        eventually("the node notices", lambda: "saved from memory" in node.log)
        write(node, 5)
        node.kill()
        self.assertEqual(quantity(node.start()), 10)
        delete(node, "log/MANIFEST-*")
        eventually("the node stops writing", lambda: "rejecting all writes" in node.log)
        self.assertIn(b"journal_corrupt", node.request("GET", "/readyz").body)
        self.assertEqual(add_item(node, "ada").status, 503)
        node.kill()
        self.assert_rejected(node, "journal_corrupt", "MANIFEST")

    @long_only
    def test_a_member_rejoins_after_a_wrong_config_and_is_replaced_after_a_loss(self):
        cluster = self.cluster().start()
        healthy, member = cluster.nodes["a"], cluster.nodes["c"]
        member.close()
        self.assert_rejected(member, "cluster_required", settings=SINGLE)
        derived = {path: digest for path, digest in contents(member).items() if "derived" in str(path)}
        self.assertIn("no saga", self.bv("sim", "record", "--saga", "x", "--data-dir", data(member), "--shards", 2, code=1))
        self.assertEqual({path: digest for path, digest in contents(member).items() if "derived" in str(path)}, derived)
        write(healthy, 4)
        write(member.start(), 4)
        member.kill()
        wal = max(data(member).glob("log/*.log"))
        wal.write_bytes(b"damaged" + wal.read_bytes()[7:])
        self.assert_rejected(member, "journal_corrupt", "bv admin replace")
        delete(member, "log/*.log")
        self.assert_rejected(member, "journal_corrupt", "bv admin replace")
        for name in ("log", "derived"):
            shutil.rmtree(data(member) / name)
        delete(member, "inventory")
        self.assert_rejected(member, "journal_corrupt", "bv admin replace")
        data(member).rename(member.folder / "aside")
        member.spawn()
        eventually("the node waits", lambda: "bv admin replace c" in member.log)
        self.admin(healthy, "replace", "c")
        member.wait_until_ready()
        self.assertEqual(quantity(member), 8)

    @long_only
    def test_a_follower_without_its_region_record_does_not_become_writable(self):
        regions = Regions(self.folder, shards=2, **FIXTURE)
        self.addCleanup(regions.close)
        regions.start()
        follower = regions.west.first
        follower.close()
        shutil.rmtree(data(follower) / "region/local")
        self.assertIn("own log is missing", self.bv("node", "--check", env=follower.environment(), code=2))
        self.assertIn("own log is missing", self.bv("node", env=follower.environment(), code=1))
        shutil.rmtree(data(follower) / "region")
        self.assert_rejected(follower, "region_state_corrupt", settings=SINGLE)
        self.assert_rejected(follower, "region_state_corrupt", settings=follower.settings | {"BV_REGION_STARTS_AS": "primary"})

    def mount_small_disk(self, name):
        path = self.folder / name / "data"
        path.mkdir(parents=True)
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16m", "bv-e2e", path], capture_output=True).returncode:
            self.skipTest("mounting a small file system is not permitted here")
        self.addCleanup(subprocess.run, ["umount", "-l", path], capture_output=True)

    def back_up_from_full_disk(self, node):
        with open(data(node) / "ballast", "wb", buffering=0) as ballast, contextlib.suppress(OSError):
            while True:
                ballast.write(bytes(4096))
        eventually("the disk is full", lambda: add_item(node, "bob") and b"disk_full" in node.request("GET", "/readyz").body, interval_s=0)
        self.assertEqual(get_cart(node, "ada", "?consistency=stale").status, 200)
        self.assertNotIn("start again", node.log)
        summary = self.admin(node, "backup", "--to", self.folder / "backup")
        restored = self.single("restored")
        self.admin(restored, "restore", "--from", self.folder / "backup")
        self.assertEqual(quantity(restored.start()), 5)
        node.kill()
        return summary

    @long_only
    def test_a_single_node_with_a_full_disk_is_backed_up(self):
        self.mount_small_disk("single")
        node = self.single().start()
        write(node, 5)
        self.assertTrue(self.back_up_from_full_disk(node)["consistent_cut"])

    @long_only
    def test_a_member_with_a_full_disk_is_backed_up(self):
        self.mount_small_disk("c")
        cluster = self.cluster().start()
        write(cluster.nodes["c"], 5)
        at_rest(cluster)
        self.assertTrue(self.back_up_from_full_disk(cluster.nodes["c"])["as_is"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
