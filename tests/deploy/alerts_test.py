"""The alert rules of deploy/ under promtool, and their links to the docs."""
import os
import re
import shutil
import subprocess
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
RULES = [ROOT / "deploy/alerts.yml", ROOT / "deploy/slo-rules.yml"]
RUNBOOKS = "docs/operating/runbooks.md"
# tools/install.sh unpacks it there.
PROMTOOL = shutil.which("promtool") or shutil.which("promtool", path=os.fspath(ROOT / "build-promtool"))


class alerts_test(unittest.TestCase):
    @unittest.skipUnless(PROMTOOL, "promtool is missing: Debian has it in the package prometheus")
    def test_the_rules_are_valid_and_fire_when_they_should(self):
        for command in (["check", "rules", *RULES], ["test", "rules", *(path.with_stem(path.stem + "_test") for path in RULES)]):
            done = subprocess.run([PROMTOOL, *command], capture_output=True, text=True, timeout=240)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_each_alert_links_to_its_runbook_and_names_a_page_that_is_there(self):
        rules = {rule.split()[0]: rule for path in RULES for rule in re.split(r"^ +- alert: ", path.read_text(), flags=re.M)[1:]}
        self.assertGreater(len(rules), 10)
        runbooks = dict(re.findall(r"^### (\w+)\n\n\*\*(\w+)", (ROOT / RUNBOOKS).read_text(), re.M))
        self.assertEqual(set(runbooks), set(rules))
        for name, rule in rules.items():
            self.assertRegex(rule, rf"runbook_url: .{{{{ \$externalLabels.bitvelocity_docs }}}}{RUNBOOKS}#{name.lower()}\b")
            self.assertIn(f"severity: {runbooks[name].lower()}", rule)
            page = re.search(r"See (docs/\S+\.md)\.$", rule, re.M)
            self.assertTrue(page and (ROOT / page[1]).is_file(), f"{name} names no page of the docs")

    def test_the_runbooks_name_only_documented_metrics_and_config_keys(self):
        runbooks = (ROOT / RUNBOOKS).read_text()
        for pattern, page in ((r"`bv_\w+`", "docs/operating/monitoring.md"), (r"`\[\w+\] \w+`", "docs/reference/config.md")):
            names, reference = re.findall(pattern, runbooks), (ROOT / page).read_text()
            self.assertTrue(names)
            self.assertEqual([name for name in names if name not in reference], [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
