"""`bv probe` against real nodes, and against servers that fail."""
# covers: tools/cli/bv/own/probe.cpp
import json
import socket
import subprocess
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

from bv_node import Node, binary, eventually, temporary_folder
from checked import Checked

STEPS = ["ready", "search", "reset", "add", "read", "checkout", "clear"]
CART = "/api/actors/cart/bv-probe"
ADDRESS = {"name": "Probe", "line1": "Street 1", "city": "Berlin", "postalCode": "10115", "country": "DE"}
TERMS = {"seller": {"name": "Shop", "address": "Street 2", "country": "DE"},
         "shipping": [{"id": "parcel", "name": "Parcel", "rates": [{"price": {"minor": 490, "currency": "USD"}}]}]}


def probe(port: int, *options: object) -> subprocess.CompletedProcess[str]:
    command = [str(binary()), "probe", "--url", f"http://127.0.0.1:{port}/", *map(str, options)]
    return subprocess.run(command, capture_output=True, text=True, timeout=100)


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
        cls.node = Node(Path(cls.enterClassContext(temporary_folder())))
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def request(self, method: str, path: str, body: object = None) -> Any:
        response = self.node.request(method, path, body, "dev")
        self.assertTrue(response.ok, response.body)
        return response.json

    def figures(self) -> list[Any]:
        paths = ("/api/inventory?limit=200", "/api/orders", "/api/reports/sales")
        return [{**self.request("GET", path), "lag": 0} for path in paths]

    def test_it_writes_only_to_its_cart_and_leaves_it_empty(self) -> None:
        before = self.figures()
        result = report(self.node.port)
        self.assertEqual([(step["name"], step["ok"]) for step in result["steps"]], [(name, True) for name in STEPS])
        self.assertNotIn("note", result["steps"][STEPS.index("checkout")])
        self.assertEqual(result["durationUs"], sum(step["durationUs"] for step in result["steps"]))
        events = self.request("GET", f"/api/traces/{result['traceId']}")["items"]
        self.assertEqual([item["event"]["partitionKey"] for item in events], ["cart/bv-probe"] * 2)
        self.assertEqual(self.request("GET", CART)["lines"], [])
        self.assertEqual(self.figures(), before)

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
        node = Checked.at(Path(self.enterContext(temporary_folder())))
        self.addCleanup(node.close)
        node.start()
        key_file = node.folder / "probe.key"
        key_file.write_text(node.key("bv-probe", "--role", "customer") + "\n")
        self.assertEqual(failures(node.port, "--token-file", key_file), {})
        self.assertEqual(failures(node.port, "--token", node.key("ann", "--role", "customer")), {"reset": "not_yours"})
        anonymous = probe(node.port, "--timeout", 30)
        self.assertEqual((anonymous.returncode, "bv access key bv-probe" in anonymous.stdout), (1, True), anonymous)


class failing_server_test(unittest.TestCase):
    def serve(self, responses: dict[str, tuple[int, object]]) -> int:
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

            do_GET = do_POST = respond

        server = self.enterContext(HTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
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

    def test_wrong_responses_fail(self) -> None:
        self.assertEqual(failures(self.serve({"/readyz": (502, "Bad Gateway")})), {"ready": "bad_answer"})
        self.assertEqual(failures(self.serve({})), {"add": "probe_no_product"})
        self.assertEqual(failures(self.serve({}), "--sku", "A"), {"read": "probe_cart_mismatch"})
        self.assertEqual(failures(self.serve({CART: (200, {"lines": [{"sku": "A"}]})}), "--sku", "A"), {"checkout": "bad_answer"})


if __name__ == "__main__":
    unittest.main(verbosity=2)
