# mypy: allow-untyped-calls
"""deploy/systemd as systemd reads it, and what a node tells systemd."""
import os
import shlex
import shutil
import subprocess
import unittest

from as_systemd import NotifySocket, read_unit
from local import ROOT, folder_for, moved, output_of, require_loopback  # before what it makes importable

from bv_node import Node, binary, eventually
from cluster import Cluster

UNIT = ROOT / "deploy/systemd/bitvelocity.service"
EXPOSURE_MAX = 15  # of 100, as systemd counts


class service_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = folder_for(self)

    def listen_to(self, node: Node, name: str = "") -> NotifySocket:
        told = NotifySocket(name or f"{self.folder}/notify-{node.starts}")
        self.addCleanup(told.close)
        self.addCleanup(node.close)
        node.settings.update(NOTIFY_SOCKET=told.name, WATCHDOG_USEC=1_000_000)
        return told

    @unittest.skipUnless(shutil.which("systemd-analyze"), "systemd-analyze is missing: Debian has it in the package systemd")
    def test_the_unit_is_one_and_leaves_a_node_little(self) -> None:
        copy = self.folder / UNIT.name
        copy.write_text(UNIT.read_text().replace("/usr/bin/bv", str(binary().resolve())))
        done = subprocess.run(["systemd-analyze", "verify", "--man=no", copy], capture_output=True, text=True, timeout=60)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        output_of("systemd-analyze", "security", "--offline=true", f"--threshold={EXPOSURE_MAX}", copy)

    def test_the_units_commands_on_the_packaged_config_serve_when_ready_is_said_and_reload_and_stop(self) -> None:
        unit, config = read_unit(UNIT), self.folder / "node.toml"
        places = {"/usr/bin/bv": str(binary()), "/etc/bitvelocity": str(self.folder), "/var/lib/" + unit["StateDirectory"]: str(self.folder)}
        config.write_text(require_loopback(moved((UNIT.parent / "node.toml").read_text(), places)))
        self.assertEqual(shlex.split(moved(unit["ExecStart"], places)), [str(binary()), "node", "--config", str(config)])
        self.assertIn(f"data in {self.folder}/data", output_of(binary(), "node", "--config", config, "--check"))
        self.assertIn("sample_data = false", config.read_text())
        node = Node(self.folder, {"BV_NODE_SAMPLE_DATA": "false"}, config=config)
        told = self.listen_to(node)
        node.spawn()
        told.wait_for("READY=1", node.process)
        self.assertEqual(told.heard[-2:], ["STATUS=serves", "READY=1"])
        node.port = eventually("the log names the port", node.find_port)
        self.assertEqual(node.request("GET", "/readyz").status, 200)

        told.wait_for("WATCHDOG=1", node.process, told.heard.count("WATCHDOG=1") + 4)
        self.assertRegex(node.request("GET", "/metrics").body.decode(), r"(?m)^bv_views_total [1-9]", "shards were asked")

        reload = shlex.split(moved(unit["ExecReload"], places))
        output_of(*reload)
        config.write_text(config.read_text() + "mistake = 1\n")
        self.assertEqual(subprocess.run(reload, capture_output=True, timeout=60).returncode, 2)

        told.drain()
        node.process.terminate()
        told.wait_for("STOPPING=1", node.process)
        self.assertEqual(node.process.wait(60), 0)

    def test_a_node_that_cannot_start_says_why_and_is_never_ready(self) -> None:
        first = Node(self.folder, {"BV_NODE_SAMPLE_DATA": "false"})
        self.addCleanup(first.close)
        first.start()
        told = NotifySocket(f"@bv-test-{os.getpid()}")
        self.addCleanup(told.close)
        second = Node(self.folder / "second", {"BV_NODE_DATA_DIR": self.folder / "data", "NOTIFY_SOCKET": told.name})
        second.spawn()
        told.wait_for("STATUS=failed: ", second.process)
        self.assertEqual(second.process.wait(60), 1)
        self.assertNotIn("READY=1", told.heard)

    def test_a_node_without_the_others_has_started_and_lives_and_says_that_it_does_not_serve(self) -> None:
        cluster = Cluster(self.folder, shards=2)
        self.addCleanup(cluster.close)
        alone = cluster.nodes["a"]

        def starts_alone(status: str) -> NotifySocket:
            told = self.listen_to(alone)
            alone.spawn()
            told.wait_for("READY=1", alone.process)
            self.assertIn(status, [line for line in told.heard if line.startswith("STATUS=")][-1])
            told.wait_for("WATCHDOG=1", alone.process, told.heard.count("WATCHDOG=1") + 4)
            self.assertNotIn("STATUS=serves", told.heard)
            return told

        told = starts_alone("not ready: waiting for the seeds")
        cluster.nodes["b"].spawn()
        cluster.nodes["c"].spawn()
        told.wait_for("STATUS=serves", alone.process)
        cluster.close()
        starts_alone("not ready: ")


if __name__ == "__main__":
    unittest.main(verbosity=2)
