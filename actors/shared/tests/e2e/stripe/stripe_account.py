"""What a Stripe account does with PaymentIntents, refunds and disputes, as its API reference describes it (version 2025-03-31.basil). No HTTP here."""
import itertools
import re
import time
from typing import Any

Object = dict[str, Any]
Form = dict[str, str]

# By token: the error's code and decline_code.
CARDS = {"pm_card_visa": None, "pm_card_chargeDeclined": ("card_declined", "generic_decline"),
         "pm_card_chargeDeclinedInsufficientFunds": ("card_declined", "insufficient_funds"),
         "pm_card_chargeDeclinedStolenCard": ("card_declined", "stolen_card"),
         "pm_card_authenticationRequired": ("authentication_required", "authentication_not_handled")}
THREE_DECIMALS = {"bhd", "jod", "kwd", "omr", "tnd"}
DISPUTE_FEE, PAYMENT_FEE = 1500, 103


class Refused(Exception):
    def __init__(self, status: int, code: str | None, kind: str = "invalid_request_error", **details: str) -> None:
        self.status = status
        self.body = {"error": {"type": kind, "message": code or kind, **({"code": code} if code else {}), **details}}


def only(form: Form, *known: str) -> None:
    if any(name.partition("[")[0] not in known for name in form):
        raise Refused(400, "parameter_unknown")


def members(form: Form, of: str) -> Form:
    return {name[len(of) + 1:-1]: value for name, value in form.items() if name.startswith(of + "[")}


