"""The pages for developers are true: their blocks, applied to a copy of the tree, give a coupon and a cinema that are tested, simulated,
described in OpenAPI and served over HTTP, and a protocol that clients of Redis speak. Builds a tree of its own, with the options of the default build: what the pages do not
touch, ccache has."""
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import unittest
from pathlib import Path

from bv_node import ROOT, Node, eventually, temporary_folder

sys.path.insert(0, str(ROOT / "tools"))
from builds import BUILDS, build_environment

BLOCK = re.compile(r'^```\w+ (file|insert)=(\S+)(?: after="([^"]+)")?\n(.*?)^```$', re.M | re.S)
BUILD_TIMEOUT_S = 1500


def copy_tree(target):
    kept = shutil.ignore_patterns("build", "build-*", ".git", ".bv", "node_modules", "__pycache__")
    shutil.copytree(ROOT, target, ignore=kept, symlinks=True)


def apply_blocks(tree, page):
    applied = []
    for kind, name, after, text in BLOCK.findall((ROOT / "docs" / page).read_text()):
        path = tree / name
        if kind == "file":
            assert not path.exists(), f"{name} is there already"
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        else:
            before = path.read_text()
            assert before.count(after + "\n") == 1, f"'{after}' is not once in {name}"
            path.write_text(before.replace(after + "\n", f"{after}\n{text}"))
        applied.append((kind, name))
    return applied


