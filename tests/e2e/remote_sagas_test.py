"""Sagas and read models in a remote handler: the TypeScript SDK against a real node, together with Lua and C++."""
# covers: tools/cli/handler_sdk/typescript_handler.cpp
# mypy: allow-untyped-calls
import http.client
import json
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import unittest
import urllib.request
from http.server import ThreadingHTTPServer
from pathlib import Path
from typing import Any

from bv_node import Answer, Node, binary, eventually, suspend, temporary_folder
from remote_handlers import Handler, Json, compile_project
from remote_locks import Locks

PROJECT = Path(__file__).parent / "remote_project"
BUILD = tempfile.TemporaryDirectory(prefix="bv-e2e-")
ORIGINAL = ["node", f"{BUILD.name}/handler.js"]
EDITED = ["env", "EDITED=1", *ORIGINAL]
WIDE = 2**53 + 1


def setUpModule() -> None:
    unittest.addModuleCleanup(BUILD.cleanup)
    compile_project(PROJECT, Path(BUILD.name))


def line_of(comment: str) -> str:
    lines = (PROJECT / "handler.ts").read_text().splitlines()
    return f"handler.ts:{[line.endswith('// ' + comment) for line in lines].index(True) + 1}"


class remote_sagas_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        shutil.copytree(PROJECT, self.folder, dirs_exist_ok=True)
        self.handler = Handler(ORIGINAL)
        self.addCleanup(lambda: self.handler.kill())
        self.config = self.folder / "node.toml"
        self.config.write_text(self.config.read_text().replace("http://127.0.0.1:7100", self.handler.address))
        self.write_manifest(ORIGINAL)
        self.node = Node(self.folder, {"BV_NODE_SAMPLE_DATA": "false", "BV_REMOTE_TIMEOUT_MS": 60_000}, config=self.config)
        self.addCleanup(self.node.close)

    def write_manifest(self, command: list[str]) -> None:
        subprocess.run([*command, "--write-manifest", self.folder / "manifest.json"], check=True, timeout=60)

    def replace_handler(self, command: list[str]) -> None:
        self.handler.kill()
        self.handler.command = command
        self.handler.start()

    def post(self, path: str, body: Json | None = None, user: str = "ada") -> None:
        answer = self.node.request("POST", path, body or {}, user)
        self.assertTrue(answer.ok, answer.body)

    def get(self, path: str) -> Answer:
        answer: Answer = self.node.request("GET", path, user="boss")
        return answer

    def run_with(self, run: str, **wanted: object) -> Json:
        seen: Json = {}

        def matches() -> bool:
            seen.clear()
            seen.update(self.get(f"/api/sagas/{run}").json)
            return all(seen.get(key) == value for key, value in wanted.items())
        try:
            eventually(f"{run} has {wanted}", matches, 60)
        except AssertionError as error:
            self.fail(f"{error}: {seen}\n{self.node.log[-2000:]}")
        return seen

    def output_of(self, run: str) -> Any:
        return json.loads(self.run_with(run, status="completed")["output"])

    def start_trial(self, name: str, count: int = 0) -> None:
        self.post(f"/api/bv/sagas/trial-{name}/start", {"definition": "trial", "input": json.dumps({"name": name, "count": count})}, "boss")

    def order(self, parcel: str, purse: str, amount: int) -> None:
        self.post(f"/api/actors/parcel/{parcel}/order", {"purse": purse, "amount": amount})

    def deposit(self, purse: str, amount: int) -> None:
        self.post(f"/api/actors/purse/{purse}/deposit", {"amount": amount})

    def totals(self, parameters: str = "") -> list[tuple[str, int]]:
        return [(row["purse"], row["total"]) for row in self.get(f"/api/totals{parameters}").json.get("items", [])]

    def read_model(self) -> Json:
        return next(model for model in self.get("/api/cluster/read-models").json["items"] if model["name"] == "totals")

    def test_runs_survive_the_handler_and_the_node_and_work_with_lua(self) -> None:
        self.node.start()
        self.deposit("a", WIDE + 30)
        self.order("p1", "a", 10)
        self.run_with("payment-p1", awaitedSignals=["confirmed", "declined"])

        self.handler.kill()
        self.post("/api/sagas/payment-p1/signals/confirmed", {"payload": f'{{"code": {WIDE}}}'})
        self.order("p2", "a", 20)
        self.run_with("payment-p2", status="running")
        self.node.kill()
        self.node.start()
        for run in ("payment-p1", "payment-p2"):
            eventually("the run reports its delay",
                       lambda: self.run_with(run, status="running").get("fault", {}).get("code") == "handler_unavailable")
        self.assertEqual(self.get("/api/totals").json["code"], "read_models_behind")
        self.assertEqual(self.get("/api/views/withdrawals/count_withdrawals?purse=a").json["count"], 1)

        self.handler.start()
        self.run_with("payment-p2", awaitedSignals=["confirmed", "declined"])
        output = self.output_of("payment-p1")
        self.assertEqual((output["payload"], output["audit"]["echo"]), ({"code": WIDE}, 7))
        # The second payment ran at the same time.
        self.assertIn((output["balance"], output["withdrawals"], output["audit"]["total"]),
                      [(WIDE + left, count, WIDE + later) for left in (0, 20) for count in (1, 2) for later in (0, 20)])
        self.post("/api/sagas/payment-p2/signals/declined")
        self.assertEqual(self.run_with("payment-p2", status="compensated")["fault"]["code"], "declined")
        self.assertEqual(self.get("/api/actors/purse/a").json["balance"], WIDE + 20)
        self.assertEqual(self.get("/api/actors/parcel/p1").json["shipments"], 1)
        self.assertEqual([self.get("/api/totals/a").json[field] for field in ("total", "parcels")], [WIDE + 20, 2])

        self.order("p3", "not an ID", 1)
        letters = eventually("the start becomes a dead letter", lambda: self.get("/api/deadletters").json["items"])
        self.assertEqual([letter["definition"] for letter in letters], ["reaction.remote_payment.start-payment"])

    def test_the_steps_of_the_sdk_and_their_misuse(self) -> None:
        locks = ThreadingHTTPServer(("127.0.0.1", 0), Locks)
        threading.Thread(target=locks.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(locks.server_close)
        self.addCleanup(locks.shutdown)
        self.config.write_text(self.config.read_text() + f'[services.locks]\nurl = "http://127.0.0.1:{locks.server_port}"\n')
        self.node.start()
        mistakes = {"concurrent": "use run.all() instead of Promise.all()", "foreign": "awaits something that is not a step",
                    "unawaited": "ended without awaiting this step", "throws": "Error: planted", "floats": "Error: floating",
                    "forgetsReject": "write `return reject(", "forgetsContinue": "write `return run.continueWith(",
                    "forgetsCall": "pass it to run.call()", "emptyCode": "not empty", "sleepsForever": "not Infinity"}
        without_line = {"throwsObject": "{ a: 1 }", "overflows": f"the integer {2**64}, which"}
        for name in [*mistakes, *without_line, "encodings", "catches", "loops", "service", "compiled", "waits", "signals"]:
            self.start_trial(name, 3)
        for name, words in mistakes.items():
            message = self.run_with(f"trial-{name}", status="parked")["fault"]["message"]
            self.assertIn(words, message)
            self.assertIn(line_of(name) + ":", message)
        for name, words in without_line.items():
            self.assertIn(words, self.run_with(f"trial-{name}", status="parked")["fault"]["message"])
        self.assertEqual(self.output_of("trial-encodings"), ["Köln", "Köln", [0x89, 0, 0xff], "not text"])
        self.assertEqual(self.output_of("trial-catches"), ["finally", "purse_empty", "below_min", None])
        self.assertEqual((self.output_of("trial-loops"), self.get("/api/actors/purse/loops").json["balance"]), (2, 3))
        self.assertEqual((self.output_of("trial-signals"), self.output_of("trial-waits")), ("saga_unknown", {"from": "trial-signals", "share": 0.1}))
        self.assertEqual(self.output_of("trial-compiled"), [4, 4])
        url = eventually("the service is called", lambda: Locks.urls)[0]
        self.assertTrue(url.startswith(f"http://127.0.0.1:{self.node.port}/"), url)
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, b"shut", timeout=30).close()
        self.assertEqual(self.output_of("trial-service"), [201, "/locks/a%2Fb?force=true", "http_404", 404, "shut"])

        eventually("the schedule is installed", lambda: self.get("/api/bv/schedules/yearly").ok)
        self.post("/api/bv/schedules/yearly/trigger", {"scheduledAt": "2026-01-01T08:00:00Z"}, "boss")
        runs = eventually("the schedule starts a run", lambda: self.get("/api/bv/schedules/yearly").json["recent"])
        self.assertEqual(self.output_of(runs[0]["runId"]), {"name": "echo", "count": 0, "at": "2026-01-01T08:00:00Z"})

        self.post("/api/actors/purse/old/payIn", {"dollars": 2})
        self.assertEqual(self.get("/api/actors/purse/old").json["balance"], 200)
        self.post("/api/actors/purse/loops/close")
        self.assertEqual([self.get(path).status for path in ("/api/actors/purse/loops", "/api/totals/loops")], [404, 404])

    def test_edited_code_parks_a_run_and_rebuilds_a_read_model(self) -> None:
        self.node.start()
        for purse, amount in (("a", 5), ("b", 7), ("c", 1)):
            self.deposit(purse, amount)
        self.order("p1", "a", 1)
        self.run_with("payment-p1", awaitedSignals=["confirmed", "declined"])
        first = self.get("/api/totals?limit=2").json
        self.assertEqual([row["purse"] for row in first["items"]], ["c", "b"])
        self.assertEqual(self.totals(f"?cursor={first['nextCursor']}"), [("a", 4)])

        self.deposit("b", 13)
        self.deposit("c", 1)
        self.assertEqual(self.get("/api/totals").json["code"], "view_stopped")
        self.assertEqual(self.totals("?consistency=stale"), [("c", 1), ("b", 7), ("a", 4)])
        stopped = self.read_model()
        self.assertRegex(stopped["error"], r"handler\.ts:\d+: Error: unlucky")
        subprocess.run([binary(), "admin", "read-models", "skip", "totals", str(stopped["event"]["shard"]), str(stopped["event"]["offset"]),
                        "--data-dir", self.folder / "data"], check=True, capture_output=True, timeout=60)
        eventually("the read model continues", lambda: self.totals() == [("c", 2), ("b", 7), ("a", 4)])

        self.replace_handler(EDITED)
        self.post("/api/sagas/payment-p1/signals/declined")
        fault = self.run_with("payment-p1", status="parked")["fault"]
        self.assertEqual(fault["code"], "saga_diverged")
        self.assertRegex(fault["message"], f"{line_of('the first step')}.*{line_of('the added step')}")
        self.deposit("d", 3)
        self.assertEqual(self.get("/api/totals").json["code"], "read_models_behind")
        self.assertIn("the node has revision 1 of the read model totals, and the handler has revision 2", self.read_model()["error"])

        self.node.stop()
        self.write_manifest(EDITED)
        self.node.start()
        eventually("the rebuild includes the skipped event", lambda: self.totals() == [("d", 3), ("c", 2), ("b", 20), ("a", 4)])
        self.replace_handler(ORIGINAL)
        self.post("/api/sagas/payment-p1/redrive", user="boss")
        self.run_with("payment-p1", status="compensated")

    def test_a_per_shard_read_model_stops_at_a_row_of_another_entity(self) -> None:
        manifest = json.loads((self.folder / "manifest.json").read_text())
        manifest["views"][0]["perShard"] = True
        (self.folder / "manifest.json").write_text(json.dumps(manifest))
        self.node.start()
        for purse, amount in (("a", 5), ("b", 7), ("a", 1)):
            self.deposit(purse, amount)
            self.assertTrue(self.get("/api/totals").ok)
        self.assertEqual(self.totals(), [("b", 7), ("a", 6)])
        for parcel in ("p1", "p2", "p3"):
            self.order(parcel, "a", 1)
        self.assertEqual(self.get("/api/totals").json["code"], "view_stopped")
        self.assertIn("row_of_other_shard", self.read_model()["error"])

    def test_a_hanging_handler_delays_only_its_own_read_model(self) -> None:
        suspend(self.handler.process.pid)
        self.node.start()
        self.assertEqual(self.get("/api/totals").json["items"], [])
        self.order("p1", "a", 1)
        self.node.kill()
        self.node.start()
        self.order("p2", "a", 1)
        self.assertEqual(self.get("/api/views/withdrawals/count_withdrawals?purse=a").json["count"], 0)
        self.assertEqual(self.totals("?consistency=stale"), [])
        self.run_with("payment-p2", status="running")
        self.handler.process.send_signal(signal.SIGCONT)
        self.assertEqual(self.get("/api/totals/a").json["parcels"], 2)
        self.assertEqual(self.run_with("payment-p2", status="compensated")["fault"]["code"], "purse_empty")

    def test_lua_keeps_an_unsigned_integer_exact_or_rejects_it(self) -> None:
        largest = 2**64 - 1
        self.node.start()
        self.post("/api/actors/purse/original/number", {"serial": largest})
        for mistake in ("none", "negative", "arithmetic"):
            self.post(f"/api/bv/sagas/copy_serial-{mistake}/start", {"definition": "copy_serial", "input": json.dumps({"mistake": mistake})}, "boss")
        self.assertEqual(self.output_of("copy_serial-none"), str(largest))
        for mistake in ("negative", "arithmetic"):
            fault = eventually("the call is rejected", lambda: self.get(f"/api/sagas/copy_serial-{mistake}").json.get("fault"))
            self.assertIn("number_out_of_range", json.dumps(fault))
        self.assertEqual(self.get("/api/actors/purse/copy").json["serial"], largest)

    def test_a_handler_that_is_down_uses_up_no_attempts(self) -> None:
        def waits_with(step: int, code: str) -> bool:
            steps = self.run_with("top_up-t", status="running")["steps"]
            return len(steps) > step and steps[step].get("fault", {}).get("code") == code
        self.handler.kill()
        self.node.start()
        self.order("p1", "a", 1)
        self.post("/api/bv/sagas/top_up-t/start", {"definition": "top_up", "input": '{"purse": "b"}'}, "boss")
        eventually("the query waits", lambda: waits_with(0, "read_models_behind"))
        self.handler.start()
        self.run_with("top_up-t", awaitedSignals=["go"])
        self.handler.kill()
        self.post("/api/sagas/top_up-t/signals/go", user="boss")
        eventually("the command waits", lambda: waits_with(2, "handler_unavailable"))
        self.handler.start()
        self.run_with("top_up-t", status="completed")
        self.assertEqual(self.get("/api/actors/purse/b").json["balance"], 1)

    def test_a_function_that_blocks_the_handler_is_parked_or_stops_its_read_model(self) -> None:
        self.node.settings["BV_REMOTE_TIMEOUT_MS"] = 500
        self.node.start()
        self.start_trial("blocks")
        eventually("the run is delayed", lambda: self.get("/api/sagas/trial-blocks").json.get("fault"))
        self.start_trial("loops", 20)
        self.assertIn("has exceeded [remote] timeout_ms 3 times", self.run_with("trial-blocks", status="parked")["fault"]["message"])
        self.assertEqual(self.output_of("trial-loops"), 19)
        self.deposit("a", 17)
        eventually("the read model stops at the event", lambda: "timeout_ms 3 times" in self.read_model().get("error", ""), 60)
        self.assertEqual(self.get("/api/totals").json["code"], "view_stopped")

    def test_check_needs_no_handler_and_names_a_mistake(self) -> None:
        def check() -> subprocess.CompletedProcess[str]:
            return subprocess.run([binary(), "node", "--config", "node.toml", "--check"], cwd=self.folder, capture_output=True, text=True, timeout=60)
        self.handler.kill()
        valid = check()
        self.assertEqual(valid.returncode, 0)
        self.assertRegex(valid.stderr, r"\Awarning: the read model totals handles purse.deposited but not purse.paidIn;.*\n\Z")
        manifest = self.folder / "manifest.json"
        original = manifest.read_text()
        manifest.write_text(original.replace('"purse.deposited"', '"purse.deposited", "purse.paidIn"'))
        self.assertEqual(check().stderr, "")
        lua = self.folder / "parcels.lua"
        lua.write_text(lua.read_text().replace("purse.withdrawn", "purse.paid_in") + """
            saga("receipt", {input = {}, run = function() end, starts = {["purse.paid_in"] = function(_, meta) return meta.id, {} end}})""")
        self.assertRegex(check().stderr, r"(?s)(?=.*read model withdrawals handles purse.paidIn but not purse.deposited)"
                                         r"(?=.*reaction \S*receipt\S* handles purse.paidIn but not purse.deposited)")
        manifest.write_text(original.replace("parcel.ordered", "parcel.orderd"))
        failed = check()
        self.assertEqual(failed.returncode, 2)
        self.assertIn("manifest.json: views[totals].on[3]: parcel has no event 'orderd'; did you mean 'ordered'?", failed.stderr)
        for event, start, words in (("bv_room.posted", {"id": "event.text"}, "id: a personal field can only be an input"),
                                    ("bv_room.created", {"id": "meta.id", "when": {"event.kind": "x"}}, "when.event.kind: must be one of")):
            manifest.write_text(json.dumps({"sagas": [{"name": "greeting", "starts": {event: start}}]}))
            self.assertIn(words, check().stderr)


