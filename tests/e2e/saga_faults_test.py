"""Lua code that is wrong or changes: errors, dead letters, new sagas over stored events, and invariants."""
# covers: tools/server/lua/defined/lua_invariant.cpp
import subprocess
import sys
import unittest
from pathlib import Path

from bv_node import ROOT, Node, binary, eventually, hosting, temporary_folder
from cluster import Cluster, at_rest
from remote_handlers import Handler

TALLY = """aggregate("tally", {
  state = {seen = {list = "integer"}}, commands = {add = {n = "integer"}}, events = {added = {n = "integer"}},
  decide = function(state, command, context)
    if context.id == "two" then return {"added", n = 1}, {"added", n = 10} end
    if context.id == "keyed" then return {added = {n = 1}} end
    if context.id == "message" then return nil, "not allowed" end
    if context.id == "mistyped" then return {"added", n = "one"} end
    if context.id == "arithmetic" then return nil + 1 end
    while context.id == "loop" do end
    if context.id == "deliberate" then error{code = "not_today", message = "closed"} end
    return {"added", n = command.n}
  end,
  evolve = function(state, event) table.insert(state.seen, event.n) end})
"""


def charging(name, options="", run_id="about.id"):
    """A saga that copies each number to the tally `charges`."""
    return TALLY + f"""saga("{name}", {{{options} input = {{n = "integer"}},
      starts = {{["tally.added"] = function(event, about)
        if about.id ~= "charges" then return {run_id}, {{n = event.n}} end
      end}},
      steps = {{{{name = "charge",
                 call = function(input) return to("tally", "charges", {{"add", n = input.n}}) end}}}}}})"""


def get(node, path):
    return node.request("GET", path, user="boss").json


def add(node, entity, number):
    return node.request("POST", f"/api/actors/tally/{entity}/add", {"n": number}, user="ada", key=f"add-{number}")


