"""Wrong clocks on real nodes: timers, schedules, idempotency keys, retention and restore points."""
# covers: runtime/replicas/clock_leadership.cpp tools/cli/admin/clock_command.cpp sagas/engine/schedules/clock_repair.cpp
# covers: tools/server/node/clock/clock_report.cpp tools/server/node/clock/jump_file.cpp
import json
import os
import re
import signal
import subprocess
import unittest
from datetime import datetime, timezone
from pathlib import Path

from bv_node import Node, binary, eventually, hosting, long_only, suspend, temporary_folder
from cluster import Cluster
from regions import metrics_of, readiness_of, run_bv
from shifted_clock import ShiftedClock, build_library

FAR_S = 200 * 86400
TALLIES = range(12)
SCHEDULES = range(6)
DOMAIN = """
aggregate("tally", {
  state = {count = "integer", due = "instant", fired = "integer"},
  commands = {add = {}, fire = {timer = true}},
  events = {added = {due = "instant"}, fired = {}},
  decide = function(state, command, context)
    if command[1] == "fire" then return {"fired"} end
    return {"added", due = context.now + hours(30 * 24)}
  end,
  evolve = function(state, event)
    if event[1] == "fired" then state.fired = 1 else state.count, state.due = state.count + 1, event.due end
  end,
  wake_up = function(state) if state.count > 0 and state.fired == 0 then return state.due, {"fire"} end end,
})
aggregate("memo", {
  state = {size = "integer"},
  commands = {write = {}, close = {}},
  events = {written = {}, closed = {deletes = true}},
  decide = function(state, command) return {command[1] == "write" and "written" or "closed"} end,
  evolve = function(state) state.size = 1 end,
})
saga("nothing", {input = {}, run = function() end})
for i = 0, 5 do schedule("s" .. i, {rule = "every second", saga = "nothing", overlap = "allow"}) end
"""


def get(node, path):
    return eventually(f"{path} is served", lambda: (response := node.request("GET", path, user="dev")).ok and response.json)


def add_to_all(node, key):
    for number in TALLIES:
        eventually("the command is accepted", lambda: node.request("POST", f"/api/actors/tally/t{number}/add", {}, user="dev", key=key).ok)


def tallies(node):
    """The distinct pairs of count and fired."""
    return {(state["count"], state["fired"]) for state in (get(node, f"/api/actors/tally/t{number}") for number in TALLIES)}


def wait_for_runs(node, count=1):
    def started():
        return [get(node, f"/api/bv/schedules/s{number}")["counts"]["started"] for number in SCHEDULES]
    before = started()
    eventually("every schedule runs", lambda: all(new >= old + count for old, new in zip(before, started())), interval_s=0.2)


def wait_for_skew(node, is_skewed):
    eventually(f"bv_clock_skewed is {is_skewed:d}", lambda: metrics_of(node).get("bv_clock_skewed") == is_skewed, interval_s=0.1)


