"""Finished runs expire on a real node, also across kills, a rebuild of derived/ and a restore. Others stay."""
import os
import random
import shutil
import subprocess
import unittest
from pathlib import Path

from bv_node import Node, binary, eventually, hosting, pause, temporary_folder

KILLS = int(os.environ.get("BV_E2E_KILLS", "10"))
RUNS_PER_KILL = 10
DOMAIN = """
aggregate("tally", {
  state = {count = "integer"}, commands = {add = {}}, events = {added = {}},
  decide = function() return {"added"} end,
  evolve = function(state) state.count = state.count + 1 end})

saga("part", {input = {}, run = function(run) run:call(to("tally", "t", {"add"})) end})
saga("job", {input = {}, run = function(run) run:call(to_saga("part", run.id, {})) end})
saga("waiter", {input = {}, run = function(run)
  run:call(to_saga("part", run.id, {}))
  run:wait("go")
end})
saga("faulty", {input = {}, run = function() error("a bug") end})
"""
SHORT = {"BV_RETENTION_KEEP": "saga 1s", "BV_RETENTION_WAY_BACK": "1s", "BV_RUNTIME_REMEMBER_FOR_S": "1",
         "BV_CLUSTER_SHARDS": "2"}
UNFINISHED = {"waiter-w": "running", "part-waiter-w": "completed", "faulty-f": "parked"}


class run_expiry_test(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        (self.folder / "jobs.lua").write_text(DOMAIN)

    def node(self, name, **settings):
        node = Node(self.folder / name, {**hosting(), "BV_LUA_FILES": self.folder / "jobs.lua", **SHORT, **settings})
        self.addCleanup(node.close)
        return node

    def start_run(self, node, saga, business_id):
        answer = node.request("POST", f"/api/bv/sagas/{saga}-{business_id}/start", {"definition": saga}, "boss")
        self.assertTrue(answer.ok, answer.body)

    def listed(self, node):
        return {row["id"]: row["status"] for row in node.request("GET", "/api/sagas?limit=100").json["items"]}

    def restored_without_finished_runs(self, node):
        """Without retention, the restored node lists every run whose start is in the backup."""
        name = f"restored-{len(list(self.folder.iterdir()))}"
        backup, restored = self.folder / f"{name}.backup", self.node(name, BV_RETENTION_KEEP="")
        self.admin("--data-dir", node.folder / "data", "backup", "--to", backup)
        self.admin("restore", "--from", backup, "--data-dir", restored.folder / "data")
        if self.listed(restored.start()) == UNFINISHED:
            return restored
        restored.stop()
        return None

    def check_only_unfinished_runs(self, node, count):
        eventually("only unfinished runs are listed", lambda: self.listed(node) == UNFINISHED)
        self.assertEqual(node.request("GET", "/api/sagas/job-0.0").status, 404)
        self.assertEqual(node.request("GET", "/api/sagas/waiter-w").json["status"], "running")
        self.assertEqual(node.request("GET", "/api/actors/tally/t").json["count"], count)

    def test_expired_runs_leave_the_list_after_their_rule_is_removed(self):
        node = self.node("one", BV_RETENTION_WAY_BACK="1h").start()
        self.start_run(node, "job", "a")
        eventually("the run expires", lambda: node.request("GET", "/api/sagas/job-a").status == 404)
        node.stop()
        shutil.rmtree(node.folder / "data" / "derived")
        node.settings |= {"BV_RETENTION_KEEP": "", "BV_RETENTION_WAY_BACK": "1s"}
        node.start()
        eventually("it is not listed", lambda: "job-a" not in self.listed(node))

    def test_finished_runs_leave_nothing_and_none_runs_twice(self):
        node = self.node("one").start()
        self.start_run(node, "waiter", "w")
        self.start_run(node, "faulty", "f")
        delays = random.Random(80)
        for kill in range(KILLS):
            for number in range(RUNS_PER_KILL):
                self.start_run(node, "job", f"{kill}.{number}")
            pause(delays.uniform(0, 1.5))  # the moment of the kill
            node.kill()
            node.start()
        count = 1 + KILLS * RUNS_PER_KILL
        self.check_only_unfinished_runs(node, count)
        restored = eventually("the records are dropped", lambda: self.restored_without_finished_runs(node), interval_s=1)
        self.check_only_unfinished_runs(restored, count)

        node.stop()
        shutil.rmtree(node.folder / "data" / "derived")
        self.check_only_unfinished_runs(node.start(), count)
        self.assertTrue(node.request("POST", "/api/sagas/waiter-w/signals/go", {}, "boss").ok)
        eventually("the parent and its child expire", lambda: self.listed(node) == {"faulty-f": "parked"})
        self.assertNotIn("erased from the data directory", node.log)

    def admin(self, *arguments):
        done = subprocess.run([binary(), "admin", *map(str, arguments)], capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_runs_must_outlast_idempotency_keys(self):
        node = self.node("one", BV_RUNTIME_REMEMBER_FOR_S="2")
        node.spawn()
        self.assertNotEqual(node.process.wait(60), 0)
        node.expect_logged("retention_impossible")
        node.process = None


if __name__ == "__main__":
    unittest.main()
