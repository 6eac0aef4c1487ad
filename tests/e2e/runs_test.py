"""Owners, participants, guests and strangers use runs through /api/bv/runs, and operators list and repair them in the REPL."""
# covers: protocols/edge/sagas/run_access.cpp, protocols/edge/sagas/run_summary.cpp, protocols/rest/run_endpoints.cpp
# covers: protocols/rest/run_stream.cpp, base/schema/openapi/openapi_runs.cpp
import json
import subprocess
import unittest
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from typing import Any

from bv_node import Answer, Node, binary, eventually, hosting, temporary_folder
from checked import Browser, Checked, bearer, code_of

RUNS = "/api/bv/runs"
WAIT = {"Prefer": "wait=20"}
SECRET = "door-code-4711"
POLICY = 'forbid (principal == User::"banned", action in [Action::"saga.read", Action::"saga.receive"], resource);\n'
DOMAIN = """
aggregate("desk", {
  state = {open = "boolean"}, commands = {book = {}, open = {}, pass = {}, note = {}}, events = {booked = {}, opened = {}},
  decide = function(state, command)
    if command[1] == "pass" and not state.open then reject("desk_closed", "internal: shelf 9") end
    if command[1] == "book" or command[1] == "open" then return {command[1] .. "ed"} end
  end,
  evolve = function(state, event) state.open = state.open or event[1] == "opened" end})

saga("delivery", {
  input = {city = "text", courier = "text", code = {"text", secret = true}},
  starts = {["desk.booked"] = function(_, meta) return meta.id, {city = "Rome"} end},
  users_can_start = true, owner_can_read = true, owner_signals = {"tip", "finish", "refuse", "fail", "ignored", "unread"},
  run = function(run, input)
    local total = 0
    run:set_attributes({city = input.city, risk = "high"})
    if input.courier ~= "" then run:admit(input.courier, {"accept"}) end
    while true do
      run:publish({total = total})
      local name, payload = run:wait({"tip", "accept", "finish", "refuse", "fail", "ignored"})
      if name == "finish" then return {total = total} end
      if name == "refuse" then reject("too_far", "we do not deliver there") end
      if name == "fail" then run:call(to("desk", "closed", {"pass"})) end
      if name == "accept" then run:respond({accepted = true}) end
      if name == "tip" and payload.amount < 0 then run:reject_signal("tip_negative", "a tip must not be negative") end
      if name == "tip" and payload.amount >= 0 then
        total = total + payload.amount
        run:respond({total = total})
      end
    end
  end})

saga("quote", {input = {km = "integer"}, users_can_start = true, owner_can_read = true, run = function(_, input) return {price = 2 * input.km} end})
saga("private", {input = {}, users_can_start = true, run = function(run) run:wait("never") end})

saga("leg", {input = {}, run = function(run) run:call(to("desk", "closed", {"pass"})) end})
saga("tour", {input = {}, run = function(run)
  run:call(to_saga("leg", run.id, {}, {restarts = 1, on_failure = "continue"}))
  run:call(to_saga("private", run.id, {}, {detached = true}))
end})

saga("unreturnable", {input = {}, run = function(run)
  run:call(to("desk", "closed", {"note"}), {compensate = to("desk", "closed", {"pass"})})
  reject("changed_mind", "undo it")
end})
saga("stuck", {input = {desk = "text"}, run = function(run, input)
  run:point_of_no_return()
  run:call(to("desk", input.desk, {"pass"}))
end})
saga("faulty", {input = {}, run = function() error("a bug") end})
"""

