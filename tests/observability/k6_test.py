"""Every k6 script, for a few seconds, through tools/load against a real node."""
import unittest
from pathlib import Path
from typing import Any

from bv_node import Node, eventually, temporary_folder
from checked import PASSWORD, Browser, Checked
from load_run import K6_MISSING, LoadRun, completed_checkouts, missed, request_counts

BRIEF = ("--seconds", 8, "--think", 0.05)
MODELS = {"closed": ("--users", 4), "open": ("--rate", 3, "--users", 30)}
ORDER_REQUESTS = {"search products", "get product", "clear cart", "add item", "get cart", "check out"}
CHAT_REQUESTS = {"join room", "connect", "subscribe", "post message", "deliver message", "leave room"}


@unittest.skipIf(K6_MISSING, K6_MISSING)
class dev_mode_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.node = Node(self.folder / "node", {"BV_NODE_SAMPLE_DATA": "false"})
        self.addCleanup(self.node.close)
        self.node.start()

    def pass_in(self, model: str, name: str, *options: object) -> dict[str, Any]:
        report = LoadRun(self.folder / model, name, self.node, *BRIEF, *MODELS[model], *options).finish(0)
        self.assertEqual((report["plan"]["model"], report["failures"]), (model, []))
        return report

    def test_smoke_orders_and_chats_and_removes_its_products_and_rooms(self) -> None:
        for model in MODELS:
            self.assertEqual(set(request_counts(self.pass_in(model, "smoke"))), ORDER_REQUESTS | CHAT_REQUESTS)
            self.assertIn("Latency, ms", (self.folder / model / "report/plots.svg").read_text())
        for path in ("/api/catalog/products", "/api/bv/chat/rooms"):
            self.assertEqual(self.node.request("GET", path, user="ann").json["items"], [], path)

    def test_the_report_counts_the_orders_that_the_node_has(self) -> None:
        paid = sum(self.pass_in(model, "orders")["counters"]["orders_paid"] for model in MODELS)
        self.assertEqual(completed_checkouts(self.node), paid)

    def test_the_spike_sells_exactly_its_stock(self) -> None:
        for model in MODELS:
            report = self.pass_in(model, "spike")
            self.assertIn(f"count<={report['counters']['orders_paid']}", [check["limit"] for check in report["checks"]])
            self.assertGreater(report["counters"]["sold_out"], 0)

    def test_chat_messages_reach_other_users_too(self) -> None:
        for model in MODELS:
            counts = request_counts(self.pass_in(model, "chat", "--think", 0.5))
            self.assertEqual(set(counts), CHAT_REQUESTS)
            self.assertGreater(counts["deliver message"], counts["post message"])

    def test_the_soak_reads_pictures_back_and_plots_memory(self) -> None:
        for model, pictures, expected in (("closed", 105, {"post picture": 105, "get picture": 5}), ("open", 0, {})):
            report = self.pass_in(model, "soak", "--seconds", 20, "--think", 0.2, "--pictures", pictures)
            counts = request_counts(report)
            self.assertEqual(set(counts), ORDER_REQUESTS | CHAT_REQUESTS | set(expected))
            self.assertEqual({name: counts[name] for name in expected}, expected)
            self.assertIn("memory_growth", [check["metric"] for check in report["checks"]])
            self.assertIn("Memory of the node", (self.folder / model / "report/plots.svg").read_text())

    def test_a_missed_latency_fails_even_if_the_environment_disables_thresholds(self) -> None:
        targets = "load:\n  default:\n    p95_ms: 0.001\n    error_ratio: 0.01\n"
        run = LoadRun(self.folder / "run", "orders", self.node, *BRIEF, "--users", 2, targets=targets, environment={"K6_NO_THRESHOLDS": "true"})
        self.assertEqual(missed(run.finish(1)), {"request_duration"})

    def test_too_few_users_for_the_rate_fail(self) -> None:
        run = LoadRun(self.folder / "run", "smoke", self.node, *BRIEF, "--rate", 20, "--users", 1)
        self.assertEqual(missed(run.finish(1)), {"dropped_iterations"})

    def test_a_stopped_run_fails_and_still_has_a_report(self) -> None:
        with LoadRun(self.folder / "run", "smoke", self.node, "--seconds", 600) as run:
            eventually("the test places orders", lambda: completed_checkouts(self.node))
            run.process.terminate()
            self.assertIn("k6_exit_code", missed(run.finish(1)))


@unittest.skipIf(K6_MISSING, K6_MISSING)
class logins_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.node = Checked.at(self.folder / "node", {"BV_NODE_SAMPLE_DATA": "false"})
        self.addCleanup(self.node.close)
        self.node.start()

    def start_smoke(self, *logins: str) -> LoadRun:
        (self.folder / "logins").write_text("\n".join(logins))
        self.staff_key = self.node.key("load-staff", "--role", "staff")
        return LoadRun(self.folder / "run", "smoke", self.node, *BRIEF, "--users", len(logins), "--logins", self.folder / "logins",
                       environment={"STAFF_KEY": self.staff_key})

    def test_users_log_in_once_with_a_password_or_use_a_key(self) -> None:
        Browser(self.node).sign_up("ada@example.com")
        key = self.node.key("load-1", "--role", "customer")
        run = self.start_smoke(f"ada@example.com {PASSWORD}", key)
        report = run.finish(0)
        self.assertEqual((request_counts(report)["log in"], report["failures"]), (1, []))
        written = run.output + "".join(path.read_text() for path in run.report_folder.iterdir() if path.suffix != ".gz")
        for secret in (PASSWORD, key, self.staff_key):
            self.assertNotIn(secret, written)

    def test_a_wrong_password_is_a_failed_request(self) -> None:
        Browser(self.node).sign_up("ada@example.com")
        report = self.start_smoke("ada@example.com not the password").finish(1)
        self.assertIn("request_failed", missed(report))
        self.assertIn(("log in", "403"), [(failure["name"], failure["cause"]) for failure in report["failures"]])

    def test_without_credentials_the_message_says_what_to_set(self) -> None:
        run = LoadRun(self.folder / "run", "smoke", self.node, *BRIEF)
        self.assertLessEqual({"k6_exit_code", "request_duration", "request_failed"}, missed(run.finish(1)))
        self.assertIn("set STAFF_KEY", run.output)


if __name__ == "__main__":
    unittest.main(verbosity=2)
