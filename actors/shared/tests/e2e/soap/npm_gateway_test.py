"""A node that pays at a gateway made with npm's `soap`. Usage: npm_gateway_test.py NODE NODE_MODULES [unittest arguments]"""
# covers: actors/shared/soap/provider.cpp
import json
import subprocess
import sys
import unittest
import urllib.request
from pathlib import Path
from typing import Any

from soap_shop import GATEWAY_PATH, PASSWORD, PRICE, WITHIN_S, SoapShopTest, eventually

NODE, MODULES = sys.argv[1:3]
ACTION = '"urn:bitvelocity:payment-gateway:1#Capture"'


class NpmGatewayTest(SoapShopTest):
    def start_both(self, version: str, password_type: str, password: str = PASSWORD, timeout_ms: int = 10_000) -> None:
        gateway = self.enterContext(subprocess.Popen([NODE, Path(__file__).with_name("npm_gateway.mjs"), MODULES, version, PASSWORD],
                                                     stdout=subprocess.PIPE, text=True))
        self.addCleanup(gateway.terminate)
        self.url = f"http://127.0.0.1:{int(gateway.stdout.readline())}"
        self.password_file = self.folder / "password"
        self.password_file.write_text(password + "\n", encoding="utf-8")
        self.start({"BV_SOAP_ENABLED": "true", "BV_SOAP_URL": f"{self.url}/payments", "BV_SOAP_VERSION": version,
                    "BV_SOAP_USERNAME": "shop", "BV_SOAP_PASSWORD": f"file:{self.password_file}",
                    "BV_SOAP_PASSWORD_TYPE": password_type, "BV_SOAP_TIMEOUT_MS": timeout_ms,
                    # Only for its WSDL.
                    "BV_SOAP_GATEWAY_ENABLED": "true", "BV_SOAP_GATEWAY_USERNAME": "unused", "BV_SOAP_GATEWAY_PASSWORD": "env:SOAP_PASSWORD"})
        self.control("/wsdl", self.node.request("GET", GATEWAY_PATH).body)

    def control(self, path: str, body: bytes | None = None) -> Any:
        request = urllib.request.Request(self.url + path, body, method="PUT" if body else "GET")
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=WITHIN_S) as response:
            return json.load(response)

    def lose_responses(self, **losses: list[str]) -> None:
        self.control("/faults", json.dumps(losses).encode())

    def money_of(self, order: str) -> tuple[int, int, int]:
        payment = self.control("/ledger")["payments"][f"shop/default/order/{order}"]
        return payment["held"], payment["captured"], payment["refunded"]

    def requests_for(self, operation: str) -> list[Any]:
        return [request for request in self.control("/ledger")["requests"] if request["name"] == operation]

    def check_trade(self, loss: str) -> None:
        """A checkout and two refunds, a cancellation and a decline. The first response to each operation is lost."""
        self.lose_responses(Authorize=[loss], Capture=[loss], Refund=[loss], Reverse=[loss])
        self.order("kept")
        self.wait_for("/api/orders/kept", "status", "paid")
        self.assertEqual(self.get("/api/payments/kept")["authorizationCode"], "<é&>")
        for _ in range(2):
            self.refund("kept", 500)
        self.wait_for_refunds("kept", 2)
        self.assertEqual(self.money_of("kept"), (0, PRICE, 1000))
        self.assertEqual([len(self.requests_for(name)) for name in ("Authorize", "Capture", "Refund")], [2, 2, 3])

        self.order("cancelled")
        self.wait_for("/api/orders/cancelled", "status", "paid")
        self.post("/api/orders/cancelled/cancel", {}, "buyer-cancelled")
        self.wait_for("/api/orders/cancelled", "status", "cancelled")
        self.assertEqual((self.money_of("cancelled"), len(self.requests_for("Reverse"))), ((0, PRICE, PRICE), 2))

        self.order("declined", "tok_decline")
        self.assertEqual(self.wait_for("/api/payments/declined", "status", "declined")["declineCause"], "the processor declined: NoFunds")
        self.assertEqual(self.money_of("declined"), (0, 0, 0))


class quick_test(NpmGatewayTest):
    def test_soap_1_1_with_a_digest(self) -> None:
        self.start_both("1.1", "digest")
        self.check_trade("reset")
        self.assertEqual(self.requests_for("Capture")[0],
                         {"name": "Capture", "passwordType": "PasswordDigest", "contentType": "text/xml; charset=utf-8", "soapAction": ACTION})


class slow_test(NpmGatewayTest):
    def test_soap_1_2_with_a_text_password(self) -> None:
        self.start_both("1.2", "text")
        self.check_trade("reset")
        self.assertEqual(self.requests_for("Capture")[0],
                         {"name": "Capture", "passwordType": "PasswordText", "contentType": f"application/soap+xml; charset=utf-8; action={ACTION}"})

    def test_responses_that_never_come(self) -> None:
        self.start_both("1.2", "digest", timeout_ms=2000)
        self.check_trade("hang")

    def test_a_node_that_is_killed_before_a_response_charges_and_refunds_once(self) -> None:
        self.start_both("1.1", "text", timeout_ms=60_000)
        self.lose_responses(Authorize=["hang"], Capture=["hang"], Refund=["hang"])

        def restart_during(operation: str) -> None:
            eventually(f"{operation} has arrived", lambda: self.requests_for(operation), WITHIN_S)
            self.node.kill()
            self.node.start()
        self.order("o-1")
        restart_during("Authorize")
        restart_during("Capture")
        self.wait_for("/api/orders/o-1", "status", "paid")
        self.refund("o-1", 500)
        restart_during("Refund")
        self.wait_for_refunds("o-1", 1)
        self.assertEqual(self.money_of("o-1"), (0, PRICE, 500))

    def test_a_refund_that_arrives_after_a_cancellation_is_not_paid_again(self) -> None:
        self.start_both("1.2", "digest")
        self.lose_responses(Refund=["unavailable"] * 1000)
        self.order("o-1")
        self.wait_for("/api/orders/o-1", "status", "paid")
        self.refund("o-1", 500)
        self.post("/api/orders/o-1/cancel", {}, "buyer-o-1")
        self.wait_for("/api/orders/o-1", "status", "cancelled")
        self.wait_for("/readyz", "warnings", ["provider_failing"])
        self.assertIn('bv_warning{code="provider_failing"} 1', self.node.request("GET", "/metrics").body.decode())
        self.lose_responses()
        self.wait_for_refunds("o-1", 2)
        self.assertEqual(self.money_of("o-1"), (0, PRICE, PRICE))

    def test_a_wrong_password_is_reported_before_the_first_order(self) -> None:
        self.start_both("1.1", "digest", password="not-the-password")
        self.wait_for("/readyz", "warnings", ["provider_key_refused"])
        self.assertIn('bv_warning{code="provider_key_refused"} 1', self.node.request("GET", "/metrics").body.decode())
        line = eventually("it is logged", lambda: self.node.log_line("a key is missing or was rejected"), WITHIN_S)
        self.assertEqual((line["level"], line["component"], line["code"]), ("error", "soap", "provider_key_refused"))
        self.assertNotIn("not-the-password", self.node.log)
        self.password_file.write_text(PASSWORD, encoding="utf-8")
        self.wait_for("/readyz", "warnings", None)

    def test_a_gateway_without_statements_fails_the_reconciliation(self) -> None:
        self.start_both("1.2", "digest")
        _, reconciliation = self.reconcile()
        self.assertEqual((reconciliation["status"], reconciliation["reason"]), ("failed", "provider_refused"))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