class tutorial_test(unittest.TestCase):
    def run_in(self, tree, *command):
        done = subprocess.run([str(c) for c in command], cwd=tree, capture_output=True, text=True, timeout=BUILD_TIMEOUT_S,
                              env=build_environment(tree))
        self.assertEqual(done.returncode, 0, f"{command}:\n{done.stdout[-6000:]}{done.stderr[-2000:]}")
        return done.stdout

    def compile_what_was_tried_in_lua(self, tree):
        """What `bv repl export` writes is compiled where it says that it belongs."""
        define = """aggregate("voucher", {state = {left = "integer"}, commands = {issue = {uses = "integer"}, redeem = {by = "text"}},
            events = {issued = {uses = "integer"}, redeemed = {by = "text"}},
            decide = function(state, command) return {"issued", uses = 1} end, evolve = function(state, event) state.left = 1 end})"""
        (tree / "define.lua").write_text(define)
        self.run_in(tree, "build/bv", "repl", "--embedded", "--data-dir", "tried", "define.lua")
        self.run_in(tree, "build/bv", "repl", "export", "voucher", "--data-dir", "tried")
        (tree / "voucher.capnp").rename(tree / "actors/shop/commerce/contracts/voucher.capnp")
        (tree / "voucher.cpp").rename(tree / "actors/shop/commerce/rules/voucher.cpp")
        (tree / "actors/shop/commerce/tests/voucher_test.cpp").write_text('#include "actors/shop/commerce/contracts/voucher.hpp"\n')
        listed = tree / "actors/shop/commerce/meson.build"
        listed.write_text(listed.read_text().replace("  'cart',\n", "  'cart',\n  'voucher',\n"))
        self.run_in(tree, "ninja", "-C", "build", "bv")

    def book_a_seat(self, node):
        """As the page says, over HTTP: the read model shows it, and who has no money has no seat."""
        programme = {"film": "Metropolis", "seats": ["A1", "A2"], "priceMinor": 1200, "account": "odeon"}
        self.assertEqual(node.request("PUT", "/api/screenings/s1", programme, key="d").status, 201)
        self.assertEqual(node.request("POST", "/api/screenings/s1/holds", {"seats": ["A1"]}, key="e").status, 201)
        eventually("a seat is free", lambda: [row["free"] for row in
                                              node.request("GET", "/api/films/Metropolis/screenings").json["items"]] == [1])
        booked = node.request("POST", "/api/screenings/s1/bookings", {"seats": ["A2"]}, key="f")
        self.assertEqual(booked.status, 202, booked.body)
        saga = f"/api/sagas/book-seats-s1.{booked.json['bookingId']}"
        eventually("the booking is undone", lambda: node.request("GET", saga).json.get("status") == "compensated")

    def speak_as_redis_does(self, node):
        """As the page says, with the bytes that redis-cli sends."""
        told = [json.loads(line) for line in node.log.splitlines()]
        port = next(int(line["port"]) for line in told if (line["component"], line["message"]) == ("redis", "listening"))
        with socket.create_connection(("127.0.0.1", port), timeout=30) as client, client.makefile("rb") as answers:
            def ask(*words):
                texts = [word.encode() for word in words]
                client.sendall(b"*%d\r\n" % len(texts) + b"".join(b"$%d\r\n%s\r\n" % (len(text), text) for text in texts))
                head = answers.readline().decode().rstrip()
                return answers.read(int(head[1:]) + 2).decode() if head.startswith("$") and head != "$-1" else head

            mug = {"sku": "MUG-7", "name": "Mug", "category": "kitchen", "price": {"minor": 900, "currency": "USD"}}
            self.assertEqual(ask("GET", "product/mug-7"), "$-1")
            self.assertEqual(ask("SET", "product/mug-7/create", json.dumps(mug)), "+OK")
            self.assertEqual(json.loads(ask("GET", "product/mug-7"))["price"], mug["price"])
            self.assertTrue(ask("SET", "product/mug-7/create", json.dumps(mug)).startswith("-product_exists "))
            self.assertTrue(ask("SET", "product/mug-7/create", json.dumps({**mug, "name": ""})).startswith("-"))
            self.assertTrue(ask("PING").startswith("-unknown_command "))
        self.assertIn("bv_redis_connections_open", node.request("GET", "/metrics").body.decode())

    def test_the_pages_make_a_coupon_a_cinema_and_a_protocol(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        tree = Path(folder.name) / "tree"
        copy_tree(tree)
        self.assertEqual([(kind, Path(name).suffix) for kind, name in apply_blocks(tree, "internals/adding-an-aggregate.md")],
                         [("file", ".capnp"), ("file", ".cpp"), ("file", ".cpp"), ("insert", ".build")],
                         "one contract, one source file, one test, one line")
        outside = [block for block in apply_blocks(tree, "internals/adding-a-domain.md") if not block[1].startswith("actors/cinema/")]
        self.assertEqual(outside, [("insert", "actors/meson.build")], "one folder, one entry")
        outside = [block for block in apply_blocks(tree, "internals/adding-a-protocol.md") if not block[1].startswith("protocols/redis/")]
        self.assertEqual(outside, [("insert", "protocols/meson.build")], "one folder, one word")
        self.run_in(tree, tree / "tools" / "tidy", "--root", tree)
        self.run_in(tree, "meson", "setup", "build", *BUILDS["default"].meson_options())
        programs = [f"tests/{name}_test" for name in ("commerce", "cinema", "protocols")]
        self.run_in(tree, "ninja", "-C", "build", "bv", *programs)
        told = self.run_in(tree, "build/tests/commerce_test", "--test-case=coupon:*")
        self.assertRegex(told, r"test cases:\s+3 \|\s+3 passed")
        for program in programs:
            self.run_in(tree, f"build/{program}")  # nothing else minds the new aggregate

        self.assertIn("0 unexpected", self.run_in(tree, "build/bv", "sim", "run", "last_seat", "--seeds", "1..20"))

        # The simulator has never heard of coupons.
        scenario = Path(folder.name) / "coupons.toml"
        scenario.write_text('name = "coupons"\n[[crowd]]\ntype = "coupon"\n[[fault]]\ndo = "any"\n')
        self.assertIn("0 unexpected", self.run_in(tree, "build/bv", "sim", "run", scenario, "--seeds", "1..20"))

        self.compile_what_was_tried_in_lua(tree)

        os.environ["BV_BINARY"] = str(tree / "build" / "bv")
        os.environ.update({"BV_REDIS_ENABLED": "true", "BV_REDIS_LISTEN": "127.0.0.1:0"})
        node = Node(Path(folder.name) / "node")
        self.addCleanup(node.close)
        node.start()
        described = node.request("GET", "/openapi.json").json
        self.assertEqual(sorted(described["paths"]["/api/coupons/{id}"]), ["get", "put"])
        self.assertIn("/api/coupons/{id}/redemptions", described["paths"])
        self.assertEqual(node.request("PUT", "/api/coupons/SPRING", {"percent": 10, "uses": 1}, key="a").status, 201)
        refused = node.request("PUT", "/api/coupons/AUTUMN", {"percent": 91, "uses": 1})
        self.assertEqual(refused.status, 400, refused.body)
        self.assertIn("percent", json.dumps(refused.json))
        path = "/api/coupons/SPRING/redemptions"
        self.assertEqual(node.request("POST", path, {"orderId": "order-1"}, key="b").status, 201)
        self.assertEqual(node.request("POST", path, {"orderId": "order-2"}, key="c").json["code"], "coupon_used_up")
        self.book_a_seat(node)
        self.speak_as_redis_does(node)
        self.assertEqual(node.stop(), 0)
        node.start()
        seen = node.request("GET", "/api/coupons/SPRING").json
        self.assertEqual((seen["percent"], seen["usesLeft"]), (10, 0))


if __name__ == "__main__":
    unittest.main()
