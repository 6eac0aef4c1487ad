"""deploy/alerts.yml as Prometheus reads it, and as a person does to whom an alert comes."""
import os
import re
import shutil
import subprocess
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
RULES = ROOT / "deploy" / "alerts.yml"
GUIDE = ROOT / "docs/operating/monitoring.md"
# tools/install.sh unpacks it there.
PROMTOOL = shutil.which("promtool") or shutil.which("promtool", path=os.fspath(ROOT / "build-promtool"))


class alerts_test(unittest.TestCase):
    @unittest.skipUnless(PROMTOOL, "promtool is missing: Debian has it in the package prometheus")
    def test_the_rules_are_valid_and_fire_when_they_should(self):
        for command in (["check", "rules", RULES], ["test", "rules", ROOT / "deploy" / "alerts_test.yml"]):
            done = subprocess.run([PROMTOOL, *command], capture_output=True, text=True, timeout=240)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_each_alert_is_in_the_guide_and_names_a_page_that_is_there(self):
        rules = re.split(r"^ +- alert: ", RULES.read_text(), flags=re.M)[1:]
        self.assertGreater(len(rules), 10)
        guide = GUIDE.read_text()
        for rule in rules:
            name = rule.split()[0]
            self.assertIn(f"`{name}`", guide)
            page = re.search(r"See (docs/\S+\.md)\.$", rule, re.M)
            self.assertTrue(page and (ROOT / page[1]).is_file(), f"{name} names no page of the docs")


if __name__ == "__main__":
    unittest.main(verbosity=2)
