"""Looking into a node: lists of entities, their past, commands that are only tried, and traces; and who may not."""
# covers: runtime/inspection/inspector.cpp, runtime/inspection/past.cpp, runtime/inspection/trace_search.cpp
# covers: protocols/edge/door/inspection.cpp, protocols/edge/trial_json.cpp, protocols/rest/inspection_endpoints.cpp, protocols/rest/parameters.cpp
import json
import sys
import unittest
from pathlib import Path
from typing import Any
from urllib.parse import quote

from bv_node import ROOT, Answer, Node, eventually, temporary_folder
from checked import Checked, bearer, code_of
from remote_handlers import Handler

TALLY = """
aggregate("tally", {
  doc = "Counts.", domain = "counting",
  state = {sum = "integer"},
  commands = {add = {amount = {"integer", min = 1}, times = {"integer", min = 1, max = 1000}, note = {"text", optional = true}}},
  events = {added = {amount = "integer", note = "text"}},
  decide = function(state, command)
    if command.amount == 13 then reject("unlucky", "not 13") end
    local events = {}
    for i = 1, command.times do events[i] = {"added", amount = command.amount, note = command.note or ""} end
    return events
  end,
  evolve = function(state, event) state.sum = state.sum + event.amount end,
})
"""
TRACE = "4bf92f3577b34da6a3ce929d0e0e4736"
TRACED = {"traceparent": f"00-{TRACE}-00f067aa0ba902b7-01"}


class with_a_node(unittest.TestCase):
    def started(self, **settings: object) -> Node:
        folder = Path(self.enterContext(temporary_folder()))
        (folder / "tally.lua").write_text(TALLY)
        self.node = Node(folder, {"BV_NODE_SAMPLE_DATA": "false", "BV_LUA_FILES": folder / "tally.lua", "BV_STORAGE_DURABILITY": "os", **settings})
        self.addCleanup(self.node.close)
        return self.node.start()

    def get(self, path: str) -> Any:
        return self.node.request("GET", path, user="ada").json

    def add(self, name: str, amount: int, times: int = 1, then: str = "", note: str = "", **how: Any) -> Answer:
        return self.node.request("POST", f"/api/actors/tally/{quote(name)}/add{then}", {"amount": amount, "times": times, "note": note}, "ada", **how)


