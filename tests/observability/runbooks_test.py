"""Every `bv` command that a runbook or an alert names succeeds on a cluster."""
import json
import re
import subprocess
import unittest
from pathlib import Path

from bv_node import ROOT, binary, eventually, temporary_folder
from full_cluster import CONNECTOR, place_order, start_full_cluster

TIMEOUT_S = 120
SOURCES = [ROOT / "docs/operating/runbooks.md", ROOT / "deploy/alerts.yml"]


class RunbooksTest(unittest.TestCase):
    def bv(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        """Selects the node as the introduction of the runbooks says."""
        node = ["--data-dir", self.data_dir] if arguments[0] == "admin" else ["--connect", self.data_dir / "rpc.sock"]
        return subprocess.run([binary(), *arguments, *node], capture_output=True, text=True, timeout=TIMEOUT_S)

    def test_every_command_succeeds(self) -> None:
        cluster = start_full_cluster(self, Path(self.enterContext(temporary_folder())))
        self.data_dir = cluster.nodes["a"].folder / "data"
        place_order(cluster.nodes["a"], "ann")
        saga = eventually("the checkout is listed", lambda: self.bv("sagas", "--definition", "checkout", "--json").stdout, TIMEOUT_S)
        self.bv("schedules", "set", "monthly", "--saga", "checkout", "--rule", "0 9 1 * *").check_returncode()
        eventually("the cluster is healthy", lambda: self.bv("admin", "shards").returncode == 0, TIMEOUT_S)
        values = {"SAGA": json.loads(saga)["id"], "SCHEDULE": "monthly", "CONNECTOR": CONNECTOR, "NODE": "c"}

        text = " ".join(path.read_text() for path in SOURCES).replace("{{ $labels.connector }}", "CONNECTOR")
        commands = dict.fromkeys(tuple(command.split()) for command in re.findall(r"`bv\s([^`]+)`", text))
        del commands[("admin",)]  # the introduction
        self.assertGreater(len(commands), 10)
        for command in commands:
            with self.subTest(" ".join(command)):
                result = self.bv(*(values.get(word, word) for word in command))
                self.assertEqual(result.returncode, 0, result.stdout + result.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
