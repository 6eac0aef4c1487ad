"""A full disk, as an operator meets it: what is told, what is lost (nothing), and how the node serves again."""
import contextlib
import shutil
import subprocess
import threading
import unittest
from pathlib import Path

from bv_node import Node, Unreachable, eventually, long_only, temporary_folder
from node_test import FAILURE, run_bv


class disk_full_test(unittest.TestCase):
    """On a small file system of its own. Needs the right to mount."""

    SIZE_MB = 192
    WRITERS = 4
    PRODUCTS_PER_WRITER_MAX = 10_000
    DESCRIPTION = "x" * 4000  # as long as it may be, so that the disk is full soon

    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        mounted = subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={self.SIZE_MB}m", "bv-e2e", self.folder],
                                 capture_output=True)
        if mounted.returncode:
            self.skipTest("mounting a small file system is not permitted here")
        self.addCleanup(subprocess.run, ["umount", "-l", self.folder], capture_output=True)
        self.ballast = self.folder / "ballast"
        self.node = Node(self.folder)
        self.addCleanup(self.node.close)
        self.acknowledged, self.refusals, self.lock = {}, [], threading.Lock()

    def take_room(self, left_mb):
        left = left_mb << 20
        with open(self.ballast, "ab", buffering=0) as file, contextlib.suppress(OSError):
            while shutil.disk_usage(self.folder).free > left:
                file.write(bytes(4096))

    def create_products_until_refused(self, batch, writer):
        with self.node.connect() as connection:
            for number in range(self.PRODUCTS_PER_WRITER_MAX):
                sku = f"FULL-{batch}-{writer}-{number}"
                product = {"sku": sku, "name": sku, "description": self.DESCRIPTION, "category": "ballast",
                           "price": {"minor": 100, "currency": "USD"}, "initialStock": 1}
                answer = connection.request("POST", "/api/catalog/products", product, "keeper", sku)
                with self.lock:
                    if not answer.ok:
                        return self.refusals.append(answer)
                    self.acknowledged[answer.headers["location"]] = sku

    def write_until_refused(self, batch):
        self.acknowledged, self.refusals = {}, []
        writers = [threading.Thread(target=self.create_products_until_refused, args=(batch, n)) for n in range(self.WRITERS)]
        for writer in writers:
            writer.start()
        for writer in writers:
            writer.join()
        self.assertIsNone(self.node.process.poll(), self.node.log[-2000:])
        self.assertEqual(len(self.refusals), self.WRITERS, "the disk never was full")

    def check_refused(self):
        for refusal in self.refusals:
            self.assertEqual((refusal.status, refusal.json["code"]), (503, "disk_full"), refusal.body)
            self.assertEqual(refusal.headers["content-type"], "application/problem+json")
        self.assertEqual(self.node.request("GET", "/readyz").status, 503)
        self.assertEqual(self.node.request("GET", "/healthz").status, 200)
        self.check_products(list(self.acknowledged.items())[::50])
        # It stays refused when there is room again: only a restart knows what the disk really holds.
        self.ballast.unlink()
        late = self.node.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, "late", "late-1")
        self.assertEqual((late.status, late.json["code"]), (503, "disk_full"), late.body)

    def check_products(self, expected):
        with self.node.connect() as connection:
            for location, sku in expected:
                product = connection.request("GET", location)
                self.assertEqual(product.status, 200, f"{sku} at {location}")
                self.assertEqual((product.json["sku"], product.json["description"]), (sku, self.DESCRIPTION))

    def check_it_serves_again_with_everything(self):
        self.node.start()
        self.check_products(self.acknowledged.items())
        self.assertTrue(self.node.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, "after").ok)

    @long_only
    def test_a_disk_that_others_fill_is_told_and_loses_nothing(self):
        """RocksDB has reserved room for its write-ahead log: what fails first is a flush of what is derived."""
        self.node.start()
        self.take_room(left_mb=0)
        self.write_until_refused("others")
        self.check_refused()
        self.node.kill()
        self.check_it_serves_again_with_everything()

    def test_with_room_again_it_serves_by_itself(self):
        self.node.start()
        before = self.node.process.pid, self.node.port
        self.take_room(left_mb=0)
        self.write_until_refused("others")
        self.check_refused()
        eventually("the node is ready again", self.is_ready)
        self.assertEqual((self.node.process.pid, self.node.port), before)
        self.check_products(self.acknowledged.items())
        self.assertTrue(self.node.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, "after").ok)
        self.assertEqual(self.node.stop(), 0)

    def is_ready(self):
        try:
            return self.node.request("GET", "/readyz").status == 200
        except Unreachable:  # between two starts
            return False

    def fill_by_the_node(self, **settings):
        """There was no room to reserve: what fails is a write of the journal."""
        self.node.settings.update(settings)
        self.take_room(left_mb=16)
        self.node.start()
        self.write_until_refused("itself")
        self.check_refused()
        self.assertGreaterEqual(self.node.stop(), 0, "ended by a signal: " + self.node.log[-2000:])
        self.check_it_serves_again_with_everything()

    def test_a_disk_that_the_node_fills_is_told_and_loses_nothing(self):
        self.fill_by_the_node()

    @long_only
    def test_without_a_sync_for_each_write_it_is_the_same(self):
        self.fill_by_the_node(BV_STORAGE_DURABILITY="os")

    @long_only
    def test_an_encrypted_folder_is_no_different(self):
        keys = self.folder / "keys"
        keys.write_text("5" * 64 + "\n")
        keys.chmod(0o600)
        self.fill_by_the_node(BV_STORAGE_ENCRYPTION_KEY_FILE=keys)

    def test_a_start_on_a_full_disk_fails_clearly(self):
        self.node.start()
        self.assertEqual(self.node.stop(), 0)
        self.take_room(left_mb=0)
        again = run_bv("node", BV_NODE_DATA_DIR=str(self.folder / "data"), BV_HTTP_LISTEN="127.0.0.1:0")
        self.assertEqual(again.returncode, FAILURE, again.stderr)
        self.assertIn("disk_full", again.stderr)
        self.ballast.unlink()
        self.check_it_serves_again_with_everything()


if __name__ == "__main__":
    unittest.main(verbosity=2)
