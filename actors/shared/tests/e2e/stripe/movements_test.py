"""Every movement at the provider is booked, whatever the payment was for: each provider event with each purpose."""
# covers: actors/shared/providers/views/payments_csv.cpp actors/shop/commerce/sagas/direct_charge.cpp
import csv
import io
import unittest
from datetime import datetime, timedelta
from decimal import Decimal

import stripe_double as double
from stripe_account import DISPUTE_FEE, PAYMENT_FEE
from stripe_checkout import GOOD_CARD
from stripe_node import PRICE, WITHIN_S, StripeNodeTest, eventually

AMOUNT = {"minor": PRICE, "currency": "USD"}
CARD = {"token": "pm_card_visa"}

# The provider's events in order, what it has finally taken back, and its dispute fee.
STORIES = {
    "nothing": ([], 0, 0),
    "inquiry": (["inquire", "close_inquiry"], 0, 0),
    "open": (["charge_back"], PRICE, DISPUTE_FEE),
    "lost": (["charge_back", "lose"], PRICE, DISPUTE_FEE),
    "won": (["charge_back", "win"], 0, DISPUTE_FEE),
    "partly-won": (["charge_back", "return_part", "lose"], PRICE - 1000, DISPUTE_FEE),
    "won-late": (["charge_back", "lose", "win"], 0, DISPUTE_FEE),
    "refunded": (["refund"], 700, 0),
    "refund-failed": (["refund", "fail_refund"], 0, 0),
    "refunded-and-lost": (["refund", "charge_back_rest", "lose"], PRICE, DISPUTE_FEE),
}


