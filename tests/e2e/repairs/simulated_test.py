"""Races, restarts, late compensations and repairs in the simulator, the explorer, timelines and recordings."""
# covers: sim/plan/scenario/saga_format.hpp
import re
import subprocess
import unittest

from bv_node import binary, eventually
from mock_service import Response
from workflow_case import workflow_case

CODE = """
saga("attempt", {
  input = {failures = {"integer", min = 0, max = 4}},
  run = function(run, input)
    run:call(http("provider", "POST", {"attempts"}), {compensate = http("provider", "POST", {"releases"})})
    if run.iteration < input.failures then reject("not_yet", "try again") end
    return run.iteration
  end})

saga("timer", {input = {}, run = function(run) run:sleep(seconds(2)) end})

saga("inbox", {
  input = {}, repeatable = true, owner_signals = {"note"},
  run = function(run)
    run:wait("note")
    run:respond(run.iteration)
    run:call(http("provider", "POST", {"notes"}))
  end})

saga("order", {
  input = {failures = {"integer", min = 0, max = 4}}, owner_signals = {"cancel"},
  run = function(run, input)
    run:publish({stage = "charging"})
    run:set_attributes({kind = "order"})
    run:call(to_saga("timer", run.id .. ".detached", {}, {detached = true}))
    run:call(to_saga("timer", run.id .. ".bound", {}, {wait = false, on_parent_end = "cancel"}))
    run:call(http("provider", "POST", {"charges"}), {timeout = seconds(20),
      compensate = function(charge) return http("provider", "POST", {"refunds", charge.json.id}) end})
    local won = run:race({http("provider", "POST", {"couriers"}), to_saga("timer", run.id .. ".race", {})},
                         {signals = {"cancel"}, timeout = seconds(3)})
    if won.signal then reject("cancelled", "by the customer") end
    run:try_all({http("provider", "POST", {"notes"}), to_saga("timer", run.id .. ".all", {})})
    return run:call(to_saga("attempt", run.id, {failures = input.failures}, {restarts = 2}))
  end})
"""
REPAIRED = """
saga("stuck", {
  input = {},
  run = function(run)
    run:call(http("provider", "POST", {"charges"}), {compensate = http("provider", "POST", {"refunds"})})
    run:call(http("provider", "POST", {"notes"}), {compensate = http("provider", "DELETE", {"missing"})})
    reject("sold_out", "nothing is left")
  end})

saga("large", {input = {}, run = function(run) return #run:call(http("provider", "GET", {"large"})).body end})
"""
SERVICES = """name = "workload"
[sagas]
default_retry = "persistent"
[[service]]
name = "provider"
status = 200
body = '{"id": "c{n}"}'
answer_after = "5ms..4s"
fail_percent = 10
lost_percent = 10
"""


def ask(run: str, command: str, body: str) -> str:
    return f"{{ ask = \"saga/{run}\", command = \"{command}\", body = '{body}' }}"


def start(definition: str, business_id: str, more: str = "") -> str:
    return ask(f"{definition}-{business_id}", "startRun", f'{{"definition": "{definition}"{more}}}')


def client(name: str, *steps: str) -> str:
    return f'[[client]]\nname = "{name}"\nsteps = [{", ".join(steps)}]\n'


def expect(run: str, path: str, *values: str) -> str:
    return f'[[expect]]\nentity = "saga/{run}"\npath = "{path}"\nin = {list(values)}\n'


