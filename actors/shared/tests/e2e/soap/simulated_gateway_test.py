"""The simulated gateway of a real node, called by zeep and by the node itself."""
# covers: actors/shared/soap/protocol.cpp actors/shared/soap/settings.cpp
import os
import socket
import subprocess
import time
import unittest
from xml.sax.saxutils import escape

import requests
import zeep
from soap_shop import GATEWAY_PATH, PASSWORD, PRICE, ROOT, WITHIN_S, SoapShopTest, binary
from zeep.wsa import WsAddressingPlugin
from zeep.wsse.username import UsernameToken

EXAMPLE = ROOT / "deploy/examples/soap.toml"
PAY = "{urn:bitvelocity:payment-gateway:1}"


class SimulatedGatewayTest(SoapShopTest):
    def start_example(self, **replacements: str) -> None:
        """On a free port. `replacements` are the values of keys."""
        with socket.create_server(("127.0.0.1", 0)) as unused:
            self.address = f"127.0.0.1:{unused.getsockname()[1]}"
        self.config = self.folder / "soap.toml"
        self.write_config(**replacements)
        self.start({"BV_HTTP_LISTEN": self.address}, self.config)

    def write_config(self, **replacements: str) -> None:
        kept = [line for line in EXAMPLE.read_text().splitlines() if line.partition(" ")[0] not in replacements]
        added = [f"{key} = {value}" for key, value in replacements.items()]  # [soap.gateway] is the last table
        self.config.write_text("\n".join(kept + added).replace("127.0.0.1:8080", self.address))

    def service(self, port: str, token: UsernameToken, *plugins: zeep.Plugin) -> zeep.proxy.ServiceProxy:
        session = self.enterContext(requests.Session())
        session.trust_env = False
        transport = zeep.Transport(session=session, operation_timeout=WITHIN_S)
        client = zeep.Client(f"http://{self.address}{GATEWAY_PATH}?wsdl", wsse=token, transport=transport, plugins=list(plugins))
        return client.bind("PaymentGateway", port)


class quick_test(SimulatedGatewayTest):
    def test_zeep_calls_every_operation_from_the_wsdl_alone(self) -> None:
        self.start_example(lose_percent="0", latency_ms="0")
        for port, use_digest in (("Soap11", True), ("Soap12", False)):
            with self.subTest(port):
                gateway = self.service(port, UsernameToken("shop", PASSWORD, use_digest=use_digest))
                paid, reversed_ = f"{port}/<é&>", f"{port}/2"
                gateway.Ping()
                self.assertEqual(gateway.Authorize(paid, 900, "EUR", "tok_approve"), gateway.Authorize(paid, 900, "EUR", "tok_approve"))
                for _ in range(2):
                    gateway.Capture(paid, 900, "EUR")
                    gateway.Refund(paid, 200, "EUR", "r-1")
                gateway.Authorize(reversed_, 100, "EUR", "tok_approve")
                gateway.Reverse(reversed_)
                with self.assertRaises(zeep.exceptions.Fault) as declined:
                    gateway.Authorize(reversed_, 100, "EUR", "tok_approve")
                self.assertIn("declined", declined.exception.message)
                self.assertEqual(declined.exception.detail.findtext(f"{PAY}PaymentFault/{PAY}Code"), "Declined")
                self.assertEqual(zeep.helpers.serialize_object(gateway.Statement(port).Payment, dict),
                                 [{"Reference": paid, "Currency": "EUR", "HeldMinor": 0, "CapturedMinor": 900, "RefundedMinor": 200}])

                history = zeep.plugins.HistoryPlugin()
                self.service(port, UsernameToken("shop", PASSWORD), WsAddressingPlugin(), history).Ping()
                self.assertEqual(history.last_received["envelope"].find(".//{*}RelatesTo").text,
                                 history.last_sent["envelope"].find(".//{*}MessageID").text)

                with self.assertRaisesRegex(zeep.exceptions.Fault, "password is wrong"):
                    self.service(port, UsernameToken("shop", "wrong", use_digest=use_digest)).Ping()
                replaying = self.service(port, UsernameToken("shop", PASSWORD, use_digest=True, nonce=port))
                replaying.Ping()
                with self.assertRaisesRegex(zeep.exceptions.Fault, "nonce has been used"):
                    replaying.Ping()

    def test_mistakes_in_the_config_are_explained(self) -> None:
        stripe = {"BV_STRIPE_ENABLED": "true", "BV_STRIPE_KEY": "env:A", "BV_STRIPE_WEBHOOK_SECRET": "env:B"}
        public = {"BV_AUTH_MODE": "jwt", "BV_ACCESS_URL": "https://shop.example", "BV_ACCESS_KEY_FILE": str(self.folder / "keys")}
        for settings, message in (
                (stripe, "a node has one payment provider"), (public, "mock_payments"),
                ({"BV_SOAP_URL": "http://gateway.example/pay"}, "must use https"),
                ({"BV_SOAP_PASSWORD": "plain"}, "the secret's location"),
                ({"BV_SOAP_AUTHORITY": "missing.pem"}, "missing.pem"),
                ({"BV_SOAP_CERTIFICATE": "shop.pem"}, "it needs a key"),
                ({"BV_SOAP_CERTIFICATE": "shop.pem", "BV_SOAP_KEY": "shop.key"}, "it needs a url with https"),
                ({"BV_SOAP_CERTIFICATE": "shop.pem", "BV_SOAP_KEY": "shop.key", "BV_SOAP_URL": "https://127.0.0.1"}, "shop.pem"),
                ({"BV_SOAP_RETRY_FAULTS": "soap:Server"}, 'write "Declined"'),
                ({"BV_SOAP_RETRY_FAULTS": "Declined"}, "Declined is listed twice"),
                ({"BV_SOAP_GATEWAY_USERNAME": ""}, "[soap.gateway] enabled: it needs a username")):
            with self.subTest(message):
                done = subprocess.run([binary(), "node", "--config", EXAMPLE, "--check"], env=os.environ | settings, cwd=self.folder,
                                      capture_output=True, text=True, timeout=WITHIN_S)
                self.assertEqual(done.returncode, 2, done.stdout + done.stderr)
                self.assertIn(message, done.stderr)


