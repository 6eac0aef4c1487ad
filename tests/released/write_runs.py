"""Writes runs.tar.xz: the data of a released node that was killed while its runs waited in every way that it knew.

usage: BV_BINARY=RELEASED_BV write_runs.py DIRECTORY
"""
import json
import sys
import tarfile
import unittest
from pathlib import Path

E2E = Path(__file__).resolve().parents[1] / "e2e"
sys.path[:0] = [str(E2E), str(E2E / "repairs")]
from bv_node import eventually  # noqa: E402
from mock_service import Response  # noqa: E402
from workflow_case import workflow_case  # noqa: E402

CODE = """
local function post(run, name) return http("provider", "POST", {run.id, name}) end
local function delete(run, name) return http("provider", "DELETE", {run.id, name}) end

local waits = {
  signal = function(run) return select(2, run:wait("go")) end,
  timeout = function(run) return run:wait("go", seconds(20)) or "timed out" end,
  sleep = function(run) run:sleep(seconds(20)) return select(2, run:wait("go")) end,
  child = function(run) return run:call(to_saga("leg", "1", {number = 1})) end,
  retry = function(run) return #run:all({post(run, "seat"), post(run, "busy")}, {attempts = 1000}) end,
  parked = function(run)
    run:call(post(run, "hotel"), {compensate = delete(run, "missing")})
    reject("sold_out", "nothing is left")
  end,
}

saga("trip", {
  input = {wait = "text"},
  run = function(run, input)
    run:call(post(run, "charge"), {compensate = delete(run, "charge")})
    local result = waits[input.wait](run)
    run:call(post(run, "confirm"))
    return {result = result}
  end,
})

saga("leg", {
  input = {number = "integer"},
  run = function(run, input)
    if input.number == 1 then run:sleep(1) return run:continue_with{number = 2} end
    run:wait("go")
    return {number = input.number}
  end,
})

saga("approval", {input = {}, deadline = days(3650), steps = {{name = "approve", signal = "go"}}})
"""


class writer(workflow_case):
    applications = {"BV_NODE_SAMPLE_DATA": "false"}  # that release has no `apps`

    def runTest(self) -> None:
        statuses = {"busy": 503, "missing": 404}
        self.mock.respond = lambda request: Response(statuses.get(request.path.rpartition("/")[2], 200))
        self.deploy(CODE)
        for wait in ("signal", "child", "parked", "timeout", "sleep", "retry"):
            self.start("trip", wait, wait=wait)
        self.start("approval", "1")
        for run in ("trip-signal", "trip-timeout", "leg-1"):
            self.waiting(run)
        self.rests("trip-parked", "parked")
        self.bv("sagas", "signal", "trip-sleep", "go", "early")
        eventually("a call is retried", lambda: self.requests().count("POST /trip-retry/busy") > 1)
        self.assertEqual([self.state(run)["status"] for run in ("trip-timeout", "trip-sleep")], ["running"] * 2)
        self.node.kill()
        keys = {f"{request.method} {request.path}": request.headers["Idempotency-Key"] for request in self.mock.requests}
        (self.folder / "keys.json").write_text(json.dumps(keys, indent=1))

        def without_machine_details(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
            entry.uname = entry.gname = ""
            return None if Path(entry.name).name.startswith(("LOG", "OPTIONS")) and entry.isfile() else entry

        with tarfile.open(Path(sys.argv[1], "runs.tar.xz"), "w:xz") as archive:
            for name in ("data", "node.lua", "keys.json"):
                archive.add(self.folder / name, name, filter=without_machine_details)


if __name__ == "__main__":
    sys.exit(not unittest.TextTestRunner().run(writer()).wasSuccessful())
