"""Backups of a cluster whose shards are on their replicas only, and restores onto other numbers of nodes."""
# covers: runtime/mirror/replica_calls.cpp
import json
import os
import secrets
import shutil
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from datetime import datetime, timedelta, timezone
from functools import partial
from pathlib import Path
from unittest import mock

from archive_rounds import Transfers, wait_until_archived
from backup_cut_rounds import SETTINGS, SHARDS, check_transfers, fund_wallets
from backup_test import admin, all_events, said
from bv_node import Node, eventually, long_only, temporary_folder
from cluster import Cluster
from metrics_test import metrics_of
from mock_s3 import ACCESS_KEY_ID, BUCKET, SECRET_ACCESS_KEY, MockS3
from s3_cases import lamp
from shop import UNDECIDED, Client

TIMEOUT_S = 120


def data_of(node):
    return node.folder / "data"


def as_time(moment):
    return datetime.fromtimestamp(moment, timezone.utc).isoformat()


class partial_backup_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))
        self.transfers = Transfers()

    def cluster(self, name, size, copies="replicas", **settings):
        cluster = Cluster(self.folder / name, shards=SHARDS, names="abcdefg"[:size], replicas=3, copies=copies,
                          settings=SETTINGS | settings)
        self.addCleanup(cluster.close)
        return cluster

    def start(self, cluster):
        for node in cluster.nodes.values():
            node.spawn()
        for node in cluster.nodes.values():
            node.wait_until_ready()
        if cluster.copies == "replicas":
            cluster.wait_until_placed()
        return list(cluster.nodes.values())

    def source(self, **settings):
        cluster = self.cluster("source", 5, **settings)
        nodes = self.start(cluster)
        self.assertTrue(all(len(shard["holders"]) == 3 for shard in cluster.report()["shards"]))
        fund_wallets(nodes[0])
        return cluster, nodes

    def wait_for_transfers(self, count=40):
        goal = self.transfers.count() + count
        eventually("more transfers", lambda: self.transfers.count() >= goal, TIMEOUT_S)

    def restore_parts(self, cluster, backup, *options):
        """In reverse, because the parts need not follow the names."""
        nodes = list(cluster.nodes.values())
        return [said("restore", "--from", backup, "--data-dir", data_of(node), "--part", f"{number}/{len(nodes)}", *options)
                for number, node in enumerate(reversed(nodes), 1)]

    @contextmanager
    def restored_node(self, backup, *options):
        with temporary_folder() as folder, closing(Node(folder, SETTINGS)) as node:
            said("restore", "--from", backup, "--data-dir", data_of(node), *options)
            yield node.start()

    def add_lamps(self, node):
        """About 16 MB of batches, which compress to half of that."""
        def create(body):
            response = connection.request("POST", f"/api/actors/product/{body['sku']}/create", body, "admin", key=body["sku"])
            self.assertTrue(response.ok or response.status in UNDECIDED, response.body)  # a leader can change
            return response.ok

        with node.connect() as connection:
            for number in range(4000):
                eventually("a product is created", partial(create, lamp(f"LAMP-{number}")))

    def check_cut(self, backup):
        """No shard has a batch that is stamped after the cut."""
        manifest = json.loads((backup / "manifest.json").read_text())
        newest_ns = max(int(shard["stamp"]) for shard in manifest["chain"]["shards"])
        cut = datetime.fromisoformat(manifest["cut"]["time"])
        self.assertLessEqual(newest_ns // 1000, (cut - datetime.fromtimestamp(0, timezone.utc)) // timedelta(microseconds=1))

    def back_up_under_load(self, nodes, backup):
        """Returns the number of transfers, and a time, from before the backup."""
        with self.transfers.running(nodes):
            self.wait_for_transfers()
            moment = time.time()
            self.wait_for_transfers()
            acknowledged = self.transfers.count()
            made = said("--data-dir", data_of(nodes[3]), "backup", "--to", backup)
            for node in nodes:
                with temporary_folder() as folder:
                    said("--data-dir", data_of(node), "backup", "--to", folder)
                    self.check_cut(Path(folder))
        self.assertTrue(made["consistent_cut"])
        self.assertEqual(said("verify", "--from", backup)["events"], made["events"])
        return acknowledged, moment

    def test_a_backup_of_five_nodes_is_restored_onto_three_and_in_parts_onto_seven(self):
        source, nodes = self.source()
        backup = self.folder / "backup"
        acknowledged, moment = self.back_up_under_load(nodes, backup)
        source.close()

        with closing(self.cluster("three", 3, copies=None)) as three:
            said("restore", "--from", backup, "--data-dir", data_of(three.nodes["b"]))
            check_transfers(self.start(three)[0], acknowledged)

        seven = self.cluster("seven", 7)
        self.restore_parts(seven, backup, "--until", as_time(moment))
        nodes = self.start(seven)
        self.transfers.check(nodes[2], moment)
        check_transfers(nodes[5])
        serving = threading.Event()
        serving.set()
        with Client(nodes[0], serving) as client:
            ids = [event["eventId"].split("-") for event in all_events(client)[0]]
        self.assertEqual(len({parts[2] for parts in ids if len(parts) == 3}), 1, "all shards have one new epoch")

    @long_only
    def test_one_node_restores_everything_for_a_partial_cluster_which_is_backed_up_again(self):
        source, nodes = self.source()
        acknowledged, _ = self.back_up_under_load(nodes, self.folder / "first")
        source.close()
        seven = self.cluster("seven", 7)
        said("restore", "--from", self.folder / "first", "--data-dir", data_of(seven.nodes["d"]))
        nodes = self.start(seven)
        check_transfers(nodes[0], acknowledged)
        nodes[3].kill()
        seven.revive("d")
        said("--data-dir", data_of(nodes[3]), "backup", "--to", self.folder / "second")
        seven.close()
        with self.restored_node(self.folder / "second") as node:
            check_transfers(node, acknowledged)

    @long_only
    def test_a_continuous_backup_outlasts_its_uploader_and_is_restored_to_a_time(self):
        archive = self.folder / "archive"
        archive.mkdir()
        source, nodes = self.source(BV_BACKUP_URL=archive, BV_BACKUP_CONTINUOUS="true", BV_BACKUP_INTERVAL_MS=300)
        wait_until_archived(archive)
        uploader = eventually("a node uploads", lambda: next((node for node in nodes if metrics_of(node)["bv_backup_uploader"]), None))
        nodes.remove(uploader)
        moments = []
        with self.transfers.running(nodes):
            for kills in (False, True):
                if kills:
                    uploader.kill()
                self.wait_for_transfers()
                moments.append(time.time())
                self.wait_for_transfers()
        wait_until_archived(archive)
        self.assertTrue(said("--data-dir", data_of(nodes[-1]), "backup", "--to", archive, "--incremental")["incremental"])
        source.close()
        self.assertEqual(len([backup for backup in said("backups", "--from", archive)["backups"] if backup["segments"]]), 1)

        with self.restored_node(archive / "latest", "--until", as_time(moments[0])) as node:
            self.transfers.check(node, moments[0])
            check_transfers(node)
        work = self.folder / "work"
        work.mkdir()
        four = self.cluster("four", 4)
        self.restore_parts(four, archive / "latest", "--until", as_time(moments[1]), "--work-dir", work)
        self.assertEqual(list(work.iterdir()), [])
        nodes = self.start(four)
        self.transfers.check(nodes[0], moments[1])
        check_transfers(nodes[3])

    @long_only
    def test_an_upload_to_s3_stages_only_a_part_of_the_backup(self):
        storage = MockS3()
        self.addCleanup(storage.close)
        url = f"s3://{BUCKET}/prod"
        variables = {"BV_BACKUP_URL": url, "BV_BACKUP_ENDPOINT": storage.endpoint,
                     "AWS_ACCESS_KEY_ID": ACCESS_KEY_ID, "AWS_SECRET_ACCESS_KEY": SECRET_ACCESS_KEY}
        self.enterContext(mock.patch.dict(os.environ, variables))
        source, nodes = self.source(**variables)
        self.add_lamps(nodes[0])
        staging, staged = data_of(nodes[1]) / "backup-upload", []
        storage.intercept = lambda method, key: staged.append(sum(file.stat().st_size for file in staging.glob("**/*.blob")))
        made = said("--data-dir", data_of(nodes[1]), "backup", "--to", url)
        storage.intercept = lambda method, key: None
        self.assertGreater(made["size_bytes"], 8_000_000)
        self.assertLess(max(staged), made["size_bytes"] / 2)
        self.assertFalse(staging.exists())
        source.close()
        with self.restored_node(made["folder"], "--work-dir", self.folder) as node:
            check_transfers(node)
            self.assertTrue(node.request("GET", "/api/actors/product/LAMP-3999", user="admin").ok)

    @long_only
    def test_a_backup_continues_while_shards_move_and_a_replica_is_lost(self):
        source, nodes = self.source()
        self.add_lamps(nodes[0])
        backup = self.folder / "backup"
        with ThreadPoolExecutor(1) as pool:
            made = pool.submit(said, "--data-dir", data_of(nodes[0]), "backup", "--to", backup, "--rate-mb", 1)
            eventually("the backup has begun", (backup / "work").exists)
            known = len(nodes[0].log)
            admin("--data-dir", data_of(nodes[1]), "drain", "a", "--no-wait")
            eventually("the node that makes the backup gives a shard up", lambda: "has removed its copy" in nodes[0].log[known:], TIMEOUT_S)
            nodes[2].kill()
            self.assertTrue(made.result()["consistent_cut"])
        source.close()
        with self.restored_node(backup) as node:
            check_transfers(node)
            for number in range(0, 4000, 97):
                self.assertTrue(node.request("GET", f"/api/actors/product/LAMP-{number}", user="admin").ok)

    @long_only
    def test_a_backup_fails_without_a_shard_and_needs_no_quorum_as_it_is(self):
        source, nodes = self.source()
        holders = next(shard["holders"] for shard in source.report()["shards"] if "a" not in shard["holders"])
        for name in holders[:2]:
            source.nodes[name].kill()
        said("--data-dir", data_of(nodes[0]), "backup", "--to", self.folder / "salvage", "--as-is")
        source.nodes[holders[2]].kill()
        refused = admin("--data-dir", data_of(nodes[0]), "backup", "--to", self.folder / "none", "--as-is", code=1).stderr
        self.assertIn("shard_unavailable", refused)
        self.assertFalse((self.folder / "none").exists())
        source.close()
        with self.restored_node(self.folder / "salvage") as node:
            check_transfers(node)

    @long_only
    def test_an_encrypted_backup_is_gathered_and_restored_in_parts(self):
        keys = self.folder / "keys"
        keys.write_text(secrets.token_hex(32) + "\n")
        key = ("--encryption-key-file", keys)
        source, nodes = self.source(BV_STORAGE_ENCRYPTION_KEY_FILE=keys)
        self.add_lamps(nodes[0])  # more than one file of batches
        backup = self.folder / "backup"
        self.assertNotIn("of 0 B", admin("--data-dir", data_of(nodes[1]), "backup", "--to", backup).stderr)
        source.close()
        self.assertGreater(len(list(backup.glob("log/*.blob"))), 1)
        self.assertIn("data_encrypted", admin("verify", "--from", backup, code=2).stderr)
        said("verify", "--from", backup, *key)
        self.assertIn("data_encrypted", admin("restore", "--from", backup, "--data-dir", self.folder / "none", "--part", "1/4", code=2).stderr)

        four = self.cluster("four", 4, BV_STORAGE_ENCRYPTION_KEY_FILE=keys)
        self.restore_parts(four, backup, *key)
        files = [*backup.glob("log/*"), *four.folder.glob("*/data/log/*")]
        self.assertEqual([file for file in files if b"LAMP-" in file.read_bytes()], [])
        nodes = self.start(four)
        check_transfers(nodes[0])
        for number in range(0, 4000, 97):
            self.assertTrue(nodes[3].request("GET", f"/api/actors/product/LAMP-{number}", user="admin").ok)

    def test_parts_that_do_not_belong_together_found_nothing(self):
        with closing(Node(self.folder / "single", SETTINGS)) as single:
            fund_wallets(single.start())
            said("--data-dir", data_of(single), "backup", "--to", self.folder / "earlier")
            check_transfers(single)
            said("--data-dir", data_of(single), "backup", "--to", self.folder / "later")
        for part in ("0/3", "4/3", "1/1", "1", "1/", "/3", "1/3x", "1/70000"):
            refused = admin("restore", "--from", self.folder / "later", "--data-dir", self.folder / "none", "--part", part, code=2)
            self.assertIn("a part is K/N", refused.stderr)

        cluster = self.cluster("restored", 3)
        a, b, c = cluster.nodes.values()

        def restore(node, backup, part):
            shutil.rmtree(data_of(node), ignore_errors=True)
            said("restore", "--from", self.folder / backup, "--data-dir", data_of(node), "--part", part)

        def check_refusal(reason):
            for node in (a, b):
                node.spawn()
            ended = eventually("a node ends", lambda: [node for node in (a, b) if node.process.poll() is not None])[0]
            self.assertEqual(ended.process.returncode, 1)
            self.assertRegex(ended.log, f"restore_parts_differ.*{reason}|{reason}.*restore_parts_differ")
            for node in (a, b):
                node.process.kill()
                node.process.wait()
                node.process = None

        restore(a, "later", "1/3")
        check_refusal("node b has no part")
        restore(b, "earlier", "2/3")
        check_refusal("another backup")
        restore(b, "later", "1/3")
        check_refusal("both have part 1/3")

        restore(c, "later", "3/3")
        alone = Node(c.folder, SETTINGS)
        alone.spawn()
        self.addCleanup(alone.process.kill)
        self.assertEqual(alone.process.wait(TIMEOUT_S), 1)
        alone.expect_logged("restored_part")
        restore(b, "later", "2/3")
        check_transfers(self.start(cluster)[2])


if __name__ == "__main__":
    unittest.main(verbosity=2)
