"""`bv test`: given/when/then tests in Lua pass if they are right, and say what differs if they are wrong."""
import re
import subprocess
import unittest
from pathlib import Path

from bv_node import binary, temporary_folder

DOMAIN = """local fees = require("fees")
aggregate("loan", {
  state = {member = "text", due = "instant", open = "boolean"},
  commands = {lend = {days = {"integer", min = 1, max = 30}}, close = {internal = true}, expire = {timer = true}, crash = {}},
  events = {lent = {member = "text", due = "instant", fee = "money"}, was_closed = {by = "text"}},
  decide = function(state, command, context)
    log("deciding", command[1])
    if command[1] == "crash" then return state.open.field end
    if command[1] ~= "lend" then return state.open and {"was_closed", by = context.principal} or nil end
    if state.open then reject("on_loan", "the book is on loan") end
    return {"lent", member = context.principal, due = context.now + days(command.days), fee = fees.of(command.days)}
  end,
  evolve = function(state, event)
    state.open = event[1] == "lent"
    if state.open then state.member, state.due = event.member, event.due end
  end,
  wake_up = function(state) if state.open then return state.due, {"expire"} end end,
})
view("loans", {
  row = {book = "text", by = "text"},
  on = {["loan.lent"] = function(event, rows, meta) rows:put({event.member, meta.at}, {book = meta.id, by = meta.principal}) end},
  queries = {my_loans = {ask = function(_, rows, caller) return rows:page(caller.principal) end},
             first_loan = {answer = {book = "text"}, ask = function(_, rows) return nil end}},
})
saga("borrow", {input = {book = "text"}, run = function(run, input)
  local lent = run:call(to("loan", input.book, {"lend", days = 7}), {compensate = to("loan", input.book, {"close"})})
  local mail = run:call(http("mail", "POST", {"send"}, {json = {to = run.owner}, query = {urgent = true}}))
  local signal, report = run:wait("returned", days(7))
  if not signal then reject("overdue") end
  local page, state = run:call(query("my_loans")), run:call(state_of("loan", input.book))
  local child = run:call(to_saga("borrow", "next", {book = report.next.book}))
  return {fee = lent.events[1].fee, mail = mail.json.id, loans = #page.items, open = state.open, child = child.n, at = run:now()}
end})
saga("renew", {run = function(run)
  run:call(http("bank", "POST", "/charges"), {compensate = function(charge) return http("bank", "DELETE", {"charges", charge.json.id}) end})
  run:set_attributes({branch = "north"})
  while true do
    local _, request = run:wait("renew")
    if request.days <= 30 then run:publish({days = request.days}) run:respond({granted = true}) break end
    run:reject_signal("too_long")
  end
  return run:race({to_saga("renew", "child", {}, {restarts = 2})}, {timeout = hours(1)})
end})
"""
FEES = 'return {of = function(count) if count == 13 then reject("unlucky") end return eur(1) * count end}'
PRELUDE = """local lent = {"lent", member = "ada", due = at "2030-02-01T00:00:00Z", fee = eur(7)}
local function waiting() return workflow("borrow", "b1", {book = "dune"}):accept(lent):respond({json = {id = "m1"}}) end
local function charged() return workflow("renew", "r1"):respond({json = {id = "c1"}}) end
"""
PASSING = PRELUDE + """
test("a command has its caller and its time", function()
  entity("loan", "dune"):when({"lend", days = 2}, {principal = "ada", now = at "2031-05-01T00:00:00Z"})
    :then_events({"lent", member = "ada", due = at "2031-05-03T00:00:00Z", fee = eur(2)}):then_state({open = true})
    :when({"lend", days = 1}):then_rejected("on_loan")
end)
test("internal commands and timers have no caller", function()
  entity("loan"):given(lent):when({"close"}):then_events({"was_closed", by = ""}):when({"close"}):then_events()
  expect(entity("loan"):given(lent):time_out():then_events({"was_closed"}).state.open, false)
end)
test("limits reject a command", function() entity("loan"):when({"lend", days = 31}):then_rejected("above_max") end)
test("a read model", function()
  local loans = read_model("loans"):given("loan", "b", lent, {now = at "2030-01-02T00:00:00Z", principal = "desk"})
    :given("loan", "a", lent, {now = at "2030-01-03T00:00:00Z"})
    :when("my_loans", {limit = 1}, {principal = "ada"}):then_response({items = {{book = "b", by = "desk"}}})
  loans:when("my_loans", {cursor = loans.response.next_cursor}, {principal = "ada"})
    :then_response({items = {{book = "a"}}, next_cursor = json.null})
    :when("my_loans"):then_response({items = {}}):when("first_loan"):then_rejected("not_found")
end)
test("a workflow completes", function()
  workflow("borrow", "b1", {book = "dune"}, {owner = "ada"})
    :expect(to("loan", "dune", {"lend", days = 7})):accept(lent)
    :expect(http("mail", "POST", {"send"}, {json = {to = "ada"}, query = {urgent = true}})):respond({json = {id = "m1"}})
    :then_running():signal("returned", {next = {book = "emma"}}, days(2))
    :expect(query("my_loans")):respond({items = {{book = "dune"}}})
    :expect(state_of("loan", "dune")):respond({open = true})
    :expect(to_saga("borrow", "next", {book = "emma"})):respond({n = 3})
    :then_completed({fee = eur(7), mail = "m1", loans = 1, open = true, child = 3, at = at "2030-01-03T00:00:00Z"})
end)
test("a workflow compensates", function()
  waiting():time_out():then_compensated("overdue"):then_compensations(to("loan", "dune", {"close"}))
  workflow("borrow", "b1", {book = "dune"}):fail("on_loan"):then_compensated("on_loan"):then_compensations()
  workflow("borrow", "b1", {book = "dune"}):accept(lent):respond({status = 404}):then_compensated("http_404")
  waiting():signal("returned", {}):respond({}):respond():then_parked("script_failed")
end)
test("a workflow responds, publishes and races", function()
  charged():then_compensations(http("bank", "DELETE", "/charges/c1")):then_attributes({branch = "north"})
    :signal("renew", {days = 31}):then_rejected("too_long")
    :signal("renew", {days = 9}):then_response({granted = true}):then_published({days = 9})
    :expect(to_saga("renew", "child", {}, {restarts = 2})):time_out():then_completed({timed_out = true})
end)
test("a module", function()
  expect(require("fees").of(3), eur(3))
  expect_error("unlucky", function() require("fees").of(13) end)
end)
"""
# Each body fails in its last line.
FAILING = {
    'entity("loan")\n:when({"lend", days = 2})\n:then_events({"lent", fee = eur(3)})':
        "events[1].fee differs\n    expected: 3.00 EUR\n    actual:   2.00 EUR\n  | library.lua:7: deciding lend entity=default/loan/test",
    'entity("loan"):when({"close"}):then_events({"was_closed"})': 'the list of events differs\n    expected: {{"was_closed"}}\n    actual:   {}',
    'entity("loan"):given(lent):when({"close"}):then_events()': "the list of events differs",
    'entity("loan"):given(lent):then_state({member = "bob"})': 'state.member differs\n    expected: "bob"\n    actual:   "ada"',
    'entity("loan"):then_state({membr = json.null})': "did you mean 'member'?",
    'entity("loan"):when({"close"}):then_rejected("on_loan")': "expected: the rejection on_loan",
    'entity("loan"):given(lent):when({"lend", days = 1}):then_rejected("other")': "actual:   on_loan: the book is on loan",
    'entity("loan"):given(lent)\n:when({"lend", days = 1})': "the command was rejected with on_loan",
    'entity("loan"):when({"lend"})': "days)\n",
    'entity("loan"):when({"crash"})': "library.lua:8: attempt to index a boolean value",
    'entity("loan"):when({"lend", dais = 1})': "dais",
    'entity("loan"):when({"close"}, {user = "ada"})': "the options are now, principal, roles, not `user`",
    'entity("loan"):given({"lend"})': "there is no loan event 'lend'; did you mean 'lent'?",
    'entity("loan"):then_events()': "call `when` first",
    'entity("loan"):time_out()': "the entity has no timer",
    'entity("loan"):then_event()': "an entity has no `then_event`",
    'entity("loann")': "did you mean 'loan'?",
    'read_model("loans"):when("my_loans"):then_response({items = {{book = "a"}}})': "response.items differs",
    'read_model("loans"):when("my_loan")': "did you mean 'my_loans'?",
    'workflow("borrow", "b", {book = "dune"}):expect(to("loan", "dune", {"lend", days = 8}))': '{"lend":{"days":7}}',
    'workflow("borrow", "b", {book = "dune"}):then_completed()': "actual:   running; its next call is",
    'workflow("borrow", "b", {bok = "dune"})': "bok",
    'waiting():accept()': "the workflow makes no call",
    'waiting():signal("lost")': "does not wait for the signal 'lost'",
    'waiting():then_compensations()': "the list of compensations differs\n    expected: none",
    'waiting():signal("returned", {}):respond({})\n:respond()': "the run is parked with script_failed: library.lua:31:",
    'charged():then_attributes({branch = "south"})': "attributes.branch differs",
    'charged():then_published({days = 1})': "actual:   nil",
    'charged():signal("renew", {days = 31}):then_response({})': "the signal was rejected with too_long",
    'charged():signal("renew", {days = 1}):then_rejected("too_long")': "actual:   none: {granted = true}",
    'charged():signal("renew", {days = 1}):expect(to_saga("renew", "child"))': "restarts=2",
    'print("a\\27b") expect(1, 2)': "expected 2, got 1\n  | a\\u001bb",
    'while true do end': "script_limit",
}


