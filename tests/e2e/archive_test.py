"""Incremental and continuous backups of real nodes, in a folder and on a mock S3 server."""
# covers: protocols/s3/upload_request.cpp protocols/s3/lost_history.cpp
import contextlib
import os
import re
import secrets
import shutil
import subprocess
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timezone
from pathlib import Path

from bv_node import FIXTURE_LUA, binary, eventually, long_only
from metrics_test import metrics_of
from mock_s3 import MockS3, rejection
from retention_test import SHORT
from s3_backup_test import warnings_of
from s3_cases import TIMEOUT_S, S3Cases, lamp

CONTINUOUS = {"BV_BACKUP_CONTINUOUS": "true", "BV_BACKUP_INTERVAL_MS": 100}
HOURLY = {**CONTINUOUS, "BV_BACKUP_INTERVAL_MS": 3_600_000}
FINAL_CUT_FAILED, DATA_LOST = "the last writes may be missing from the archive", "this node may have lost its data"


def now():
    return datetime.now(timezone.utc)


class ArchiveCases:
    node, admin, add_mug, cart, listed = S3Cases.node, S3Cases.admin, S3Cases.add_mug, S3Cases.cart, S3Cases.listed

    def chains(self):
        return [backup for backup in self.admin("backups", "--from", self.url)["backups"] if backup["state"] == "complete"]

    def wait_until_archived(self):
        """Returns the chain that has reached the time of the call, and that time."""
        moment = now()
        return eventually("the archive reaches the present", lambda: next(
            (chain for chain in self.chains()[::-1] if chain["segments"] and datetime.fromisoformat(chain["restorable_until"]) > moment), None),
            TIMEOUT_S, 0.1), moment.isoformat()

    def back_up(self, node, *options, code=0):
        return self.admin("backup", "--data-dir", node.folder / "data", "--to", self.url, *options, code=code)

    def restored_cart(self, *options, **settings):
        copy = self.node(f"copy-{secrets.token_hex(4)}", BV_BACKUP_URL="", **settings)
        self.admin("restore", "--from", f"{self.url}/latest", "--data-dir", copy.folder / "data", *options)
        self.assertEqual(list(copy.folder.glob("data.*")), [])
        cart = self.cart(copy.start())
        copy.kill()
        return cart

    def test_a_lost_node_is_restored_to_its_end_and_to_an_idle_time_of_an_earlier_chain(self):
        keys = self.folder / "keys"
        keys.write_text(secrets.token_hex(32) + "\n")
        encrypted, key = {"BV_STORAGE_ENCRYPTION_KEY_FILE": keys}, ("--encryption-key-file", keys)
        node = self.node(**CONTINUOUS, **encrypted).start()
        self.wait_until_archived()
        self.add_mug(node, "first")
        earlier = self.cart(node)
        eventually("an idle node adds no segments", lambda: self.wait_until_archived()[0]["segments"] == self.wait_until_archived()[0]["segments"])
        chain, idle_time = self.wait_until_archived()
        self.assertEqual(self.admin("restore", "--from", chain["url"], "--verify-only", "--until", idle_time, *key)["events_left_out"], 0)
        self.add_mug(node, "second")
        base = self.back_up(node)
        self.add_mug(node, "third")
        self.assertEqual(self.wait_until_archived()[0]["url"], base["folder"])
        latest = self.cart(node)
        self.assertEqual(warnings_of(node), [])
        node.kill()

        self.assertIn("data_encrypted", self.admin("verify", "--from", f"{self.url}/latest", code=2))
        self.assertIn("beyond_backup", self.admin("restore", "--from", f"{self.url}/latest", "--verify-only", "--until", now().isoformat(), code=2))
        self.assertEqual(self.restored_cart(*key, **encrypted), latest)
        self.assertEqual(self.restored_cart(*key, "--until", idle_time, **encrypted), earlier)
        self.assertIn(chain["url"], self.notes)

    def start_with_base(self, **settings):
        node = self.node(**settings).start()
        eventually("the base is complete", lambda: self.chains() and not metrics_of(node)["bv_backup_running"], TIMEOUT_S)
        return node

    def test_a_graceful_stop_archives_the_last_writes(self):
        node = self.start_with_base(**HOURLY)
        self.add_mug(node, "first")
        cart = self.cart(node)
        self.assertEqual(node.stop(), 0)
        self.assertFalse(node.log_line(FINAL_CUT_FAILED))
        self.assertEqual(self.restored_cart(), cart)

    def test_a_chain_without_its_head_is_damaged_and_the_rest_is_restored_on_request(self):
        node, carts, ends = self.node().start(), [], []
        for number in range(3):
            self.add_mug(node, str(number))
            carts.append(self.cart(node))
            ends.append(self.back_up(node, "--incremental"))
        for lost, kept in (("segments/(head|00000002-)", 1), ("segments/", 0)):
            self.remove_files(lost)
            until = ends[kept]["created_at"]
            for command in (["verify"], ["restore", "--data-dir", self.folder / "new"]):
                message = self.admin(*command, "--from", f"{self.url}/latest", code=1)
                self.assertIn("backup_damaged", message)
                self.assertIn(f"the head is missing, and later segments may be too; the files before it reach --until {until}", message)
            self.assertEqual([(each["state"], each["restorable_until"]) for each in self.admin("backups")["backups"]], [("damaged", until)])
            self.assertEqual(self.restored_cart("--until", until), carts[kept])


