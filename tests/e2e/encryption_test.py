"""A node whose data folder is encrypted: nothing of the shop can be read on its disk or in a backup, and with the key all is there, after
kill -9 and after a restore too."""
import secrets
import shutil
import subprocess
import unittest
from pathlib import Path

from bv_node import Node, binary, temporary_folder

SECRET = "customer-nobody-shall-read"
TIMEOUT_S = 60


def admin(*arguments, code=0):
    done = subprocess.run([binary(), "admin", *map(str, arguments)], capture_output=True, text=True, timeout=TIMEOUT_S)
    assert done.returncode == code, f"bv admin {' '.join(map(str, arguments))}: exit {done.returncode}\n{done.stdout}\n{done.stderr}"
    return done.stderr


def readable_in(folder, *texts):
    """Of these, what can be found in the clear in a file below; but in `contracts`, which is the program's own text, with examples."""
    files = [path for path in Path(folder).rglob("*") if path.is_file() and path.name != "contracts"]
    assert files, folder
    return {text for path in files for text in texts if text.encode() in path.read_bytes()}


class encryption_test(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.keys = self.folder / "keys"
        self.keys.write_text(secrets.token_hex(32) + "\n")
        self.node = Node(self.folder / "node", {"BV_STORAGE_ENCRYPTION_KEY_FILE": self.keys})
        self.addCleanup(self.node.close)
        self.data = self.node.folder / "data"

    def put(self, key):
        done = self.node.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, SECRET, key)
        self.assertTrue(done.ok, done.body)

    def quantity(self):
        return sum(line["quantity"] for line in self.node.request("GET", "/api/cart", user=SECRET).json["lines"])

    def refused(self, code, **settings):
        self.node.settings = settings
        self.node.spawn()
        self.assertEqual(self.node.process.wait(TIMEOUT_S), 1)
        self.node.expect_logged(code)
        self.node.process = None  # its end was looked at

    def test_nothing_is_readable_without_the_key_and_all_is_there_with_it(self):
        self.node.start()
        for i in range(3):
            self.put(f"k{i}")
        backup = self.folder / "backup"
        admin("--data-dir", self.data, "backup", "--to", backup)
        self.put("k3")
        self.node.kill()
        self.assertEqual(readable_in(self.data, SECRET, "MUG-1"), set())
        self.assertEqual(readable_in(backup, SECRET, "MUG-1"), set())
        self.node.start()
        self.assertEqual(self.quantity(), 4)
        self.assertEqual(self.node.stop(), 0)
        self.assertEqual(readable_in(self.data, SECRET, "MUG-1"), set())

        with_key = self.node.settings
        other = self.folder / "other keys"
        other.write_text(secrets.token_hex(32))
        self.refused("data_encrypted")
        self.refused("encryption_key_unknown", BV_STORAGE_ENCRYPTION_KEY_FILE=other)
        other.write_text("no key\n")
        self.refused("key_file_unusable", BV_STORAGE_ENCRYPTION_KEY_FILE=other)

        self.assertIn("data_encrypted", admin("verify", "--from", backup, code=2))
        key = ("--encryption-key-file", self.keys)
        admin("verify", "--from", backup, *key)
        shutil.rmtree(self.data)
        admin("restore", "--from", backup, "--data-dir", self.data, *key)
        self.node.settings = with_key
        self.node.start()
        self.assertEqual(self.quantity(), 3)

    def test_in_the_clear_it_can_be_read(self):
        """So the other test looks in the right place."""
        self.node.settings = {}
        self.node.start()
        self.put("k")
        self.assertEqual(self.node.stop(), 0)
        self.assertEqual(readable_in(self.data, SECRET, "MUG-1"), {SECRET, "MUG-1"})
        self.refused("data_not_encrypted", BV_STORAGE_ENCRYPTION_KEY_FILE=self.keys)


if __name__ == "__main__":
    unittest.main(verbosity=2)
