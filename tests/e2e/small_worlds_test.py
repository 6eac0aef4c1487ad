# covers: sim/explore/small_worlds.cpp sim/explore/untested.cpp sim/explore/workload/*.cpp
# covers: tools/server/lua/defined/source_hints.cpp tools/cli/bv/simulation/apps_under_test.cpp
"""Generated requests, enumerated faults and the list of untested parts, on the domains of the evaluation and on small ones.

    python3 tests/e2e/small_worlds_test.py
"""
import json
import subprocess
import sys
import unittest
from pathlib import Path

from bv_node import binary, temporary_folder

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools"))
from explorer_evaluation.bugs import read_set

BUGS = {bug.name: bug for name in ("tuning", "held-back") for bug in read_set(name)}

SAFE = """
aggregate("safe", {
  state = {opened = "boolean"},
  commands = {knock = {}, open = {code = {"text", min = 1}}},
  events = {knocked = {}, opened = {}},
  decide = function(state, command)
    if command[1] == "knock" then return {"knocked"} end
    if command.code:reverse() ~= ("sesame"):upper() then reject("wrong_code", "the code is wrong") end
    return {"opened"}
  end,
  evolve = function(state, event) state.opened = event[1] == "opened" end,
})
saga("guard", {
  input = {safe = "text"},
  starts = {["safe.knocked"] = function(event, meta) return meta.id .. "." .. meta.version, {safe = meta.id} end},
  run = function(run, input)
    if run:call(state_of("safe", input.safe)).opened then
      run:sleep(seconds(1))
    end
    --[[ run:sleep(seconds(2))
    run:sleep(seconds(3)) ]] log("run:wait(nothing)")
    run:call(http("alarm", "POST", {"rings"}))
  end,
})
"""
SLEEP_LINE = SAFE.splitlines().index("      run:sleep(seconds(1))") + 1


