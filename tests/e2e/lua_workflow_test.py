"""Lua workflows across restarts and edits, in the directory of an embedded node, and in the simulator."""
import json
import re
import subprocess
import unittest
from pathlib import Path
from typing import Any

from bv_node import ROOT, Node, binary, eventually, hosting, temporary_folder
from mock_service import MockService, Response

TIMEOUT_S = 120
RENTAL = """
aggregate("rider", {
  state = {}, commands = {ride = {bike = "text"}}, events = {ride_requested = {bike = "text"}},
  decide = function(_, command) return {"ride_requested", bike = command.bike} end, evolve = function() end})

saga("rental", {
  input = {bike = "text"},
  starts = {["rider.ride_requested"] = function(event, meta) return meta.id, {bike = event.bike} end},
  owner_signals = {"returned"},
  run = function(run, input)
    local lock = run:call(http("locks", "POST", {"locks", input.bike, "unlock"}))
    for _ = 1, 300 do
      for _ = 1, 50000 do end  -- more than one handler call may use, in total
      run:sleep(0)
    end
    local _, report = run:wait("returned", hours(24))
    run:call(to_saga("inspection", run.id, {bike = input.bike}))
    return {session = lock.json.session, station = report.station}
  end})

saga("inspection", {
  input = {bike = "text"},
  steps = {
    {name = "reserve",
     call = function(input) return http("locks", "POST", {"workshop", input.bike}, {json = {fee = eur(2)}}) end,
     compensate = function(input) return http("locks", "POST", {"workshop", input.bike, "cancel"}) end},
    {name = "inspect", call = function(input) return http("locks", "GET", {"bikes", input.bike}) end}}})
"""
TYPED = """
aggregate("schedule", {state = {cents = "integer"}, commands = {earn = {}}, events = {earned = {points = "integer"}%s}, %s
  decide = function() return {"earned", points = 2} end,
  evolve = function(state, event) if event[1] == "credited" then state.cents = state.cents + event.cents end end})
"""


class lua_workflow_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))

    def repl(self, script: str, *arguments: str) -> str:
        done = subprocess.run([binary(), "repl", *arguments, "-"], cwd=self.folder, input=script, capture_output=True,
                              text=True, timeout=TIMEOUT_S)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def test_an_edit_parks_a_run_until_the_file_is_restored(self) -> None:
        locks = MockService()
        self.addCleanup(locks.close)
        locks.respond = lambda request: Response(404 if request.path == "/bikes/lost" else 200, b'{"session": 9007199254740993}')
        script = self.folder / "rental.lua"
        script.write_text(RENTAL)
        (self.folder / "node.toml").write_text(f'[lua]\nfiles = ["rental.lua"]\n[services.locks]\nurl = "{locks.url}"\n')
        node = Node(self.folder, {**hosting(), "BV_AUTH_OPERATORS": "boss,dev"}, config=self.folder / "node.toml")
        self.addCleanup(node.close)
        node.start()

        def run_with(run_id: str, field: str, value: Any) -> Any:
            def state() -> Any:
                return node.request("GET", f"/api/sagas/{run_id}", user="boss").json
            eventually(f"{field} of {run_id} is {value}", lambda: state().get(field) == value, 60)
            return state()

        def restart_with(text: str) -> None:
            node.kill()
            script.write_text(text)
            node.start()

        self.assertTrue(node.request("POST", "/api/actors/rider/ada/ride", {"bike": "b 1"}, user="ada").ok)
        run_with("rental-ada", "awaitedSignals", ["returned"])
        restart_with("\n\n" + RENTAL.replace('"unlock"', '"open"'))
        signal = ("POST", "/api/sagas/rental-ada/signals/returned", {"payload": '{"station": "zoo"}'})
        self.assertEqual([node.request(*signal, user=user).status for user in ("bob", "ada")], [403, 200])
        fault = run_with("rental-ada", "status", "parked")["fault"]
        self.assertEqual(fault["code"], "saga_diverged")
        self.assertRegex(fault["message"], r"/unlock' at rental.lua:11, .*/open' at rental.lua:13")

        restart_with(RENTAL)
        self.assertTrue(node.request("POST", "/api/sagas/rental-ada/redrive", {}, user="boss").ok)
        self.assertEqual(json.loads(run_with("rental-ada", "status", "completed")["output"]), {"session": 2**53 + 1, "station": "zoo"})
        self.assertEqual([(request.path, request.body) for request in locks.requests],
                         [("/locks/b%201/unlock", b""), ("/workshop/b%201", b'{"fee":{"currency":"EUR","minor":200}}'), ("/bikes/b%201", b"")])

        self.repl('start_saga("inspection", "i1", {bike = "lost"})', "--connect", "data/rpc.sock")
        self.assertEqual(run_with("inspection-i1", "status", "compensated")["fault"]["code"], "http_404")
        self.assertEqual(locks.requests[-1].path, "/workshop/lost/cancel")

    def test_an_embedded_node_keeps_workflows_schedules_and_upcasters(self) -> None:
        kept = ("--embedded", "--data-dir", "kept")
        self.repl("""
            saga("greet", {input = {fee = "money"}, run = function(run, input) return input.fee .. " " .. run:wait("go") end})
            schedule("yearly", {rule = "@yearly", saga = "greet", input = {fee = eur(3)}})
            start_saga("greet", "g1", {fee = usd(1)})""" + TYPED % ("", "") + 'schedule("s"):earn()', *kept)
        upcaster = 'upcast = {earned = {to = "credited", convert = function(event) return {cents = event.points * 100} end}},'
        printed = self.repl(TYPED % (', credited = {cents = "integer"}', upcaster) + """
            signal_saga("greet", "g1", "go")
            print(await(saga("greet-g1"), function(run) return run.status == "completed" end, 60).output)
            print(await(actor("bv_schedule", "yearly"), function(yearly) return yearly.exists end, 60).settings.input)""", *kept)
        self.assertEqual(printed, '"1.00 USD go"\n{"fee":{"currency":"EUR","minor":300}}\n')
        self.assertEqual(self.repl('schedule("s").state.cents', *kept), "200\n")

    def test_the_library_of_the_guide_runs_in_the_simulator(self) -> None:
        library = re.findall(r"^```lua file=library.lua\n(.*?)^```$", (ROOT / "docs/develop/lua-sagas.md").read_text(), re.M | re.S)
        (self.folder / "library.lua").write_text(library[0].replace("days(21)", "seconds(2)").replace("days(7)", "seconds(3)"))
        (self.folder / "crowd.toml").write_text('name = "crowd"\nseeds = "1..1"\n[[crowd]]\ntype = "member"\n[[fault]]\ndo = "any"\n')
        done = subprocess.run([binary(), "sim", "run", "crowd.toml", "--lua", "library.lua", "--jobs", "1"], cwd=self.folder,
                              capture_output=True, text=True, timeout=TIMEOUT_S)
        self.assertEqual(done.returncode, 0, done.stdout[-3000:] + done.stderr)
        (self.folder / "quiet.toml").write_text('name = "quiet"\n')
        self.assertEqual(self.repl("""
            local loan = start_saga("loan", "l1", {member = "ada", book = "dune"})
            sim.run(6)
            signal_saga("loan", "l1", "returned")
            await(loan, function(run) return run.status == "completed" end, 60)
            print(member("ada").version, schedules().items[1].id)""", "--sim", "quiet.toml", "--lua", "library.lua"), "2\tmonthly\n")


if __name__ == "__main__":
    unittest.main()
