"""Device credentials, twins, alerts and shelf sensors on a real node."""
# covers: protocols/devices/credential_routes.cpp, protocols/devices/protocol.cpp, protocols/tls/client_identity.cpp
# covers: protocols/access/callers/device_credentials.cpp, protocols/access/crypto/device_secrets.cpp
# covers: protocols/mqtt/twin_deltas.cpp, protocols/mqtt/twin_patches.cpp, actors/domains/devices/sagas/shelf_claims.cpp
import http.client
import json
import ssl
import subprocess
import time
import unittest
from datetime import datetime
from pathlib import Path
from typing import Any

from bv_node import START_TIMEOUT_S, Answer, Connection, eventually, temporary_folder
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
        cls.node = Checked.at(Path(cls.enterClassContext(temporary_folder())), {"BV_NODE_SAMPLE_DATA": "false", "BV_MQTT_ENABLED": "true"})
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
        node = Checked.at(Path(self.enterContext(temporary_folder())), {"BV_NODE_SAMPLE_DATA": "false", "BV_RATES_COMMANDS_PER_ADDRESS": 6})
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


class certificate_test(unittest.TestCase):
    def openssl(self, name: str, subject: str, issuer: str | None = None, days: int = 2) -> None:
        signed = ["-CA", f"{issuer}.crt", "-CAkey", f"{issuer}.key", "-addext", "basicConstraints=CA:FALSE"] if issuer else []
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-days", str(days),
                        "-subj", subject, "-keyout", f"{name}.key", "-out", f"{name}.crt", *signed], cwd=self.folder, check=True, capture_output=True)

    def client(self, name: str | None) -> ssl.SSLContext:
        context = ssl.create_default_context(cafile=self.folder / "server.crt")
        if name:
            context.load_cert_chain(self.folder / f"{name}.crt", self.folder / f"{name}.key")
        return context

    def ask(self, name: str | None, method: str, path: str, body: object = None, **headers: str) -> Answer:
        """With that certificate, or as an admin."""
        with Connection(self.node.port, 30) as line:
            line.http = http.client.HTTPSConnection("localhost", self.node.port, timeout=30, context=self.client(name))
            answer: Answer = line.request(method, path, body, headers=headers if name or not self.admin_key else bearer(self.admin_key))
            return answer

    def setUp(self) -> None:
        self.folder, self.admin_key = Path(self.enterContext(temporary_folder())), ""
        for name, subject in [("server", "localhost"), ("partners", "Partners"), ("meters", "Meters"), ("other", "Meters")]:
            self.openssl(name, "/CN=" + subject)
        self.node = Checked.at(self.folder / "node", {
            "BV_NODE_SAMPLE_DATA": "false", "BV_TLS_CERTIFICATE": self.folder / "server.crt", "BV_TLS_KEY": self.folder / "server.key",
            "BV_TLS_CLIENT_AUTHORITY": self.folder / "partners.crt", "BV_TLS_DEVICE_CERTIFICATES": "true",
            "BV_MQTT_ENABLED": "true", "BV_ACCESS_CERTIFICATES": "billing role=staff"})
        self.addCleanup(self.node.close)
        self.node.spawn()
        self.node.port = eventually("the port is told", self.node.find_port, START_TIMEOUT_S)
        eventually("ready", lambda: self.ask(None, "GET", "/readyz").ok, START_TIMEOUT_S)
        self.admin_key = self.node.key("root", "--role", "admin")
        for group, authority in (("meters", "meters"), ("pumps", "other")):
            self.assertTrue(self.ask(None, "PUT", f"{GROUPS}/{group}", {}).ok)
            self.assertTrue(self.ask(None, "PUT", f"{GROUPS}/{group}/authority", {"certificates": (self.folder / f"{authority}.crt").read_text()}).ok)

    def test_a_groups_authority_registers_its_devices_and_vouches_for_nobody_else(self) -> None:
        """thingsboard#4093 and #7668: no certificate is entered by hand."""
        path = f"{DEVICES}/m1"
        self.openssl("m1", "/O=Maker/OU=meters/CN=m1", "meters")
        state = self.ask("m1", "GET", path).json
        self.assertEqual((state["principal"], state["group"]), ("bv_device:m1", "meters"))
        for subject, issuer in [("/OU=meters/CN=m1", "other"), ("/OU=meters/CN=m1", None), ("/OU=pumps/CN=m1", "other"), ("/OU=meters", "meters")]:
            self.openssl("wrong", subject, issuer)
            self.assertEqual(code_of(self.ask("wrong", "GET", path)), "bad_token", (subject, issuer))
        for subject in ("/O=acme/OU=meters/CN=m1", "/CN=billing"):
            self.openssl("wrong", subject, "meters")
            self.assertEqual(code_of(self.ask("wrong", "GET", path)), "login_required", subject)
        self.openssl("billing", "/CN=billing", "partners")
        self.assertEqual([row["id"] for row in self.ask("billing", "GET", DEVICES).json["items"]], ["m1"])

        self.openssl("m2", "/OU=meters/CN=m2", "meters")
        with Client(self.node.mqtt_port, tls=self.client("m2")) as device, Client(self.node.mqtt_port, tls=self.client("wrong")) as stranger:
            self.assertEqual([device.connect("m2").code, device.publish("devices/m2/twin/reported", "{}").code], [0, 0])
            self.assertEqual(stranger.connect("billing").code, 0x86)

        self.assertTrue(self.ask(None, "POST", path + "/disable").ok)
        self.assertEqual(code_of(self.ask("m1", "GET", path)), "bad_token")
        self.assertFalse(is_stored(self.node, "this device ID is in use"), "the attempt is not journaled")
        self.assertTrue(self.ask(None, "POST", path + "/enable").ok)
        stream = WebSocket(self.node.port, {"User-Agent": "meter"}, self.client("m1"))
        self.addCleanup(stream.close)
        self.assertTrue(self.ask(None, "PUT", f"{GROUPS}/meters/authority", {"certificates": ""}).ok)
        self.assertEqual(stream.next(), REVOKED)
        self.assertEqual(code_of(self.ask("m1", "GET", path)), "login_required")
        self.assertTrue(self.ask(None, "PUT", f"{GROUPS}/meters/authority", {"certificates": (self.folder / "meters.crt").read_text()}).ok)
        self.assertTrue(self.ask("m1", "GET", path).ok)

    def test_a_certificate_ends_with_its_authority_and_with_a_removal_of_its_device(self) -> None:
        path = f"{DEVICES}/m1"
        self.openssl("old", "/OU=meters/CN=m1", "meters", days=30)
        stream = WebSocket(self.node.port, {"User-Agent": "meter"}, self.client("old"))
        self.addCleanup(stream.close)
        self.assertAlmostEqual((datetime.fromisoformat(stream.welcome["expiresAt"]).timestamp() - time.time()) / 86400, 2, places=1)
        self.assertTrue(self.ask(None, "DELETE", path).ok)
        self.assertTrue(self.ask(None, "PUT", path, {"group": "meters"}).ok)
        self.assertIn("was revoked when its device was removed", self.ask("old", "GET", path).json["detail"])

        def new_certificate_works() -> bool:
            self.openssl("new", "/OU=meters/CN=m1", "meters")
            return self.ask("new", "GET", path).ok

        eventually("notBefore, in whole seconds, is after the removal", new_certificate_works)
        self.assertEqual(code_of(self.ask("old", "GET", path)), "bad_token")

    def test_a_browsers_own_certificate_hides_neither_the_shop_nor_its_cookie(self) -> None:
        self.openssl("browser", "/OU=Sales/CN=Ann")
        self.openssl("namesake", "/OU=meters/CN=Ann")
        guest = self.ask("browser", "POST", "/auth/guest", Origin=f"https://localhost:{self.node.port}")
        cookie = guest.headers["set-cookie"].partition(";")[0]
        for name in ("browser", "namesake") * 2:  # the second time from the cache
            self.assertEqual(self.ask("browser", "GET", "/api/catalog/products").status, 200)
            self.assertEqual(self.ask(name, "GET", "/api/cart", Cookie=cookie).status, 200)

    def test_the_influxdb_routes_accept_a_certificate_except_from_another_origin(self) -> None:
        self.openssl("m1", "/OU=meters/CN=m1", "meters")
        self.assertEqual([self.ask("m1", "POST", path, b"air,device=m1 co2=1").status for path in ("/write", "/api/v2/write")], [204, 204])
        with Connection(self.node.port, 30) as line:
            line.http = http.client.HTTPSConnection("localhost", self.node.port, timeout=30, context=self.client("m1"))
            foreign = line.request("POST", "/write", b"air,device=m1 co2=2", headers={"Origin": "https://other.example"})
        self.assertEqual(code_of(foreign), "origin_not_allowed")


if __name__ == "__main__":
    unittest.main()