class saga_faults_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))
        self.script = self.folder / "rules.lua"
        self.settings = {"BV_LUA_FILES": self.script, **hosting(), "BV_AUTH_OPERATORS": "boss"}

    def node(self, script, **settings):
        self.script.write_text(script)
        node = Node(self.folder, self.settings | settings)
        self.addCleanup(node.close)
        node.start()
        return node

    def deploy(self, node, script):
        node.kill()
        self.script.write_text(script)
        node.start()

    def bv(self, *arguments, code=0, **options):
        done = subprocess.run([binary(), *arguments], cwd=self.folder, capture_output=True, text=True, timeout=120,
                              **options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def store(self, node, numbers):
        for number in numbers:
            eventually("the event is stored", lambda: add(node, f"e{number}", number).ok, 60)

    def expect_charges(self, node, numbers):
        eventually(f"the charges are {numbers}",
                   lambda: sorted(get(node, "/api/actors/tally/charges").get("seen", [])) == sorted(numbers), 60)
        eventually("all runs have ended", lambda: get(node, "/api/sagas?status=running").get("items") == [])

    def test_a_bug_in_a_handler_is_a_logged_500_with_file_and_line(self):
        node = self.node(TALLY)
        for entity, line in {"two": 3, "keyed": 3, "message": 3, "mistyped": 3, "arithmetic": 8, "loop": 3}.items():
            with self.subTest(entity):
                self.assertEqual(add(node, entity, 1).status, 500)
                eventually("it is logged", lambda: any(f"tally/{entity}" in entry and f"rules.lua:{line}:" in entry
                                                       for entry in node.log.splitlines()))
        self.assertEqual(add(node, "deliberate", 1).status, 400)

    def test_a_rejected_start_is_a_dead_letter_that_survives_a_crash(self):
        node = self.node(charging("charge", run_id='"same"'))
        self.store(node, [1])
        self.expect_charges(node, [1])
        self.store(node, [2, 3])
        eventually("both are listed", lambda: len(get(node, "/api/deadletters")["items"]) == 2)
        # Cursors are written with the next commit. Without one, the restart would redeliver the last event.
        self.assertTrue(add(node, "charges", 0).ok)
        self.deploy(node, charging("charge"))
        letter = "reaction.lua_charge.start-charge-tally.e{}.1.0"
        operator = ("--connect", str(self.folder / "data/rpc.sock"), "--user", "boss")
        listed = self.bv("deadletters", "list", "--json", *operator)
        for part in (letter.format(2), "tally.added", "saga_exists"):
            self.assertIn(part, listed)
        self.bv("deadletters", "redrive", letter.format(2), *operator)
        self.bv("deadletters", "discard", letter.format(3), "--reason", "obsolete", *operator)
        eventually("the redriven start has run", lambda: get(node, "/api/sagas/charge-e2").get("status") == "completed")
        self.assertEqual(get(node, "/api/deadletters")["items"], [])
        self.expect_charges(node, [0, 1, 2])

    def test_a_renamed_saga_runs_over_history_only_if_asked_to(self):
        node = self.node(charging("charge"))
        self.store(node, range(5))
        self.expect_charges(node, range(5))
        self.deploy(node, charging("renamed"))
        self.store(node, [5])
        self.deploy(node, charging("renamed"))
        self.expect_charges(node, range(6))

        self.bv("admin", "--data-dir", "data", "backup", "--to", str(self.folder / "backup"))
        self.bv("admin", "restore", "--from", "backup", "--data-dir", "restored")
        node.settings["BV_NODE_DATA_DIR"] = self.folder / "restored"
        self.deploy(node, charging("renamed"))
        self.store(node, [6])
        self.expect_charges(node, range(7))

        self.deploy(node, charging("charge"))
        self.store(node, [7])
        self.expect_charges(node, range(8))
        node.expect_logged("lua_charge was not deployed from")

        self.deploy(node, charging("replayed", "replay_history = true,"))
        self.expect_charges(node, [*range(8)] * 2)

    def test_a_rolling_deployment_loses_no_event_when_the_first_node_dies(self):
        self.script.write_text(TALLY)
        cluster = Cluster(self.folder, shards=4)
        self.addCleanup(cluster.close)
        first, *others = cluster.nodes.values()

        def start(nodes):
            for node in nodes:
                node.settings |= self.settings
                node.spawn()
            for node in nodes:
                node.wait_until_ready()

        start([first, *others])
        self.store(first, range(8))
        self.deploy(first, charging("charge"))
        at_rest(cluster)
        first.kill()
        self.store(others[0], range(8, 16))
        for node in others:
            node.kill()
        start(others)
        self.expect_charges(others[0], range(8, 16))
        self.assertEqual(get(others[0], "/api/deadletters")["items"], [])

    def test_read_models_and_sagas_use_remote_aggregates(self):
        examples = ROOT / "docs/examples/remote"
        handler = Handler([sys.executable, str(examples / "python/show.py")])
        self.addCleanup(handler.kill)
        node = self.node("""
          saga("press", {input = {show = "text"},
            starts = {["show.opened"] = function(event, about) return about.id, {show = about.id} end},
            steps = {{name = "sell", call = function(input) return to("show", input.show, {"sell", order = "p"}) end}}})
          view("sold", {row = {order = "text"}, order = "entity",
            on = {["show.sold"] = function(event, rows, about) rows:put(about.id, {order = event.order}) end},
            queries = {last_sales = {ask = function(query, rows) return rows:page({}) end}}})""",
                         BV_REMOTE_AGGREGATES=f"{examples / 'show.capnp'} {handler.address}")
        self.assertTrue(node.request("POST", "/api/actors/show/s1/open", {"tickets": 5}, user="boss").ok)
        eventually("the sale is shown", lambda: get(node, "/api/views/sold/last_sales")["items"] == [{"order": "p"}])
        self.bv("node", "--check", env=node.environment())

    def test_an_invariant_catches_an_overfull_dock(self):
        dock = """aggregate("dock", {state = {bikes = "integer"}, commands = {park = {}}, events = {parked = {}},
            decide = function(state) if state.bikes >= 2 then reject("full", "no space") end return {"parked"} end,
            evolve = function(state) state.bikes = state.bikes + 1 end})
          invariant("within_capacity", {aggregate = "dock", check = function(state, event, before)
            assert(event[1] == "parked" and state.bikes == before.bikes + 1)
            return state.bikes <= 2, state.bikes .. " bikes"
          end})"""
        (self.folder / "crowd.toml").write_text('name = "crowd"\nseeds = "1..1"\n[[crowd]]\ntype = "dock"\n')
        self.script.write_text(dock)
        self.bv("sim", "run", "crowd.toml", "--lua", "rules.lua")
        self.bv("repl", "--embedded", "rules.lua")
        self.script.write_text(dock.replace(">= 2", "> 2"))
        violation = r"(?s)within_capacity.*rules.lua:4: 3 bikes"
        self.assertRegex(self.bv("sim", "run", "crowd.toml", "--lua", "rules.lua", code=1), violation)
        self.assertRegex(self.bv("repl", "--sim", "crowd.toml", "--lua", "rules.lua", "-",
                                 input='for i = 1, 3 do dock("mine"):park{} end print(sim.broken())'), violation)

    def test_durations_divide_and_the_embedded_node_is_quiet(self):
        self.script.write_text(TALLY)
        self.assertEqual("", self.bv("repl", "--embedded", "--lua", "rules.lua", "-", input="""
            assert(seconds(90) / minutes(1) == 1.5 and minutes(1) / 4 == seconds(15))
            assert(seconds(90) // minutes(1) == 1 and seconds(90) % minutes(1) == seconds(30))
            assert(not pcall(function() return minutes(1) / 0 end))
            local _, fault = pcall(at, "9999-12-31T00:00:00Z")
            local found = assert(fault.message:find("out of range"))"""))


if __name__ == "__main__":
    unittest.main()
