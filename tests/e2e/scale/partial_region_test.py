"""A primary region whose shards are on their replicas only, and a follower with whole copies."""
import json
import subprocess
import time
import unittest
from pathlib import Path

from backup_cut_rounds import SETTINGS, balances, check_transfers, fund_wallets
from bv_node import binary, eventually, long_only, temporary_folder
from regions import Region, Regions, metrics_of, run_bv

SEARCH_AGE_S = 10  # importer::search_age


def holder_counts(node):
    printed = run_bv(node, "admin", "nodes", "--json").stdout
    return {len(shard["holders"]) for shard in json.loads(printed)["shards"]} if printed else set()


def balances_on(node):
    with node.connect() as connection:
        return balances(connection)


class partial_region_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))

    def start_east(self):
        regions = Regions(self.folder, size=4, **SETTINGS, BV_CLUSTER_REPLICAS=3, BV_CLUSTER_COPIES="replicas")
        self.addCleanup(regions.close)
        regions.east.spawn()
        regions.east.wait_for_role("primary")
        eventually("each shard is on three nodes", lambda: holder_counts(regions.east.first) == {3}, 120)
        return regions.east, regions.west

    def check_followed(self, primary, follower):
        expected = balances_on(primary.first)
        for node in follower.nodes:
            eventually(f"{node.folder.name} has the primary's balances", lambda: balances_on(node) == expected, 60)

    def test_a_partial_primary_is_followed_and_becomes_a_follower_with_whole_copies(self):
        east, west = self.start_east()
        fund_wallets(east.first)
        west.spawn()
        west.wait_for_role("follower")
        check_transfers(east.first)
        self.check_followed(east, west)
        eventually("the follower's nodes are healthy", lambda: run_bv(west.first, "admin", "nodes").returncode == 0, 60, 0.2)
        refused = run_bv(west.first, "admin", "copies", "replicas", "--yes")
        self.assertEqual((refused.returncode, "region_read_only" in refused.stderr), (1, True), refused.stderr)
        self.assertEqual(json.loads(run_bv(west.first, "admin", "copies", "--json").stdout)["copies"], "all")

        plan = eventually("a switch is possible", lambda: run_bv(east.first, "region", "switch", "--dry-run").stdout, 60)
        self.assertIn("needs room for the whole log", plan)
        east.operate_when_possible("switch")
        west.wait_for_role("primary")
        east.wait_for_role("follower")
        check_transfers(west.first)
        self.check_followed(west, east)
        for node in east.nodes + west.nodes:
            self.assertNotIn("region_history_differs", node.log)

    @long_only
    def test_waiting_messages_are_imported_once_by_a_promoted_region_with_partial_copies(self):
        east, west = self.start_east()
        west.spawn()
        west.wait_for_role("follower")
        rooms = [f"/api/bv/chat/rooms/room-{number}" for number in range(24)]
        with west.first.connect() as connection:
            for room in rooms:
                eventually("the room exists", lambda: connection.request("PUT", room, {"name": "Tea", "isPublic": True}, "ada").ok)
                eventually("she is a member", lambda: connection.request("PUT", room + "/membership", user="ada").ok)
            east.kill()
            for room in rooms:
                eventually("the message waits", lambda: connection.request("POST", room + "/messages", {"messageId": "m", "text": "Hi"}, "ada").ok)
        searched_from = time.monotonic() + SEARCH_AGE_S
        late = west.nodes[-1]
        eventually("each node has the messages", lambda: all(metrics_of(node)["bv_region_outbox_pending"] == len(rooms) for node in west.nodes))
        late.kill()
        others = Region(west.name, west.nodes[:-1])
        eventually("the promotion succeeds", lambda: run_bv(west.first, "region", "promote", "--force").returncode == 0, 120)
        others.wait_for_role("primary")
        eventually("the messages are old enough to be searched for", lambda: time.monotonic() > searched_from)
        late.spawn()
        west.wait_for_role("primary")
        eventually("no message waits", lambda: all(metrics_of(node).get("bv_region_outbox_pending") == 0 for node in west.nodes), 120)
        for room in rooms:
            self.assertEqual([item["text"] for item in late.request("GET", room + "/messages", user="ada").json["items"]], ["Hi"])

    @long_only
    def test_the_drill_reports_exactly_the_commands_that_a_partial_primary_lost(self):
        done = subprocess.run([binary(), "region", "drill", "--nodes", "5", "--copies", "replicas", "--shards", "8",
                               "--folder", self.folder / "drill", "--json"], capture_output=True, text=True, timeout=600)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        report = json.loads(done.stdout)
        self.assertEqual((report["runsPassed"], report["problems"]), (1, []))
        self.assertGreater(report["commands"]["lost"], 0)
        self.assertEqual(report["commands"]["reportedLost"], report["commands"]["lost"])
        self.assertIn("Combine the exports of all nodes", (self.folder / "drill/run-1/east/a/node.log").read_text())


if __name__ == "__main__":
    unittest.main(verbosity=2)