class entities_test(with_a_node):
    def setUp(self) -> None:
        self.started()

    def test_a_list_is_paged_in_the_order_of_ids_whatever_the_shard(self) -> None:
        names = sorted(["a", "a~", "b", "b#", "b-1", "b~", "b~~", "c"] + [f"b{n}" for n in range(40)])
        for name in names:
            self.add(name, 2)
        self.assertEqual(code_of(self.add("b00", 13, key="k")), "unlucky")  # remembered, and yet no entity
        for prefix in ("", "b", "b1", "b~", "d"):
            found, after = [], ""
            while after is not None:
                page = self.get(f"/api/actors/tally?prefix={prefix}&limit=7&after={quote(after)}")
                self.assertLessEqual(len(page["items"]), 7)
                found += [one["id"] for one in page["items"]]
                after = page.get("nextAfter")
            self.assertEqual(found, [name for name in names if name.startswith(prefix)])
        self.assertEqual(self.get("/api/actors/tally?prefix=c&with=state"), {"items": [{"id": "c", "version": 1, "state": {"sum": 2}}]})
        for query in ("prefix=a%20b", "after=/", "limit=0", "with=events"):
            refused = self.get(f"/api/actors/tally?{query}")
            self.assertEqual((refused["code"], refused["path"]), ("bad_parameter", query.split("=")[0]))
        self.assertEqual(self.get("/api/actors/tallies")["code"], "unknown_type")

    def test_each_version_has_its_state_and_history_comes_newest_first(self) -> None:
        sums = [0]
        for amount in range(14, 134):  # across snapshots and waypoints, and with several events in a record
            times = amount % 4 + 1
            self.add("t", amount, times)
            self.add("t", 13, key=f"k{amount}")
            sums += [sums[-1] + amount * step for step in range(1, times + 1)]
        last = len(sums) - 1
        with self.node.connect() as line:
            told = [line.request("GET", f"/api/actors/tally/t/versions/{version}").json for version in range(last + 1)]
        self.assertEqual([one["state"]["sum"] for one in told], sums)
        self.assertEqual([one.get("before", {}).get("sum") for one in told], [None, *sums[:-1]])
        self.assertEqual([self.get(f"/api/actors/tally/{path}")["code"] for path in (f"t/versions/{last + 1}", "u/versions/0", "t/versions/-1", "u/events/newest")],
                         ["version_unknown", "version_unknown", "bad_parameter", "not_found"])
        items, page = [], {"nextBefore": last + 5}
        while "nextBefore" in page:
            page = self.get(f"/api/actors/tally/t/events/newest?limit=70&before={page['nextBefore']}")
            items += page["items"]  # type: ignore[arg-type]
        self.assertEqual([(one["version"], one["by"], one["event"]["payload"]["amount"]) for one in items],
                         [(version, "ada", sums[version] - sums[version - 1]) for version in range(last, 0, -1)])

    def test_a_trial_tells_what_would_be_and_leaves_nothing(self) -> None:
        self.add("t", 5)
        log = self.get("/api/events")
        event = {"eventType": "counting.tally.added.v1", "payload": {"amount": 2, "note": ""}}
        self.assertEqual(self.add("t", 2, 2, "/try", key="k").json, {"accepted": True, "version": 3, "events": [event, event], "before": {"sum": 5}, "state": {"sum": 9}})
        refused = self.add("new", 13, 1, "/try").json
        self.assertEqual((refused["accepted"], refused["rejection"]), (False, {"code": "unlucky", "detail": "not 13"}))
        unfit = self.add("t", 0, 1, "/try")
        self.assertEqual((unfit.status, unfit.json["path"]), (400, "amount"))
        self.assertEqual(self.get("/api/events"), log)
        self.assertEqual(self.get("/api/actors/tally?with=state")["items"], [{"id": "t", "version": 1, "state": {"sum": 5}}])
        self.assertEqual(self.add("t", 7, key="k").json["version"], 2)

    def test_a_trace_is_found_in_all_shards_and_says_where_it_has_not_looked(self) -> None:
        names = [f"t{n}" for n in range(12)]
        for name in names:
            self.add(name, 1, headers=TRACED)
            self.add(name, 2, note=TRACE)
        found = self.get(f"/api/traces/{TRACE}")
        self.assertEqual(([one["event"]["partitionKey"] for one in found["items"]], found["complete"]), ([f"tally/{name}" for name in names], True))
        self.assertEqual(self.get(f"/api/traces/{TRACE}?near={found['items'][5]['event']['occurredAt']}"), found)
        for number in range(120):  # more than one search reads
            self.assertTrue(self.add(f"filler{number}", 1, 10, note="x" * 50_000).ok)
        recent = self.get(f"/api/traces/{TRACE}")
        self.assertEqual((recent["items"], recent["complete"], "searchedUntil" in recent), ([], False, False))
        further, seen = recent, set()
        while "searchedFrom" in further:  # how far a search gets depends on the pauses between the commands
            near = further["searchedFrom"]
            further = self.get(f"/api/traces/{TRACE}?near={near}")
            self.assertLess(further.get("searchedFrom", ""), near)
            seen |= {one["event"]["eventId"] for one in further["items"]}
        self.assertEqual((seen, "searchedFrom" in further), ({one["event"]["eventId"] for one in found["items"]}, False))
        self.assertEqual([self.get(path)["path"] for path in ("/api/traces/4bf9", f"/api/traces/{TRACE}?near=noon")], ["id", "near"])