class clock_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))
        self.library = build_library(self.folder)
        (self.folder / "tally.lua").write_text(DOMAIN)
        self.settings = {**hosting(), "BV_LUA_FILES": self.folder / "tally.lua", "BV_CLUSTER_SHARDS": 6,
                         "BV_RETENTION_KEEP": "tally 90d", "BV_RETENTION_WAY_BACK": "1s"}

    def single(self, name="single"):
        node = Node(self.folder / name, dict(self.settings))
        self.addCleanup(node.close)
        return node, ShiftedClock(node, self.library)

    def start_cluster(self, **settings):
        self.cluster = Cluster(self.folder, shards=6, settings={**self.settings, **settings})
        self.addCleanup(self.cluster.close)
        self.clocks = {name: ShiftedClock(node, self.library) for name, node in self.cluster.nodes.items()}
        self.cluster.start()
        add_to_all(self.cluster.nodes["a"], "first")
        eventually("c leads a shard", lambda: "c" in self.cluster.leaders("a"))
        return self.cluster.nodes.values()

    def check_unharmed(self, node):
        wait_for_runs(node)
        add_to_all(node, "second")
        add_to_all(node, "first")
        self.assertEqual(tallies(node), {(2, 0)})
        for number in TALLIES:
            self.assertEqual(len(get(node, f"/api/actors/tally/t{number}/events")["items"]), 2)

    def check_member_is_skewed_until_corrected(self, shift_s):
        a, b, c = self.cluster.nodes.values()
        eventually("c reports its clock", lambda: readiness_of(c) == "clock_skewed")
        eventually("c leads nothing", lambda: set(self.cluster.leaders("a")) <= {"a", "b"})
        self.assertAlmostEqual(metrics_of(c)["bv_clock_offset_seconds"], shift_s, delta=5)
        c.expect_logged("clock_skewed")
        self.assertEqual(run_bv(c, "admin", "clock", "accept").returncode, 1)
        self.check_unharmed(a)
        self.clocks["c"].shift(0)
        eventually("c leads again", lambda: readiness_of(c) == "ready" and "c" in self.cluster.leaders("a"))
        self.check_unharmed(c)
        self.assertNotIn("clock_skewed", a.log + b.log)

    def restore(self, node, *point):
        return run_bv(node, "admin", "restore", "--from", self.folder / "backup", "--json", *point)

    def back_up_after_wrong_start(self, shift_s, backup_shift_s):
        """Returns a time at which every tally was 3."""
        node, clock = self.single()
        add_to_all(node.start(), "before")
        node.stop()
        clock.shift(shift_s)
        add_to_all(node.start(), "during")
        wait_for_runs(node)
        clock.shift(0)
        eventually("the schedules are reset", lambda: node.log.count("has been reset") == len(SCHEDULES))
        wait_for_runs(node)
        add_to_all(node, "after")
        until = datetime.now(timezone.utc).isoformat()
        wait_for_runs(node)
        add_to_all(node, "too-late")
        subprocess.run([binary(), "schedules", "reset", "s0"], env=node.environment(), check=True, capture_output=True, timeout=60)
        clock.shift(backup_shift_s)
        self.assertEqual(run_bv(node, "admin", "clock", "accept").returncode, 0)
        self.assertEqual(run_bv(node, "admin", "backup", "--to", self.folder / "backup").returncode, 0)
        node.stop()
        return until

    def test_a_member_whose_clock_jumps_ahead_does_no_harm(self):
        self.start_cluster()
        self.clocks["c"].shift(FAR_S)
        self.check_member_is_skewed_until_corrected(FAR_S)

    def test_schedules_and_restore_points_recover_from_a_time_that_was_used(self):
        del self.settings["BV_RETENTION_KEEP"]
        until = self.back_up_after_wrong_start(FAR_S, 0)
        restored, _ = self.single("restored")
        self.assertIn("a clock was ahead", self.restore(restored, "--until", until).stderr)
        self.assertEqual(tallies(restored.start()), {(3, 1)})

    @long_only
    def test_retention_and_erasure_continue_after_a_time_that_was_used(self):
        self.settings["BV_RETENTION_KEEP"] = "tally 2s"
        node, clock = self.single()
        clock.shift(FAR_S)
        wait_for_runs(node.start())
        node.stop()
        clock.shift(0)
        wait_for_runs(node.start())
        add_to_all(node, "first")
        eventually("events expire", lambda: "retention dropped" in node.log)
        for command in ("write", "close"):
            self.assertTrue(node.request("POST", f"/api/actors/memo/m/{command}", {}, user="dev").ok)
        eventually("the memo is erased", lambda: "have been erased" in node.log)

    @long_only
    def test_an_ambiguous_restore_point_is_rejected_with_both_cursors(self):
        until = self.back_up_after_wrong_start(300, 600)
        rejected = self.restore(self.single("rejected")[0], "--until", until)
        self.assertEqual(rejected.returncode, 2)
        for cursor, count in zip(re.findall(r"--through ([^\s;]+)", rejected.stderr), (3, 1), strict=True):
            restored, _ = self.single(f"restored-{count}")
            self.assertEqual(self.restore(restored, "--through", cursor).returncode, 0)
            self.assertEqual(tallies(restored.start()), {(count, 0)})

    @long_only
    def test_a_member_that_starts_with_a_wrong_clock_does_no_harm(self):
        _, _, c = self.start_cluster()
        for shift_s in (FAR_S, -120):
            c.kill()
            self.clocks["c"].shift(shift_s)
            c.spawn()
            self.check_member_is_skewed_until_corrected(shift_s)

    @long_only
    def test_two_members_that_disagree_wait_for_an_operator(self):
        a, _, c = self.start_cluster()
        self.cluster.close()
        self.clocks["c"].shift(FAR_S)
        a.spawn()
        c.spawn()
        eventually("both report the clock", lambda: readiness_of(a) == readiness_of(c) == "clock_skewed")
        self.assertEqual(run_bv(a, "admin", "clock", "accept").returncode, 0)
        eventually("a leads every shard", lambda: set(self.cluster.leaders("a")) == {"a"})
        self.check_unharmed(a)

    @long_only
    def test_a_pause_raises_no_alarm_and_a_step_of_all_clocks_is_accepted(self):
        a, b, c = self.start_cluster(BV_NODE_CLOCK_TOLERANCE_MS=2000)
        suspend(c.process.pid)
        try:
            wait_for_runs(a, 3)
        finally:
            os.kill(c.process.pid, signal.SIGCONT)
        self.check_unharmed(c)
        self.assertNotIn("clock_skewed", a.log + b.log + c.log)
        for clock in self.clocks.values():
            clock.shift(FAR_S)
        eventually("the timers fire", lambda: tallies(a) == {(2, 1)}, 60, 0.2)
        for node in (a, b, c):
            wait_for_skew(node, False)

    @long_only
    def test_a_single_node_ignores_a_jump_until_it_is_accepted(self):
        node, clock = self.single()
        add_to_all(node.start(), "first")
        for shift_s in (-FAR_S, 0, FAR_S):
            clock.shift(shift_s)
            self.check_unharmed(node)
            wait_for_skew(node, shift_s != 0)
        eventually("the jump is recorded", (node.folder / "data/clock-jump").exists)
        node.kill()
        self.check_unharmed(node.start())
        self.assertIn("clock_skewed", get(node, "/readyz")["warnings"])
        report = run_bv(node, "admin", "clock", "--json")
        self.assertEqual(report.returncode, 1)
        self.assertAlmostEqual(json.loads(report.stdout)["offset_ms"], FAR_S * 1000, delta=1000)
        self.assertEqual(run_bv(node, "admin", "clock", "accept").returncode, 0)
        eventually("the timers fire", lambda: tallies(node) == {(2, 1)}, 60, 0.2)


if __name__ == "__main__":
    unittest.main(verbosity=2)