class folder_archive_test(ArchiveCases, unittest.TestCase):
    endpoint = ""

    def setUp(self):
        S3Cases.setUp(self)
        self.archive = self.folder / "archive"
        self.archive.mkdir()
        self.url = str(self.archive)
        self.variables = {"BV_BACKUP_URL": self.url, "TMPDIR": self.variables["TMPDIR"]}

    def remove_files(self, pattern):
        for path in sorted(self.archive.rglob("*"), reverse=True):
            if re.search(pattern, f"{path}/"):
                (path.rmdir if path.is_dir() else path.unlink)()

    def size_bytes(self):
        return sum(path.stat().st_size for path in self.archive.rglob("*") if path.is_file())

    def test_an_increment_after_one_percent_of_new_data_writes_under_three_percent(self):
        self.archive.rmdir()
        node = self.node(BV_BACKUP_URL="").start()

        def create_products(numbers):
            with node.connect() as connection:
                for number in numbers:
                    self.assertTrue(connection.request("POST", f"/api/actors/product/L-{number}/create", lamp(f"L-{number}"), "admin").ok)

        create_products(range(300))
        base, size_bytes = self.back_up(node, "--incremental"), self.size_bytes()
        replaced_bytes = (Path(base["folder"]) / "segments" / "head").stat().st_size
        create_products(range(300, 303))
        added = self.back_up(node, "--incremental")
        self.assertEqual((base["incremental"], added["incremental"], added["folder"]), (False, True, base["folder"]))
        self.assertEqual(added["written_bytes"], self.size_bytes() - size_bytes + replaced_bytes)
        self.assertLess(added["written_bytes"], 0.03 * base["written_bytes"])
        verified = self.admin("verify", "--from", self.archive)
        self.assertEqual([verified[key] for key in ("events", "cursor", "size_bytes")], [added[key] for key in ("events", "cursor", "size_bytes")])
        self.assertEqual(self.admin("restore", "--from", self.archive, "--verify-only", "--through", added["cursor"])["events"], added["events"])
        self.assertIn("backup_inside_data_dir", self.admin("backup", "--data-dir", node.folder / "data", "--to", node.folder / "data" / "a",
                                                           "--incremental", code=2))

    def test_a_missing_or_damaged_segment_is_named_and_the_time_before_it_is_restored(self):
        node, carts, ends = self.node().start(), [], []
        for number in range(4):
            self.add_mug(node, str(number))
            carts.append(self.cart(node))
            ends.append(self.back_up(node, "--incremental"))
        _, second, third = sorted(Path(ends[0]["folder"]).glob("segments/*.cut"))
        content = second.read_bytes()
        second.write_bytes(content[:-1] + bytes([content[-1] ^ 1]))
        self.assertRegex(self.admin("verify", "--from", self.archive, code=1), f"backup_damaged.*{second.name}|{second.name}.*backup_damaged")
        second.unlink()
        message = self.admin("restore", "--from", self.archive, "--data-dir", self.folder / "new", code=1)
        self.assertIn(f"segment 2 is missing; the files before it reach --until {ends[1]['created_at']}", message)
        self.assertEqual(list(self.folder.glob("new*")), [])
        listed, = self.admin("backups")["backups"]
        self.assertEqual((listed["state"], listed["restorable_until"]), ("damaged", ends[1]["created_at"]))
        self.assertIn("segment 2 is missing", listed["reason"])
        self.assertEqual(self.restored_cart("--until", ends[1]["created_at"]), carts[1])
        second.write_bytes(content)
        third.unlink()
        self.assertIn("segment 3 is missing", self.admin("verify", "--from", self.archive, code=1))
        self.assertFalse(self.back_up(node, "--incremental")["incremental"], "a broken chain gets a new base")

    def test_wrong_directories_are_explained(self):
        node, plain = self.node().start(), self.folder / "plain"
        backup = ["backup", "--data-dir", node.folder / "data", "--to", plain]
        self.admin(*backup)
        files = sorted(plain.rglob("*"))
        for command in ([*backup, "--incremental"], ["backups", "--from", plain]):
            self.assertIn("a single backup, not an archive", self.admin(*command, code=2))
        self.assertEqual(sorted(plain.rglob("*")), files)
        self.assertIn("check the path", self.admin("restore", "--from", "nope/latest", "--data-dir", "new", code=1))
        inside = self.node("inside", BV_BACKUP_URL=self.folder / "inside" / "data" / "archive")
        check = subprocess.run([binary(), "node", "--check"], capture_output=True, text=True, env=inside.environment(), cwd=self.folder)
        self.assertEqual(check.returncode, 2, check.stderr)
        self.assertIn("must be outside the data directory", check.stderr)

    def test_a_node_that_has_lost_its_data_warns_until_it_is_restored(self):
        node = self.node(**CONTINUOUS).start()
        self.add_mug(node, "first")
        cart, (chain, earlier) = self.cart(node), self.wait_until_archived()
        self.add_mug(node, "second")
        self.wait_until_archived()
        node.kill()
        data = node.folder / "data"
        shutil.rmtree(data)
        node.start()
        self.assertIn(f"bv admin restore --from {chain['url']} ", eventually("the log line", lambda: node.log_line(DATA_LOST))["reason"])
        self.assertEqual(warnings_of(node), ["backup_has_more_events"])
        doctor = subprocess.run([binary(), "admin", "doctor", "--data-dir", data], capture_output=True, text=True)
        self.assertRegex(doctor.stdout, r"(?s)backup_has_more_events.*bv admin restore")
        node.kill()

        restored = self.node("restored", **CONTINUOUS)
        self.admin("restore", "--from", chain["url"], "--data-dir", restored.folder / "data", "--until", earlier)
        self.assertEqual(self.cart(restored.start()), cart)
        self.assertLess(self.wait_until_archived()[0]["events"], self.chains()[0]["events"])
        self.wait_until_archived()
        self.assertEqual((warnings_of(restored), restored.log_line(DATA_LOST)), ([], None))

    def test_a_restore_says_that_its_chain_was_deleted_meanwhile(self):
        node = self.node().start()
        chain = Path(self.back_up(node, "--incremental")["folder"])
        for key in ("first", "second"):
            self.add_mug(node, key)
            self.back_up(node, "--incremental")
        node.stop()
        first, pipe = min(chain.glob("segments/*.cut")), self.folder / "pipe"
        os.mkfifo(pipe)
        first.unlink()
        os.link(pipe, first)  # the restore waits here
        with ThreadPoolExecutor() as pool:
            command = pool.submit(self.admin, "restore", "--from", chain, "--data-dir", self.folder / "new", code=1)
            eventually("the restore has begun", lambda: list(self.folder.glob("new*")))
            (chain / "manifest.json").unlink()  # retention deletes the manifest first
            shutil.rmtree(chain)
            with open(pipe, "r+b", buffering=0):
                self.assertRegex(command.result(), "deleted while it was read.*retention.*repeat the command")

    def test_an_unmounted_folder_is_reported_and_not_created_and_the_chain_then_continues(self):
        node = self.node(**CONTINUOUS).start()
        chain, _ = self.wait_until_archived()
        eventually("the base is complete", lambda: not metrics_of(node)["bv_backup_running"])
        self.archive.rename(self.folder / "away")
        self.add_mug(node, "first")
        eventually("the node warns", lambda: "backup_failing" in warnings_of(node) and metrics_of(node)["bv_backup_lag_seconds"] > 0.5)
        self.assertIn("mount its file system", self.back_up(node, "--incremental", code=1))
        self.assertFalse(self.archive.exists())
        (self.folder / "away").rename(self.archive)
        self.assertEqual(self.wait_until_archived()[0]["url"], chain["url"])
        eventually("the warning ends", lambda: not warnings_of(node))

        shutil.rmtree(self.archive.rename(self.folder / "away"))
        self.archive.mkdir()
        self.assertNotEqual(self.wait_until_archived()[0]["url"], chain["url"])
        self.assertEqual(self.restored_cart(), self.cart(node))

    def test_retention_deletes_whole_chains_but_not_the_chain_of_another_cluster(self):
        node = self.node(**CONTINUOUS, BV_BACKUP_KEEP=1).start()
        first, _ = self.wait_until_archived()
        eventually("the base is complete", lambda: not metrics_of(node)["bv_backup_running"])
        self.add_mug(node, "first")
        second = self.back_up(node)["folder"]
        self.assertEqual([str(path) for path in self.archive.iterdir()], [second], first)

        other = self.node("other", **CONTINUOUS, BV_BACKUP_KEEP=1).start()
        for key in ("a", "b", "c"):
            self.add_mug(other, key)
        eventually("the other node has its own chain", lambda: len(self.chains()) == 2 and not metrics_of(other)["bv_backup_running"], TIMEOUT_S)
        others = self.back_up(other)["folder"]
        self.assertEqual([chain["url"] for chain in self.chains()], [second, others])
        node.kill()
        node.start()
        warning = eventually("a warning", lambda: node.log_line("another cluster writes to the backup storage"))
        self.assertEqual(warning["code"], "backup_target_shared")
        self.assertEqual([self.back_up(each, "--incremental")["folder"] for each in (node, other)], [second, others])

    def test_the_first_backup_to_the_empty_url_starts_an_archive(self):
        backup = self.back_up(self.node().start())
        self.assertEqual([chain["url"] for chain in self.chains()], [backup["folder"]])

    def test_a_segment_brings_the_contracts_of_a_later_deployment(self):
        node = self.node().start()
        base = Path(self.back_up(node, "--incremental")["folder"])
        node.stop()
        extended = self.folder / "extended.lua"
        extended.write_text(FIXTURE_LUA.read_text().replace("cleared = {},", 'cleared = {reason = {"text", since = 2}},', 1))
        node.settings["BV_LUA_FILES"] = extended
        self.add_mug(node.start(), "first")
        self.assertTrue(self.back_up(node, "--incremental")["incremental"])
        self.admin("restore", "--from", base, "--data-dir", self.folder / "new")
        contracts = [(folder / "contracts").read_bytes() for folder in (base, self.folder / "new", node.folder / "data")]
        self.assertEqual([each == contracts[2] for each in contracts], [False, True, True])
        self.assertEqual(self.restored_cart(BV_LUA_FILES=extended), self.cart(node))

    @long_only
    def test_a_chain_that_retention_has_overtaken_gets_a_new_base_which_is_continued(self):
        node = self.node(**SHORT).start()
        self.back_up(node, "--incremental")
        self.add_mug(node, "first")
        eventually("the event is dropped", lambda: node.request("GET", "/api/events").status == 404, TIMEOUT_S)
        self.assertFalse(self.back_up(node, "--incremental")["incremental"])
        node.stop()
        node.settings["BV_RETENTION_KEEP"] = ""
        self.add_mug(node.start(), "second")
        self.assertTrue(self.back_up(node, "--incremental")["incremental"])
        self.assertEqual(self.restored_cart(), self.cart(node))

    @long_only
    def test_a_full_folder_is_reported_and_the_chain_then_continues(self):
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4m", "bv-e2e", self.archive], capture_output=True).returncode:
            self.skipTest("mounting a small file system is not permitted here")
        self.addCleanup(subprocess.run, ["umount", "-l", self.archive], capture_output=True)
        node = self.node().start()
        base = self.back_up(node, "--incremental")
        with contextlib.suppress(OSError):
            (self.archive / "ballast").write_bytes(bytes(4 << 20))
        self.add_mug(node, "first")
        self.assertIn("disk_full", self.back_up(node, "--incremental", code=1))
        self.assertEqual(self.admin("verify", "--from", self.archive)["events"], base["events"])
        (self.archive / "ballast").unlink()
        self.assertEqual(self.back_up(node, "--incremental")["folder"], base["folder"])
        self.assertEqual(self.restored_cart(), self.cart(node))

    @long_only
    def test_a_restored_node_starts_a_new_chain(self):
        node = self.node(**CONTINUOUS).start()
        self.add_mug(node, "first")
        before, _ = self.wait_until_archived()
        node.kill()
        shutil.rmtree(node.folder / "data")
        self.admin("restore", "--from", f"{self.url}/latest", "--data-dir", node.folder / "data")
        self.add_mug(node.start(), "second")
        self.assertGreater(self.wait_until_archived()[0]["epoch"], before["epoch"])
        self.assertEqual(self.restored_cart(), self.cart(node))


