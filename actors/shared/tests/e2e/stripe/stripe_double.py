"""Stripe's REST API on this machine, behaving badly on purpose: keys, idempotency, signed events, and the faults that a test asks for.

If STRIPE_DOUBLE_TRAFFIC names a file, every API exchange and event is appended to it as a line of JSON.
"""
import hashlib
import hmac
import itertools
import json
import os
import threading
import time
import urllib.request
from collections import Counter, deque
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qsl, urlsplit

import stripe_hosted_page
from stripe_account import Form, Object, Refused
from stripe_checkout import CheckoutAccount

KEY, WEBHOOK_SECRET, VERSION = "sk_test_double", "whsec_double", "2025-03-31.basil"

# What may go wrong with one request:
LOST = "lost"          # it takes effect, and the connection ends without an answer
SLOW = "slow"          # it takes effect, and the answer waits until the client has gone
BUSY = "429"           # nothing happens
DOWN = "502"           # nothing happens, and the answer is a proxy's page
BROKEN = "500"         # nothing happens, and that answer is kept under the idempotency key
HALF_DONE = "500 after"  # it takes effect, and a 500 is kept under the key


def record(**traffic: Any) -> None:
    if path := os.environ.get("STRIPE_DOUBLE_TRAFFIC"):
        with open(path, "ab", buffering=0) as file:
            file.write(json.dumps(traffic).encode() + b"\n")


def signed(event: Object, secret: str = WEBHOOK_SECRET, age_s: int = 0) -> tuple[bytes, dict[str, str]]:
    """Body and headers of a webhook."""
    record(event=event)
    body, at = json.dumps(event, indent=2).encode(), int(time.time()) - age_s
    proof = hmac.new(secret.encode(), f"{at}.".encode() + body, hashlib.sha256).hexdigest()
    return body, {"Stripe-Signature": f"t={at},v1={proof},v0=00", "Content-Type": "application/json; charset=utf-8"}


def event_about(what: str, thing: Object) -> Object:
    """With the thing as it is now, whenever the event is delivered."""
    return {"id": f"evt_{thing['id']}_{what}", "object": "event", "type": what, "data": {"object": dict(thing)}}