class lua_tests_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        (self.folder / "tests/more").mkdir(parents=True)
        (self.folder / "library.lua").write_text(DOMAIN)
        (self.folder / "fees.lua").write_text(FEES)
        (self.folder / "node.toml").write_text('[node]\napps = []\n[lua]\nfiles = ["library.lua"]\n')
        (self.folder / "tests/more/loan_test.lua").write_text(PASSING)
        (self.folder / "tests/helper.lua").write_text("error('not a test file')")

    def bv_test(self, *arguments: str, code: int = 0) -> str:
        done = subprocess.run([binary(), "test", *arguments], cwd=self.folder, capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_right_tests_pass_and_store_nothing(self) -> None:
        before = sorted(self.folder.rglob("*"))
        self.assertEqual(self.bv_test(), "8 passed, 0 failed\n")
        self.assertEqual(sorted(self.folder.rglob("*")), before)
        (self.folder / "node.toml").unlink()
        self.assertEqual(self.bv_test("tests/more/loan_test.lua", "--lua", "library.lua", "--filter", "a module", "--verbose"),
                         "ok   tests/more/loan_test.lua: a module\n1 passed, 0 failed\n")

    def test_a_failure_shows_its_line_and_the_difference(self) -> None:
        text, lines = PRELUDE, []
        for number, body in enumerate(FAILING):
            text += f'test("case {number}", function() {body} end)\n'
            lines.append(text.count("\n"))
        (self.folder / "tests/wrong_test.lua").write_text(text)
        printed = self.bv_test(code=1)
        self.assertTrue(printed.endswith(f"\n8 passed, {len(FAILING)} failed\n"), printed)
        for report, line, (body, message) in zip(re.split(r"^FAIL ", printed, flags=re.M)[1:], lines, FAILING.items(), strict=True):
            with self.subTest(body):
                self.assertRegex(report, rf"^tests/wrong_test.lua: case \d+\n  tests/wrong_test.lua:{line}: ")
                self.assertIn(message, report)

    def test_exit_codes(self) -> None:
        self.assertIn("no_tests", self.bv_test("--filter", "nothing has this name", code=2))
        self.assertIn("missing", self.bv_test("missing", code=2))
        self.assertIn("--config FILE or --lua FILE", self.bv_test("--config", "missing.toml", code=2))
        (self.folder / "tests/broken_test.lua").write_text("\nx = = 1")
        self.assertRegex(self.bv_test(code=1), r"(?s)tests/broken_test.lua:2:.*8 passed, 1 failed")
        (self.folder / "fees.lua").write_text("\n\nx = = 1")
        self.assertIn("fees.lua:3:", self.bv_test(code=1))


if __name__ == "__main__":
    unittest.main(verbosity=2)
