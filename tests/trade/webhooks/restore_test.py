"""What consumers see across restores: event ids and stream cursors never repeat, and old ones keep their meaning."""
import json
import subprocess
import unittest
from contextlib import closing
from pathlib import Path

from backup_test import admin, said
from bv_node import FIXTURE, Node, binary, eventually, temporary_folder
from carts import add_item
from cluster import Cluster, at_rest
from event_stream import Stream
from receiver import AT_HOME, Endpoint, Receiver

SETTINGS = {**AT_HOME, **FIXTURE, "BV_CLUSTER_SHARDS": 2}
ITEM_ADDED = "ecommerce.cart.item_added.v1"


def page(node, after=""):
    answer = node.request("GET", f"/api/events?type={ITEM_ADDED}&after={after}")
    assert answer.ok, answer.body
    return [event["eventId"] for event in answer.json["items"]], answer.json["cursor"]


def open_cart(node, user):
    """Returns the id of the event."""
    assert add_item(node, user, "open").ok
    return node.request("GET", f"/api/actors/cart/{user}/events").json["items"][0]["eventId"]


class restore_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))
        self.receiver = self.enterContext(closing(Receiver()))
        with closing(Node(self.folder / "original", SETTINGS)) as node:
            Endpoint(node.start(), self.receiver.url, ["cart.item_added"])
            self.kept_id = open_cart(node, "ada")
            self.kept_cursor = page(node)[1]
            self.backup = self.back_up(node)
            self.lost_id = open_cart(node, "bob")
            for number in range(20):
                open_cart(node, f"lost-{number}")
            self.lost_cursor = page(node)[1]

    def back_up(self, node):
        return said("--data-dir", node.folder / "data", "backup", "--to", node.folder / "backup")["folder"]

    def restored(self, name, backup):
        said("restore", "--from", backup, "--data-dir", self.folder / name / "data")
        return self.enterContext(closing(Node(self.folder / name, SETTINGS))).start()

    def test_two_restores_of_one_backup_share_only_the_old_ids(self):
        self.assertRegex(self.kept_id, r"^\d+-\d+$")
        ids, cursors = [self.lost_id], [self.kept_cursor, self.lost_cursor]
        for name in ("first", "second"):
            node = self.restored(name, self.backup)
            new_id = open_cart(node, "bob")
            self.assertNotIn(new_id, ids)
            self.assertEqual(page(node)[0], [self.kept_id, new_id])
            eventually("the webhook has the id",
                       lambda: new_id in [request.headers["webhook-id"] for request in self.receiver.requests])
            for cursor in cursors:
                self.assertEqual(page(node, cursor)[0], [new_id])
            url = f"http://127.0.0.1:{node.port}/api/events/stream"
            with closing(Stream(url, "-H", f"Last-Event-ID: {self.lost_cursor}")) as stream:
                message = stream.next_event_of("cart/bob")
            self.assertEqual(message["data"]["eventId"], new_id)
            self.assertEqual(page(node, message["id"])[0], [])
            printed = subprocess.check_output([binary(), "events", "--json", "--entity", "cart/bob", "--connect",
                                               node.folder / "data" / "rpc.sock"], timeout=60)
            self.assertEqual(json.loads(printed)["eventId"], new_id)
            ids.append(new_id)

    def test_a_cursor_of_an_abandoned_restore_is_rejected(self):
        abandoned = self.restored("abandoned", self.backup)
        open_cart(abandoned, "bob")
        cursor = page(abandoned)[1]
        node = self.restored("current", self.backup)
        for number in range(20):
            open_cart(node, "bob" + "x" * number)
        self.assertEqual(node.request("GET", f"/api/events?after={cursor}").json["code"], "bad_cursor")
        self.assertEqual(abandoned.request("GET", f"/api/events?after={page(node)[1]}").json["code"], "bad_cursor")
        own_cursor = page(node)[1]
        plan = ("restore", "--from", self.back_up(node), "--verify-only")
        self.assertIn("bad_cursor", admin(*plan, "--through", cursor, code=2).stderr)
        self.assertGreater(said(*plan, "--through", own_cursor)["events"], 20)

    def test_an_empty_restore_point_is_a_usage_error(self):
        for option in ("--until", "--through"):
            self.assertIn(option, admin("restore", "--from", self.backup, "--verify-only", option, "", code=2).stderr)

    def test_ids_of_several_restores_are_the_same_on_all_nodes_and_after_restarts(self):
        single = self.restored("single", self.backup)
        ids = [self.kept_id, open_cart(single, "bob")]
        cursor = page(single)[1]
        cluster = self.enterContext(closing(Cluster(self.folder / "cluster")))
        said("restore", "--from", self.back_up(single), "--data-dir", cluster.nodes["a"].folder / "data")
        for node in cluster.nodes.values():
            node.settings |= SETTINGS
            node.spawn()
        for node in cluster.nodes.values():
            node.wait_until_ready()
        ids.append(open_cart(cluster.nodes["b"], "cem"))
        self.assertNotEqual(ids[2].split("-")[2], ids[1].split("-")[2])
        cluster.nodes["a"].kill()
        cluster.revive("a")
        at_rest(cluster)
        for node in cluster.nodes.values():
            self.assertEqual(page(node)[0], ids)
            self.assertEqual(page(node, self.lost_cursor)[0], ids[1:])
            self.assertEqual(page(node, cursor)[0], ids[2:])
            self.assertEqual(page(node, page(cluster.nodes["c"])[1])[0], [])
            self.assertLess(node.request("GET", "/api/cluster").json["shards"][0]["term"], 1000)


if __name__ == "__main__":
    unittest.main()
