"""A shop on a real node that takes cards by Stripe's double: orders, refunds, disputes by webhook, and a reconciliation."""
import unittest
from pathlib import Path
from typing import Any

import stripe_double as double

from bv_node import Node, eventually, hosting, temporary_folder

PRICE = 2500
WITHIN_S = 90


class stripe_shop_test(unittest.TestCase):
    def setUp(self) -> None:
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.stripe = double.Stripe()
        self.addCleanup(self.stripe.close)
        key_file = Path(folder.name) / "stripe.key"
        key_file.write_text(double.KEY + "\n")
        self.node = Node(Path(folder.name), hosting("shop") | {
            "BV_NODE_SAMPLE_DATA": "false", "BV_LOG_LEVEL": "debug", "BV_STRIPE_ENABLED": "true", "BV_STRIPE_URL": self.stripe.url,
            "BV_STRIPE_KEY": f"file:{key_file}", "BV_STRIPE_WEBHOOK_SECRET": "env:SIGNED_WITH", "SIGNED_WITH": double.WEBHOOK_SECRET})
        self.addCleanup(self.node.close)
        self.node.start()
        self.ask("POST", "/api/catalog/products", {"sku": "MUG", "name": "Mug", "category": "kitchen", "price": {"minor": PRICE, "currency": "USD"}, "initialStock": 50})
        eventually("the mugs are there", lambda: self.node.request("GET", "/api/inventory/MUG", user="clerk").ok, WITHIN_S)

    def ask(self, method: str, path: str, body: Any = None, user: str = "clerk") -> Any:
        answer = self.node.request(method, path, body, user)
        self.assertTrue(answer.ok, answer.body)
        return answer.json

    def wait_for(self, path: str, field: str, value: Any) -> None:
        self.node.wait_for_field(path, field, value, user="clerk", timeout_s=WITHIN_S)

    def buy(self, order: str, token: str = "pm_card_visa", ends: str = "paid") -> None:
        self.ask("POST", "/api/cart/items", {"sku": "MUG", "quantity": 1}, user=f"buyer-{order}")
        self.ask("POST", "/api/orders", {"orderId": order, "email": "buyer@example.com", "payWith": {"token": token}}, user=f"buyer-{order}")
        self.wait_for(f"/api/orders/{order}", "status", ends)

    def deliver(self, event: double.Object, secret: str = double.WEBHOOK_SECRET, age_s: int = 0) -> int:
        body, headers = double.signed(event, secret, age_s)
        return self.node.request("POST", "/webhooks/stripe", body, headers=headers).status

    def differences(self) -> list[tuple[str, str]]:
        eventually("all sagas are done", lambda: not self.ask("GET", "/api/sagas?status=running")["items"], WITHIN_S)
        place = self.node.request("POST", "/api/reconciliations", {"settledSeconds": 0}, "clerk").headers["location"]
        self.wait_for(place, "status", "done")
        page = self.ask("GET", f"{place}/differences")
        self.assertNotIn("nextCursor", page)
        return sorted((one["paymentId"], one["kind"]) for one in page["items"])

    def test_orders_are_paid_and_refunded_over_lost_answers_and_a_crash(self) -> None:
        for order, request, fault in (("o-1", "/confirm", double.LOST), ("o-2", "/capture", double.HALF_DONE), ("o-3", "POST /v1/payment_intents", double.BUSY)):
            self.stripe.fail_once(request, fault)
            self.buy(order)
        self.buy("o-4", "pm_card_chargeDeclined", ends="cancelled")
        self.wait_for("/api/payments/o-4", "status", "declined")

        self.stripe.fail_once("POST /v1/refunds", double.SLOW)
        self.ask("POST", "/api/payments/o-1/refunds", {"amount": {"minor": 500, "currency": "USD"}})
        eventually("Stripe has refunded", lambda: self.stripe.money_of("o-1")[2], WITHIN_S)
        self.node.kill()
        self.stripe.let_a_day_pass()
        self.node.start()
        self.ask("POST", "/api/orders/o-2/cancel", {}, user="buyer-o-2")
        self.wait_for("/api/orders/o-2", "status", "cancelled")
        self.assertEqual(self.differences(), [])
        self.assertEqual([self.stripe.money_of(f"o-{n}") for n in (1, 2, 3, 4)], [(0, PRICE, 500), (0, PRICE, PRICE), (0, PRICE, 0), (0, 0, 0)])

        # What people do in Stripe's dashboard, more than a page ago.
        account = self.stripe.account
        account.refund({"payment_intent": self.stripe.intents_of("o-3")[0]["id"], "amount": "100"})
        account.confirm(account.create({"amount": "900", "currency": "usd"}), {"payment_method": "pm_card_visa"})
        del account.objects[self.stripe.intents_of("o-2")[0]["id"]]
        for _ in range(150):
            account.create({"amount": "100", "currency": "usd"})
        self.assertEqual(self.differences(), [("", "missingHere"), ("o-2", "missingThere"), ("o-3", "refundedDiffers")])
        for secret in (double.KEY, double.WEBHOOK_SECRET):
            self.assertNotIn(secret, self.node.log)

    def test_disputes_are_heard_twice_late_and_out_of_order(self) -> None:
        for order in ("won", "lost"):
            self.buy(order)
        won, lost = (self.stripe.account.dispute(self.stripe.intents_of(order)[0]) for order in ("won", "lost"))
        opening = [double.event_about("charge.dispute.created", one) for one in (won, lost)]
        self.assertEqual([self.deliver(opening[0], "whsec_other"), self.deliver(opening[0], age_s=600)], [400, 400])
        self.assertEqual(self.differences(), [("lost", "disputeDiffers"), ("won", "disputeDiffers")])

        self.stripe.fail_once(won["id"], double.DOWN)
        self.assertEqual([self.deliver(opening[0]) for _ in range(3)], [503, 200, 200])
        self.wait_for("/api/orders/won", "disputes", [won["id"]])
        self.assertEqual(self.node.request("POST", "/api/orders/won/ship", {}, "clerk").json["code"], "order_disputed")

        won["status"], lost["status"] = "won", "lost"
        closing = [double.event_about("charge.dispute.closed", one) for one in (won, lost)]
        other = double.event_about("payment_intent.succeeded", self.stripe.intents_of("won")[0])
        self.assertEqual({self.deliver(one) for one in [*closing, *opening, *closing, other]}, {200})
        self.wait_for("/api/orders/won", "disputes", [])
        self.wait_for("/api/orders/lost", "status", "refunded")
        self.assertEqual(self.differences(), [])
        self.assertEqual([self.stripe.money_of(order) for order in ("won", "lost")], [(0, PRICE, 0)] * 2)
        self.assertEqual([one["status"] for one in self.ask("GET", "/api/disputes")["items"]], ["lost", "won"])


if __name__ == "__main__":
    unittest.main()
