"""The timeline of a run, `bv sagas`, and the recording of a run that calls an HTTP service."""
# covers: sagas/engine/timeline/*.cpp sim/record/record_run.cpp sim/record/recorded_*.cpp sim/record/scenario_query.cpp
# covers: sim/plan/scenario/recorded_tables.cpp sim/run/history_feeder.cpp sim/world/history/recorded_inputs.cpp
import json
import re
import subprocess
import threading
import time
import tomllib
import unittest
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from bv_node import Node, binary, eventually, temporary_folder
from wires import socket_of

RULES = """
aggregate("bike", {
  state = {rider = "text", charge = "integer", rides = "integer"},
  commands = {charge = {by = "integer"}, take = {rider = "text"}, dock = {}, book = {}},
  events = {charged = {by = "integer"}, taken = {rider = "text", charge = "integer"}, docked = {}, booked = {}},
  decide = function(state, command)
    if command[1] == "charge" then return {"charged", by = command.by} end
    if command[1] == "book" then return {"booked"} end
    if command[1] == "dock" then return {"docked"} end
    if state.charge == 0 then reject("bike_empty", "the battery is empty") end
    return {"taken", rider = command.rider, charge = state.charge}
  end,
  evolve = function(state, event)
    if event[1] == "charged" then state.charge = state.charge + event.by end
    if event[1] == "taken" then state.rider, state.rides = event.rider, state.rides + 1 end
    if event[1] == "docked" then state.rider = "" end
  end,
})

view("fleet", {row = {id = "text"},
  on = {["bike.charged"] = function(_, rows, meta) rows:put({"bike", meta.id}, {id = meta.id}) end},
  queries = {list_fleet = {ask = function(_, rows) return rows:page({"bike"}) end}}})

saga("receipt", {input = {bike = "text"}, run = function(run, input)
  return {number = run:call(http("locks", "POST", {"receipts", input.bike})).json.code}
end})

saga("rental", {input = {bike = "text", rider = "text"}, run = function(run, input)
  local taken = run:call(to("bike", input.bike, {"take", rider = input.rider}), {compensate = to("bike", input.bike, {"dock"})})
  local url = run:callback("locked")
  local lock = run:call(http("locks", "POST", {"locks", input.bike, "unlock"}, {json = {notify = url}}), {name = "unlock"})
  local _, dock = run:wait({"locked", "stolen"}, hours(24))
  local bike = run:call(state_of("bike", input.bike))
  local fleet = run:call(query("list_fleet", {}))
  local _, fault = run:try(http("locks", "GET", {"missing"}))
  run:call(http("locks", "POST", {"bills", input.bike}, {json = {cents = 250}}))
  local receipt = run:call(to_saga("receipt", run.id, {bike = input.bike}))
  run:call(to("bike", input.bike, {"dock"}))
  return {string.format("%s %s %d %d %d %s %s", lock.json.code, dock, taken.events[1].charge, bike.charge, #fleet.items, fault.code, receipt.number)}
end})

saga("counter", {input = {left = "integer"}, run = function(run, input)
  run:call(to("bike", "loop", {"charge", by = 1}))
  if input.left > 0 then return run:continue_with({left = input.left - 1}) end
  return {done = true}
end})

saga("collector", {input = {count = "integer"}, run = function(run, input)
  local order = {}
  for i = 1, input.count do
    local _, _, text = run:wait("item")
    order[i] = text
  end
  return {order = table.concat(order, " ")}
end})

saga("repair", {input = {bike = "text"}, run = function(run, input)
  run:point_of_no_return()
  run:call(to("bike", input.bike, {"take", rider = "mechanic"}))
  return {month = format_time(run:now(), "%m", "UTC")}
end})

saga("tour", {input = {bike = "text"}, starts = {["bike.booked"] = function(_, meta) return meta.id, {bike = meta.id} end}, steps = {
  {name = "charge", call = function(input) return to("bike", input.bike, {"charge", by = 5}) end,
   undo = function(input) return to("bike", input.bike, {"charge", by = -5}) end},
  {name = "take the spare", call = function(input) return to("bike", "spare", {"take", rider = input.bike}) end}}})
"""


