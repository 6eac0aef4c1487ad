"""`require` and `log` in Lua definitions: in a node, in --check, in the simulator and in the REPL."""
import json
import subprocess
import unittest
from pathlib import Path
from typing import Any

from bv_node import Node, binary, eventually, hosting, temporary_folder

# The files use the same names for different locals, and the main file's `seconds` must not hide the modules' global.
FILES = {
    "app/main.lua": """local M, seconds = require("lib.score"), 7
local texts = require "lib.texts"
require("lib.rounds")
aggregate("game", {
  state = {points = "integer"}, commands = {play = {note = "text", times = "integer"}}, events = {played = {points = "integer"}},
  decide = function(state, command)
    for _ = 1, command.times do log("note", command.note, {seconds = seconds}, eur(2)) end
    return {"played", points = M.points(texts:checked(command.note)) + seconds}
  end,
  evolve = function(state, event) log("evolving") state.points = M.add(state.points, event.points) end,
})
view("scores", {
  row = {points = "integer"},
  on = {["game.played"] = function(event, rows, meta) log("scoring") rows:put(meta.id, {points = M.add(0, event.points)}) end},
  queries = {scores = {ask = function(_, rows) log("listing") return rows:page({}) end}},
})
""",
    "app/lib/score.lua": """local texts = require("lib.texts")
local M, factor = {}, 1
local function scale(factor) return function(n) return n * factor end end
local once, twice = scale(1), scale(2)
function M.add(total, points) return total + points * factor end
function M.points(text)
  local fields = {M = M, factor = factor, [ [[M]] ] = M}  -- M
  return twice(texts.size(text)) + once(fields.M.add(0, seconds(60) // seconds(60))) + texts.checks
end
return M
""",
    "app/lib/texts.lua": """local M = {checks = 0}
function M.size(text) return #text end
function M:checked(text)
  if text == "bug" then return M.missing.field end
  self.checks = self.checks + 1
  return text
end
return M
""",
    "app/lib/rounds.lua": """local texts = require("lib.texts")
saga("round", {run = function(run)
  log("first", texts.size("abc"))
  run:wait("one")
  log("second")
  run:wait("two")
  log("third")
end})
""",
    "node.toml": '[node]\napps = []\n[lua]\nfiles = ["app/main.lua"]\n',
}