class small_worlds_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))

    def sim(self, *words, code):
        done = subprocess.run([binary().resolve(), "sim", *words, "--no-shrink", "--jobs", "1"], cwd=self.folder, capture_output=True, text=True,
                              timeout=500)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def explore(self, *words, runs, code, seed=1):
        """`random` does not depend on measured time, so each search is the same on every machine."""
        return self.sim("explore", *words, "--strategy", "random", "--seed", str(seed), "--runs", str(runs), "--stop-at-first", "--no-state",
                        code=code)

    def explore_source(self, source, *words, runs, code):
        (self.folder / "safe.lua").write_text(source)
        return self.explore("--lua", "safe.lua", *words, runs=runs, code=code)

    def test_each_bug_of_the_evaluation_fails_its_witness_and_the_correct_domain_does_not(self):
        for bug in BUGS.values():
            for planted in (True, False):
                with self.subTest(bug.name, planted=planted):
                    self.sim("run", bug.scenario, "--apps", "none", *bug.arguments(self.folder, planted), code=int(planted))

    def test_bugs_that_need_references_lists_signals_timers_races_and_lost_responses_are_found(self):
        for name, invariant in (("delivery.repeated-dish", "no_dish_oversold"), ("freight.proof-trusted", "handlers_succeed"),
                                ("lending.lapsed-offer-keeps-credit", "credit_follows_loans"), ("lending.withdraw-during-payout", "sagas_end"),
                                ("hotel.retry-new-key", "repeated_effect"), ("hotel.cancellable-confirm", "guests_pay_what_they_owe")):
            with self.subTest(name):
                bug = BUGS[name]
                seed = 5 if name == "hotel.cancellable-confirm" else 1  # it takes hundreds of runs, and with some seeds over 1,000
                done = self.explore(*bug.arguments(self.folder, True), *bug.search_arguments(), "--json", runs=1000, code=1, seed=seed)
                [finding] = json.loads(done.stdout)["findings"]
                self.assertEqual((finding["invariant"], finding["reproduced"]), (invariant, True))
                self.sim("run", finding["file"], *bug.arguments(self.folder, False), code=1)  # it expects the violation

    def test_a_search_with_a_seed_repeats_itself_and_has_large_plans(self):
        bug = BUGS["lending.overpayment"]
        first, second = (json.loads(self.explore(*bug.arguments(self.folder, False), *bug.search_arguments(), "--json", runs=60, code=0).stdout)
                         for _ in range(2))
        self.assertEqual((first["states"], first["untested"], first["invalid_plans"]), (second["states"], second["untested"], 0))
        self.assertTrue(0 < first["large_runs"] < 15, first["large_runs"])

    def test_the_summary_names_what_was_not_tested(self):
        summary = json.loads(self.explore_source(SAFE, "--json", runs=20, code=0).stdout)
        self.assertEqual(summary["untested"], [{"kind": "command", "name": "safe.open", "reason": "usually rejected with wrong_code"},
                                               {"kind": "event", "name": "safe.opened", "reason": ""},
                                               {"kind": "step", "name": f"guard:safe.lua:{SLEEP_LINE}", "reason": ""}])
        self.assertIn("safe.open (usually rejected with wrong_code)", (self.folder / summary["report"]).read_text())
        self.assertIn("the service alarm", summary["warnings"][0])

    def test_untested_parts_can_fail_the_search(self):
        done = self.explore_source(SAFE, "--fail-untested", "--allow-untested", "safe.open", runs=20, code=1)
        self.assertIn("Events never emitted:\n  safe.opened\n", done.stdout)
        self.assertIn("not tested: safe.opened, guard:", done.stderr)
        self.explore_source(SAFE, "--fail-untested", "--allow-untested", "safe.*", "--allow-untested", f"guard:safe.lua:{SLEEP_LINE}",
                            runs=20, code=0)

    def test_a_compensation_that_needs_the_result_of_a_failing_call_is_no_finding(self):
        source = SAFE.replace('{"rings"}))', '{"rings"}), {compensate = function(ring) return http("alarm", "DELETE", {ring.json.id}) end})')
        self.explore_source(source, runs=150, code=0)

    def test_one_event_and_a_pattern_with_a_length_are_fully_tested(self):
        self.explore_source("""aggregate("payee", {state = {iban = "text"}, events = {saved = {}},
            commands = {save = {iban = {"text", min = 15, max = 22, pattern = "[A-Z]{2}[0-9]{2}([A-Z0-9]{4})+"}}},
            decide = function() return {"saved"} end, evolve = function() end})""", "--fail-untested", runs=3, code=0)

    def test_a_built_in_domain_that_the_code_calls_gets_its_workload_and_is_not_reported(self):
        source = """saga("look", {input = {account = {"text", min = 1, refers = "account"}}, run = function(run, input)
              if not run:call(state_of("account", input.account)) then reject("no_account") end
            end})"""
        self.explore_source(source, "--fail-untested", runs=20, code=0)

    def test_a_service_that_is_never_called_gets_a_warning(self):
        (self.folder / "typo.toml").write_text('name = "typo"\n[[service]]\nname = "alram"\nstatus = 200\n')
        self.assertIn("no request took effect at the service alram", self.explore_source(SAFE, "--workload", "typo.toml", runs=2, code=0).stderr)

    def test_the_expected_calls_of_a_workload_are_checked(self):
        tables = 'name = "calls"\n[[service]]\nname = "alarm"\nstatus = 200\n[[expect_calls]]\nservice = "alarm"\n'
        (self.folder / "calls.toml").write_text(tables + "min = 1000\n")
        self.explore_source(SAFE, "--workload", "calls.toml", runs=5, code=0)
        (self.folder / "calls.toml").write_text(tables + "distinct = true\n")
        self.assertIn("extra_effect: alarm accepted the same request", self.explore_source(SAFE, "--workload", "calls.toml", runs=20, code=1).stdout)

    def test_only_the_applications_that_the_code_names_are_hosted(self):
        failing = 'invariant("never", {at_end = function() return false end})'
        for source, apps in ((SAFE, "[]"), (SAFE.replace('"safe', '"order'), "[]"),
                             (SAFE.replace('state_of("safe"', 'state_of("account"'), '["wallet"]')):
            [finding] = json.loads(self.explore_source(source + failing, "--json", runs=1, code=1).stdout)["findings"]
            scenario = self.folder / finding["file"]
            self.assertIn(f"\napps = {apps}\n", scenario.read_text())
            scenario.unlink()


if __name__ == "__main__":
    unittest.main(verbosity=2)
