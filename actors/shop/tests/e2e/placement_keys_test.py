"""Orders whose ID has a placement key: generated or chosen, on one node and on three."""
import unittest
from contextlib import closing
from pathlib import Path
from urllib.parse import quote

from bv_node import Node, eventually, temporary_folder
from cluster import Cluster


class placement_keys_test(unittest.TestCase):
    def folder(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        return Path(folder.name)

    def start(self, **settings):
        node = self.enterContext(closing(Node(self.folder(), {"BV_CLUSTER_SHARDS": 64, **settings}))).start()
        node.wait_for_sample_data()
        return node

    def check_out(self, node, user, **body):
        self.assertTrue(node.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, user).ok)
        return node.request("POST", "/api/orders", body, user, headers={"Prefer": "wait=20"})

    def check_paid_on_one_shard(self, node, response):
        self.assertEqual(response.status, 200, response.body)
        order_id = response.json["id"]
        shards = set()
        for entity in (f"order/{order_id}", f"payment/{order_id}", f"saga/checkout-{order_id}"):
            events = node.request("GET", f"/api/actors/{quote(entity)}/events", user="keeper")
            self.assertTrue(events.ok, events.body)
            shards |= {event["eventId"].split("-")[0] for event in events.json["items"]}
        self.assertEqual(len(shards), 1, shards)
        listed = node.request("GET", "/api/orders", user=response.json["customer"]).json["items"]
        self.assertIn(order_id, [order["id"] for order in listed])
        self.assertEqual(node.request("GET", f"/api/actors/payment/{quote(order_id)}", user="keeper").json["status"], "captured")

    def test_generated_ids_have_a_key_only_with_the_setting(self):
        self.assertRegex(self.check_out(self.start(), "ann").json["id"], r"^[0-9a-f]{32}$")
        node = self.start(BV_NODE_PLACEMENT_KEYS="true")
        response = self.check_out(node, "ann")
        self.assertRegex(response.json["id"], r"^[0-9a-f]{32}!at=[0-9a-f]{4}$")
        self.check_paid_on_one_shard(node, response)

    def test_a_chosen_key_needs_no_setting_and_survives_a_crash(self):
        node = self.start()
        response = self.check_out(node, "ann", orderId="o-1!at=ann")
        node.kill()
        node.start()
        self.check_paid_on_one_shard(node, response)

    def test_data_format_1_rejects_keys(self):
        node = self.start(BV_STORAGE_FORMAT=1)
        self.assertEqual(self.check_out(node, "ann", orderId="o-1!at=ann").json["code"], "bad_id")
        response = node.request("POST", "/api/actors/cart/ann!at=k/addItem", {"sku": "MUG-1", "quantity": 1}, "keeper")
        self.assertEqual(response.json["code"], "bad_id")

    def test_a_cluster_keeps_an_order_on_one_shard(self):
        cluster = self.enterContext(closing(Cluster(str(self.folder())))).start()
        cluster.nodes["a"].wait_for_sample_data()
        eventually("all nodes understand placement keys", lambda: min(cluster.feature_levels().values()) >= 7)
        for name, node in cluster.nodes.items():
            self.check_paid_on_one_shard(node, self.check_out(node, name, orderId=f"o-{name}!at={name}"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
