"""A node with `[tls]`, and HTTP/2 with and without it, as clients that we did not write meet them."""
import json
import os
import socket
import ssl
import subprocess
import unittest
from pathlib import Path

from bv_node import FIXTURE, START_TIMEOUT_S, Node, binary, eventually, temporary_folder
from event_stream import Stream
from web_socket import WebSocket

TIMEOUT_S = 120
VERSIONS = {"--http1.1": "1.1", "--http2": "2"}


def run(*command: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run([str(word) for word in command], capture_output=True, text=True, errors="replace", timeout=TIMEOUT_S,
                          stdin=subprocess.DEVNULL)


def product(sku: str) -> str:
    return json.dumps({"sku": sku, "name": "Mug", "category": "kitchen", "price": {"minor": 900, "currency": "USD"}})


class tls_test(unittest.TestCase):
    folder: Path
    node: Node
    url: str

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = Path(cls.enterClassContext(temporary_folder()))
        run(binary(), "admin", "ca", "init", "--folder", cls.folder / "ca").check_returncode()
        for name in ("shown", "next", "other"):
            run(binary(), "admin", "ca", "issue", "--ca", cls.folder / "ca", "--node", name, "--host", "127.0.0.1", "--host", "localhost",
                "--out", cls.folder).check_returncode()
        cls.node = Node(cls.folder / "node", FIXTURE | {"BV_TLS_CERTIFICATE": cls.folder / "shown.crt", "BV_TLS_KEY": cls.folder / "shown.key"})
        cls.addClassCleanup(cls.node.close)
        cls.node.spawn()
        cls.node.port = eventually("the port is told", cls.node.find_port, START_TIMEOUT_S)
        cls.url = f"https://127.0.0.1:{cls.node.port}"
        eventually("ready", lambda: '"ready"' in cls.curl("/readyz"), START_TIMEOUT_S)

    @classmethod
    def curl(cls, path: str, *options: object) -> str:
        done = run("curl", "-sS", "--cacert", cls.folder / "ca/ca.crt", *options, cls.url + path)
        return done.stdout + done.stderr

    def connect(self) -> ssl.SSLSocket:
        trusting = ssl.create_default_context(cafile=self.folder / "ca/ca.crt")
        return trusting.wrap_socket(socket.create_connection(("127.0.0.1", self.node.port), TIMEOUT_S), server_hostname="localhost")

    def shakes_hands(self, *options: str) -> bool:
        return run("openssl", "s_client", "-connect", f"127.0.0.1:{self.node.port}", *options).returncode == 0

    def test_commands_and_live_events_by_both_versions(self) -> None:
        for option, version in VERSIONS.items():
            live = Stream(self.url + "/api/events/stream", "--cacert", str(self.folder / "ca/ca.crt"), option)
            self.addCleanup(live.close)
            live.next_message()
            padded = self.folder / "body.json"
            padded.write_text(" " * 1_500_000 + product(f"MUG-{version[0]}"))
            told = self.curl(f"/api/actors/product/mug-{version}/create", option, "-i", "--json", f"@{padded}").lower()
            self.assertIn(f"http/{version} 20", told)
            self.assertIn("strict-transport-security: max-age=15552000", told)
            self.assertIn('etag: "1"', told)
            self.assertIn("product", live.next_event_of(f"product/mug-{version}")["event"])

    def test_web_sockets(self) -> None:
        line = WebSocket(self.node.port, {"X-User-Id": "ann"}, ssl.create_default_context(cafile=self.folder / "ca/ca.crt"))
        self.addCleanup(line.close)
        self.assertIn("upgrade_required", self.curl("/api/ws", "--http2"))
        line.ask({"type": "subscribe", "id": 1, "entity": "product/by-wss"})
        line.send({"type": "command", "id": 2, "entity": "product/by-wss", "command": {"create": {**json.loads(product("MUG-W")), "description": "d" * 4000}}})
        self.assertEqual({line.next()["type"] for _ in range(2)}, {"result", "event"})

    def test_our_own_client_believes_the_node_only_with_its_authority(self) -> None:
        record = (binary(), "sim", "record", "--saga", "none", "--connect", self.url)
        self.assertIn("tls_failed", run(*record).stderr)
        self.assertIn("saga", run(*record, "--ca", self.folder / "ca/ca.crt").stderr)

    def test_a_body_too_large_is_told_so(self) -> None:
        (self.folder / "large").write_text(" " * 3_000_000)
        for option in VERSIONS:
            self.assertIn("body_too_large", self.curl("/api/actors/product/big/create", option, "--json", f"@{self.folder / 'large'}"), option)

    def test_a_client_that_reads_late_gets_every_byte(self) -> None:
        whole = self.curl("/openapi.json", "--http2").encode()
        self.assertIn("paths", json.loads(whole))
        request = b"GET /openapi.json HTTP/1.1\r\nHost: h\r\n"
        with self.connect() as client, client.makefile("rb") as answers:
            client.sendall((request + b"\r\n") * 99 + request + b"Connection: close\r\n\r\n")  # more than sockets hold
            self.assertIn("ok", self.curl("/healthz"))
            self.assertEqual(answers.read().count(whole), 100)

    def test_nghttp2s_clients_with_tls_and_in_the_clear(self) -> None:
        clear = Node(self.folder / "clear", FIXTURE)
        self.addCleanup(clear.close)
        clear.start()
        self.assertNotIn("strict-transport-security", clear.request("GET", "/healthz").headers)
        for url in (self.url, f"http://127.0.0.1:{clear.port}"):
            self.assertEqual(json.loads(run("nghttp", url + "/healthz").stdout), {"status": "ok"})
            run("curl", "--cacert", self.folder / "ca/ca.crt", "--json", '{"sku": "MUG-1"}', url + "/api/actors/cart/ann/addItem")
            told = run("h2load", "-n", 2000, "-c", 4, "-m", 32, "-H", "X-User-Id: ann", url + "/api/actors/cart/ann").stdout
            self.assertIn("Application protocol: h2", told)
            self.assertIn("2000 2xx", told)

    def test_only_sound_versions_and_ciphers(self) -> None:
        self.assertTrue(self.shakes_hands("-tls1_3"))
        self.assertTrue(self.shakes_hands("-tls1_2"))
        self.assertFalse(self.shakes_hands("-tls1_1", "-cipher", "ALL:@SECLEVEL=0"))
        self.assertFalse(self.shakes_hands("-tls1_2", "-cipher", "ALL:!AESGCM:!CHACHA20"))
        self.assertFalse(self.shakes_hands("-alpn", "smtp"))

    def test_who_forgets_the_s_is_told(self) -> None:
        self.assertIn("use https://", run("curl", "-s", f"http://127.0.0.1:{self.node.port}/healthz").stdout)

    def test_rpc_shows_the_same_certificate(self) -> None:
        address = self.node.log_line("listening")["address"]
        done = run(binary(), "sagas", "--connect", address, "--ca", self.folder / "ca/ca.crt", "--tls-name", "localhost")
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_renewed_certificate_counts_without_a_restart_and_half_of_one_does_not(self) -> None:
        def shown() -> bytes | None:
            with self.connect() as client:
                return client.getpeercert(binary_form=True)

        old, new = (ssl.PEM_cert_to_DER_cert((self.folder / f"{name}.crt").read_text()) for name in ("shown", "next"))
        with self.connect() as before:
            os.replace(self.folder / "next.key", self.folder / "shown.key")
            eventually("the key alone is refused", lambda: shown() == old and "key_mismatch" in self.node.log)
            os.replace(self.folder / "next.crt", self.folder / "shown.crt")
            eventually("the new one is shown", lambda: shown() == new)
            before.sendall(b"GET /healthz HTTP/1.1\r\nHost: h\r\n\r\n")
            self.assertIn(b"200 OK", before.recv(4096))
        self.assertIn('bv_certificate_end_timestamp_seconds{certificate="tls"}', self.curl("/metrics"))

    def test_check_looks_into_the_files(self) -> None:
        config = self.folder / "wrong.toml"
        for key, why in (("", "must be set together"), (f'key = "{self.folder}/other.key"', "is not the key of")):
            config.write_text(f'[tls]\ncertificate = "{self.folder}/shown.crt"\n{key}\n')
            done = run(binary(), "node", "--config", config, "--check")
            self.assertEqual(done.returncode, 2)
            self.assertIn(why, done.stderr)


if __name__ == "__main__":
    unittest.main()
