"""How a node treats a mail server, a push service and an egress proxy. All three are mocks on this machine."""
import selectors
import socket
import subprocess
import threading
import unittest
from datetime import datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from bv_node import FIXTURE, SANITIZER_OPTIONS, Node, binary, eventually, hosting, needs_apps, temporary_folder
from carts import add_item, cart_path
from checked import Checked
from receivers import MailServer, PushService


class Proxy(ThreadingHTTPServer):
    """Records each CONNECT, and opens tunnels only to `open_port` on 127.0.0.1."""

    class Handler(BaseHTTPRequestHandler):
        server: "Proxy"

        def do_CONNECT(self) -> None:
            self.server.targets.append(self.path)
            if self.path != f"127.0.0.1:{self.server.open_port}":
                return self.send_error(403)
            with socket.create_connection(("127.0.0.1", self.server.open_port)) as upstream, selectors.DefaultSelector() as ready:
                self.send_response(200)
                self.end_headers()
                ready.register(upstream, selectors.EVENT_READ, self.connection)
                ready.register(self.connection, selectors.EVENT_READ, upstream)
                while True:
                    for key, _ in ready.select():
                        if not (data := (upstream if key.data is self.connection else self.connection).recv(65536)):
                            return None
                        key.data.sendall(data)

        def log_message(self, *_: Any) -> None:
            pass

    def __init__(self, open_port: int) -> None:
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.open_port = open_port
        self.targets: list[str] = []
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()


