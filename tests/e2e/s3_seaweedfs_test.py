"""Backups of real nodes to SeaweedFS. It opens further ports, so the test runs in a network namespace with only a loopback interface.

The test also has a mount namespace, for its own /etc/hosts and a small disk.
"""
import hashlib
import http.client
import json
import os
import re
import shutil
import subprocess
import sys
import time
import unittest
from contextlib import ExitStack
from pathlib import Path
from urllib.parse import urlencode

from archive_test import ArchiveCases
from bv_node import ROOT, eventually, temporary_folder
from chaos_test import why_no_namespaces
from cluster import admin
from mock_s3 import ACCESS_KEY_ID, BUCKET, SECRET_ACCESS_KEY, authorization
from s3_cases import TIMEOUT_S, S3Cases

WEED = shutil.which("weed") or shutil.which("weed", path=str(ROOT / "build-seaweedfs/bin"))  # tools/install.sh puts it there
IS_ISOLATED = "S3_TEST_IS_ISOLATED" in os.environ
# SeaweedFS names sockets in /tmp after its ports, so runs in different namespaces need different ones. gRPC uses each port + 10000.
MASTER_PORT, VOLUME_PORT, FILER_PORT, S3_PORT, TLS_PORT = (11000 + os.getpid() % 1800 * 5 + i for i in range(5))
ADDRESS, DOMAIN = f"127.0.0.1:{S3_PORT}", "s3.test"


def send(method, path, body=b"", **query):
    """The status and the body. The status is None if the server does not respond."""
    headers = {"host": ADDRESS, "x-amz-content-sha256": hashlib.sha256(body).hexdigest(),
               "x-amz-date": time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())}
    connection = http.client.HTTPConnection(ADDRESS, timeout=30)
    try:
        connection.request(method, f"{path}?{urlencode(query)}".rstrip("?"), body,
                           {**headers, "authorization": authorization(method, path, query, headers)})
        response = connection.getresponse()
        return response.status, response.read()
    except (OSError, http.client.HTTPException):
        return None, b""
    finally:
        connection.close()


def put(path, body=b""):
    return send("PUT", path, body)[0]


