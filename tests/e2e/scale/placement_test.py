"""Where a cluster stores its shards: `bv admin copies`, moves, and zones."""
# covers: tools/server/node/placement/placement_meter.cpp
import base64
import json
import os
import pty
import random
import subprocess
import time
import unittest
from contextlib import closing
from pathlib import Path
from typing import Any

from bv_node import FIXTURE, Node, binary, earlier_binary, eventually, hosting, long_only, temporary_folder
from carts import add_item
from cluster import Cluster, Shoppers
from regions import metrics_of, run_bv

MIB = 1 << 20
PIECE_BYTES = 48 << 10
PATIENCE_S = 120
EXIT_REMOVED = 3
BLOBS = {**hosting(), "BV_LUA_FILES": Path(__file__).with_name("blobs.lua")}
ZONES = dict(zip("abcdef", ("west", "west", "mid", "mid", "east", "east")))


def piece(number: int) -> str:
    return base64.b64encode(random.Random(number).randbytes(PIECE_BYTES)).decode()


def blob_file_bytes(node: Node) -> int:
    sizes = 0
    for file in (node.folder / "data/log").glob("*.blob"):
        try:
            sizes += file.stat().st_size
        except FileNotFoundError:  # it has just been reclaimed
            pass
    return sizes


def held_by_name(report: Any) -> dict[str, list[int] | None]:
    return {node["name"]: node.get("held") for node in report["nodes"]}


class PlacementTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))

    def start(self, names: str, shards: int, **options: Any) -> Cluster:
        cluster = self.enterContext(closing(Cluster(self.folder, shards, tuple(names), **options))).start()
        eventually("the cluster is founded", lambda: all(node["feature_level"] > 0 for node in cluster.report()["nodes"]), PATIENCE_S, 0.2)
        started: Cluster = cluster
        return started

    def admin(self, node: Node, *arguments: object, code: int = 0) -> str:
        done = subprocess.run([binary(), "admin", *map(str, arguments), "--data-dir", node.folder / "data"], capture_output=True, text=True,
                              stdin=subprocess.DEVNULL, timeout=2 * PATIENCE_S)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def write_blobs(self, node: Node, count: int) -> None:
        for number in range(count):
            path = f"/api/actors/blob/{number}/append"
            eventually("a write succeeds", lambda: node.request("POST", path, {"text": piece(number)}, "ada", str(number)).ok)

    def check_blobs(self, node: Node, count: int) -> None:
        for number in range(count):
            path = f"/api/actors/blob/{number}/events"
            events = eventually("a read succeeds", lambda: (read := node.request("GET", path)).ok and read).json["items"]
            self.assertTrue([event["payload"]["text"] for event in events] == [piece(number)], f"blob {number}")

    def restart(self, cluster: Cluster, name: str) -> None:
        self.assertEqual(cluster.nodes[name].stop(), 0)
        cluster.revive(name)

    def wait_until_healthy(self, cluster: Cluster) -> None:
        eventually("all nodes are healthy", lambda: not cluster.report()["problems"], PATIENCE_S, 0.2)

    def test_copies_are_dropped_only_when_confirmed_and_can_be_made_again(self) -> None:
        cluster = self.start("abcd", 4, replicas=3, settings=BLOBS)
        a, d = cluster.nodes["a"], cluster.nodes["d"]
        self.write_blobs(a, 120)
        self.restart(cluster, "d")  # moves its log into blob files
        self.wait_until_healthy(cluster)
        whole_bytes = blob_file_bytes(d)
        self.assertGreater(whole_bytes, 120 * PIECE_BYTES)
        self.assertIn("stored on 4 of 4 nodes", self.admin(a, "copies"))
        self.admin(a, "copies", "some", code=2)
        self.assertIn("every node stores all shards", self.admin(a, "rebalance", "--by-size", code=2))
        self.admin(d, "usage")
        self.assertTrue((d.folder / "data/usage-history").exists())

        refusal = self.admin(a, "copies", "replicas", code=1)
        for expected in ("stored on 3 of 4 nodes", "the loss of 3 disks", "no node has a [node] zone", "not_confirmed"):
            self.assertIn(expected, refusal)
        terminal, prompted = pty.openpty()
        self.addCleanup(os.close, terminal)
        self.addCleanup(os.close, prompted)
        for response, code, copies in ((b"\n", 1, "all"), (b"y\n", 0, "replicas")):
            os.write(terminal, response)
            done = subprocess.run([binary(), "admin", "copies", "replicas", "--data-dir", a.folder / "data"], stdin=prompted,
                                  capture_output=True, text=True)
            self.assertIn("Drop the other copies?", done.stderr)
            self.assertEqual((done.returncode, cluster.report()["copies"]), (code, copies), done.stderr)
        report = json.loads(self.admin(a, "copies", "replicas", "--json"))  # a repetition needs no confirmation
        self.assertEqual([len(held or []) for held in held_by_name(report).values()], [3] * 4)
        self.assertIn('copies = "all" has no effect', report["warnings"][0])
        self.assertEqual(metrics_of(d)['bv_warning{code="copies_differ"}'], 1)
        self.assertEqual(metrics_of(d)["bv_shards_held"], 3)
        log_bytes = sum(shard["log_bytes"] for shard in report["shards"])
        self.assertAlmostEqual(log_bytes / whole_bytes, 1, delta=0.4)
        eventually("the disk of d shrinks", lambda: blob_file_bytes(d) < 0.9 * whole_bytes, PATIENCE_S, 0.2)
        self.assertFalse((d.folder / "data/usage-history").exists(), "a drop is no growth")
        self.assertEqual(json.loads(self.admin(d, "usage", "--json"))["sample"]["failedReads"], 0)
        self.check_blobs(d, 120)

        self.assertEqual(d.stop(), 0)
        self.assertIn("shard_not_held", self.admin(d, "accept-loss", "--detach", code=1))
        cluster.revive("d")
        report = json.loads(self.admin(a, "copies", "all", "--json"))
        self.assertEqual(list(held_by_name(report).values()), [[0, 1, 2, 3]] * 4)
        self.assertEqual(report["warnings"], [])
        self.admin(d, "check")

    @long_only
    def test_a_move_is_throttled_resumes_after_kills_and_empties_the_drained_node(self) -> None:
        rate = MIB // 2
        cluster = self.start("ab", 2, replicas=1, copies="replicas", settings={**BLOBS, "BV_CLUSTER_MOVE_BYTES_PER_S": rate})
        a, b = cluster.nodes["a"], cluster.nodes["b"]
        self.write_blobs(a, 160)
        self.assertEqual(b.stop(), 0)
        self.assertIn("last_copy", eventually("a notices", lambda: "last_copy" in (said := run_bv(a, "admin", "remove", "b").stderr) and said))
        self.assertRegex(self.admin(a, "nodes", code=1), r"\nb( +-){4} +1 \(planned\)\n")
        cluster.revive("b")
        self.assertGreater(blob_file_bytes(b), 40 * PIECE_BYTES)

        def wait_for_batches(count: int) -> int:
            """Returns the batches that remain."""
            def look() -> list[int]:
                report = cluster.report()
                return [0] if held_by_name(report)["b"] == [] else [
                    move["batches"] - move["batches_copied"] for move in report["moves"] if move["batches_copied"] >= count]
            return int(eventually("the copy advances", look, PATIENCE_S, 0.2)[0])

        self.admin(a, "drain", "b", "--no-wait")
        for name, batches in (("a", 8), ("b", 32)):
            remaining = wait_for_batches(batches)
            cluster.nodes[name].kill()
            cluster.revive(name)
        self.assertIn("none", self.admin(a, "drain", "b"))
        self.assertLess(metrics_of(b)["bv_shard_copy_bytes_total"], (remaining + 24) * len(piece(0)))
        self.assertEqual(held_by_name(cluster.report()), {"a": [0, 1], "b": []})
        self.assertIn("nothing was checked", self.admin(b, "check"))
        eventually("the disk of b shrinks", lambda: blob_file_bytes(b) < PIECE_BYTES, PATIENCE_S, 0.2)
        self.check_blobs(b, 160)

        self.restart(cluster, "a")  # batches in the leader's memory are not throttled
        started = time.monotonic()
        self.assertRegex(self.admin(a, "resume", "b"), r"copying shard \d to b: \d+% of [\d.]+ MiB")
        sent_bytes = metrics_of(a)["bv_shard_copy_bytes_total"]
        self.assertGreater(sent_bytes, 40 * PIECE_BYTES)
        self.assertLess(sent_bytes, rate * (time.monotonic() - started) + MIB)
        self.check_blobs(a, 160)

    def test_a_node_reports_its_own_removal_as_a_success(self) -> None:
        for copies in ("all", "replicas"):
            with self.subTest(copies), closing(Cluster(self.folder / copies, 3, tuple("abc"), replicas=1, copies=copies, settings=BLOBS)) as cluster:
                removed = cluster.start().nodes["c"]
                self.write_blobs(removed, 6)
                self.assertIn("node c was removed", self.admin(removed, "remove", "c"))
                self.assertEqual(removed.process.wait(PATIENCE_S), EXIT_REMOVED)
                del cluster.nodes["c"]
                eventually("the others agree", lambda: list(held_by_name(cluster.report())) == ["a", "b"], PATIENCE_S, 0.2)
                self.check_blobs(cluster.nodes["a"], 6)

    def test_a_rebalance_by_size_evens_the_logs(self) -> None:
        cluster = self.start("ab", 4, replicas=1, copies="replicas", settings=BLOBS)
        a = cluster.nodes["a"]
        shards_of_a = held_by_name(cluster.wait_until_placed())["a"]
        written = []
        for number in range(40):
            path = f"/api/actors/blob/{number}"
            eventually("a write succeeds", lambda: a.request("POST", f"{path}/append", {"text": "x"}, "ada", f"first-{number}").ok)
            if int(a.request("GET", f"{path}/events").json["items"][0]["eventId"].split("-")[0]) in shards_of_a:
                self.assertTrue(a.request("POST", f"{path}/append", {"text": piece(number)}, "ada", str(number)).ok)
                written.append(number)
        eventually("the sizes are measured", lambda: sum(shard["log_bytes"] for shard in cluster.report()["shards"]) > len(written) * PIECE_BYTES / 2)

        after = held_by_name(json.loads(self.admin(a, "rebalance", "--by-size", "--json")))
        self.assertEqual([(len(held), len(set(held) & set(shards_of_a))) for held in after.values()], [(2, 1), (2, 1)])
        self.assertEqual(held_by_name(json.loads(self.admin(a, "rebalance", "--by-size", "--json"))), after)
        for number in written:
            self.assertTrue(a.request("GET", f"/api/actors/blob/{number}/events").json["items"][1]["payload"]["text"] == piece(number))

    def test_six_nodes_in_three_zones_survive_the_loss_of_a_zone(self) -> None:
        cluster = self.start("abcdef", 6, copies="replicas", zones=ZONES, settings={**FIXTURE, "BV_CLUSTER_DEAD_NODE_TIMEOUT_S": 4})
        a = cluster.nodes["a"]
        before = cluster.wait_until_placed()
        for shard in before["shards"]:
            self.assertEqual({ZONES[name] for name in shard["holders"]}, {"west", "mid", "east"})
        self.assertEqual([(node["votes"], node["zone"]) for node in before["nodes"]], [(3, zone) for zone in ZONES.values()])
        self.assertIn("every shard keeps working if one zone fails", self.admin(a, "copies"))
        self.assertEqual(a.request("GET", "/api/bv/placement").json["nodes"][0]["held"], before["nodes"][0]["held"])
        shoppers = Shoppers(cluster, count=2).start()
        self.addCleanup(shoppers.stop)
        eventually("the load has begun", lambda: shoppers.answered() > 50)

        for name in "ef":
            cluster.nodes[name].kill()
        for number in range(24):
            eventually("every shard accepts writes", lambda: add_item(a, f"user-{number}", "key").ok, PATIENCE_S)
        eventually("the zone counts as lost", lambda: [node["standing"] for node in cluster.report()["nodes"]].count("lost") == 2, PATIENCE_S, 0.2)
        self.assertRegex(" ".join(cluster.wait_until_placed()["warnings"]), "the loss of zone (west|mid) would stop")
        self.assertRegex(self.admin(a, "nodes", code=1), r"\ne +east( +-){3} +(none|[\d,]+) \(planned\)\n")
        self.assertIn("zone_at_risk", self.admin(a, "doctor", code=1))

        for name in "ef":
            cluster.revive(name)
        eventually("the zone is back", lambda: all(node["standing"] == "active" for node in cluster.report()["nodes"]), PATIENCE_S, 0.2)
        after = cluster.wait_until_placed()
        self.assertEqual(after["warnings"], [])
        for name in "ef":
            self.assertEqual(held_by_name(after)[name], held_by_name(before)[name])
            self.assertNotIn("has removed its copy", cluster.nodes[name].log)
        shoppers.stop()
        shoppers.check(cluster.nodes["f"])

    @long_only
    def test_copies_can_be_dropped_only_after_the_last_node_is_upgraded(self) -> None:
        cluster = self.start("abcd", 8, replicas=3, program=earlier_binary())
        a = cluster.nodes["a"]
        shoppers = Shoppers(cluster, count=2).start()
        self.addCleanup(shoppers.stop)
        zones = dict(zip("abcd", ("west", "west", "mid", "east")))
        for name, node in cluster.nodes.items():
            self.assertIn("cluster_upgrading", self.admin(a, "copies", "replicas", "--yes", code=1))
            answered = shoppers.answered()
            node.program = binary()
            node.settings["BV_NODE_ZONE"] = zones[name]
            self.restart(cluster, name)
            eventually("the load continues", lambda: shoppers.answered() > answered + 100, PATIENCE_S)
        eventually("the zones are recorded", lambda: {node["name"]: node["zone"] for node in cluster.report()["nodes"]} == zones, PATIENCE_S, 0.2)
        self.wait_until_healthy(cluster)
        self.admin(a, "copies", "replicas", "--yes")
        self.assertEqual([len(held or []) for held in held_by_name(cluster.wait_until_placed()).values()], [4, 4, 8, 8])
        shoppers.stop()
        for node in cluster.nodes.values():
            shoppers.check(node)
        self.admin(a, "check")

    @long_only
    def test_a_node_with_data_format_1_prevents_the_change(self) -> None:
        cluster = self.start("ab", 2, replicas=1, settings={**FIXTURE, "BV_STORAGE_FORMAT": 1})
        self.assertIn("format_too_old", self.admin(cluster.nodes["a"], "copies", "replicas", "--yes", code=1))

    @long_only
    def test_a_node_without_room_gets_no_shard(self) -> None:
        data = self.folder / "b/data"
        data.mkdir(parents=True)
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=512m,mode=700", "bv-e2e", data], capture_output=True).returncode:
            self.skipTest("mounting a small file system is not permitted here")
        self.addCleanup(lambda: subprocess.run(["umount", "-l", data], capture_output=True))
        cluster = self.start("ab", 2, replicas=1, copies="replicas", settings={**BLOBS, "BV_CLUSTER_MOVE_BYTES_PER_S": MIB})
        a = cluster.nodes["a"]
        self.write_blobs(a, 200)
        self.restart(cluster, "a")  # batches in the leader's memory are not throttled

        def fill_disk() -> None:
            disk = os.statvfs(data)
            with open(data / "ballast", "wb") as ballast:
                os.posix_fallocate(ballast.fileno(), 0, disk.f_bavail * disk.f_frsize - 20 * MIB)

        fill_disk()
        self.assertIn("no_room", self.admin(a, "drain", "a", code=1))
        self.assertIn("no_room", self.admin(a, "copies", "all", code=1))
        (data / "ballast").unlink()
        self.admin(a, "drain", "a", "--no-wait")
        fill_disk()
        eventually("the copy is reported", lambda: "node b has no room" in " ".join(cluster.report()["warnings"]), PATIENCE_S, 0.2)
        eventually("far more than the shard was sent", lambda: metrics_of(a)["bv_shard_copy_bytes_total"] > 12 * MIB, PATIENCE_S, 0.2)
        self.assertEqual(held_by_name(cluster.report()), {"a": [0], "b": [1]})
        (data / "ballast").unlink()
        self.admin(a, "drain", "a")
        self.check_blobs(a, 200)


if __name__ == "__main__":
    unittest.main(verbosity=2)