class Account:
    def __init__(self) -> None:
        self.objects: dict[str, Object] = {}  # oldest first
        self.searchable: set[str] = set()  # the search trails: it knows what was there when the test said so
        self.numbers = itertools.count(1)
        self.new_refund_status = "succeeded"
        self.key_reads_balance = True

    def make(self, prefix: str, kind: str, **fields: Any) -> Object:
        made = {"id": f"{prefix}_{next(self.numbers)}", "object": kind, "created": int(time.time()), **fields}
        self.objects[str(made["id"])] = made
        return made

    def all(self, kind: str) -> list[Object]:
        return [one for one in self.objects.values() if one["object"] == kind]

    def find(self, kind: str, name: str) -> Object:
        if self.objects.get(name, {}).get("object") != kind:
            raise Refused(404, "resource_missing")
        return self.objects[name]

    def answer(self, method: str, path: str, form: Form) -> Object:
        expand = members(form, "expand").values()
        form = {name: value for name, value in form.items() if not name.startswith("expand[")}
        told = dict(self.route(method, path.split("/")[2:], form))
        for field in expand:
            told = self.expanded(told, field.split("."))
        return told

    def expanded(self, thing: Object, path: list[str]) -> Object:
        if path[0] == "balance_transaction" and not self.key_reads_balance:
            raise Refused(403, None)
        if path[0] == "data":
            return {**thing, "data": [self.expanded(one, path[1:]) for one in thing["data"]]}
        member = self.objects.get(thing[path[0]])
        return {**thing, path[0]: self.expanded(member, path[1:]) if member and path[1:] else member}

    def route(self, method: str, path: list[str], form: Form) -> Object:
        match method, path:
            case "GET", ["payment_intents", "search"]:
                return self.search(form)
            case "GET", [kinds]:
                return self.page(kinds[:-1], form)
            case "GET", [kinds, name]:
                return self.find(kinds[:-1], name)
            case "POST", ["payment_intents"]:
                return self.create(form)
            case "POST", ["payment_intents", name, ("confirm" | "capture" | "cancel") as step]:
                return getattr(self, step)(self.find("payment_intent", name), form)
            case "POST", ["refunds"]:
                return self.refund(form)
        raise Refused(404, None)

    def page(self, kind: str, form: Form) -> Object:
        only(form, "limit", "starting_after", "created", "payment_intent")
        limit = int(form.get("limit", 10))
        if not 1 <= limit <= 100:
            raise Refused(400, "parameter_invalid_integer")
        found = self.all(kind)[::-1]
        if "starting_after" in form:
            found = found[found.index(self.find(kind, form["starting_after"])) + 1:]
        found = [one for one in found if one["created"] >= int(form.get("created[gte]", 0))
                 and form.get("payment_intent") in (None, one.get("payment_intent"))]
        return {"object": "list", "data": found[:limit], "has_more": len(found) > limit}

    def search(self, form: Form) -> Object:
        asked = re.fullmatch(r"metadata\['(\w+)'\]:'(\w+)'", form["query"])
        if not asked:
            raise Refused(400, None)
        found = [one for one in self.all("payment_intent") if one["id"] in self.searchable and one["metadata"].get(asked[1]) == asked[2]]
        return {"object": "search_result", "data": found, "has_more": False, "next_page": None}

    def create(self, form: Form) -> Object:
        only(form, "amount", "currency", "capture_method", "payment_method_types", "metadata")
        amount, currency = int(form["amount"]), form["currency"]
        self.check_amount(amount, currency)
        return self.make("pi", "payment_intent", amount=amount, currency=currency, status="requires_payment_method", amount_capturable=0,
                         amount_received=0, latest_charge=None, capture_method=form.get("capture_method", "automatic"), metadata=members(form, "metadata"))

    @staticmethod
    def check_amount(amount: int, currency: str) -> None:
        if not currency.islower() or (currency in THREE_DECIMALS and amount % 10) or (currency in ("isk", "ugx") and amount % 100):
            raise Refused(400, "parameter_invalid_integer")
        if amount < 50:
            raise Refused(400, "amount_too_small")

    @staticmethod
    def require(intent: Object, *statuses: str) -> None:
        if intent["status"] not in statuses:
            raise Refused(400, "payment_intent_unexpected_state")

    def confirm(self, intent: Object, form: Form) -> Object:
        only(form, "payment_method", "error_on_requires_action")
        self.require(intent, "requires_payment_method")
        if form["payment_method"] not in CARDS:
            raise Refused(400, "resource_missing")
        if why := CARDS[form["payment_method"]]:
            raise Refused(402, why[0], "card_error", decline_code=why[1])
        charge = self.make("ch", "charge", amount_refunded=0, disputed=False, balance_transaction=None)
        intent.update(status="requires_capture", amount_capturable=intent["amount"], latest_charge=charge["id"])
        return intent if intent["capture_method"] == "manual" else self.capture(intent, {})

    def capture(self, intent: Object, form: Form) -> Object:
        only(form, "amount_to_capture")
        self.require(intent, "requires_capture")
        amount = int(form.get("amount_to_capture", intent["amount"]))
        if amount > intent["amount_capturable"]:
            raise Refused(400, "amount_too_large")
        intent.update(status="succeeded", amount_capturable=0, amount_received=amount)
        self.objects[intent["latest_charge"]]["balance_transaction"] = self.make(
            "txn", "balance_transaction", amount=amount, fee=PAYMENT_FEE, net=amount - PAYMENT_FEE, type="charge", currency=intent["currency"])["id"]
        return intent

    def cancel(self, intent: Object, form: Form) -> Object:
        only(form, "cancellation_reason")
        self.require(intent, "requires_payment_method", "requires_capture")
        intent.update(status="canceled", amount_capturable=0)
        return intent

    def refund(self, form: Form) -> Object:
        only(form, "payment_intent", "amount", "metadata")
        intent = self.find("payment_intent", form["payment_intent"])
        self.require(intent, "succeeded")
        if any(one["payment_intent"] == intent["id"] and one["status"] in ("needs_response", "under_review", "lost") for one in self.all("dispute")):
            raise Refused(400, "charge_disputed")
        charge = self.objects[intent["latest_charge"]]
        left = intent["amount_received"] - charge["amount_refunded"]
        amount = int(form.get("amount", left))
        if left == 0 or amount > left:
            raise Refused(400, "amount_too_large" if left else "charge_already_refunded")
        charge["amount_refunded"] += amount
        return self.make("re", "refund", amount=amount, currency=intent["currency"], payment_intent=intent["id"], status=self.new_refund_status,
                         metadata=members(form, "metadata"))

    def fail_refund(self, refund: Object, reason: str = "expired_or_canceled_card") -> None:
        """The bank returns the money to the account."""
        self.objects[self.objects[refund["payment_intent"]]["latest_charge"]]["amount_refunded"] -= refund["amount"]
        refund.update(status="failed", failure_reason=reason)

    def dispute(self, intent: Object, inquiry: bool = False) -> Object:
        """What the customer's bank does."""
        self.objects[intent["latest_charge"]]["disputed"] = True
        made = self.make("dp", "dispute", amount=intent["amount_received"], currency=intent["currency"], payment_intent=intent["id"],
                         reason="fraudulent", status="warning_needs_response", is_charge_refundable=True, balance_transactions=[])
        if not inquiry:
            self.charge_back(made)
        return made

    def charge_back(self, dispute: Object) -> None:
        dispute.update(status="needs_response", is_charge_refundable=False)
        self.move_disputed_funds(dispute, -dispute["amount"], DISPUTE_FEE)

    def move_disputed_funds(self, dispute: Object, amount: int, fee: int = 0, currency: str | None = None) -> None:
        dispute["balance_transactions"].append(self.make("txn", "balance_transaction", amount=amount, fee=fee, net=amount - fee, type="adjustment",
                                                         currency=currency or dispute["currency"]))
