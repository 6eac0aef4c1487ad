"""Links between three real nodes change while clients transfer money; afterwards every balance must be exact.

BV_EARLIER_BINARY can name the program of a release, whose links are the legacy ones.
"""
import itertools
import subprocess
import threading
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from backup_cut_rounds import FUNDS, RECEIVER, SETTINGS, SHARDS, WALLETS, balances, fund_wallets, ledger
from bv_node import Unreachable, binary, earlier_binary, eventually, long_only, temporary_folder
from cluster import NAMES, Cluster, admin
from shop import UNDECIDED


def transport_of(program):
    version = subprocess.run([program, "--version"], capture_output=True, text=True, check=True).stdout
    return "legacy" if " 0.1." in version or " 0.2." in version else "caf"


class Transfers:
    """Each wallet sends one cent after another, through any node, and repeats a request until it is decided."""

    def __init__(self, nodes):
        self.nodes, self.stop = list(nodes), threading.Event()
        self.sent = dict.fromkeys(WALLETS, 0)
        self.retries = {wallet: Counter() for wallet in WALLETS}

    def send(self, sender):
        body = {"to": RECEIVER[sender], "amount": {"minor": 1, "currency": "USD"}}
        nodes = itertools.cycle(self.nodes)

        def decided():
            try:
                answer = next(nodes).request("POST", "/api/transfers", body, sender, f"{sender}-{self.sent[sender]}")
            except Unreachable:
                return None
            if answer.status not in UNDECIDED:
                return answer
            self.retries[sender][answer.json["code"]] += 1
            return None

        while not self.stop.is_set():
            answer = eventually("a transfer is decided", decided, 60)
            assert answer.ok, answer.body
            self.sent[sender] += 1

    def wait_for_more(self):
        before = dict(self.sent)
        eventually("every wallet sends again", lambda: all(self.sent[one] > before[one] + 3 for one in WALLETS), 60)

    def expected_balances(self):
        received = {RECEIVER[sender]: count for sender, count in self.sent.items()}
        return {wallet: FUNDS - self.sent[wallet] + received[wallet] for wallet in WALLETS}


class LinksUnderLoad(unittest.TestCase):
    @contextmanager
    def transfers(self, program):
        with temporary_folder() as folder:
            self.cluster = Cluster(folder, shards=SHARDS, program=program)
            self.nodes = self.cluster.nodes
            try:
                for node in self.nodes.values():
                    node.settings |= SETTINGS
                    node.spawn()
                for node in self.nodes.values():
                    node.wait_until_ready()
                fund_wallets(self.nodes["a"])
                load = Transfers(self.nodes.values())
                with ThreadPoolExecutor(len(WALLETS)) as pool:
                    senders = pool.map(load.send, WALLETS)
                    try:
                        load.wait_for_more()
                        yield load
                    finally:
                        load.stop.set()
                        list(senders)  # raises what a sender has raised
                self.check_balances(load)
            finally:
                self.cluster.close()

    def check_balances(self, load):
        for node in self.nodes.values():
            with node.connect() as connection:
                eventually("the balances are exact", lambda: balances(connection) == load.expected_balances(), 60)
            ledger(node)
        print(f"{sum(load.sent.values())} transfers; retried: {dict(sum(load.retries.values(), Counter()))}", flush=True)

    def wait_for_transports(self, name, expected):
        def reported():
            nodes = self.nodes[name].request("GET", "/api/cluster").json["nodes"]
            return {one["id"]: one["transport"] for one in nodes if "transport" in one}
        eventually(f"{name} reports the links {expected}", lambda: reported() == expected)

    def restart(self, load, name, program):
        self.assertEqual(self.nodes[name].stop(), 0)
        load.wait_for_more()
        self.nodes[name].program = program
        self.cluster.revive(name)
        load.wait_for_more()
        if program == binary():
            self.wait_for_transports(name, {peer: transport_of(self.nodes[peer].program) for peer in NAMES if peer != name})

    @long_only
    def test_nodes_are_upgraded_rolled_back_and_upgraded_again(self):
        earlier = earlier_binary()
        with self.transfers(earlier) as load:
            # Not all three at first: then the feature level rises, and the earlier version is rejected.
            for name, program in [("a", binary()), ("b", binary()), ("a", earlier), ("b", earlier)]:
                self.restart(load, name, program)
            for name in reversed(NAMES):
                self.restart(load, name, binary())

    def test_all_certificates_are_renewed(self):
        with self.transfers(binary()) as load:
            for name in NAMES:
                admin("ca", "renew", "--ca", self.cluster.folder / "ca", "--new-key",
                      "--certificate", self.cluster.folder / "certs" / f"{name}.crt")
            for name, node in self.nodes.items():
                peers = [peer for peer in NAMES if peer != name]
                eventually(f"{name} loads its certificate", lambda: "a new certificate was loaded" in node.log, 60)
                eventually(f"{name} reconnects to both peers", lambda: node.log.count("certificate_renewed") >= 2, 60)
                self.wait_for_transports(name, dict.fromkeys(peers, "caf"))
            load.wait_for_more()


if __name__ == "__main__":
    unittest.main(verbosity=2)
