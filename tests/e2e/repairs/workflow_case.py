"""A node with Lua workflows that call a mock service, and an operator's command line."""
import json
import subprocess
import unittest
from pathlib import Path
from typing import Any

from bv_node import Node, binary, eventually, hosting, temporary_folder
from mock_service import MockService

CONFIG = """
[lua]
files = ["{name}.lua"]
[services.provider]
url = "{url}"
"""
RESTING = ("completed", "compensated", "cancelled", "parked", "discarded")


class workflow_case(unittest.TestCase):
    node: Node
    applications = hosting()
    operator = {"X-User-Id": "boss"}

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.mock = MockService()
        self.addCleanup(self.mock.close)

    def write_project(self, code: str, settings: str = "", name: str = "node") -> Path:
        (self.folder / f"{name}.lua").write_text(code)
        config = self.folder / f"{name}.toml"
        config.write_text(CONFIG.format(name=name, url=self.mock.url) + settings)
        return config

    def new_node(self) -> Node:
        return Node(self.folder)

    def deploy(self, code: str, settings: str = "") -> None:
        """Starts the node, or kills it and starts it again on the same data."""
        if hasattr(self, "node"):
            self.node.kill()
        else:
            self.node = self.new_node()
            self.node.settings |= {**self.applications, "BV_CLUSTER_SHARDS": 2}
            self.addCleanup(self.node.close)
        self.node.config = self.write_project(code, settings)
        self.node.start()

    def bv(self, *words: object, code: int = 0, text: str = "") -> subprocess.CompletedProcess[str]:
        """With the node's settings, so a client command uses the socket in its data directory."""
        done = subprocess.run([binary(), *map(str, words)], cwd=self.folder, env=self.node.environment(), input=text,
                              capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def lines(self, *words: object, code: int = 0) -> list[Any]:
        return [json.loads(line) for line in self.bv(*words, "--json", code=code).stdout.splitlines()]

    def start(self, definition: str, business_id: str, **fields: object) -> str:
        run = f"{definition}-{business_id}"
        response = self.node.request("POST", f"/api/bv/sagas/{run}/start", {"definition": definition, "input": json.dumps(fields)},
                                     headers=self.operator)
        self.assertTrue(response.ok, response.body[:1000])
        return run

    def state(self, run: str) -> Any:
        return self.node.request("GET", f"/api/sagas/{run}", headers=self.operator).json

    def waiting(self, run: str) -> str:
        eventually(f"{run} waits for a signal", lambda: self.state(run).get("awaitedSignals"))
        return run

    def rests(self, run: str, status: str) -> Any:
        """Waits until the run has ended or is parked."""
        state = self.node.wait_for_field(f"/api/sagas/{run}", "status", *RESTING, headers=self.operator)
        self.assertEqual(state["status"], status, (state.get("fault"), state["steps"]))
        return state

    def requests(self) -> list[str]:
        return [f"{request.method} {request.path}" for request in self.mock.requests]

    def timeline(self, run: str) -> list[Any]:
        """Oldest first."""
        return list(reversed(self.lines("sagas", "show", run)[0]["items"]))