SCRIPT = """
local function reaches(run, status) await(run, function(state) return state.status == status end, 30) end

as("ada", function()
  start_saga("delivery", "r1", {city = "Bern"})
  expect(request_saga("delivery", "r1", "tip", {amount = 3}).total, 3)
  expect_error("tip_negative", function() request_saga("delivery", "r1", "tip", {amount = -1}) end)
end)
as("eve", function() expect_error("forbidden", function() request_saga("delivery", "r1", "tip", {amount = 1}) end) end)
expect_error("saga_response_timeout", function() request_saga("delivery", "r1", "ignored", nil, milliseconds(100)) end)
expect(request_saga("delivery", "r1", "tip", {amount = 4}).total, 7)
signal_saga("delivery", "r1", "unread")
expect_error("saga_no_response", function() request_saga("delivery", "r1", "finish") end)

local parked = {start_saga("unreturnable", "r1"), start_saga("stuck", "supplied", {desk = "closed"}), start_saga("stuck", "redriven", {desk = "d"}),
                start_saga("faulty", "r1")}
for _, run in ipairs(parked) do reaches(run, "parked") end
skip_compensation("unreturnable", "r1", "done by hand")
supply_result("stuck", "supplied", nil, "passed by hand")
desk("d"):open()
redrive_saga("stuck", "redriven")
compensate_saga("faulty", "r1", "cannot be corrected")
for place, status in ipairs{"compensated", "completed", "completed", "cancelled"} do reaches(parked[place], status) end

reaches(start_saga("tour", "r1"), "completed")
if sim then sim.run(1) end
expect(#find_sagas{attributes = {city = "Bern", risk = "high"}, status = "completed"}, 1)
expect(#find_sagas{attributes = {city = "Bern", risk = "low"}}, 0)
expect(saga_tree("tour", "r1").children[1].restarts, 1)
show_saga_tree("tour", "r1")
show_saga_tree("leg-tour-r1")
show_saga("delivery", "r1")
"""
SHOWN = """tour-r1: completed
  leg-tour-r1: compensated, restarts: 1
  private-tour-r1: running
tour-r1: completed
  leg-tour-r1: compensated, restarts: 1
"""


def wait(seconds: int) -> dict[str, str]:
    return {"Prefer": f"wait={seconds}"}


