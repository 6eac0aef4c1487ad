"""Schedules on a real node: declared in Lua, managed with `bv schedules` and over HTTP, and killed while they fire."""
import json
import subprocess
import unittest
from datetime import datetime
from pathlib import Path
from typing import Any

from bv_node import Node, binary, eventually, hosting, temporary_folder

DOMAIN = """
aggregate("diary", {
  state = {notes = {list = "text"}},
  commands = {note = {text = "text"}},
  events = {noted = {text = "text"}},
  decide = function(state, command) return {"noted", text = command.text} end,
  evolve = function(state, event) table.insert(state.notes, event.text) end,
})
saga("note", {
  input = {diary = "text", period = "text"},
  run = function(run, input) run:call(to("diary", input.diary, {"note", text = input.period})) end,
})
saga("wait", {input = {}, run = function(run) run:wait({"go"}, hours(1)) end})
"""
DECLARATION = """
schedule("tick", {rule = "every second", saga = "note", input = {diary = "d"}, time_field = "period", overlap = "queue", missed = "all"})
"""


class schedules_test(unittest.TestCase):
    def setUp(self) -> None:
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.code = Path(folder.name) / "diary.lua"
        self.code.write_text(DOMAIN + DECLARATION)
        self.node = Node(Path(folder.name), {"BV_LUA_FILES": self.code, **hosting()})
        self.addCleanup(self.node.close)

    def bv(self, *arguments: str, code: int = 0) -> str:
        done = subprocess.run([binary(), *arguments], capture_output=True, text=True, timeout=60, env=self.node.environment())
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout if code == 0 else done.stderr

    def get(self, path: str) -> Any:
        return self.node.request("GET", path, user="dev").json

    def test_a_declared_schedule_runs_each_time_once_across_kills(self) -> None:
        self.node.start()
        for runs in (1, 2, 3):
            eventually(f"{runs} runs have started", lambda: self.get("/api/bv/schedules/tick")["counts"]["started"] >= runs)
            self.node.kill()
            self.node.start()
        self.bv("schedules", "pause", "tick", "--reason", "stocktaking")
        self.node.kill()
        self.node.start()
        eventually("no run is starting", lambda: "starting" not in self.get("/api/bv/schedules/tick"))
        schedule = json.loads(self.bv("schedules", "show", "tick", "--json"))
        self.assertEqual((schedule["pauseReason"], schedule["upcoming"]), ("stocktaking", []))
        eventually("all runs have written", lambda: len(self.get("/api/actors/diary/d")["notes"]) == schedule["counts"]["started"])
        seconds = [int(datetime.fromisoformat(note).timestamp()) for note in self.get("/api/actors/diary/d")["notes"]]
        self.assertEqual(seconds, list(range(seconds[0], seconds[-1] + 1)))
        self.assertIn("schedule_declared", self.bv("schedules", "delete", "tick", code=1))

        self.node.stop()
        self.code.write_text(DOMAIN)
        self.node.start()
        self.assertEqual(self.get("/api/bv/schedules")["items"], [])

    def test_an_operator_manages_a_schedule(self) -> None:
        self.node.start()
        create = ("schedules", "set", "monthly", "--saga", "wait", "--zone", "Europe/Berlin", "--rule")
        self.assertIn("hour field", self.bv(*create, "0 25 1 * *", code=2))
        self.bv(*create, "every month on day 31 at 09:00")
        self.assertRegex(self.bv("schedules", "list", "--prefix", "mon"), r"monthly .* Europe/Berlin .*T09:00:00\+0[12]:00")
        for _ in range(2):
            self.assertEqual(self.bv("schedules", "trigger", "monthly", "--at", "2026-01-31T09:00:00+01:00", "--idempotency-key", "k"),
                             "started wait-monthly-20260131T080000Z-manual1\n")
        self.assertIn("manual1 had not ended", self.bv("schedules", "trigger", "monthly", code=1))
        self.assertIn("1 started, 1 skipped", self.bv("schedules", "show", "monthly"))
        self.assertIn(b'bv_schedule_times_total{outcome="skipped"} 1', self.node.request("GET", "/metrics").body)
        self.assertEqual(self.node.request("POST", "/api/bv/schedules/monthly/pause", {}, user="ada").status, 403)
        self.assertEqual(self.node.request("DELETE", "/api/bv/schedules/monthly", user="dev").status, 200)
        for command in ("show", "resume", "delete"):
            self.assertIn("schedule_unknown", self.bv("schedules", command, "monthly", code=1))

    def test_rules_are_checked_and_previewed_without_a_node(self) -> None:
        preview = ("schedules", "preview", "30 2 * * *", "--after", "2027-03-27T12:00:00Z", "--count", "1", "--zone")
        self.assertEqual(json.loads(self.bv(*preview, "Europe/Berlin", "--json")),
                         {"at": "2027-03-28T01:00:00Z", "local": "2027-03-28T03:00:00+02:00"})
        self.assertIn("schedule_zone_unknown", self.bv(*preview, "Berlin", code=2))
        self.assertIn("such as Europe/London", self.bv(*preview, "BST", code=2))
        self.code.write_text(DOMAIN + DECLARATION.replace('"note"', '"nose"'))
        self.assertIn("there is no saga 'nose'", self.bv("node", "--check", code=2))


if __name__ == "__main__":
    unittest.main(verbosity=2)
