"""Each regression scenario fails under the mutant that it names. Needs a build with -Dmutants=true.

    BV_BINARY=build-mutants/bv python3 tests/sim/regressions_test.py
"""
import json
import os
import subprocess
import tomllib
import unittest
from pathlib import Path

# A scenario that finds its bug with a single lucky seed stops finding it when the schedule changes.
FAILING_SEEDS_MIN = 3


class regressions_test(unittest.TestCase):
    def failing_seeds(self, scenario, *options):
        if scenario.with_suffix(".lua").exists():
            options += ("--lua", scenario.with_suffix(".lua"))
        done = subprocess.run([os.environ["BV_BINARY"], "sim", "run", scenario, "--json", "--no-shrink", *options],
                              capture_output=True, text=True, timeout=600)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return [run["seed"] for run in map(json.loads, done.stdout.splitlines()) if run["verdict"] != "ok"]

    def test_each_scenario_passes_without_its_mutant_and_fails_with_it(self):
        scenarios = sorted((Path(__file__).parent / "regressions").glob("*.toml"))
        self.assertTrue(scenarios)
        for scenario in scenarios:
            with self.subTest(scenario.stem):
                mutant = tomllib.loads(scenario.read_text())["mutant"]
                self.assertEqual(self.failing_seeds(scenario), [])
                self.assertGreaterEqual(len(self.failing_seeds(scenario, "--plant", mutant)), FAILING_SEEDS_MIN)

    def test_the_timeline_shows_the_run_with_the_mutant(self):
        scenario = Path(__file__).parent / "regressions" / "late_authorization.toml"
        done = subprocess.run([os.environ["BV_BINARY"], "sim", "run", scenario, "--no-shrink", "--plant",
                               "late-authorization-holds"], capture_output=True, text=True, timeout=600)
        self.assertIn("money_conserved", done.stdout.partition("timeline:")[2])


if __name__ == "__main__":
    unittest.main()