class slow_test(SimulatedGatewayTest):
    def test_the_example_sells_and_refunds_although_responses_are_lost(self) -> None:
        self.start_example()
        orders = [f"o-{number}" for number in range(60)]
        for order in orders:
            self.order(order, "tok_any")
        paid = [order for order in orders if self.wait_for(f"/api/orders/{order}", "status", "paid", "cancelled")["status"] == "paid"]
        self.assertTrue(40 <= len(paid) < 60, paid)
        for order in paid:
            self.refund(order, 700)
        for order in paid:
            self.wait_for_refunds(order, 1)
        location, reconciliation = self.reconcile()
        self.assertEqual((reconciliation["status"], self.get(f"{location}/differences")["items"]), ("done", []))

        self.write_config(lose_percent="0")
        self.reload()
        statement = self.service("Soap12", UsernameToken("shop", PASSWORD)).Statement("shop/default/order")
        self.assertEqual({payment.Reference: (payment.HeldMinor, payment.CapturedMinor, payment.RefundedMinor) for payment in statement.Payment},
                         {f"shop/default/order/{order}": (0, PRICE, 700) for order in paid})

    def test_latency_and_failures_change_with_a_reload_and_do_not_delay_the_stop(self) -> None:
        self.start_example(lose_percent="0", latency_ms="300")
        token = UsernameToken("shop", PASSWORD)
        gateway = self.service("Soap11", token)
        started = time.monotonic()
        gateway.Ping()
        self.assertGreaterEqual(time.monotonic() - started, 0.3)

        self.write_config(lose_percent="0", fail_percent="100")
        self.reload()
        with self.assertRaisesRegex(zeep.exceptions.Fault, "temporarily unavailable"):
            gateway.Ping()

        self.write_config(lose_percent="100", lost_response_wait_ms="120000")
        self.reload()
        waiting = self.enterContext(socket.create_connection(("127.0.0.1", self.node.port), timeout=1))
        message = ('<Envelope xmlns="http://schemas.xmlsoap.org/soap/envelope/"><Header>'
                   '<Security xmlns="http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-secext-1.0.xsd"><UsernameToken>'
                   f'<Username>shop</Username><Password>{escape(PASSWORD)}</Password></UsernameToken></Security></Header>'
                   f'<Body><Ping xmlns="{PAY[1:-1]}"/></Body></Envelope>').encode("utf-16")
        head = f"POST {GATEWAY_PATH} HTTP/1.1\r\nHost: a\r\nContent-Type: text/xml\r\nContent-Length: {len(message)}\r\n\r\n"
        waiting.sendall(head.encode() + message)
        with self.assertRaises(TimeoutError):
            waiting.recv(1)
        self.assertEqual(self.node.stop(), 0)
        self.assertEqual(waiting.recv(12), b"HTTP/1.1 504")

    def reload(self) -> None:
        subprocess.run([binary(), "admin", "--data-dir", self.folder / "data", "reload"], check=True, capture_output=True, timeout=WITHIN_S)


if __name__ == "__main__":
    unittest.main()
