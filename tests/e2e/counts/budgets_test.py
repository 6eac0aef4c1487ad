"""A checkout, a lone command and a query stay within their budgets, so that new features cannot make them slower unnoticed."""
import shutil
import unittest

import operation_counts
from bv_node import build_kind, long_only


class budgets_test(unittest.TestCase):
    def check(self, counts: dict[str, float]) -> None:
        for name, count in counts.items():
            description, budget = operation_counts.BUDGETS[name]
            print(f"{description}: {count:.1f} of {budget}", flush=True)
            with self.subTest(description):
                self.assertGreaterEqual(count, 1, "nothing was counted")
                self.assertLessEqual(count, budget)

    def test_fsyncs_allocations_and_puts_of_a_checkout(self) -> None:
        counts = operation_counts.checkout_counts()
        self.assertEqual(counts.keys(), {"fsyncs", "batches", "allocations", "puts"})
        self.check(counts)

    def test_allocations_of_a_consistent_list(self) -> None:
        self.check({f"list_{shards}": operation_counts.lone_list_allocations(shards) for shards in (16, 64)})

    @long_only
    def test_instructions_of_a_checkout(self) -> None:
        if build_kind() != "release":
            self.skipTest("the budget is that of a release build")
        if not shutil.which("valgrind"):
            self.skipTest("valgrind is missing")
        instructions = operation_counts.checkout_instructions()
        self.check({"instructions": instructions})
        scoring_percent = 100 * (operation_counts.scored_checkout_instructions() / instructions - 1)
        print(f"instructions that fraud scoring adds: {scoring_percent:.1f} % of 5 %", flush=True)
        self.assertLessEqual(scoring_percent, 5)

    @long_only
    def test_batches_per_shopper(self) -> None:
        if build_kind() != "release":
            self.skipTest("the budget is that of a release build")
        self.check({"batches_16": min(operation_counts.batches_per_shopper() for _ in range(3))})

    @long_only
    def test_context_switches_of_a_lone_command(self) -> None:
        """They depend on the kernel's scheduling, so the best of three runs counts."""
        self.check({f"switches_{nodes}": min(operation_counts.lone_command_switches(nodes) for _ in range(3)) for nodes in (1, 3)})


if __name__ == "__main__":
    unittest.main(verbosity=2)
