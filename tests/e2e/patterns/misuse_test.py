"""A workflow that misuses races, children, responses or its status is parked with the cause and the remedy."""
import json
import subprocess
import unittest
from pathlib import Path

from bv_node import binary, temporary_folder

CHILD = 'to_saga("child", run.id)'
# For each mistake, a part of its message. A script error also names its line.
SCRIPT_ERRORS = {
    "run:race({})": "run:race needs at least one call; use run:wait for signals",
    f"run:race({CHILD})": "the first argument of run:race must be a list",
    f"run:race({{{CHILD}}}, {{signal = 'go'}})": "did you mean `signals`",
    f"run:try_all({{{CHILD}}}, {{compensate = {{false, false}}}})": "`compensate` must have one entry for each call",
    f"run:call({CHILD}, {{compensation_accepts = {{404}}}})": 'write {compensation_accepts = {"http_404"}}',
    f"run:call({CHILD}, {{retry_delay = seconds(2), retry_delay_max = seconds(1)}})": "`retry_delay_max` must not be below `retry_delay`",
    f"run:call({CHILD}, {{restarts = 1}})": "restarts",
    "run:call(to_saga('child', run.id, {}, {restarts = -1}))": "`restarts` must be an integer from 0 to",
    "run:call(to_saga('child', run.id, {}, {on_failure = 'retry'}))": '`on_failure` must be "compensate", "continue" or "escalate"',
    "run:call(to_saga('child', run.id, {}, {on_parent_end = true}))": '`on_parent_end` must be "cancel_if_compensated", "cancel" or "abandon"',
    "run:call(to_saga('child', run.id, {}, {detached = true, wait = true}))": "a run neither waits for a `detached` child nor cancels it",
    "run:call(to_saga('child', run.id, {}, {payload = 1}))": "a start with a `payload` needs a `signal`",
    "run:set_attributes({city = {}})": 'write run:set_attributes({city = "Oslo"})',
    "run:set_attributes({['a city'] = 1})": "an attribute's name must be up to 64 letters",
    "run:admit(nil, {'go'})": 'write run:admit("USER", {"SIGNAL"})',
    "run:reject_signal()": 'write run:reject_signal("CODE", "MESSAGE")',
    "run:patched()": 'write run:patched("NAME")',
    "run:random(10)": "run:random has too many arguments",
    "run.uuid()": "write run:uuid(…) with a colon",
    f"run:call({CHILD}, {{compensate = function() return 'refund' end}}) reject('no')": "a compensation must be a call",
    f"run:call({CHILD}, {{compensate = function() run:sleep(days(1)) end}}) reject('no')": "in one that builds a compensation",
}
EXCEEDED_LIMITS = {
    "run:publish(string.rep('x', 20000))": "status",
    "for n = 1, 17 do run:set_attributes({['a' .. n] = n}) end": "16 attributes",
    "for n = 1, 17 do run:admit('user' .. n) end": "16 participants",
}
CHILD_SAGA = 'saga("child", {run = function(run, input) return 1 end})'


class misuse_test(unittest.TestCase):
    def repl(self, definitions: list[str], script: str) -> list[str]:
        folder = Path(self.enterContext(temporary_folder()))
        (folder / "cases.lua").write_text("\n".join(definitions))
        done = subprocess.run([binary(), "repl", "--embedded", "--lua", "cases.lua", "-"], cwd=folder, input=script,
                              capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout.splitlines()

    def test_each_mistake_parks_its_run_with_a_clear_message(self) -> None:
        cases = SCRIPT_ERRORS | EXCEEDED_LIMITS
        definitions = [f'saga("case{line}", {{run = function(run) {code} end}})' for line, code in enumerate(cases, 1)]
        printed = self.repl([*definitions, CHILD_SAGA], f"""
            for line = 1, {len(cases)} do
              local state = await(start_saga("case" .. line, "r"), function(run) return not run.status:match("ing$") end, 30)
              local fault = state.steps[1] and state.steps[1].fault or state.fault  -- a compensation's error is in its step
              print(json.encode({{state.status, fault.code, fault.message}}))
            end""")
        for line, (code, fault) in enumerate(zip(cases, printed, strict=True), 1):
            with self.subTest(code):
                status, error_code, message = json.loads(fault)
                self.assertEqual((status, error_code), ("parked", "script_failed" if code in SCRIPT_ERRORS else "saga_update_invalid"), message)
                self.assertIn(cases[code], message)
                if code in SCRIPT_ERRORS:
                    self.assertIn(f"cases.lua:{line}:", message)


if __name__ == "__main__":
    unittest.main(verbosity=2)
