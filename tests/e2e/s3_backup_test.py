"""Backups of real nodes to a mock S3 server, with rejected credentials, interrupted uploads and damaged objects."""
# covers: protocols/s3/protocol.cpp protocols/s3/prune_log.cpp
import os
import shutil
import signal
import socket
import subprocess
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from bv_node import binary, eventually, long_only
from metrics_test import metrics_of
from mock_s3 import ACCESS_KEY_ID, SECRET_ACCESS_KEY, MockS3, rejection
from s3_cases import COMPLETED, FAILED, TIMEOUT_S, YEARLY, S3Cases, lamp


def warnings_of(node):
    return node.request("GET", "/readyz").json.get("warnings", [])


class s3_backup_test(S3Cases, unittest.TestCase):
    def setUp(self):
        self.storage = MockS3()
        self.addCleanup(self.storage.close)
        self.endpoint = self.storage.endpoint
        super().setUp()

    def hang_at(self, file, wanted_method="PUT"):
        """The next transfer of that file hangs, and then fails temporarily. Returns the events of its start and its end."""
        reached, released = threading.Event(), threading.Event()
        self.addCleanup(released.set)

        def intercept(method, key):
            if method != wanted_method or not key.endswith(file) or reached.is_set():
                return None
            reached.set()
            released.wait()
            return rejection(500, "InternalError")

        self.storage.intercept = intercept
        return reached, released

    def test_a_failed_upload_is_reported_until_a_backup_succeeds(self):
        node = self.node().start()
        self.assertIn("only to its [backup] url", self.admin("backup", "--data-dir", node.folder / "data", "--to", "s3://other", code=2))
        self.storage.intercept = lambda method, key: rejection(403, "AccessDenied") if method == "PUT" and "/log/" not in key else None
        self.assertIn("s3_denied", self.upload(node, code=1))
        line = eventually("the failure is logged", lambda: node.log_line("the backup failed"))
        self.assertEqual((line["level"], line["code"]), ("warning", "s3_denied"))
        self.assertIn("backup_failing", warnings_of(node))
        self.assertEqual([metrics_of(node)[name] for name in ("bv_backup_failing", FAILED, COMPLETED)], [1, 1, 0])
        self.assertEqual(self.listed(), [])

        self.storage.intercept = lambda method, key: None
        backup = self.upload(node)
        self.assertNotIn("backup_failing", warnings_of(node))
        self.assertEqual(metrics_of(node)["bv_backup_failing"], 0)

        name = backup["folder"].rpartition("/")[2]
        key = max((key for key in self.storage.keys() if f"{name}/log/" in key), key=lambda key: len(self.storage.objects[key]))
        self.storage.objects[key] = self.storage.objects[key][::-1]
        self.assertIn("backup_damaged", self.admin("restore", "--from", backup["folder"], "--data-dir", self.folder / "restored", code=1))
        self.assertEqual(list(self.folder.glob("restored*")), [])

    @long_only
    def test_the_doctor_counts_only_complete_uploads_and_finds_them_after_a_restart(self):
        node = self.node().start()

        def doctor():
            return subprocess.run([binary(), "admin", "doctor", "--data-dir", node.folder / "data"], capture_output=True, text=True).stdout

        self.storage.intercept = lambda method, key: rejection(403, "AccessDenied") if method == "PUT" else None
        self.upload(node, code=1)
        self.assertRegex(doctor(), r"(?s)backup_failing.*no_recent_backup")
        self.storage.intercept = lambda method, key: None
        self.upload(node)
        node.kill()
        node.start()
        eventually("the backup is known", lambda: "  backup: the newest backup is from" in doctor())

    def test_an_interrupted_upload_is_never_complete_and_is_repeated(self):
        node = self.node(BV_BACKUP_SCHEDULE=YEARLY)
        for interrupt in (node.stop, node.kill):  # stop() would time out if the node waited for the response
            reached, _ = self.hang_at("/manifest.json")
            node.start()
            self.assertTrue(reached.wait(TIMEOUT_S))
            self.assertIn("already_running", self.upload(node, code=1))
            self.assertTrue(node.request("POST", f"/api/actors/product/{node.starts}/create", lamp(f"LAMP-{node.starts}"), "admin").ok)
            self.assertFalse(interrupt())
        self.assertEqual((self.listed(), len(self.listed("incomplete"))), ([], 2))
        for url in (f"{self.url}/latest", self.listed("incomplete")[0]):
            self.assertIn("not_a_backup", self.admin("verify", "--from", url, code=1))

        self.storage.intercept = lambda method, key: None
        node.start()
        eventually("the backup is repeated", self.listed, TIMEOUT_S)
        self.admin("verify", "--from", f"{self.url}/latest")

    def test_the_commands_explain_bad_input(self):
        self.assertIn("/latest", self.admin("verify", "--from", self.url, code=2))
        self.assertIn("NoSuchBucket", self.admin("backups", "--from", "s3://other", code=1))
        self.assertIn("--from", self.admin("backups", "--from", f"s3://{ACCESS_KEY_ID}:{SECRET_ACCESS_KEY}@shop", code=2))
        self.variables["BV_BACKUP_SECRET_ACCESS_KEY"] = SECRET_ACCESS_KEY
        self.assertIn("location, not its value", self.admin("backups", code=2))
        del self.variables["BV_BACKUP_SECRET_ACCESS_KEY"]
        self.variables["AWS_SECRET_ACCESS_KEY"] = "wrong"
        self.assertIn("SignatureDoesNotMatch", self.admin("backups", code=1))
        self.variables["AWS_SECRET_ACCESS_KEY"] = '"quoted"'
        self.assertIn("is in quotes", self.admin("backups", code=1))
        self.variables["AWS_SECRET_ACCESS_KEY"] = f" {SECRET_ACCESS_KEY}\r\n"
        self.variables["AWS_ENDPOINT_URL"] = self.variables.pop("BV_BACKUP_ENDPOINT") + "\n"
        self.assertEqual(self.listed(), [])
        del self.variables["AWS_SECRET_ACCESS_KEY"]
        self.assertIn("secret_unavailable", self.admin("backups", code=1))
        check = subprocess.run([binary(), "node", "--check"], capture_output=True, text=True, env=self.node().environment(), cwd=self.folder)
        self.assertIn("warning: backups will fail", check.stderr)

    def spawn_admin(self, *arguments):
        # A background job of a shell ignores SIGINT, and its children inherit that.
        previous = signal.signal(signal.SIGINT, signal.default_int_handler)
        command = self.enterContext(subprocess.Popen([binary(), "admin", *arguments], env={**os.environ, **self.variables},
                                                     stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
        signal.signal(signal.SIGINT, previous)
        self.addCleanup(command.kill)
        return command

    def spawn_until_retry(self, *arguments):
        command = self.spawn_admin(*arguments)
        self.assertIn("503: SlowDown", next((line for line in command.stderr if line.startswith("retrying in ")), "no retry"))
        return command

    def fail_at(self, file, response):
        """All requests for that file get the response. Returns the list of keys that are served."""
        served = []
        self.storage.intercept = lambda method, key: response if key.endswith(file) else served.append(key)
        return served

    def test_an_interrupted_download_is_kept_and_resumed(self):
        backup = self.upload(self.node().start())
        for arguments, pattern, interrupt in ((["restore", "--data-dir", self.folder / "restored"], "restored.*", signal.SIGTERM),
                                              (["verify"], "tmp/bv-download-*", signal.SIGINT)):
            arguments += ["--from", f"{self.url}/latest"]
            served = self.fail_at("/contracts", rejection(503, "SlowDown"))
            command = self.spawn_until_retry(*arguments)
            command.send_signal(interrupt)
            self.assertEqual(command.wait(TIMEOUT_S), -interrupt)
            self.assertIn(f"the download stays in {next(self.folder.glob(pattern))}", command.stderr.read())
            self.assertTrue([key for key in served if "/log/" in key])

            self.fail_at("/contracts", rejection(403, "ExpiredToken"))
            self.assertRegex(self.admin(*arguments, code=1), r"(?s)the download stays in.*ExpiredToken")

            served = self.fail_at("/none", None)
            self.assertEqual(self.admin(*arguments)["cursor"], backup["cursor"])
            self.assertEqual([key for key in served if "/log/" in key], [])
            self.assertEqual(list(self.folder.glob(pattern)), [])

    def test_a_backup_shows_its_retries_and_ends_with_its_command(self):
        node = self.node().start()
        self.fail_at("/contracts", rejection(503, "SlowDown"))
        command = self.spawn_until_retry("backup", "--data-dir", node.folder / "data", "--to", self.url)
        command.send_signal(signal.SIGINT)
        eventually("the upload ends", lambda: node.log_line("the backup was cancelled"))
        self.assertEqual(node.log_line("retrying a request to the backup storage")["code"], "s3_failed")

    def test_an_archived_backup_stops_neither_the_list_nor_retention(self):
        node = self.node(BV_BACKUP_KEEP=2).start()
        archived = self.upload(node)["folder"]
        self.fail_at(f"{archived.rpartition('/')[2]}/manifest.json", rejection(403, "InvalidObjectState"))
        self.assertIn("InvalidObjectState", self.admin("verify", "--from", f"{self.url}/latest", code=1))
        later = [self.upload(node) for _ in range(4)]
        self.assertNotIn("retention_error", later[-1])
        self.assertEqual((self.listed("unavailable"), self.listed()), ([archived], [backup["folder"] for backup in later[2:]]))
        self.assertIn("InvalidObjectState", self.admin("backups")["backups"][0]["reason"])

    @long_only
    def test_transfers_outlast_an_outage_of_four_seconds_unless_the_retry_time_is_shorter(self):
        def start_outage_at(file):
            started = {}

            def intercept(method, key):
                is_down = key.endswith(file) and time.monotonic() - started.setdefault("at", time.monotonic()) < 4
                return rejection(503, "SlowDown") if is_down else None
            self.storage.intercept = intercept

        start_outage_at("/log/CURRENT")
        backup = self.upload(self.node().start())
        start_outage_at("/log/CURRENT")
        self.assertEqual(self.admin("restore", "--from", backup["folder"], "--data-dir", self.folder / "restored")["events"], backup["events"])
        self.fail_at("/log/CURRENT", rejection(503, "SlowDown"))
        self.variables["BV_BACKUP_RETRY_MS"] = "0"
        self.assertEqual(self.admin("verify", "--from", backup["folder"], code=1).count("retrying in"), 4)

    @long_only
    def test_a_wrong_endpoint_fails_after_five_attempts(self):
        with socket.socket() as not_listening:
            not_listening.bind(("127.0.0.1", 0))
            self.variables["BV_BACKUP_ENDPOINT"] = f"http://127.0.0.1:{not_listening.getsockname()[1]}"
            self.assertEqual(self.admin("backups", code=1).count("retrying in"), 4)

    @long_only
    def test_a_completion_without_a_result_does_not_fail_the_backup(self):
        node = self.node(BV_STORAGE_FORMAT=1).start()
        self.write_large_file(node)
        for replacement in (None, (200, " \n "), rejection(200, "ServiceUnavailable")):
            with self.subTest(replacement):
                completions = []
                self.storage.alter_completion = lambda response: completions.append(response) or replacement
                self.admin("verify", "--from", self.upload(node)["folder"])
                self.assertTrue(completions)

    @long_only
    def test_a_storage_that_never_responds_is_reported_within_minutes(self):
        released = threading.Event()
        self.addCleanup(released.set)
        self.storage.intercept = lambda method, key: released.wait() and None
        node = self.node().start()
        eventually("the warning", lambda: "backup_failing" in warnings_of(node), 2 * TIMEOUT_S)

    @long_only
    def test_a_node_stops_while_a_requested_upload_hangs(self):
        node = self.node().start()
        reached, _ = self.hang_at("/log/CURRENT")
        with ThreadPoolExecutor() as pool:
            command = pool.submit(self.upload, node, code=1)
            self.assertTrue(reached.wait(TIMEOUT_S))
            self.assertEqual(node.stop(), 0)
            command.result()
        self.assertFalse((node.folder / "data" / "backup-upload").exists())

    @long_only
    def test_the_backups_of_a_node_that_lost_its_data_do_not_replace_or_hide_the_earlier_one(self):
        node = self.node(BV_BACKUP_KEEP=1).start()
        for number in range(20):
            self.add_mug(node, f"mug-{number}")
        needed = self.upload(node)["folder"]
        node.kill()
        shutil.rmtree(node.folder / "data")
        self.upload(node.start())
        empty = self.upload(node)["folder"]
        self.assertEqual(self.listed(), [needed, empty])
        self.admin("verify", "--from", f"{self.url}/latest")
        self.assertIn(f"warning: {needed} has more events", self.notes)

    def test_a_node_and_a_cluster_with_one_prefix_delete_only_their_own_backups(self):
        single, members = self.node(BV_BACKUP_KEEP=1).start(), self.cluster(BV_BACKUP_KEEP=1).nodes
        of_single = self.upload(single)["folder"]
        self.upload(members["a"])
        of_cluster = self.upload(members["b"])["folder"]
        self.assertEqual(self.listed(), [of_single, of_cluster])
        warning = eventually("a warning", lambda: members["b"].log_line("retention keeps the backups of another log"))
        self.assertEqual(warning["code"], "backup_target_shared")
        for number in range(20):
            self.add_mug(single, f"mug-{number}")
        newest = self.upload(single)
        self.assertGreater(newest["events"], self.admin("verify", "--from", of_cluster)["events"])
        self.assertEqual(self.listed(), [of_cluster, newest["folder"]])

    def test_the_backup_of_another_node_does_not_replace_a_scheduled_one(self):
        other = self.node("other").start()
        reached, released = self.hang_at("/log/CURRENT")
        node = self.node(BV_BACKUP_SCHEDULE=YEARLY).start()
        self.assertTrue(reached.wait(TIMEOUT_S))
        self.upload(other)
        released.set()
        eventually("the upload ends", lambda: not metrics_of(node)["bv_backup_running"], TIMEOUT_S)
        self.assertEqual((metrics_of(node)[COMPLETED], len(self.listed())), (1, 2))
        later = self.node("later", BV_BACKUP_SCHEDULE=YEARLY).start()
        eventually("a node that starts later makes its own", lambda: metrics_of(later)[COMPLETED] == 1, TIMEOUT_S)

    def test_a_node_that_lost_its_data_takes_the_lost_backup_as_its_scheduled_one(self):
        node = self.node().start()
        for number in range(20):
            self.add_mug(node, f"mug-{number}")
        needed = self.upload(node)
        node.kill()
        shutil.rmtree(node.folder / "data")
        node.settings["BV_BACKUP_SCHEDULE"] = YEARLY
        node.start()
        eventually("the node knows a backup", lambda: metrics_of(node)["bv_backup_last_size_bytes"], TIMEOUT_S)
        self.assertIn("backup_has_more_events", warnings_of(node))
        self.assertEqual(self.listed(), [needed["folder"]])

    @long_only
    def test_a_node_that_lost_the_leadership_discards_its_upload_if_the_new_leader_was_faster(self):
        reached, released = self.hang_at("/log/CURRENT")
        self.storage.intercept, hang = (lambda method, key: rejection(403, "AccessDenied")), self.storage.intercept
        nodes = self.cluster(BV_BACKUP_SCHEDULE=YEARLY).nodes
        self.storage.intercept = hang
        self.assertTrue(reached.wait(TIMEOUT_S))
        slow, other, _ = sorted(nodes, key=lambda name: -metrics_of(nodes[name])["bv_backup_running"])
        self.admin("transfer", 0, other, "--data-dir", nodes[other].folder / "data")
        backups = eventually("the new leader makes the backup", self.listed, TIMEOUT_S)
        released.set()
        line = eventually("the first upload ends", lambda: nodes[slow].log_line("the backup was cancelled"), TIMEOUT_S)
        self.assertIn("another node has made this backup", line["reason"])
        self.assertEqual((self.listed(), self.listed("incomplete")), (backups, []))
        self.assertEqual(metrics_of(nodes[slow])[FAILED], 0)

    @long_only
    def test_a_rotated_secret_ends_the_failure_without_a_restart(self):
        secret = self.folder / "secret"
        secret.write_text("expired-secret\n")
        node = self.node(BV_BACKUP_SCHEDULE=YEARLY, KEY_ID=ACCESS_KEY_ID,
                         BV_BACKUP_ACCESS_KEY_ID="env:KEY_ID", BV_BACKUP_SECRET_ACCESS_KEY=f"file:{secret}").start()
        eventually("the node warns", lambda: "backup_failing" in warnings_of(node))
        secret.write_text(SECRET_ACCESS_KEY + "\n")
        eventually("the backup is made", self.listed, TIMEOUT_S)
        self.assertNotIn("backup_failing", warnings_of(node))
        for value in ("expired-secret", SECRET_ACCESS_KEY):
            self.assertNotIn(value, node.log)


if __name__ == "__main__":
    unittest.main(verbosity=2)