class other_stores_test(with_a_node):
    def test_what_retention_has_dropped_is_said_and_the_rest_is_shown(self) -> None:
        self.started(BV_RETENTION_KEEP="tally 1s", BV_RETENTION_WAY_BACK="1s")
        self.add("t", 1, 5)
        eventually("its events are dropped", lambda: self.get("/api/actors/tally/t/events/newest")["olderDropped"], 90)
        self.assertEqual(self.node.stop(), 0)
        self.node.settings["BV_RETENTION_KEEP"] = ""
        self.node.start()
        self.add("t", 10, 150)  # and so a snapshot that is newer than what is asked for
        page = self.get("/api/actors/tally/t/events/newest?limit=1000")
        self.assertEqual(([one["version"] for one in page["items"]], page["olderDropped"], "nextBefore" in page), (list(range(155, 5, -1)), True, False))
        self.assertEqual([self.get(f"/api/actors/tally/t/versions/{version}") for version in (6, 5)],
                         [{"version": 6, "before": {"sum": 5}, "state": {"sum": 15}}, {"version": 5, "state": {"sum": 5}}])
        self.assertEqual(self.get("/api/actors/tally/t/versions/4")["code"], "offset_dropped")

    def test_rules_in_another_process_are_asked(self) -> None:
        example = ROOT / "docs" / "examples" / "remote"
        handler = Handler([sys.executable, str(example / "python" / "show.py")])
        self.addCleanup(handler.kill)
        node = self.started(BV_REMOTE_AGGREGATES=f"{example / 'show.capnp'} {handler.address}", BV_REMOTE_TIMEOUT_MS=20_000)
        node.request("PUT", "/api/shows/s", {"tickets": 4}, "ada")
        for order in ("o1", "o2"):
            node.request("POST", "/api/shows/s/sales", {"order": order}, "ada")
        past = self.get("/api/actors/show/s/versions/2")
        tried = node.request("POST", "/api/actors/show/s/sell/try", {"order": "o3"}, "ada").json
        self.assertEqual([past["before"]["sold"], past["state"]["sold"], tried["state"]["sold"], self.get("/api/shows/s")["sold"]], [0, 1, 3, 2])


