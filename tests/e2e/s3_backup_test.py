"""Backups of real nodes to a mock S3 server, with rejected credentials, interrupted uploads and damaged objects."""
# covers: protocols/s3/protocol.cpp
import threading
import unittest

from bv_node import eventually, long_only
from metrics_test import metrics_of
from mock_s3 import ACCESS_KEY_ID, SECRET_ACCESS_KEY, MockS3, rejection
from s3_cases import COMPLETED, FAILED, TIMEOUT_S, YEARLY, S3Cases


def warnings_of(node):
    return node.request("GET", "/readyz").json.get("warnings", [])


class s3_backup_test(S3Cases, unittest.TestCase):
    def setUp(self):
        self.storage = MockS3()
        self.addCleanup(self.storage.close)
        self.endpoint = self.storage.endpoint
        super().setUp()

    def hang_at_manifest(self):
        """Returns an event that is set when a node uploads a manifest. The manifest is never stored."""
        reached, released = threading.Event(), threading.Event()
        self.addCleanup(released.set)

        def intercept(method, key):
            if method != "PUT" or not key.endswith("/manifest.json"):
                return None
            reached.set()
            released.wait()
            return rejection(500, "InternalError")

        self.storage.intercept = intercept
        return reached

    def test_a_failed_upload_is_reported_until_a_backup_succeeds(self):
        node = self.node(BV_NODE_SAMPLE_DATA="false").start()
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

    def test_an_interrupted_upload_is_never_complete_and_is_repeated(self):
        node = self.node(BV_NODE_SAMPLE_DATA="false", BV_BACKUP_SCHEDULE=YEARLY)
        for interrupt in (node.stop, node.kill):  # stop() would time out if the node waited for the response
            reached = self.hang_at_manifest()
            node.start()
            self.assertTrue(reached.wait(TIMEOUT_S))
            self.assertIn("already_running", self.upload(node, code=1))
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
        self.variables["AWS_SECRET_ACCESS_KEY"] = "wrong"
        self.assertIn("SignatureDoesNotMatch", self.admin("backups", code=1))
        del self.variables["AWS_SECRET_ACCESS_KEY"]
        self.assertIn("secret_unavailable", self.admin("backups", code=1))

    @long_only
    def test_a_rotated_secret_ends_the_failure_without_a_restart(self):
        secret = self.folder / "secret"
        secret.write_text("expired-secret\n")
        node = self.node(BV_NODE_SAMPLE_DATA="false", BV_BACKUP_SCHEDULE=YEARLY, KEY_ID=ACCESS_KEY_ID,
                         BV_BACKUP_ACCESS_KEY_ID="env:KEY_ID", BV_BACKUP_SECRET_ACCESS_KEY=f"file:{secret}").start()
        eventually("the node warns", lambda: "backup_failing" in warnings_of(node))
        secret.write_text(SECRET_ACCESS_KEY + "\n")
        eventually("the backup is made", self.listed, TIMEOUT_S)
        self.assertNotIn("backup_failing", warnings_of(node))
        for value in ("expired-secret", SECRET_ACCESS_KEY):
            self.assertNotIn(value, node.log)


if __name__ == "__main__":
    unittest.main(verbosity=2)
