"""Retiring an encryption key on real nodes, and what remains readable in an encrypted data directory."""
# covers: tools/cli/maintenance/reencrypt_command.cpp, tools/server/node/encryption/key_usage.cpp
# covers: tools/server/node/operations/reencrypt_operation.cpp
import json
import random
import secrets
import shutil
import subprocess
import unittest
from pathlib import Path

from bv_node import FIXTURE, Node, binary, eventually, hosting, long_only, needs_apps, temporary_folder
from carts import add_item, cart_path
from cluster import Cluster, Shoppers, at_rest
from doctor_test import codes, findings
from regions import Regions

OLD, NEW = "1a" * 32, "2b" * 32
TIMEOUT_S = 60


def contents(folder):
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def key_ids_in(folder):
    return {data[16:24] for data in contents(folder).values() if data.startswith(b"BVATREST")}


def events_of(node, user):
    return len(node.request("GET", cart_path(user) + "/events?limit=1000").json.get("items", []))


class KeyRotationTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))
        self.keys, self.data = self.folder / "keys", self.folder / "node/data"
        self.key_option = ("--encryption-key-file", self.keys)
        self.settings = {**FIXTURE, "BV_STORAGE_ENCRYPTION_KEY_FILE": self.keys, "BV_CLUSTER_SHARDS": 2}
        self.use_keys(OLD)

    def use_keys(self, *keys):
        self.keys.write_text("\n".join(keys))

    def started(self, deployment):
        self.addCleanup(deployment.close)
        return deployment.start()

    def admin(self, *arguments, code=0):
        done = subprocess.run([binary(), "admin", *map(str, arguments)], capture_output=True, text=True, timeout=TIMEOUT_S)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def reencrypt(self, data_dir, *options, code=0):
        return self.admin("reencrypt", "--data-dir", data_dir, *options, code=code)

    def start_slow_reencryption(self):
        return self.enterContext(subprocess.Popen([binary(), "admin", "reencrypt", "--data-dir", self.data, *self.key_option, "--rate-mb", "1"],
                                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))

    def assert_key_unknown(self, node):
        before = contents(self.data)
        for options, expected in (([], '"code":"encryption_key_unknown"'), (["--check"], "(encryption_key_unknown)")):
            done = subprocess.run([*node.command(), *options], env=node.environment(), capture_output=True, text=True, timeout=TIMEOUT_S)
            self.assertIn(expected, done.stdout + done.stderr)
            self.assertNotEqual(done.returncode, 0)
        self.assertTrue(contents(self.data) == before, "the directory has changed")

    def rotated_node(self):
        """Has one event under each key."""
        node = self.started(Node(self.folder / "node", self.settings))
        self.assertTrue(add_item(node, "ann").ok)
        self.assertEqual(node.stop(), 0)
        self.use_keys(NEW, OLD)
        self.assertTrue(add_item(node.start(), "ann").ok)
        return node

    def test_a_restored_backup_names_its_missing_key_until_it_is_reencrypted(self):
        node, backup = self.rotated_node(), self.folder / "backup"
        self.admin("backup", "--data-dir", self.data, "--to", backup)
        node.kill()
        shutil.rmtree(self.data)
        self.admin("restore", "--from", backup, "--data-dir", self.data, *self.key_option)
        self.use_keys(NEW)
        self.assert_key_unknown(node)
        self.assertIn("verify: encryption_key_unknown", self.admin("verify", "--from", backup, *self.key_option, code=2))
        self.assertIn("missing", self.reencrypt(backup, "--check", *self.key_option, code=1))
        self.use_keys(NEW, OLD)
        self.assertIn("this is a backup", self.reencrypt(backup, *self.key_option, code=2))
        shutil.copytree(backup / "log", self.data / "set-aside-1")
        self.assertIn("re-encrypt: 100%", self.reencrypt(self.data, *self.key_option))
        self.assertEqual(len(key_ids_in(self.data)), 1)
        self.use_keys(NEW)
        self.assertEqual(events_of(node.start(), "ann"), 2)

    @needs_apps
    def test_no_file_has_a_customers_details_in_clear_text(self):
        node = self.started(Node(self.folder / "node", {**hosting("shop"), "BV_STORAGE_ENCRYPTION_KEY_FILE": self.keys}))
        user, email = "private-buyer", "private-buyer@example.com"
        self.assertTrue(add_item(node, user, f"{user}-item").ok)
        self.assertTrue(node.request("POST", "/api/orders", {"email": email}, user, f"{user}-order").ok)
        mail = eventually("a mail is written", lambda: list(self.data.glob("mail/*.eml*")))[0]
        node.kill()
        self.assertEqual([name for name, data in contents(self.data).items() if user.encode() in data or user in name], [])
        self.assertIn(email, self.admin("decrypt", mail, *self.key_option))

    @long_only
    def test_a_running_node_resumes_after_a_kill(self):
        node = self.rotated_node()
        self.admin("backup", "--data-dir", self.data, "--to", self.folder / "old")
        mail, text = self.data / "mail/1-earlier.eml", "To: ann@example.com\n" * 500_000
        mail.parent.mkdir()
        mail.write_text(text)
        self.assertEqual(codes(node), {"old_key_in_use", "mail_not_encrypted"})
        self.use_keys("3c" * 32, NEW)
        self.assertIn("encryption_key_not_loaded", self.reencrypt(self.data, code=1))
        self.assertLessEqual({"encryption_key_not_loaded", "encryption_key_unknown"}, codes(node))
        self.use_keys(NEW, OLD)

        command = self.start_slow_reencryption()
        eventually("the last file is being copied", (mail.parent / ".reencrypting").exists)
        self.assertTrue(add_item(node, "ann").ok)
        node.kill()
        self.assertEqual(command.wait(TIMEOUT_S), 1)
        node.start()
        report = json.loads(self.reencrypt(self.data, "--json"))
        self.assertEqual((report["reencrypted_files"], [key["state"] for key in report["keys"]]), (1, ["current", "unused"]))
        self.assertEqual(codes(node), set())
        self.admin("backup", "--data-dir", self.data, "--to", self.folder / "new")
        self.admin("verify", "--from", self.folder / "old", *self.key_option)

        node.kill()
        self.use_keys(NEW)
        self.assertEqual(len(key_ids_in(self.data)), 1)
        self.assertEqual(list(contents(mail.parent)), ["1-earlier.eml.encrypted"])
        self.assertTrue(self.admin("decrypt", f"{mail}.encrypted", *self.key_option) == text)
        self.assertEqual(events_of(node.start(), "ann"), 3)
        node.kill()
        shutil.rmtree(self.data)
        self.admin("restore", "--from", self.folder / "new", "--data-dir", self.data, *self.key_option)
        self.assertEqual(events_of(node.start(), "ann"), 3)

    @long_only
    def test_kills_while_the_log_is_copied_lose_nothing(self):
        node, chance, key = self.started(Node(self.folder / "node", self.settings)), random.Random(1), OLD
        users = []
        for round_number in range(8):
            for number in range(200 if users else 1500):
                users.append(f"user-{round_number}-{number}")
                self.assertTrue(add_item(node, users[-1], secrets.token_hex(32)).ok)
            chance.choice((node.kill, node.stop))()
            previous, key = key, secrets.token_hex(32)
            self.use_keys(key, previous)
            is_online = round_number % 2 == 0
            if is_online:
                node.start()
            command, draft = self.start_slow_reencryption(), self.data / chance.choice(("log", "derived")) / ".reencrypting"
            eventually("a copy has begun", lambda: draft.exists() or command.poll() is not None, interval_s=0.001)
            (node if is_online else command).kill()
            command.wait(TIMEOUT_S)
            node.start()
            self.reencrypt(self.data)
            node.kill()
            self.use_keys(key)
            self.assertEqual(len(key_ids_in(self.data)), 1)
            node.start()
        self.assertEqual({events_of(node, user) for user in users}, {1})

    @long_only
    def test_a_missing_key_of_the_derived_store_is_named(self):
        node = self.rotated_node()
        self.assertEqual(node.stop(), 0)
        shutil.copytree(self.data / "derived", self.folder / "derived")
        self.reencrypt(self.data, *self.key_option)
        shutil.copytree(self.folder / "derived", self.data / "derived", dirs_exist_ok=True)
        self.use_keys(NEW)
        self.assert_key_unknown(node)

    @long_only
    def test_members_rotate_one_at_a_time_under_load(self):
        cluster = self.started(Cluster(self.folder, shards=2, settings=self.settings))
        shoppers = Shoppers(cluster, count=2).start()
        self.addCleanup(shoppers.stop)
        eventually("there is data", lambda: shoppers.answered() >= 50)
        self.use_keys(NEW, OLD)
        for node in cluster.nodes.values():
            self.assertEqual(node.stop(), 0)
            node.start()
        self.assertIn("old_key_in_use@a@b@c", findings(cluster.nodes["a"]))
        for node in cluster.nodes.values():
            self.reencrypt(node.folder / "data")
        self.use_keys(NEW)
        for node in cluster.nodes.values():
            node.kill()
            node.start()
        shoppers.stop()
        at_rest(cluster)
        for node in cluster.nodes.values():
            shoppers.check(node)
        self.admin("check", "--data-dir", node.folder / "data")

    @long_only
    def test_both_regions_rotate(self):
        regions = self.started(Regions(self.folder, shards=2, **self.settings))
        nodes, user = (regions.east.first, regions.west.first), "private-buyer"
        self.assertTrue(add_item(regions.west.first, user).ok)
        for keys in ((NEW, OLD), (NEW,)):
            self.use_keys(*keys)
            for node in nodes:
                node.kill()
                self.assertEqual(len(key_ids_in(node.folder / "data")), 1)
                self.assertEqual([name for name, data in contents(node.folder / "data").items() if user.encode() in data], [])
                self.reencrypt(node.start().folder / "data")
        regions.west.operate_when_possible("switch")
        regions.west.wait_for_role("primary")
        self.assertEqual(events_of(regions.west.first, user), 1)


if __name__ == "__main__":
    unittest.main(verbosity=2)
