"""An export directory under test, and a Lua domain that fills it."""
import contextlib
import gzip
import json
import subprocess
from pathlib import Path
from typing import Any

from bv_node import Node, binary, eventually

TIMEOUT_S = 120
METER = """
aggregate("meter", {
  state = {total = "integer"},
  commands = {read = {amount = "integer", note = "text", times = "integer"}},
  events = {
    measured = {amount = "integer", note = "text", ratio = "number", valid = "boolean", at = "instant",
                parts = {list = "integer"}, %s},
    unused = {why = "text"},
  },
  decide = function(state, command, context)
    local events = {}
    for i = 1, command.times do
      events[i] = {"measured", amount = command.amount, note = command.note, ratio = 0.1, valid = true, at = context.now,
                   parts = {command.amount}, %s}
    end
    return events
  end,
  evolve = function(state, event) state.total = state.total + 1 end,
})
"""
FIRST_VERSION, WITH_UNIT = METER % ("", ""), METER % ('unit = {"text", since = 2}', 'unit = "kWh"')


def meter_node(folder: Path) -> Node:
    node = Node(folder, {"BV_LUA_FILES": folder / "meter.lua", "BV_NODE_SAMPLE_DATA": "false"})
    (folder / "meter.lua").write_text(FIRST_VERSION)
    return node


def add_unit_field(node: Node) -> None:
    assert node.stop() == 0
    (node.folder / "meter.lua").write_text(WITH_UNIT)
    node.start()


def measure(node: Node, meter: str, amount: int = 1, note: str = "", times: int = 1) -> None:
    answer = node.request("POST", f"/api/actors/meter/{meter}/read", {"amount": amount, "note": note, "times": times}, "ada")
    assert answer.ok, answer.body


def connection_of(node: Node) -> list[str]:
    return ["--connect", str(node.folder / "data/rpc.sock")]


def event_ids(node: Node, pattern: str) -> list[str]:
    done = subprocess.run([binary(), "events", "--type", pattern, "--json", *connection_of(node)], capture_output=True, text=True,
                          timeout=TIMEOUT_S, check=True)
    return sorted(json.loads(line)["eventId"] for line in done.stdout.splitlines())


class Export:
    def __init__(self, directory: Path, node: Node) -> None:
        self.directory, self.node = directory, node

    def spawn(self, *options: str) -> subprocess.Popen[str]:
        return subprocess.Popen([binary(), "analytics", "export", "--to", self.directory, "--json", *connection_of(self.node), *options],
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)

    def spawn_until_commit(self, *options: str) -> subprocess.Popen[str]:
        """Starts a run with the smallest batches, and returns when it has committed one or ended."""
        state = self.directory / "export.json"
        before = state.exists() and state.read_text()
        process = self.spawn("--batch-bytes", "1", *options)
        with contextlib.suppress(AssertionError):  # the caller ends the process and checks the files
            eventually("a batch is committed", lambda: process.poll() is not None or before != (state.exists() and state.read_text()),
                       TIMEOUT_S, interval_s=0.001)
        return process

    def run(self, *options: str, code: int = 0) -> Any:
        """Returns the summary or, if `code` is not 0, the error."""
        process = self.spawn(*options)
        try:
            out, errors = process.communicate(timeout=TIMEOUT_S)
        finally:
            process.kill()
        assert process.returncode == code, f"exit code {process.returncode}\n{out}{errors}"
        return json.loads(out) if code == 0 else json.loads(errors[errors.index('{"error"'):].splitlines()[0])["error"]

    def files(self, tables: str = "*") -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in self.directory.glob(f"{tables}/*/*.jsonl.gz")}

    def rows(self, tables: str = "*") -> list[dict[str, Any]]:
        return [json.loads(line) for content in self.files(tables).values() for line in gzip.decompress(content).splitlines()]

    def ids(self, tables: str = "*") -> list[str]:
        return sorted(row["_event_id"] for row in self.rows(tables))
