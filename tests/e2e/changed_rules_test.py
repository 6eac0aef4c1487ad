"""Stored data meets changed rules: snapshots and timers are recomputed, and an unused contract can be rolled back."""
# covers: tools/server/node/data_folder/contract_rollback.cpp
import shutil
import unittest
from datetime import datetime, timezone
from pathlib import Path

from backup_test import said
from bv_node import Node, eventually, hosting, temporary_folder
from cluster import Cluster

RULES = """
aggregate("tally", {
  state = {count = "integer", at = "instant", %(state)s},
  commands = {add = {times = "integer"}, ring = {timer = true}},
  events = {added = {at = "instant", %(added)s}, rang = {}, %(events)s},
  decide = function(state, command, context)
    if command[1] == "ring" then return {"rang"} end
    if command.times == 0 then return {"noted"} end
    local events = {}
    for i = 1, command.times do events[i] = {"added", at = context.now} end
    return events
  end,
  evolve = function(state, event)
    if event[1] == "rang" then state.count = state.count - 1 end
    if event[1] == "added" then state.count, state.at = state.count + %(step)s, event.at end
  end,
  wake_up = function(state)
    if state.count > 0 then return state.at + seconds(%(delay)s), {"ring"} end
  end,
})
"""


def add(node, tally, times):
    return node.request("POST", f"/api/actors/tally/{tally}/add", {"times": times}, "ada", f"add-{times}").ok


def count(node, tally):
    return node.request("GET", f"/api/actors/tally/{tally}", user="ada").json["count"]


def rings(node, tally):
    """Reads the log, which does not load the entity."""
    return node.request("GET", f"/api/actors/tally/{tally}/events", user="ada").body.count(b".rang.v1")


class changed_rules_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))
        self.settings = {"BV_LUA_FILES": self.folder / "tally.lua", **hosting()}
        self.node = Node(self.folder / "node", self.settings)
        self.addCleanup(self.node.close)

    def write_rules(self, **changes):
        defaults = {"state": "", "added": "", "events": "", "step": 1, "delay": 30 * 86400}
        (self.folder / "tally.lua").write_text(RULES % (defaults | changes))

    def run_with(self, **changes):
        if self.node.process and self.node.process.poll() is None:
            self.assertEqual(self.node.stop(), 0)
        self.write_rules(**changes)
        return self.node.start()

    def assert_no_rollback(self, member):
        self.write_rules()
        self.node.spawn()
        self.assertEqual(self.node.process.wait(60), 1)
        self.node.process = None
        self.node.expect_logged(member)

    def test_timers_at_one_instant_all_fire(self):
        self.assertTrue(add(self.run_with(delay=0), "a", 3))
        eventually("all three have fired", lambda: count(self.node, "a") == 0)

    def test_a_corrected_evolve_corrects_snapshots(self):
        node = self.run_with(step=2)
        self.assertTrue(add(node, "short", 5) and add(node, "long", 250))
        self.run_with()
        self.assertEqual((count(node, "short"), count(node, "long")), (5, 250))

    def test_a_shortened_timer_fires_for_untouched_entities(self):
        for tally, remove_derived in (("a", False), ("b", True)):
            self.assertTrue(add(self.run_with(), tally, 1))
            self.node.kill()
            if remove_derived:
                shutil.rmtree(self.node.folder / "data" / "derived")
            self.run_with(delay=1)
            eventually("the timer fires", lambda: rings(self.node, tally))

    def test_a_rolling_change_reaches_timers_that_old_nodes_set_meanwhile(self):
        self.write_rules()
        cluster = Cluster(self.folder, shards=4)
        self.addCleanup(cluster.close)
        for node in cluster.nodes.values():
            node.settings |= self.settings
            node.spawn()
        for node in cluster.nodes.values():
            node.wait_until_ready()
        self.write_rules(delay=1)
        tallies = []
        for name, node in cluster.nodes.items():
            for number in range(12):
                tallies.append(f"{name}{number}")
                eventually("it is stored", lambda: add(node, tallies[-1], 1))
            self.assertEqual(node.stop(), 0)
            node.start()
        for tally in tallies:
            eventually(f"the timer of {tally} fires", lambda: rings(node, tally), 60)

    def test_a_rollback_works_while_nothing_new_is_stored(self):
        self.assertTrue(add(self.run_with(), "a", 1))
        for tally, end in (("b", self.node.stop), ("c", self.node.kill)):
            self.run_with(state='note = {"text", since = 2}', events="noted = {since = 2}")
            self.assertTrue(add(self.node, tally, 250))
            end()
            self.run_with()
            self.node.expect_logged("rolled back")
            self.assertEqual((count(self.node, "a"), count(self.node, tally)), (1, 250))

    def test_a_restore_rolls_back_the_contracts_that_its_events_do_not_need(self):
        data, backup = self.node.folder / "data", self.folder / "backup"
        second = {"events": "noted = {since = 2}"}
        third = second | {"added": 'author = {"text", since = 3}'}
        times = []
        for changes, amount in (({}, 1), (second, 0), (third, 2)):
            self.assertTrue(add(self.run_with(**changes), "a", amount))
            times.append(datetime.now(timezone.utc).isoformat())
        self.run_with(**third)
        said("--data-dir", data, "backup", "--to", backup)
        for time, changes, expected in zip(times, ({}, second, third), (1, 1, 3)):
            self.node.stop()
            shutil.rmtree(data)
            said("restore", "--from", backup, "--data-dir", data, "--until", time)
            if changes:
                self.assert_no_rollback("schema_incompatible")
            self.assertEqual(count(self.run_with(**changes), "a"), expected)

    def test_a_restart_with_the_new_contract_keeps_the_snapshots(self):
        self.assertTrue(add(self.run_with(), "a", 1))
        for _ in range(2):
            self.assertNotIn("rolled back", self.run_with(state='note = {"text", since = 2}').log)

    def test_a_stored_new_event_prevents_a_rollback(self):
        self.assertTrue(add(self.run_with(), "a", 1))
        self.assertTrue(add(self.run_with(events="noted = {since = 2}"), "a", 0))
        self.node.kill()
        self.assert_no_rollback("noted")

    def test_a_stored_event_with_a_new_field_prevents_a_rollback(self):
        self.assertTrue(add(self.run_with(), "a", 1))
        self.assertTrue(add(self.run_with(added='author = {"text", since = 2}'), "a", 2))
        self.node.stop()
        self.assert_no_rollback("author")


if __name__ == "__main__":
    unittest.main()
