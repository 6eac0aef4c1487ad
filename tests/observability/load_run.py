"""tools/load as a process under test."""
import json
import os
import shutil
import signal
import subprocess
from pathlib import Path
from typing import Any, Self

from bv_node import ROOT, Node

K6 = shutil.which("k6") or shutil.which("k6", path=ROOT / "build-k6/bin")
K6_MISSING = "" if K6 else "k6 is missing: install it, or micromamba to fetch it"
# The error ratio is the shipped one. The other limits are wide, because these tests share the machine and are short.
WIDE_TARGETS = "load:\n  default:\n    p95_ms: 10000\n    error_ratio: 0.01\n    memory_growth_ratio: 10\n"


class LoadRun:
    """Starts at once. `targets` is the text of a targets file, or None for the shipped one."""

    def __init__(self, folder: Path, name: str, node: Node, *options: object, targets: str | None = WIDE_TARGETS,
                 environment: dict[str, str] | None = None) -> None:
        folder.mkdir(parents=True)
        self.report_folder, self.log_file = folder / "report", folder / "output.log"
        command = [ROOT / "tools/load", name, f"http://127.0.0.1:{node.port}", "--out", self.report_folder, *options]
        if targets is not None:
            (folder / "targets.yaml").write_text(targets)
            command += ["--targets", folder / "targets.yaml"]
        inherited = {key: value for key, value in os.environ.items() if key not in ("STAFF_KEY", "METRICS_KEY")}
        with self.log_file.open("wb") as log:
            self.process = subprocess.Popen(list(map(str, command)), stdout=log, stderr=log, env=inherited | (environment or {}), process_group=0)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)  # with its k6
            self.process.wait()

    @property
    def output(self) -> str:
        return self.log_file.read_text(errors="replace")

    def finish(self, exit_code: int, timeout_s: float = 240) -> dict[str, Any]:
        """Waits for the expected exit code, and returns report.json."""
        with self:
            assert self.process.wait(timeout_s) == exit_code, f"exit code {self.process.returncode}:\n{self.output[-6000:]}"
        return json.loads((self.report_folder / "report.json").read_text())


def missed(report: dict[str, Any]) -> set[str]:
    return {check["metric"] for check in report["checks"] if not check["passed"]}


def request_counts(report: dict[str, Any]) -> dict[str, int]:
    return {request["name"]: request["count"] for request in report["requests"]}


def completed_checkouts(node: Node) -> int:
    count, cursor = 0, ""
    while True:
        page = node.request("GET", f"/api/sagas?definition=checkout&status=completed&limit=100{cursor}").json
        count += len(page["items"])
        if "nextCursor" not in page:
            return count
        cursor = f"&cursor={page['nextCursor']}"