class users_test(unittest.TestCase):
    node: Checked
    keys: dict[str, dict[str, str]]

    @classmethod
    def setUpClass(cls) -> None:
        folder = Path(cls.enterClassContext(temporary_folder()))
        (folder / "domain.lua").write_text(DOMAIN)
        (folder / "rules.cedar").write_text(POLICY)
        settings = {"BV_LUA_FILES": folder / "domain.lua", "BV_ACCESS_ROLES": "customer desk:write", "BV_ACCESS_POLICIES": folder / "rules.cedar"}
        cls.node = cls.enterClassContext(closing(Checked.at(folder, settings | hosting()))).start()
        roles = {"ada": "customer", "kim": "customer", "eve": "customer", "banned": "customer", "sam": "staff", "boss": "admin"}
        cls.keys = {user: bearer(cls.node.key(user, "--role", role)) for user, role in roles.items()}

    def get(self, user: str, path: str, headers: dict[str, str] | None = None) -> Answer:
        answer: Answer = self.node.request("GET", path, headers=self.keys[user] | (headers or {}))
        self.assertNotIn(SECRET.encode(), answer.body)
        return answer

    def post(self, user: str, path: str, body: object = None, headers: dict[str, str] | None = None) -> Answer:
        answer: Answer = self.node.request("POST", path, body, headers=self.keys[user] | (headers or {}))
        self.assertNotIn(SECRET.encode(), answer.body)
        return answer

    def start(self, name: str, user: str = "ada", **fields: str) -> str:
        """Returns the run's path once it waits for signals."""
        started = self.post(user, f"{RUNS}?definition=delivery&id={name}", {"city": "Oslo", "code": SECRET, **fields})
        self.assertEqual((started.status, started.json), (202, {"id": f"delivery-{name}"}))
        self.node.wait_for_field(f"/api/sagas/delivery-{name}", "awaitedSignals", headers=self.keys["boss"])
        return str(started.headers["location"])

    def stream(self, user: str, run: str) -> Iterator[dict[str, Any]]:
        line = self.enterContext(self.node.connect())
        line.http.request("GET", run + "/stream", headers=self.keys[user])
        response = line.http.getresponse()
        self.assertEqual((response.status, response.getheader("Content-Type")), (200, "text/event-stream"))
        return (json.loads(text[6:]) for text in response if text.startswith(b"data: "))

    def test_only_the_owner_participants_and_staff_read_a_run(self) -> None:
        run = self.start("read", courier="kim")
        self.assertEqual(self.post("ada", run + "/signals/unread", {"code": SECRET}).status, 202)
        summary = {"id": "delivery-read", "definition": "delivery", "status": "running", "ended": False, "published": {"total": 0},
                   "unreadSignals": ["unread"]}
        self.assertEqual(self.get("ada", run).json, summary)
        self.assertEqual(self.get("kim", run).json, summary)
        self.assertEqual(self.get("sam", run).json, summary | {"attributes": {"city": "Oslo", "risk": "high"}})
        self.assertEqual(code_of(self.node.request("GET", run)), "login_required")
        self.assertEqual(code_of(self.get("ada", "/api/sagas/delivery-read")), "scope_missing")

    def test_a_stranger_cannot_tell_a_run_from_none(self) -> None:
        run = self.start("hidden")
        self.assertEqual(self.post("ada", f"{RUNS}?definition=private&id=1", headers=WAIT).status, 202)
        asked = [("eve", run), ("eve", RUNS + "/delivery-none"), ("ada", RUNS + "/private-1"), ("eve", run + "/stream")]
        with ThreadPoolExecutor(len(asked)) as pool:
            problems = [answer.json for answer in pool.map(lambda request: self.get(*request, wait(1)), asked)]
        for problem in problems:
            self.assertEqual(problem | {"correlationId": ""}, problems[0] | {"correlationId": "", "status": 404, "code": "saga_unknown"})
        self.assertEqual(code_of(self.post("eve", run + "/signals/tip", {"amount": 1}, WAIT)), "forbidden")

    def test_policies_apply(self) -> None:
        run = self.start("banned", "banned")
        self.assertEqual(code_of(self.get("banned", run)), "policy_forbids")
        self.assertEqual(code_of(self.post("banned", run + "/signals/tip", {"amount": 1}, WAIT)), "policy_forbids")

    def test_a_signal_returns_its_result_once_and_only_to_its_sender(self) -> None:
        run = self.start("tips", courier="kim")
        keyed = WAIT | {"Idempotency-Key": "k"}
        self.assertEqual(self.post("ada", run + "/signals/tip", {"amount": 2}, {"Idempotency-Key": "k"}).status, 202)
        self.assertEqual(self.post("ada", run + "/signals/tip", {"amount": 2}, keyed).json, {"total": 2})
        self.assertEqual(self.post("kim", run + "/signals/accept", None, keyed).json, {"accepted": True})
        self.assertEqual(code_of(self.post("kim", run + "/signals/tip", {"amount": 2}, WAIT)), "forbidden")
        self.assertEqual(code_of(self.post("eve", run + "/signals/tip", {"amount": 2}, keyed)), "forbidden")
        self.assertEqual(self.post("boss", run + "/signals/tip", {"amount": 2}, keyed).json, {"total": 4})
        self.assertEqual(self.post("ada", run + "/signals/tip", {"amount": 3}, keyed).status, 422)
        rejected = self.post("ada", run + "/signals/tip", {"amount": -1}, WAIT)
        self.assertEqual((rejected.status, rejected.json["code"], rejected.json["detail"]), (409, "tip_negative", "a tip must not be negative"))
        self.assertEqual(code_of(self.post("ada", run + "/signals/tip", b'{"amount": ', WAIT)), "malformed_json")
        late = self.post("ada", run + "/signals/ignored", None, wait(1))
        self.assertEqual((late.status, late.json["code"]), (504, "saga_response_timeout"))
        self.assertEqual(code_of(self.post("ada", run + "/signals/finish", None, WAIT)), "saga_no_response")
        self.assertEqual(code_of(self.post("ada", run + "/signals/tip", {"amount": 1}, WAIT)), "saga_over")
        repeated = self.post("ada", run + "/signals/tip", {"amount": 2}, keyed)
        self.assertEqual((repeated.json, repeated.headers["idempotent-replayed"]), ({"total": 2}, "true"))

    def test_concurrent_senders_each_get_their_own_result(self) -> None:
        run = self.start("many")
        keyed = WAIT | {"Idempotency-Key": "first"}
        self.assertEqual(self.post("ada", run + "/signals/tip", {"amount": 0}, keyed).json, {"total": 0})
        with ThreadPoolExecutor(16) as pool:
            totals = list(pool.map(lambda _: self.post("ada", run + "/signals/tip", {"amount": 1}, WAIT).json["total"], range(210)))
        self.assertEqual(sorted(totals), list(range(1, 211)))
        # The run's state has only the last 200 responses.
        self.assertEqual(self.post("ada", run + "/signals/tip", {"amount": 0}, keyed).json, {"total": 0})

    def test_a_full_queue_asks_its_sender_to_retry(self) -> None:
        run = self.start("full")
        full = next(answer for _ in range(101) if not (answer := self.post("ada", run + "/signals/unread")).ok)
        self.assertEqual((full.status, full.json["code"], full.headers["retry-after"]), (429, "saga_too_many_signals", "1"))
        self.assertEqual(self.post("ada", "/api/sagas/delivery-full/signals/unread", {}).status, 429)

    def test_only_the_workflows_own_rejection_has_a_message(self) -> None:
        for signal, failure in (("refuse", {"code": "too_far", "message": "we do not deliver there"}), ("fail", {"code": "desk_closed"})):
            run = self.start(signal)
            self.post("ada", f"{run}/signals/{signal}")
            ended = self.get("ada", run, WAIT).json
            self.assertEqual((ended["status"], ended["ended"], ended["failure"]), ("compensated", True, failure))

    def test_a_client_follows_a_run_that_its_command_starts(self) -> None:
        run = RUNS + "/delivery-booked"
        with ThreadPoolExecutor(1) as pool:
            outcome = pool.submit(self.get, "ada", run, WAIT)
            self.assertTrue(self.post("ada", "/api/actors/desk/booked/book", {}).ok)
            summaries = self.stream("ada", run)
            next(summary for summary in summaries if summary.get("published") == {"total": 0})
            self.post("ada", run + "/signals/tip", {"amount": 5})
            next(summary for summary in summaries if summary["published"] == {"total": 5})
            self.post("ada", run + "/signals/finish")
            self.assertEqual(list(summaries)[-1]["output"], {"total": 5})
            self.assertEqual(outcome.result().json["output"], {"total": 5})
        self.assertEqual([summary["status"] for summary in self.stream("ada", run)], ["completed"])
        self.assertEqual(self.get("ada", run + "/stream", {"Last-Event-ID": "ended"}).status, 204)

    def test_a_conditional_read_waits_for_a_change(self) -> None:
        run = self.start("tagged")
        known = {"If-None-Match": self.get("ada", run).headers["etag"]}
        self.assertEqual(self.get("ada", run, known | wait(1)).status, 304)
        with ThreadPoolExecutor(1) as pool:
            changed = pool.submit(self.get, "ada", run, known | WAIT)
            self.post("ada", run + "/signals/unread")
            self.assertEqual(changed.result().json["unreadSignals"], ["unread"])

    def test_a_user_starts_only_what_the_saga_allows(self) -> None:
        keyed = WAIT | {"Idempotency-Key": "quote"}
        first, again = (self.post("ada", RUNS + "?definition=quote", {"km": 4}, keyed) for _ in range(2))
        self.assertEqual((first.status, first.json["output"]), (200, {"price": 8}))
        self.assertEqual(again.json, first.json)
        taken = f"{RUNS}?definition=quote&id={first.json['id'].removeprefix('quote-')}"
        self.assertEqual(code_of(self.post("eve", taken, {"km": 4}, WAIT)), "saga_exists")
        self.assertEqual(code_of(self.post("ada", RUNS + "?definition=quote", {"km": "far"})), "saga_input_invalid")
        self.assertEqual(code_of(self.post("ada", RUNS, {})), "bad_parameter")
        self.assertEqual(code_of(self.post("ada", RUNS + "?definition=tour", {})), "forbidden")
        self.assertEqual(self.post("boss", RUNS + "?definition=tour&id=1", {}, WAIT).json["status"], "completed")
        children = self.get("sam", "/api/sagas?parent=tour-1").json["items"]
        self.assertEqual([(row["id"], row["parent"], row["restarts"]) for row in children],
                         [("private-tour-1", "tour-1", 0), ("leg-tour-1", "tour-1", 1)])

    def test_a_guest_keeps_its_run_after_logging_in(self) -> None:
        guest, other = Browser(self.node), Browser(self.node)
        self.assertNotEqual(guest.principal(), other.principal())
        run = guest.request("POST", RUNS + "?definition=delivery", {"city": "Graz"}).headers["location"]
        self.assertEqual(guest.request("GET", run).status, 200)
        self.assertEqual(other.request("GET", run).status, 404)
        guest.sign_up("ada@example.com")
        self.assertEqual(guest.request("POST", run + "/signals/tip", {"amount": 1}, WAIT).json, {"total": 1})
        self.assertEqual(guest.request("GET", run).json["published"], {"total": 1})

    def test_lists_by_reader_and_by_attribute(self) -> None:
        self.keys["lee"] = bearer(self.node.key("lee", "--role", "customer"))
        self.start("own", "lee", city="a=b & c")
        self.start("shared", city="a=b & c", courier="lee")
        self.post("lee", RUNS + "?definition=private")
        own = self.get("lee", RUNS).json["items"]
        self.assertEqual([row["id"] for row in own], ["delivery-shared", "delivery-own"])
        self.assertEqual(own[0].keys(), {"id", "definition", "status", "startedAt", "updatedAt"})
        self.assertEqual(self.get("eve", RUNS).json["items"], [])
        query = "/api/sagas?attribute=city%3Da%3Db%20%26%20c&attribute=risk=high&status=running&definition=delivery&limit=1"
        first = self.get("sam", query).json
        rest = self.get("sam", f"{query}&cursor={first['nextCursor']}").json
        self.assertEqual([row["id"] for row in first["items"] + rest["items"]], ["delivery-shared", "delivery-own"])
        self.assertEqual(code_of(self.get("sam", "/api/sagas?attribute=city")), "attribute_filter_invalid")
        listed = self.node.bv("sagas", "--json", "--attribute", "city=a=b & c", "--attribute", "risk=high")
        self.assertEqual([json.loads(row)["id"] for row in listed.stdout.splitlines()], ["delivery-shared", "delivery-own"], listed.stderr)

    def test_openapi_has_the_routes(self) -> None:
        paths = self.node.request("GET", "/openapi.json").json["paths"]
        self.assertEqual({path: sorted(paths[path]) for path in paths if path.startswith(RUNS)},
                         {RUNS: ["get", "post"], RUNS + "/{id}": ["get"], RUNS + "/{id}/stream": ["get"], RUNS + "/{id}/signals/{name}": ["post"]})


class repl_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        (self.folder / "domain.lua").write_text(DOMAIN)

    def check(self, script: str, *arguments: str) -> None:
        done = subprocess.run([binary(), "repl", *arguments, "-"], cwd=self.folder, input=script, capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(done.stdout[:len(SHOWN)], SHOWN)
        self.assertIn('  published: {"total":7}\n  attribute: city=Bern\n  attribute: risk=high\n  unread signal: unread\n', done.stdout)

    def test_embedded(self) -> None:
        self.check(DOMAIN + SCRIPT, "--embedded")

    def test_attached(self) -> None:
        self.enterContext(closing(Node(self.folder, {"BV_LUA_FILES": self.folder / "domain.lua", **hosting()}))).start()
        eventually("the node has its socket", (self.folder / "data/rpc.sock").exists)
        self.check(SCRIPT, "--connect", "data/rpc.sock")

    def test_simulated(self) -> None:
        (self.folder / "quiet.toml").write_text('name = "quiet"\n')
        self.check(SCRIPT, "--sim", "quiet.toml", "--lua", "domain.lua")


if __name__ == "__main__":
    unittest.main(verbosity=2)
