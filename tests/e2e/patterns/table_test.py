"""The table of docs/develop/patterns.md names each sample once, and a test that exists for each mechanism."""
import re
import tomllib
import unittest

from bv_node import ROOT
from example_case import EXAMPLES

PAGE = ROOT / "docs/develop/patterns.md"
COVERED_MIN = 48
TEMPORAL = """
    activities-cancellation-heartbeating activities-dependency-injection activities-examples ai-sdk batch-sliding-window child-workflows
    continue-as-new cron-workflows dsl-interpreter early-return encryption expense food-delivery hello-world interceptors-opentelemetry
    message-passing mutex nextjs-ecommerce-oneclick openai-agents patching-api polling query-subscriptions saga schedules search-attributes
    signals-queries sleep-for-days state timer-examples timer-progress worker-specific-task-queues worker-versioning""".split()
RESTATE = """
    batching, coalescing, cron, database, durable promises, durable RPC, event enrichment, event transactions, message buffer,
    parallel work, payment signals, payment state machine, priority queue, queue, rate limiter, sagas, scheduled tasks, semaphore,
    stateful actors, sync to async, webhook router, window counter"""


def names(text: str) -> list[str]:
    return [name.strip() for name in text.split(",") if name.strip()]


def samples(rows: list[dict[str, str]], project: str) -> list[str]:
    return [name for row in rows for name in names(row[project])]


class table_test(unittest.TestCase):
    def setUp(self) -> None:
        self.text = PAGE.read_text()
        header, _, *lines = [[cell.strip() for cell in line.split("|")[1:-1]] for line in self.text.splitlines() if line.startswith("|")]
        self.rows = [dict(zip(header, cells, strict=True)) for cells in lines]

    def test_each_sample_is_either_covered_or_listed_as_not_expressible(self) -> None:
        missing = re.findall(r"^- \*\*(.+?)\*\* \((Temporal|Restate)\)", self.text, re.M)
        self.assertEqual((len(set(TEMPORAL)), len(set(names(RESTATE)))), (32, 22))
        for project, expected in (("Temporal", TEMPORAL), ("Restate", names(RESTATE))):
            not_expressible = [name for listed, origin in missing if origin == project for name in names(listed)]
            self.assertCountEqual(samples(self.rows, project) + not_expressible, expected)
        covered = len(samples(self.rows, "Temporal") + samples(self.rows, "Restate"))
        self.assertGreaterEqual(covered, COVERED_MIN)
        self.assertIn(f"{covered} of 54", self.text)

    def test_each_mechanism_has_a_test(self) -> None:
        for row in self.rows:
            tests = re.findall(r'\]\((\S+) "(\w+)"\)', row["Tests"])
            self.assertTrue(tests, row)
            self.assertEqual(len(tests), row["Tests"].count("]("), row)
            for path, name in tests:
                file = PAGE.parent / path
                self.assertIn(name, re.findall(r"def (test_\w+)", file.read_text()), path)

    def test_each_example_is_in_the_table_and_in_the_config(self) -> None:
        examples = {file.name for file in EXAMPLES.glob("*.lua")}
        self.assertEqual({name for row in self.rows for name in re.findall(r"examples/patterns/(\w+\.lua)", row["How"])}, examples)
        self.assertEqual(set(tomllib.loads((EXAMPLES / "node.toml").read_text())["lua"]["files"]), examples)


if __name__ == "__main__":
    unittest.main(verbosity=2)
