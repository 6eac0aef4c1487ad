"""`[sagas]`: payloads above the default limits park their run until the limit is raised, and retries can outlast an outage."""
import hashlib
import json
import subprocess
import unittest
from urllib.parse import urlsplit

from bv_node import binary, eventually, hosting
from cluster import Cluster
from mock_service import Response
from workflow_case import workflow_case

LIMIT = 4 << 20
RAISED = f"[sagas]\npayload_size_bytes_max = {LIMIT}\n"
CODE = """
saga("fetch", {
  input = {calls = "integer", size = "integer"},
  run = function(run, input)
    local calls, voids, size = {}, {}, 0
    for i = 1, input.calls do
      calls[i] = http("provider", "POST", {"items", tostring(i)}, {body = ("x"):rep(input.size)})
      voids[i] = http("provider", "DELETE", {"items", tostring(i)})
    end
    for _, response in ipairs(run:all(calls, {compensate = voids})) do size = size + #response.body end
    return size
  end})

saga("eager", {
  input = {},
  run = function(run) run:call(http("provider", "POST", {"items", "1"}), {retry_delay = milliseconds(10)}) end})

saga("relay", {
  input = {document = {"text", max = 4194304}},
  run = function(run, input)
    local response = run:call(http("provider", "POST", {"first"}, {body = input.document}))
    run:wait("go")
    run:call(http("provider", "POST", {"second"}, {body = response.body}))
    return #input.document
  end})

saga("rows", {
  input = {},
  run = function(run)
    local rows = run:call(http("provider", "GET", {"rows"})).json
    run:call(http("provider", "POST", {"copy"}, {json = rows}))
  end})

saga("notified", {
  input = {},
  run = function(run)
    run:call(http("provider", "POST", {"subscribe"}, {body = run:callback("done")}))
    local _, _, called_back = run:wait("done")
    local _, _, signalled = run:wait("more")
    return {#called_back, #signalled}
  end})
"""


