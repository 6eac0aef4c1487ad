"""Erasures, revocations and personal data among the commands that a failover loses."""
# covers: runtime/region/control/lost_revocations.cpp, tools/cli/admin/decrypt_command.cpp
import json
import re
import shlex
import shutil
import unittest
from pathlib import Path

from bv_node import eventually, temporary_folder
from checked import Browser, Checked, bearer
from region_network import RegionNetwork
from regions import Regions, readiness_of, run_bv, started_role_of

ROOM = "/api/bv/chat/rooms/tea"


class region_privacy_test(unittest.TestCase):
    def setUp(self):
        self.regions = Regions(Path(self.enterContext(temporary_folder())), make_node=Checked.at)
        self.network = RegionNetwork(self.regions)
        self.addCleanup(self.network.close)
        self.addCleanup(self.regions.close)
        self.regions.start_east()
        self.east, self.west = self.regions.east.first, self.regions.west.first

    def must(self, response):
        self.assertTrue(response.ok, response.body)
        return response.json

    def test_a_follower_with_another_key_file_exits(self):
        self.assertEqual(self.west.bv("access", "init", self.west.folder / "access.keys").returncode, 0)
        self.west.spawn()
        self.assertNotEqual(self.west.process.wait(30), 0)
        self.west.process = None  # close() expects exit code 0
        self.west.expect_logged("a copy of the primary region's key file")
        self.assertNotEqual(run_bv(self.east, "region", "switch").returncode, 0)
        self.assertEqual(readiness_of(self.east), "ready")

    def test_a_rejoin_repeats_erasures_and_final_revocations_and_names_the_others(self):
        east, west = self.east, self.west
        shutil.copy(east.folder / "access.keys", west.folder)
        west.spawn()
        west.wait_until_ready()
        admin, key = bearer(east.key("boss", "--role", "admin")), east.key("clerk", "--role", "staff")
        ada, bob, cy, eve = (Browser(east).sign_up(f"{name}@example.com") for name in ("ada", "bob", "cy", "eve"))
        bob_id, cy_id = bob.principal(), cy.principal()
        self.must(cy.request("PUT", ROOM, {"name": "Tea", "isPublic": True}))
        self.must(ada.request("PUT", ROOM + "/membership"))
        self.must(cy.request("POST", ROOM + "/messages", {"text": "Sencha"}))
        ada.node = west

        def texts():
            return [item["text"] for item in ada.request("GET", ROOM + "/messages").json.get("items", [])]

        eventually("the follower has the message", lambda: texts() == ["Sencha"])
        self.network.separate()
        east.told("privacy", "erase", "cy@example.com", "--yes")
        self.must(east.request("DELETE", "/api/keys/" + key.split("_")[2], headers=admin))
        self.must(east.request("POST", f"/api/people/{bob_id}/suspension", {}, headers=admin))
        self.must(eve.request("DELETE", "/api/me/sessions"))
        Browser(east).sign_up("dee@example.com")
        self.regions.west.operate("promote", "--force")
        eventually("the new primary is ready", lambda: readiness_of(west) == "ready")
        eve.node = west
        self.assertEqual((texts(), eve.me().status), (["Sencha"], 200))

        self.network.heal()
        eventually("the old primary is fenced", lambda: started_role_of(east) == "fenced" and readiness_of(east) == "region_fenced")
        rejoin = run_bv(east, "region", "rejoin")
        self.assertEqual(rejoin.returncode, 0, rejoin.stderr)
        eventually("the primary has erased the text", lambda: texts() == [""])
        eventually("the backlog is empty", lambda: json.loads(run_bv(east, "region", "status", "--json").stdout)["outboxPending"] == 0)
        self.assertEqual(self.must(west.request("GET", f"/api/actors/bv_person/{cy_id}", headers=admin))["status"], "erased")
        eventually("the key is revoked", lambda: west.request("GET", "/api/inventory", headers=bearer(key)).status == 401)
        eventually("the session has ended", lambda: eve.me().status == 401)

        self.assertEqual(Browser(west).log_in("bob@example.com"), 200)
        (suspension,) = re.findall(r"if it still applies: (.*)", rejoin.stderr)
        self.assertIn(f"'bv_person/{bob_id}'", suspension)  # an ID can contain characters that a shell interprets
        done = west.bv(*shlex.split(suspension.partition(": bv ")[2]))
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(Browser(west).log_in("bob@example.com"), 403)

        (export,) = (east.folder / "data" / "region").glob("lost-*.jsonl")
        self.assertIn(suspension, export.read_text())
        self.assertNotIn("dee@example.com", export.read_text())
        decrypted = east.bv("admin", "decrypt", export, "--access-key-file", east.folder / "access.keys")
        self.assertIn('"email":"dee@example.com"', decrypted.stdout, decrypted.stderr)


if __name__ == "__main__":
    unittest.main()
