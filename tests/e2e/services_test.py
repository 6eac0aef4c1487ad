"""Lua workflows call a mock HTTP service from a real node, receive callbacks and run queries; and the same in the simulator."""
# covers: protocols/services/http_services.cpp, protocols/services/settings.cpp, protocols/services/protocol.cpp
# covers: sim/world/services/scripted_service.cpp, sim/world/services/callback_sender.cpp
import base64
import json
import ssl
import subprocess
import threading
import tomllib
import unittest
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from bv_node import ROOT, Node, binary, build_kind, eventually, hosting, temporary_folder
from checked import Checked, bearer
from mock_service import MockService, Request, Response

TIMEOUT_S = 120
TOKEN = "sk_test_51abcdef"
WORKFLOWS = """
local call_input = {service = "text", segment = "text", attempts = "integer"}

aggregate("button", {
  state = {},
  commands = {press = call_input},
  events = {pressed = call_input},
  decide = function(_, command) return {"pressed", service = command.service, segment = command.segment, attempts = 1} end,
  evolve = function() end})

saga("call", {
  input = call_input,
  starts = {["button.pressed"] = function(event, meta) return meta.id, {service = event.service, segment = event.segment, attempts = 1} end},
  run = function(run, input)
    local response, fault = run:try(http(input.service, "POST", {"items", input.segment}, {json = {run = run.id}}), {attempts = input.attempts})
    if response then return {status = response.status, body = response.body, id = response.headers["x-id"]} end
    return {code = fault.code, status = fault.status, body = fault.body}
  end})

saga("many", {
  input = {service = "text", count = "integer", attempts = "integer"},
  run = function(run, input)
    local calls = {}
    for i = 1, input.count do calls[i] = http(input.service, "GET", {"items", tostring(i)}) end
    return #run:all(calls, {attempts = input.attempts, max_concurrency = input.count})
  end})

saga("notified", {
  input = {},
  run = function(run)
    run:call(http("plain", "POST", {"subscribe"}, {json = {url = run:callback("done")}}))
    local _, payload = run:wait({"done"}, hours(1))
    return payload
  end})

saga("listing", {
  input = {},
  run = function(run) return run:call(query("list_sagas", {definition = "listing"})).items[1].id end})

saga("billing", {
  input = {},
  run = function(run)
    for month = 1, 12 do
      run:sleep(days(30))
      run:call(http("bills", "POST", {"invoices"}, {json = {month = month}}), {attempts = 30})
    end
  end})
"""
SERVICES = """
[lua]
files = ["workflows.lua"]
[services.plain]
url = "{url}/v1"
token = "file:token"
headers = ["Api-Version: 3"]
[services.basic]
url = "{url}"
username = "ada"
password = "file:token"
idempotency_header = "Request-Id"
[services.keyed]
url = "{url}"
token = "file:token"
token_header = "X-Api-Key"
timeout_ms = 200
[services.paced]
url = "{url}"
requests_per_second = 20
timeout_ms = 500
[services.narrow]
url = "{url}"
max_concurrency = 2
[services.failing]
url = "{url}"
[services.trusted]
url = "{tls_url}"
authority = "ca/ca.crt"
[services.untrusted]
url = "{tls_url}"
"""


