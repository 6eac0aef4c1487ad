"""What backups in S3 must do with any storage. s3_backup_test.py runs it on a mock, and s3_seaweedfs_test.py on SeaweedFS."""
import json
import os
import shutil
import subprocess
import uuid
from datetime import datetime
from pathlib import Path

from bv_node import FIXTURE, Node, binary, eventually, long_only, temporary_folder
from carts import add_item, get_cart
from cluster import Cluster
from metrics_test import metrics_of
from mock_s3 import ACCESS_KEY_ID, BUCKET, SECRET_ACCESS_KEY

# The developer's own storage and credentials must never reach these nodes.
for inherited in [name for name in os.environ if name.startswith(("AWS_", "BV_BACKUP_", "BV_OUTBOUND_", "BV_VAULT_"))]:
    del os.environ[inherited]

TIMEOUT_S = 120
PRODUCTS_MAX = 5000
YEARLY = "0 3 1 1 *"  # only the first backup is due during a test
COMPLETED, FAILED = (f'bv_backup_attempts_total{{outcome="{outcome}"}}' for outcome in ("completed", "failed"))


def lamp(sku):
    return {"sku": sku, "name": "Lamp", "category": "Light", "description": os.urandom(2000).hex(), "price": {"minor": 4000, "currency": "USD"}}


