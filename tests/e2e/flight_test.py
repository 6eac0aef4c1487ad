"""Where time goes: a client who waits for the end of a saga, the recorder of a running node, and `bv trace`."""
import json
import os
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from bv_node import Answer, Node, binary, eventually, temporary_folder


def bv(*words: str, code: int = 0) -> str:
    done = subprocess.run([binary(), *words], capture_output=True, text=True, timeout=120)
    assert done.returncode == code, done.stdout + done.stderr
    return done.stdout if code == 0 else done.stderr


class flight_test(unittest.TestCase):
    def start(self, **settings: int) -> Node:
        node = Node(self.enterContext(temporary_folder()), settings)
        node.start()
        self.addCleanup(node.close)
        node.wait_for_sample_data()
        return node

    def order(self, node: Node, user: str, wait: int, key: str | None = None) -> Answer:
        node.request("POST", "/api/cart/items", {"sku": "MUG-1"}, user, key and f"{key}-item")
        return node.request("POST", "/api/orders", {}, user, key, {"Prefer": f"wait={wait}"})

    def flight(self, node: Node, *words: str, code: int = 0) -> str:
        return bv("admin", "flight", "--data-dir", node.environment()["BV_NODE_DATA_DIR"], *words, code=code)

    def test_who_waits_gets_his_order_as_it_has_ended_and_his_cart_is_open_again(self) -> None:
        for approved, status in ((100, "paid"), (0, "cancelled")):
            with self.subTest(status):
                node = self.start(BV_PAYMENTS_APPROVE_PERCENT=approved, BV_PAYMENTS_ANSWER_AFTER_MS=200)
                told = self.order(node, "ann", 99, "first")
                self.assertEqual((told.status, told.json["status"], told.headers["preference-applied"]), (200, status, "wait=20"))
                self.assertTrue(node.request("POST", "/api/cart/items", {"sku": "MUG-1"}, "ann").ok)
                there = node.request("GET", told.headers["content-location"], user="ann")
                self.assertEqual((there.json, there.headers["etag"]), (told.json, told.headers["etag"]))
                again = self.order(node, "ann", 20, "first")
                self.assertEqual((again.status, again.json, again.headers["idempotent-replayed"]), (200, told.json, "true"))

    def test_payments_are_waited_for_alike_and_other_commands_answer_as_ever(self) -> None:
        node, wait = self.start(BV_PAYMENTS_APPROVE_PERCENT=100), {"Prefer": "wait=20"}
        for user in ("ann", "bob"):
            opened = node.request("POST", "/api/wallets", {"currency": "USD"}, user, headers=wait)
            self.assertEqual((opened.status, opened.headers.get("preference-applied")), (201, None), opened.body)
        money = {"minor": 500, "currency": "USD"}
        for path, to, status in (("/api/top-ups", None, "paid"), ("/api/payment-intents", "bob", "paid"), ("/api/payment-intents", "bob", "refused")):
            told = node.request("POST", path, {"amount": money, "to": to} if to else {"amount": money}, "ann", headers=wait)
            self.assertEqual((told.status, told.json.get("status")), (200, status), told.body)
        self.assertEqual(node.request("POST", "/api/orders", {}, "ann", headers=wait).json["code"], "cart_empty")

    def test_a_saga_that_takes_longer_is_answered_with_the_receipt_and_the_recorder_tells_why(self) -> None:
        node = self.start(BV_PAYMENTS_APPROVE_PERCENT=100, BV_PAYMENTS_ANSWER_AFTER_MS=4000)
        began = time.monotonic()
        told = self.order(node, "ann", 1)
        self.assertGreaterEqual(time.monotonic() - began, 1)
        self.assertEqual((told.status, told.headers["location"]), (202, f"/api/orders/{told.json['orderId']}"))
        eventually("it is paid", lambda: node.request("GET", told.headers["location"], user="ann").json["status"] == "paid")
        report = json.loads(self.flight(node, "--json", "--seconds", "300", "--at-least-ms", "3900"))
        self.assertIn("service", [entry["kind"] for entry in report["entries"]])
        self.assertIn("fsync", [kind["kind"] for kind in report["kinds"]])
        self.assertRegex(self.flight(node, "--seconds", "300"), r"\| service +answers")

    def test_in_detail_it_records_each_decision_from_now_on(self) -> None:
        node = self.start()
        with ThreadPoolExecutor(1) as beside:
            recorded = beside.submit(self.flight, node, "--detail", "--seconds", "2")
            while not recorded.done():
                node.request("DELETE", "/api/cart", user="ann")
        self.assertRegex(recorded.result(), r"\| decision +\d+  default/cart/ann")
        self.assertIn("60 seconds at most", self.flight(node, "--detail", "--seconds", "61", code=2))

    def traced(self, name: str) -> list[dict[str, Any]]:
        folder = self.enterContext(temporary_folder())
        entries: list[dict[str, Any]] = json.loads(bv("trace", name, "--json", "--folder", str(folder)))["entries"]
        self.assertEqual(os.listdir(folder), [])
        return entries

    def test_a_trace_has_one_checkout_or_transfer_from_its_first_command_to_its_last(self) -> None:
        for name, count, first, last in (("checkout", 14, "checkoutStarted", "completed"), ("transfer", 2, "sent", "received")):
            with self.subTest(name):
                entries = self.traced(name)
                decided = [entry["about"] for entry in entries if entry["kind"] == "decision"]
                self.assertEqual(len(decided), count, decided)
                self.assertTrue(decided[0].endswith(first) and decided[-1].endswith(last), decided)
                self.assertLessEqual({"hand-over", "commit", "fsync"}, {entry["kind"] for entry in entries})
        self.assertIn("checkout", bv("trace", "nothing", code=2))


if __name__ == "__main__":
    unittest.main()