class outside_services_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.mails, self.pushes = MailServer(), PushService(self.folder)
        self.port = self.pushes.server_address[1]
        self.proxy = self.enterContext(Proxy(self.port))
        for close in (self.mails.close, self.pushes.close, self.proxy.shutdown):
            self.addCleanup(close)

    def start(self, domain: dict[str, str] = FIXTURE, **settings: object) -> None:
        self.node = Node(self.folder, {"BV_MAIL_SMTP": self.mails.url, **domain, **self.pushes.settings, **settings})
        self.addCleanup(self.node.close)
        self.node.start()

    def letter_after_order(self, user: str, endpoint: str = "") -> dict[str, Any]:
        """The confirmation, after its first attempt."""
        if endpoint:
            device = {**self.pushes.subscription(""), "endpoint": endpoint}
            self.assertTrue(self.node.request("POST", "/api/me/notifications/devices", device, user).ok)
        self.assertTrue(add_item(self.node, user).ok)
        self.assertTrue(self.node.request("POST", cart_path(user) + "/checkout", {"orderId": user, "email": f"{user}@example.com"}, user).ok)

        def written() -> list[str]:
            return [row["id"] for row in self.node.request("GET", "/api/outbox").json["items"] if row["recipient"] == user]

        return self.attempted(eventually("it is written", written, 60)[0], 1)

    def attempted(self, letter: str, attempts: int) -> dict[str, Any]:
        def finished() -> dict[str, Any] | None:
            state = self.node.request("GET", "/api/letters/" + letter).json
            return {**state, "id": letter} if state["attempts"] >= attempts and state["status"] != "due" else None

        return dict(eventually("it is attempted", finished, 60))

    def assert_outcome(self, letter: dict[str, Any], status: str, why: str) -> None:
        self.assertEqual(letter["status"], status, letter["deliveries"])
        self.assertRegex(letter["deliveries"][0]["why"], why)

    def test_a_rejection_that_concerns_the_sender_is_retried(self) -> None:
        self.start(BV_MAIL_FROM="shop@shop.example")
        self.mails.replies = {"ann@example.com": "550 5.1.1 <ann@example.com> is unknown", "bob@example.com": "554 5.7.1 Relay access denied"}
        self.assert_outcome(self.letter_after_order("ann"), "failed", r"responded with 550 5\.1\.1$")
        self.assert_outcome(self.letter_after_order("bob"), "waiting", r"responded with 554 5\.7\.1$")
        self.mails.sender_reply = "553 Not your address"
        self.assert_outcome(self.letter_after_order("cy"), "waiting", "responded with 553$")
        self.mails.sender_reply, self.mails.data_reply = "250 OK", "550-5.4.5 Daily user sending limit exceeded.\r\n550 5.4.5 See the help."
        over_quota = self.letter_after_order("dee")
        self.assert_outcome(over_quota, "waiting", r"responded with 550 5\.4\.5$")
        self.mails.data_reply = "250 OK"
        self.assertTrue(self.node.request("POST", f"/api/letters/{over_quota['id']}/send", {}, "dee").ok)
        eventually("it is sent", lambda: self.node.request("GET", "/api/letters/" + over_quota["id"]).json["status"] == "sent", 60)
        self.assertEqual(set(self.mails.client_names), {"shop.example"})

    def test_a_push_service_gets_one_token_and_the_pause_that_it_asks_for(self) -> None:
        self.start(BV_PUSH_CONTACT="mailto:ops@localhost", BV_MAIL_EHLO_NAME="out.shop.example")
        self.node.expect_logged("[push] contact has no public domain name")
        self.pushes.statuses, self.pushes.retry_after = {"/busy": 429}, {"/busy": "3600"}
        letter = self.letter_after_order("ann", self.pushes.origin + "/busy")
        self.assertGreaterEqual(datetime.fromisoformat(letter["nextAt"]) - datetime.fromisoformat(letter["writtenAt"]), timedelta(hours=1))
        self.assertTrue(self.node.request("POST", f"/api/letters/{letter['id']}/send", {}, "ann").ok)
        self.assert_outcome(self.attempted(letter["id"], 2), "waiting", "asked for a pause")
        self.assertEqual(self.letter_after_order("bob", self.pushes.origin + "/idle")["status"], "sent")
        [(first, _)], [(second, _)] = self.pushes.to("/busy"), self.pushes.to("/idle")
        self.assertEqual(first["Authorization"], second["Authorization"])
        self.assertRegex(first["User-Agent"], r"^BitVelocity/\d+\.\d+")
        self.assertEqual(set(self.mails.client_names), {"out.shop.example"})

    def test_the_proxy_is_given_the_checked_address_and_not_the_name(self) -> None:
        self.start(BV_OUTBOUND_PROXY=self.proxy.url, BV_OUTBOUND_ALLOWED_NETWORKS="127.0.0.1/32,::1/128", BV_OUTBOUND_NO_PROXY="127.0.0.1")
        self.assertEqual(self.letter_after_order("ann", self.pushes.origin + "/direct")["status"], "sent")
        self.assertEqual(self.proxy.targets, [])
        self.assertEqual(self.letter_after_order("bob", f"http://localhost:{self.port}/tunnelled")["status"], "sent")
        self.assertEqual(set(self.proxy.targets) - {f"[::1]:{self.port}"}, {f"127.0.0.1:{self.port}"})
        self.assertEqual(self.pushes.to("/tunnelled")[0][0]["Host"], f"localhost:{self.port}")
        self.assertEqual(set(self.mails.client_names), {"[127.0.0.1]"})

    def test_a_private_address_is_rejected_before_the_proxy_is_asked(self) -> None:
        self.start(BV_OUTBOUND_PROXY=self.proxy.url, BV_OUTBOUND_ALLOWED_NETWORKS="")
        self.assert_outcome(self.letter_after_order("ann", f"https://localhost:{self.port}/private"), "failed", "address_refused")
        self.assertEqual(self.proxy.targets, [])

    @needs_apps
    def test_the_payment_provider_is_reached_through_the_proxy(self) -> None:
        (self.folder / "stripe.key").write_text("sk_test_1")
        secret = f"file:{self.folder / 'stripe.key'}"
        self.start(hosting("shop"), BV_OUTBOUND_PROXY=self.proxy.url, BV_STRIPE_ENABLED="true", BV_STRIPE_URL=f"http://localhost:{self.port}",
                   BV_STRIPE_KEY=secret, BV_STRIPE_WEBHOOK_SECRET=secret)
        self.assertTrue(add_item(self.node, "ann").ok)
        self.assertTrue(self.node.request("POST", "/api/orders", {"payWith": {"provider": "card", "token": "pm_card_visa"}}, "ann").ok)
        eventually("the proxy is asked", lambda: f"localhost:{self.port}" in self.proxy.targets, 60)
        self.assertEqual(self.pushes.got, [])

    def test_an_identity_provider_is_reached_through_the_proxy(self) -> None:
        node = Checked.at(self.folder, {"BV_OUTBOUND_PROXY": self.proxy.url, **hosting(),
                                        "BV_ACCESS_ISSUERS": f"corp http://localhost:{self.port} audience=shop"})
        self.addCleanup(node.close)
        node.start()
        eventually("the proxy's rejection is logged", lambda: "the proxy responded with 403" in node.log, 60)
        self.assertEqual(set(self.proxy.targets), {f"localhost:{self.port}"})

    def test_wrong_settings_are_rejected_without_repeating_a_password(self) -> None:
        for name, value in (("BV_OUTBOUND_PROXY", "http://me:hunter2@proxy.invalid:3128"), ("BV_OUTBOUND_PROXY", "https://proxy.invalid"),
                            ("BV_OUTBOUND_NO_PROXY", "10.0.0.0/8"), ("BV_MAIL_EHLO_NAME", "shop"), ("BV_CLUSTER_BIND", "127.0.0.1:9100")):
            done = subprocess.run([binary(), "node", "--check"], env=SANITIZER_OPTIONS | {name: value}, cwd=self.folder,
                                  capture_output=True, text=True, timeout=120)
            self.assertEqual(done.returncode, 2, value)
            self.assertRegex(done.stderr, f"{name}.*(it must be|is not a)")
            self.assertNotIn("hunter2", done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