class rights_test(unittest.TestCase):
    node: Checked
    keys: dict[str, dict[str, str]]

    @classmethod
    def setUpClass(cls) -> None:
        folder = Path(cls.enterClassContext(temporary_folder()))
        (folder / "rules.cedar").write_text('forbid (principal == User::"eve", action in [Action::"cart.read", Action::"cart.listen"], resource)\n'
                                            "when { resource has total && resource.total.minor > 0 };\n")
        cls.node = Checked.at(folder, {"BV_ACCESS_POLICIES": folder / "rules.cedar", "BV_PAYMENTS_APPROVE_PERCENT": 100})
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        grants = {"ann": ["--role", "customer"], "bob": ["--role", "customer"], "sam": ["--role", "staff"], "eve": ["--role", "staff"],
                  "blind": ["--role", "staff", "--scope", "cart:manage:any"], "far": ["--role", "admin", "--tenant", "acme"]}
        cls.keys = {name: bearer(cls.node.key(name, *options)) for name, options in grants.items()} | {"nobody": {}}
        assert cls.ask("ann", "/api/cart/items", {"sku": "MUG-1"}, TRACED).ok

    @classmethod
    def ask(cls, who: str, path: str, body: object = None, headers: dict[str, str] | None = None) -> Answer:
        return cls.node.request("GET" if body is None else "POST", path, body, headers=cls.keys[who] | (headers or {}))

    def codes(self, path: str, body: object = None) -> dict[str, str]:
        return {who: code for who in self.keys if (code := code_of(self.ask(who, path, body)))}

    def test_a_list_is_for_who_may_read_everybodys(self) -> None:
        self.assertEqual(self.codes("/api/actors/cart?with=state"),
                         {"ann": "scope_missing", "bob": "scope_missing", "blind": "scope_missing", "eve": "policy_forbids", "nobody": "login_required"})
        self.assertEqual([[one["id"] for one in self.ask(who, "/api/actors/cart?prefix=a").json["items"]] for who in ("sam", "far")], [["ann"], []])
        self.assertEqual(code_of(self.ask("ann", "/api/actors/product")), "scope_missing")

    def test_the_past_is_for_who_may_read_the_present(self) -> None:
        kept_out = {"bob": "not_yours", "blind": "scope_missing", "eve": "policy_forbids", "nobody": "login_required"}
        self.assertEqual(self.codes("/api/actors/cart/ann/versions/1"), kept_out | {"far": "version_unknown"})
        self.assertEqual(self.codes("/api/actors/cart/ann/events/newest"), kept_out | {"far": "not_found"})

    def test_a_trial_takes_the_commands_scope_and_shows_what_may_be_read(self) -> None:
        path, body = "/api/actors/cart/ann/addItem/try", {"sku": "MUG-1"}
        self.assertEqual(self.codes(path, body), {"bob": "not_yours", "nobody": "login_required"})
        shown = lambda told: (told["accepted"], "payload" in told["events"][0], "before" in told, "state" in told)
        self.assertEqual({who: shown(self.ask(who, path, body).json) for who in ("ann", "sam", "blind", "eve")},
                         {"ann": (True,) * 4, "sam": (True,) * 4, "blind": (True, False, False, False), "eve": (True, False, False, False)})
        # She may see an empty cart, and not what it would become.
        self.assertEqual(shown(self.ask("eve", "/api/actors/cart/empty/addItem/try", body).json), (True, False, False, False))
        self.assertEqual(code_of(self.ask("sam", "/api/actors/cart/ann/expire/try", {})), "unknown_command")
        self.node.audited(who="sam", action="cart.addItem", outcome="only_tried")

    def test_bv_tries_as_http_does(self) -> None:
        def tried(who: str, sku: str) -> Any:
            token = self.keys[who]["Authorization"].split()[1]
            return self.node.bv("ask", "cart/ann", "addItem", json.dumps({"sku": sku}), "--try", "--json", "--token", token)
        self.assertEqual(json.loads(tried("ann", "MUG-1").stdout)["state"]["lines"][0]["quantity"], 2)
        self.assertEqual(set(json.loads(tried("blind", "MUG-1").stdout)), {"accepted", "version", "events"})
        for who, sku, code in (("bob", "MUG-1", "not_yours"), ("ann", "NO-SUCH", "product_unknown")):
            done = tried(who, sku)
            self.assertEqual((done.returncode, code in done.stdout + done.stderr), (1, True), done)
        self.assertEqual(self.ask("ann", "/api/cart").headers["etag"], '"1"')

    def test_owners_by_state_own_ids_and_personal_texts(self) -> None:
        self.assertTrue(self.ask("bob", "/api/cart/items", {"sku": "MUG-1"}).ok)
        order = {"orderId": "bobs", "email": "bob@shop.example"}
        tried = self.ask("bob", "/api/actors/cart/bob/checkout/try", order).json
        self.assertIn(order["email"], json.dumps(tried["events"]))
        self.assertEqual(self.ask("bob", "/api/orders", order, {"Prefer": "wait=20", "traceparent": f"00-{TRACE[::-1]}-00f067aa0ba902b7-01"}).status, 200)
        self.assertEqual(self.ask("bob", "/api/actors/cart/bob/checkout/try", {"orderId": "bobs"}).json["rejection"]["code"], "id_taken")
        for path in ("/api/actors/order/bobs/versions/1", "/api/actors/order/bobs/events/newest", "/api/actors/order?with=state", f"/api/traces/{TRACE[::-1]}"):
            self.assertIn(order["email"], self.ask("sam", path).body.decode(), path)
            self.assertNotIn(order["email"], self.ask("ann", path).body.decode(), path)
        timeline = "/api/bv/sagas/checkout-bobs/timeline"
        self.assertIn(order["email"], self.ask("sam", timeline).body.decode())
        only_sagas = self.node.request("GET", timeline, headers=bearer(self.node.key("watcher", "--role", "staff", "--scope", "saga:read")))
        self.assertEqual((only_sagas.json["status"], order["email"] in only_sagas.body.decode()), ("completed", False))
        self.assertEqual([code_of(self.ask(who, timeline)) for who in ("ann", "far")], ["scope_missing", "saga_unknown"])
        self.assertEqual(code_of(self.ask("far", "/api/bv/sagas/checkout-bobs/scenario")), "saga_unknown")
        self.assertEqual([code_of(self.ask(who, "/api/actors/order/bobs/requestCancellation/try", {})) for who in ("bob", "ann")], ["", "not_yours"])

    def test_a_trace_has_what_its_reader_may_hear(self) -> None:
        heard = {who: len(self.ask(who, f"/api/traces/{TRACE}").json["items"]) for who in ("ann", "bob", "sam", "eve", "far")}
        self.assertEqual(heard, {"ann": 1, "bob": 0, "sam": 1, "eve": 0, "far": 0})


if __name__ == "__main__":
    unittest.main()
