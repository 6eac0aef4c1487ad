"""Orders whose ID has a placement key: generated or chosen, on one node and on three."""
import re
import subprocess
import unittest
from contextlib import closing
from pathlib import Path
from urllib.parse import quote

from bv_node import SANITIZER_OPTIONS, Node, binary, eventually, temporary_folder
from cluster import Cluster

JOB_LUA = """aggregate("p", {
  state = { n = "integer" },
  commands = { go = { id = { "text", generated = true, placed = true, LIMIT } } },
  events = { went = { id = "text" } },
  decide = function(state, command) return { "went", id = command.id } end,
  evolve = function(state) state.n = state.n + 1 end,
})"""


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

    def test_one_idempotency_key_generates_another_id_for_each_entity(self):
        node = self.start(BV_NODE_PLACEMENT_KEYS="true")

        def order_id(cart):
            node.request("POST", f"/api/actors/cart/{cart}/addItem", {"sku": "MUG-1", "quantity": 1}, "keeper", key="add")
            return node.request("POST", f"/api/actors/cart/{cart}/checkout", {}, "keeper", key="same").json["orderId"]
        first, second, repeated = map(order_id, ("ann", "bob", "ann"))
        self.assertNotEqual(first, second)
        self.assertEqual(first, repeated)

    def test_the_command_line_and_the_repl_repeat_a_command_with_a_generated_id(self):
        node = self.start()

        def output(user, command, *words, script=None):
            done = subprocess.run([binary(), command, "--user", user, "--connect", node.folder / "data/rpc.sock", *words], input=script,
                                  capture_output=True, text=True, timeout=60)
            self.assertEqual(done.returncode, 0, done.stderr)
            return done.stdout
        for user, words, script in (("ann", ["ask", "cart/ann", "checkout", "{}", "--id", "once"], None),
                                    ("bob", ["repl", "-"], 'print(cart("bob"):checkout({}, {command_id = "once"}).orderId)')):
            self.assertTrue(node.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, user).ok)
            first, second = (re.findall(r"[0-9a-f]{32}", output(user, *words, script=script)) for _ in range(2))
            self.assertTrue(first)
            self.assertEqual(first, second)

    def test_every_prefix_of_an_id_lists_it(self):
        node, order_id = self.start(), "o!at=k"
        self.check_out(node, "ann", orderId=order_id)
        for size in range(1, len(order_id) + 1):
            page = node.request("GET", f"/api/actors/order?prefix={quote(order_id[:size])}", user="keeper")
            self.assertEqual([item["id"] for item in page.json["items"]], [order_id], size)

    def test_a_lua_field_that_cannot_hold_a_key_cannot_be_placed(self):
        folder = self.folder()
        for limit, is_valid in (("max = 40", True), ("max = 39", False), ('pattern = "[a-z0-9]+"', False), ('pattern = "[a-z0-9!=]+"', True)):
            (folder / "job.lua").write_text(JOB_LUA.replace("LIMIT", limit))
            done = subprocess.run([binary(), "node", "--check"], cwd=folder, env=SANITIZER_OPTIONS | {"BV_LUA_FILES": "job.lua"},
                                  capture_output=True, text=True)
            self.assertEqual((done.returncode == 0, "`placed` requires" in done.stderr), (is_valid, not is_valid), done.stderr)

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
