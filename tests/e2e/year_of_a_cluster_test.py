"""What happens to three nodes in a year, while people shop: a newer version, other addresses, renewed certificates, a new key for the disk, a lost disk, a full
one, a node that joins and one that leaves, events that have come of age. Nothing that was acknowledged is lost, and who says that he is ready serves."""
import json
import os
import shutil
import subprocess
import threading
import time
import unittest

from bv_node import Node, Unreachable, binary, earlier_binary, eventually, pause, temporary_folder
from cluster import Cluster, Shoppers, Told, at_rest
from ports import free_ports

DISK_MB = 256
KEPT = {"BV_RETENTION_KEEP": "cart 10s", "BV_RETENTION_WAY_BACK": "5s"}


class Probes:
    """Asks a node each half second whether it is ready, and for something to do: a node that says yes, before and after, must do it. Once it may be told of its
    trouble only just then."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.over, self.wrong, self.asked = cluster, threading.Event(), [], 0
        self.misses: dict[str, int] = {}
        self.thread = threading.Thread(target=self.work, daemon=True)
        self.thread.start()

    def work(self) -> None:
        while not self.over.wait(0.5):
            for name, node in list(self.cluster.nodes.items()):
                self.look(name, node)

    def look(self, name: str, node: Node) -> None:
        if not self.is_ready(node):
            self.misses[name] = 0
            return
        self.asked += 1
        began = time.monotonic()
        try:
            answer = node.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, f"probe-{name}-{self.asked}", timeout_s=5)
            served, told = answer.ok, f"{answer.status} {answer.body[:200]!r}"
        except Unreachable as fault:
            served, told = False, str(fault)
        self.misses[name] = 0 if served or not self.is_ready(node) else self.misses.get(name, 0) + 1
        if self.misses[name] > 1:
            self.wrong.append(f"{name} says that it is ready, and after {time.monotonic() - began:.1f} s {told}")

    def is_ready(self, node: Node) -> bool:
        try:
            return bool(node.port) and node.request("GET", "/readyz", timeout_s=5).status == 200
        except Unreachable:
            return False

    def stop(self) -> None:
        self.over.set()
        self.thread.join(30)


class year_of_a_cluster_test(unittest.TestCase):
    def setUp(self) -> None:
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.cluster = Cluster(folder.name, shards=4, program=earlier_binary())
        self.nodes = self.cluster.nodes
        self.has_small_disk = self.mount_small_disk(self.nodes["c"])
        self.addCleanup(self.cluster.close)
        self.cluster.start()

    def mount_small_disk(self, node: Node) -> bool:
        mounted = subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK_MB}m", "bv-e2e", node.folder], capture_output=True)
        if mounted.returncode == 0:
            self.addCleanup(subprocess.run, ["umount", "-l", node.folder], capture_output=True)
        return mounted.returncode == 0

    def admin(self, *arguments: object) -> None:
        done = subprocess.run([binary(), "admin", *map(str, arguments)], capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, 0, f"{arguments}\n{done.stdout}{done.stderr}")

    def told(self, name: str, *arguments: object) -> str:
        """Whatever the exit code says."""
        return subprocess.run([binary(), "admin", "--data-dir", self.nodes[name].folder / "data", *map(str, arguments)],
                              capture_output=True, text=True, timeout=60).stdout

    def at(self, name: str, *arguments: object) -> None:
        self.admin("--data-dir", self.nodes[name].folder / "data", *arguments)

    def test_nothing_is_lost_and_who_is_ready_serves(self) -> None:
        self.shoppers = Shoppers(self.cluster, count=3).start()
        self.addCleanup(self.shoppers.stop)
        probes = Probes(self.cluster)
        self.addCleanup(probes.stop)
        for happens in (self.newer_version, self.other_addresses, self.renewed_certificates, self.encrypted_disks, self.lost_disk, self.full_disk,
                        self.one_joins_and_one_leaves, self.events_come_of_age):
            before, began = self.shoppers.answered(), time.monotonic()
            happens()
            eventually("people go on shopping", lambda: self.shoppers.answered() > before + 20)
            print(f"{happens.__name__}: {time.monotonic() - began:.1f} s, {self.shoppers.answered() - before} items", flush=True)
        self.shoppers.stop()
        probes.stop()
        at_rest(self.cluster)
        for name in self.nodes:
            for told in self.shoppers.carts:
                self.check(name, told)
        self.assertGreater(probes.asked, 100)
        self.assertEqual(probes.wrong, [])
        print(f"{self.shoppers.answered()} answers, on the way {self.shoppers.refusals()}; {probes.asked} probes", flush=True)

    def check(self, name: str, told: Told) -> None:
        """The cart holds what its shopper was told; the one item without an answer may be there."""
        state = self.nodes[name].request("GET", "/api/cart", user=told.name).json
        seen = sorted(line["sku"] for line in state["lines"] for _ in range(line["quantity"]))
        allowed = [sorted(told.skus)] + ([sorted([*told.skus, told.unanswered])] if told.unanswered else [])
        self.assertIn(seen, allowed, f"{told.name} at {name}")

    def restart(self, name: str, **settings: object) -> None:
        node = self.nodes[name]
        self.assertEqual(node.stop(), 0)
        node.settings.update(settings)
        self.cluster.revive(name)

    def newer_version(self) -> None:
        for name, node in self.nodes.items():
            node.program = binary()
            self.restart(name, **KEPT)

    def other_addresses(self) -> None:
        for together in (("a", "b"), ("c",)):  # b does not wait until the log says where a is
            moved_to = dict(zip(together, (f"127.0.0.1:{port}" for port in free_ports(len(together)))))
            for name, address in moved_to.items():
                self.restart(name, BV_CLUSTER_LISTEN=address)
            for other in self.nodes:
                eventually(f"{other} knows where {together} are", lambda: all(one in self.told(other, "nodes") for one in moved_to.values()))
        seeds = ",".join(str(node.settings["BV_CLUSTER_LISTEN"]) for node in self.nodes.values())
        for node in self.nodes.values():  # who comes with an empty folder knows nothing but these
            node.settings["BV_CLUSTER_SEEDS"] = self.cluster.seeds = seeds

    def renewed_certificates(self) -> None:
        for name, node in self.nodes.items():
            certificate = self.cluster.folder / "certs" / f"{name}.crt"
            renewed = self.cluster.folder / "renewed"
            shutil.copytree(certificate.parent, renewed)
            self.admin("ca", "renew", "--ca", self.cluster.folder / "ca", "--certificate", renewed / certificate.name)
            os.replace(renewed / certificate.name, certificate)
            shutil.rmtree(renewed)
            eventually(f"{name} takes it up", lambda: "a new certificate was loaded" in node.log)

    def replace(self, name: str) -> None:
        """With an empty folder it is another node, which the cluster lets in instead of the one before."""
        shutil.rmtree(self.nodes[name].folder / "data")
        self.nodes[name].spawn()
        other = next(other for other in self.nodes if other != name)
        self.wait_for_newcomer(name, other)
        self.at(other, "replace", name)
        self.nodes[name].wait_until_ready()

    def wait_for_newcomer(self, name: str, at: str) -> None:
        eventually(f"{at} knows that {name} waits to be let in",
                   lambda: name in [one["name"] for one in json.loads(self.told(at, "nodes", "--json") or "{}").get("waiting", [])])

    def encrypted_disks(self) -> None:
        keys = self.cluster.folder / "keys"
        keys.write_text("5" * 64 + "\n")
        keys.chmod(0o600)
        for name, node in self.nodes.items():
            self.assertEqual(node.stop(), 0)
            node.settings["BV_STORAGE_ENCRYPTION_KEY_FILE"] = keys
            self.replace(name)

    def lost_disk(self) -> None:
        self.nodes["b"].kill()
        self.replace("b")

    def full_disk(self) -> None:
        if not self.has_small_disk:
            print("full_disk: mounting a small file system is not permitted here", flush=True)
            return
        c = self.nodes["c"]
        ballast = c.folder / "ballast"

        def is_full() -> bool:
            with open(ballast, "ab", buffering=0) as file:
                try:
                    while file.write(bytes(1 << 16)):
                        pass
                except OSError:
                    pass
            return not self.is_ready(c)

        eventually("c can't write any more", is_full, 60)
        pause(2)  # others lead what it has led, and people go on
        ballast.unlink()
        eventually("c is back by itself", lambda: self.is_ready(c), 60)

    def is_ready(self, node: Node) -> bool:
        try:
            return node.request("GET", "/readyz", timeout_s=5).status == 200
        except Unreachable:
            return False

    def one_joins_and_one_leaves(self) -> None:
        d = self.cluster.newcomer("d")
        d.settings.update(KEPT)
        self.addCleanup(d.close)
        d.program = binary()
        d.spawn()
        self.wait_for_newcomer("d", "a")
        self.at("a", "join", "d")
        d.wait_until_ready()
        self.nodes["d"] = d
        self.at("b", "remove", "a")
        a = self.nodes.pop("a")
        self.assertEqual(a.process.wait(60), 3)
        a.process = None

    def events_come_of_age(self) -> None:
        first = self.shoppers.carts[0].name
        for name, node in self.nodes.items():
            eventually(f"{name} has dropped events of carts",
                       lambda: (node.request("GET", f"/api/actors/cart/{first}/events").json or {}).get("code") == "offset_dropped", 90)


if __name__ == "__main__":
    unittest.main(verbosity=2)
