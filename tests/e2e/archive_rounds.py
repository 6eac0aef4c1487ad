"""A cluster archives its log while it is busy with transfers, gets new bases, and loses its uploader. The archive is then
restored to random times. Each restore must have the transfers of its time, and exact books after further transfers.

    python3 tests/e2e/archive_rounds.py --restores 50
"""
import argparse
import random
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from datetime import datetime, timezone
from pathlib import Path

from backup_cut_rounds import (FUNDS, RECEIVER, SETTINGS, SHARDS, WALLETS, balances, check_transfers, fund_wallets, ledger, running_cluster,
                               transfer)
from backup_test import said
from bv_node import IS_SHORT, Node, eventually, temporary_folder
from cluster import Cluster
from metrics_test import metrics_of

TIMEOUT_S = 120


class Transfers:
    """By sender, when each transfer of one cent was sent and acknowledged."""

    def __init__(self):
        self.times = {name: [] for name in WALLETS}

    def count(self):
        return sum(map(len, self.times.values()))

    @contextmanager
    def running(self, nodes):
        stop = threading.Event()

        def send(number):
            with nodes[number % len(nodes)].connect() as connection:
                while not stop.is_set():
                    sent_at = time.time()
                    transfer(connection, WALLETS[number], 1)
                    self.times[WALLETS[number]].append((sent_at, time.time()))

        with ThreadPoolExecutor(len(WALLETS)) as pool:
            senders = pool.map(send, range(len(WALLETS)))
            try:
                yield
            finally:
                stop.set()
                list(senders)  # raises what a sender has raised

    def check(self, node, moment):
        """The node has every transfer that was acknowledged before the moment, and none that was sent after it."""
        least, most = ({name: sum(pair[which] < moment for pair in times) for name, times in self.times.items()} for which in (1, 0))
        books = eventually("all transfers arrive", lambda: not (seen := ledger(node))["transfersOnTheirWay"] and seen)
        count = books["currencies"][0]["transfers"] - len(WALLETS)
        assert sum(least.values()) <= count <= sum(most.values()), (count, least, most)
        with node.connect() as connection:
            found = balances(connection)
        for sender, name in RECEIVER.items():
            assert least[sender] - most[name] <= found[name] - FUNDS <= most[sender] - least[name], (name, found, least, most)


def wait_until_archived(archive):
    now = time.time()
    eventually("the archive reaches the present", lambda: any(
        datetime.fromisoformat(backup["restorable_until"]).timestamp() > now
        for backup in said("backups", "--from", archive)["backups"] if backup["state"] == "complete"), TIMEOUT_S, 0.2)


def fill_archive(folder, archive, transfers, per_phase):
    """Returns the periods with transfers."""
    periods = []

    @contextmanager
    def phase(nodes):
        began, goal = time.time(), transfers.count() + per_phase
        with transfers.running(nodes):
            yield
            wait_until_archived(archive)
            eventually("enough transfers", lambda: transfers.count() >= goal, TIMEOUT_S)
        periods.append((began, time.time()))

    with closing(Cluster(folder, shards=SHARDS)) as cluster:
        nodes = list(cluster.nodes.values())
        for node in nodes:
            node.settings |= SETTINGS | {"BV_BACKUP_URL": archive, "BV_BACKUP_CONTINUOUS": "true", "BV_BACKUP_INTERVAL_MS": 300}
            node.spawn()
        for node in nodes:
            node.wait_until_ready()
        wait_until_archived(archive)
        fund_wallets(nodes[0])

        def uploader():
            return eventually("a node uploads", lambda: next((node for node in nodes if metrics_of(node)["bv_backup_uploader"]), None))

        with phase(nodes):
            pass
        with phase(nodes):
            other = next(node for node in nodes if node is not uploader())
            said("--data-dir", other.folder / "data", "backup", "--to", archive)
            assert said("--data-dir", other.folder / "data", "backup", "--to", archive, "--incremental")["incremental"]
        bases, lost = len(said("backups", "--from", archive)["backups"]), uploader()
        nodes.remove(lost)
        with phase(nodes):
            lost.kill()
        wait_until_archived(archive)
        assert len(said("backups", "--from", archive)["backups"]) == bases, "the next uploader continues the chain"
        for node in nodes:
            node.kill()
    return periods


def check_restore(archive, transfers, moment=None):
    until = ["--until", datetime.fromtimestamp(moment, timezone.utc).isoformat()] if moment else []
    with temporary_folder() as folder, closing(Node(folder, SETTINGS)) as node:
        said("restore", "--from", archive / "latest", "--data-dir", node.folder / "data", *until)
        transfers.check(node.start(), moment or time.time())
        check_transfers(node)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--restores", type=int, default=3 if IS_SHORT else 50)
    restores, transfers, failed = parser.parse_args().restores, Transfers(), 0
    with temporary_folder() as folder:
        archive = Path(folder) / "archive"
        archive.mkdir()
        periods = fill_archive(Path(folder) / "source", archive, transfers, 20 * restores)
        backups = [backup for backup in said("backups", "--from", archive)["backups"] if backup["state"] == "complete"]
        for backup in backups:
            said("verify", "--from", backup["url"])
        if IS_SHORT:
            check_restore(archive, transfers)
        else:
            with running_cluster(Path(folder) / "restored", archive / "latest") as nodes:
                transfers.check(nodes[1], time.time())
                check_transfers(nodes[1])
        for number in range(restores):
            moment = random.uniform(*periods[number % len(periods)])
            try:
                check_restore(archive, transfers, moment)
            except (AssertionError, subprocess.TimeoutExpired) as error:
                failed += 1
                print(f"FAILED: the restore to {moment}: {error}", flush=True)
    print(f"{restores - failed} of {restores} restores to random times have exact books; {transfers.count()} transfers, "
          f"{len(backups)} bases, {sum(backup['segments'] for backup in backups)} segments")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
