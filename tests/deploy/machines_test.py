# mypy: allow-untyped-calls
"""deploy/machines: its configs as three nodes of this machine, and `roll` on them, under load."""
import http.client
import os
import re
import shlex
import shutil
import ssl
import subprocess
import sys
import unittest
from pathlib import Path

from local import ROOT, folder_for, key_of, moved, output_of, require_loopback  # before what it makes importable

from bv_node import Node, Unreachable, binary, earlier_binary, eventually
from cluster import NAMES, Shoppers, admin, at_rest
from ports import free_ports

MACHINES = ROOT / "deploy/machines"


class machines_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = folder_for(self)
        (self.folder / "bin").mkdir()
        for name in ("ssh", "sudo", "bv", "dpkg-query", "apt-get", "systemctl"):
            (self.folder / "bin" / name).symlink_to(Path(__file__).resolve().with_name("pretended_machine.sh"))
        admin("ca", "init", "--folder", self.folder / "ca")
        links = {f"192.0.2.{number}:9100": f"127.0.0.1:{port}" for number, port in enumerate(free_ports(3), 1)}
        self.nodes = {name: Node(self.folder / name, port=port) for name, port in zip(NAMES, free_ports(3))}
        for name, node in self.nodes.items():
            admin("ca", "issue", "--ca", self.folder / "ca", "--node", name, "--host", "127.0.0.1", "--out", self.folder / "certs")
            shutil.copy(self.folder / "ca/ca.crt", node.folder)
            for kind in ("crt", "key"):
                for use in ("node", "public"):
                    shutil.copy(self.folder / f"certs/{name}.{kind}", node.folder / f"{use}.{kind}")
            places = {**links, "0.0.0.0:8443": f"127.0.0.1:{node.port}", "/etc/bitvelocity": str(node.folder), "/var/lib/bitvelocity": str(node.folder),
                      "stop_delay_ms = 3000": "stop_delay_ms = 100", "shards = 16": "shards = 4"}
            (node.folder / "node.toml").write_text(require_loopback(moved((MACHINES / f"{name}.toml").read_text(), places)))

    def on(self, name: str, line: str) -> str:
        return output_of(self.folder / "bin/ssh", name, line).strip()

    def package(self, version: str, program: Path, first: str = "") -> Path:
        """Its bv is a script that does `first`, and then is `program`."""
        tree = self.folder / version
        (tree / "usr/bin").mkdir(parents=True)
        (tree / "DEBIAN").mkdir(mode=0o755)
        (tree / "DEBIAN/control").write_text(f"Package: bitvelocity\nVersion: {version}\nArchitecture: all\nMaintainer: nobody\nDescription: a test's\n")
        (tree / "usr/bin/bv").write_text(f'#!/bin/sh\n{first}\nexec {shlex.quote(str(program.resolve()))} "$@"\n')
        (tree / "usr/bin/bv").chmod(0o755)
        output_of("dpkg-deb", "--build", tree)
        return self.folder / f"{version}.deb"

    def start(self, package: Path) -> None:
        for name in NAMES:
            self.addCleanup(self.stop, name)
            self.on(name, f"apt-get install {package} && systemctl start bitvelocity")

    def stop(self, name: str) -> None:
        self.on(name, "systemctl stop bitvelocity")
        self.assertLessEqual(set((self.folder / name / "ends").read_text().split()), {"0", "137"}, (self.folder / name / "node.log").read_text()[-3000:])

    def roll(self, code: int, said: str, *arguments: object) -> None:
        command = [sys.executable, MACHINES / "roll", "--via", f"{self.folder}/bin/ssh {{host}} sudo sh -c {{quoted}}", "--wait-s", 120,
                   "--config", f"{self.folder}/{{host}}/node.toml", *arguments, *NAMES]
        done = subprocess.run([str(word) for word in command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900)
        print(done.stdout, flush=True)
        self.assertEqual(done.returncode, code, done.stdout)
        self.assertRegex(done.stdout, said)

    def stands(self) -> list[tuple[str, int]]:
        """Each machine's version, and how often it has gone back."""
        return [(self.on(name, "dpkg-query -W"), len(list((self.folder / name).glob("data.left-*")))) for name in NAMES]

    def test_the_three_configs_are_one_cluster_that_lets_in_who_has_a_key(self) -> None:
        output_of(binary(), "access", "init", self.folder / "access.keys")
        for name in NAMES:
            shutil.copy(self.folder / "access.keys", self.folder / name)
        self.start(self.package("1", binary()))
        trust = ssl.create_default_context(cafile=self.folder / "ca/ca.crt")

        def status(name: str, path: str, headers: dict[str, str]) -> int:
            connection = http.client.HTTPSConnection("127.0.0.1", self.nodes[name].port, timeout=30, context=trust)
            try:
                connection.request("GET", path, headers=headers)
                return connection.getresponse().status
            except ConnectionError:
                return 0
            finally:
                connection.close()

        eventually("all are ready", lambda: all(status(name, "/readyz", {}) == 200 for name in NAMES), 120)
        key = key_of(binary(), self.folder / "a/data")
        eventually("another node takes the key", lambda: status("c", "/api/cart", {"Authorization": f"Bearer {key}"}) == 200)
        self.assertEqual(status("c", "/api/cart", {"X-User-Id": "ada"}), 401)

    def test_a_bad_version_is_taken_back_and_a_good_one_reaches_all_and_no_shopper_loses_anything(self) -> None:
        for node in self.nodes.values():  # as the first release knows it too; shoppers are believed, and need something to buy
            config = node.folder / "node.toml"
            config.write_text(re.sub(r"(?m)^(\[(tls|auth|access)\]\n(.+\n)+|stop_delay_ms.*)", "", config.read_text()).replace("[node]\n", "[node]\nsample_data = true\n"))
        old, new = self.package("1", earlier_binary()), self.package("2", binary())
        self.start(old)

        def stocked(node: Node) -> bool:
            try:
                return bool(node.request("GET", "/readyz").ok and "sample data is there" in (node.folder / "node.log").read_text())
            except Unreachable:
                return False
        eventually("all serve the sample data", lambda: all(map(stocked, self.nodes.values())), 120)
        shoppers = Shoppers(self, count=2).start()
        self.addCleanup(shoppers.stop)
        upgrade = ["upgrade", "--previous", old, "--watch-s", 1, "--package"]

        refuses = self.package("3", binary(), '[ "$1" != contracts ] || { echo "cart.Event.added was removed"; exit 1; }')
        self.roll(1, "cart.Event.added was removed; nothing was changed", *upgrade, refuses)
        self.assertEqual(self.stands(), [("1", 0)] * 3)

        crash = f"pid={self.folder}/{{host}}/pid; kill -KILL $(cat $pid); while [ -e $pid ]; do sleep 0.05; done"
        self.roll(1, r"a: the node exited[\s\S]*all nodes run 1 again", *upgrade, new, "--check", crash)
        self.assertEqual(self.stands(), [("1", 1), ("1", 0), ("1", 0)])
        output_of(binary(), "admin", "verify", "--from", next((self.folder / "c").glob("backup-*")))

        self.roll(1, "b failed with version 2; all nodes run 1 again", *upgrade, new, "--check", "test {host} != b")
        self.assertEqual(self.stands(), [("1", 2), ("1", 1), ("1", 0)])

        self.roll(0, "the canary has 2", *upgrade, new, "--canary-only")
        self.assertEqual(self.stands(), [("2", 2), ("1", 1), ("1", 0)])
        self.on("b", "systemctl stop bitvelocity")
        self.roll(1, "nothing was changed", *upgrade, new)
        self.roll(1, "after 15 s: ", "back", "--package", old, "--wait-s", 15)  # it also limits the unpacking of the package
        self.assertEqual(self.stands(), [("2", 2), ("1", 1), ("1", 0)], "no folder is given up while another node is away")
        self.on("b", "systemctl start bitvelocity")
        self.roll(0, "all nodes run 1", "back", "--package", old)

        before = shoppers.answered()
        self.roll(0, "all nodes run 2", *upgrade, new)
        self.assertGreater(shoppers.answered(), before)
        self.roll(1, "restore the backup to roll back", "back", "--package", old)
        self.assertEqual(self.stands(), [("2", 3), ("2", 1), ("2", 0)])
        shoppers.stop()
        at_rest(self)
        for node in self.nodes.values():
            shoppers.check(node)
        print(f"{shoppers.answered()} answers, on the way {shoppers.refusals()}", flush=True)

    def test_what_cannot_work_is_a_mistake_of_usage(self) -> None:
        one = self.package("1", binary())
        self.roll(2, "needs --previous", "upgrade", "--package", one)
        self.roll(1, "did not finish within 1 s", "back", "--package", one, "--wait-s", 1, "--via", "sh -c 'exec tail -f /dev/null' {quoted}")
        self.roll(2, "each once", "back", "--package", one, "a")
        self.roll(2, "not a Debian format archive", "back", "--package", os.fspath(MACHINES / "a.toml"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
