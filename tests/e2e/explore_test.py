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

CALLS_A_SERVICE = """
saga("charge", {
  input = {},
  starts = {["counter.added"] = function(event, meta) return meta.id, {} end},
  run = function(run) run:call(http("pay", "POST", {"charges"})) end,
})
"""


class explore_test(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(temporary_folder()))
        self.command = [str(binary().resolve()), "sim", "explore"]
        (self.directory / "sound.lua").write_text(COUNTER)
        (self.directory / "my bug.lua").write_text(COUNTER + STAYS_SMALL)

    def run_here(self, command, code, errors="strict"):
        done = subprocess.run(command, cwd=self.directory, capture_output=True, text=True, errors=errors, timeout=TIMEOUT_S)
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

        scenario = self.directory / finding["file"]
        edited = scenario.read_text().replace("expect_violation", "# expect_violation")
        scenario.write_text(edited)
        [again] = json.loads(self.explore("--lua", "my bug.lua", "--runs", "1", "--no-state", "--json",
                                          code=1).stdout)["findings"]
        self.assertEqual((again["known"], again["file"], again["what"]), (True, finding["file"], finding["what"]))
        self.assertEqual(scenario.read_text(), edited)

    def test_messages_probes_and_paths_keep_their_text(self):
        (self.directory / "it's.lua").write_text(COUNTER.replace("return {", 'sometimes("cut \\xc3") return {', 1) + """
            invariant("small", {aggregate = "counter", check = function(state)
              if state.value == 2 then return "Größe \\xc3 余额为2 \\27[31m" end
            end})""")
        arguments = ["--lua", "it's.lua", "--runs", "50", "--stop-at-first", "--no-state", "--no-shrink", "--out=-x"]
        summary = json.loads(self.explore(*arguments, "--json", code=1).stdout)
        [finding] = summary["findings"]
        self.assertIn("Größe ? 余额为2", finding["what"])
        self.assertIn("Größe 余额为", finding["signature"])
        self.assertIn("cut ?", summary["probes"]["reached"])
        self.assertIn("cut ?", (self.directory / summary["report"]).read_text())
        self.assertIn("余额为2 \\u001b[31m", self.explore(*arguments, code=1).stdout)

        scenario = self.directory / finding["file"]
        scenario.write_text(scenario.read_text().replace("expect_violation", "# expect_violation"))
        output = self.run_here([*shlex.split(finding["replay"]), "--no-shrink"], 1, errors="replace").stdout
        replay = next(line for line in output.splitlines() if line.startswith("replay: "))
        self.assertEqual(shlex.split(replay)[4:7], ["./" + finding["file"], "--lua", "it's.lua"])

    def test_an_undeclared_service_gets_advice_for_the_simulator(self):
        (self.directory / "pay.lua").write_text(COUNTER + CALLS_A_SERVICE.replace('"pay"', 'run.id:sub(1, 3)'))  # no constant names it
        self.assertIn("[[service]]", self.explore("--lua", "pay.lua", "--runs", "50", "--stop-at-first", "--no-shrink",
                                                  code=2).stderr)
        self.assertEqual(list(self.directory.glob(".bv-explore/*.toml")), [])

    def test_closed_descriptors_are_harmless_and_unwritten_results_are_errors(self):
        arguments = ["--lua", "sound.lua", "--runs", "1", "--no-state", "--json"]
        for redirection, code in ((">&- 2>&-", 0), (">/dev/full", 2)):
            self.run_here(["sh", "-c", f'exec "$@" {redirection}', "sh", *self.command, "--seed", "1", *arguments], code)
        (self.directory / "blocked/report.html").mkdir(parents=True)
        self.assertEqual(json.loads(self.explore(*arguments, "--out", "blocked", code=2).stdout)["runs"], 1)

    def interrupt_a_search(self, number):
        with subprocess.Popen([*self.command, "--lua", "sound.lua", "--minutes", "3", "--jobs", "2", "--json"],
                              cwd=self.directory, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                              start_new_session=True, preexec_fn=lambda: signal.signal(number, signal.SIG_DFL)) as search:
            self.assertIn("exploring", search.stderr.readline())
            os.killpg(search.pid, number)
            summary = json.loads(search.communicate(timeout=TIMEOUT_S)[0])
        self.assertEqual((search.returncode, summary["interrupted"], summary["findings"]), (0, True, []))
        self.assertEqual(len(list(self.directory.glob(".bv-explore/state/model-*.json"))), 1)

    def test_sighup_saves_the_model(self):
        self.interrupt_a_search(signal.SIGHUP)

    def test_ctrl_c_saves_the_model_and_the_next_search_continues(self):
        self.interrupt_a_search(signal.SIGINT)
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
        (self.directory / "empty.lua").write_text("-- truncated")
        for arguments, message in ((["--strategy", "best"], "bad_strategy"), (["--minutes", "0"], "--minutes"),
                                   (["--domain", "nowhere"], "domain_unknown"),
                                   (["--workload", "missing.toml"], "scenario_not_found"),
                                   (["--out", "sound.lua"], "file_unwritable"),
                                   (["--lua", "empty.lua", "--runs", "1"], "define no aggregate"),
                                   (["--state", "", "--runs", "1"], "--no-state"),
                                   (["--state", "sound.lua"], "file_unwritable")):
            with self.subTest(arguments):
                self.assertIn(message, self.explore(*arguments, code=2).stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