@unittest.skipUnless(WEED, "SeaweedFS is missing: `tools/test --group conda` fetches it with micromamba")
@unittest.skipUnless(IS_ISOLATED, "SeaweedFS needs a network namespace, which this user or machine cannot create")
class s3_seaweedfs_test(S3Cases, ArchiveCases, unittest.TestCase):
    endpoint = f"http://{ADDRESS}"

    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(temporary_folder()))
        identity = {"name": "bv", "credentials": [{"accessKey": ACCESS_KEY_ID, "secretKey": SECRET_ACCESS_KEY}],
                    "actions": ["Admin", "Read", "Write", "List"]}
        (folder / "s3.json").write_text(json.dumps({"identities": [identity]}))
        (folder / "data").mkdir()
        (folder / "hosts").write_text(f"127.0.0.1 localhost {DOMAIN} {BUCKET}.{DOMAIN}\n")
        subprocess.run(["mount", "--bind", folder / "hosts", "/etc/hosts"], check=True)
        cls.authority = folder / "ca" / "ca.crt"
        admin("ca", "init", "--folder", folder / "ca")
        admin("ca", "issue", "--ca", folder / "ca", "--node", "s3", "--host", f"{BUCKET}.{DOMAIN}", "--out", folder)
        flags = ["-dir=data", "-ip=127.0.0.1", "-master.telemetry=false", "-master.volumeSizeLimitMB=64", "-volume.max=50", "-volume.minFreeSpace=0",
                 f"-master.port={MASTER_PORT}", f"-volume.port={VOLUME_PORT}", f"-filer.port={FILER_PORT}", "-filer.localSocket=filer.sock",
                 "-s3", f"-s3.port={S3_PORT}", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock", "-s3.config=s3.json",
                 f"-s3.port.https={TLS_PORT}", "-s3.cert.file=s3.crt", "-s3.key.file=s3.key", f"-s3.domainName={DOMAIN}"]
        with open(folder / "weed.log", "wb") as log:
            server = subprocess.Popen([WEED, "server", *flags], cwd=folder, stdout=log, stderr=log)
        for role, port in (("master", MASTER_PORT), ("volume", VOLUME_PORT), ("filer", FILER_PORT), ("s3", S3_PORT)):
            cls.addClassCleanup(Path(f"/tmp/seaweedfs-{role}-grpc-{port + 10000}.sock").unlink, missing_ok=True)
        cls.addClassCleanup(server.wait)
        cls.addClassCleanup(server.kill)

        def is_ready():
            assert server.poll() is None, (folder / "weed.log").read_text(errors="replace")[-3000:]
            return put(f"/{BUCKET}") in (200, 409) and put(f"/{BUCKET}/ready", b"ready") == 200

        eventually("SeaweedFS stores an object", is_ready, TIMEOUT_S)

    def remove_files(self, pattern):
        _, listing = send("GET", f"/{BUCKET}", prefix=self.url.removeprefix(f"s3://{BUCKET}/"))
        for key in re.findall(r"<Key>(.*?)</Key>", listing.decode()):
            if re.search(pattern, key):
                self.assertEqual(send("DELETE", f"/{BUCKET}/{key}")[0], 204)

    def test_a_wrong_key_and_a_missing_bucket_are_reported(self):
        self.assertIn("NoSuchBucket", self.admin("backups", "--from", "s3://other", code=1))
        node = self.node(BV_NODE_SAMPLE_DATA="false", AWS_SECRET_ACCESS_KEY="wrong").start()
        self.assertRegex(self.upload(node, code=1), "s3_denied.*SignatureDoesNotMatch")

    def test_tls_with_the_bucket_in_the_host_name(self):
        self.variables.update(BV_BACKUP_ENDPOINT=f"https://{DOMAIN}:{TLS_PORT}", BV_BACKUP_ADDRESSING="virtual")
        self.assertIn("TLS failed", self.admin("backups", code=1))
        self.variables["BV_BACKUP_AUTHORITY"] = str(self.authority)
        backup = self.upload(self.node().start())
        self.assertEqual(self.admin("verify", "--from", f"{self.url}/latest")["cursor"], backup["cursor"])
        self.variables["BV_BACKUP_ADDRESSING"] = "path"
        self.assertIn("hostname mismatch", self.admin("backups", code=1))

    def test_a_full_disk_or_a_changed_object_fails_the_restore_and_leaves_nothing(self):
        backup = self.upload(self.node().start())
        disk = self.folder / "disk"
        disk.mkdir()
        restore = ("restore", "--from", backup["folder"], "--data-dir", disk / "data")
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={backup['size_bytes'] // 2}", "bv-e2e", disk], check=True)
        with ExitStack() as mounted:
            mounted.callback(subprocess.run, ["umount", disk], check=True)
            self.assertIn("disk_full", self.admin(*restore, code=1))
            self.assertEqual(list(disk.iterdir()), [])
        for content in (b"short", b"as long as or longer than the original"):
            self.assertEqual(put(backup["folder"].removeprefix("s3:/") + "/log/CURRENT", content), 200)
            self.assertRegex(self.admin(*restore, code=1), "backup_damaged.*log/CURRENT")
            self.assertEqual(list(disk.iterdir()), [])


if __name__ == "__main__":
    if WEED and not IS_ISOLATED and not why_no_namespaces():
        os.environ.update(S3_TEST_IS_ISOLATED="1", PATH=os.environ["PATH"] + ":/usr/sbin:/sbin")
        os.execvp("unshare", ["unshare", "--net", "--mount", "sh", "-c", 'ip link set lo up && exec "$@"', "sh", sys.executable, *sys.argv])
    unittest.main(verbosity=2)
