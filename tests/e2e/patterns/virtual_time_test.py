"""The examples of docs/examples/patterns that take minutes or months, or run under many crashes, in the simulator."""
import subprocess
import unittest
from pathlib import Path

from bv_node import binary, temporary_folder
from example_case import EXAMPLES

SCENARIO = """name = "patterns"
[[service]]
name = "provider"
path = "/payments/*"
body = '{"id": "p1", "status": "pending"}'
times = 3
[[service]]
name = "provider"
path = "/payments/*"
body = '{"id": "p1", "status": "paid"}'
[[service]]
name = "provider"
path = "/*"
body = '{"id": "p1", "status": "pending", "courier": "kim"}'
[[service]]
name = "provider"
path = "/jobs/*"
"""
HELPERS = """
local function output(run)
  return json.decode(await(run, function(state) return state.status == "completed" end, 30).output)
end
local function pass(duration) sim.run(duration / seconds(1)) end
local function crash() sim.fault("crash", {node = "n1", down = "2s"}) pass(seconds(30)) end
"""
CRASHES = """name = "crashes"
[[service]]
name = "provider"
path = "/*/*"
answer_after = "5ms..2s"
lost_percent = 5
[[fault]]
do = "crash"
every = "3s..10s"
"""
FINISH = "\nlocal verdict = sim.finish()\nexpect(verdict.verdict, 'ok', json.encode(verdict))\n"


class virtual_time_test(unittest.TestCase):
    def check(self, example: str, script: str, scenario: str = SCENARIO) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        (folder / "scenario.toml").write_text(scenario)
        done = subprocess.run([binary(), "repl", "--sim", "scenario.toml", "--lua", EXAMPLES / example, "-"], cwd=folder,
                              input=HELPERS + script + FINISH, capture_output=True, text=True, timeout=240)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_reminders(self) -> None:
        self.check("timers.lua", """
            local due = now() + days(30)
            local run = start_saga("reminders", "i1", {due = due})
            pass(days(65))
            expect(run.state.waits_until, due + days(60))
            signal_saga("reminders", "i1", "postpone", {days = 10})
            crash()
            pass(days(30))
            expect(run.state.waits_until, due + days(70))
            pass(days(6))
            expect(#run.state.steps, 1, "the history does not grow")
            signal_saga("reminders", "i1", "paid")
            expect(output(run).sent, 3)""")

    def test_a_race_with_a_timer(self) -> None:
        self.check("timers.lua", """
            local fast, slow = start_saga("shipment", "fast"), start_saga("shipment", "slow")
            pass(minutes(59))
            signal_saga("packing", "shipment-fast", "packed", "p1")
            expect(json.encode(output(fast)), '{"apologized":false,"parcel":"p1"}')
            crash()
            pass(minutes(2))
            expect(slow.state.steps[2].name, "provider POST /mails")
            expect(slow.state.steps[2].status, "done")
            signal_saga("packing", "shipment-slow", "packed", "p2")
            expect(json.encode(output(slow)), '{"apologized":true,"parcel":"p2"}')""")

    def test_polling(self) -> None:
        self.check("callback.lua", """
            local run, pauses = start_saga("payment", "p", {amount = 1}), {}
            for poll = 1, 4 do
              local state = await(run, function(state) return state.iteration == poll and #state.awaited_signals > 0 end, 30)
              local pause = math.ceil((state.waits_until - now()) / seconds(1))
              expect(pause, ">=", 299)
              expect(pause, "<=", 360)
              pauses[pause] = true
              pass(seconds(pause))
            end
            expect(output(run).id, "p1")
            expect(next(pauses, (next(pauses))) ~= nil, true, "the pauses differ")""")

    def test_a_late_courier(self) -> None:
        self.check("delivery.lua", """
            local run = start_saga("delivery", "d", {city = "Oslo"})
            pass(minutes(59))
            as("kim", function() signal_saga("delivery", "d", "collected") end)
            pass(minutes(59))
            expect(run.state.published, '{"stage":"collected"}')
            pass(minutes(2))
            expect(run.state.status, "compensated")
            expect(run.state.fault.code, "courier_late")
            expect(run.state.published, '{"stage":"failed"}')""")

    def test_rate_limiter(self) -> None:
        self.check("rate_limiter.lua", """
            local function delays(wave, count)
              local start = now()
              local runs = parallel(count, function(number) return start_saga("text_message", wave .. number, {customer = "ada"}) end)
              local other = start_saga("text_message", wave, {customer = "bob"})
              local delays = {}
              for number, run in ipairs(runs) do delays[number] = (at(output(run).sent_at) - start) // seconds(1) end
              expect(at(output(other).sent_at) - start, "<", seconds(1))
              table.sort(delays)
              return table.concat(delays, " ")
            end
            expect(delays("a", 5), "0 0 0 10 20")
            crash()
            pass(minutes(10))
            expect(delays("b", 4), "0 0 0 10")""")

    def test_a_mutex_under_crashes(self) -> None:
        self.check("semaphore.lua", """
            local runs = parallel(20, function(number)
              local input = {room = "r", printers = 1, priority = number % 3}
              while not pcall(start_saga, "print_job", tostring(number), input) do sleep(1) end
              return saga("print_job-" .. number)
            end)
            pass(minutes(10))
            local turns = {}
            for number, run in ipairs(runs) do
              local state = run.state
              expect(state.status, "completed")
              turns[number] = {granted = state.steps[2].finished_at, printed = state.steps[3].finished_at}
            end
            table.sort(turns, function(a, b) return a.granted < b.granted end)
            for turn = 2, 20 do expect(turns[turn].granted, ">=", turns[turn - 1].printed) end
            expect(saga("semaphore-r").state.status, "completed")""", CRASHES)

    def test_a_sliding_window_under_crashes(self) -> None:
        self.check("sliding_window.lua", """
            local run = start_saga("import", "i", {count = 60})
            pass(minutes(10))
            expect(output(run).imported, 60)""", CRASHES)


if __name__ == "__main__":
    unittest.main(verbosity=2)