class s3_archive_test(ArchiveCases, unittest.TestCase):
    def setUp(self):
        self.storage = MockS3()
        self.addCleanup(self.storage.close)
        self.endpoint = self.storage.endpoint
        S3Cases.setUp(self)

    def remove_files(self, pattern):
        for key in self.storage.keys():
            if re.search(pattern, key):
                del self.storage.objects[key]

    def test_a_stop_does_not_wait_for_a_storage_that_hangs_and_warns(self):
        node, released = self.start_with_base(**HOURLY), threading.Event()
        self.addCleanup(released.set)
        self.storage.intercept = lambda method, key: released.wait() and None
        began = time.monotonic()
        self.assertEqual(node.stop(), 0)
        self.assertLess(time.monotonic() - began, 15)
        self.assertEqual(node.log_line(FINAL_CUT_FAILED)["level"], "warning")

    def test_a_download_says_that_retention_has_deleted_its_backup(self):
        node = self.node(BV_BACKUP_KEEP=1).start()
        self.back_up(node)

        def replace_backup(method, key):
            if method == "GET" and key.endswith("/log/CURRENT"):
                self.back_up(node)

        self.storage.intercept = replace_backup
        self.assertRegex(self.admin("verify", "--from", f"{self.url}/latest", code=1), "deleted while it was read.*retention.*repeat the command")

    def test_a_node_that_is_killed_during_an_upload_continues_its_chain(self):
        node = self.node(**CONTINUOUS).start()
        chain, _ = self.wait_until_archived()
        for suffix in (".cut", "/head"):
            reached, released = threading.Event(), threading.Event()
            self.addCleanup(released.set)

            def hang(method, key, suffix=suffix, reached=reached, released=released):
                if method == "PUT" and key.endswith(suffix) and not reached.is_set():
                    reached.set()
                    released.wait()  # it takes effect after the next process has continued the chain

            self.storage.intercept = hang
            self.add_mug(node, suffix[1:])
            self.assertTrue(reached.wait(TIMEOUT_S))
            node.kill()
            self.admin("verify", "--from", chain["url"])
            self.add_mug(node.start(), os.urandom(4).hex())
            self.wait_until_archived()
            released.set()
        self.assertEqual(self.listed(), [chain["url"]])
        self.assertEqual(self.restored_cart(), self.cart(node))

    @long_only
    def test_an_outage_becomes_a_warning_of_lag(self):
        node = self.node(**CONTINUOUS).start()
        self.wait_until_archived()
        self.storage.intercept = lambda method, key: rejection(403, "AccessDenied") if method == "PUT" else None
        eventually("the warning", lambda: "backup_lagging" in warnings_of(node), TIMEOUT_S, 0.5)
        self.storage.intercept = lambda method, key: None
        eventually("the warnings end", lambda: not warnings_of(node))


if __name__ == "__main__":
    unittest.main(verbosity=2)
