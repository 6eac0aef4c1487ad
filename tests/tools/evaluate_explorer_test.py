"""tools/evaluate_explorer with a shell script in place of the program, and its list of bugs."""
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tools"))
from explorer_evaluation.bugs import SCENARIO_INVARIANTS, read_mutants, read_set
from explorer_evaluation.results import Key, Results, Settings, Trial
from explorer_evaluation.tables import complete_rows, render

BUGS = read_set("older-runtime")
MUTANTS = [*read_mutants(newer=False), *read_mutants(newer=True)]
FIRST, SECOND = BUGS[0].name, BUGS[1].name
SUBSET = ("--bug", FIRST, "--strategy", "random", "--strategy", "bandit")


def report(detected_after=None, cpu_seconds=60, invariant="settles", reproduced=True):
    findings = [{"invariant": invariant, "cpu_seconds": detected_after, "file": __file__, "reproduced": reproduced}] if detected_after else []
    return f"echo '{json.dumps({'runs': 7, 'cpu_seconds': cpu_seconds, 'interrupted': False, 'findings': findings})}'; exit {len(findings)}"


def replay(*invariants, cpu_seconds=1):
    return f"echo '{json.dumps({'violations': [{'invariant': name} for name in invariants], 'cpu_seconds': cpu_seconds})}'; exit 1"


class bugs_test(unittest.TestCase):
    def test_the_halves_are_large_enough_mostly_real_and_split_by_date(self):
        newer = read_set("runtime")
        self.assertLess(max(bug.date for bug in BUGS), min(bug.date for bug in newer))
        for bugs in (BUGS, newer):
            self.assertGreaterEqual(len(bugs), 12)
            self.assertGreater(sum(bug.origin != "invented" for bug in bugs), len(bugs) / 2)

    def test_each_bug_is_a_mutant_with_a_general_invariant(self):
        patterns = ("sim/hunt/mutants_*.cpp", "actors/**/sim/mutants.cpp", "actors/shared/processor/sim/*.cpp", "protocols/**/sim/mutants.cpp")
        lists = "".join(path.read_text() for pattern in patterns for path in ROOT.glob(pattern))
        shipped = {path.stem for top in ("actors", "protocols") for path in ROOT.glob(f"{top}/**/scenarios/*.toml")}
        for bug in MUTANTS:
            with self.subTest(bug.name):
                self.assertTrue(re.search(rf'\{{"{bug.name}",\s*"[A-Z]', lists))
                self.assertNotIn(bug.invariant, SCENARIO_INVARIANTS)
                self.assertIn(bug.origin, ("simulation", "processes", "other", "invented"))
                self.assertTrue(not bug.scenario or bug.scenario in shipped or (ROOT / bug.scenario).is_file())

    def test_each_mutant_without_a_scenario_is_evaluated(self):
        listed = (ROOT / "sim/hunt/mutants_found.cpp").read_text().partition("evaluation_mutants()")[2]
        self.assertLessEqual(set(re.findall(r'\{"([\w-]+)",', listed)), {bug.name for bug in MUTANTS})


class tables_test(unittest.TestCase):
    def render(self, seconds):
        trials = {Key(bug, strategy, number): Trial("found" if value < 60 else "missed", value, 30, "", 2)
                  for (bug, strategy), values in seconds.items() for number, value in enumerate(values, 1)}
        results = Results(Settings("", 60, 1, "test"), trials)
        strategies = list(dict.fromkeys(strategy for _, strategy in seconds))
        return render(results, complete_rows(results, BUGS, strategies, 5), strategies)

    def test_a_miss_counts_with_the_cap_and_one_trial_finds_a_bug(self):
        text = self.render({(FIRST, "random"): [10, 60], (SECOND, "random"): [60, 60]})
        for line in (f"| `{FIRST}` | 35.0 (1/2) |", "| All trials | 47.5 (1/4) |", "| Bugs found | 1 of 2 |", "| Runs per CPU second | 15.0 |"):
            self.assertIn(line, text)

    def test_a_trial_counts_only_when_all_strategies_have_completed_it(self):
        self.assertIn("| 10.0 (1/1) | 5.0 (1/1) |", self.render({(FIRST, "random"): [10, 60], (FIRST, "rl"): [5]}))


