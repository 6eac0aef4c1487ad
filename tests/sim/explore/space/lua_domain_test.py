"""The explorer finds a bug in a Lua domain without a scenario, and reports nothing for the correct domain.

    PYTHONPATH=tests/e2e python3 tests/sim/explore/space/lua_domain_test.py
"""
import json
import subprocess
import tempfile
import unittest
from pathlib import Path

from bv_node import binary

BV = binary().resolve()
CORRECT = (Path(__file__).parent / "seat.lua").read_text()
# Without this line the domain relies on its timer, which is late after a clock jump or with a slow disk.
EXPIRY_CHECK = 'if context.now > state.expires_at then reject("hold_expired", "the hold has expired") end'


class lua_domain_test(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def sim(self, source, *words, exit_code):
        (self.folder / "seat.lua").write_text(source)
        done = subprocess.run([BV, "sim", *words, "--lua", "seat.lua", "--json", "--no-shrink"], cwd=self.folder,
                              capture_output=True, text=True, timeout=280)
        self.assertEqual(done.returncode, exit_code, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def explore(self, source, *limits, exit_code):
        return self.sim(source, "explore", *limits, "--seed", "1", "--jobs", "1", "--no-state", "--out", "found",
                        exit_code=exit_code)

    def test_a_planted_bug_is_found_within_fifty_runs_and_replays(self):
        self.assertIn(EXPIRY_CHECK, CORRECT)
        planted = CORRECT.replace(EXPIRY_CHECK, "")
        finding = self.explore(planted, "--runs", "50", "--stop-at-first", exit_code=1)["findings"][0]
        self.assertEqual(finding["invariant"], "sold_in_time")
        self.assertLessEqual(finding["run"], 50)
        scenario = self.folder / finding["file"]
        lines = scenario.read_text().splitlines(keepends=True)
        scenario.write_text("".join(line for line in lines if not line.startswith("expect_violation")))
        self.assertNotEqual(self.sim(planted, "run", scenario, exit_code=1)["verdict"], "ok")
        self.assertEqual(self.sim(CORRECT, "run", scenario, exit_code=0)["verdict"], "ok")

    def test_a_message_with_control_characters_is_reported_whole_and_escaped_for_the_terminal(self):
        source = CORRECT + r'invariant("odd", {aggregate = "seat", check = function() return "left\0right\27[2J" end})'
        finding = self.explore(source, "--runs", "15", "--stop-at-first", exit_code=1)["findings"][0]
        self.assertIn("left\0right\x1b[2J", finding["what"])
        scenario = self.folder / finding["file"]
        scenario.write_text(scenario.read_text().replace("expect_violation", "# expect_violation"))
        replay = subprocess.run([BV, "sim", "run", scenario, "--lua", "seat.lua", "--no-shrink"], cwd=self.folder,
                                capture_output=True, text=True, timeout=280)
        self.assertEqual(replay.returncode, 1, replay.stderr)
        self.assertIn(r"left\u0000right\u001b[2J", replay.stdout)
        self.assertNotRegex(replay.stdout, "[\0\x1b]")

    def test_the_correct_domain_has_no_findings(self):
        report = self.explore(CORRECT, "--runs", "15", exit_code=0)
        self.assertEqual(report["domains"], ["lua", "lua_purchase"])
        self.assertEqual((report["invalid_plans"], report["warnings"], report["findings"]), (0, [], []))


if __name__ == "__main__":
    unittest.main(verbosity=2)
