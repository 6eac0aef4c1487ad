"""SASL/OAUTHBEARER with tokens that the node fetches."""
# covers: protocols/kafka/token_source.cpp
import base64
import json
import ssl
import threading
import time
import unittest
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, unquote_plus

from bv_node import Node, eventually
from kafka_case import PATIENCE_S, KafkaCase, add_item_record, cart_version, wait_for_problem
from kafka_cluster import needs_mock
from secure_listener import SecureListener, make_certificate

SECRET = "hunter2+/:%"


class TokenServer(ThreadingHTTPServer):
    """The client credentials grant of RFC 6749, over TLS."""

    def __init__(self, certificate: Path) -> None:
        super().__init__(("127.0.0.1", 0), TokenRequest)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate)
        self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.lifetime_s, self.is_available = 3600, True
        self.expiry: dict[str, float] = {}  # of each token
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def accepts(self, token: str, extensions: dict[str, str]) -> bool:
        return time.monotonic() < self.expiry.get(token, 0) and extensions == {"logicalCluster": "lkc-1", "pool": "a=b"}


class TokenRequest(BaseHTTPRequestHandler):
    server: TokenServer

    def do_POST(self) -> None:
        form = parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
        credentials = [unquote_plus(part) for part in base64.b64decode(self.headers["Authorization"].removeprefix("Basic ")).decode().split(":")]
        if not self.server.is_available:
            return self.respond(503, {})
        if credentials != ["shop", SECRET]:
            return self.respond(401, {"error": "invalid_client", "error_description": f"wrong: {credentials}"})
        if (self.path, self.headers["Content-Type"], form) != \
                ("/token", "application/x-www-form-urlencoded", {"grant_type": ["client_credentials"], "scope": ["kafka:read kafka:write"]}):
            return self.respond(400, {"error": "invalid_request"})
        token = f"token-{uuid.uuid4().hex}"
        self.server.expiry[token] = time.monotonic() + self.server.lifetime_s
        self.respond(200, {"access_token": token, "token_type": "Bearer", "expires_in": self.server.lifetime_s})

    def respond(self, status: int, fields: dict[str, object]) -> None:
        body = json.dumps(fields).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


@needs_mock
class OauthTest(KafkaCase):
    broker_count = 1

    def setUp(self) -> None:
        super().setUp()
        self.certificate = make_certificate(self.folder / "server.pem")
        self.tokens = TokenServer(self.certificate)
        self.addCleanup(self.tokens.close)
        self.listener = SecureListener(self.kafka.brokers, self.certificate, "", "", accepts_token=self.tokens.accepts)
        self.addCleanup(self.listener.close)
        for topic in ("events", "commands", "dead"):
            self.kafka.create_topic(topic, 1)

    def start(self, secret: str = SECRET) -> Node:
        (self.folder / "secret").write_text(secret)
        properties = f'''debug = "security,conf"
            "sasl.oauthbearer.method" = "oidc"
            "sasl.oauthbearer.token.endpoint.url" = "https://127.0.0.1:{self.tokens.server_port}/token"
            "sasl.oauthbearer.client.id" = "shop"
            "sasl.oauthbearer.client.secret" = "file:{self.folder / "secret"}"
            "sasl.oauthbearer.scope" = "kafka:read kafka:write"
            "sasl.oauthbearer.extensions" = "logicalCluster=lkc-1,pool=a=b"'''
        connectors = ('[kafka.out.carts]\nevents = ["cart"]\ntopic = "events"\n[kafka.in.commands]\ntopics = ["commands"]\ngroup = "shop"\n'
                      'dead_letter_topic = "dead"\nprincipal = "partner"\nscopes = ["cart:manage:any"]\n')
        return self.start_node(self.kafka.table(f'tls = true\nauthority = "{self.certificate}"\nsasl = "oauthbearer"', properties) + connectors,
                               BV_KAFKA_BROKERS=f"127.0.0.1:{self.listener.port}", BV_ACCESS_AUTHORITY=self.certificate)

    def pass_record(self, node: Node, count: int) -> None:
        """Through both connectors."""
        self.kafka.produce("commands", [add_item_record("ada")])
        self.wait_for_records("events", count)
        self.assertEqual(cart_version(node, "ada"), count)

    def assert_no_secret_is_shown(self, node: Node) -> None:
        shown = node.log + node.request("GET", "/api/bv/connectors").body.decode()
        for secret in ("hunter", base64.b64encode(b"shop:hunter2").decode(), *self.tokens.expiry):
            self.assertNotIn(secret, shown)

    def test_tokens_are_renewed_before_they_expire(self) -> None:
        self.tokens.lifetime_s = 10
        node = self.start()
        self.pass_record(node, 1)
        first_expiry = max(self.tokens.expiry.values())
        eventually("the first tokens have expired", lambda: time.monotonic() > first_expiry, PATIENCE_S)
        self.kafka.set_up(False)  # every connection must log in again
        self.kafka.set_up(True)
        self.pass_record(node, 2)
        self.assertNotIn("kafka_authentication_failed", node.log)
        self.assert_no_secret_is_shown(node)

    def test_an_outage_of_the_endpoint_is_a_problem_only_when_the_token_expires(self) -> None:
        self.tokens.lifetime_s = 15
        node = self.start()
        self.pass_record(node, 1)
        self.tokens.is_available = False
        self.assertIn("status 503", wait_for_problem(node, "carts", "kafka_authentication_failed")["message"])
        self.assertLess(node.log.index("still valid, but cannot be renewed"), node.log.index("kafka_authentication_failed"))
        self.tokens.is_available = True
        self.pass_record(node, 2)
        self.assertEqual(node.stop(), 0)

    def test_a_wrong_secret_is_reported_until_its_file_is_corrected(self) -> None:
        node = self.start("hunter1")
        for name in ("carts", "commands"):
            self.assertIn("status 401 (invalid_client)", wait_for_problem(node, name, "kafka_authentication_failed")["message"])
        self.assert_no_secret_is_shown(node)
        (self.folder / "secret").write_text(SECRET)
        self.pass_record(node, 1)
        for name in ("carts", "commands"):
            wait_for_problem(node, name, None)


if __name__ == "__main__":
    unittest.main(verbosity=2)