class command_test(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.program, self.stored = self.directory / "bv", self.directory / "results/trials.jsonl"
        self.install()

    def install(self, bandit=report(6), run=replay()):
        self.program.write_text(f'#!/bin/sh\necho "$*" >>calls\ncase "$2 $4" in\nrun*) {run};;\n*bandit) {bandit};;\n*) {report()};;\nesac\n')
        self.program.chmod(0o755)

    def command(self, *options):
        return [ROOT / "tools/evaluate_explorer", self.program, "--set", "older-runtime", "--results", "results",
                "--trials", "1", "--jobs", "2", *options]

    def evaluate(self, *options, status=0):
        done = subprocess.run(self.command(*options), cwd=self.directory, capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout + done.stderr

    def searches(self):
        return [line for line in (self.directory / "calls").read_text().splitlines() if line.startswith("sim explore")]

    def test_strategies_get_the_same_budget_and_seed_and_no_hint(self):
        self.assertIn("| 60.0 (0/1) | 6.0 (1/1) |", self.evaluate(*SUBSET))
        first, second = (re.sub(r" --(strategy|out) \S+", "", line) for line in self.searches())
        self.assertEqual(first, second)
        self.assertRegex(first, rf"^sim explore --plant {FIRST} --cpu-seconds 60 --seed \d+ --stop-at-first --no-state --no-shrink --jobs 1 --json$")

    def test_it_resumes_after_an_incomplete_line_and_only_with_the_same_settings(self):
        self.evaluate(*SUBSET)
        with self.stored.open("a") as file:
            file.write('{"key": {"bu')
        self.evaluate(*SUBSET, "--trials", "2")
        self.assertEqual(len(self.searches()), 4)
        self.assertEqual(len({re.search(r"--seed (\d+)", line)[1] for line in self.searches()}), 2)
        self.assertIn("6.0 (2/2)", self.evaluate(*SUBSET, "--trials", "5", "--report"))
        self.assertIn("another --cap", self.evaluate(*SUBSET, "--cap", "30", status=2))
        self.install(bandit=report(1))
        self.assertIn("another program", self.evaluate(*SUBSET, status=2))

    def test_a_detection_after_the_cap_is_a_miss(self):
        self.install(bandit=report(61))
        self.assertIn("| 60.0 (0/1) | 60.0 (0/1) |", self.evaluate(*SUBSET))

    def test_a_finding_that_also_fails_without_the_mutant_fails_the_evaluation(self):
        self.install(run=replay("log_sound"))
        self.assertIn("| Unrelated findings | 0 | 1 |", self.evaluate(*SUBSET, status=1))
        self.assertTrue((self.stored.parent / f"findings/{FIRST}-bandit-1.toml").is_file())

    def test_a_finding_that_does_not_replay_or_is_only_slow_is_not_a_detection(self):
        for bandit, run, status in ((report(6, reproduced=False), replay(), 1), (report(6, invariant="crashes", reproduced=False), replay(), 0),
                                    (report(26, invariant="ends"), replay(cpu_seconds=25), 1), (report(26, invariant="ends"), replay(), 0)):
            self.stored.unlink(missing_ok=True)
            self.install(bandit=bandit, run=run)
            self.evaluate("--bug", FIRST, "--strategy", "bandit", status=status)

    def test_a_search_that_fails_or_ends_early_is_not_stored(self):
        for bandit, message in (("echo no mutants >&2; exit 2", "no mutants"), (report(cpu_seconds=3), "3.0 of 60 CPU seconds")):
            self.stored.unlink(missing_ok=True)
            self.install(bandit=bandit)
            self.assertIn(message, self.evaluate("--strategy", "bandit", "--jobs", "1", status=2))
            self.assertEqual(len(self.stored.read_text().splitlines()), 1)

    def test_a_bug_needs_its_set(self):
        self.assertIn("the set older-runtime has no bug", self.evaluate("--bug", read_set("runtime")[0].name, status=2))

    def test_a_domain_bug_is_planted_for_the_search_and_not_for_its_replay(self):
        bug = read_set("tuning")[0]
        self.install(bandit=f'cp "$6" searched.lua; {report(6)}', run=f'cp "$5" replayed.lua; {replay()}')
        self.assertIn("| 6.0 (1/1) |", self.evaluate("--set", "tuning", "--bug", bug.name, "--strategy", "bandit"))
        correct = (bug.domain / "domain.lua").read_text()
        self.assertEqual((self.directory / "searched.lua").read_text(), correct.replace(bug.old, bug.new))
        self.assertEqual((self.directory / "replayed.lua").read_text(), correct)

    def test_check_accepts_only_a_general_invariant(self):
        for invariant, status in (("settles", 0), ("awaited", 1)):
            self.install(run=replay(invariant))
            self.evaluate("--check", "--bug", FIRST, status=status)

    def test_an_interruption_ends_the_search_and_a_second_evaluation_is_refused(self):
        os.mkfifo(self.directory / "started")
        self.install(bandit="echo $$ >started; exec tail -f /dev/null")
        options = ("--bug", FIRST, "--strategy", "bandit")
        with subprocess.Popen(self.command(*options), cwd=self.directory, stderr=subprocess.DEVNULL) as process:
            try:
                search = int((self.directory / "started").read_text())
                self.assertIn("another evaluation", self.evaluate(*options, status=2))
            finally:
                process.send_signal(signal.SIGTERM)
            self.assertEqual(process.wait(timeout=30), 130)
        self.assertFalse(Path(f"/proc/{search}").exists())


if __name__ == "__main__":
    unittest.main()