class movements_test(StripeNodeTest):
    def pay(self, purpose, name):
        """Returns the ID of the payment."""
        user = f"buyer-{name}"
        if purpose == "order":
            self.order(name, **CARD)
            self.wait_for(f"/api/sagas/checkout-{name}", "status", "completed")
            self.ask("POST", f"/api/orders/{name}/ship", {})
            return name
        if purpose == "charge":
            path = self.node.request("POST", "/api/payments/charge", {"amount": AMOUNT, "payWith": CARD}, user).headers["location"]
            return self.wait_for(path, "status", "captured", user=user)["id"]
        self.ask("POST", "/api/wallets", {"currency": "USD"}, user)
        path = self.node.request("POST", "/api/top-ups", {"amount": AMOUNT, "hosted": True}, user).headers["location"]
        top_up = self.wait_for(path, "redirectUrl", user=user)["id"]
        page = self.stripe.page_of(top_up)
        with self.stripe.lock:
            self.stripe.account.enter_card(page, GOOD_CARD)
        self.stripe.send_event("checkout.session.completed", page)
        self.wait_for(path, "status", "paid", user=user)
        return top_up

    def happen(self, event, intent, subject):
        """Changes the provider's books, and returns the refund or dispute."""
        account = self.stripe.account
        if event == "refund":
            return account.refund({"payment_intent": intent["id"], "amount": "700"})
        if event in ("inquire", "charge_back", "charge_back_rest"):
            subject = account.dispute(intent, inquiry=True)
            subject["amount"] -= 700 if event == "charge_back_rest" else 0
        if event in ("charge_back", "charge_back_rest"):
            account.charge_back(subject)
        elif event == "fail_refund":
            account.fail_refund(subject)
        elif event in ("win", "return_part"):
            account.move_disputed_funds(subject, PRICE if event == "win" else 1000)
        if status := {"win": "won", "lose": "lost", "close_inquiry": "warning_closed"}.get(event):
            subject["status"] = status
        return subject

    def report(self, subject):
        event = "refund.updated" if subject["object"] == "refund" else "charge.dispute.updated"
        eventually("the webhook is accepted", lambda: self.stripe.send_event(event, subject) == 200, WITHIN_S)
        self.assertEqual(self.stripe.send_event(event, subject), 200)

    def wait_for_sagas(self):
        eventually("no saga runs", lambda: not self.ask("GET", "/api/sagas?status=running")["items"], WITHIN_S)

    def differences(self):
        self.wait_for_sagas()
        location = self.node.request("POST", "/api/reconciliations", {"settledSeconds": 0}, "clerk").headers["location"]
        self.wait_for(location, "status", "done")
        return sorted((one["paymentId"], one["kind"], one["topUp"]) for one in self.ask("GET", f"{location}/differences")["items"])

    def exported(self):
        return list(csv.DictReader(io.StringIO(self.node.request("GET", "/api/reports/payments.csv", user="clerk").body.decode("utf-8-sig"))))

    def test_each_event_is_booked_for_each_purpose(self):
        self.start()
        cases = [(purpose, story, self.pay(purpose, f"{purpose}-{story}")) for purpose in ("order", "top-up", "charge") for story in STORIES]
        for _, story, payment in cases:
            subject = None
            for event in STORIES[story][0]:
                with self.stripe.lock:
                    subject = self.happen(event, self.stripe.account.objects[self.reference_of(payment)], subject)
                self.report(subject)

        for purpose, story, payment in cases:
            taken_back = STORIES[story][1]
            if purpose == "top-up":
                self.wait_for(f"/api/accounts/buyer-top-up-{story}", "balance", PRICE - taken_back)
        eventually("both books agree", lambda: self.differences() == [], WITHIN_S)
        self.assertEqual(self.ask("GET", "/api/deadletters")["items"] + self.ask("GET", "/api/sagas?status=parked")["items"], [])
        self.assertEqual(len(self.ask("GET", "/api/disputes?onlyOpen=true&limit=100")["items"]), 3)

        rows = self.exported()
        for purpose, story, payment in cases:
            with self.subTest(purpose=purpose, story=story):
                own = [row for row in rows if row["payment_id"] == payment]
                self.assertEqual(sum(Decimal(row["amount"]) for row in own) * 100, PRICE - STORIES[story][1])
                self.assertEqual(sum(Decimal(row["fee"] or 0) for row in own) * 100, PAYMENT_FEE + STORIES[story][2])
                self.assertEqual((own[0]["method"], own[0]["provider_reference"]), ("card", self.reference_of(payment)))

    def reference_of(self, payment):
        return next(one["id"] for one in self.stripe.account.all("payment_intent") if one["metadata"]["bv_id"] == payment)

    def test_reconciliation_finds_a_missed_event_for_each_purpose_also_with_a_restricted_key(self):
        self.start()
        self.stripe.account.key_reads_balance = False
        payments = {purpose: self.pay(purpose, purpose) for purpose in ("order", "top-up", "charge")}
        for payment in payments.values():
            self.stripe.account.refund({"payment_intent": self.reference_of(payment), "amount": "700"})
        self.assertEqual(self.differences(), sorted((payment, "refundedDiffers", purpose == "top-up") for purpose, payment in payments.items()))
        self.assertEqual({row["fee"] for row in self.exported()}, {""})

    def test_money_that_was_charged_back_cannot_be_spent(self):
        self.start()
        user = "buyer-spender"
        intent = self.stripe.account.objects[self.reference_of(self.pay("top-up", "spender"))]
        self.report(self.stripe.account.dispute(intent))
        self.wait_for(f"/api/accounts/{user}", "balance", 0)
        self.order("spender", provider="wallet")
        self.assertEqual(self.wait_for("/api/payments/spender", "status", "voided")["reason"], "insufficient_funds")
        self.assertEqual(self.ask("GET", "/api/disputes")["items"][0]["wallet"], user)

    def test_a_charge_is_made_once_per_key_and_can_be_refunded(self):
        self.start()
        body = {"amount": AMOUNT, "payWith": CARD, "reference": "=contract 17"}
        first, again = (self.node.request("POST", "/api/payments/charge", body, "ada", key="k-1", headers={"Prefer": "wait=30"}) for _ in range(2))
        self.assertEqual((first.status, first.json["status"], again.json["id"]), (200, "captured", first.json["id"]))
        payment = first.json["id"]
        self.assertEqual(self.node.request("POST", f"/api/payments/{payment}/refunds", {}, "ada").json["code"], "payment_yours")
        self.stripe.fail_once("POST /v1/refunds", double.BROKEN)
        self.ask("POST", f"/api/payments/{payment}/refunds", {"amount": {"minor": 500, "currency": "USD"}})
        eventually("the refund is paid", lambda: self.ask("GET", f"/api/payments/{payment}")["refunds"][0]["status"] == "paid", WITHIN_S)
        self.assertEqual(self.stripe.money_of(payment), (0, PRICE, 500))
        self.assertEqual(self.differences(), [])
        self.assertEqual([(row["type"], row["amount"], row["reference"]) for row in self.exported()],
                         [("payment", "25.00", "'=contract 17"), ("refund", "-5.00", "'=contract 17")])
        declined = self.node.request("POST", "/api/payments/charge", {**body, "payWith": {"token": "pm_card_chargeDeclined"}}, "ada",
                                     headers={"Prefer": "wait=30"})
        self.assertEqual(declined.json["status"], "declined")

    def test_a_refund_that_the_provider_does_not_answer_is_listed(self):
        self.start()
        self.pay("order", "o")
        self.stripe.fault_of = lambda request: double.DOWN
        self.ask("POST", "/api/payments/o/refunds", {})
        eventually("it is listed", lambda: [one["cause"] for one in self.ask("GET", "/api/waiting-refunds")["items"]] == ["providerNotResponding"])
        self.stripe.fault_of = lambda request: None
        eventually("it is paid", lambda: not self.ask("GET", "/api/waiting-refunds")["items"], WITHIN_S)

    def test_the_checkout_deadline_cancels_the_order_and_frees_everything(self):
        self.start(BV_SHOP_CHECKOUT_SECONDS="2")
        self.stripe.fault_of = lambda request: double.BUSY
        self.order("late", **CARD)
        self.assertEqual(self.wait_for("/api/orders/late", "status", "cancelled")["reason"], "saga_deadline")
        order = self.ask("GET", "/api/orders/late")
        self.assertLess(datetime.fromisoformat(order["updatedAt"]) - datetime.fromisoformat(order["placedAt"]), timedelta(seconds=20))
        self.wait_for("/api/inventory/MUG", "available", 50)
        self.ask("POST", "/api/cart/items", {"sku": "MUG", "quantity": 1}, "buyer-late")
        self.stripe.fault_of = lambda request: None
        self.wait_for("/api/sagas/checkout-late", "status", "compensated")
        self.assertEqual(self.stripe.money_of("late"), (0, 0, 0))


if __name__ == "__main__":
    unittest.main()
