"""Two regions as an operator and their clients see them. `bv region drill` and the simulator cover load and crashes."""
import json
import re
import secrets
import shutil
import socket
import subprocess
import unittest
from pathlib import Path

from bv_node import FIXTURE, ROOT, Node, Unreachable, binary, eventually, hosting, long_only, needs_apps, temporary_folder
from carts import add_item, get_cart
from checked import Browser, Checked
from cluster import admin
from mock_service import MockService
from ports import free_ports
from regions import OPERATION_TIMEOUT_S, Regions, metrics_of, readiness_of, run_bv

MUG = {"sku": "MUG-1", "quantity": 1}


def add_mug(node, user, key=None):
    return add_item(node, user, key)


def mugs_of(node, user):
    cart = get_cart(node, user)
    return sum(line["quantity"] for line in cart.json["lines"]) if cart.ok else 0


def event_ids_of(node, user):
    return [event["eventId"] for event in node.request("GET", f"/api/actors/cart/{user}/events").json["items"]]


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class RegionCase(unittest.TestCase):
    settings: dict[str, str] = {}

    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))

    def regions(self, **options):
        regions = Regions(self.folder, **(self.settings | options))
        self.addCleanup(regions.close)
        return regions

    def must_add(self, node, user, key=None):
        """A follower may be ready before a restarting primary is, and a stall may end a link. The key makes a retry safe."""
        key = key or secrets.token_hex(8)
        added = eventually("the command is decided", lambda: (answer := add_mug(node, user, key)).status not in (503, 504) and answer)
        self.assertTrue(added.ok, added.body)
        return added

    def wait_for_mugs(self, region, user, count):
        for node in region.nodes:
            eventually(f"{node.folder.name} has {count} mugs for {user}", lambda: mugs_of(node, user) == count)


