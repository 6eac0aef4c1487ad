"""The GitHub Actions workflow is valid and calls .ci/run."""
import shutil
import subprocess
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WORKFLOW = ROOT / ".github/workflows/ci.yml"
ACTIONLINT = shutil.which("actionlint") or shutil.which("actionlint", path=str(ROOT / "build-conda/bin"))


@unittest.skipUnless(ACTIONLINT, "actionlint is missing: install it, or micromamba to fetch it")
class workflow_test(unittest.TestCase):
    def lint(self, text):
        return subprocess.run([ACTIONLINT, "-"], input=text, capture_output=True, text=True, timeout=60)

    def test_actionlint_accepts_the_workflow(self):
        self.assertIn("- run: .ci/run\n", WORKFLOW.read_text())
        done = self.lint(WORKFLOW.read_text())
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_actionlint_rejects_a_misspelled_key(self):
        self.assertIn("timeout-minute", self.lint(WORKFLOW.read_text().replace("timeout-minutes", "timeout-minute")).stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