class simulated_test(workflow_case):
    def sim(self, *words: str, code: int = 0) -> str:
        done = subprocess.run([binary(), "sim", *words, "--lua", "node.lua", "--apps", "none"], cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stdout[-6000:] + done.stderr)
        return done.stdout

    def test_supervision_races_and_repetitions_violate_no_invariant_under_crashes(self) -> None:
        self.write_project(CODE)
        note = start("inbox", "1", ', "signal": {"name": "note"}')
        (self.folder / "scenario.toml").write_text(
            SERVICES + '[world]\ntrace_percent = 100\n[[fault]]\ndo = "crash"\nevery = "4s..15s"\n'
            + client("restarted", start("order", "1", r', "input": "{\"failures\": 2}"'))
            + client("failed", start("order", "2", r', "input": "{\"failures\": 3}"'))
            + client("cancelled", start("order", "3"), '{ wait = "500ms" }', ask("order-3", "cancel", "{}"))
            + client("signalled", start("order", "4", ', "signal": {"name": "cancel"}'))
            + client("writer", note, note, note, '{ wait = "30s" }', note)
            + expect("order-1", "output", "2") + expect("order-2", "status", "compensated") + expect("order-3", "status", "cancelled")
            + expect("order-4", "status", "compensated") + expect("inbox-1", "restarts", "3") + expect("inbox-1", "status", "completed"))
        self.sim("run", "scenario.toml", "--seeds", "1..20")

    def test_the_explorer_has_no_false_finding(self) -> None:
        self.write_project(CODE)
        (self.folder / "workload.toml").write_text(SERVICES)
        self.sim("explore", "--workload", "workload.toml", "--runs", "30", "--seed", "1", "--jobs", "1")

    def test_a_node_shows_a_race_a_restarted_child_and_an_unread_signal(self) -> None:
        self.mock.respond = lambda request: Response(200, b'{"id": "c1"}')
        self.deploy(CODE)
        run = self.start("order", "1", failures=1)
        self.bv("sagas", "signal", run, "unexpected")
        self.rests(run, "completed")
        entries = {(entry["kind"], entry.get("name")): entry for entry in self.timeline(run)}
        self.assertEqual(entries["statusPublished", None]["data"], {"stage": "charging"})
        self.assertEqual(entries["stepCompleted", "call 1 won"]["attempt"]["calls"][1]["target"], "saga/timer-order-1.race")
        self.assertEqual(entries["childRestarted", None]["fault"]["code"], "not_yet")
        self.assertEqual([(entry["kind"], entry["iteration"]) for entry in self.timeline("attempt-order-1")],
                         [("started", 0), ("stepCompleted", 0), ("compensationStarted", 0), ("stepCompensated", 0), ("compensated", 0),
                          ("restarted", 1), ("stepCompleted", 1), ("returned", 1), ("completed", 1)])
        eventually("it is counted", lambda: b"\nbv_saga_unread_signals_total 1\n" in self.node.request("GET", "/metrics").body)

    def test_recordings_replay_repairs_restarts_and_the_payload_limit(self) -> None:
        self.mock.respond = lambda request: Response(404 if request.path == "/missing" else 200, b"x" * 70_000 if request.path == "/large" else b"{}")
        self.deploy(CODE + REPAIRED, "[sagas]\npayload_size_bytes_max = 100_000")
        stuck, large = self.start("stuck", "1"), self.start("large", "1")
        self.rests(stuck, "parked")
        self.bv("deadletters", "skip", stuck, "--reason", "nothing to delete")
        self.rests(stuck, "compensated")
        self.rests(large, "completed")
        for _ in range(2):
            self.bv("sagas", "start", "inbox", "1", "--signal", "note")
            self.rests("inbox-1", "completed")
        self.assertIn("restarted", [entry["kind"] for entry in self.timeline("inbox-1")])
        for run in (stuck, "inbox-1", large):
            scenario = self.node.request("GET", f"/api/bv/sagas/{run}/scenario", headers=self.operator).json["scenario"]
            (self.folder / "recorded.toml").write_text(scenario)
            self.sim("run", "recorded.toml")
        (self.folder / "recorded.toml").write_text(re.sub(r"payload_size_bytes_max = \d+", "", scenario))
        self.assertIn("parked", self.sim("run", "recorded.toml", code=1))


if __name__ == "__main__":
    unittest.main(verbosity=2)
