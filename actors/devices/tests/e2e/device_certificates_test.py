"""Devices that authenticate with a certificate of their group's CA, on a real node."""
# covers: protocols/tls/client_identity.cpp, actors/devices/adapters/device_credentials.cpp
import http.client
import ssl
import subprocess
import time
import unittest
from datetime import datetime
from pathlib import Path

from bv_node import START_TIMEOUT_S, Answer, Connection, eventually, hosting, temporary_folder
from checked import Checked, bearer, code_of
from devices_test import DEVICES, GROUPS, REVOKED, is_stored
from mqtt_client import Client
from web_socket import WebSocket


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
        self.node = Checked.at(self.folder / "node", hosting("devices", "shop") | {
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

    def test_an_authority_may_have_text_around_it_but_no_private_key(self) -> None:
        path, pem, key = f"{GROUPS}/pumps/authority", (self.folder / "meters.crt").read_text(), (self.folder / "meters.key").read_text()
        for text in ("\ufeff" + pem, "subject=CN = Meters\r\n" + pem.replace("\n", "\r\n")):
            self.assertTrue(self.ask(None, "PUT", path, {"certificates": text}).ok)
            self.assertEqual(self.ask(None, "GET", f"{GROUPS}/pumps").json["authority"], pem)
        for text, message in [(pem + key, "contains a private key"), ("meters.crt", "has no PEM certificate")]:
            self.assertIn(message, self.ask(None, "PUT", path, {"certificates": text}).json["detail"])
        self.assertNotIn(key.splitlines()[2].encode(), self.node.all_that_it_wrote())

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
