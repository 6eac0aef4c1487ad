"""The operations of the payment seam at Stripe's double: each has the effect of once, whatever becomes of answers, and whoever has forgotten what."""
import os
import random
import subprocess
import sys
import time
import unittest
from pathlib import Path

import stripe_double as double
from stripe_checkout import CHALLENGED_CARD, DECLINED_CARD, GOOD_CARD

DRIVER, NODE, NODE_MODULES = sys.argv[1:4]
ATTEMPTS_MAX = 40


class Driver:
    """One process of a node, as far as Stripe can tell."""

    def __init__(self, url: str, key: str) -> None:
        self.process = subprocess.Popen([DRIVER, url], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env={**os.environ, "STRIPE_KEY": key})

    def ask(self, operation: str, minor: int = 2500, word: str = "pm_card_visa", payment: str = "o-1", currency: str = "USD", tenant: str = "default") -> str:
        assert self.process.stdin and self.process.stdout
        print(operation, tenant, payment, minor, currency, word, file=self.process.stdin, flush=True)
        return self.process.stdout.readline().strip()


class operations_test(unittest.TestCase):
    def setUp(self) -> None:
        self.stripe = double.Stripe()
        self.addCleanup(self.stripe.close)
        self.ask = self.restarted().ask

    def restarted(self, key: str = double.KEY) -> Driver:
        driver = Driver(self.stripe.url, key)
        self.addCleanup(lambda: self.assertEqual((driver.process.communicate()[0], driver.process.returncode), ("", 0)))
        return driver

    def pay(self) -> None:
        self.assertEqual([self.ask("authorize"), self.ask("capture")], ["ok", "ok"])

    def test_stripes_own_client_understands_the_double(self) -> None:
        body, headers = double.signed(double.event_about("charge.dispute.created", {"id": "dp_1"}))
        subprocess.run([NODE, Path(__file__).with_name("judge_double.mjs"), NODE_MODULES, str(self.stripe.server_port), double.KEY,
                        double.WEBHOOK_SECRET, headers["Stripe-Signature"], body], check=True)

    def test_a_part_is_captured_by_a_node_that_has_not_authorized_it(self) -> None:
        self.assertEqual(self.ask("authorize"), "ok")
        self.assertEqual(self.stripe.money_of("o-1"), (2500, 0, 0))
        self.assertEqual(self.restarted().ask("capture", 2000), "ok")
        self.assertEqual(self.stripe.money_of("o-1"), (0, 2000, 0))

    def test_a_refund_is_paid_once_also_when_its_key_is_forgotten(self) -> None:
        self.pay()
        self.stripe.fail_once("POST /v1/refunds", double.LOST)
        self.assertEqual(self.ask("refund", 500, "r-1"), "unavailable provider_unreachable")
        self.stripe.let_a_day_pass()
        self.assertEqual(self.restarted().ask("refund", 500, "r-1"), "ok")
        self.assertEqual(self.stripe.money_of("o-1"), (0, 2500, 500))
        self.assertEqual([self.restarted().ask("reverse"), self.ask("refund", 500, "overtaken")], ["ok", "ok"])
        self.assertEqual(self.stripe.money_of("o-1"), (0, 2500, 2500))

    def test_an_authorization_that_was_not_answered_is_reversed_by_another_node(self) -> None:
        self.stripe.fail_once("/confirm", double.SLOW)
        self.assertEqual(self.ask("authorize"), "unavailable provider_unreachable")
        self.assertEqual(self.stripe.money_of("o-1"), (2500, 0, 0))
        for _ in range(400):  # so many newer ones that only its key leads to it
            self.stripe.account.create({"amount": "100", "currency": "usd"})
        self.assertEqual(self.restarted().ask("capture"), "unavailable payment_not_found")
        self.assertEqual(self.restarted().ask("reverse"), "ok")
        self.assertEqual(self.stripe.money_of("o-1"), (0, 0, 0))

    def test_an_authorization_that_comes_after_its_reversal_holds_nothing(self) -> None:
        self.assertEqual([self.ask("reverse"), self.restarted().ask("authorize")], ["ok", "conflict payment_declined"])
        self.assertEqual(self.stripe.money_of("o-1"), (0, 0, 0))

    def test_a_failure_that_stripe_keeps_under_the_key_holds_up_nothing(self) -> None:
        for fault in (double.BROKEN, double.HALF_DONE):
            payment = fault.replace(" ", "-")
            self.stripe.fail_once("POST /v1/payment_intents", fault)
            self.assertEqual([self.ask("authorize", payment=payment) for _ in range(2)], ["unavailable provider_failed", "ok"])
            self.assertEqual((len(self.stripe.intents_of(payment)), self.restarted().ask("capture", payment=payment)), (1, "ok"))
            self.stripe.fail_once("POST /v1/refunds", fault)
            self.assertEqual([self.ask("refund", 300, "r-1", payment) for _ in range(3)], ["unavailable provider_failed", "ok", "ok"])
            self.assertEqual(self.stripe.money_of(payment), (0, 2500, 300))
        self.stripe.fail_once("POST /v1/payment_intents", double.BROKEN)
        self.assertEqual([self.ask("authorize"), self.ask("reverse"), self.ask("authorize")],
                         ["unavailable provider_failed", "ok", "conflict payment_declined"])

    def test_what_was_declined_stays_so(self) -> None:
        for card in ("pm_card_chargeDeclined", "pm_card_authenticationRequired", "pm_unknown"):
            self.assertEqual([self.ask("authorize", word=card, payment=card), self.ask("authorize", payment=card)], ["conflict payment_declined"] * 2)
        self.assertEqual([self.ask("authorize", 10), self.ask("reverse", 10)], ["conflict payment_declined", "ok"])

    def test_a_wrong_key_is_no_refusal_of_the_card(self) -> None:
        self.assertEqual(self.restarted("sk_test_wrong").ask("authorize"), "unavailable provider_key_refused")

    def test_tenants_may_call_their_payments_alike(self) -> None:
        self.pay()
        self.assertEqual(self.ask("reverse", tenant="other"), "ok")
        self.assertEqual(self.stripe.money_of("o-1"), (0, 2500, 0))

    def test_amounts_are_in_stripes_units(self) -> None:
        for currency, ours, theirs in (("JPY", 500, 500), ("KWD", 5120, 5120), ("ISK", 900, 90000), ("MGA", 500000, 5000)):
            self.assertEqual([self.ask(what, ours, payment=currency, currency=currency) for what in ("authorize", "capture", "refund")], ["ok"] * 3)
            self.assertEqual(self.stripe.money_of(currency), (0, theirs, theirs))

    def test_disputed_money_is_not_paid_out_as_well(self) -> None:
        self.pay()
        dispute = self.stripe.account.dispute(self.stripe.intents_of("o-1")[0])
        self.assertEqual([self.ask("refund", 500, "r-1"), self.ask("reverse")], ["conflict payment_disputed"] * 2)
        dispute.update(status="lost", amount=1000)
        self.assertEqual(self.ask("refund", 1000, "charged-back~" + dispute["id"]), "ok")
        dispute.update(amount=2500)
        self.assertEqual(self.ask("reverse"), "ok")
        self.assertEqual(self.stripe.money_of("o-1"), (0, 2500, 0))

    def open_page(self, payment: str = "o-1") -> tuple[str, double.Object]:
        """The driver's word for a saga that does not know the page's ID, and the page."""
        word = f"page:{int(time.time()) + 3600}:"
        self.assertEqual([ask("openPage", word=word, payment=payment) for ask in (self.ask, self.restarted().ask)], ["ok", "ok"])
        page = self.stripe.page_of(payment)
        assert page
        return word, page

    def test_a_page_is_pending_through_declines_and_challenges_and_is_captured_without_a_search(self) -> None:
        word, page = self.open_page()
        account, check = self.stripe.account, lambda: self.ask("checkPage", word=word + page["id"])
        self.assertEqual(check(), "conflict payment_pending")
        for step in (lambda: account.enter_card(page, DECLINED_CARD), lambda: account.enter_card(page, CHALLENGED_CARD),
                     lambda: account.answer_challenge(page, passed=False), lambda: account.enter_card(page, CHALLENGED_CARD)):
            step()
            self.assertEqual(check(), "conflict payment_pending")
        account.answer_challenge(page, passed=True)
        self.assertEqual((check(), self.stripe.money_of("o-1")), ("ok", (2500, 0, 0)))
        self.assertEqual([self.restarted().ask("capture", word=word), self.ask("capture", word=word), check()], ["ok"] * 3)
        self.assertEqual([request for request, _ in self.stripe.statuses if "search" in request], [])
        self.assertEqual((self.restarted().ask("reverse", word="page::"), self.stripe.money_of("o-1")), ("ok", (0, 2500, 2500)))

    def test_a_reversal_leaves_no_open_page_and_no_hold_whatever_is_forgotten(self) -> None:
        for card in (None, DECLINED_CARD, CHALLENGED_CARD, GOOD_CARD):
            for forgotten in ("nothing", "the page", "the page and the key"):
                payment = f"{card}-{len(forgotten)}"
                with self.subTest(card=card, forgotten=forgotten):
                    word, page = self.open_page(payment)
                    if card:
                        self.stripe.account.enter_card(page, card)
                    if forgotten.endswith("key"):  # and it is too late to create that page again
                        self.stripe.kept.clear()
                        word = f"page:{int(time.time()) + 60}:"
                    ask = self.ask if forgotten == "nothing" else self.restarted().ask
                    self.assertEqual([ask("reverse", word=word, payment=payment) for _ in range(2)], ["ok", "ok"])
                    self.assertEqual((self.stripe.page_of(payment), self.stripe.money_of(payment)), (page, (0, 0, 0)))
                    self.assertEqual(ask("checkPage", word=word + page["id"], payment=payment),
                                     "conflict payment_declined" if card == GOOD_CARD else "conflict payment_abandoned")

    def test_a_page_that_is_opened_after_its_reversal_cannot_be_paid(self) -> None:
        word = f"page:{int(time.time()) + 3600}:"
        self.assertEqual([self.ask("reverse", word=word), self.restarted().ask("openPage", word=word)], ["ok", "ok"])
        self.assertEqual([page["status"] for page in self.stripe.account.all("checkout.session")], ["expired"])

    def test_a_page_whose_creation_answered_500_is_closed(self) -> None:
        word = f"page:{int(time.time()) + 3600}:"
        self.stripe.fail_once("POST /v1/checkout/sessions", double.HALF_DONE)
        self.assertEqual([self.ask("openPage", word=word), self.ask("reverse", word=word)], ["unavailable provider_failed", "ok"])
        self.assertEqual([page["status"] for page in self.stripe.account.all("checkout.session")], ["expired"])

    def test_a_page_that_replaces_a_failed_one_is_paid_and_reversed(self) -> None:
        word = f"page:{int(time.time()) + 3600}:"
        self.stripe.fail_once("POST /v1/checkout/sessions", double.HALF_DONE)
        self.assertEqual([self.ask("openPage", word=word).split()[0] for _ in range(2)], ["unavailable", "ok"])
        unknown, published = self.stripe.account.all("checkout.session")
        self.stripe.account.enter_card(published, GOOD_CARD)
        self.assertEqual(self.restarted().ask("reverse", word=word), "ok")
        self.assertEqual((unknown["status"], self.stripe.money_of("o-1")), ("expired", (0, 0, 0)))

    def test_a_hold_that_was_cancelled_at_stripe_is_not_captured(self) -> None:
        self.assertEqual(self.ask("authorize"), "ok")
        self.stripe.account.cancel(self.stripe.intents_of("o-1")[0], {})
        self.assertEqual(self.ask("capture"), "conflict authorization_gone")

    def test_the_money_adds_up_while_a_third_of_all_requests_go_wrong(self) -> None:
        lots = random.Random(23)
        # What Stripe keeps under a key stays for a day: the tests above are about that.
        self.stripe.fault_of = lambda request: None if lots.random() > 1 / 3 else lots.choice(
            [double.LOST, double.BUSY, double.DOWN] + ([] if request == "POST /v1/payment_intents" else [double.HALF_DONE]))
        nodes = [self.restarted() for _ in range(3)]
        story = [("authorize", 2500, "pm_card_visa"), ("capture", 2000, "-"), ("refund", 300, "r-1"), ("refund", 300, "r-2")]
        after = [(0, 0, 0), (2500, 0, 0), (0, 2000, 0), (0, 2000, 300), (0, 2000, 600)]
        for number in range(40):
            payment, steps = f"o-{number}", number % len(after)

            def insist(operation: str, minor: int, word: str) -> None:
                for _ in range(ATTEMPTS_MAX):
                    told = lots.choice(nodes).ask(operation, minor, word, payment)
                    if told == "ok":
                        return
                    self.assertNotIn("conflict", told, payment)
                self.fail(f"{operation} of {payment} is never done")

            for step in story[:steps]:
                insist(*step)
                insist(*step)
            self.assertEqual(self.stripe.money_of(payment), after[steps], payment)
            insist("reverse", 2500, "-")
            self.assertEqual(self.stripe.money_of(payment), (0, after[steps][1], after[steps][1]), payment)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
