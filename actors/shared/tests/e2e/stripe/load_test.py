"""A slow or rate-limiting provider delays orders and cancels none. BV_E2E_ORDERS=1000 runs the full count."""
import os
import sys
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

import stripe_double as double
from stripe_checkout import GOOD_CARD
from stripe_node import PRICE, WITHIN_S, StripeNodeTest, eventually

LIMITED_ORDERS = int(os.environ.get("BV_E2E_ORDERS", "60"))


class load_test(StripeNodeTest):
    def pay_on_page(self, order: str) -> None:
        page = self.stripe.page_of(order)
        assert page
        with self.stripe.lock:
            self.stripe.account.enter_card(page, GOOD_CARD)
        self.assertEqual(self.stripe.send_event("checkout.session.completed", page), 200)

    def check_all_are_paid(self, count: int, hosted_every: int = 0) -> None:
        began = time.monotonic()
        orders = [f"o-{number}" for number in range(count)]
        hosted = set(orders[::hosted_every] if hosted_every else [])
        with ThreadPoolExecutor(8) as customers:
            list(customers.map(lambda order: self.order(order, **({"hosted": True} if order in hosted else {"token": "pm_card_visa"})), orders))
        for order in orders:
            if order in hosted:
                eventually(f"{order} has a page", lambda: self.stripe.page_of(order), WITHIN_S + count)
                self.pay_on_page(order)

        def outcome(order: str) -> str | None:
            status = self.node.request("GET", f"/api/orders/{order}", user="clerk").json["status"]
            return status if status in ("paid", "cancelled") else None
        self.assertEqual([order for order in orders if eventually(f"{order} ends", lambda: outcome(order), WITHIN_S + count) != "paid"], [])
        self.assertEqual({self.stripe.money_of(order) for order in orders}, {(0, PRICE, 0)})
        metrics = self.node.request("GET", "/metrics").body.decode()
        for name in ("failures", "refused_by_breaker"):
            self.assertIn(f'bv_service_{name}_total{{service="payment-processor"}} 0\n', metrics)
        self.assertEqual([request for request, _ in self.stripe.statuses if "search" in request], [])
        self.throttled = sum(times for (_, status), times in self.stripe.statuses.items() if status == 429)
        print(f"{count} orders paid in {time.monotonic() - began:.0f} s; "
              f"{self.stripe.statuses.total()} requests, {self.throttled} throttled", file=sys.stderr)

    def test_100_orders_at_once_with_a_slow_confirm(self) -> None:
        self.start(stock=100)
        self.stripe.latency_of = lambda request: 4.2 if request.endswith("/confirm") else 0
        self.check_all_are_paid(100)

    def test_orders_under_a_limit_of_25_requests_per_second(self) -> None:
        self.start(stock=LIMITED_ORDERS)
        self.stripe.requests_per_second = 25
        self.stripe.fail_once("/confirm", double.BUSY)  # also on a machine that is too slow to reach the limit
        self.check_all_are_paid(LIMITED_ORDERS, hosted_every=2)
        self.assertGreater(self.throttled, 0)


if __name__ == "__main__":
    unittest.main()
