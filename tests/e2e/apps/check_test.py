"""`bv node --check` rejects the data directories and key files that a start rejects."""
# covers: tools/server/node/folder_check.cpp
import json
import unittest
from unittest.mock import patch

from app_case import AppCase, choose, run_node
from bv_node import Node, eventually, hosting
from checked import Browser, Checked
from cluster import Cluster
from regions import Regions, run_bv


class check_test(AppCase):
    def assert_valid(self, node: Node) -> None:
        checked = run_node(node, "--check")
        self.assertEqual(checked.returncode, 0, checked.stderr)

    def assert_change_rejected(self, node: Node, code: str, **settings: object) -> None:
        with self.subTest(code), patch.dict(node.settings, settings):
            self.assert_rejected(node, code)

    def test_a_subcommand_names_its_application_if_that_is_off(self) -> None:
        node = self.node(**hosting()).start()
        for words, app in ((["catalog", "export"], "shop"), (["model", "show", "fraud"], "wallet")):
            self.assertIn(f"needs the application {app}", self.bv(*words, "--connect", node.folder / "data/rpc.sock", exit_code=1))
        for words, app in ((["probe"], "shop"), (["devices", "simulate"], "devices")):
            self.assertIn(f"needs the application {app}", self.bv(*words, "--url", f"http://127.0.0.1:{node.port}", exit_code=1))

    def test_the_key_file_must_be_that_of_the_data(self) -> None:
        node = choose(Checked.at(self.folder, {"BV_CLUSTER_SHARDS": 2}), "")
        self.addCleanup(node.close)
        self.assert_valid(node)
        self.assertEqual(list(self.folder.iterdir()), [])
        self.assert_change_rejected(node, "key_file_unwritable", BV_ACCESS_KEY_FILE="absent/access.keys")
        Browser(node.start()).sign_up("ada@example.com")
        self.assert_valid(node)
        node.close()
        self.bv("access", "init", "other.keys")
        self.assert_change_rejected(node, "belongs to another key file", BV_ACCESS_KEY_FILE="other.keys")
        self.assert_change_rejected(node, "for this data is missing", BV_ACCESS_KEY_FILE="absent.keys")
        self.assert_change_rejected(node, "key_file_damaged", BV_ACCESS_KEY_FILE=self.file("text", "text.keys"))

    def test_the_shards_and_the_encryption_must_be_those_of_the_data(self) -> None:
        node = choose(self.node(BV_STORAGE_ENCRYPTION_KEY_FILE=self.file("1a" * 32, "disk.keys")), "").start()
        self.assert_valid(node)
        node.kill()
        unfinished = self.file("head", "node/data/log/999999.sst")
        self.assert_valid(node)
        self.assertEqual(unfinished.read_text(), "head")  # a running node may be writing it
        self.assert_change_rejected(node, "shards_changed", BV_CLUSTER_SHARDS=3)
        self.assert_change_rejected(node, "encryption_key_unknown", BV_STORAGE_ENCRYPTION_KEY_FILE=self.file("2b" * 32, "other.keys"))
        self.assert_change_rejected(node, "data_dir_unusable", BV_NODE_DATA_DIR=self.folder / "disk.keys/data")
        del node.settings["BV_STORAGE_ENCRYPTION_KEY_FILE"]
        self.assert_change_rejected(node, "data_encrypted")

    def test_a_member_needs_its_identity_and_the_key_file_of_its_cluster(self) -> None:
        cluster = Cluster(self.folder, shards=1, names=("a",), settings=hosting())
        self.addCleanup(cluster.close)
        node = cluster.start().nodes["a"]
        self.assert_valid(node)
        node.close()
        self.assert_change_rejected(node, "bv access init", **Checked.at(node.folder).settings)
        identity = node.folder / "data/cluster.json"
        identity.write_text(json.dumps(json.loads(identity.read_text()) | {"copy": "of node a"}))
        self.assert_change_rejected(node, "data_folder_copied")
        identity.write_text("{")
        self.assert_change_rejected(node, "identity_corrupt")

    def test_a_follower_needs_its_region_and_the_applications_of_the_primary(self) -> None:
        regions = Regions(self.folder, shards=1, **hosting("chat"))
        self.addCleanup(regions.close)
        primary, follower = regions.east.first, choose(regions.west.first, "chat,feed")
        regions.start()
        eventually("both warn", lambda: all(b"apps_differ" in node.request("GET", "/readyz").body for node in (primary, follower)))
        self.assert_valid(follower)
        follower.close()

        choose(follower, "").spawn()
        eventually("the follower names the missing type", lambda: "lacks the primary's aggregate type" in follower.log)
        eventually("the follower names the lists", lambda: "give all nodes the same list" in follower.log)
        eventually("the status has the problem", lambda: "region_mismatch" in run_bv(follower, "region", "status", "--json").stdout)
        room = "/api/bv/chat/rooms/general"
        self.assertTrue(primary.request("PUT", room, {"name": "General"}, user="ada").ok)
        follower.close()
        choose(follower, "chat").start().wait_for_field(room, "name", "General", user="ada")
        eventually("the warning ends", lambda: b"apps_differ" not in primary.request("GET", "/readyz").body)
        follower.close()

        self.assert_change_rejected(follower, "region_mismatch", BV_REGION_DEPLOYMENT="other", BV_REGION_STARTS_AS="primary")
        follower.settings = {name: value for name, value in follower.settings.items() if not name.startswith("BV_REGION_")}
        self.assert_change_rejected(follower, "region_required")


if __name__ == "__main__":
    unittest.main(verbosity=2)
