"""Backups of a three-node cluster that is busy with transfers. Each is verified, restored and used for further
transfers; then every balance must be exact. Some are also restored to a point in time, and some as a cluster.

    python3 tests/e2e/backup_cut_rounds.py --backups 200
"""
import argparse
import itertools
import json
import os
import shutil
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from datetime import datetime, timezone
from pathlib import Path

from backup_test import said
from bv_node import Node, binary, eventually, temporary_folder
from cluster import Cluster
from shop import UNDECIDED

SHARDS = 8
WALLETS = [f"w{number}" for number in range(12)]
RECEIVER = dict(zip(WALLETS, WALLETS[1:] + WALLETS[:1]))
FUNDS = 200_00
SETTINGS = {"BV_NODE_SAMPLE_DATA": "false", "BV_PAYMENTS_APPROVE_PERCENT": 100, "BV_CLUSTER_SHARDS": SHARDS}
BACKUPS_PER_CLUSTER = 10  # a short log keeps each restore cheap
keys = itertools.count()


def post(connection, user, path, body):
    key = f"{os.getpid()}-{next(keys)}"

    def decided():
        answer = connection.request("POST", path, body, user, key)
        return answer.status not in UNDECIDED and answer

    answer = eventually(f"{path} is answered", decided)
    assert answer.ok, answer.body


def transfer(connection, sender, minor):
    post(connection, sender, "/api/transfers", {"to": RECEIVER[sender], "amount": {"minor": minor, "currency": "USD"}})


def balances(connection):
    return {name: connection.request("GET", f"/api/accounts/{name}", user=name).json.get("balance") for name in WALLETS}


def ledger(node):
    done = subprocess.run([binary(), "ledger", "verify", "--json", "--connect", node.folder / "data" / "rpc.sock"],
                          capture_output=True, text=True, timeout=30)
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads(done.stdout)


def check_transfers(node, acknowledged=0):
    """No money is lost or created, the acknowledged transfers are there, and new ones arrive."""
    books = eventually("all transfers arrive", lambda: not (seen := ledger(node))["transfersOnTheirWay"] and seen)
    assert books["currencies"][0]["transfers"] >= len(WALLETS) + acknowledged, (books, acknowledged)
    with node.connect() as connection:
        expected = balances(connection)
        assert sum(expected.values()) == FUNDS * len(WALLETS), expected
        for minor, sender in enumerate(WALLETS, 50_00):
            transfer(connection, sender, minor)
            expected[sender] -= minor
            expected[RECEIVER[sender]] += minor
        eventually("the new transfers arrive", lambda: balances(connection) == expected)
    ledger(node)


@contextmanager
def running_cluster(folder, backup=None):
    with closing(Cluster(folder, shards=SHARDS)) as cluster:
        nodes = list(cluster.nodes.values())
        if backup:
            said("restore", "--from", backup, "--data-dir", nodes[0].folder / "data")
        for node in nodes:
            node.settings |= SETTINGS
            node.spawn()
        for node in nodes:
            node.wait_until_ready()
        yield nodes


def fund_wallets(node):
    with node.connect() as connection:
        for name in WALLETS:
            post(connection, name, "/api/wallets", {"currency": "USD"})
            post(connection, name, "/api/top-ups", {"amount": {"minor": FUNDS, "currency": "USD"}})
        eventually("the wallets are funded", lambda: set(balances(connection).values()) == {FUNDS})


def back_up_under_load(nodes, source, backup, acknowledged):
    """Returns how many transfers were acknowledged when the backup began, and that time."""
    stop = threading.Event()

    def send(sender, node):
        with node.connect() as connection:
            # Once the backup has chosen its end and its files, more load only costs time.
            while not stop.is_set() and not any((backup / "log").glob("*")):
                transfer(connection, sender, 1)
                acknowledged.append(sender)

    warm = len(acknowledged) + len(WALLETS)
    with ThreadPoolExecutor(len(WALLETS)) as pool:
        senders = pool.map(send, WALLETS, itertools.cycle(nodes))
        try:
            eventually("the load is running", lambda: len(acknowledged) >= warm)
            began = len(acknowledged), datetime.now(timezone.utc).isoformat()
            said("--data-dir", source.folder / "data", "backup", "--to", backup)
        finally:
            stop.set()
            list(senders)  # raises what a sender has raised
    return began


def check_restore(backup, acknowledged, *options):
    with temporary_folder() as folder, closing(Node(folder, SETTINGS)) as node:
        said("restore", "--from", backup, "--data-dir", node.folder / "data", *options)
        check_transfers(node.start(), acknowledged)


def run_cluster(folder, numbers, keep):
    """Makes and checks the backups with these numbers. Returns how many failed."""
    failed, acknowledged = 0, []
    with running_cluster(folder / "source") as nodes:
        fund_wallets(nodes[0])
        began = [back_up_under_load(nodes, nodes[n % 3], folder / f"backup-{n}", acknowledged) for n in numbers]
    for number, (count, time) in zip(numbers, began):
        backup = folder / f"backup-{number}"
        try:
            said("verify", "--from", backup)
            check_restore(backup, count)
            if number % 5 == 1:
                check_restore(backup, 0, "--until", time)
            if number == numbers[-1]:
                with running_cluster(folder / "restored", backup) as nodes:
                    check_transfers(nodes[1], count)
        except (AssertionError, subprocess.TimeoutExpired) as error:
            failed += 1
            print(f"FAILED: backup {number}: {error}", flush=True)
            if keep:
                shutil.copytree(backup, keep / backup.name)
    print(f"backups {numbers[0]} to {numbers[-1]}: {len(acknowledged)} transfers, {failed} failed", flush=True)
    return failed


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--backups", type=int, default=int(os.environ.get("BV_E2E_BACKUPS", "6")))
    parser.add_argument("--keep", type=Path, help="a folder for the backups that fail")
    options = parser.parse_args()
    numbers, failed = range(1, options.backups + 1), 0
    for first in range(0, options.backups, BACKUPS_PER_CLUSTER):
        with temporary_folder() as folder:
            failed += run_cluster(Path(folder), numbers[first:first + BACKUPS_PER_CLUSTER], options.keep)
    print(f"{options.backups - failed} of {options.backups} backups restored with exact balances")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