class S3Cases:
    """For a unittest.TestCase that sets `endpoint` before setUp()."""

    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        (self.folder / "tmp").mkdir()
        self.url = f"s3://{BUCKET}/{uuid.uuid4().hex}/prod"
        self.variables = {"BV_BACKUP_URL": self.url, "BV_BACKUP_ENDPOINT": self.endpoint, "BV_BACKUP_PART_MB": "6",
                          "AWS_ACCESS_KEY_ID": ACCESS_KEY_ID, "AWS_SECRET_ACCESS_KEY": SECRET_ACCESS_KEY, "TMPDIR": str(self.folder / "tmp")}

    def node(self, name="node", **settings):
        node = Node(self.folder / name, {**FIXTURE, **self.variables, "BV_CLUSTER_SHARDS": 2, **settings})
        self.addCleanup(node.close)
        return node

    def cluster(self, **settings):
        """Three ready nodes with a cart. They get the backup settings only after that."""
        cluster = Cluster(self.folder, shards=2, settings=FIXTURE)
        self.addCleanup(cluster.close)
        cluster.start()
        self.add_mug(cluster.nodes["a"], "first")
        for node in cluster.nodes.values():
            node.settings.update(self.variables, **settings)
            node.stop()
        for node in cluster.nodes.values():
            node.spawn()
        for node in cluster.nodes.values():
            node.wait_until_ready()
        return cluster

    def admin(self, *arguments, code=0):
        """The JSON result, or the error's text."""
        done = subprocess.run([binary(), "admin", *map(str, arguments), "--json"], capture_output=True, text=True, timeout=TIMEOUT_S,
                              env={**os.environ, **self.variables}, cwd=self.folder)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertNotIn(SECRET_ACCESS_KEY, done.stdout + done.stderr)
        self.notes = done.stderr
        return done.stderr if code else json.loads(done.stdout)

    def upload(self, node, code=0):
        return self.admin("backup", "--data-dir", node.folder / "data", "--to", self.url, code=code)

    def listed(self, state="complete"):
        return [backup["url"] for backup in self.admin("backups")["backups"] if backup["state"] == state]

    def add_mug(self, node, key):
        eventually("a mug is added", lambda: add_item(node, "ann", key).ok)

    def cart(self, node):
        return get_cart(node, "ann").json

    def test_a_lost_node_is_restored_from_the_latest_backup(self):
        node = self.node(BV_BACKUP_SCHEDULE=YEARLY, BV_BACKUP_KEEP=2).start()
        eventually("the first scheduled backup ends",
                   lambda: (metrics := metrics_of(node))[COMPLETED] == 1 and not metrics["bv_backup_running"], TIMEOUT_S)
        self.add_mug(node, "first")
        earlier = self.upload(node)
        self.add_mug(node, "second")
        cart, latest = self.cart(node), self.upload(node)
        self.add_mug(node, "later")
        self.assertEqual(self.listed(), [earlier["folder"], latest["folder"]])
        self.assertEqual(metrics_of(node)["bv_backup_last_size_bytes"], latest["size_bytes"])
        data = node.folder / "data"
        self.assertFalse((data / "backup-upload").exists())
        self.assertEqual(self.admin("verify", "--from", earlier["folder"])["cursor"], earlier["cursor"])
        self.assertIn("data_dir_not_empty", self.admin("restore", "--from", latest["folder"], "--data-dir", data, code=1))

        node.kill()
        node.start()
        eventually("the node finds its last backup", lambda: metrics_of(node)["bv_backup_last_size_bytes"] == latest["size_bytes"])
        self.assertEqual(metrics_of(node)[COMPLETED], 0)

        node.kill()
        shutil.rmtree(data)
        # As in the Helm chart: no config file, a variable that is invalid without it, and a secret that ends with a line break.
        self.variables.update(BV_SERVICES_ERP_URL="https://erp.invalid", AWS_SECRET_ACCESS_KEY=SECRET_ACCESS_KEY + "\n")
        self.assertEqual(self.admin("restore", "--from", f"{self.url}/latest", "--data-dir", data)["events"], latest["events"])
        self.assertEqual(self.notes, f"the latest backup is {latest['folder']}\n")
        self.assertEqual([*node.folder.glob("data.*"), *(self.folder / "tmp").glob("bv-download-*")], [])
        node.start()
        self.assertEqual(self.cart(node), cart)
        eventually("the restored log is backed up at once", lambda: metrics_of(node)[COMPLETED] == 1, TIMEOUT_S)

    def write_large_file(self, node):
        """Creates products until a file of the uncompressed log has three parts. Returns their descriptions by path."""
        log, descriptions = node.folder / "data" / "log", {}
        with node.connect() as connection:
            while max(file.stat().st_size for file in log.iterdir()) < 13_000_000:
                self.assertLess(len(descriptions), PRODUCTS_MAX, "no file of the log grows to three parts")
                product = lamp(f"LARGE-{len(descriptions)}")
                path = f"/api/actors/product/{product['sku']}"
                created = connection.request("POST", path + "/create", product, "admin")
                self.assertTrue(created.ok, created.body)
                descriptions[path] = product["description"]
        return descriptions

    @long_only
    def test_a_file_of_several_parts_is_restored(self):
        node = self.node(BV_STORAGE_FORMAT=1).start()
        descriptions = self.write_large_file(node)
        backup = self.upload(node)
        copy = self.node("copy")
        self.assertEqual(self.admin("restore", "--from", backup["folder"], "--data-dir", copy.folder / "data")["events"], backup["events"])
        copy.start()
        for path in list(descriptions)[::-500]:
            self.assertEqual(copy.request("GET", path).json["description"], descriptions[path])

    @long_only
    def test_one_node_of_a_cluster_uploads_and_another_takes_over_and_the_cluster_is_restored(self):
        nodes = self.cluster(BV_BACKUP_SCHEDULE="every 2 seconds", BV_BACKUP_KEEP=0).nodes
        cart = self.cart(nodes["a"])

        def uploaders(names):
            return [name for name in names if metrics_of(nodes[name])["bv_backup_uploader"]]

        def one_uploader_makes_three_backups(names):
            """False if the leadership moves meanwhile."""
            leaders, before = uploaders(names), {name: metrics_of(nodes[name])[COMPLETED] for name in names}
            if len(leaders) != 1:
                return False
            eventually("three more backups", lambda: uploaders(names) != leaders
                       or metrics_of(nodes[leaders[0]])[COMPLETED] >= before[leaders[0]] + 3, TIMEOUT_S)
            active = [name for name in names if metrics_of(nodes[name])[COMPLETED] > before[name]]
            return leaders[0] if active == leaders == uploaders(names) else False

        first = eventually("one node uploads", lambda: one_uploader_makes_three_backups(list(nodes)), TIMEOUT_S)
        nodes[first].kill()
        others = [name for name in nodes if name != first]
        eventually("another node uploads", lambda: one_uploader_makes_three_backups(others), TIMEOUT_S)

        for name, node in nodes.items():
            if name != first:
                node.kill()
            shutil.rmtree(node.folder / "data")
        periods = [datetime.fromisoformat(backup["created_at"]).timestamp() // 2
                   for backup in self.admin("backups")["backups"] if backup["state"] == "complete"]
        self.assertEqual(periods, sorted(set(periods)), "no period has two backups")
        restored = self.admin("restore", "--from", f"{self.url}/latest", "--data-dir", nodes["b"].folder / "data")
        self.assertTrue(restored["backup"]["consistent_cut"])
        for node in nodes.values():
            node.spawn()
        for node in nodes.values():
            node.wait_until_ready()
        for node in nodes.values():
            self.assertEqual(self.cart(node), cart)
