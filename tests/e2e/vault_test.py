"""Secrets that are deleted at their source, and Vault nodes that redirect."""
import json
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from bv_node import eventually, hosting, temporary_folder
from checked import Browser, Checked

PATH = "/v1/secret/data/shop"
PLACE = "vault:secret/shop#billing"


class VaultNode(ThreadingHTTPServer):
    def __init__(self) -> None:
        self.status, self.location = 200, ""
        self.body: object = {"data": {"data": {"billing": "first"}}}
        self.tokens: list[str] = []
        vault = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                body = json.dumps(vault.body).encode()
                self.send_response(vault.status if self.path == PATH else 400)
                self.send_header("Location", vault.location)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                vault.tokens.append(self.headers["X-Vault-Token"])
                self.wfile.write(body)

            def log_message(self, format: str, *args: Any) -> None:
                pass

        super().__init__(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def redirect_to(self, other: "VaultNode", host: str) -> None:
        self.status, self.location = 307, f"http://{host}:{other.server_port}{PATH}"


class vault_test(unittest.TestCase):
    def vault(self) -> VaultNode:
        vault = self.enterContext(VaultNode())
        self.addCleanup(vault.shutdown)
        return vault

    def start(self, vault: VaultNode, **settings: str) -> None:
        self.node = Checked.at(Path(self.enterContext(temporary_folder())), {
            **hosting(), "BV_VAULT_URL": f"http://127.0.0.1:{vault.server_port}",
            "BV_VAULT_TOKEN": "env:TEST_TOKEN", "TEST_TOKEN": "token", "BV_VAULT_REFRESH_S": 1, **settings})
        self.addCleanup(self.node.close)
        self.node.start()

    def register(self, place: str = PLACE) -> str:
        """Returns the error, if any."""
        return self.node.bv("access", "client", "billing", "--role", "staff", "--secret-from", place).stderr

    def gets_token(self) -> bool:
        form = {"grant_type": "client_credentials", "client_id": "billing", "client_secret": "first"}
        return Browser(self.node).go("/oauth/token", form).ok

    def gets_token_after_refresh(self, vault: VaultNode) -> bool:
        before = len(vault.tokens)
        eventually("the node asks again", lambda: (self.gets_token(), len(vault.tokens) > before)[1])
        return self.gets_token()

    def test_a_deleted_secret_is_revoked_and_an_outage_keeps_the_last_value(self) -> None:
        self.start(vault := self.vault())
        self.assertEqual(self.register(), "")
        present = vault.body
        for status, body, works in ((503, {"errors": ["Vault is sealed"]}, True),
                                    (200, "a proxy's page", True),
                                    (404, {"data": {"data": None, "metadata": {"destroyed": True}}}, False),
                                    (503, {"errors": ["Vault is sealed"]}, False),
                                    (200, present, True),
                                    (200, {"data": {"data": {"other": "field"}}}, False)):
            vault.status, vault.body = status, body
            self.assertEqual(self.gets_token_after_refresh(vault), works, (status, body))

        (file := self.node.folder / "secret").write_text("first\n")
        self.assertEqual((self.register(f"file:{file}"), self.gets_token()), ("", True))
        file.unlink()
        eventually("the file's secret is revoked", lambda: not self.gets_token())

    def test_a_standbys_redirect_is_followed_to_trusted_hosts_only(self) -> None:
        standby, active = self.vault(), self.vault()
        standby.redirect_to(active, "localhost")
        self.start(standby)
        self.assertIn("redirected to localhost, which is not in [vault] redirect_hosts", self.register())
        self.assertEqual(active.tokens, [])
        standby.redirect_to(standby, "127.0.0.1")
        eventually("a loop is given up", lambda: "redirected too many times" in self.register())
        standby.redirect_to(active, "127.0.0.1")
        eventually("the same host is trusted", lambda: self.register() == "")

        standby.redirect_to(active, "localhost")
        self.start(standby, BV_VAULT_REDIRECT_HOSTS="localhost")
        self.assertEqual((self.register(), self.gets_token(), set(active.tokens)), ("", True, {"token"}))
        with_port = self.node.bv("node", "--check", environment={"BV_VAULT_REDIRECT_HOSTS": "localhost:8200"})
        self.assertEqual((with_port.returncode, "without scheme or port" in with_port.stderr), (2, True))


if __name__ == "__main__":
    unittest.main()
