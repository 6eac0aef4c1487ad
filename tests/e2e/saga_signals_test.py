"""A run's owner signals it on every protocol and in both auth modes, and operators start runs."""
# covers: protocols/edge/sagas/run_commands.cpp
import json
import re
import unittest
from contextlib import closing
from pathlib import Path
from typing import Any

from bv_node import Node, binary, eventually, hosting, needs_apps, temporary_folder
from caf_clients import gateway_settings
from checked import Browser, Checked, bearer, code_of
from wires import WAYS, elements_of, run

RIDES = """
aggregate("rider", {
  state = {}, commands = {rent = {}}, events = {rented = {}},
  decide = function() return {"rented"} end, evolve = function() end})

saga("ride", {
  input = {bike = "text"},
  starts = {["rider.rented"] = function(event, meta) return meta.id, {bike = "b1"} end},
  owner_signals = {"returned", "approved"},
  run = function(run, input)
    local name, payload = run:wait({"returned", "stolen"})
    return {bike = input.bike, name = name, payload = payload, owner = run.owner}
  end})

saga("many-steps", {
  input = {},
  run = function(run)
    for step = 1, 40 do run:sleep(0.001) end
  end})
"""


class saga_signals_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        (self.folder / "rides.lua").write_text(RIDES)
        self.settings: dict[str, Any] = {"BV_LUA_FILES": self.folder / "rides.lua", **hosting()}

    def development_node(self) -> Node:
        settings = self.settings | gateway_settings() | {"BV_MQTT_ENABLED": "true"}
        return self.enterContext(closing(Node(self.folder, settings))).start()

    def test_only_the_owner_gets_through_on_each_protocol(self) -> None:
        node = self.development_node()
        self.assertTrue(node.request("POST", "/api/actors/rider/ada/rent", {}, "ada").ok)
        eventually("the run waits", lambda: node.request("GET", "/api/sagas/ride-ada").json.get("awaitedSignals"))
        [receive] = [one for one in elements_of(node) if (one.get("type"), one.get("command")) == ("saga", "receive")]
        approval = [{**receive, "id": "ride-ada"}]
        tokens = [run(binary(), "token", user, scope, "mqtt:connect").stdout.strip()
                  for user, scope in (("ada", "saga:signal"), ("eve", "*:any"), ("ada", "saga:manage"))]
        accepted = 0
        for name, way in (one for ways in WAYS.values() for one in ways.items()):
            codes = [way(node, approval, token)[0] for token in tokens]
            if codes != [None] * 3:
                self.assertEqual(codes, ["", "forbidden", "forbidden"], name)
                accepted += 1
        self.assertGreaterEqual(accepted, 12)
        self.assertEqual(len(node.request("GET", "/api/sagas/ride-ada").json["signals"]), accepted)
        self.assertEqual(code_of(node.request("POST", "/api/sagas/ride-ada/signals/stolen", {}, "ada")), "forbidden")
        for payload in ("a", "b"):  # a remembered rejection would make the second a reuse of the key
            foreign = node.request("POST", "/api/sagas/ride-ada/signals/approved", {"payload": payload}, "eve", "key")
            self.assertEqual(code_of(foreign), "forbidden")
        conditional = node.request("POST", "/api/sagas/ride-ada/signals/approved", {}, "ada",
                                   headers={"If-Match": '"1"'})
        self.assertEqual(code_of(conditional), "forbidden")

    def test_an_early_signal_is_invisible_until_an_operator_starts_the_run(self) -> None:
        node = self.development_node()
        for user in ("eve", "ada"):
            self.assertTrue(node.request("POST", "/api/sagas/ride-7/signals/returned", {"payload": user}, user).ok)
        self.assertEqual(node.request("GET", "/api/sagas/ride-7").status, 404)
        self.assertEqual(node.request("GET", "/api/sagas").json["items"], [])
        start = {"definition": "ride", "input": '{"bike": "b2"}', "owner": "ada"}
        self.assertEqual(code_of(node.request("POST", "/api/bv/sagas/ride-7/start", start, "ada")), "forbidden")
        ended = node.request("POST", "/api/bv/sagas/ride-7/start", start, "boss", headers={"Prefer": "wait=30"})
        self.assertEqual((ended.status, ended.json["status"]), (200, "completed"))
        self.assertEqual(json.loads(ended.json["output"]),
                         {"bike": "b2", "name": "returned", "payload": "ada", "owner": "ada"})

    @needs_apps
    def test_a_saga_of_an_application_rejects_a_start_without_input(self) -> None:
        self.settings |= hosting("wallet")
        node = self.development_node()
        built_in = node.request("POST", "/api/bv/sagas/top-up-1/start", {"definition": "top-up"}, "boss")
        self.assertEqual(code_of(built_in), "saga_input_invalid")

    def test_waiting_for_a_run_reads_its_state_only_at_the_end(self) -> None:
        node = self.development_node()

        def state_reads() -> float:
            return float(re.findall(r"^bv_views_total (.*)$", node.request("GET", "/metrics").body.decode(), re.M)[0])

        before = state_reads()
        ended = node.request("POST", "/api/bv/sagas/many-steps-1/start", {"definition": "many-steps", "input": "{}"},
                             "boss", headers={"Prefer": "wait=30"})
        self.assertEqual(ended.json["status"], "completed")
        self.assertLess(state_reads() - before, 10)

    def test_a_started_run_keeps_the_trace_and_correlation_of_its_request(self) -> None:
        node = self.development_node()
        trace = "4bf92f3577b34da6a3ce929d0e0e4736"
        headers = {"traceparent": f"00-{trace}-00f067aa0ba902b7-01", "X-Correlation-Id": "ticket-7", "Prefer": "wait=30"}
        start = {"definition": "ride", "input": '{"bike": "b2"}', "signal": {"name": "returned"}}
        ended = node.request("POST", "/api/bv/sagas/ride-7/start", start, "boss", headers=headers)
        self.assertEqual((ended.json["status"], ended.json["correlation"]), ("completed", "ticket-7"))
        last_event = node.request("GET", "/api/actors/saga/ride-7/events").json["items"][-1]
        self.assertEqual(last_event["traceId"], trace)

    def test_guests_customers_and_operator_keys_in_auth_mode_jwt(self) -> None:
        node = Checked.at(self.folder, self.settings | {"BV_ACCESS_ROLES": "guest rider:write"})
        self.enterContext(closing(node)).start()
        operator = bearer(node.key("callbacks", "--role", "admin", "--scope", "saga:manage", "--scope", "saga:read"))
        guest, stranger = Browser(node), Browser(node).sign_up("eve@example.com")
        owner = guest.principal()
        self.assertTrue(guest.request("POST", "/api/actors/rider/g/rent", {}).ok)
        eventually("the run has started", lambda: node.request("GET", "/api/sagas/ride-g", headers=operator).ok)
        approved = "/api/sagas/ride-g/signals/approved"
        self.assertEqual(code_of(guest.request("POST", approved, {})), "")
        self.assertEqual(code_of(stranger.request("POST", approved, {})), "forbidden")
        self.assertEqual(code_of(node.request("POST", approved, {})), "login_required")
        self.assertEqual(code_of(node.request("POST", approved, {}, headers=operator)), "")
        self.assertEqual(code_of(guest.request("GET", "/api/sagas/ride-g")), "scope_missing")
        self.assertEqual(code_of(guest.request("POST", "/api/sagas/ride-g/cancel", {})), "forbidden")
        escaped = {"payload": '"\\u0073ealed\\u003Aabc"'}
        self.assertEqual(code_of(guest.request("POST", approved, escaped)), "ciphertext_not_allowed")
        guest.sign_up("ada@example.com")
        self.assertEqual(code_of(guest.request("POST", "/api/sagas/ride-g/signals/returned", {})), "")
        output = eventually("the run has ended",
                            lambda: node.request("GET", "/api/sagas/ride-g", headers=operator).json.get("output"))
        self.assertEqual(json.loads(output)["owner"], owner)


if __name__ == "__main__":
    unittest.main(verbosity=2)
