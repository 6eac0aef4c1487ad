"""tools/monitoring, which turns sli-targets.yaml into Prometheus rules."""
import io
import runpy
import subprocess
import tempfile
import unittest
from contextlib import redirect_stderr
from pathlib import Path
from unittest import mock

SCRIPT = Path(__file__).resolve().parents[2] / "tools/monitoring"
MAIN = runpy.run_path(str(SCRIPT))["main"]
TARGETS = """window_days: 28
objectives:
  - name: webhooks
    description: Webhook requests that are delivered
    target: 0.995
    total: bv_webhook_attempts_total
    good: bv_webhook_attempts_total{outcome="delivered"}
"""


def generate(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    """Runs the script in this process, which is much faster than starting it for each case."""
    with mock.patch("sys.argv", [str(word) for word in (SCRIPT, *arguments)]), redirect_stderr(io.StringIO()) as errors:
        return subprocess.CompletedProcess(arguments, MAIN(), stderr=errors.getvalue())


class SloRulesTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.targets, self.rules = folder / "targets.yaml", folder / "slo-rules.yml"

    def test_the_committed_rules_are_up_to_date(self) -> None:
        result = subprocess.run([SCRIPT, "--check"], capture_output=True, text=True, timeout=60)
        self.assertEqual(result.returncode, 0, result.stderr)

    def test_rules_follow_the_targets_and_check_notices_a_change(self) -> None:
        self.targets.write_text(TARGETS)
        self.assertEqual(generate("--targets", self.targets, "--check").returncode, 1)
        self.assertFalse(self.rules.exists())
        self.assertEqual(generate("--targets", self.targets).returncode, 0)
        for expected in ("slo: webhooks", "0.995 * group", 'bv_webhook_attempts_total{outcome="delivered"}[28d]'):
            self.assertIn(expected, self.rules.read_text())
        self.assertEqual(generate("--targets", self.targets, "--check").returncode, 0)
        self.targets.write_text(TARGETS.replace("0.995", "0.99"))
        self.assertEqual(generate("--targets", self.targets, "--check").returncode, 1)

    def test_invalid_targets_are_reported_with_their_line_and_leave_the_rules_unchanged(self) -> None:
        self.rules.write_text("earlier rules")
        for text, message in (
                ("", ":1: expected a mapping"),
                (TARGETS.replace("28", "1"), ":1: 'window_days' must"),
                (TARGETS.replace("name: webhooks", "name: Web Hooks"), ":3: 'name' must"),
                (TARGETS.replace("0.995", "99.5"), ":5: 'target' must"),
                (TARGETS.replace("0.995", "0.5"), ":5: 'target' must"),
                (TARGETS.replace("0.995", "0.9: 9"), ":5: mapping values are not allowed"),
                (TARGETS.replace("total:", "totals:"), ":6: unknown key 'totals'"),
                (TARGETS.replace("    target: 0.995\n", ""), ":3: 'target' is missing"),
                (TARGETS.replace('"delivered"}', '"delivered"}[5m]'), ":7: expected a counter"),
                (TARGETS + "    bad: bv_webhook_given_up_total\n", ":3: an objective needs either"),
                (TARGETS + "    target: 0.99\n", ":8: 'target' is set twice"),
                (TARGETS + TARGETS.partition("objectives:\n")[2], ":8: two objectives have the name"),
                ("window_days: 28\nobjectives: []\n", ":2: 'objectives' must")):
            with self.subTest(message):
                self.targets.write_text(text)
                result = generate("--targets", self.targets)
                self.assertEqual(result.returncode, 2)
                self.assertIn(f"{self.targets}{message}", result.stderr)
                self.assertEqual(self.rules.read_text(), "earlier rules")

    def test_selectors_are_compared_with_the_metrics_of_a_node(self) -> None:
        metrics = self.targets.with_name("metrics.txt")
        metrics.write_text('# TYPE bv_ready gauge\nbv_ready 1\nbv_webhook_attempts_total{outcome="delivered"} 3\n'
                           'bv_webhook_attempts_total{outcome="failed"} 0\n')
        for old, new, message in (("", "", ""), ('="delivered"', '=~"sent|delivered"', ""),
                                  ("total: bv_webhook_attempts_total", "total: bv_webhook_attempts", ":6: the node has no metric"),
                                  ("total: bv_webhook_attempts_total", "total: bv_ready", ":6: bv_ready is a gauge"),
                                  ("outcome", "come", ":7: bv_webhook_attempts_total has no label come"),
                                  ('"delivered"', '"sent"', ":7: outcome of bv_webhook_attempts_total has only the values delivered, failed")):
            with self.subTest(new):
                self.targets.write_text(TARGETS.replace(old, new))
                result = generate("--targets", self.targets, "--metrics", metrics)
                self.assertEqual(result.returncode, 2 if message else 0, result.stderr)
                self.assertIn(message, result.stderr)

    def test_a_missing_file_is_a_usage_error(self) -> None:
        result = generate("--targets", self.targets)
        self.assertEqual((result.returncode, result.stderr), (2, f"{self.targets}: No such file or directory\n"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
