"""Applications are switched off and on again over stored data."""
# covers: storage/scan/scan_log.cpp
import json
import re
import tarfile
import unittest
from contextlib import closing
from urllib.parse import quote

from app_case import COUNTER, MUG, ORDERS, SAGA, VIEW, WAIT, AppCase, accepted, buy, choose, restart, run_node, wait_for_sagas
from bv_node import ROOT, eventually
from checked import Browser, Checked, bearer
from cluster import Cluster
from receiver import AT_HOME, Endpoint, Receiver
from regions import run_bv


class switch_test(AppCase):
    def restore_backup(self, node):
        restored = self.node("restored", BV_CLUSTER_SHARDS=node.settings["BV_CLUSTER_SHARDS"])
        self.bv("admin", "backup", "--to", self.folder / "backup", "--data-dir", node.folder / "data")
        self.bv("admin", "restore", "--from", self.folder / "backup", "--data-dir", restored.folder / "data")
        return restored

    def test_a_service_with_names_of_the_shop_is_restored(self):
        node = choose(self.node(), "", ORDERS).start()
        self.pay_own_order(node)
        self.bv("contracts", "check", node.folder / "data")
        self.assertIn("wallet is not in", self.bv("ledger", "verify", "--connect", node.folder / "data/rpc.sock", exit_code=1))
        restored = choose(self.restore_backup(node), "", ORDERS).start()
        self.assertEqual(accepted(restored.request("GET", "/api/actors/account/ada"))["balance"], 30)

    def test_readers_with_a_backlog_do_not_skip_events_silently(self):
        node, receiver = self.node(**AT_HOME).start(), self.enterContext(closing(Receiver()))
        endpoint = Endpoint(node, receiver.url, ["cart"])
        accepted(node.request("POST", endpoint.path + "/pause", {}, user="boss"))
        export = ["analytics", "export", "--to", "exported", "--connect", node.folder / "data/rpc.sock"]
        self.bv(*export)
        accepted(node.request("POST", "/api/cart/items", MUG, user="ada"))
        restart(node, "wallet")
        self.assertEqual(receiver.requests, [])
        accepted(node.request("POST", endpoint.path + "/resume", {}, user="boss"))
        self.assertIn("cart.item_added", receiver.wait_for(1)[0].body)
        self.assertIn("export_type_missing", self.bv(*export, exit_code=1))
        self.bv(*export, "--skip-dropped")
        self.bv(*export)

    def test_a_new_member_reserves_the_names_of_the_data_that_it_receives(self):
        cluster = Cluster(self.folder, shards=2, names=("a",))
        self.addCleanup(cluster.close)
        founder = cluster.start().nodes["a"]
        buy(founder)
        wait_for_sagas(founder)
        restart(founder, "")
        member = cluster.nodes["b"] = choose(cluster.newcomer("b"), "")
        member.spawn()
        eventually("it has asked to join", lambda: "waiting to be admitted" in member.log)
        self.bv("admin", "--data-dir", founder.folder / "data", "join", "b")
        member.wait_until_ready()
        self.assert_rejected(choose(self.restore_backup(member), "", ORDERS), "app_data_conflict")

    def stopped_partial_nodes(self, apps, lua=""):
        cluster = self.enterContext(closing(Cluster(self.folder / "partial", shards=2, names=("a", "b"), replicas=1, copies="replicas")))
        nodes = [choose(node, apps, lua) for node in cluster.nodes.values()]
        for node in nodes:
            node.spawn()
        for node in nodes:
            node.wait_until_ready()
        cluster.wait_until_placed()
        cluster.close()
        return nodes

    def test_a_node_that_lacks_shards_keeps_the_names_of_an_application(self):
        for node in self.stopped_partial_nodes("shop"):
            self.assert_rejected(choose(node, "", ORDERS), "app_data_conflict", "the cluster may have entities of the type")

    def test_a_node_that_lacks_shards_keeps_the_names_of_the_user(self):
        for node in self.stopped_partial_nodes("", ORDERS):
            self.assert_rejected(choose(node, "shop"), "app_data_conflict", "your own type 'order'", "your own saga 'checkout'")

    def test_the_data_stays_and_keeps_its_names_also_in_a_backup(self):
        node = self.node().start()
        path = "/api/orders/" + buy(node)["id"]
        wait_for_sagas(node)
        restart(node, "")
        self.assertEqual(node.request("GET", path, user="ada").status, 404)
        events = accepted(node.request("GET", "/api/events?limit=1000"))["items"]
        self.assertNotIn("ecommerce.order", " ".join(event["eventType"] for event in events))
        restored = self.restore_backup(node)
        node.close()
        self.assertEqual((restored.folder / "data/apps.json").read_text(), (node.folder / "data/apps.json").read_text())
        self.assert_rejected(choose(restored, "", ORDERS), "app_data_conflict", "entities of the type", "of the application shop")
        self.assert_rejected(choose(node, "", self.file(SAGA % "checkout")), "runs of the saga 'checkout'")
        restart(node, None)
        self.assertEqual(accepted(node.request("GET", path, user="ada"))["status"], "paid")
        self.assertEqual(buy(node, "bob")["status"], "paid")

    def test_names_without_data_pass_to_the_user_and_then_keep_the_application_off(self):
        node = choose(self.node(), None).start()
        self.assertFalse(node.request("POST", "/api/actors/order/none/deliver", {}, key="rejected").ok)
        self.assertEqual(run_node(choose(node, "", ORDERS), "--check").returncode, 0)
        self.pay_own_order(restart(node, "", ORDERS))
        node.close()
        self.assert_rejected(choose(node, "shop"), "app_data_conflict", "your own type 'order'", "your own type 'account'",
                             "your own saga 'checkout'")
        self.assertEqual(accepted(restart(node, "", ORDERS).request("GET", "/api/actors/order/o1"))["status"], "paid")
        self.assertNotIn("reading the log once", node.log)

    def test_a_read_model_does_not_inherit_the_rows_of_its_namesake(self):
        node = self.node().start()
        stock = accepted(node.request("GET", "/api/inventory"))["items"]
        restart(node, "", self.file(VIEW % ("stock_view", "/api/own")))
        self.assertNotIn("stock_view is being rebuilt", node.log)  # it would serve the old rows meanwhile
        accepted(node.request("POST", "/api/actors/counter/a/add", {}))
        self.assertEqual(accepted(node.request("GET", "/api/own"))["items"], [{"id": "a"}])
        self.assertEqual(accepted(restart(node, "shop").request("GET", "/api/inventory"))["items"], stock)

    def test_an_unfinished_saga_keeps_its_application_on(self):
        node = self.node(BV_PAYMENTS_ANSWER_AFTER_MS=20000).start()
        buy(node, headers={})
        (run,) = eventually("the checkout runs", lambda: accepted(node.request("GET", "/api/sagas?status=running"))["items"])
        self.assertIn("app_has_unfinished_sagas", run_node(choose(node, "chat"), "--check").stderr)
        node.kill()
        self.assert_rejected(node, "shop cannot be switched off", run["id"])
        del node.settings["BV_PAYMENTS_ANSWER_AFTER_MS"]
        wait_for_sagas(restart(node, "shop"))
        self.assertEqual(restart(node, "chat").request("GET", "/api/cart", user="ada").status, 404)

    def test_data_of_the_first_release_keeps_its_names_without_stored_contracts(self):
        node = self.node(BV_CLUSTER_SHARDS=16)
        with tarfile.open(ROOT / "tests/released/1/stopped.tar.xz") as packed:
            packed.extractall(node.folder)
        self.assert_rejected(choose(node, "wallet", self.file(COUNTER % "order")), "app_data_conflict")

    def test_export_and_erasure_cover_applications_that_are_off(self):
        node = Checked.at(self.folder, {"BV_ACCESS_ROLES": "guest order:read order:write"})
        self.addCleanup(node.close)
        staff = bearer(node.start().key("clerk", "--role", "staff"))
        guest, ada, bob = Browser(node), Browser(node).sign_up("ada@example.com"), Browser(node).sign_up("bob@example.com")
        guest.principal()
        accepted(guest.request("POST", "/api/cart/items", MUG))
        order = accepted(guest.request("POST", "/api/orders", {"email": "guest@example.com"}, WAIT))
        room = "/api/bv/chat/rooms/general"
        accepted(bob.request("PUT", room, {"name": "General"}))
        for user, name in ((ada, "Ada"), (bob, "Bob")):
            accepted(user.request("PUT", "/api/bv/chat/me/name", {"name": name}))
        accepted(bob.request("GET", "/api/bv/chat/users?q=ada"))  # a query waits for the read model that the room uses
        accepted(bob.request("PUT", f"{room}/members/{quote(ada.principal())}", {}))
        member = ada.principal()
        eventually("the user knows of the room", lambda: b"general" in ada.request("GET", "/api/bv/chat/me/rooms").body)
        self.assertIn(member, json.dumps(accepted(bob.request("GET", room))["members"]))
        wait_for_sagas(node, headers=staff)

        del node.settings["BV_ACCESS_ROLES"]
        restart(node, "")
        self.assertIn(order["id"], node.bv("privacy", "export", "guest@example.com").stdout)
        self.assertIn("has not shipped", node.bv("privacy", "erase", "guest@example.com", "--yes").stderr)
        node.told("privacy", "erase", "guest@example.com", "--yes", "--force")
        node.told("privacy", "erase", "ada@example.com", "--yes")

        restart(node, None)
        self.assertIn("guest@example.com", json.dumps(order))
        self.assertNotIn("guest@example.com", json.dumps(accepted(node.request("GET", "/api/orders/" + order["id"], headers=staff))))
        eventually("the erased user has left the room", lambda: member not in json.dumps(accepted(bob.request("GET", room))["members"]))

    def test_export_and_erasure_fail_if_the_program_lacks_an_application_with_data(self):
        node = choose(Checked.at(self.folder, {"BV_CLUSTER_SHARDS": 1}), "", self.file(COUNTER % "omitted_diary"))
        self.addCleanup(node.close)
        admin = bearer(node.start().key("ada", "--role", "admin"))
        accepted(node.request("POST", "/api/actors/omitted_diary/a/add", {}, headers=admin))
        Browser(node).sign_up("ada@example.com")
        self.assertEqual(restart(node, "").bv("privacy", "export", "ada@example.com").returncode, 0)  # the type was the user's
        node.close()
        # With this path, the stored contract is that of an application which the program does not have.
        contracts = node.folder / "data/contracts"
        content, count = re.subn(rb"[\w/]*omitted_diary(?=\.capnp)", lambda path: b"actors/a/".ljust(len(path[0]), b"x"), contracts.read_bytes())
        self.assertGreater(count, 0)
        contracts.write_bytes(content)
        node.start()
        for words in (["export"], ["erase", "--yes", "--force"]):
            done = node.bv("privacy", *words, "ada@example.com")
            self.assertNotEqual(done.returncode, 0)
            self.assertRegex(done.stderr, "omitted_diary.*-Dapps")

    def test_a_cluster_changes_its_applications_by_a_rolling_restart(self):
        cluster = Cluster(self.folder, shards=3)
        self.addCleanup(cluster.close)
        a, b, c = cluster.start().nodes.values()
        path = "/api/orders/" + buy(a)["id"]
        for node in (a, b, c):
            wait_for_sagas(node)

        def has_warning(node):
            return b"apps_differ" in node.request("GET", "/readyz").body

        restart(a, "chat")
        eventually("both sides warn", lambda: has_warning(a) and has_warning(b))
        self.assertIn(b'bv_warning{code="apps_differ"} 1', b.request("GET", "/metrics").body)
        rejected = b.request("POST", "/api/cart/items", MUG, user="bob")
        self.assertEqual(rejected.status, 503)
        self.assertIn('node a has [node] apps = ["chat"]', rejected.json["detail"])
        self.assertRegex(self.bv("admin", "nodes", "--data-dir", b.folder / "data", exit_code=1),
                         r'node a has \[node\] apps = \["chat"\].*give all nodes the same list')
        for step, (node, apps) in enumerate([(b, "chat"), (c, "chat"), (a, "chat,shop"), (b, "chat,shop"), (c, "shop,chat")]):
            accepted(restart(node, apps).request("PUT", f"/api/bv/chat/rooms/r{step}", {"name": "Room"}, user="ada", key=f"room-{step}"))
        eventually("no node warns", lambda: not any(map(has_warning, (a, b, c))))
        eventually("the report has no problem", lambda: run_bv(b, "admin", "nodes").returncode == 0)
        self.assertEqual(accepted(c.request("GET", path, user="ada"))["status"], "paid")
        accepted(b.request("POST", "/api/cart/items", MUG, user="bob", key="after"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
