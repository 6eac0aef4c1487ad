"""Every `bv` command that a runbook or an alert names succeeds on a cluster."""
import json
import re
import subprocess
import unittest
from pathlib import Path

from bv_node import ROOT, binary, eventually, pause, temporary_folder
from full_cluster import CONNECTOR, INCOMING_CONNECTOR, TIMEOUT_S, place_order, start_full_cluster

ATTEMPTS_MAX, RETRY_DELAY_S = 30, 2
SOURCES = [ROOT / "docs/operating/runbooks.md", ROOT / "deploy/alerts.yml"]


class RunbooksTest(unittest.TestCase):
    def bv(self, *arguments: str) -> str:
        """Selects the node as the introduction of the runbooks says. Retries after exit code 1, which an election can cause."""
        node = ["--data-dir", self.data_dir] if arguments[0] == "admin" else ["--connect", self.data_dir / "rpc.sock"]
        for _ in range(ATTEMPTS_MAX):
            result = subprocess.run([binary(), *arguments, *node], capture_output=True, text=True, timeout=TIMEOUT_S)
            if result.returncode != 1:
                break
            pause(RETRY_DELAY_S)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        return result.stdout

    def test_every_command_succeeds(self) -> None:
        node = start_full_cluster(self, Path(self.enterContext(temporary_folder()))).nodes["a"]
        self.data_dir = node.folder / "data"
        place_order(node, "ann")
        saga = eventually("the checkout is listed", lambda: self.bv("sagas", "--definition", "checkout", "--json"), TIMEOUT_S)
        self.bv("schedules", "set", "monthly", "--saga", "report", "--rule", "0 9 1 * *")
        values = {"SAGA": json.loads(saga)["id"], "SCHEDULE": "monthly", "NODE": "c"}
        values["saga/SAGA"] = f"saga/{values['SAGA']}"

        text = " ".join(path.read_text() for path in SOURCES).replace("{{ $labels.connector }}", "CONNECTOR")
        commands = dict.fromkeys(tuple(command.split()) for command in re.findall(r"`bv\s([^`]+)`", text))
        del commands[("admin",)]  # the introduction
        self.assertGreater(len(commands), 10)
        for command in commands:
            with self.subTest(" ".join(command)):
                values["CONNECTOR"] = INCOMING_CONNECTOR if "seek" in command else CONNECTOR
                self.bv(*(values.get(word, word) for word in command))


if __name__ == "__main__":
    unittest.main(verbosity=2)