class limits_test(workflow_case):
    def test_an_oversized_payload_parks_its_run_until_the_limit_is_raised(self) -> None:
        self.deploy(CODE)
        runs = {}
        for name, calls, request_size, response_size, code in [("response", 1, 1, 70_000, "saga_payload_too_large"),
                                                               ("request", 1, 300_000, 5000, "saga_payload_too_large"),
                                                               ("step", 100, 1, 5000, "saga_step_too_large")]:
            self.mock.respond = lambda request: Response(200, b"x" * response_size)
            run = self.start("fetch", name, calls=calls, size=request_size)
            fault = self.rests(run, "parked")["fault"]
            self.assertEqual(fault["code"], code)
            self.assertIn("payload_size_bytes_max", fault["message"])
            runs[run] = (calls, response_size)
        keys = {request.headers["Idempotency-Key"] for request in self.mock.requests}
        self.assertEqual(len(keys), 101, "the oversized request was not sent")
        too_large = {"definition": "relay", "input": json.dumps({"document": "x" * 300_000})}
        rejected = self.node.request("POST", "/api/bv/sagas/relay-1/start", too_large, headers=self.operator)
        self.assertIn("payload_size_bytes_max", rejected.json["detail"])

        self.deploy(CODE, RAISED)
        for run, (calls, response_size) in runs.items():
            self.mock.respond = lambda request: Response(200, b"x" * response_size)
            self.bv("deadletters", "redrive", run)
            self.assertEqual(self.rests(run, "completed")["output"], str(calls * response_size))
        self.assertEqual({request.method for request in self.mock.requests}, {"POST"})
        self.assertEqual(len({request.headers["Idempotency-Key"] for request in self.mock.requests} - keys), 1)

    def test_callbacks_and_signals_have_the_raised_limit(self) -> None:
        self.deploy(CODE, RAISED)
        run = self.waiting(self.start("notified", "1"))
        callback = urlsplit(self.mock.requests[0].body.decode()).path
        self.assertEqual(self.node.request("POST", callback, b"x" * (LIMIT + 1)).json["code"], "callback_payload_too_large")
        self.assertEqual(self.node.request("POST", callback, b"x" * LIMIT).status, 200)
        self.bv("sagas", "signal", run, "more", "-", text="y" * LIMIT)
        self.assertEqual(json.loads(self.rests(run, "completed")["output"]), [LIMIT, LIMIT])

    def test_lua_decodes_and_encodes_4_mib_of_small_objects(self) -> None:
        rows = json.dumps([{"id": 100_000 + number, "name": "row"} for number in range(LIMIT // 27)], separators=(",", ":")).encode()
        self.mock.respond = lambda request: Response(200, rows if request.path == "/rows" else b"{}")
        self.deploy(CODE, RAISED)
        self.rests(self.start("rows", "1"), "completed")
        self.assertTrue(self.mock.requests[-1].body == rows)

    def test_the_embedded_repl_takes_the_limit_from_its_config(self) -> None:
        script = """local run = start_saga("relay", "1", {document = ("x"):rep(2000000)})
                    print(await(run, function(state) return #state.awaited_signals > 0 end, 60).status)"""
        words = [binary(), "repl", "--embedded", "--apps", "none", "--config", self.write_project(CODE, RAISED), "--lua", "node.lua", "-"]
        done = subprocess.run(words, cwd=self.folder, input=script, capture_output=True, text=True, timeout=120)
        self.assertEqual(done.stdout, "running\n", done.stderr)
        self.assertEqual(len(self.mock.requests[0].body), 2_000_000)

    def test_the_config_is_checked(self) -> None:
        self.deploy(CODE)
        for setting, advice in [(f"payload_size_bytes_max = {LIMIT + 1}", "65536 to 4194304"), ('default_retry = "long"', '"short" or "persistent"')]:
            self.assertIn(advice, self.bv("node", "--check", "--config", self.write_project(CODE, f"[sagas]\n{setting}", "new"), code=2).stderr)

    def test_persistent_retries_outlast_the_short_ones(self) -> None:
        self.mock.respond = lambda request: Response(503 if request.method == "POST" else 200)
        self.deploy(CODE)
        self.rests(self.start("fetch", "short", calls=1, size=1), "compensated")
        self.assertEqual(self.requests().count("POST /items/1"), 6)

        self.deploy(CODE, '[sagas]\ndefault_retry = "persistent"')
        run = self.start("fetch", "persistent", calls=1, size=1)
        eventually("the sixth attempt has failed", lambda: any(step["failedAttempts"] >= 6 for step in self.state(run)["steps"]))
        self.assertEqual(self.state(run)["status"], "running")

    def test_a_step_that_sets_only_its_delay_keeps_the_configured_attempts(self) -> None:
        self.mock.respond = lambda request: Response(503)
        self.deploy(CODE, '[sagas]\ndefault_retry = "persistent"')
        self.start("eager", "one")
        eventually("there is a seventh attempt", lambda: len(self.requests()) > 6)


class cluster_test(workflow_case):
    def test_an_input_a_request_and_a_response_of_4_mib_survive_a_restart_of_three_nodes(self) -> None:
        document = ("abcdefghijklmnopqrstuvwxyz" * (LIMIT // 26 + 1))[:LIMIT - len('{"document": ""}')]
        response = hashlib.sha256(b"first").hexdigest().encode() * (LIMIT // 64)
        self.mock.respond = lambda request: Response(200, response if request.path == "/first" else b"{}")
        config = self.write_project(CODE, RAISED)
        settings = {**hosting(), "BV_LUA_FILES": self.folder / "node.lua", "BV_CLUSTER_ELECTION_TIMEOUT_MS": 1000}
        cluster = Cluster(self.folder, shards=1, settings=settings)
        self.addCleanup(cluster.close)
        for node in cluster.nodes.values():
            node.config = config
        cluster.start()
        [leader] = cluster.leaders("a")
        self.node = next(node for name, node in cluster.nodes.items() if name != leader)

        run, start = "relay-1", {"definition": "relay", "input": json.dumps({"document": document})}
        eventually("the new cluster accepts workflows",
                   lambda: self.node.request("POST", f"/api/bv/sagas/{run}/start", start, headers=self.operator).ok, interval_s=0.5)
        eventually("the response is stored", lambda: self.state(run).get("awaitedSignals"), interval_s=0.5)
        for node in cluster.nodes.values():
            node.kill()
        cluster.start()
        self.assertIn("1 replayed, 0 would break", self.bv("sagas", "check", "--config", config).stdout)
        self.bv("sagas", "signal", run, "go")
        state = eventually("the run has ended", lambda: (seen := self.state(run)).get("endedAt") and seen, interval_s=0.5)
        self.assertEqual((state["status"], state["output"]), ("completed", str(len(document))))
        for path, body in [("/first", document.encode()), ("/second", response)]:
            sent = [request for request in self.mock.requests if request.path == path]
            self.assertEqual(len({request.headers["Idempotency-Key"] for request in sent}), 1, path)
            self.assertTrue(all(request.body == body for request in sent), path)


if __name__ == "__main__":
    unittest.main(verbosity=2)
