"""Checkout Sessions, as Stripe's API reference describes them, and what a customer can do on their pages. No HTTP here."""
import time

from stripe_account import Account, Form, Object, Refused, members, only

# Stripe's test card numbers.
GOOD_CARD, DECLINED_CARD, CHALLENGED_CARD = "4242424242424242", "4000000000000002", "4000002760003184"
LIFE_MIN_S, LIFE_MAX_S = 30 * 60, 24 * 3600


class CheckoutAccount(Account):
    def __init__(self, url: str) -> None:
        super().__init__()
        self.url = url
        self.intent_forms: dict[str, Form] = {}  # by session: its PaymentIntent is created when the customer first submits

    def route(self, method: str, path: list[str], form: Form) -> Object:
        match method, path:
            case "POST", ["checkout", "sessions"]:
                return self.create_session(form)
            case "POST", ["checkout", "sessions", name, "expire"]:
                only(form)
                return self.expire(self.find("checkout.session", name))
            case "GET", ["checkout", "sessions", name]:
                return self.find("checkout.session", name)
            case "GET", ["checkout", "sessions"]:
                only(form, "limit", "status")
                found = [one for one in self.all("checkout.session")[::-1] if form.get("status") in (None, one["status"])]
                limit = int(form.get("limit", 10))
                return {"object": "list", "data": found[:limit], "has_more": len(found) > limit}
            case "POST", ["payment_intents", name, "confirm" | "cancel"]:
                if self.find("payment_intent", name)["status"] != "requires_capture" and any(
                        one["payment_intent"] == name for one in self.pages_with_intents()):
                    raise Refused(400, None)  # only its session may do that
        return super().route(method, path, form)

    def pages_with_intents(self) -> list[Object]:
        return [self.objects[name] for name in self.intent_forms]

    def create_session(self, form: Form) -> Object:
        only(form, "mode", "payment_method_types", "client_reference_id", "expires_at", "success_url", "cancel_url", "line_items",
             "payment_intent_data", "metadata")
        amount = int(form["line_items[0][quantity]"]) * int(form["line_items[0][price_data][unit_amount]"])
        currency, expires_at = form["line_items[0][price_data][currency]"], int(form["expires_at"])
        self.check_amount(amount, currency)
        if not LIFE_MIN_S <= expires_at - time.time() <= LIFE_MAX_S or not form["success_url"].startswith(("http://", "https://")):
            raise Refused(400, None)
        session = self.make("cs", "checkout.session", mode=form["mode"], status="open", payment_status="unpaid",
                            amount_total=amount, currency=currency,
                            expires_at=expires_at, payment_intent=None, success_url=form["success_url"], cancel_url=form.get("cancel_url"),
                            client_reference_id=form.get("client_reference_id"), metadata=members(form, "metadata"))
        session["url"] = f"{self.url}/c/pay/{session['id']}#fidkdWxOYHw"
        self.intent_forms[session["id"]] = {"amount": str(amount), "currency": currency, **{
            name.removeprefix("payment_intent_data[").replace("]", "", 1): value
            for name, value in form.items() if name.startswith("payment_intent_data[")}}
        return session

    def expire(self, session: Object) -> Object:
        if session["status"] != "open":
            raise Refused(400, None)
        session.update(status="expired", url=None)
        if session["payment_intent"]:
            self.objects[session["payment_intent"]]["status"] = "canceled"
        return session

    def enter_card(self, session: Object, number: str) -> None:
        """The customer submits the form. A page that is no longer open ignores it."""
        if session["status"] != "open":
            return
        session["payment_intent"] = session["payment_intent"] or self.create(self.intent_forms[session["id"]])["id"]
        self.objects[session["payment_intent"]]["status"] = "requires_action" if number == CHALLENGED_CARD else "requires_payment_method"
        if number == GOOD_CARD:
            self.complete(session)

    def is_challenged(self, session: Object) -> bool:
        return bool(session["payment_intent"] and self.objects[session["payment_intent"]]["status"] == "requires_action")

    def answer_challenge(self, session: Object, passed: bool) -> None:
        if self.is_challenged(session):
            self.objects[session["payment_intent"]]["status"] = "requires_payment_method"
            if passed:
                self.complete(session)

    def complete(self, session: Object) -> None:
        intent = self.confirm(self.objects[session["payment_intent"]], {"payment_method": "pm_card_visa"})
        # A hold does not count as paid.
        session.update(status="complete", url=None, payment_status="paid" if intent["status"] == "succeeded" else "unpaid")