class Stripe(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.account = CheckoutAccount(self.url)
        self.lock = threading.Lock()
        self.kept: dict[str, tuple[object, int, Object]] = {}  # by idempotency key: what was asked, and the answer
        self.fault_of: Callable[[str], str | None] = lambda request: None  # is given "POST /v1/refunds"
        self.latency_of: Callable[[str], float] = lambda request: 0  # likewise; in seconds
        self.requests_per_second: int | None = None
        self.last_second: deque[float] = deque()  # when the accepted requests came
        self.statuses: Counter[tuple[str, int]] = Counter()  # by request and status
        self.request_numbers = itertools.count(1)
        self.webhook_url: str | None = None  # receives the events of Checkout Sessions
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def fail_once(self, request_end: str, fault: str) -> None:
        waiting = [fault]
        self.fault_of = lambda request: waiting.pop() if waiting and request.endswith(request_end) else None

    def is_over_the_limit(self) -> bool:
        if self.requests_per_second is None:
            return False
        now = time.monotonic()
        while self.last_second and self.last_second[0] <= now - 1:
            self.last_second.popleft()
        if len(self.last_second) >= self.requests_per_second:
            return True
        self.last_second.append(now)
        return False

    def send_event(self, what: str, thing: Object) -> int | None:
        """One delivery attempt. The status of the response, or None without one."""
        if not self.webhook_url:
            return None
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                    urllib.request.Request(self.webhook_url, *signed(event_about(what, thing))), timeout=30) as response:
                return int(response.status)
        except OSError as failure:
            return getattr(failure, "code", None)

    def page_of(self, payment: str) -> Object | None:
        with self.lock:
            pages = [one for one in self.account.all("checkout.session") if one["metadata"]["bv_id"] == payment]
        assert len(pages) <= 1, f"{payment} has {len(pages)} pages"
        return pages[0] if pages else None

    def let_a_day_pass(self) -> None:
        """Keys are forgotten, and the search has caught up."""
        self.kept.clear()
        self.account.searchable = set(self.account.objects)
        for one in self.account.objects.values():
            one["created"] -= 86400

    def intents_of(self, payment: str) -> list[Object]:
        with self.lock:
            return [one for one in self.account.all("payment_intent") if one["metadata"].get("bv_id") == payment]

    def money_of(self, payment: str) -> tuple[int, int, int]:
        """Held, taken and refunded, over all of its PaymentIntents."""
        intents = self.intents_of(payment)
        charges = [self.account.objects[one["latest_charge"]] for one in intents if one["latest_charge"]]
        return (sum(one["amount_capturable"] for one in intents), sum(one["amount_received"] for one in intents),
                sum(one["amount_refunded"] for one in charges))

    def carry_out(self, method: str, path: str, form: Form, key: str | None, fault: str | None) -> tuple[int, Object]:
        if key in self.kept:
            asked, status, body = self.kept[key]
            return (status, body) if asked == (path, form) else (400, Refused(400, None, "idempotency_error").body)
        try:
            status, body = 200, {} if fault == BROKEN else self.account.answer(method, path, form)
        except Refused as no:
            status, body = no.status, no.body
        if fault in (BROKEN, HALF_DONE):
            status, body = 500, Refused(500, None, "api_error").body
        if key and method == "POST":
            self.kept[key] = ((path, form), status, json.loads(json.dumps(body)))
        return status, body


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Stripe
    is_replay = False

    def log_message(self, format: str, *args: Any) -> None:
        pass

    def do_GET(self) -> None:
        self.do_POST()

    def do_POST(self) -> None:
        target = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        if target.path.startswith("/c/pay/"):
            return stripe_hosted_page.serve(self, target.path.split("/")[3], dict(parse_qsl(body)))
        request, form = f"{self.command} {target.path}", dict(parse_qsl(body or target.query))
        if self.headers["Authorization"] != f"Bearer {KEY}":
            return self.send(401, json.dumps({"error": {"type": "invalid_request_error", "message": f"Invalid API Key: {self.headers['Authorization']}"}}))
        if self.headers["Stripe-Version"] != VERSION or (body and self.headers["Content-Type"] != "application/x-www-form-urlencoded"):
            return self.send(400, json.dumps(Refused(400, None).body))
        with self.server.lock:
            self.is_replay = self.headers["Idempotency-Key"] in self.server.kept
            fault = BUSY if self.server.is_over_the_limit() else self.server.fault_of(request)
            if fault in (BUSY, DOWN):
                status, text = (429, json.dumps(Refused(429, "rate_limit").body)) if fault == BUSY else (502, "<html>Bad Gateway</html>")
            else:
                status, told = self.server.carry_out(self.command, target.path, form, self.headers["Idempotency-Key"], fault)
                text = json.dumps(told)
            self.server.statuses[request, status] += 1
        if fault != DOWN:
            record(request=request, form=form, status=status, response=json.loads(text))
        if fault != BUSY:
            time.sleep(self.server.latency_of(request))
        if fault == SLOW:
            self.rfile.read()
        if fault in (LOST, SLOW):
            self.close_connection = True
            return
        self.send(status, text)

    def send(self, status: int, text: str, media_type: str = "application/json", location: str | None = None) -> None:
        self.send_response(status)
        self.send_header("Content-Type", media_type)
        self.send_header("Content-Length", str(len(text.encode())))
        self.send_header("Request-Id", f"req_{next(self.server.request_numbers)}")
        if self.is_replay:
            self.send_header("Idempotent-Replayed", "true")
        if location:
            self.send_header("Location", location)
        self.end_headers()
        self.wfile.write(text.encode())
