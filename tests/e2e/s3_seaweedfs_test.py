"""Backups of real nodes to SeaweedFS. It opens further ports, so the test runs in a network namespace with only a loopback interface."""
import hashlib
import http.client
import json
import os
import shutil
import subprocess
import sys
import time
import unittest
from pathlib import Path

from bv_node import ROOT, eventually, temporary_folder
from chaos_test import why_no_namespaces
from mock_s3 import ACCESS_KEY_ID, BUCKET, SECRET_ACCESS_KEY, authorization
from s3_cases import TIMEOUT_S, S3Cases

WEED = shutil.which("weed") or shutil.which("weed", path=str(ROOT / "build-seaweedfs/bin"))  # tools/install.sh puts it there
IS_ISOLATED = "S3_TEST_IS_ISOLATED" in os.environ
ADDRESS = "127.0.0.1:21413"


def put(path, body=b""):
    """The status, or None if the server does not respond."""
    headers = {"host": ADDRESS, "x-amz-content-sha256": hashlib.sha256(body).hexdigest(),
               "x-amz-date": time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())}
    connection = http.client.HTTPConnection(ADDRESS, timeout=30)
    try:
        connection.request("PUT", path, body, {**headers, "authorization": authorization("PUT", path, {}, headers)})
        return connection.getresponse().status
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()


@unittest.skipUnless(WEED, "SeaweedFS is missing: `tools/test --group conda` fetches it with micromamba")
@unittest.skipUnless(IS_ISOLATED, "SeaweedFS needs a network namespace, which this user or machine cannot create")
class s3_seaweedfs_test(S3Cases, unittest.TestCase):
    endpoint = f"http://{ADDRESS}"

    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(temporary_folder()))
        identity = {"name": "bv", "credentials": [{"accessKey": ACCESS_KEY_ID, "secretKey": SECRET_ACCESS_KEY}],
                    "actions": ["Admin", "Read", "Write", "List"]}
        (folder / "s3.json").write_text(json.dumps({"identities": [identity]}))
        (folder / "data").mkdir()
        with open(folder / "weed.log", "wb") as log:
            server = subprocess.Popen([WEED, "server", "-dir=data", "-ip=127.0.0.1", "-master.telemetry=false", "-master.volumeSizeLimitMB=64",
                                       "-volume.max=50", "-master.port=21410", "-volume.port=21411", "-filer.port=21412", "-s3", "-s3.port=21413",
                                       "-s3.port.iceberg=0", "-s3.config=s3.json"], cwd=folder, stdout=log, stderr=log)
        cls.addClassCleanup(server.wait)
        cls.addClassCleanup(server.kill)

        def is_ready():
            assert server.poll() is None, (folder / "weed.log").read_text(errors="replace")[-3000:]
            return put(f"/{BUCKET}") in (200, 409) and put(f"/{BUCKET}/ready", b"ready") == 200

        eventually("SeaweedFS stores an object", is_ready, TIMEOUT_S)

    def test_a_wrong_key_is_rejected(self):
        self.variables["AWS_SECRET_ACCESS_KEY"] = "wrong"
        self.assertIn("s3_denied", self.admin("backups", code=1))


if __name__ == "__main__":
    if WEED and not IS_ISOLATED and not why_no_namespaces():
        os.environ.update(S3_TEST_IS_ISOLATED="1", PATH=os.environ["PATH"] + ":/usr/sbin:/sbin")
        os.execvp("unshare", ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh", sys.executable, *sys.argv])
    unittest.main(verbosity=2)