class lua_modules_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        (self.folder / "app/lib").mkdir(parents=True)
        for name, text in FILES.items():
            (self.folder / name).write_text(text)

    def bv(self, *arguments: str, script: str = "", code: int = 0) -> str:
        done = subprocess.run([binary(), *arguments], cwd=self.folder, input=script, capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, code, done.stdout[-3000:] + done.stderr)
        return done.stdout + done.stderr

    def start_node(self) -> Node:
        node = Node(self.folder, hosting(), config=self.folder / "node.toml")
        self.addCleanup(node.close)
        node.start()
        return node

    def play(self, node: Node, note: str, times: int = 0) -> Any:
        return node.request("POST", "/api/actors/game/g1/play", {"note": note, "times": times})

    def logged(self, node: Node, text: str) -> list[Any]:
        return [json.loads(line) for line in node.log.splitlines(keepends=True) if line.endswith("\n") and text in line]

    def test_a_change_in_a_module_recomputes_states_and_rows(self) -> None:
        node = self.start_node()
        self.assertTrue(self.play(node, "abc").ok)
        self.assertEqual(node.request("GET", "/api/views/scores/scores").json["items"], [{"points": 15}])
        self.assertEqual(self.play(node, "bug").status, 500)
        eventually("the error is logged", lambda: self.logged(node, "lib/texts.lua:4: attempt to index a nil value (field 'missing')"))
        node.stop()
        (self.folder / "app/lib/score.lua").write_text("\n\n" + FILES["app/lib/score.lua"])
        node.start()
        self.assertEqual(node.request("GET", "/api/views/scores/scores").json["items"], [{"points": 15}])
        node.stop()
        self.assertEqual(self.logged(node, "scoring"), [])
        (self.folder / "app/lib/score.lua").write_text(FILES["app/lib/score.lua"].replace("{}, 1", "{}, 10"))
        node.start()
        node.wait_for_field("/api/views/scores/scores", "items", [{"points": 150}])
        self.assertEqual(node.request("GET", "/api/actors/game/g1").json["points"], 150)
        node.stop()
        self.assertEqual(self.logged(node, "evolving"), [])

    def test_check_names_what_is_wrong_with_a_module(self) -> None:
        (self.folder / "secret.lua").write_text("return 1")
        (self.folder / "app/link.lua").symlink_to("../secret.lua")
        (self.folder / "app/back.lua").write_text("\nrequire 'lib.texts'")
        for depth in range(40):
            (self.folder / f"app/deep{depth}.lua").write_text(f"require 'deep{depth + 1}'")
        for text, problem in (("require '../secret'", "app/lib/texts.lua:1: write require("),
                              ("require '/etc/passwd'", "module_name_invalid"),
                              ("require 'link'", "module_outside"),
                              ("require 'lib.none'", "app/lib/texts.lua:1: the module 'lib.none' needs the file app/lib/none.lua"),
                              ("require 'back'", "app/back.lua:2: modules require each other (lib.texts -> back -> lib.texts)"),
                              ("require 'deep0'", "nested at most 32 deep"),
                              ("\nx = = 1", "app/lib/texts.lua:2:"),
                              ("while true do end", "script_limit"),
                              ("\nview('v', {})\nreturn {}", "app/lib/texts.lua:2: view v")):
            with self.subTest(text):
                (self.folder / "app/lib/texts.lua").write_text(text)
                self.assertIn(problem, self.bv("node", "--config", "node.toml", "--check", code=2))

    def test_modules_work_in_the_repl_and_the_simulator(self) -> None:
        script = 'game("g"):play{note = "abc", times = 1} print(game("g").state.points)'
        (self.folder / "quiet.toml").write_text('name = "quiet"\n')
        for place in (["--embedded"], ["--sim", "quiet.toml"]):
            printed = self.bv("repl", *place, "--lua", "app/main.lua", "-", script=script)
            self.assertRegex(printed, r"^15\n")
            self.assertIn('main.lua:7: note abc {"seconds":7} 2.00 EUR entity=default/game/g\n', printed)
        (self.folder / "app/script.lua").write_text(FILES["app/main.lua"] + script)
        self.assertRegex(self.bv("repl", "--embedded", "--data-dir", "kept", "app/script.lua"), r"^15\n")
        self.assertIn("lib/rounds.lua:3: first 3", self.bv("repl", "--embedded", "--data-dir", "kept", "-", script="""
            await(start_saga("round", "r1"), function(run) return #run.steps > 0 end)"""))
        (self.folder / "crowd.toml").write_text('name = "crowd"\nseeds = "1..1"\n[[crowd]]\ntype = "game"\n')
        (self.folder / "app/main.lua").write_text(FILES["app/main.lua"].replace("command.times do", "1 do"))
        self.bv("sim", "run", "crowd.toml", "--lua", "app/main.lua", "--jobs", "1")

    def test_log_has_the_line_and_the_entity_and_is_limited(self) -> None:
        node = self.start_node()
        self.assertTrue(self.play(node, 'a\n"b" %s {}\x1b', 1).ok)
        node.request("GET", "/api/views/scores/scores")
        eventually("the query has logged", lambda: node.log_line("main.lua:15: listing"))
        self.assertEqual([(line["level"], line["message"], line.get("entity")) for line in self.logged(node, "main.lua:")], [
            ("info", 'main.lua:7: note a\n"b" %s {}\x1b {"seconds":7} 2.00 EUR', "default/game/g1"),
            ("info", "main.lua:10: evolving", "default/game/g1"),
            ("info", "main.lua:14: scoring", "default/game/g1"),
            ("info", "main.lua:15: listing", None)])
        self.assertTrue(self.play(node, "flood", 3000).ok)
        node.stop()
        self.assertLessEqual(len(self.logged(node, "flood")), 300)
        self.assertEqual(self.logged(node, "lines of this second are dropped")[0]["level"], "warning")

    def test_a_workflow_does_not_log_its_replayed_steps(self) -> None:
        def run(script: str, condition: str) -> list[Any]:
            node.start()
            self.bv("repl", "--connect", "data/rpc.sock", "-", script=f'{script} await(saga("round-r1"), function(run) return {condition} end, 60)')
            node.stop()
            return [(line["message"], line["entity"]) for line in self.logged(node, "lib/rounds.lua")]

        node = Node(self.folder, hosting(), config=self.folder / "node.toml")
        self.addCleanup(node.close)
        entity = "default/saga/round-r1"
        self.assertEqual(run('start_saga("round", "r1") signal_saga("round", "r1", "one")', "#run.steps == 2"),
                         [("lib/rounds.lua:3: first 3", entity), ("lib/rounds.lua:5: second", entity)])
        self.assertEqual(run('signal_saga("round", "r1", "two")', 'run.status == "completed"'), [("lib/rounds.lua:7: third", entity)])


if __name__ == "__main__":
    unittest.main(verbosity=2)
