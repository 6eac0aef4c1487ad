"""Runs the examples of the README, the quickstart, the concept pages and the simulator guide."""
import os
import re
import signal
import subprocess
import sys
import unittest
from pathlib import Path
from unittest import mock

from bv_node import ROOT, Node, binary, temporary_folder
from ports import free_ports

sys.path.append(str(ROOT / "tests/outside"))
from page import script_of  # noqa: E402

TIMEOUT_S = 240


class manual_test(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = Path(self.enterContext(temporary_folder()))
        (self.directory / "build").mkdir()
        (self.directory / "build/bv").symlink_to(binary().resolve())
        (self.directory / "tools").symlink_to(ROOT / "tools")
        self.ports: dict[str, int] = {}

    def with_free_ports(self, text: str) -> str:
        address = re.compile(r"(?<=127\.0\.0\.1:)\d+")
        for port in set(address.findall(text)) - self.ports.keys():
            self.ports[port] = free_ports(1)[0]
        return address.sub(lambda port: str(self.ports[port[0]]), text)

    def start_sample_node(self) -> None:
        node = Node(self.directory / "node", {"BV_RPC_ENABLED": "false"})
        self.addCleanup(node.close)
        self.ports["8080"] = node.start().port

    def follow(self, page: str) -> None:
        text = (ROOT / page).read_text(encoding="utf-8")
        self.assertIn("```text shows", text)
        text = text.replace("…", "\n")  # abbreviated output: look for each part separately
        script = self.with_free_ports(script_of(text)) + "kill $(jobs -p) 2>/dev/null || true\nwait\n"
        environment = {**os.environ, "PATH": f"{self.directory}/build:{os.environ['PATH']}",
                       "TMPDIR": str(self.directory)}
        with subprocess.Popen(["bash", "-c", script], cwd=self.directory, env=environment, start_new_session=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as shell:
            try:
                output = shell.communicate(timeout=TIMEOUT_S)[0]
            except subprocess.TimeoutExpired:
                os.killpg(shell.pid, signal.SIGKILL)
                output = shell.communicate()[0]
        self.assertEqual(shell.returncode, 0, f"{page}:\n{output[-6000:]}")

    def test_readme(self) -> None:
        self.follow("README.md")

    def test_quickstart(self) -> None:
        self.start_sample_node()
        (self.directory / "deploy/examples").mkdir(parents=True)
        for config in ROOT.glob("deploy/examples/cluster-?.toml"):
            (self.directory / config.relative_to(ROOT)).write_text(self.with_free_ports(config.read_text()))
        self.follow("docs/start/quickstart.md")

    def test_first_service(self) -> None:
        self.ports["8080"] = free_ports(1)[0]
        self.enterContext(mock.patch.dict(os.environ, BV_HTTP_LISTEN=f"127.0.0.1:{self.ports['8080']}"))
        self.follow("docs/start/first-service.md")

    def test_aggregates_and_read_models(self) -> None:
        self.follow("docs/concepts/aggregates.md")
        self.follow("docs/concepts/read-models.md")
        self.follow("docs/concepts/windows.md")

    def test_sagas(self) -> None:
        self.follow("docs/concepts/sagas.md")
        self.follow("docs/concepts/workflows.md")
        self.follow("docs/concepts/supervision.md")

    def test_sagas_in_lua(self) -> None:
        self.follow("docs/develop/lua-sagas.md")

    def test_modules_and_tests_in_lua(self) -> None:
        self.follow("docs/develop/lua-tests.md")

    def test_lua_invariants(self):
        self.follow("docs/develop/lua-invariants.md")

    def test_schedules(self) -> None:
        self.follow("docs/concepts/schedules.md")

    def test_runs(self) -> None:
        self.follow("docs/api/runs.md")

    def test_consistency_and_idempotency(self) -> None:
        self.start_sample_node()
        self.follow("docs/concepts/consistency.md")
        self.follow("docs/concepts/idempotency.md")

    def test_simulator(self) -> None:
        self.follow("docs/develop/simulator.md")


if __name__ == "__main__":
    unittest.main(verbosity=2)