class sdk_test(unittest.TestCase):
    """The SDK without a node, with rules that the type checker accepts although they are wrong."""
    SCRIPT = """
        const { aggregate, reject, serve } = require(process.argv[1]);
        process.on("SIGUSR2", () => Promise.reject(new Error("outside of any call")));
        serve([aggregate("queue", {
          decide: {
            take: (state) => ({ taken: { item: state.items.shift() } }),
            clear: () => ({ cleared: {} }),
            promise: () => Promise.reject(new Error("returned")),
            float: () => (Promise.reject(new Error("floating")), []),
            timer: () => (setTimeout(() => { throw new Error("late"); }, 50), []),
            forget: () => (reject("empty"), []),
            hostile: () => { throw Object.assign(new Error(), { message: null }); },
          },
          wakeUp: (state) => void state.items.reverse(),
          evolve: { taken: (state) => void state.items.shift(), cleared: async () => { throw new Error("lost"); } },
        })], { path: process.argv[2] });"""

    def setUp(self) -> None:
        self.path = str(Path(self.enterContext(temporary_folder())) / "handler.sock")
        self.command = ["node", "-e", self.SCRIPT, f"{BUILD.name}/bv.js", self.path]
        self.start()

    def start(self) -> None:
        def listens() -> bool:
            with socket.socket(socket.AF_UNIX) as probe:
                return probe.connect_ex(self.path) == 0
        self.process = self.enterContext(subprocess.Popen(self.command, stderr=subprocess.PIPE, text=True))
        self.addCleanup(self.process.kill)
        eventually("the handler listens", listens)

    def post(self, body: bytes) -> tuple[int, bytes]:
        connection = http.client.HTTPConnection("localhost")
        connection.sock = socket.socket(socket.AF_UNIX)
        self.addCleanup(connection.close)
        connection.sock.connect(self.path)
        connection.request("POST", "/", body)
        response = connection.getresponse()
        return response.status, response.read()

    def decide_all(self, *commands: str) -> Any:
        calls = [{"id": 1 + index, "op": "decide", "type": "queue", "state": {"items": [1, 2, 3]}, "command": {command: {}}, "context": {}}
                 for index, command in enumerate(commands)]
        return json.loads(self.post(json.dumps({"protocol": 1, "calls": calls}).encode())[1])["answers"]

    def decide(self, command: str) -> Any:
        return self.decide_all(command)[0]

    def test_a_mistake_fails_only_its_own_call(self) -> None:
        mistakes = {"promise": "must not be async", "float": "floating", "forget": "write `return reject(", "hostile": "cannot be converted"}
        first, *failed, last = self.decide_all("take", *mistakes, "take")
        for answer, words in zip(failed, mistakes.values(), strict=True):
            self.assertIn(words, answer["failed"])
        self.assertEqual([first["state"], last["state"]], [{"items": [2, 3]}] * 2)
        assert self.process.stderr
        if "failed" not in self.decide("timer"):
            self.assertRegex(self.process.stderr.readline(), "after its call had ended.*late")
        self.assertIn("events", self.decide("take"))
        self.process.send_signal(signal.SIGUSR2)
        self.assertEqual(self.process.wait(60), 1)
        self.assertIn("outside of any call", self.process.stderr.read())

    def test_only_events_change_the_state(self) -> None:
        self.assertIn("evolve.cleared must not be async", self.decide("clear")["failed"])
        self.assertEqual(self.decide("take"), {"id": 1, "events": [{"taken": {"item": 1}}], "state": {"items": [2, 3]}})
        self.assertEqual(self.post(b" " * (128 * 2**20 + 1))[0], 413)

    def test_a_restart_replaces_the_socket_only_of_a_handler_that_has_ended(self) -> None:
        self.assertIn("EADDRINUSE", subprocess.run(self.command, capture_output=True, text=True, timeout=60).stderr)
        self.assertIn("events", self.decide("take"))
        self.process.kill()
        self.process.wait()
        self.start()
        self.assertIn("events", self.decide("take"))


if __name__ == "__main__":
    unittest.main()
