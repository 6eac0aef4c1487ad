"""Device credentials, twins, alerts and shelf sensors on a real node."""
# covers: actors/devices/adapters/credential_routes.cpp, actors/devices/adapters/protocol.cpp
# covers: actors/devices/adapters/device_credentials.cpp, actors/devices/adapters/device_secrets.cpp
# covers: actors/devices/adapters/twin_deltas.cpp, actors/devices/adapters/twin_patches.cpp
# covers: actors/devices/sagas/shelf_claims.cpp
import json
import time
import unittest
from pathlib import Path
from typing import Any

from bv_node import Answer, eventually, hosting, temporary_folder
from checked import Checked, bearer, code_of
from mqtt_client import Client
from mqtt_packets import V5
from web_socket import WebSocket

DEVICES, GROUPS = "/api/bv/devices", "/api/bv/device-groups"
NOT_AUTHORIZED, PAYLOAD_INVALID = 0x87, 0x99
REVOKED = {"type": "close", "code": 4401}


def is_stored(node: Checked, text: str) -> bool:
    return any(text.encode() in file.read_bytes() for file in (node.folder / "data").rglob("*") if file.is_file())


class fleet_test(unittest.TestCase):
    node: Checked
    admin_key: str

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Checked.at(Path(cls.enterClassContext(temporary_folder())), hosting("devices", "shop") | {
            "BV_NODE_SAMPLE_DATA": "false", "BV_MQTT_ENABLED": "true"})
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        cls.admin_key = cls.node.key("root", "--role", "admin")

    def ask(self, token: str, method: str, path: str, body: object = None) -> Answer:
        answer: Answer = self.node.request(method, path, body, headers=bearer(token))
        return answer

    def admin(self, method: str, path: str, body: object = None) -> Any:
        answer = self.ask(self.admin_key, method, path, body)
        self.assertTrue(answer.ok, answer.body)
        return answer.json

    def device(self, name: str) -> str:
        self.admin("PUT", f"{DEVICES}/{name}", {})
        return str(self.admin("POST", f"{DEVICES}/{name}/tokens")["token"])

    def send(self, token: str, device: str, **values: object) -> None:
        self.assertEqual(self.ask(token, "POST", f"/api/bv/telemetry/devices/{device}", values).json["accepted"], 1)

    def connected(self, name: str, token: str, version: int = V5, **options: Any) -> Client:
        client = self.enterContext(Client(self.node.mqtt_port, version))
        self.assertEqual(client.connect(name, user=name, password=token, **options).code, 0)
        return client

    def desire(self, device: str, **properties: object) -> None:
        self.admin("POST", f"{DEVICES}/{device}/desired", {"patch": json.dumps(properties)})

    def test_a_device_that_reconnects_gets_the_desired_state_that_it_missed(self) -> None:
        """eclipse-ditto/ditto#696 and Azure/iotedge#2757."""
        for name, version, options, topic in [("valve", V5, {"session_expiry": 60}, "devices/valve/twin/desired"), ("pump", 4, {}, "devices/pump/#")]:
            token = self.device(name)
            device = self.connected(name, token, version, clean=False, **options)
            self.assertEqual(device.subscribe(topic), [1])
            self.assertEqual(json.loads(device.receive().text), {"version": 1, "delta": {}})
            self.desire(name, flow=5)
            self.assertEqual(json.loads(device.receive().text), {"version": 2, "delta": {"flow": 5}})
            self.assertEqual(device.publish(f"devices/{name}/twin/reported", '{"flow": 5}').code, 0)
            device.disconnect()
            self.desire(name, mode="eco")
            self.desire(name, limit=2)
            message = self.connected(name, token, version, clean=False, **options).receive()
            self.assertEqual((message.topic, json.loads(message.text)),
                             (f"devices/{name}/twin/desired", {"version": 4, "delta": {"limit": 2, "mode": "eco"}}))

    def test_patches_over_mqtt_keep_their_order_and_need_permission(self) -> None:
        device, _ = self.connected("counter", self.device("counter")), self.device("other")
        topic = "devices/counter/twin/reported"
        for number in range(50):
            device.send_publish(topic, json.dumps({"n": number, f"after{number - 1}": None, f"after{number}": 1}))
        self.assertEqual(device.publish(topic, '{"done": true}', qos=2).code, 0)
        self.assertEqual(json.loads(self.admin("GET", f"{DEVICES}/counter")["reported"]["json"]), {"n": 49, "after49": 1, "done": True})
        self.assertEqual([device.publish(topic, payload).code for payload in ("", "[1]", b'{"a": "\xff"}', "{" * 40000)], [PAYLOAD_INVALID] * 4)
        self.assertEqual([device.publish(f"devices/{path}", "{}").code for path in ("other/twin/reported", "counter/twin/desired")],
                         [NOT_AUTHORIZED] * 2)
        self.assertEqual(device.subscribe("devices/other/twin/desired", "devices/other/#", "devices/+/twin/desired"), [NOT_AUTHORIZED] * 3)
        self.admin("POST", f"{DEVICES}/counter/disable")
        self.assertEqual(device.wait_closed().code, NOT_AUTHORIZED)

    def test_a_gateway_gets_the_deltas_of_its_tenant(self) -> None:
        admin, key = (self.node.key(role, "--role", role, "--tenant", "acme") for role in ("admin", "device_gateway"))
        self.assertTrue(self.ask(admin, "PUT", f"{DEVICES}/old", {}).ok)
        gateway = self.connected("gateway", key)
        self.assertEqual(gateway.subscribe("devices/+/twin/desired"), [1])
        self.assertEqual(gateway.receive().topic, "devices/old/twin/desired")
        self.device("elsewhere")
        self.assertTrue(self.ask(admin, "PUT", f"{DEVICES}/new", {}).ok)
        self.assertEqual(gateway.receive().topic, "devices/new/twin/desired")
        self.assertEqual(self.connected("app", admin).publish("devices/old/twin/desired", '{"on": true}').code, 0)
        self.assertEqual(json.loads(gateway.receive().text), {"version": 2, "delta": {"on": True}})

    def test_a_token_gives_access_to_its_own_device_only(self) -> None:
        token, _ = self.device("a_b@home"), self.device("neighbour")
        own, patch = f"{DEVICES}/a_b@home", {"patch": '{"on": true}'}
        self.admin("POST", own + "/desired", {"patch": '{"on": true, "level": 3}'})
        self.assertTrue(self.ask(token, "POST", own + "/reported", patch).ok)
        state = self.ask(token, "GET", own).json
        self.assertEqual((json.loads(state["delta"]), state["desired"]["version"]), ({"level": 3}, 2))
        self.assertEqual(set(state["tokens"][0]), {"id", "createdAt"})
        for method, path, body, code in [
                ("GET", f"{DEVICES}/neighbour", None, "not_yours"), ("POST", f"{DEVICES}/neighbour/reported", patch, "not_yours"),
                ("POST", f"{DEVICES}/unborn/reported", patch, "device_unknown"), ("GET", DEVICES, None, "not_yours"),
                ("POST", own + "/desired", patch, "scope_missing"), ("POST", own + "/tokens", None, "scope_missing"),
                ("GET", "/api/bv/alerts", None, "scope_missing")]:
            self.assertEqual(code_of(self.ask(token, method, path, body)), code, path)
        for wrong in (token[:-1] + ("1" if token.endswith("0") else "0"), "bvd_", "bvd_AA_00", "bvd_Lw_00"):
            self.assertEqual(code_of(self.ask(wrong, "GET", own)), "bad_token")
        self.assertNotIn(token[-32:].encode(), self.node.all_that_it_wrote())

    def test_a_gateway_reports_for_many_devices_of_its_tenant(self) -> None:
        gateway, foreign = (self.node.key("z2m", "--role", "device_gateway", "--tenant", tenant) for tenant in ("default", "acme"))
        for name in ("bulb-1", "bulb-2"):
            self.device(name)
            self.assertTrue(self.ask(gateway, "POST", f"{DEVICES}/{name}/reported", {"patch": '{"on": true}'}).ok)
            self.send(gateway, name, power=4)
        self.assertEqual(code_of(self.ask(gateway, "POST", f"{DEVICES}/bulb-1/tokens")), "scope_missing")
        self.assertEqual(self.ask(foreign, "GET", f"{DEVICES}/bulb-1").status, 404)

    def test_revoking_disabling_and_removing_close_open_connections(self) -> None:
        for name, method, action in [("revoked", "DELETE", "/tokens/{}"), ("disabled", "POST", "/disable"), ("removed", "DELETE", "")]:
            token, path = self.device(name), f"{DEVICES}/{name}"
            stream = WebSocket(self.node.port, bearer(token))
            self.addCleanup(stream.close)
            self.admin(method, path + action.format(self.ask(token, "GET", path).json["tokens"][0]["id"]))
            self.assertEqual(code_of(self.ask(token, "GET", path)), "bad_token", name)
            self.assertEqual(stream.next(), REVOKED)

    def test_a_provisioning_key_gives_each_device_one_token(self) -> None:
        self.admin("PUT", f"{GROUPS}/meters", {"name": "Meters"})
        old_key, key = (self.admin("POST", f"{GROUPS}/meters/key")["key"] for _ in range(2))
        request = {"device": "meter-1", "name": "Cellar", "nonce": "0123456789abcdef"}

        def provision(with_key: str, **more: str) -> Answer:
            return self.ask(with_key, "POST", "/api/bv/provision", request | more)

        self.assertEqual([code_of(provision(wrong)) for wrong in (old_key, self.admin_key, "")], ["bad_token"] * 3)
        self.assertEqual([provision(key, **bad).status for bad in ({"nonce": "short"}, {"device": ""}, {"device": "a/b"}, {"device": "a+b"})],
                         [400] * 4)
        first = provision(key)
        self.assertEqual((first.status, first.headers["cache-control"]), (201, "no-store"))
        self.assertEqual(provision(key).json, first.json, "a repeated request gets the same token")
        self.assertEqual(code_of(provision(key, nonce="another device's nonce")), "device_exists")
        self.assertEqual(code_of(self.ask(key, "GET", f"{DEVICES}/meter-1")), "bad_token")
        self.admin("DELETE", f"{GROUPS}/meters/key")
        self.assertEqual(code_of(provision(key, device="meter-2")), "bad_token")
        state = self.ask(first.json["token"], "GET", f"{DEVICES}/meter-1").json
        self.assertEqual((state["name"], state["group"]), ("Cellar", "meters"))

    def test_the_replacement_of_a_removed_device_gets_neither_its_token_nor_its_sessions(self) -> None:
        self.admin("PUT", f"{GROUPS}/spares", {})
        key, path = self.admin("POST", f"{GROUPS}/spares/key")["key"], f"{DEVICES}/m2"

        def provision() -> Any:
            return self.ask(key, "POST", "/api/bv/provision", {"device": "m2", "nonce": "n" * 16}).json

        def resumes(token: str) -> list[bool]:
            found = []
            for client_id in ("m2", "firmware-m2"):
                with Client(self.node.mqtt_port, V5) as client:
                    connack = client.connect(client_id, user="m2", password=token, clean=False, session_expiry=60)
                    self.assertEqual((connack.code, client.subscribe("devices/m2/cmd")), (0, [1]))
                    found.append(connack.session_present)
                    client.disconnect()
            return found

        old = provision()
        self.assertEqual([resumes(old["token"]) for _ in range(2)], [[False, False], [True, True]])
        self.admin("DELETE", f"{path}/tokens/{old['id']}")
        self.admin("DELETE", path)
        self.admin("PUT", path, {"group": "spares"})
        new = provision()
        with self.subTest("token"):
            self.assertEqual(code_of(self.ask(old["token"], "GET", path)), "bad_token")
            self.assertEqual(provision(), new)
        self.assertEqual([resumes(new["token"]) for _ in range(2)], [[False, False], [True, True]])

    def test_a_range_without_until_ends_now(self) -> None:
        self.send(self.device("logger"), "logger", t=1)
        for view in ("points", "buckets"):
            self.assertEqual(len(self.admin("GET", f"/api/bv/telemetry/devices/logger/{view}?series=t&from=1970-01-02T00:00:00Z")["items"]), 1)

    def test_only_a_comparison_needs_a_value(self) -> None:
        self.device("probe")
        path = "/api/bv/alert-rules/probe"
        conditions = [{"kind": "anomaly", "series": "t"}, {"kind": "silent", "silentSeconds": 3600}, {"kind": "above", "series": "t"}]
        missing = self.ask(self.admin_key, "PUT", path, {"name": "Probe", "device": "probe", "conditions": conditions})
        self.assertEqual(missing.status, 400)
        self.assertIn("conditions[2].value", json.dumps(missing.json))
        self.admin("PUT", path, {"name": "Probe", "device": "probe", "conditions": [*conditions[:2], {"kind": "above", "series": "t", "value": 0}]})
        self.assertEqual([one["value"] for one in self.admin("GET", path)["definition"]["conditions"]], [0, 0, 0])

    def test_an_alert_that_a_user_cleared_returns_after_a_short_break(self) -> None:
        token = self.device("cooler")
        self.admin("PUT", "/api/bv/alert-rules/cooler", {"name": "Warm", "device": "cooler", "clearAfterSeconds": 60,
                                                         "conditions": [{"kind": "above", "series": "t", "value": -15}]})

        def open_alerts() -> Any:
            return [row["id"] for row in self.admin("GET", "/api/bv/alerts?open=true&device=cooler")["items"]]

        now_s = int(time.time())
        self.send(token, "cooler", time=now_s - 3, t=-5)
        first, = eventually("the alert is raised", open_alerts)
        self.admin("POST", f"/api/bv/alerts/{first}/clear")
        self.send(token, "cooler", time=now_s - 2, t=-20)
        self.send(token, "cooler", time=now_s - 1, t=-2)
        eventually("another is raised", lambda: set(open_alerts()) - {first})

    def test_an_alert_is_mailed_acknowledged_and_cleared(self) -> None:
        token, staff = self.device("freezer"), self.node.key("sam", "--role", "staff")
        self.admin("PUT", "/api/bv/alert-rules/warm", {"name": "Too warm", "device": "freezer", "severity": "critical",
                                                       "notify": [{"email": "ops@example.com"}],
                                                       "conditions": [{"kind": "above", "series": "temperature", "value": -15}]})
        self.send(token, "freezer", temperature=-3.5)

        def open_alerts() -> Any:
            return self.ask(staff, "GET", "/api/bv/alerts?open=true&device=freezer").json["items"]

        path = "/api/bv/alerts/" + eventually("the alert is raised", open_alerts)[0]["id"]
        mail, = eventually("it is mailed", self.node.mails)
        for text in ("To: ops@example.com", "Subject: [critical] Too warm: freezer", "temperature is -3.5, above -15"):
            self.assertIn(text, mail)
        self.assertTrue(self.ask(staff, "POST", path + "/acknowledge").ok)
        self.send(token, "freezer", temperature=-18)
        eventually("it is cleared", lambda: not open_alerts())
        self.assertEqual(self.admin("GET", path)["acknowledgedBy"], "sam")

    def test_a_shelf_adjusts_the_inventory_once_across_repeats_and_a_crash(self) -> None:
        token = self.device("scale")
        self.admin("POST", "/api/catalog/products", {"sku": "JAM", "name": "Jam", "category": "food", "price": {"minor": 900, "currency": "USD"},
                                                     "initialStock": 50})

        def available() -> Any:
            return self.ask(self.admin_key, "GET", "/api/inventory/JAM").json.get("available")

        eventually("the SKU exists", available)
        self.admin("PUT", "/api/bv/shelves/jam", {"device": "scale", "series": "grams", "sku": "JAM", "unitWeight": 450, "tare": 100,
                                                  "settleSeconds": 1})
        now_s = int(time.time())
        for age_s, grams in [(20, 9110), (15, 9090)]:
            self.send(token, "scale", time=now_s - age_s, grams=grams)
        eventually("the first count sets the stock", lambda: available() == 20)
        for age_s, grams in [(10, 8190), (10, 8190), (17, 100), (20, 9110)]:
            self.send(token, "scale", time=now_s - age_s, grams=grams)
        self.node.kill()
        self.node.start()
        eventually("the stock follows the shelf", lambda: available() == 18)
        events = self.admin("GET", "/api/actors/inventory/JAM/events")["items"]
        self.assertEqual([event["payload"]["delta"] for event in events[1:]], [-30, -2])

    def test_an_order_claims_its_units_on_the_shelf_until_it_ships_or_is_cancelled(self) -> None:
        token, buyer = self.device("tray"), self.node.key("buyer", "--role", "customer")
        self.admin("POST", "/api/catalog/products", {"sku": "TEA", "name": "Tea", "category": "food", "price": {"minor": 900, "currency": "USD"},
                                                     "initialStock": 50})

        def expect(units: int) -> None:
            eventually(f"{units} are available", lambda: self.ask(self.admin_key, "GET", "/api/inventory/TEA").json.get("available") == units)

        def count(units: int, available: int) -> None:
            self.send(token, "tray", units=units)
            expect(available)

        def buy(units: int) -> str:
            self.assertTrue(self.ask(buyer, "POST", "/api/cart/items", {"sku": "TEA", "quantity": units}).ok)
            order = "/api/orders/" + self.ask(buyer, "POST", "/api/orders", {}).headers["location"].rpartition("/")[2]
            eventually("the order is paid", lambda: self.ask(buyer, "GET", order).json.get("status") == "paid")
            eventually("the cart is empty", lambda: not self.ask(buyer, "GET", "/api/cart").json["lines"])
            return str(order)

        expect(50)
        self.admin("PUT", "/api/bv/shelves/tea", {"device": "tray", "series": "units", "sku": "TEA", "settleSeconds": 1})
        count(12, available=12)
        first, second = buy(3), buy(4)
        count(8, available=1)  # three of the first order and one of the second are picked
        self.admin("POST", f"{second}/parcels", {"lines": [{"sku": "TEA", "quantity": 1}]})
        expect(2)
        self.assertTrue(self.ask(buyer, "POST", f"{first}/cancel", {}).ok)
        expect(5)
        self.assertTrue(self.ask(buyer, "POST", f"{second}/cancel-lines", {"lines": [{"sku": "TEA", "quantity": 1}]}).ok)
        expect(6)
        self.admin("POST", f"{second}/ship", {})
        count(9, available=9)  # two are picked and three put back