class services_case(unittest.TestCase):
    folder: Path
    mock: MockService
    node: Node
    operator = {"X-User-Id": "boss"}

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = Path(cls.enterClassContext(temporary_folder()))
        cls.bv("admin", "ca", "init", "--folder", "ca").check_returncode()
        cls.bv("admin", "ca", "issue", "--node", "mock", "--host", "127.0.0.1", "--ca", "ca", "--out", ".").check_returncode()
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(cls.folder / "mock.crt", cls.folder / "mock.key")
        cls.mock, tls_mock = MockService(), MockService(tls)
        cls.addClassCleanup(cls.mock.close)
        cls.addClassCleanup(tls_mock.close)
        (cls.folder / "token").write_text(TOKEN + "\n")
        (cls.folder / "workflows.lua").write_text(WORKFLOWS)
        (cls.folder / "node.toml").write_text(SERVICES.format(url=cls.mock.url, tls_url=tls_mock.url))

    @classmethod
    def start_node(cls, node: Node) -> None:
        cls.node = node
        node.config = cls.folder / "node.toml"
        node.settings |= {**hosting(), "BV_CLUSTER_SHARDS": 2, "BV_LOG_LEVEL": "debug"}
        cls.addClassCleanup(node.close)
        node.start()

    @classmethod
    def bv(cls, *arguments: str, text: str | None = None, timeout_s: int | None = TIMEOUT_S) -> subprocess.CompletedProcess[str]:
        return subprocess.run([binary(), *arguments], cwd=cls.folder, input=text, capture_output=True, text=True, timeout=timeout_s)

    def setUp(self) -> None:
        self.mock.requests.clear()
        self.respond_with(Response())
        self.runs = 0

    def respond_with(self, *responses: Response | None) -> None:
        """In order; the last one repeats."""
        remaining = list(responses)
        self.mock.respond = lambda request: remaining.pop(0) if len(remaining) > 1 else remaining[0]

    def start(self, definition: str, **fields: object) -> str:
        self.runs += 1
        run = f"{definition}-{self._testMethodName[5:45]}{self.runs}"
        response = self.node.request("POST", f"/api/bv/sagas/{run}/start", {"definition": definition, "input": json.dumps(fields)},
                                     headers=self.operator)
        self.assertTrue(response.ok, response.body)
        return run

    def ended(self, run: str) -> Any:
        def state_if_ended() -> Any:
            state = self.node.request("GET", f"/api/sagas/{run}", headers=self.operator).json
            return state if state.get("status") in ("completed", "compensated", "parked") else None
        return eventually(f"{run} ends", state_if_ended)

    def output(self, run: str) -> Any:
        state = self.ended(run)
        self.assertEqual(state["status"], "completed", state)
        return json.loads(state["output"])

    def call(self, service: str, segment: str = "a", attempts: int = 1) -> Any:
        return self.output(self.start("call", service=service, segment=segment, attempts=attempts))

    def callback_path(self) -> str:
        url = urlsplit(json.loads(eventually("the service is called", lambda: self.mock.requests)[0].body)["url"])
        self.assertEqual(url.netloc, f"127.0.0.1:{self.node.port}")
        return str(url.path)


