"""Remote handlers that hang for one entity, round integers, or change their rules."""
# covers: tools/server/remote/json/wide_integers.cpp
import json
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bv_node import Node, eventually, hosting, temporary_folder
from remote_handlers import Handler, Puppet, each, selling
from remote_test import COMPILED, CONTRACT, ask, orders_of, sell, setUpModule  # noqa: F401

METER = """@0xb1e7c0a1d5f0f2a1;
%s
$Bv.aggregate(name = "meter", domain = "test");
struct State { values @0 :List(Int64); ratio @1 :Float64; label @2 :Text; }
struct Values { value @0 :Int64; factor @1 :Int64; label @2 :Text; }
struct Inexact { value @0 :Int64; factor @1 :Int64; label @2 :Text; }
struct Command { union { exact @0 :Values; inexact @1 :Inexact; } }
struct Product { value @0 :Int64; label @1 :Text; }
struct Unused {}
struct Event { union { stored @0 :Product; unused @1 :Unused; } }
""" % "\n".join(line for line in CONTRACT.read_text().splitlines() if line.startswith(("using", "$Cxx")))

METER_RULES = """const {aggregate, serve} = require(process.argv[1]);
serve([aggregate("meter", {
  decide: {
    exact: (_, {value, factor, label}) => ({stored: {value: BigInt(value) * BigInt(factor), label}}),
    inexact: (_, {value, factor}) => ({stored: {value: value * factor}})},
  evolve: {stored: (state, {value, label}) => Object.assign(state, {values: [...state.values, value], ratio: 1e17, label})},
})], {port: Number(process.argv[2])})"""
ODD = 2**53 + 1
EXPIRE = {"expire": {}}


def multiply(node, command, value, factor=1, label=""):
    return ask(node, "POST", f"/api/actors/meter/m/{command}", {"value": value, "factor": factor, "label": label})


class remote_faults_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))
        self.meter = self.folder / "meter.capnp"
        self.meter.write_text(METER)
        self.released = threading.Event()
        self.addCleanup(self.released.set)

    def puppet(self, say):
        puppet = Puppet(self.folder / "puppet", say)
        self.addCleanup(puppet.close)
        return puppet

    def node(self, contract, handler, **settings):
        settings |= {"BV_REMOTE_AGGREGATES": f"{contract} {handler.address}", **hosting()}
        node = Node(self.folder / "node", settings)
        self.addCleanup(node.close)
        return node.start()

    def test_hanging_timers_are_named_and_fail_no_other_entity(self):
        hangs = []

        def answer(call):
            if call["command"] == EXPIRE:
                hangs.append(call["entity"])
                self.released.wait(120)
            elif call["entity"].startswith("bad"):
                return selling(1)(call) | {"wakeUp": {"at": call["context"]["now"], "command": EXPIRE}}
            return selling(1)(call)

        node = self.node(CONTRACT, self.puppet(each(answer)), BV_REMOTE_TIMEOUT_MS=1000)
        statuses = []

        def sell_until_retried():
            statuses.append(sell(node, "good", f"o{len(statuses)}").status)
            return len(hangs) >= 4 and all(f"command expire of default/show/bad{n}" in node.log for n in (1, 2))

        self.assertTrue(sell(node, "bad1", "o").ok and sell(node, "bad2", "o").ok)
        eventually("both timers are named and retried", sell_until_retried)
        self.assertEqual(set(statuses), {201})
        self.released.set()
        eventually("the timers fire", lambda: all(len(orders_of(node, show)) == 2 for show in ("bad1", "bad2")))

    def test_a_hanging_call_backs_off_and_its_batch_is_answered(self):
        asked = []

        def answer(call):
            asked.append(call["entity"])
            if call["entity"].startswith("bad") and "sell" in call["command"]:
                self.released.wait(120)
            return selling(1)(call)

        node = self.node(CONTRACT, self.puppet(each(answer)), BV_REMOTE_TIMEOUT_MS=1000, BV_REMOTE_CONNECTIONS=1)
        with ThreadPoolExecutor(4) as threads:
            threads.submit(sell, node, "bad1", "o")
            eventually("the only connection is taken", lambda: asked)
            batch = [threads.submit(sell, node, show, "o") for show in ("good1", "bad2", "good2")]
        self.assertEqual([sale.result().status for sale in batch], [201, 503, 201])
        self.assertEqual([sell(node, "bad1", "o").json["code"] for _ in range(5)], ["handler_unavailable"] * 5)
        self.assertEqual(asked.count("bad1"), 2)
        self.assertTrue(ask(node, "PUT", "/api/shows/bad1", {"tickets": 1}).ok)

    def test_the_typescript_sdk_keeps_integers_exact(self):
        handler = Handler(["node", "-e", METER_RULES, f"{COMPILED.name}/bv.js"])
        self.addCleanup(handler.kill)
        node = self.node(self.meter, handler)
        label = f'\\" {ODD} {{"$exact":"1"}}'
        self.assertEqual(multiply(node, "inexact", ODD // 3, 3).json.get("code"), "handler_answer_invalid")
        for value, factor in ((ODD // 3, 3), (-ODD, 1), (2**63 - 1, 1), (7, 1)):
            self.assertTrue(multiply(node, "exact", value, factor, label).ok, node.log)
        node.kill()
        node.start()
        self.assertEqual(ask(node, "GET", "/api/actors/meter/m").json,
                         {"values": [ODD, -ODD, 2**63 - 1, 7], "ratio": 1e17, "label": label})

    def test_a_handler_that_rounds_integers_is_rejected_and_an_exact_one_is_not(self):
        def answer(call):
            product = call["command"]["exact"]["value"] * call["command"]["exact"]["factor"]
            return {"events": [{"stored": {"value": product}}], "state": {"ratio": 10**17}}

        def rounded(text):
            return json.loads(text, parse_int=lambda digits: int(float(digits)))

        def say_rounded(calls):
            return 200, json.dumps(rounded(each(answer)(rounded(json.dumps(calls)))[1])).encode()

        puppet = self.puppet(say_rounded)
        node = self.node(self.meter, puppet)
        cases = ((ODD, 1), (-ODD, 0), (ODD // 3, 3), (2**53 - 1, 1))
        self.assertEqual([multiply(node, "exact", *case).status for case in cases], [500, 500, 500, 200])
        node.expect_logged("rounds integers")
        puppet.say = each(answer)
        self.assertEqual([multiply(node, "exact", *case).status for case in cases], [200] * 4)

    def test_a_new_revision_recomputes_timers(self):
        def waking_at(time):
            def answer(call):
                reply = selling(1)(call)
                return reply | ({"wakeUp": {"at": time, "command": EXPIRE}} if reply["state"]["sold"] < 3 else {})
            return each(answer)

        puppet = self.puppet(waking_at("9999-12-31T00:00:00Z"))
        node = self.node(CONTRACT, puppet)
        self.assertTrue(sell(node, "s1", "o").ok)
        self.assertEqual(len(orders_of(node, "s1")), 1)
        node.stop()
        puppet.say = lambda _: (503, b"")
        node.settings["BV_REMOTE_AGGREGATES"] += " revision=2"
        node.start()
        eventually("the node misses the handler", lambda: "status 503" in node.log)
        puppet.say = waking_at("0001-01-01T00:00:00Z")
        eventually("the timer fires twice", lambda: len(orders_of(node, "s1")) == 3)


if __name__ == "__main__":
    unittest.main()