class provisioning_test(unittest.TestCase):
    def test_provisioning_is_limited_and_audited_and_journals_only_changes(self) -> None:
        node = Checked.at(Path(self.enterContext(temporary_folder())), hosting("devices", "shop") | {
            "BV_NODE_SAMPLE_DATA": "false", "BV_RATES_COMMANDS_PER_ADDRESS": 6})
        self.addCleanup(node.close)
        node.start()
        admin = bearer(node.key("root", "--role", "admin", "--tenant", "acme"))
        self.assertTrue(node.request("PUT", f"{GROUPS}/meters", {}, headers=admin).ok)
        key = node.request("POST", f"{GROUPS}/meters/key", headers=admin).json["key"]

        def provision(name: str, with_key: str = key, **body: str) -> tuple[str, bool]:
            """The error code, and whether the request was journaled."""
            mark = f"provision-{name}"
            answer = node.request("POST", "/api/bv/provision", {"device": "m1"} | body, headers=bearer(with_key) | {"X-Correlation-Id": mark})
            return code_of(answer), is_stored(node, mark)

        self.assertEqual([provision(name, nonce="n" * 16) for name in ("first", "repeat")], [("", True), ("", False)])
        self.assertEqual([provision("other", nonce="o" * 16), provision("none")], [("device_exists", False)] * 2)
        self.assertEqual(provision("wrong", key + "0"), ("bad_token", False))
        self.assertIn(("rate_limited", False), [provision("excess") for _ in range(6)])
        node.audited("acme", action="provision", outcome="device_exists")
        node.audited(action="provision", outcome="bad_token")

        node.stop()
        node.settings["BV_ACCESS_TENANTS"] = "other other.example"
        node.start()
        self.assertEqual(provision("late", device="m2"), ("bad_token", False))


class config_test(unittest.TestCase):
    def test_a_node_starts_with_a_key_file_from_windows_and_warns_of_a_rate_for_an_unknown_role(self) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        (folder / "key").write_bytes(b"\xef\xbb\xbf" + b"5a" * 32 + b"\r\n")
        node = Checked.at(folder / "node", hosting("devices", "shop") | {
            "BV_NODE_SAMPLE_DATA": "false", "BV_STORAGE_ENCRYPTION_KEY_FILE": folder / "key",
            "BV_RATES_ROLES": "device 5000,devices 5000"})
        self.addCleanup(node.close)
        node.start()
        self.assertEqual([json.loads(line)["role"] for line in node.log.splitlines() if "names an unknown role" in line], ["devices"])


if __name__ == "__main__":
    unittest.main()
