"""`bv probe` against real nodes, and against servers that fail."""
# covers: actors/shop/cli/probe.cpp
# covers: actors/shop/cli/probe_command.cpp protocols/command_line/subcommand.cpp
import json
import socket
import ssl
import subprocess
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

from bv_node import Node, binary, eventually, hosting, temporary_folder
from checked import Checked

STEPS = ["ready", "search", "reset", "add", "read", "checkout", "clear"]
CART = "/api/actors/cart/bv-probe"
ADDRESS = {"name": "Probe", "line1": "Street 1", "city": "Berlin", "postalCode": "10115", "country": "DE"}
TERMS = {"seller": {"name": "Shop", "address": "Street 2", "country": "DE"},
         "shipping": [{"id": "parcel", "name": "Parcel", "rates": [{"price": {"minor": 490, "currency": "USD"}}]}]}


def bv(*words: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run([binary(), *map(str, words)], capture_output=True, text=True, timeout=100)


def probe(port: int, *options: object, origin: str = "http://127.0.0.1") -> subprocess.CompletedProcess[str]:
    return bv("probe", "--url", f"{origin}:{port}/", *options)


def report(port: int, *options: object) -> dict[str, Any]:
    done = probe(port, "--json", "--timeout", 30, *options)
    parsed: dict[str, Any] = json.loads(done.stdout)
    assert done.returncode == (0 if parsed["ok"] else 1), done
    return parsed


def failures(port: int, *options: object) -> dict[str, str]:
    return {step["name"]: step["error"]["code"] for step in report(port, *options)["steps"] if not step["ok"]}


class shop_test(unittest.TestCase):
    node: Node

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Node(Path(cls.enterClassContext(temporary_folder())), hosting("shop"))
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def request(self, method: str, path: str, body: object = None) -> Any:
        response = self.node.request(method, path, body, "dev")
        self.assertTrue(response.ok, response.body)
        return response.json

    def figures(self) -> list[Any]:
        paths = ("/api/inventory?limit=200", "/api/orders", "/api/reports/sales")
        return [{**self.request("GET", path), "lag": 0} for path in paths]

    def test_it_changes_neither_stock_nor_sales_and_leaves_its_cart_empty(self) -> None:
        before = self.figures()
        result = report(self.node.port)
        self.assertEqual([(step["name"], step["ok"]) for step in result["steps"]], [(name, True) for name in STEPS])
        self.assertNotIn("note", result["steps"][STEPS.index("checkout")])
        self.assertEqual(result["durationUs"], sum(step["durationUs"] for step in result["steps"]))
        events = self.request("GET", f"/api/traces/{result['traceId']}")["items"]
        self.assertEqual([(item["event"]["partitionKey"], item["event"]["eventType"].split(".")[-2]) for item in events],
                         [("cart/bv-probe", "item_added"), ("cart/bv-probe", "cleared")])
        self.assertEqual(self.request("GET", CART)["lines"], [])
        self.assertEqual(self.figures(), before)

        # A real order changes each of the figures.
        self.request("POST", "/api/cart/items", {"sku": "MUG-1"})
        self.assertEqual(self.node.request("POST", "/api/orders", {}, "dev", headers={"Prefer": "wait=25"}).status, 200)
        eventually("the order is in all figures", lambda: all(old != new for old, new in zip(before, self.figures())))

    def test_it_prints_prometheus_metrics(self) -> None:
        def samples(*options: object) -> tuple[int, dict[str, float]]:
            done = probe(self.node.port, "--prometheus", "--timeout", 30, *options)
            pairs = [line.split(" ") for line in done.stdout.splitlines() if not line.startswith("#")]
            return done.returncode, {series: float(value) for series, value in pairs}

        code, passed = samples()
        self.assertEqual((code, passed["bv_probe_success"]), (0, 1))
        self.assertGreater(passed["bv_probe_duration_seconds"], 0)
        self.assertAlmostEqual(passed["bv_probe_duration_seconds"], sum(passed[f'bv_probe_step_duration_seconds{{step="{name}"}}'] for name in STEPS))
        code, failed = samples("--sku", "ABSENT")
        self.assertEqual((code, failed["bv_probe_success"]), (1, 0))
        self.assertEqual([failed.get(f'bv_probe_step_success{{step="{name}"}}') for name in STEPS], [1, 1, 1, 0, None, None, 1])

    def test_it_removes_what_an_interrupted_probe_left(self) -> None:
        self.request("POST", f"{CART}/addItem", {"sku": "MUG-2"})
        done = probe(self.node.port, "--sku", "MUG-1", "--timeout", 30)
        self.assertEqual(done.returncode, 0, done)
        self.assertRegex(done.stdout, r"ok +add +\d+\.\d ms  MUG-1\n")
        self.assertRegex(done.stdout, rf"Passed in .* http://127.0.0.1:{self.node.port}/console/traces/[0-9a-f]{{32}}\n$")

    def test_it_skips_a_sold_out_product_unless_that_is_named(self) -> None:
        sku = report(self.node.port)["steps"][STEPS.index("add")]["note"]
        available = self.request("GET", f"/api/inventory/{sku}")["available"]
        self.request("POST", f"/api/inventory/{sku}/adjustments", {"delta": -available, "reason": "test"})
        eventually("carts know that it is sold out", lambda: failures(self.node.port, "--sku", sku) == {"add": "product_unavailable"})
        self.assertEqual(failures(self.node.port), {})

    def test_a_shop_that_ships_needs_an_address_for_the_whole_checkout(self) -> None:
        self.request("PUT", "/api/shops/main", TERMS)
        self.addCleanup(self.request, "DELETE", "/api/shops/main")
        incomplete = report(self.node.port)
        self.assertTrue(incomplete["ok"])
        self.assertIn("address_missing", incomplete["steps"][STEPS.index("checkout")]["note"])
        self.assertEqual(failures(self.node.port, "--checkout", json.dumps({"shipTo": ADDRESS})), {})
        self.assertEqual(failures(self.node.port, "--checkout", "{}"), {"checkout": "address_missing"})
        self.assertEqual(self.request("GET", CART)["lines"], [])

    def test_invalid_options_exit_with_2_and_touch_no_cart(self) -> None:
        self.request("POST", "/api/actors/cart/alice/addItem", {"sku": "MUG-1"})
        empty = self.node.folder / "empty"
        empty.write_text("\n")
        for option, value in (("--user", "alice"), ("--user", "bv-probe/../alice"), ("--checkout", "[]"), ("--timeout", "0"),
                              ("--token", "two words"), ("--token-file", empty)):
            done = probe(self.node.port, option, value)
            self.assertEqual((done.returncode, done.stdout, option in done.stderr), (2, "", True), done)
        self.assertEqual(probe(self.node.port, "--token-file", self.node.folder / "absent").returncode, 2)
        self.assertEqual(len(self.request("GET", "/api/actors/cart/alice")["lines"]), 1)

    def test_help_names_the_exit_code(self) -> None:
        done = probe(self.node.port, "--help")
        self.assertEqual((done.returncode, "Exit code 1" in done.stdout), (0, True))


class login_test(unittest.TestCase):
    def test_it_needs_a_customer_key_of_its_own_user(self) -> None:
        node = Checked.at(Path(self.enterContext(temporary_folder())), hosting("shop"))
        self.addCleanup(node.close)
        node.start()
        key_file = node.folder / "probe.key"
        key_file.write_text(node.key("bv-probe", "--role", "customer") + "\n")
        self.assertEqual(failures(node.port, "--token-file", key_file), {})
        self.assertEqual(failures(node.port, "--token", node.key("ann", "--role", "customer")), {"reset": "not_yours"})
        anonymous = probe(node.port, "--timeout", 30)
        self.assertEqual((anonymous.returncode, "bv access key bv-probe" in anonymous.stdout), (1, True), anonymous)


class failing_server_test(unittest.TestCase):
    def serve(self, responses: dict[str, tuple[int, object]], tls: ssl.SSLContext | None = None) -> int:
        """Paths that `responses` lacks get 200 and an empty object."""
        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def respond(self) -> None:
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                status, value = responses.get(self.path.partition("?")[0], (200, {}))
                body = json.dumps(value).encode()
                self.send_response(status)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_: Any) -> None:
                pass

            do_GET = do_POST = respond

        server = self.enterContext(HTTPServer(("127.0.0.1", 0), Handler))
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.shutdown)
        return server.server_port

    def test_a_closed_port_and_a_silent_server(self) -> None:
        with socket.socket() as listener:
            listener.bind(("127.0.0.1", 0))
            port = listener.getsockname()[1]
            self.assertEqual(failures(port), {"ready": "connect_failed"})
            listener.listen()
            done = probe(port, "--timeout", 0.2)
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stdout, r"^FAILED +ready .* timeout")

    def test_it_stops_at_a_node_that_is_not_ready(self) -> None:
        port = self.serve({"/readyz": (503, {"code": "no_majority", "detail": "\x1b[2Jtoo few nodes"})})
        self.assertEqual([(step["name"], step["error"]["code"]) for step in report(port)["steps"]], [("ready", "no_majority")])
        self.assertNotIn("\x1b", probe(port).stdout)

    def test_a_token_needs_https_unless_the_host_is_known_to_be_local(self) -> None:
        port, origin = self.serve({}), "http://127.1"  # 127.0.0.1, in a spelling that the probe does not know
        self.assertRegex(probe(port, origin=origin).stdout, r"^ok +ready")
        done = probe(port, "--token", "secret", origin=origin)
        self.assertEqual((done.returncode, done.stdout), (2, ""))
        self.assertRegex(done.stderr, "must use https.*--url")

    def test_it_trusts_a_private_ca_only_if_that_is_named(self) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        bv("admin", "ca", "init", "--folder", folder).check_returncode()
        bv("admin", "ca", "issue", "--ca", folder, "--node", "node", "--host", "127.0.0.1", "--out", folder).check_returncode()
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(folder / "node.crt", folder / "node.key")
        port, origin = self.serve({}, tls), "https://127.0.0.1"
        self.assertRegex(probe(port, "--timeout", 30, origin=origin).stdout, r"^FAILED +ready .*tls_failed")
        self.assertRegex(probe(port, "--timeout", 30, "--ca", folder / "ca.crt", origin=origin).stdout, r"^ok +ready")

    def test_wrong_responses_fail(self) -> None:
        self.assertEqual(failures(self.serve({"/readyz": (502, "Bad Gateway")})), {"ready": "bad_answer"})
        self.assertEqual(failures(self.serve({})), {"add": "probe_no_product"})
        self.assertEqual(failures(self.serve({}), "--sku", "A"), {"read": "probe_cart_mismatch"})
        self.assertEqual(failures(self.serve({CART: (200, {"lines": [{"sku": "A"}]})}), "--sku", "A"), {"checkout": "bad_answer"})


if __name__ == "__main__":
    unittest.main(verbosity=2)
