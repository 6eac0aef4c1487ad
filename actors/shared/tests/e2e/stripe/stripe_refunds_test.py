"""Refunds and disputes on a real node, as Stripe's double reports them. After each case both sides' books are equal."""
import unittest
from pathlib import Path
from typing import Any

import stripe_double as double
from stripe_account import DISPUTE_FEE

from bv_node import Node, eventually, hosting, temporary_folder

PRICE = 2500
WITHIN_S = 90


def usd(minor: int) -> dict[str, Any]:
    return {"minor": minor, "currency": "USD"}


class stripe_refunds_test(unittest.TestCase):
    def setUp(self) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        self.stripe = double.Stripe()
        self.addCleanup(self.stripe.close)
        self.account = self.stripe.account
        self.node = Node(folder, hosting("shop") | {
            "BV_NODE_SAMPLE_DATA": "false", "BV_STRIPE_ENABLED": "true", "BV_STRIPE_URL": self.stripe.url,
            "BV_STRIPE_KEY": "env:API_KEY", "API_KEY": double.KEY,
            "BV_STRIPE_WEBHOOK_SECRET": "env:SIGNED_WITH", "SIGNED_WITH": double.WEBHOOK_SECRET})
        self.addCleanup(self.node.close)
        self.node.start()
        self.post("/api/catalog/products", {"sku": "MUG", "name": "Mug", "category": "kitchen", "price": usd(PRICE), "initialStock": 50})
        eventually("the mugs are in stock", lambda: self.node.request("GET", "/api/inventory/MUG", user="clerk").ok, WITHIN_S)

    def get(self, path: str) -> Any:
        return self.node.request("GET", path, user="clerk").json

    def post(self, path: str, body: Any = None, user: str = "clerk") -> None:
        response = self.node.request("POST", path, body or {}, user)
        self.assertTrue(response.ok, response.body)

    def rejection(self, path: str, user: str = "clerk", body: Any = None) -> str | None:
        return self.node.request("POST", path, body or {}, user).json.get("code")

    def expect(self, path: str, field: str, value: Any) -> None:
        eventually(f"{field} of {path} is {value}", lambda: self.get(path).get(field) == value, WITHIN_S)

    def expect_refunds(self, order: str, *expected: tuple[int, str]) -> None:
        eventually(f"the refunds of {order} are {expected}", lambda: expected == tuple(
            (refund["amount"]["minor"], refund.get("status")) for refund in self.get(f"/api/payments/{order}")["refunds"]), WITHIN_S)

    def expect_notices(self, order: str, count: int) -> None:
        """Counts the events from which the customer's mail about a refund is made."""
        def notices() -> int:
            events = self.get(f"/api/events?entity=order/{order}&limit=100")["items"]
            return sum(event["eventType"].endswith("customer_due.v1") and event["payload"]["topic"] == "refunded" for event in events)
        eventually(f"the customer has {count} notices", lambda: notices() == count, WITHIN_S)

    def buy(self, order: str) -> double.Object:
        self.post("/api/cart/items", {"sku": "MUG", "quantity": 1}, "buyer")
        self.post("/api/orders", {"orderId": order, "email": "buyer@example.com", "payWith": {"token": "pm_card_visa"}}, "buyer")
        self.expect(f"/api/orders/{order}", "status", "paid")
        self.expect(f"/api/sagas/checkout-{order}", "status", "completed")
        return self.stripe.intents_of(order)[0]

    def report(self, event_type: str, subject: double.Object) -> None:
        """Twice, as Stripe may."""
        body, headers = double.signed(double.event_about(event_type, subject))
        for _ in range(2):
            self.assertEqual(self.node.request("POST", "/webhooks/stripe", body, headers=headers).status, 200)

    def differences(self) -> list[tuple[str, int, int]]:
        eventually("no saga runs", lambda: not self.get("/api/sagas?status=running")["items"], WITHIN_S)
        self.assertEqual(self.get("/api/deadletters")["items"], [])
        location = self.node.request("POST", "/api/reconciliations", {"settledSeconds": 0}, "clerk").headers["location"]
        self.expect(location, "status", "done")
        return [(one["kind"], one["ours"]["givenBack"], one["theirs"]["givenBack"]) for one in self.get(f"{location}/differences")["items"]]

    def test_nobody_refunds_their_own_payment(self) -> None:
        self.buy("o")
        self.assertEqual(self.rejection("/api/payments/o/refunds", "buyer", {"amount": usd(PRICE - 1)}), "payment_yours")
        self.assertEqual(self.rejection("/api/orders/o/refund/accept", "buyer", {"amount": usd(PRICE - 1)}), "order_yours")

    def test_a_chargeback_blocks_refunds_on_every_route(self) -> None:
        dispute = self.account.dispute(self.buy("o"))
        self.report("charge.dispute.created", dispute)
        self.expect("/api/orders/o", "disputes", [dispute["id"]])
        self.assertEqual(self.rejection("/api/payments/o/refunds"), "payment_disputed")
        for route, user, body in (("cancel", "buyer", {}), ("refund", "buyer", {}), ("refund/accept", "clerk", {"everything": True}),
                                  ("cancel-lines", "clerk", {"lines": [{"sku": "MUG", "quantity": 1}]})):
            self.assertEqual(self.rejection(f"/api/orders/o/{route}", user, body), "order_disputed")
        self.assertEqual(self.differences(), [])

    def test_a_cancellation_that_races_a_chargeback_leaves_a_debt_and_is_not_paid_twice(self) -> None:
        dispute = self.account.dispute(self.buy("o"))
        self.post("/api/orders/o/cancel", user="buyer")
        self.expect("/api/orders/o", "status", "cancelled")
        self.expect_refunds("o", (PRICE, "failed"))
        dispute["status"] = "lost"
        self.report("charge.dispute.closed", dispute)
        self.expect_refunds("o", (PRICE, "chargedBack"))
        self.assertEqual(self.differences(), [])
        self.expect_notices("o", 0)

    def test_a_refund_is_pending_then_paid_then_fails_and_is_paid_again(self) -> None:
        self.buy("o")
        self.account.new_refund_status = "pending"
        self.post("/api/payments/o/refunds", {"refundId": "r"})
        self.expect_refunds("o", (PRICE, "pending"))
        self.expect("/api/orders/o", "status", "refunded")
        self.expect_notices("o", 0)

        refund = self.account.all("refund")[0]
        refund["status"] = self.account.new_refund_status = "succeeded"
        self.report("refund.updated", refund)
        self.expect_notices("o", 1)

        self.account.fail_refund(refund)
        self.assertEqual(self.differences(), [("refundedDiffers", PRICE, 0)])
        self.report("refund.failed", refund)
        self.expect("/api/payments/o", "status", "captured")
        self.assertEqual(self.differences(), [])
        self.assertEqual([(one["refundId"], one["failure"]) for one in self.get("/api/failed-refunds")["items"]], [("r", "expired_or_canceled_card")])

        self.stripe.fail_once("POST /v1/refunds", double.LOST)
        self.post("/api/payments/o/refunds/r/retry")
        self.expect_refunds("o", (PRICE, "paid"))
        self.expect("/api/failed-refunds", "items", [])
        self.assertEqual([one["status"] for one in self.account.all("refund")], ["failed", "succeeded"])
        self.assertEqual(self.get("/api/orders/o")["refunded"], usd(PRICE))
        self.assertEqual(self.differences(), [])

    def test_a_failed_reversal_reopens_all_that_it_was_to_pay(self) -> None:
        self.buy("o")
        self.post("/api/payments/o/refunds", {"refundId": "r", "amount": usd(500)})
        self.expect_refunds("o", (500, "paid"))
        self.account.fail_refund(self.account.all("refund")[0])
        self.report("refund.failed", self.account.all("refund")[0])
        self.expect_refunds("o", (500, "failed"))
        self.post("/api/orders/o/cancel", user="buyer")
        self.expect_refunds("o", (500, "paid"), (2000, "paid"))
        self.assertEqual(self.stripe.money_of("o"), (0, PRICE, PRICE))

        self.account.fail_refund(self.account.all("refund")[1])
        self.report("refund.failed", self.account.all("refund")[1])
        self.expect_refunds("o", (500, "failed"), (2000, "failed"))
        self.post("/api/payments/o/refunds/r/settle")
        self.post("/api/payments/o/refunds/order-cancelled/retry")
        self.expect_refunds("o", (500, "paidByHand"), (2000, "paid"))
        self.assertEqual(self.differences(), [])

    def test_a_refund_in_the_dashboard_is_booked(self) -> None:
        self.report("refund.created", self.account.refund({"payment_intent": self.buy("o")["id"], "amount": "700"}))
        self.expect("/api/orders/o", "refunded", usd(700))
        self.expect_notices("o", 1)
        self.assertEqual(self.differences(), [])
        self.assertEqual(self.stripe.money_of("o"), (0, PRICE, 700))

    def test_a_loss_above_the_remainder_is_booked_then_won_in_part_and_in_full(self) -> None:
        intent = self.buy("o")
        self.post("/api/orders/o/ship")
        self.post("/api/payments/o/refunds", {"amount": usd(1000)})
        self.expect_refunds("o", (1000, "paid"))
        dispute = self.account.dispute(intent)
        dispute["status"] = "lost"
        self.assertEqual(self.differences(), [("refundedDiffers", 1000, 3500)])
        self.report("charge.dispute.closed", dispute)
        self.expect("/api/orders/o", "status", "refunded")
        self.assertEqual(self.differences(), [])
        self.expect_notices("o", 1)  # of the refund, and none of the chargeback
        booked = self.get(f"/api/disputes/{dispute['id']}")
        self.assertEqual((booked["lostMinor"], booked["fee"]), (PRICE, usd(DISPUTE_FEE)))

        self.account.move_disputed_funds(dispute, 1000)
        self.report("charge.dispute.funds_reinstated", dispute)
        self.expect("/api/payments/o", "disputes", [{"id": dispute["id"], "blocksRefunds": False, "lostMinor": 1500}])
        self.assertEqual(self.differences(), [])

        dispute["status"] = "won"
        self.account.move_disputed_funds(dispute, 1500)
        self.report("charge.dispute.closed", dispute)
        self.expect("/api/orders/o", "status", "delivered")
        self.assertEqual(self.get("/api/orders/o")["refunded"], usd(1000))
        self.assertEqual(self.differences(), [])
        self.assertEqual(self.get("/api/reports/sales")["totals"][0]["netMinor"], 1500)

    def test_a_partial_win_in_another_settlement_currency_is_converted(self) -> None:
        dispute = self.account.dispute(self.buy("o"), inquiry=True)
        self.account.move_disputed_funds(dispute, -2000, 2000, "eur")
        self.account.move_disputed_funds(dispute, 800, 0, "eur")
        dispute["status"] = "lost"
        self.report("charge.dispute.closed", dispute)
        self.expect("/api/orders/o", "refunded", usd(1500))
        self.assertEqual(self.get("/api/disputes")["items"][0]["fee"], {"minor": 2000, "currency": "EUR"})

    def test_an_inquiry_allows_refunds_and_shipping_until_it_becomes_a_chargeback(self) -> None:
        dispute = self.account.dispute(self.buy("o"), inquiry=True)
        self.report("charge.dispute.created", dispute)
        self.assertEqual(self.differences(), [])
        self.post("/api/orders/o/ship")
        self.post("/api/orders/o/refund/accept", {"amount": usd(500)})
        self.expect_refunds("o", (500, "paid"))
        self.assertEqual(self.stripe.money_of("o"), (0, PRICE, 500))
        self.account.charge_back(dispute)
        self.report("charge.dispute.updated", dispute)
        self.expect("/api/orders/o", "disputes", [dispute["id"]])

    def test_a_prevented_dispute_is_closed(self) -> None:
        dispute = self.account.dispute(self.buy("o"), inquiry=True)
        dispute["status"] = "needs_response"
        self.report("charge.dispute.created", dispute)
        self.expect("/api/orders/o", "disputes", [dispute["id"]])
        dispute["status"] = "prevented"
        self.report("charge.dispute.closed", dispute)
        self.expect("/api/orders/o", "disputes", [])
        self.assertEqual(self.get(f"/api/disputes/{dispute['id']}")["status"], "prevented")
        self.assertEqual(self.differences(), [])
        self.post("/api/orders/o/ship")


if __name__ == "__main__":
    unittest.main()
