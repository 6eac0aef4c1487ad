"""Payments on the provider's page, the causes of declines, and problems with the keys, on a real node."""
import unittest

import stripe_double as double
from stripe_checkout import CHALLENGED_CARD, GOOD_CARD
from stripe_node import PRICE, WITHIN_S, StripeNodeTest, eventually


class hosted_page_test(StripeNodeTest):
    def setUp(self) -> None:
        self.start(BV_ACCESS_TENANTS="default alias.example")  # a further host must not replace the return URL

    def open_page(self, order: str, card: str | None = None) -> double.Object:
        self.order(order, hosted=True)
        payment = self.wait_for(f"/api/payments/{order}", "redirectUrl", user=f"buyer-{order}")
        page = self.stripe.page_of(order)
        assert page
        self.assertEqual((payment["redirectUrl"], page["success_url"]), (page["url"], f"https://shop.example/shop/orders/{order}?thanks"))
        if card:
            with self.stripe.lock:
                self.stripe.account.enter_card(page, card)
        return page

    def test_duplicate_missing_and_untrue_events_pay_exactly_what_stripe_holds(self) -> None:
        challenged = self.open_page("challenged", CHALLENGED_CARD)
        self.assertEqual(self.stripe.send_event("checkout.session.completed", {**challenged, "status": "complete"}), 200)
        self.open_page("no-event", GOOD_CARD)
        twice = self.open_page("twice", GOOD_CARD)
        self.assertEqual([self.stripe.send_event("checkout.session.completed", twice) for _ in range(2)], [200, 200])
        for order in ("twice", "no-event"):
            self.wait_for(f"/api/orders/{order}", "status", "paid")
        self.assertEqual(self.stripe.send_event("checkout.session.completed", twice), 200)
        self.assertEqual(self.ask("GET", "/api/orders/challenged")["status"], "pending")
        self.assertEqual([self.stripe.money_of(order) for order in ("twice", "no-event", "challenged")], [(0, PRICE, 0), (0, PRICE, 0), (0, 0, 0)])

        self.ask("POST", "/api/orders/twice/cancel", {}, user="buyer-twice")
        eventually("it is refunded", lambda: self.stripe.money_of("twice") == (0, PRICE, PRICE), WITHIN_S)

    def test_an_abandoned_page_cancels_the_order_and_frees_the_cart(self) -> None:
        page = self.open_page("o-1", CHALLENGED_CARD)
        with self.stripe.lock:
            self.stripe.account.expire(page)
        self.assertEqual(self.stripe.send_event("checkout.session.expired", page), 200)
        self.assertEqual(self.wait_for("/api/orders/o-1", "status", "cancelled")["reason"], "payment_abandoned")
        self.assertEqual(len(self.wait_for("/api/cart", "checkingOut", "", user="buyer-o-1")["lines"]), 1)
        self.wait_for("/api/inventory/MUG", "available", 50)

    def test_a_customer_who_pays_while_the_order_is_being_cancelled_is_not_charged(self) -> None:
        page = self.open_page("o-1")

        def pay_at_the_last_moment(request: str) -> None:
            if request.endswith("/expire"):
                self.stripe.account.enter_card(page, GOOD_CARD)
        self.stripe.fault_of = pay_at_the_last_moment
        self.ask("POST", "/api/orders/o-1/cancel", {}, user="buyer-o-1")
        eventually("the hold is released", lambda: [one["status"] for one in self.stripe.intents_of("o-1")] == ["canceled"], WITHIN_S)
        self.assertEqual((page["status"], self.stripe.send_event("checkout.session.completed", page)), ("complete", 200))
        self.wait_for("/api/orders/o-1", "status", "cancelled")
        self.assertEqual(self.stripe.money_of("o-1"), (0, 0, 0))

    def test_a_payment_keeps_the_cause_of_its_decline(self) -> None:
        causes = {"pm_card_chargeDeclinedInsufficientFunds": r"402 insufficient_funds \(request req_\d+\)",
                  "pm_card_authenticationRequired": "authentication_not_handled",
                  "pm_card_chargeDeclinedStolenCard": "generic_decline", "": "no card"}
        for number, (token, cause) in enumerate(causes.items()):
            self.order(f"o-{number}", token=token)
            self.assertRegex(self.wait_for(f"/api/payments/o-{number}", "status", "declined")["declineCause"], cause)

    def test_a_declined_page_keeps_only_the_explanation_of_stripe(self) -> None:
        page = self.open_page("o-1", CHALLENGED_CARD)
        with self.stripe.lock:
            self.stripe.account.objects[page["payment_intent"]]["status"] = "canceled"
            page["status"] = "complete"
        self.stripe.send_event("checkout.session.completed", page)
        cause = self.wait_for("/api/payments/o-1", "status", "declined")["declineCause"]
        self.assertRegex(cause, r"^the processor declined: pi_\w+ was cancelled at Stripe$")


class keys_test(StripeNodeTest):
    def check_warning(self, code: str) -> None:
        self.wait_for("/readyz", "warnings", [code])
        self.assertIn(f'bv_warning{{code="{code}"}} 1', self.node.request("GET", "/metrics").body.decode())
        line = eventually("it is logged", lambda: self.node.log_line("a key is missing or was rejected"), WITHIN_S)
        self.assertEqual((line["level"], line["code"]), ("error", code))

    def check_recovery(self) -> None:
        self.key_file.write_text(double.KEY)
        eventually("the warning ends", lambda: self.node.request("GET", "/readyz").json == {"status": "ready"}, WITHIN_S)

    def test_a_wrong_key_is_reported_before_the_first_order_and_does_not_lock_carts(self) -> None:
        self.start(key="sk_test_wrong")
        self.check_warning("provider_key_refused")
        self.order("o-1", hosted=True)
        self.wait_for("/api/orders/o-1", "status", "cancelled")
        self.wait_for("/api/cart", "checkingOut", "", user="buyer-o-1")
        self.assertNotIn("sk_test_wrong", self.node.log)
        self.check_recovery()

    def test_a_missing_key_is_reported(self) -> None:
        self.start(key=None)
        self.check_warning("secret_unavailable")
        self.check_recovery()

    def test_a_missing_webhook_secret_is_reported(self) -> None:
        self.start(SIGNED_WITH="")
        self.check_warning("secret_unavailable")


if __name__ == "__main__":
    unittest.main()
