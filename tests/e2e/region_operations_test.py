"""Role changes that do not go as planned: nodes that are down, a follower that is lost, and a history that differs."""
import json
import shutil
import signal
import subprocess
import unittest
from pathlib import Path

from bv_node import Unreachable, binary, eventually, long_only, suspend, temporary_folder
from cluster import admin
from regions import Region, Regions, readiness_of, run_bv

MUG = {"sku": "MUG-1", "quantity": 1}


def try_add_mug(node):
    try:
        return node.request("POST", "/api/cart/items", MUG, "ann").ok
    except Unreachable:
        return False


def mugs_of(node):
    cart = node.request("GET", "/api/cart", user="ann")
    return sum(line["quantity"] for line in cart.json["lines"]) if cart.ok else 0


def status_of(node):
    return json.loads(run_bv(node, "region", "status", "--json").stdout or "{}")


def all_but_last(region):
    return Region(region.name, region.nodes[:-1])


class region_operations_test(unittest.TestCase):
    def regions(self, size):
        regions = Regions(Path(self.enterContext(temporary_folder())), size=size)
        self.addCleanup(regions.close)
        return regions.start()

    def add_mug(self, region):
        self.assertTrue(try_add_mug(region.first))

    def wait_for_mugs(self, region, count):
        for node in region.nodes:
            eventually(f"{node.folder.name} has {count} mugs", lambda: readiness_of(node) == "ready" and mugs_of(node) == count, 60)

    def start_another_history(self, regions):
        """East starts empty and gets one mug while west is down."""
        regions.close()
        shutil.rmtree(regions.east.first.folder / "data")
        regions.start_east()
        self.add_mug(regions.east)
        regions.west.spawn()

    def check_rejected(self, node, code, *arguments):
        done = run_bv(node, "region", *arguments)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(code, done.stdout + done.stderr)

    def switch_while_paused(self, asked, paused):
        """The switch must start before the paused node counts as silent, which may take several attempts."""
        def attempt():
            paused.process.send_signal(signal.SIGCONT)
            if run_bv(asked, "region", "switch", "--dry-run").returncode != 0:
                return False
            suspend(paused.process.pid)
            done = run_bv(asked, "region", "switch", "--timeout", 1)
            return not any(code in done.stdout + done.stderr for code in ("region_node_down", "region_not_following"))

        self.addCleanup(paused.process.send_signal, signal.SIGCONT)
        eventually("the switch starts", attempt, 60)

    def test_nodes_that_were_down_catch_up_with_the_role_changes(self):
        regions = self.regions(3)
        east, west = regions.east, regions.west
        self.add_mug(east)
        self.wait_for_mugs(west, 1)
        self.check_rejected(west.first, "region_primary_alive", "promote")
        west.nodes[-1].kill()
        self.add_mug(east)
        self.wait_for_mugs(all_but_last(west), 2)
        east.nodes[-1].kill()
        eventually("the link is down", lambda: sum(not node["missing"] for node in status_of(west.first)["nodes"]) == 4)
        self.check_rejected(west.first, "region_node_down", "switch")

        west.operate("promote", "--force")
        self.add_mug(west)
        all_but_last(east).wait_for_role("fenced")
        east.operate_when_possible("rejoin")
        self.wait_for_mugs(all_but_last(east), 3)
        west.nodes[-1].spawn()
        west.wait_for_role("primary")

        # East's last node is still a member of the first primary's cluster.
        west.operate("switch")
        self.add_mug(east)
        east.nodes[-1].spawn()
        east.wait_for_role("primary")
        self.wait_for_mugs(east, 4)
        self.wait_for_mugs(west, 4)

    def test_a_switch_without_the_follower_is_cancelled_by_force(self):
        regions = self.regions(1)
        east, west = regions.east, regions.west
        self.add_mug(east)
        self.wait_for_mugs(west, 1)
        self.switch_while_paused(east.first, west.first)
        east.wait_for_role("fenced")
        cancelled = eventually("the switch is cancelled", lambda: run_bv(east.first, "region", "promote", "--force").stdout)
        self.assertIn("has the role primary", cancelled)
        east.wait_for_role("primary")
        self.add_mug(east)
        west.first.process.send_signal(signal.SIGCONT)
        self.wait_for_mugs(west, 2)
        self.assertEqual(status_of(west.first)["epoch"], 0)

    def test_a_switch_is_rolled_back_if_a_member_of_the_primary_hangs(self):
        regions = self.regions(3)
        east, west = regions.east, regions.west
        self.switch_while_paused(west.first, east.nodes[-1])
        failure = eventually("the switch fails", lambda: status_of(west.first)["operation"].get("failure"), 60)
        self.assertEqual(failure["code"], "region_handover_aborted")
        all_but_last(east).wait_for_role("primary")
        self.add_mug(east)
        self.wait_for_mugs(west, 1)

    @long_only
    def test_an_emptied_primary_does_not_serve_if_its_follower_has_data(self):
        regions = self.regions(1)
        east, west = regions.east, regions.west
        self.add_mug(east)
        self.wait_for_mugs(west, 1)
        east.close()
        shutil.rmtree(east.first.folder / "data")
        east.spawn()
        eventually("the primary waits", lambda: readiness_of(east.first) == "region_history_differs", 60)
        self.assertFalse(try_add_mug(east.first))
        west.operate("promote")
        east.wait_for_role("fenced")
        east.operate("rejoin")
        self.wait_for_mugs(east, 1)

    def test_a_diverged_follower_is_reseeded(self):
        regions = self.regions(1)
        east, west = regions.east, regions.west
        self.add_mug(east)
        self.add_mug(east)
        self.wait_for_mugs(west, 2)
        self.start_another_history(regions)
        eventually("the follower has diverged", lambda: readiness_of(west.first) == "region_history_differs", 60)
        self.assertEqual(west.first.request("POST", "/api/cart/items", MUG, "ann").json["code"], "region_history_differs")
        self.assertIn("promote --force", run_bv(west.first, "region", "status").stdout)
        west.operate("rejoin", "--reseed")
        self.wait_for_mugs(west, 1)
        self.assertEqual(len(list((west.first.folder / "data" / "region").glob("log-*"))), 1)

    @long_only
    def test_an_emptied_primary_exports_its_own_history(self):
        regions = self.regions(1)
        east, west = regions.east, regions.west
        for _ in range(5):
            self.add_mug(east)
        self.wait_for_mugs(west, 5)
        self.start_another_history(regions)
        eventually("the follower has diverged", lambda: readiness_of(west.first) == "region_history_differs", 60)
        self.check_rejected(west.first, "keep this region's history", "promote")
        self.assertIn("Payments are held", run_bv(west.first, "region", "promote", "--force").stdout)
        east.wait_for_role("fenced")
        planned = east.operate("rejoin", "--dry-run")["lostCommands"]
        export = Path(east.operate("rejoin")["lastRejoin"]["file"])
        entities = [json.loads(line)["entity"] for line in export.read_text().splitlines()]
        self.assertEqual((entities.count("default/cart/ann"), len(entities)), (1, planned))
        self.assertEqual(len(list(export.parent.glob("log-*"))), 1)
        self.wait_for_mugs(east, 5)

    @long_only
    def test_a_promoted_cluster_is_restored_from_a_backup(self):
        regions = self.regions(3)
        east, west = regions.east, regions.west
        east.operate_when_possible("switch")
        west.wait_for_role("primary")
        self.add_mug(west)
        admin("backup", "--data-dir", west.first.folder / "data", "--to", regions.folder / "backup")
        west.close()
        for node in west.nodes:
            shutil.rmtree(node.folder / "data")
            node.settings["BV_REGION_STARTS_AS"] = "primary"
        admin("restore", "--data-dir", west.first.folder / "data", "--from", regions.folder / "backup")
        west.spawn()
        self.wait_for_mugs(west, 1)
        self.assertEqual([node.folder.name for node in west.nodes if "the node must restart" in node.log], [])

    @long_only
    def test_a_switch_with_a_target_can_be_repeated(self):
        regions = self.regions(1)
        self.check_rejected(regions.east.first, "there is no region 'north'", "switch", "--to", "north")
        first, second = (regions.east.operate("switch", "--to", "west") for _ in range(2))
        self.assertEqual((second["primaryRegion"], second["epoch"]), ("west", first["epoch"]))

    @long_only
    def test_a_new_follower_has_the_epoch_in_its_cursors_before_the_first_write(self):
        regions = self.regions(1)
        regions.east.operate_when_possible("switch")
        regions.east.wait_for_role("follower")

        def end_of(region):
            return region.first.request("GET", "/api/events?type=cart", user="ann").json["cursor"]

        self.assertEqual(end_of(regions.east), end_of(regions.west))

    @long_only
    def test_the_status_says_why_a_link_is_rejected(self):
        regions = Regions(Path(self.enterContext(temporary_folder())))
        self.addCleanup(regions.close)
        regions.start_east()
        east, west = regions.east.first, regions.west.first
        admin("ca", "init", "--folder", regions.folder / "other")
        admin("ca", "issue", "--ca", regions.folder / "other", "--out", regions.folder, "--node", "a", "--region", "west")
        other_ca = {"BV_REGION_CERTIFICATE": regions.folder / "a.west.crt", "BV_REGION_KEY": regions.folder / "a.west.key",
                    "BV_REGION_AUTHORITY": regions.folder / "other" / "ca.crt"}
        same_name = {name: east.settings[name] for name in (*other_ca, "BV_REGION_NAME")}
        for settings, reason in ((other_ca, "certificate_not_trusted"), (same_name, "[region] name")):
            west.settings.update(settings)
            west.spawn()
            for node in (west, east):
                eventually(f"the status has {reason}", lambda: reason in run_bv(node, "region", "status").stdout)
            west.close()

    @long_only
    def test_a_drill_reports_exactly_the_commands_that_its_clients_lost(self):
        folder = Path(self.enterContext(temporary_folder()), "drill")
        done = subprocess.run([binary(), "region", "drill", "--runs", "2", "--delay-ms", "80", "--folder", folder, "--json"],
                              capture_output=True, text=True, timeout=600)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        report = json.loads(done.stdout)
        self.assertEqual((report["runsPassed"], report["problems"]), (2, []))
        self.assertGreater(report["commands"]["lost"], 0)
        self.assertEqual(report["commands"]["reportedLost"], report["commands"]["lost"])
        self.assertGreater(report["mergedWrites"], 0)


if __name__ == "__main__":
    unittest.main()