class node_test(services_case):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.start_node(Node(cls.folder, {"BV_AUTH_OPERATORS": "boss"}))

    def test_a_request_has_its_path_credentials_and_trace(self) -> None:
        self.respond_with(Response(201, b"made", {"X-Id": "7"}))
        trace = "4bf92f3577b34da6a3ce929d0e0e4736"
        self.node.request("POST", "/api/actors/button/traced/press", {"service": "plain", "segment": "a/b ü?", "attempts": 1},
                          headers=self.operator | {"traceparent": f"00-{trace}-00f067aa0ba902b7-01"})
        run = "call-traced"
        self.assertEqual(self.output(run), {"status": 201, "body": "made", "id": "7"})
        self.call("basic")
        self.call("keyed")
        self.call("plain")
        plain, basic, keyed, again = self.mock.requests
        self.assertEqual((plain.path, json.loads(plain.body)), ("/v1/items/a%2Fb%20%C3%BC%3F", {"run": run}))
        self.assertEqual([plain.headers.get_all(name) for name in ("Authorization", "Api-Version", "Content-Type")],
                         [[f"Bearer {TOKEN}"], ["3"], ["application/json"]])
        self.assertIn(trace, plain.headers["traceparent"])
        self.assertEqual(basic.headers["Authorization"], "Basic " + base64.b64encode(f"ada:{TOKEN}".encode()).decode())
        self.assertEqual((len(basic.headers["Request-Id"]), basic.headers["Idempotency-Key"]), (36, None))
        self.assertEqual((keyed.headers["X-Api-Key"], keyed.headers["Authorization"]), (TOKEN, None))
        self.assertNotEqual(again.headers["Idempotency-Key"], plain.headers["Idempotency-Key"])

    def test_failures_have_their_codes_and_show_no_secret(self) -> None:
        for response, expected in [(Response(404, b"gone"), {"code": "http_404", "status": 404, "body": "gone"}),
                                   (Response(409, b"taken"), {"code": "http_409", "status": 409, "body": "taken"}),
                                   (Response(422, TOKEN.encode()), {"code": "http_422", "status": 422, "body": "[redacted]"}),
                                   (Response(401, TOKEN.encode()), {"code": "http_401"}),
                                   (Response(307, b"", {"Location": self.mock.url + "/elsewhere"}), {"code": "http_307"}),
                                   (None, {"code": "service_connection_lost"})]:
            self.respond_with(response)
            self.assertEqual(self.call("plain"), expected)
        self.assertEqual(self.call("plain", ".."), {"code": "http_request_invalid"})
        undeclared = self.ended(self.start("call", service="undeclared", segment="a", attempts=1))
        self.assertEqual((undeclared["status"], undeclared["fault"]["code"]), ("parked", "service_unknown"))
        self.assertEqual({request.path for request in self.mock.requests}, {"/v1/items/a"})
        self.assertEqual(len(self.mock.requests), 6)
        eventually("the operator is told", lambda: "401; check the service's credentials" in self.node.log)
        for file in [self.node.log_file, *(self.folder / "data").rglob("*.log")]:
            self.assertNotIn(TOKEN.encode(), file.read_bytes(), file)

    def test_the_key_is_the_same_after_503_and_a_kill(self) -> None:
        killed = threading.Event()
        self.addCleanup(killed.set)

        def respond(request: Request) -> Response | None:
            count = len(self.mock.requests)
            if count == 3:
                killed.wait(TIMEOUT_S)
            return {1: Response(503, b"", {"Retry-After": "1"}), 2: Response(503), 3: None, 4: Response(409)}.get(count, Response())
        self.mock.respond = respond
        run = self.start("call", service="plain", segment="a", attempts=6)
        eventually("the third attempt is in progress", lambda: len(self.mock.requests) == 3)
        self.node.kill()
        killed.set()
        self.node.start()
        self.assertEqual(self.output(run)["status"], 200)
        self.assertEqual(len(self.mock.requests), 5)
        self.assertEqual(len({request.headers["Idempotency-Key"] for request in self.mock.requests}), 1)
        self.assertGreaterEqual(self.mock.requests[1].at - self.mock.requests[0].at, 1)

    def test_a_silent_service_times_out(self) -> None:
        done = threading.Event()
        self.addCleanup(done.set)
        self.mock.respond = lambda request: Response() if done.wait(TIMEOUT_S) else None
        self.assertEqual(self.call("keyed"), {"code": "service_timeout"})

    def test_waiting_for_the_rate_limit_is_no_failure(self) -> None:
        self.assertEqual(self.output(self.start("many", service="paced", count=25, attempts=1)), 25)
        self.assertGreater(self.mock.requests[-1].at - self.mock.requests[0].at, 0.9)

    def test_connections_are_limited_and_reused(self) -> None:
        self.assertEqual(self.output(self.start("many", service="narrow", count=30, attempts=1)), 30)
        self.assertLessEqual(len({request.client_port for request in self.mock.requests}), 2)

    def test_the_breaker_opens(self) -> None:
        self.respond_with(Response(500))
        self.assertEqual(self.ended(self.start("many", service="failing", count=20, attempts=1))["status"], "compensated")
        self.assertEqual(self.call("failing"), {"code": "circuit_open"})
        self.assertEqual(len(self.mock.requests), 20)
        self.assertIn('bv_service_breaker_state{service="failing"} 1', self.node.request("GET", "/metrics").body.decode())

    def test_tls_needs_a_trusted_certificate(self) -> None:
        self.assertEqual(self.call("trusted")["status"], 200)
        self.assertEqual(self.call("untrusted"), {"code": "service_unreachable"})

    def test_a_callback_delivers_its_body_once(self) -> None:
        run = self.start("notified")
        path = self.callback_path()
        payload = "ü" * 32_768
        attempts = [("GET", path, None), ("POST", path[:-32] + "0" * 32, b""), ("POST", path.replace(run, "notified-other"), b""),
                    ("POST", path, b"\xff"), ("POST", path, payload.encode() + b"x"), ("POST", path, b"locked")]
        self.assertEqual([self.node.request(*attempt).status for attempt in attempts], [405, 404, 404, 400, 413, 200])
        self.assertEqual(self.output(run), "locked")
        self.assertEqual([self.node.request("PUT", path, body).status for body in (b"locked", payload.encode())], [200, 409])
        eventually("the requests are logged", lambda: self.node.log.count("/api/bv/callbacks/") >= 8)
        self.assertNotIn(path[-32:], self.node.log)

    def test_a_query_sees_what_was_committed_before_it(self) -> None:
        run = self.start("listing")
        self.assertEqual(self.output(run), run)

    def test_the_embedded_node_calls_services(self) -> None:
        script = """saga("call-1"):start_run{definition = "call", input = '{"service": "plain", "segment": "a", "attempts": 1}'}
                    print(await(saga("call-1"), function(run) return run.status == "completed" end, 30).output)"""
        done = self.bv("repl", "--embedded", "--config", "node.toml", "--lua", "workflows.lua", "-", text=script)
        self.assertIn('"status":200', done.stdout, done.stderr)


