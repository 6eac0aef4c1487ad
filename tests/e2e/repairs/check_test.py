"""`bv sagas check` and `bv node --check` name the unfinished runs that new code would break."""
# covers: tools/cli/sagas/check_command.cpp, tools/cli/sagas/replay_check.cpp, tools/cli/sagas/unfinished_runs.cpp
import unittest
from typing import Any

from mock_service import Response
from workflow_case import workflow_case

CODE = """saga("order", {
  input = {id = "text"},
  run = function(run, input)
    run:call(http("provider", "POST", {"charges"}))
    run:wait("cooked")
    run:call(http("provider", "POST", {"jobs"}))
  end})

saga("refund", {
  input = {},
  run = function(run)
    run:call(http("provider", "POST", {"holds"}), {compensate = function(hold) return http("provider", "DELETE", {"holds", hold.json.id}) end})
    run:call(http("provider", "POST", {"labels"}), {compensate = http("provider", "DELETE", {"missing"})})
    reject("sold_out", "nothing is left")
  end})

saga("approval", {input = {}, deadline = days(1), steps = {{name = "approve", signal = "approved"}}})
"""
MOVED = CODE.replace('{"charges"}', '{"v2", "charges"}')


class check_test(workflow_case):
    def setUp(self) -> None:
        super().setUp()
        self.mock.respond = lambda request: Response(404 if request.path == "/missing" else 200, b'{"id": "h1"}')
        self.deploy(CODE)
        self.order = self.waiting(self.start("order", "1", id="1"))

    def check(self, code: str, *options: object, exit_code: int = 1) -> list[Any]:
        return self.lines("sagas", "check", "--config", self.write_project(code, name="new"), *options, code=exit_code)

    def test_a_changed_earlier_step_is_named_and_nothing_is_called_or_changed(self) -> None:
        finished = self.waiting(self.start("order", "2", id="2"))
        self.bv("sagas", "signal", finished, "cooked")
        self.rests(finished, "completed")
        before = (self.requests(), self.bv("events", "--type", "saga", "--json").stdout)
        config = self.write_project("-- moved\n" + MOVED, name="new")
        self.assertEqual(self.bv("sagas", "check", "--config", config, code=1).stdout,
                         "order-1 (version 1, running at 'wait for cooked') would break\n"
                         "  saga_diverged: step 1 was 'provider POST /charges' at node.lua:4,"
                         " but the function now requests 'provider POST /v2/charges' at new.lua:5\n"
                         "  remedy: keep version 1 as it was, and declare the change as a new version, or guard it with patched()\n"
                         "unfinished runs: 1 replayed, 1 would break\n")
        self.assertEqual((self.requests(), self.bv("events", "--type", "saga", "--json").stdout), before)

    def test_a_config_whose_files_would_come_from_the_working_directory_is_rejected(self) -> None:
        (self.folder / "next").mkdir()
        (self.folder / "next/node.toml").write_text((self.folder / "node.toml").read_text())
        (self.folder / "next/node.lua").write_text(MOVED)
        self.assertIn("not next/node.lua", self.bv("sagas", "check", "--config", "next/node.toml", code=2).stderr)
        self.assertIn("not next/node.lua", self.bv("node", "--check", "--config", "next/node.toml").stderr)

    def test_a_manifest_that_would_come_from_the_working_directory_is_rejected(self) -> None:
        (self.folder / "next").mkdir()
        (self.folder / "next/node.toml").write_text('[remote]\nmanifests = ["manifest.json unix:handler.sock"]\n')
        for folder in (self.folder, self.folder / "next"):
            (folder / "manifest.json").write_text("{}")
        self.assertIn("not next/manifest.json", self.bv("sagas", "check", "--config", "next/node.toml", code=2).stderr)

    def test_the_default_config_is_that_of_the_project_and_an_unknown_definition_fails(self) -> None:
        self.assertEqual(self.lines("sagas", "check"), [{"checked": 1, "wouldBreak": 0, "alreadyParked": 0}])
        self.assertEqual(self.lines("sagas", "check", "--definition", "refund")[0]["checked"], 0)
        self.assertIn("saga_definition_unknown", self.bv("sagas", "check", "--definition", "ordr", code=1).stderr)
        removed = self.check(CODE.partition("\n\n")[2], "--definition", "order")
        self.assertEqual((removed[0]["id"], removed[-1]["wouldBreak"]), ("order-1", 1))

    def test_both_remedies_and_a_change_of_a_later_step_pass(self) -> None:
        order = CODE.partition("\n\n")[0]
        versioned = CODE + order.replace("input = {", "version = 2, input = {").replace('{"charges"}', '{"v2", "charges"}')
        patched = CODE.replace('{"charges"}', 'run:patched("v2") and {"v2", "charges"} or {"charges"}')
        for code in (CODE, versioned, patched, CODE.replace('{"jobs"}', '{"v2", "jobs"}')):
            self.assertEqual(self.check(code, exit_code=0), [{"checked": 1, "wouldBreak": 0, "alreadyParked": 0}])

    def test_each_kind_of_break_is_found_on_a_node_and_in_a_data_directory(self) -> None:
        self.rests(self.start("refund", "1"), "parked")
        self.start("approval", "1")
        changes = [('run:wait("cooked")', 'run:wait("ready")', "order-1", "saga_diverged", "step 2 was 'wait for cooked' at node.lua:5"),
                   ('run:wait("cooked")', "do return end", "order-1", "saga_diverged", "the function now ends"),
                   ('run:wait("cooked")', "run:wait(input.id.x.y)", "order-1", "script_failed", "new.lua:5"),
                   ('input = {id = "text"}', 'version = 2, input = {id = "text"}', "order-1", "saga_definition_unknown", "version 1 of 'order'"),
                   ('input = {id = "text"}', 'input = {id = "boolean"}', "order-1", "saga_input_unreadable", "id"),
                   ('"POST", {"holds"}', '"PUT", {"holds"}', "refund-1", "saga_diverged", "step 1 was 'provider POST /holds'"),
                   ("hold.json.id", "hold.json.hold.id", "refund-1", "script_failed", "new.lua:12"),
                   ('name = "approve"', 'name = "review"', "approval-1", "saga_steps_changed", "step 1 was 'approve' and is now 'review'")]
        for old, new, run, code, text in changes:
            with self.subTest(new):
                found, totals = self.check(CODE.replace(old, new))
                self.assertEqual((found["id"], found["code"], totals["checked"], totals["wouldBreak"]), (run, code, 3, 1))
                self.assertIn(text, found["message"])
        stored_compensation = CODE.replace('"POST", {"labels"}', '"PUT", {"labels"}')
        self.assertEqual(self.check(stored_compensation, exit_code=0)[-1]["checked"], 3)
        self.assertEqual(self.check(MOVED, "--definition", "refund", exit_code=0)[-1]["checked"], 1)

        from_node = self.check(MOVED)
        self.node.kill()
        self.assertEqual(self.check(MOVED, "--data-dir", self.folder / "data"), from_node)
        self.assertIn("data_dir_missing", self.bv("sagas", "check", "--config", "new.toml", "--data-dir", "nowhere", code=2).stderr)

    def test_the_config_check_warns_and_a_run_that_is_parked_already_does_not_block(self) -> None:
        self.assertEqual(self.bv("node", "--check", "--config", self.node.config).stderr, "")
        self.assertIn("warning: the run order-1 would break: step 1 was 'provider POST /charges'",
                      self.bv("node", "--check", "--config", self.write_project(MOVED, name="new")).stderr)
        self.assertIn("new.lua:1", self.bv("sagas", "check", "--config", self.write_project("saga(", name="new"), code=2).stderr)

        self.deploy(MOVED)
        self.bv("sagas", "signal", self.order, "cooked")
        self.rests(self.order, "parked")
        later = self.waiting(self.start("order", "2", id="2"))
        self.assertEqual(self.check(MOVED, exit_code=0)[-1], {"checked": 2, "wouldBreak": 0, "alreadyParked": 1})
        self.assertEqual([found["id"] for found in self.check(CODE)[:-1]], [later])


if __name__ == "__main__":
    unittest.main(verbosity=2)
