"""`bv sim explore` as a user runs it."""
import json
import os
import shlex
import signal
import subprocess
import unittest
from pathlib import Path

from bv_node import binary, temporary_folder

TIMEOUT_S = 240

COUNTER = """
aggregate("counter", {
  state = {value = "integer"},
  commands = {add = {}},
  events = {added = {}},
  decide = function(state, command)
    sometimes("negative", state.value < 0)
    return {"added"}
  end,
  evolve = function(state, event) state.value = state.value + 1 end,
})
"""

STAYS_SMALL = """
invariant("stays_small", {
  aggregate = "counter",
  doc = "A counter stays below 2.",
  check = function(state) if state.value >= 2 then return "it is " .. state.value end end,
})
"""


class explore_test(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(temporary_folder()))
        self.command = [str(binary().resolve()), "sim", "explore"]
        (self.directory / "sound.lua").write_text(COUNTER)
        (self.directory / "my bug.lua").write_text(COUNTER + STAYS_SMALL)

    def run_here(self, command, code):
        done = subprocess.run(command, cwd=self.directory, capture_output=True, text=True, timeout=TIMEOUT_S)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def explore(self, *arguments, code=0):
        return self.run_here([*self.command, "--seed", "1", "--jobs", "1", *arguments], code)

    def test_a_finding_is_shrunk_and_its_command_replays_it(self):
        summary = json.loads(self.explore("--lua", "my bug.lua", "--runs", "50", "--stop-at-first", "--no-state",
                                          "--json", code=1).stdout)
        [finding] = summary["findings"]
        self.assertEqual(finding["invariant"], "stays_small")
        self.assertTrue(finding["reproduced"])
        self.assertLess(finding["size_shrunk"], finding["size"])
        self.assertIn("every run violated it as expected", self.run_here(shlex.split(finding["replay"]), 0).stdout)
        self.assertIn("stays_small", (self.directory / summary["report"]).read_text())
        self.assertFalse((self.directory / ".bv-explore/state").exists())

    def test_ctrl_c_saves_the_model_and_the_next_search_continues(self):
        with subprocess.Popen([*self.command, "--lua", "sound.lua", "--minutes", "3", "--jobs", "2", "--json"],
                              cwd=self.directory, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                              start_new_session=True) as search:
            self.assertIn("exploring", search.stderr.readline())
            os.killpg(search.pid, signal.SIGINT)
            summary = json.loads(search.communicate(timeout=TIMEOUT_S)[0])
        self.assertEqual((search.returncode, summary["interrupted"], summary["findings"]), (0, True, []))
        self.assertEqual(len(list(self.directory.glob(".bv-explore/state/model-*.json"))), 1)

        self.assertRegex(self.explore("--lua", "sound.lua", "--runs", "2").stdout, "probes never reached: .*negative")
        self.assertIn("continuing after", self.explore("--lua", "sound.lua", "--runs", "1").stderr)

    def test_a_damaged_model_is_reported_and_kept(self):
        policy = self.directory / "policy.json"
        policy.write_text("{")
        self.assertIn("explorer_state_invalid", self.explore("--lua", "sound.lua", "--state", ".", code=2).stderr)
        self.assertEqual(policy.read_text(), "{")

    def test_storms_run_the_shipped_scenarios(self):
        summary = json.loads(self.explore("--strategy", "storms", "--runs", "1", "--json").stdout)
        self.assertEqual((summary["runs"], summary["states"], summary["findings"]), (1, 0, []))

    def test_usage_errors(self):
        for arguments, message in ((["--strategy", "best"], "bad_strategy"), (["--minutes", "0"], "--minutes"),
                                   (["--domain", "nowhere"], "domain_unknown"),
                                   (["--workload", "missing.toml"], "scenario_not_found"),
                                   (["--out", "sound.lua"], "file_unwritable"),
                                   (["--state", "sound.lua"], "file_unwritable")):
            with self.subTest(arguments):
                self.assertIn(message, self.explore(*arguments, code=2).stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