class lock_service(BaseHTTPRequestHandler):
    """Fails the first two attempts to unlock a bike."""
    requests: list[tuple[str, bytes]] = []

    def respond(self) -> None:
        self.requests.append((self.path, self.rfile.read(int(self.headers.get("Content-Length", 0)))))
        attempts = sum(path == self.path for path, _ in self.requests)
        status = 404 if self.path == "/missing" else 503 if self.path.endswith("/unlock") and attempts <= 2 else 200
        body = json.dumps({"code": "<b>4711</b>"} if status == 200 else {"error": "not now"}).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = respond

    def log_message(self, *arguments: Any) -> None:
        pass


def bv(*arguments: object, code: int = 0) -> subprocess.CompletedProcess[str]:
    done = subprocess.run([binary(), *map(str, arguments)], capture_output=True, text=True, timeout=120)
    assert done.returncode == code, f"bv {arguments}: exit {done.returncode}\n{done.stdout}\n{done.stderr}"
    return done


class saga_timeline_test(unittest.TestCase):
    folder: Path
    node: Node

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = Path(cls.enterClassContext(temporary_folder()))
        service = ThreadingHTTPServer(("127.0.0.1", 0), lock_service)
        threading.Thread(target=service.serve_forever, daemon=True).start()
        cls.addClassCleanup(service.server_close)
        cls.addClassCleanup(service.shutdown)
        (cls.folder / "bikes.lua").write_text(RULES)
        (cls.folder / "node.toml").write_text(f'[auth]\noperators = ["dev"]\n[services.locks]\nurl = "http://127.0.0.1:{service.server_port}"\n')
        settings = {"BV_LUA_FILES": cls.folder / "bikes.lua", "BV_NODE_SAMPLE_DATA": "false", "BV_STORAGE_DURABILITY": "os"}
        cls.node = Node(cls.folder / "node", settings, config=cls.folder / "node.toml")
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def sagas(self, *arguments: object, code: int = 0) -> subprocess.CompletedProcess[str]:
        return bv("sagas", *arguments, "--connect", socket_of(self.node), code=code)

    def ask(self, bike: str, command: str, body: object = None) -> None:
        response = self.node.request("POST", f"/api/actors/bike/{bike}/{command}", body or {}, "dev")
        self.assertTrue(response.ok, response.body)

    def timeline(self, saga: str, query: str = "", **options: Any) -> Any:
        return self.node.request("GET", f"/api/bv/sagas/{saga}/timeline{query}", **options).json

    def reaches(self, saga: str, status: str) -> None:
        eventually(f"{saga} is {status}", lambda: self.timeline(saga, "?limit=1").get("status") == status)

    def unlock(self, bike: str) -> str:
        """Starts a rental and waits until it awaits its callback, whose path is the result."""
        self.ask(bike, "charge", {"by": 80})
        self.sagas("start", "rental", bike, json.dumps({"bike": bike, "rider": "ada"}))
        eventually("it waits", lambda: [wait["kind"] for wait in self.timeline(f"rental-{bike}")["waitingFor"]] == ["signal", "signal"])
        url = next(json.loads(body)["notify"] for path, body in lock_service.requests if path == f"/locks/{bike}/unlock")
        return str(url[url.index("/api/"):])

    def record(self, saga: str) -> Path:
        file = self.folder / f"{saga}.toml"
        bv("sim", "record", "--saga", saga, "--connect", f"http://127.0.0.1:{self.node.port}", "--out", file)
        return file

    def replay(self, file: Path, rules: str = RULES, code: int = 0) -> str:
        lua = Path(self.enterContext(temporary_folder())) / "bikes.lua"
        lua.write_text(rules)
        return bv("sim", "run", file, "--lua", lua, "--timeline", "--out", self.folder, code=code).stdout

    def test_a_timeline_shows_each_attempt_and_no_secret(self) -> None:
        secret = self.unlock("b1").rpartition("/")[2]
        shown = json.loads(self.sagas("show", "rental-b1", "--json").stdout)
        entries = shown["items"][::-1]
        self.assertEqual([entry["kind"] for entry in entries],
                         ["started", "stepCompleted", "stepCompleted", "attemptFailed", "attemptFailed", "stepCompleted"])
        self.assertEqual((entries[0]["data"], entries[0]["by"]), ({"bike": "b1", "rider": "ada"}, "dev"))
        self.assertEqual(entries[1]["attempt"]["calls"], [{"kind": "command", "target": "bike/b1", "action": "take", "request": {"rider": "ada"},
                                                           "response": {"version": 2, "events": [{"taken": {"rider": "ada", "charge": 80}}]}}])
        line = next(number for number, text in enumerate(RULES.splitlines(), 1) if '"unlock"' in text)
        for number, entry in enumerate(entries[3:], 1):
            attempt = entry["attempt"]
            self.assertEqual((attempt["step"], attempt["number"], attempt["calls"][0]["action"]), ("unlock", number, "POST /locks/b1/unlock"))
            self.assertTrue(attempt["source"].endswith(f"bikes.lua:{line}"), attempt["source"])
            self.assertIn("/api/bv/callbacks/", attempt["calls"][0]["request"]["body"]["notify"])
        self.assertEqual((entries[3]["fault"]["code"], entries[3]["retryAt"]), ("http_503", entries[4]["attempt"]["startedAt"]))
        self.assertEqual(entries[5]["attempt"]["calls"][0]["response"]["body"], {"code": "<b>4711</b>"})
        self.assertEqual(([wait["name"] for wait in shown["waitingFor"]], shown["entities"]), (["locked", "stolen"], ["bike/b1"]))
        text = self.sagas("show", "rental-b1").stdout
        self.assertIn("attempt failed: unlock, attempt 2", text)
        self.assertIn("waiting for: the signal locked, until ", text)
        unfinished = self.record("rental-b1")
        self.assertNotIn(secret, text + json.dumps(shown) + unfinished.read_text())
        self.replay(unfinished)

        reader = {"Authorization": "Bearer " + bv("token", "sam", "saga:read:any").stdout.strip()}
        [call] = self.timeline("rental-b1", headers=reader)["items"][-2]["attempt"]["calls"]
        self.assertEqual(set(call), {"kind", "target", "action", "omitted"})
        self.assertEqual(self.node.request("GET", "/api/bv/sagas/rental-b1/scenario", headers=reader).json["code"], "scope_missing")

        self.sagas("cancel", "rental-b1", "--reason", "a \x1b[31mred light")
        self.reaches("rental-b1", "cancelled")
        undone = [entry["attempt"] for entry in self.timeline("rental-b1")["items"] if entry["kind"] == "stepCompensated"]
        self.assertEqual([(attempt["compensation"], attempt["calls"][0]["action"]) for attempt in undone], [(True, "dock")])
        self.assertIn("cancelled: a \\u001b[31mred light", self.sagas("show", "rental-b1").stdout)
        self.assertIn("compensated", self.replay(self.record("rental-b1")))

    def test_a_recorded_run_replays_without_the_service_and_a_changed_function_fails(self) -> None:
        self.ask("other", "charge", {"by": 1})
        callback = self.unlock("b2")
        self.ask("b2", "charge", {"by": -30})
        escaped = self.node.request("POST", callback, b'{"note": "\\u0073ealed:AAAA"}')
        self.assertEqual(escaped.json["code"], "ciphertext_not_allowed")
        self.assertTrue(self.node.request("POST", callback, b"dock-7").ok)
        self.reaches("rental-b2", "completed")
        self.ask("b2", "charge", {"by": 11})
        self.assertEqual(self.timeline("rental-b2")["entities"], ["bike/b2", "saga/receipt-rental-b2"])
        self.assertRegex(self.node.request("GET", "/api/sagas/rental-b2").json["output"], r"<b>4711</b> dock-7 80 50 \d+ http_404 <b>4711</b>")

        file = self.record("rental-b2")
        self.assertEqual(self.node.request("GET", "/api/bv/sagas/rental-b2/scenario").json["scenario"], file.read_text())
        requests = len(lock_service.requests)
        self.assertEqual(self.replay(file).count("attemptFailed"), 2)
        overcharged = self.replay(file, RULES.replace("cents = 250", "cents = 2500"), code=1)
        self.assertIn("accepted 0 requests POST /bills/b2", overcharged)
        self.assertEqual(overcharged.count("attemptFailed"), 2, "the timeline is of the whole run")
        self.assertIn("saga/rental-b2 output is", self.replay(file, RULES.replace("bike.charge, #", "bike.rides, #"), code=1))
        self.assertEqual(len(lock_service.requests), requests)

        self.assertEqual(self.node.stop(), 0)
        self.addCleanup(self.node.start)
        from_files = ("sim", "record", "--saga", "rental-b2", "--data-dir", self.folder / "node/data")
        self.assertEqual(bv(*from_files, "--lua", self.folder / "bikes.lua").stdout, file.read_text())
        self.assertIn("--lua", bv(*from_files, code=1).stderr)

    def test_a_step_list_shows_its_recomputed_calls_and_replays(self) -> None:
        self.ask("b3", "book")
        self.reaches("tour-b3", "compensated")
        entries = self.timeline("tour-b3")["items"][::-1]
        calls = [(entry["kind"], call["target"], call["request"]) for entry in entries for call in entry.get("attempt", {}).get("calls", [])]
        self.assertEqual(calls, [("stepCompleted", "bike/b3", '{"by":5}'), ("compensationStarted", "bike/spare", '{"rider":"b3"}'),
                                 ("stepCompensated", "bike/b3", '{"by":-5}')])
        paged, query = [], "?limit=1"
        while query:
            page = self.timeline("tour-b3", query)
            paged += page["items"]
            query = f"?limit=1&cursor={page['nextCursor']}" if "nextCursor" in page else ""
        self.assertEqual(paged[::-1], entries)
        self.assertIn("bike_empty", self.record("tour-b3").read_text())
        self.replay(self.folder / "tour-b3.toml")

    def test_a_cpp_saga_replays_the_responses_of_its_service(self) -> None:
        self.assertTrue(self.node.request("POST", "/api/wallets", {"currency": "USD"}, "ann").ok)
        eventually("the top-up starts", lambda: self.node.request("POST", "/api/top-ups", {"amount": {"minor": 500, "currency": "USD"}}, "ann").ok)
        [row] = eventually("it ends", lambda: self.node.request("GET", "/api/sagas?definition=top-up&status=completed").json["items"])
        file = self.record(row["id"])
        self.replay(file)
        file.write_text(file.read_text().replace('name = "payment-processor"', 'name = "payment-processor"\nbehaviour = "decline"', 1))
        self.assertIn("status is compensated at the end, not completed", self.replay(file, code=1))

    def test_a_redrive_is_replayed_after_the_change_that_made_it_succeed(self) -> None:
        self.sagas("start", "repair", "b4", '{"bike": "b4"}')
        self.reaches("repair-b4", "parked")
        self.assertEqual(self.timeline("repair-b4")["waitingFor"], [{"kind": "operatorAction"}])
        self.replay(self.record("repair-b4"))
        self.ask("b4", "charge", {"by": 9})
        bv("deadletters", "redrive", "repair-b4", "--connect", socket_of(self.node))
        self.reaches("repair-b4", "completed")
        file = self.record("repair-b4")
        self.assertRegex(self.replay(file), r"(?s)parked.*charged.*redriven.*taken")
        file.write_text(re.sub(r"(?m)^start = .*\n", 'start = "2031-%02d-15T12:00:00Z"\n' % (time.gmtime().tm_mon % 12 + 1), file.read_text()))
        self.assertIn("output is", self.replay(file, code=1))

    def test_a_history_survives_crashes_in_a_cluster_and_wrong_tables_are_reported(self) -> None:
        file = self.folder / "history.toml"
        events = json.dumps(['{"charged": {"by": 1}}'] * 600)
        scenario = f"""name = "history"
            seeds = "1..3"
            phases = {{ chaos = "8s" }}
            world = {{ nodes = 3, replicas = 3 }}
            history = [{{ entity = "bike/h", events = {events} }},
                       {{ entity = "bike/h", after_version = 600, at = "2s", events = {events} }}]
            fault = [{{ do = "crash", node = "leader", on = "bike.charged", down = "2s" }}]
            expect = [{{ entity = "bike/h", path = "charge", in = [1200] }}]
            """
        file.write_text(scenario)
        self.replay(file)
        wrong = scenario.replace("replicas = 3", 'replicas = 3, start = "soon"').replace("charged\\", "drained\\", 1)
        file.write_text(wrong + 'query = [{ name = "ListFlet" }]')
        problems = bv("sim", "check", file, "--lua", self.folder / "bikes.lua", code=2)
        for part in ('"start" must be a time', "drained", 'did you mean "ListFleet"'):
            self.assertIn(part, problems.stdout + problems.stderr)

    def test_a_long_loop_is_paged_and_recorded_from_its_last_iterations(self) -> None:
        self.sagas("start", "counter", "long", '{"left": 1800}')
        self.reaches("counter-long", "completed")
        entries = json.loads(self.sagas("show", "counter-long", "--count", 450, "--json").stdout)["items"]
        self.assertEqual(len(entries), 450)
        for entry in entries:
            if entry["kind"] == "continued":
                self.assertEqual(entry["iteration"], 1800 - entry["data"]["left"])
            if entry["kind"] == "stepCompleted":
                self.assertEqual(entry["attempt"]["calls"][0]["response"]["version"], entry["iteration"] + 1)
        file = self.record("counter-long")
        self.assertIn("# Note: the recording begins with iteration 1791", file.read_text())
        self.assertIn({"entity": "bike/loop", "path": "charge", "in": ["1801"]}, tomllib.loads(file.read_text())["expect"])
        self.replay(file)

    def test_concurrent_signals_replay_in_the_recorded_order(self) -> None:
        self.assertIn("no run 'collector-typo' exists yet", self.sagas("signal", "collector-typo", "item").stderr)
        self.sagas("start", "collector", "c", '{"count": 21}')
        self.assertNotIn("exists yet", self.sagas("signal", "collector-c", "item", "first").stderr)

        def send(number: int) -> bool:
            return bool(self.node.request("POST", "/api/sagas/collector-c/signals/item", {"payload": f"n{number}"}, "dev").ok)
        with ThreadPoolExecutor(10) as pool:
            self.assertTrue(all(pool.map(send, range(20))))
        self.reaches("collector-c", "completed")
        file = self.record("collector-c")
        self.assertIn("output", [expected["path"] for expected in tomllib.loads(file.read_text())["expect"]])
        run = ("sim", "run", file, "--lua", self.folder / "bikes.lua", "--seeds", "1..4", "--no-shrink", "--out")
        bv(*run, self.folder / "new/folder")
        self.assertTrue((self.folder / "new/folder").is_dir())
        self.assertIn("can't create the directory", bv(*run, file / "below", code=2).stderr)

    def test_a_retry_with_the_same_key_sends_no_second_signal(self) -> None:
        for _ in range(2):
            self.sagas("start", "collector", "k", '{"count": 1}', "--signal", "other", "--idempotency-key", "start")
            self.sagas("signal", "collector-k", "another", "--idempotency-key", "signal")
        signals = self.node.request("GET", "/api/sagas/collector-k").json["signals"]
        self.assertEqual([signal["name"] for signal in signals], ["other", "another"])

    def test_wrong_requests_are_explained(self) -> None:
        self.assertIn("saga_unknown", self.sagas("show", "nothing", code=1).stderr)
        self.assertIn("saga_unknown", self.sagas("signal", "nothing", "go", code=1).stderr)
        self.assertIn("saga_input_invalid", self.sagas("start", "counter", "bad", '{"left": "many"}', code=2).stderr)
        self.assertIn("--connect", bv("sagas", "--connect", socket_of(self.node), "show", "nothing", code=2).stderr)
        self.sagas("start", "counter", "short", '{"left": 0}')
        for cursor in ("x", "1.0", "1.0.2", "-1.0.0", "999.0.0"):
            self.assertEqual(self.timeline("counter-short", f"?cursor={cursor}")["code"], "cursor_invalid", cursor)
        eventually("the list has it", lambda: "counter-short" in self.sagas("--definition", "counter").stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
