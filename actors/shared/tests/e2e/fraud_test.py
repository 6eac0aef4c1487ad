# covers: base/schema/restricted/redaction.cpp
"""Fraud scoring on a real node: who sees a score, training on its own records, and what survives a kill and a rebuild."""
import csv
import math
import select
import shutil
import socket
import socketserver
import struct
import subprocess
import threading
import unittest
from pathlib import Path

from bv_node import binary, eventually, hosting, temporary_folder
from checked import Checked, bearer, code_of

# One mug is allowed, three are held and nine are declined.
MODEL = {"features": ["log_units"], "intercept": 0, "weights": [4], "means": [1.1]}
POLICY = "/api/bv/fraud/policies/checkout"
EXAMPLES = "/api/bv/fraud/examples?maturityDays=0"


class Relay(socketserver.BaseRequestHandler):
    """Passes a connection on to the node's RPC socket, and keeps what the node sends. `bv` prints no internal field."""

    def handle(self):
        with socket.socket(socket.AF_UNIX) as node:
            node.connect(self.server.target)
            peers = {node: self.request, self.request: node}
            try:
                while ready := select.select(list(peers), [], [], 60)[0]:
                    data = ready[0].recv(65536)
                    if not data:
                        return
                    if ready[0] is node:
                        self.server.received.extend(data)
                    peers[ready[0]].sendall(data)
            except ConnectionError:
                pass