class region_test(RegionCase):
    settings = FIXTURE

    def reject_as_old_primary(self, node):
        """The code of the rejection, or None while the node does not listen."""
        try:
            answer = readiness_of(node) and add_mug(node, "bob")
        except Unreachable:
            return None
        self.assertFalse(answer and answer.ok, "it accepted a write although the new primary is reachable")
        return answer and answer.json["code"]

    def follow_switch_and_fail_over(self, regions):
        east, west = regions.east, regions.west
        self.must_add(east.first, "ann", "first")
        self.wait_for_mugs(west, "ann", 1)
        self.must_add(west.nodes[-1], "ann", "forwarded")
        self.assertEqual((mugs_of(west.nodes[-1], "ann"), mugs_of(east.first, "ann")), (2, 2))
        self.assertEqual(event_ids_of(west.nodes[-1], "ann"), event_ids_of(east.first, "ann"))
        self.assertEqual([metrics_of(node)["bv_region_links_rejected"] for node in east.nodes + west.nodes], [0] * 2 * len(east.nodes))

        west.operate_when_possible("switch")
        west.wait_for_role("primary")
        east.wait_for_role("follower")
        self.assertEqual(self.must_add(west.first, "ann", "first").headers.get("idempotent-replayed"), "true")
        self.must_add(east.first, "ann")
        self.wait_for_mugs(east, "ann", 3)

        east.close()
        self.must_add(west.first, "ann", "lost")
        lost_id = event_ids_of(west.first, "ann")[-1]
        west.kill()
        east.spawn()
        east.wait_for_role("follower")
        self.assertEqual(mugs_of(east.first, "ann"), 3)
        self.assertEqual(add_mug(east.first, "ann").json["code"], "primary_unreachable")
        eventually("readiness warns", lambda: "primary_unreachable" in east.first.request("GET", "/readyz").json.get("warnings", []))
        east.operate("promote")
        east.wait_for_role("primary")
        for _ in range(2):
            self.must_add(east.first, "ann")
        self.assertNotIn(lost_id, event_ids_of(east.first, "ann"))

        west.spawn()
        eventually("the old primary is fenced", lambda: self.reject_as_old_primary(west.first) == "region_fenced", OPERATION_TIMEOUT_S)
        west.wait_for_role("fenced")
        rejected = add_mug(west.first, "ann")
        self.assertEqual((rejected.status, rejected.json["code"], rejected.json["primaryUrl"]), (503, "region_fenced", "https://east.example"))
        west.operate_when_possible("rejoin")
        west.wait_for_role("follower")
        self.wait_for_mugs(west, "ann", 5)
        self.assertEqual(event_ids_of(west.first, "ann"), event_ids_of(east.first, "ann"))
        (export,) = (west.first.folder / "data" / "region").glob("lost-*")
        return export

    def check_export(self, text):
        self.assertEqual([json.loads(line)["principal"] for line in text.splitlines() if "cart/ann" in line], ["ann"])

    def test_single_nodes_follow_switch_fail_over_and_rejoin(self):
        regions = self.regions().start()
        self.check_export(self.follow_switch_and_fail_over(regions).read_text())

        names = {name.partition("{")[0] for name in metrics_of(regions.west.first) if name.startswith("bv_region_")}
        guide = (ROOT / "docs/operating/monitoring.md").read_text()
        self.assertEqual({name for name in names if f"`{name}`" not in guide}, set())
        self.assertEqual(set(re.findall(r"\bbv_region_[a-z_]+", (ROOT / "deploy/alerts.yml").read_text())) - names, set())
        self.assertEqual(metrics_of(regions.west.first)["bv_shards_without_leader"], 0)

    @long_only
    def test_clusters_follow_switch_fail_over_and_rejoin(self):
        regions = self.regions(size=3).start()
        self.check_export(self.follow_switch_and_fail_over(regions).read_text())
        for region in (regions.east, regions.west):
            eventually(f"the cluster of {region.name} is healthy", lambda: run_bv(region.first, "admin", "nodes").returncode == 0)

    @long_only
    def test_encryption_at_rest_covers_the_export_of_lost_commands(self):
        keys = self.folder / "keys"
        keys.write_text(secrets.token_hex(32) + "\n")
        export = self.follow_switch_and_fail_over(self.regions(BV_STORAGE_ENCRYPTION_KEY_FILE=keys).start())
        for file in export.parent.rglob("*"):
            self.assertFalse(file.is_file() and b"MUG-1" in file.read_bytes(), file)
        printed = subprocess.run([binary(), "admin", "decrypt", export, "--encryption-key-file", keys], capture_output=True, text=True, check=True)
        self.check_export(printed.stdout)

    @long_only
    def test_a_follower_can_reject_writes_and_never_starts_without_its_region(self):
        regions = self.regions(BV_REGION_WRITES="reject").start()
        follower = regions.west.first
        rejected = add_mug(follower, "ann")
        self.assertEqual((rejected.status, rejected.json["code"], rejected.json["primaryUrl"]), (421, "region_read_only", "https://east.example"))
        self.assertEqual(follower.request("GET", "/api/bv/region").json["primaryRegion"], "east")

        follower.close()
        alone = Node(follower.folder, FIXTURE | {"BV_CLUSTER_SHARDS": 4}, starts=follower.starts)
        alone.spawn()
        self.assertEqual(alone.process.wait(60), 1)
        alone.expect_logged("region_required")

    @long_only
    def test_an_existing_cluster_can_only_become_the_primary(self):
        regions = self.regions(size=3)
        with_region = [node.settings for node in regions.east.nodes]
        for node in regions.east.nodes:
            node.settings = {name: value for name, value in node.settings.items() if "_REGION_" not in name}
        regions.start_east()
        self.must_add(regions.east.first, "ann")
        regions.east.close()
        mistaken = Node(regions.east.first.folder, with_region[0] | {"BV_REGION_STARTS_AS": "follower"})
        mistaken.spawn()
        self.assertEqual(mistaken.process.wait(60), 1)
        mistaken.expect_logged("region_mismatch")
        for node, settings in zip(regions.east.nodes, with_region):
            node.settings = settings
        self.wait_for_mugs(regions.start().west, "ann", 1)

    @long_only
    def test_a_node_whose_port_is_taken_ends_with_the_reason(self):
        regions = self.regions()
        with socket.create_server(("127.0.0.1", 0)) as taken:
            for node in (regions.east.first, regions.west.first):
                for key in ("BV_HTTP_LISTEN", "BV_REGION_LISTEN"):
                    failing = Node(node.folder, node.settings | {key: f"127.0.0.1:{taken.getsockname()[1]}"})
                    failing.spawn()
                    self.assertEqual(failing.process.wait(60), 1, failing.log)
                    failing.expect_logged("listen_failed")

    @long_only
    def test_only_the_primary_delivers_webhooks_and_serves_mqtt(self):
        receiver = MockService()
        self.addCleanup(receiver.close)
        regions = self.regions(BV_MQTT_ENABLED="true", BV_OUTBOUND_ALLOWED_NETWORKS="127.0.0.1/32")
        east, west = regions.east, regions.west
        ports = free_ports(2)
        for node, port in zip((east.first, west.first), ports):
            node.settings["BV_MQTT_LISTEN"] = f"127.0.0.1:{port}"
        regions.start()
        hook = {"url": f"http://127.0.0.1:{receiver.server_port}/hook", "events": ["cart"], "secret": "whsec_" + "A" * 43 + "="}
        made = west.first.request("POST", "/api/webhooks", hook)
        self.assertEqual(made.status, 201, made.body)
        for count, serves_mqtt in enumerate(([True, False], [False, True]), 1):
            self.assertEqual([is_listening(port) for port in ports], serves_mqtt)
            self.must_add(west.first, "ann")
            eventually("the delivery is recorded", lambda: west.first.request("GET", made.headers["location"]).json["delivered"] == count)
            self.assertEqual(len(receiver.requests), count)
            if count == 1:
                east.operate("switch")
                west.wait_for_role("primary")
                east.wait_for_role("follower")

    @long_only
    def test_a_follower_starts_from_a_backup_and_can_be_backed_up(self):
        regions = self.regions()
        regions.start_east()
        east, west = regions.east.first, regions.west.first
        self.must_add(east, "ann")
        admin("backup", "--data-dir", east.folder / "data", "--to", self.folder / "of-east")
        self.must_add(east, "ann")
        admin("restore", "--data-dir", west.folder / "data", "--from", self.folder / "of-east")
        west.spawn()
        regions.west.wait_for_role("follower")
        self.wait_for_mugs(regions.west, "ann", 2)

        admin("backup", "--data-dir", west.folder / "data", "--to", self.folder / "of-west")
        restored = Node(self.folder / "restored", FIXTURE | {"BV_CLUSTER_SHARDS": 4})
        self.addCleanup(restored.close)
        admin("restore", "--data-dir", restored.folder / "data", "--from", self.folder / "of-west")
        self.must_add(restored.start(), "ann")
        self.assertEqual(mugs_of(restored, "ann"), 3)

    @long_only
    def test_a_node_of_another_deployment_or_authority_is_rejected_with_the_reason(self):
        regions = self.regions()
        regions.start_east()
        east, west = regions.east.first, regions.west.first
        admin("ca", "init", "--folder", self.folder / "other")
        admin("ca", "issue", "--ca", self.folder / "other", "--node", "a", "--region", "west", "--out", self.folder / "other")
        other_authority = {f"BV_REGION_{key}": self.folder / "other" / file
                           for key, file in (("CERTIFICATE", "a.west.crt"), ("KEY", "a.west.key"), ("AUTHORITY", "ca.crt"))}
        valid = west.settings
        for wrong, code in (({"BV_REGION_DEPLOYMENT": "bank"}, "region_mismatch"), (other_authority, "certificate_not_trusted")):
            west.settings = valid | wrong
            west.spawn()
            for node in (east, west):
                eventually(f"{node.folder.name} logs {code}", lambda: code in node.log)
            eventually("the follower waits", lambda: readiness_of(west) == "region_catching_up")
            west.close()
            shutil.rmtree(west.folder / "data")

    @long_only
    @needs_apps
    def test_a_user_signs_up_at_a_follower_and_stays_logged_in_after_a_switch(self):
        self.settings = hosting("shop")
        regions = self.regions(make_node=Checked.at)
        regions.start_east()
        east, west = regions.east.first, regions.west.first
        west.spawn()
        self.assertEqual(west.process.wait(60), 1)
        west.expect_logged("key_file_unreadable")
        shutil.copy(east.folder / "access.keys", west.folder)
        west.spawn()
        west.wait_until_ready()
        ada = Browser(west).sign_up("ada@example.com")
        self.assertTrue(ada.request("POST", "/api/cart/items", MUG).ok)
        self.assertEqual(Browser(east).log_in("ada@example.com"), 200)
        self.assertEqual(ada.request("GET", "/api/bv/region").status, 403)

        regions.west.operate("switch")
        west.wait_until_ready()
        self.assertEqual(len(ada.request("GET", "/api/cart").json["lines"]), 1)

    @long_only
    @needs_apps
    def test_the_example_configs_are_valid(self):
        admin("ca", "init", "--folder", self.folder / "ca")
        for region in ("east", "west"):
            admin("ca", "issue", "--ca", self.folder / "ca", "--node", "a", "--region", region, "--out", self.folder / "certs")
            checked = subprocess.run([binary(), "node", "--check", "--config", ROOT / f"deploy/examples/region-{region}.toml"],
                                     cwd=self.folder, capture_output=True, text=True)
            self.assertEqual(checked.returncode, 0, checked.stderr)


if __name__ == "__main__":
    unittest.main()
