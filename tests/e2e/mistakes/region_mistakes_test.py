"""Operator mistakes with two regions: a second live primary, lost follower nodes, a shared bucket and an outdated `starts_as`."""
import json
import os
import shutil
import signal
import subprocess
import unittest
from pathlib import Path

from bv_node import FIXTURE, SANITIZER_OPTIONS, START_TIMEOUT_S, Node, binary, eventually, long_only, suspend, temporary_folder
from cluster import admin
from mock_s3 import ACCESS_KEY_ID, BUCKET, SECRET_ACCESS_KEY, MockS3
from region_network import RegionNetwork
from regions import Regions, metrics_of, readiness_of, run_bv

CART = "/api/actors/cart/ann"


def add_mug(node, key):
    return node.request("POST", CART + "/addItem", {"sku": "MUG-1"}, user="ann", key=f"mug-{key}")


def write(node, *keys):
    for key in keys:
        eventually(f"{node.folder.name} accepts a write", lambda: add_mug(node, key).ok)


def mugs_of(node):
    return sum(line["quantity"] for line in node.request("GET", CART, user="ann").json.get("lines", []))


def status_of(node):
    return run_bv(node, "region", "status")


class region_mistakes_test(unittest.TestCase):
    def make_regions(self, size=1, shards=2, **settings):
        self.folder = Path(self.enterContext(temporary_folder()))
        regions = Regions(self.folder, size, shards, **FIXTURE, **settings)
        self.addCleanup(regions.close)
        return regions

    def copy_of(self, original, **settings):
        """Only the directory and the addresses differ."""
        addresses = {f"BV_{table}_LISTEN": Regions.free_address() for table in ("HTTP", "RPC", "REGION")}
        nodes = original.settings["BV_REGION_NODES"].replace(original.settings["BV_REGION_LISTEN"], addresses["BV_REGION_LISTEN"])
        copy = Node(self.folder / "copy", {**original.settings, **addresses, "BV_REGION_NODES": nodes, **settings})
        self.addCleanup(copy.close)
        return copy

    def back_up(self, node):
        admin("backup", "--data-dir", node.folder / "data", "--to", self.folder / "backup")

    def restore(self, node):
        shutil.rmtree(node.folder / "data", ignore_errors=True)
        admin("restore", "--data-dir", node.folder / "data", "--from", self.folder / "backup")

    def wait_for_problem(self, node, text):
        status = eventually(f"{node.folder.name} reports {text}", lambda: text in (done := status_of(node)).stdout and done, interval_s=0.25)
        self.assertEqual(status.returncode, 1)
        return status.stdout

    def check_needs_role(self, node, role):
        node.spawn()
        self.assertEqual(node.process.wait(START_TIMEOUT_S), 1)
        node.process = None
        node.expect_logged(f'starts_as = \\"{role}\\"')
        node.settings["BV_REGION_STARTS_AS"] = role

    def check_copy_is_ignored(self, east, west, copy):
        copy.start()
        for node in (west, east):
            self.wait_for_problem(node, "region_second_copy")
        write(west, *range(1, 21))
        self.assertEqual([mugs_of(node) for node in (east, west, copy)], [21, 21, 1])
        self.assertEqual(readiness_of(west), "ready")

    def test_a_follower_ignores_a_restored_copy_of_the_primary(self):
        regions = self.make_regions().start()
        east, west = regions.east.first, regions.west.first
        write(west, 0)
        self.back_up(east)
        copy = self.copy_of(east)
        self.restore(copy)
        self.check_copy_is_ignored(east, west, copy)

    @long_only
    def test_a_follower_ignores_a_copy_with_another_name(self):
        regions = self.make_regions().start()
        east, west = regions.east.first, regions.west.first
        write(west, 0)
        self.back_up(east)
        copy = self.copy_of(east, BV_NODE_ID="a-2", **regions.certificate("BV_REGION", "a-2.east", "certs", "--node", "a-2", "--region", "east"))
        self.restore(copy)
        self.check_copy_is_ignored(east, west, copy)

    @long_only
    def test_a_follower_ignores_a_copied_directory_even_while_the_primary_is_down(self):
        regions = self.make_regions().start()
        east, west = regions.east.first, regions.west.first
        write(west, 0)
        copy = self.copy_of(east)
        east.stop()
        shutil.copytree(east.folder / "data", copy.folder / "data")
        east.start()
        self.check_copy_is_ignored(east, west, copy)

        east.kill()
        west.kill()
        west.start()
        self.wait_for_problem(west, "region_second_copy")
        self.assertEqual(add_mug(west, 21).json["code"], "primary_unreachable")
        east.start()
        write(west, 21)
        self.assertEqual([mugs_of(node) for node in (east, west, copy)], [22, 22, 1])
        copy.stop()
        eventually("the report ends", lambda: status_of(west).returncode == 0, interval_s=0.5)

    @long_only
    def test_a_primary_can_restart_be_restored_and_move(self):
        regions = self.make_regions().start()
        east, west = regions.east.first, regions.west.first
        for key in range(3):
            east.kill()
            east.start()
            write(west, key)
        self.back_up(east)
        east.stop()
        self.restore(east)
        east.start()
        write(west, 3)
        self.assertNotIn("a region link is rejected", west.log + east.log)

        east.stop()
        moved = self.copy_of(east)
        shutil.move(east.folder / "data", moved.folder / "data")
        moved.start()
        write(west, 4)
        self.assertEqual(mugs_of(moved), 5)

    @long_only
    def test_a_follower_without_a_majority_is_reported_and_can_be_rebuilt(self):
        regions = self.make_regions(3).start()
        east, west = regions.east, regions.west
        write(west.first, 0, 1)
        eventually("all nodes are linked", lambda: status_of(east.first).returncode == 0, interval_s=0.25)
        for node in west.nodes[1:]:
            node.kill()
        for node in (east.first, west.first):
            self.wait_for_problem(node, "b.west is missing")
            self.assertIn("the follower cannot be promoted", self.wait_for_problem(node, "c.west is missing"))
            self.assertEqual(metrics_of(node)["bv_region_follower_promotable"], 0)
        east.kill()
        self.assertIn("Failover without a majority", run_bv(west.first, "region", "promote", "--force").stderr)

        self.back_up(west.first)
        west.first.stop()
        for node in west.nodes:
            self.restore(node)
        west.spawn()
        west.wait_for_role("follower")
        west.operate_when_possible("promote")
        west.wait_for_role("primary")
        write(west.nodes[2], 2)
        self.assertEqual(mugs_of(west.first), 3)

    @long_only
    def test_an_old_primary_keeps_the_backups_of_the_new_one(self):
        storage = MockS3()
        self.addCleanup(storage.close)
        url = f"s3://{BUCKET}/shop"
        variables = {"BV_BACKUP_URL": url, "BV_BACKUP_ENDPOINT": storage.endpoint, "BV_BACKUP_KEEP": "3",
                     "AWS_ACCESS_KEY_ID": ACCESS_KEY_ID, "AWS_SECRET_ACCESS_KEY": SECRET_ACCESS_KEY, "AWS_SESSION_TOKEN": "", **SANITIZER_OPTIONS}

        def run_admin(*arguments):
            return subprocess.run([binary(), "admin", *arguments], env=variables, capture_output=True, text=True, timeout=120, check=True)

        def upload(node):
            return json.loads(run_admin("backup", "--data-dir", node.folder / "data", "--to", url, "--json").stdout)["folder"]

        regions = self.make_regions(**variables)
        network = RegionNetwork(regions)
        self.addCleanup(network.close)
        east, west = regions.start().east.first, regions.west.first
        write(west, 0)
        network.separate()
        epoch = regions.west.operate("promote", "--force")["epoch"]
        kept = [upload(west) for _ in range(2)]
        write(east, *range(1, 9))
        abandoned = [upload(east) for _ in range(4)]
        listed = json.loads(run_admin("backups", "--json").stdout)["backups"]
        self.assertEqual([backup["url"] for backup in listed], kept + abandoned[1:])
        self.assertEqual([(backup["region"], backup["epoch"]) for backup in listed], [("west", epoch)] * 2 + [("east", 0)] * 3)
        notes = run_admin("verify", "--from", url + "/latest").stderr
        self.assertIn(f"the latest backup is {kept[1]}", notes)
        self.assertNotIn("warning", notes)
        upload(west)
        self.assertEqual(run_admin("backups").stdout.count(f"region west  epoch {epoch}"), 3)

    @long_only
    def test_a_replaced_node_names_an_outdated_role(self):
        # With one shard, the clusters of both roles have the same shape.
        regions = self.make_regions(3, shards=1).start()
        write(regions.west.first, 0)
        regions.east.operate_when_possible("switch")
        for region, role in ((regions.west, "primary"), (regions.east, "follower")):
            region.wait_for_role(role)
            node = region.nodes[2]
            node.kill()
            shutil.rmtree(node.folder / "data")
            self.check_needs_role(node, role)
            node.spawn()
            eventually("the node is replaced", lambda: run_bv(region.first, "admin", "replace", "c").returncode == 0, interval_s=0.25)
            region.wait_for_role(role)
            eventually("the new node has the data", lambda: mugs_of(node) == 1)

    @long_only
    def test_a_restored_primary_names_an_outdated_role(self):
        regions = self.make_regions().start()
        east, west = regions.east.first, regions.west.first
        regions.east.operate_when_possible("switch")
        regions.east.wait_for_role("follower")
        write(east, 0)
        self.back_up(west)
        west.stop()
        # Backups of older versions do not name their region. The log must not be truncated to the switch.
        self.restore(west)
        (west.folder / "data" / "primary-region").unlink(missing_ok=True)
        west.spawn()
        self.wait_for_problem(west, 'starts_as = "primary"')
        west.stop()

        self.restore(west)
        self.check_needs_role(west, "primary")
        west.start()
        write(east, 1)
        self.assertEqual(mugs_of(west), 2)

    @long_only
    def test_the_timeouts_are_configurable(self):
        regions = self.make_regions(BV_REGION_SWITCH_TIMEOUT_S=3, BV_REGION_LINK_TIMEOUT_MS=30_000).start()
        east, west = regions.east.first, regions.west.first

        def switch_while_east_is_paused():
            """The switch begins only if west has heard from east within the last second."""
            eventually("the regions are linked", lambda: status_of(west).returncode == 0, interval_s=0.25)
            suspend(east.process.pid)
            try:
                failure = run_bv(west, "region", "switch").stderr
                return "region_handover_aborted" in failure and (failure, status_of(west).stdout)
            finally:
                os.kill(east.process.pid, signal.SIGCONT)

        failure, status = eventually("a switch is aborted", switch_while_east_is_paused)
        self.assertIn("within 3 s", failure)
        self.assertIn("a.east is in the state silent", status)


if __name__ == "__main__":
    unittest.main(verbosity=2)