class logins_test(services_case):
    def test_a_callback_needs_no_login_in_any_tenant_and_guessing_is_limited(self) -> None:
        node = Checked.at(self.folder, {"BV_RATES_COMMANDS_PER_ADDRESS": 5})
        self.start_node(node)
        self.operator = bearer(node.key("root", "--role", "admin", "--tenant", "acme"))
        run = self.start("notified")
        path = self.callback_path()
        self.assertEqual(node.request("POST", path.replace("/acme/", "/default/"), b"x").status, 404)
        self.assertEqual(node.request("POST", path, b"a=1", headers={"Content-Type": "text/plain", "Authorization": "Bearer other"}).status, 200)
        self.assertEqual(self.output(run), "a=1")
        self.assertEqual([node.request("POST", path[:-32] + "0" * 32, b"").status for _ in range(5)], [404] * 4 + [429])


class simulator_test(services_case):
    YEAR = """name = "year"
seeds = "1..3"
[world]
nodes = {nodes}
replicas = {replicas}
[phases]
chaos = "361d"
[[clock]]
node = "each"
drift_ppm = {{ min = -50, max = 50 }}
[[service]]
name = "bills"
path = "/invoices"
fail_percent = 30
lost_percent = 30
deduplicate = {deduplicate}
[[client]]
name = "staff"
steps = [{{ ask = "saga/billing-1", command = "startRun", body = '{{"definition": "billing"}}' }}]
[[fault]]
do = "crash"
every = "20d..40d"
[[expect_calls]]
service = "bills"
min = 12
max = 12
distinct = true
"""

    def simulate(self, scenario: str, *options: str) -> subprocess.CompletedProcess[str]:
        (self.folder / "scenario.toml").write_text(scenario)
        timeout_s = None if build_kind() == "instrumented" else TIMEOUT_S  # Meson's timeout still applies
        return self.bv("sim", "run", "scenario.toml", "--lua", "workflows.lua", *options, timeout_s=timeout_s)

    def test_a_year_bills_each_month_once_and_on_time(self) -> None:
        for nodes, replicas, seeds in ((1, 0, "1..3"), (3, 3, "1")):
            done = self.simulate(self.YEAR.format(nodes=nodes, replicas=replicas, deduplicate="true"), "--seeds", seeds)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_a_service_that_does_not_deduplicate_is_caught_and_shrunk(self) -> None:
        done = self.simulate(self.YEAR.format(nodes=1, replicas=0, deduplicate="false"))
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertIn("extra_effect", done.stdout)
        [shrunk] = self.folder.rglob("year*.toml")
        plan = tomllib.loads(shrunk.read_text())
        self.assertNotIn("fault", plan)
        self.assertNotEqual(plan["phases"]["chaos"], "361d")
        self.assertEqual((plan["service"][0]["deduplicate"], plan["expect_calls"][0]["distinct"]), (False, True))

    def test_a_scripted_service_calls_back_through_a_crash(self) -> None:
        done = self.simulate("""name = "callback"
seeds = "1..5"
[phases]
chaos = "30m"  # the service repeats a lost callback after a growing delay
[network]
loss_percent = 10
duplicate_percent = 10
[[service]]
name = "plain"
path = "/subscribe"
status = 503
[[service]]
name = "plain"
path = "/subscribe"
callback = true
callback_after = "5s..10s"
callback_body = "locked"
[[client]]
name = "staff"
steps = [{ ask = "saga/notified-1", command = "startRun", body = '{"definition": "notified"}' },
         { ask = "saga/listing-1", command = "startRun", body = '{"definition": "listing"}' }]
[[fault]]
do = "crash"
at = "4s"
down = "20s"
[[expect]]
entity = "saga/notified-1"
path = "output"
in = ['"locked"']
[[expect]]
entity = "saga/listing-1"
path = "output"
in = ['"listing-1"']
""")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_regression_scenarios_pass(self) -> None:
        for name in ("conflict_in_progress", "events_after_restart"):
            scenario = ROOT / "tests/sim/regressions" / name
            done = self.bv("sim", "run", f"{scenario}.toml", "--lua", f"{scenario}.lua")
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
