"""What the tests of `[node] apps` share."""
import subprocess
import unittest
from pathlib import Path

from bv_node import ROOT, Node, binary, eventually, temporary_folder

MUG = {"sku": "MUG-1", "quantity": 1}
WAIT = {"Prefer": "wait=30"}
ORDERS = ROOT / "docs/examples/orders/orders.lua"
COUNTER = """aggregate("%s", {state = {}, commands = {add = {}}, events = {added = {}},
  decide = function() return {"added"} end, evolve = function() end})
"""
VIEW = COUNTER % "counter" + """view("%s", {row = {id = "text"},
  on = {["counter.added"] = function(event, rows, meta) rows:put(meta.id, {id = meta.id}) end},
  queries = {list_counters = {route = "%s", ask = function(query, rows) return rows:page({}) end}}})
"""
SAGA = 'saga("%s", {input = {}, run = function() end})'


def choose(node, apps, lua=""):
    """`apps` is a list separated by commas, or None for a config without the key."""
    node.settings |= {"BV_NODE_APPS": apps, "BV_LUA_FILES": lua, "BV_NODE_SAMPLE_DATA": "false"}
    if apps is None:
        del node.settings["BV_NODE_APPS"]
    return node


def run_node(node, *options):
    return subprocess.run([*node.command(), *options], env=node.environment(), cwd=node.folder, capture_output=True, text=True, timeout=60)


def accepted(response):
    assert response.ok, response.body
    return response.json


def restart(node, apps, lua=""):
    node.close()
    return choose(node, apps, lua).start()


def wait_for_sagas(node, **options):
    eventually("all sagas have ended", lambda: not accepted(node.request("GET", "/api/sagas?status=running", **options))["items"])


def buy(node, user="ada", headers=WAIT):
    accepted(node.request("POST", "/api/cart/items", MUG, user=user))
    return accepted(node.request("POST", "/api/orders", {}, user=user, headers=headers))


class AppCase(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))

    def node(self, name="node", **settings):
        node = Node(self.folder / name, {"BV_CLUSTER_SHARDS": 2, **settings})
        self.addCleanup(node.close)
        return node

    def bv(self, *words, script="", exit_code=0):
        done = subprocess.run([binary(), *map(str, words)], input=script, cwd=self.folder, capture_output=True, text=True, timeout=200)
        self.assertEqual(done.returncode, exit_code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def file(self, text, name="own.lua"):
        (self.folder / name).write_text(text)
        return self.folder / name

    def assert_rejected(self, node, *parts):
        """By the check and by a start."""
        checked, started = run_node(node, "--check"), run_node(node)
        self.assertEqual(checked.returncode, 2, checked.stderr)
        self.assertIn(started.returncode, (1, 2), started.stderr)
        for part in parts:
            self.assertIn(part, checked.stderr)
            self.assertIn(part, started.stderr)

    def pay_own_order(self, node):
        accepted(node.request("POST", "/api/actors/account/ada/deposit", {"amount": 50}))
        accepted(node.request("POST", "/api/actors/order/o1/place", {"account": "ada", "amount": 20}))
        node.wait_for_field("/api/sagas/checkout-o1", "status", "completed")
        self.assertEqual(accepted(node.request("GET", "/api/orders"))["items"], [{"id": "o1"}])
