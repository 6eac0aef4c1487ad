"""`[retention]` on a real node: carts' events go, carts stay; after a kill, and after a restore of a backup as well."""
import subprocess
import unittest
from pathlib import Path

from bv_node import FIXTURE, Node, binary, eventually, temporary_folder
from carts import add_item, get_cart

SHORT = {"BV_RETENTION_KEEP": "cart 2s", "BV_RETENTION_WAY_BACK": "1s"}
CUSTOMERS, ITEMS = 20, 10


class retention_test(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def node(self, name, **settings):
        node = Node(self.folder / name, {**FIXTURE, **SHORT, **settings})
        self.addCleanup(node.close)
        return node

    def carts(self, node):
        return {n: get_cart(node, f"user-{n}").json for n in range(CUSTOMERS)}

    def dropped(self, node):
        return node.request("GET", "/api/actors/cart/user-0/events").status == 404 and node.request("GET", "/api/events").status == 404

    def test_events_of_carts_go_and_carts_stay(self):
        node = self.node("one").start()
        for number in range(CUSTOMERS):
            with node.connect() as connection:
                for item in range(ITEMS):
                    answer = add_item(connection, f"user-{number}", f"{number}-{item}")
                    self.assertTrue(answer.ok, answer.body)
        before = self.carts(node)
        self.assertEqual(before[0]["lines"][0]["quantity"], ITEMS)
        eventually("events of carts are dropped", lambda: self.dropped(node), 90)
        answer = node.request("GET", "/api/events")
        self.assertEqual(answer.json["code"], "offset_dropped")
        self.assertEqual(self.carts(node), before)
        node.kill()
        node.start()
        self.assertTrue(self.dropped(node))
        self.assertEqual(self.carts(node), before)
        again = add_item(node, "user-3", f"3-{ITEMS - 1}")
        self.assertEqual(again.headers.get("idempotent-replayed"), "true")

        backup, restored = self.folder / "backup", self.node("two", BV_RETENTION_KEEP="")
        self.admin("--data-dir", node.folder / "data", "backup", "--to", backup)
        self.admin("restore", "--from", backup, "--data-dir", restored.folder / "data")
        restored.start()
        self.assertEqual(self.carts(restored), before)
        self.assertTrue(self.dropped(restored))

    def admin(self, *arguments):
        done = subprocess.run([binary(), "admin", *map(str, arguments)], capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_what_a_read_model_needs_is_not_ended(self):
        node = self.node("one", BV_RETENTION_KEEP="product 90d")
        node.spawn()
        self.assertNotEqual(node.process.wait(60), 0)
        node.expect_logged("retention_impossible")
        node.expect_logged("product_search")
        node.process = None


if __name__ == "__main__":
    unittest.main()