class fraud_test(unittest.TestCase):
    def setUp(self):
        self.node = Checked.at(Path(self.enterContext(temporary_folder())), hosting("shop"))
        self.addCleanup(self.node.close)
        self.node.start()
        self.keys = {name: self.node.key(name, "--role", role) for name, role in (("boss", "admin"), ("mia", "staff"), ("ann", "customer"))}
        self.send("boss", "POST", "/api/bv/models/fraud/versions", {"definition": MODEL})
        self.send("boss", "POST", "/api/bv/models/fraud/promote", {"number": 1})

    def request(self, user, method, path, body=None):
        return self.node.request(method, path, body, headers=bearer(self.keys[user]))

    def send(self, user, method, path, body=None):
        answer = self.request(user, method, path, body)
        self.assertTrue(answer.ok, (path, answer.body))
        return answer.json

    def enable(self):
        self.send("boss", "PUT", POLICY, {"model": "fraud", "declineAbove": 0.98})
        self.node.wait_for_read_models()

    def buy(self, order, mugs, status):
        self.send("ann", "POST", "/api/cart/items", {"sku": "MUG-1", "quantity": mugs})
        self.send("ann", "POST", "/api/orders", {"orderId": order})
        self.wait_for(order, status)
        eventually("the cart is unlocked", lambda: not self.send("ann", "GET", "/api/cart")["checkingOut"])

    def wait_for(self, order, status):
        self.node.wait_for_field(f"/api/orders/{order}", "status", status, headers=bearer(self.keys["ann"]))

    def queue(self):
        return [entry["assessment"]["id"] for entry in self.send("mia", "GET", "/api/bv/fraud/assessments")["items"]]

    def cart_events(self):
        return self.request("ann", "GET", "/api/actors/cart/ann/events?limit=1000").body.decode()

    def received_by_rpc(self, user, command, *arguments, script="", prints="risk_?[aA]ssessed"):
        """The bytes that the node sends to `bv COMMAND`."""
        path = self.node.folder / "relay.sock"
        path.unlink(missing_ok=True)
        with socketserver.ThreadingUnixStreamServer(str(path), Relay) as relay:
            relay.target, relay.received = str(self.node.folder / "data" / "rpc.sock"), bytearray()
            threading.Thread(target=relay.serve_forever, args=(0.02,), daemon=True).start()
            try:
                done = subprocess.run([binary(), command, "--connect", path, "--token", self.keys[user], *arguments], input=script,
                                      capture_output=True, text=True, timeout=60)
            finally:
                relay.shutdown()
        self.assertRegex(done.stdout, prints, done.stderr)
        return bytes(relay.received)

    def test_a_customer_learns_no_score_and_only_admins_set_the_policy(self):
        self.buy("before", 9, "paid")
        self.assertIn("checkout_started", self.cart_events())
        self.assertNotIn("risk", self.cart_events())
        self.assertEqual(code_of(self.request("mia", "PUT", POLICY, {"model": "fraud"})), "scope_missing")
        self.enable()
        self.buy("declined", 9, "cancelled")
        self.assertEqual(self.send("ann", "GET", "/api/orders/declined")["reason"], "payment_declined")
        shown = self.cart_events() + self.request("ann", "GET", "/api/cart").body.decode()
        self.assertIn("risk_assessed", shown)
        for hidden in ("assessment", "screening", "riskHistory", "log_units"):
            self.assertNotIn(hidden, shown)
        for path in (EXAMPLES, POLICY, "/api/bv/fraud/assessments", "/api/bv/fraud/cases/order.declined"):
            self.assertEqual(code_of(self.request("ann", "GET", path)), "scope_missing")
        entry, = self.send("mia", "GET", "/api/bv/fraud/assessments?list=flagged")["items"]
        self.assertEqual([reason["feature"] for reason in entry["assessment"]["reasons"]], ["log_units"])

        self.keys["auditor"] = self.node.key("auditor", "--role", "admin", "--scope", "cart:read:any", "--scope", "bv_fields:internal")
        history = 'for _, event in ipairs(cart("ann"):history()) do print(event.name) end'
        for arguments, script in ((("events", "--entity", "cart/ann", "--json"), ""), (("repl", "-"), history)):
            for user in ("auditor", "mia", "ann"):
                received = self.received_by_rpc(user, *arguments, script=script)
                for internal in (b"log_units", b"order.declined"):  # a reason, and the ID in the assessment and the screening
                    self.assertEqual(internal in received, user == "auditor", (arguments, user, internal))
        dollars_in_history = struct.pack("<d", entry["assessment"]["amount"]["minor"] / 100)
        for user in ("auditor", "mia", "ann"):
            received = self.received_by_rpc(user, "get", "cart/ann", prints="MUG-1")
            self.assertEqual(dollars_in_history in received, user == "auditor", user)

    def test_a_review_is_not_decided_in_the_name_of_another(self):
        self.enable()
        self.buy("held", 3, "confirmed")
        eventually("the review waits", lambda: self.queue() == ["order.held"])
        for user in ("mia", "boss"):
            headers = bearer(self.keys[user]) | {"X-User-Id": "bo"}
            for method, action, body in (("POST", "approval", {}), ("POST", "rejection", {}), ("PUT", "label", {"label": "fraud"})):
                answer = self.node.request(method, f"/api/bv/fraud/cases/order.held/{action}", body, headers=headers)
                self.assertEqual(code_of(answer), "forbidden", (user, action))
        self.assertEqual(self.queue(), ["order.held"])

    def test_the_status_names_what_keeps_a_policy_from_scoring(self):
        def status():
            policies = self.send("mia", "GET", "/api/bv/fraud/status")["policies"]
            return [(row["subject"], row["model"], row["version"], row["problem"]) for row in policies]

        self.assertEqual(status(), [])
        self.send("boss", "PUT", POLICY, {"model": "shoes"})
        self.assertEqual(status(), [("checkout", "shoes", 0, "modelUnknown")])
        self.send("boss", "POST", "/api/bv/models/shoes/versions", {"definition": {**MODEL, "features": ["shoe_size"]}})
        eventually("the model exists", lambda: status() == [("checkout", "shoes", 0, "noCurrentVersion")])
        self.send("boss", "POST", "/api/bv/models/shoes/promote", {"number": 1})
        eventually("it is promoted", lambda: status() == [("checkout", "shoes", 1, "noKnownFeature")])
        self.enable()
        self.assertEqual(status(), [("checkout", "fraud", 1, "none")])

    def test_an_amount_without_an_exchange_rate_is_missing_until_the_policy_has_one(self):
        def buy_lamp(order):
            self.send("ann", "POST", "/api/cart/items", {"sku": "LAMP-HUF", "quantity": 1})
            self.send("ann", "POST", "/api/orders", {"orderId": order})
            self.wait_for(order, "paid")
            eventually("the cart is unlocked", lambda: not self.send("ann", "GET", "/api/cart")["checkingOut"])

        def without_rate():
            return self.send("mia", "GET", "/api/bv/fraud/status")["policies"][0]["currenciesWithoutRate"]

        lamp = {"sku": "LAMP-HUF", "name": "Lamp", "category": "home", "price": {"minor": 7000_00, "currency": "HUF"}, "initialStock": 5}
        self.send("boss", "POST", "/api/catalog/products", lamp)
        by_amount = {"features": ["log_amount"], "intercept": -4, "weights": [2], "means": [3]}
        self.send("boss", "POST", "/api/bv/models/amounts/versions", {"definition": by_amount})
        self.send("boss", "POST", "/api/bv/models/amounts/promote", {"number": 1})
        self.send("boss", "PUT", POLICY, {"model": "amounts"})
        self.node.wait_for_read_models()
        buy_lamp("a")
        self.assertEqual(without_rate(), ["HUF"])

        self.send("boss", "PUT", POLICY, {"model": "amounts", "rates": [{"currency": "HUF", "perDollar": 350}]})
        self.assertEqual(without_rate(), [])
        buy_lamp("b")
        self.assertIsNone(self.send("mia", "GET", EXAMPLES)["items"][0]["values"][0])
        before, after = csv.DictReader(self.node.bv("model", "examples", "checkout", "--maturity-days", "0").stdout.splitlines())
        self.assertEqual([before[name] for name in ("log_amount", "log_amount_over_usual", "log_spent_24h")], ["", "", ""])
        self.assertAlmostEqual(float(after["log_amount"]), math.log(21))
        self.assertAlmostEqual(float(after["log_spent_24h"]), math.log(21))

    def test_a_model_is_trained_on_recorded_features_and_labels_and_then_decides(self):
        def model(*arguments):
            told = self.node.told("model", *arguments)
            self.node.wait_for_read_models()
            return told

        self.send("boss", "PUT", POLICY, {"model": "checkout"})
        self.send("mia", "GET", EXAMPLES)
        for number in range(8):
            self.buy(f"early-{number}", 5 if number % 2 else 1, "paid")
        self.assertEqual([example["scores"] for example in self.send("mia", "GET", EXAMPLES)["items"]], [[]] * 8)
        for number in range(1, 8, 2):
            self.send("mia", "PUT", f"/api/bv/fraud/cases/order.early-{number}/label", {"label": "fraud"})
        self.assertIn("0 of 0 examples", self.node.bv("model", "train", "checkout").stderr, "none is 30 days old")
        # In eight quick orders, this feature would measure the speed of the machine.
        features = [name for name in self.send("mia", "GET", EXAMPLES)["features"] if name != "log_days_known"]
        training = ("train", "checkout", "--maturity-days", 0, "--features", ",".join(features))
        self.assertEqual(model(*training), {"model": "checkout", "version": 1, "examples": 8, "positives": 4})
        self.assertAlmostEqual(model("evaluate", "checkout", "--maturity-days", 0)["auc"], 1)

        model("shadow", "checkout", 1)
        self.buy("shadowed", 5, "paid")
        recorded, = self.send("mia", "GET", EXAMPLES)["items"][-1]["scores"]
        self.assertTrue(recorded["shadow"] and recorded["score"] > 0.5, recorded)
        scores = self.node.folder / "scores.csv"
        model("evaluate", "checkout", "--maturity-days", 0, "--scores", scores)
        self.assertAlmostEqual(float(scores.read_text().split(",")[-1]), recorded["score"], 12, "training and serving agree")

        model("promote", "checkout", 1)
        self.buy("small", 1, "paid")
        self.buy("large", 5, "confirmed")
        eventually("the review waits", lambda: self.queue() == ["order.large"])
        self.send("mia", "POST", "/api/bv/fraud/cases/order.large/rejection", {})
        self.wait_for("large", "cancelled")
        self.assertEqual(model(*training), {"model": "checkout", "version": 2, "examples": 11, "positives": 5})

    def test_a_review_and_the_recorded_scores_outlast_a_kill_and_a_rebuild_under_another_model(self):
        self.enable()
        self.buy("allowed", 1, "paid")
        self.buy("held", 3, "confirmed")
        eventually("the review waits", lambda: self.queue() == ["order.held"])
        self.send("boss", "POST", "/api/bv/models/fraud/versions", {"definition": {**MODEL, "intercept": 9}})
        self.send("boss", "POST", "/api/bv/models/fraud/promote", {"number": 2})
        before = self.send("mia", "GET", EXAMPLES)["items"]
        self.assertEqual([(example["id"], example["scores"][0]["version"]) for example in before], [("order.allowed", 1)])

        self.node.kill()
        shutil.rmtree(self.node.folder / "data" / "derived")
        self.node.start()
        self.assertEqual(self.send("mia", "GET", EXAMPLES)["items"], before)
        self.assertEqual(self.queue(), ["order.held"])
        self.send("mia", "POST", "/api/bv/fraud/cases/order.held/approval", {})
        self.wait_for("held", "paid")
        page = self.send("mia", "GET", EXAMPLES + "&limit=1")
        held, = self.send("mia", "GET", EXAMPLES + "&cursor=" + page["nextCursor"])["items"]
        self.assertEqual((held["fraud"], held["source"]), (False, "review"))
        self.assertEqual(dict(zip(page["features"], held["values"], strict=True))["attempts_1h"], 1)


if __name__ == "__main__":
    unittest.main(verbosity=2)
