"""Credentials, scopes, policies and tenants, over TCP, TLS and WebSocket."""
import json
import ssl
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from broker_case import MQTT, BrokerCase, pending, texts
from bv_node import IS_BARE, START_TIMEOUT_S, binary, eventually, hosting, needs_apps, temporary_folder
from checked import Checked, bearer
from cluster import admin
from mqtt_client import Closed, WebSocketClient
from mqtt_packets import V5, V311, Type, Will, connect_packet, publish_packet

POLICIES = """
permit (principal in Role::"member", action == Action::"bv_broker.subscribe", resource) when { context.input.filter like "announcements/*" };
@why("only admins publish firmware")
forbid (principal, action == Action::"bv_broker.publish", resource)
when { context.input.topic like "firmware/*" } unless { principal in Role::"admin" };
forbid (principal, action == Action::"bv_broker.subscribe", resource) when { context.input.filter like "secret/*" };
forbid (principal, action == Action::"bv_broker.connect", resource) when { context.input.clientId like "banned-*" };
"""
MEMBER = "member mqtt:connect mqtt:publish mqtt:subscribe"
MUG = json.dumps({"sku": "MUG", "name": "Mug", "category": "kitchen", "price": {"minor": 900, "currency": "USD"}})


class jwt_test(BrokerCase):
    node: Checked
    keys: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        folder = Path(cls.enterClassContext(temporary_folder()))
        (folder / "mqtt.cedar").write_text(POLICIES)
        settings = {"BV_ACCESS_POLICIES": folder / "mqtt.cedar", "BV_ACCESS_ROLES": MEMBER, "BV_ACCESS_TENANTS": "acme,unused"}
        cls.node = Checked.at(folder, MQTT | settings | ({} if IS_BARE else hosting("devices")))
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        cls.keys = {name: cls.node.key(name, "--role", role) for name, role in (("root", "admin"), ("ann", "member"), ("bob", "member"))}

    def scoped(self, *scopes: str) -> str:
        return self.node.key("scoped", "--role", "admin", *(f"--scope={scope}" for scope in scopes))

    def revoke(self, key: str) -> None:
        self.assertTrue(self.node.request("DELETE", "/api/keys/" + key.split("_")[2], headers=bearer(self.keys["root"])).ok)

    def test_connecting_needs_a_credential_with_the_scope(self) -> None:
        key = self.keys["ann"]
        for credential, codes in (({"user": "anything", "password": key}, [0, 0]), ({"user": key}, [0, 0]), ({}, [0x87, 5]),
                                  ({"user": "root"}, [0x86, 4]), ({"user": "root", "password": "guess"}, [0x86, 4]),
                                  ({"user": "ann", "password": key[:-4] + "AAAA"}, [0x86, 4]),
                                  ({"user": "ann", "password": self.node.bv("token", "root", "*:any").stdout.strip()}, [0x86, 4]),
                                  ({"user": "ann", "password": self.scoped("mqtt:publish:any")}, [0x87, 5])):
            with self.subTest(credential=credential):
                self.assertEqual([self.open(version).connect(**credential).code for version in (V5, V311)], codes)
        self.assertEqual(self.open().connect("banned-1", password=key).code, 0x87)

    def test_an_access_token_is_a_password(self) -> None:
        secret = self.node.told("access", "client", "meter", "--role", "member", "--scope=mqtt:connect", "--scope=mqtt:subscribe")["client_secret"]
        form = f"grant_type=client_credentials&client_id=meter&client_secret={secret}".encode()
        token = self.node.request("POST", "/oauth/token", form, headers={"Content-Type": "application/x-www-form-urlencoded"}).json["access_token"]
        self.assertEqual(self.client(password=token).subscribe("users/client-meter/#", "users/ann/#"), [1, 0x87])

    def test_packets_behind_a_rejected_connect_are_ignored(self) -> None:
        watcher, client = self.subscriber("#", password=self.keys["root"]), self.open()
        client.send(connect_packet(V5, will=Will("smuggled")) + publish_packet(V5, "smuggled", qos=1, packet_id=1))
        self.assertEqual((client.expect(Type.CONNACK).code, client.wait_closed().type), (0x87, Type.CLOSED))
        self.assertNotIn("smuggled", [each.topic for each in pending(watcher)])

    def test_a_scope_without_any_covers_the_callers_own_topics(self) -> None:
        watcher, ann = self.subscriber("users/#", "devices/#", password=self.keys["root"]), self.client(password=self.keys["ann"], user="bob")
        own, foreign = ("users/ann", "users/ann/a/b"), ("users/bob/a", "users/anne", "users", "devices/ann/a", "/users/ann")
        self.assertEqual([ann.publish(topic).code for topic in own + foreign], [0] * 2 + [0x87] * 5)
        self.assertEqual([each.topic for each in pending(watcher)], list(own))
        self.assertEqual(ann.subscribe("users/ann/#", "$share/g/users/ann/+"), [1, 1])
        self.assertEqual(ann.subscribe("#", "users/+/a", "users/#", "+/ann/#", "$share/users/ann/#", *foreign), [0x87] * 10)
        self.assertEqual(self.open().connect(password=self.keys["ann"], will=Will("users/bob/status")).code, 0x87)
        self.client(password=self.keys["ann"], will=Will("users/ann/status")).disconnect()

    @needs_apps
    def test_a_device_has_its_own_topics_and_its_own_client_id(self) -> None:
        root = bearer(self.keys["root"])
        self.assertTrue(self.node.request("PUT", "/api/bv/devices/lamp", {"name": "Lamp"}, headers=root).ok)
        token = self.node.request("POST", "/api/bv/devices/lamp/tokens", {}, headers=root).json["token"]
        squatter = self.persistent("lamp", password=self.keys["bob"])
        device = self.persistent("lamp", password=token)
        self.assertEqual((device.connack.session_present, squatter.wait_closed().code), (False, 0x8E))
        self.assertEqual(device.subscribe("devices/lamp/commands", "devices/+/commands", "users/lamp/#"), [1, 0x87, 0x87])
        self.assertEqual([device.publish(topic).code for topic in ("devices/lamp/status", "devices/other/status")], [0, 0x87])
        self.client(password=self.node.key("gateway", "--role", "device_gateway")).publish("devices/lamp/commands", "on")
        self.assertEqual(device.receive().text, "on")

    def test_each_action_needs_its_scope(self) -> None:
        for scope, codes in (("mqtt:publish:any", [0, 0x87]), ("mqtt:subscribe:any", [0x87, 1])):
            client = self.client(password=self.scoped("mqtt:connect", scope))
            self.assertEqual([client.publish("anywhere").code, *client.subscribe("#")], codes)

    def test_a_denied_message_closes_the_connection_if_it_cannot_get_a_code(self) -> None:
        new, old = self.client(password=self.keys["ann"]), self.client(version=V311, user="ann", password=self.keys["ann"])
        new.send_publish("users/bob/a")
        self.assertEqual((new.wait_closed().code, old.subscribe("#")), (0x87, [0x80]))
        old.send_publish("tasmota/discovery/AABBCC/config", "{}", retain=True)
        old.publish("users/ann/still-connected")
        self.assertEqual(pending(self.subscriber("tasmota/#", password=self.keys["root"])), [])
        self.assertRaises(Closed, old.publish, "users/bob/a")

    def qos_2_writer(self, name: str) -> tuple[dict[str, str], str]:
        """The credential of a principal with a quota, and the topic that updates its product."""
        key = self.node.key(name, "--role", "admin", *(f"--scope={scope}" for scope in (*MEMBER.split()[1:], "product:write")))
        self.assertEqual(self.client(password=key).publish(f"$bv/commands/product/{name}/create", MUG.replace("MUG", name.upper())).code, 0)
        return {"password": key}, f"$bv/commands/product/{name}/update"

    def product_version(self, name: str) -> int:
        return int(self.node.request("GET", f"/api/actors/product/{name}", headers=bearer(self.keys["root"])).headers["etag"].strip('"'))

    def test_a_qos_2_message_beyond_the_quota_does_not_affect_the_keys_of_later_commands(self) -> None:
        credential, update = self.qos_2_writer("drift")
        client = self.persistent("drift", **credential)
        self.assertEqual(client.publish("users/drift/big", bytes(200_000), 2, retain=True).code, 0x97)
        client.publish(update, '{"name": "A"}', 2)
        client.publish(update, '{"name": "B"}', 1)
        self.persistent("drift", **credential).publish(update, '{"name": "A"}', 2)
        self.assertEqual(self.product_version("drift"), 4)

    def test_a_qos_2_command_whose_identifier_exceeds_the_quota_is_sent_again_and_acts_once(self) -> None:
        credential, update = self.qos_2_writer("full")
        client = self.persistent("full", **credential)
        for packet_id in range(1000, 1032):
            client.send_publish("users/full/a", qos=2, packet_id=packet_id)
            client.expect(Type.PUBREC)
        client.send_publish(update, '{"name": "A"}', 2, packet_id=1032)
        self.assertEqual(client.expect(Type.PUBREC).code, 0)
        filters = [f"users/full/{number}/".ljust(400, "x") for number in range(300)]
        self.assertIn(0x97, client.subscribe(*filters))
        client.unsubscribe(filters[0])
        self.assertIn(1, client.subscribe(*(filters[0].ljust(size, "x") for size in range(1000, 399, -1))))  # fills the quota to the last byte
        client.send_publish(update, '{"name": "B"}', 2, packet_id=2000)
        self.assertEqual(client.wait_closed().code, 0x97)
        client = self.persistent("full", **credential)
        client.publish(update, '{"name": "C"}')
        client.unsubscribe(filters[1])
        self.assertEqual(client.publish(update, '{"name": "B"}', 2, packet_id=2000, duplicate=True).code, 0)
        self.assertEqual(self.product_version("full"), 4)

    @needs_apps
    def test_a_gateway_has_no_quota(self) -> None:
        gateway = self.client(password=self.node.key("zigbee", "--role", "device_gateway"))
        self.assertEqual([gateway.publish("bridge/devices", payload, retain=True).code for payload in ("x" * 200_000, "")], [0, 0])

    @needs_apps
    def test_a_message_that_telemetry_rejects_reaches_no_subscriber(self) -> None:
        watcher = self.subscriber("devices/unwritable/#", password=self.keys["root"])
        client = self.client(password=self.scoped("mqtt:connect", "mqtt:publish:any"))
        self.assertEqual([client.publish("devices/unwritable/telemetry", '{"t": 1}', qos).code for qos in (1, 2)], [0x87] * 2)
        self.assertEqual(pending(watcher), [])

    def test_the_broadcast_command_needs_its_own_scope(self) -> None:
        def status(topic: str, name: str) -> int:
            return int(self.node.request("POST", "/api/actors/bv_broker/main/broadcast", {"topic": topic}, headers=bearer(self.keys[name])).status)

        self.assertEqual([status("users/bob/a", "ann"), status("users/bob/a", "root")], [403, 200])
        ann = self.client(password=self.keys["ann"])
        self.assertEqual(ann.publish("$bv/commands/bv_broker/main/broadcast", '{"topic": "users/bob/a"}').code, 0x87)

    def test_the_broadcast_command_is_also_checked_before_a_tenants_first_connection(self) -> None:
        member = bearer(self.node.key("ann", "--role", "member", "--tenant", "unused"))
        response = self.node.request("POST", "/api/actors/bv_broker/main/broadcast", {"topic": "users/bob/a", "retain": True}, headers=member)
        self.assertEqual(response.status, 403, response.body)

    def test_a_client_id_belongs_to_its_principal(self) -> None:
        ann = self.persistent("anns", password=self.keys["ann"])
        ann.subscribe("users/ann/private")
        self.assertEqual([self.open().connect("anns", clean=clean, password=self.keys["bob"]).code for clean in (True, False)], [0x87] * 2)
        self.assertEqual(ann.publish("users/ann/private").code, 0)
        root = self.persistent("anns", password=self.keys["root"])
        self.assertEqual((root.connack.session_present, pending(root), ann.wait_closed().code), (False, [], 0x8E))

    def test_a_principal_without_any_has_128_kib_for_retained_messages_and_as_much_for_sessions(self) -> None:
        greedy, root = self.client(password=self.node.key("greedy", "--role", "member")), self.client(password=self.keys["root"])
        codes = [greedy.publish(f"users/greedy/{number}", bytes(40_000), retain=True).code for number in range(4)]
        self.assertEqual(codes, [0, 0, 0, 0x97])
        self.assertIn(0x97, greedy.subscribe(*(f"users/greedy/{number}/" + "x" * 1000 for number in range(130))))
        self.assertEqual([root.publish("large", bytes(200_000), retain=True).code, root.publish("large", retain=True).code], [0, 0])
        self.assertEqual(greedy.publish("users/greedy/0", retain=True).code, 0)
        self.assertEqual(greedy.publish("users/greedy/3", bytes(30_000), retain=True).code, 0)
        for number in range(4):
            greedy.publish(f"users/greedy/{number}", retain=True)

    def test_rate_limits_count_requests_but_not_messages(self) -> None:
        self.node = node = Checked.at(self.folder(), MQTT | {"BV_RATES_COMMANDS_PER_PRINCIPAL": 3, "BV_ACCESS_ROLES": MEMBER + " cart:write"})
        self.addCleanup(node.close)
        node.start()
        client = self.client(password=node.key("ann", "--role", "member"))
        self.assertEqual({client.publish(f"users/ann/{number}").code for number in range(20)}, {0})
        with self.assertRaises(Closed) as closed:
            for _ in range(20):
                client.publish("$bv/commands/cart/ann/clear")
        self.assertEqual(closed.exception.packet.code, 0x89)
        self.assertIn("rate_limited", closed.exception.packet.properties["reason_string"])

    def test_a_session_is_not_resumed_with_fewer_permissions(self) -> None:
        broad = self.scoped("mqtt:connect", "mqtt:subscribe:any")
        self.persistent("narrowed", password=broad).subscribe("wide/#")
        self.assertTrue(self.persistent("narrowed", password=broad).connack.session_present)
        self.assertFalse(self.persistent("narrowed", password=self.scoped("mqtt:connect", "mqtt:subscribe")).connack.session_present)

    def test_policies_permit_and_forbid(self) -> None:
        ann, root = self.client(password=self.keys["ann"]), self.client(password=self.keys["root"])
        self.assertEqual(ann.subscribe("announcements/#", "$share/g/announcements/a", "announcements"), [1, 1, 0x87])
        self.assertEqual(root.subscribe("secret/a", "$share/g/secret/#", "#"), [0x87, 0x87, 1])
        denied = ann.publish("firmware/1")
        self.assertEqual((denied.code, root.publish("firmware/1").code), (0x87, 0))
        self.assertIn("only admins publish firmware", denied.properties["reason_string"])

    def test_each_tenant_has_its_own_topics_client_ids_retained_messages_and_events(self) -> None:
        keys = {"default": self.keys["root"], "acme": self.node.key("root", "--role", "admin", "--tenant", "acme")}
        clients = {tenant: self.subscriber("tenant/#", "$bv/events/product/#", client_id="same", password=key) for tenant, key in keys.items()}
        for tenant, client in clients.items():
            client.send_publish("tenant/zero", tenant)
            client.publish("tenant/state", tenant, retain=True)
        for tenant, client in clients.items():
            self.assertEqual(texts(pending(client) + pending(self.subscriber("tenant/#", password=keys[tenant]))), [tenant] * 3)
        for tenant, client in clients.items():
            self.assertEqual(client.publish("$bv/commands/product/mug/create", MUG).code, 0)
            self.assertEqual(json.loads(client.receive().payload)["tenantId"], tenant)

    def test_a_revocation_closes_the_connection_without_its_will(self) -> None:
        watcher, key = self.subscriber("users/eve/#", password=self.keys["root"]), self.node.key("eve", "--role", "member")
        clients = [self.client(password=key, will=Will("users/eve/status")), self.enterContext(WebSocketClient(self.node.port, headers=bearer(key)))]
        self.assertEqual(clients[1].connect(will=Will("users/eve/status")).code, 0)
        self.revoke(key)
        self.assertEqual([client.wait_closed().code for client in clients], [0x87] * 2)
        self.assertEqual((self.open().connect(password=key).code, pending(watcher)), (0x86, []))

    def test_nothing_is_sent_or_accepted_after_a_revocation(self) -> None:
        keys, root = [self.node.key("eve", "--role", "member") for _ in range(2)], self.client(password=self.keys["root"])
        subscriber = self.subscriber("users/eve/late", password=keys[0])
        self.revoke(keys[0])
        root.publish("users/eve/late")
        self.assertEqual((subscriber.wait_closed().code, list(subscriber.unread)), (0x87, []))
        publisher = self.client(password=keys[1])
        self.assertEqual(publisher.publish("users/eve/late").code, 0)
        self.revoke(keys[1])
        publisher.send_publish("users/eve/late", qos=1)
        self.assertEqual((publisher.wait_closed().code, [each for each in publisher.unread if each.code == 0]), (0x87, []))

    def test_a_websocket_uses_its_requests_credential_unless_it_sends_a_password(self) -> None:
        for headers, options, codes in ((bearer(self.keys["ann"]), {}, [1, 0x87]), ({}, {"password": self.keys["ann"]}, [1, 0x87]),
                                        (bearer(self.keys["ann"]), {"password": self.keys["bob"]}, [0x87, 1])):
            client = self.enterContext(WebSocketClient(self.node.port, headers=headers))
            self.assertEqual((client.connect(**options).code, client.subscribe("users/ann/#", "users/bob/#")), (0, codes))
        self.assertEqual(self.enterContext(WebSocketClient(self.node.port)).connect().code, 0x87)


class dev_test(BrokerCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start_shared_node(BV_HTTP_CORS_ORIGINS="https://app.example")

    @needs_apps
    def test_the_user_name_is_the_principal(self) -> None:
        self.start_own_node(**hosting("wallet"))
        ann = self.client(user="ann", password="ignored")
        codes = [ann.publish(f"$bv/commands/account/{owner}/open", '{"currency": "USD"}').code for owner in ("ann", "bob")]
        self.assertEqual(codes, [0, 0x87])

    def test_a_development_token_restricts_its_user(self) -> None:
        token = subprocess.run([binary(), "token", "ann", "mqtt:connect", "mqtt:subscribe"], capture_output=True, text=True, check=True).stdout
        restricted = self.client(password=token.strip())
        self.assertEqual([*restricted.subscribe("users/ann/#", "#"), restricted.publish("users/ann/a").code], [1, 0x87, 0x87])

    def test_websocket_messages_need_not_be_aligned_with_packets(self) -> None:
        browser, device = self.enterContext(WebSocketClient(self.node.port)), self.subscriber("ws/up")
        self.assertEqual((browser.status, browser.headers["sec-websocket-protocol"]), (101, "mqtt"))
        data = connect_packet(V5) + publish_packet(V5, "ws/up", "first") + publish_packet(V5, "ws/up", "second")
        for piece in (data[:3], data[3:-2], data[-2:]):
            browser.send(piece)
        self.assertEqual([device.receive().text, device.receive().text], ["first", "second"])
        browser.subscribe("ws/down")
        for _ in range(3):
            browser.publish("ws/down", bytes(1_000_000))
        self.assertEqual([len(each.payload) for each in pending(browser)], [1_000_000] * 3)

    def test_a_text_message_closes_a_websocket_and_publishes_its_will(self) -> None:
        browser, watcher = self.enterContext(WebSocketClient(self.node.port)), self.subscriber("ws/will")
        browser.connect(will=Will("ws/will"))
        browser.send(b"text", opcode=1)
        browser.wait_closed()
        browser.close()
        self.assertEqual((browser.messages.close_code, watcher.receive().text), (1003, "gone"))

    def test_a_page_of_another_origin_needs_cors_origins(self) -> None:
        for origin, status in (("https://app.example", 101), ("https://other.example", 403)):
            self.assertEqual(self.enterContext(WebSocketClient(self.node.port, headers={"Origin": origin})).status, status)


class tls_test(BrokerCase):
    node: Checked
    files: Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.files = Path(cls.enterClassContext(temporary_folder()))
        for authority, names in (("ca", ("node", "meter", "unlisted")), ("other", ("node", "meter"))):
            admin("ca", "init", "--folder", cls.files / authority)
            for name in names:
                admin("ca", "issue", "--ca", cls.files / authority, "--node", name, "--host", "localhost", "--out", cls.files / authority,
                      "--role", "node" if name == "node" else "client")

    def start_tls_node(self, **settings: Any) -> None:
        self.node = node = Checked.at(self.folder(), MQTT | {
            "BV_TLS_CERTIFICATE": self.files / "ca/node.crt", "BV_TLS_KEY": self.files / "ca/node.key", "BV_ACCESS_URL": "https://127.0.0.1",
            "BV_TLS_CLIENT_AUTHORITY": self.files / "ca/ca.crt", "BV_ACCESS_CERTIFICATES": "meter role=member", "BV_ACCESS_ROLES": MEMBER,
            **settings})
        self.addCleanup(node.close)
        node.spawn()
        node.port = eventually("it serves", lambda: node.log_line("shards serve") and node.find_port(), START_TIMEOUT_S)

    def context(self, certificate: str = "", authority: str = "ca") -> ssl.SSLContext:
        context = ssl.create_default_context(cafile=self.files / authority / "ca.crt")
        if certificate:
            context.load_cert_chain(self.files / f"{certificate}.crt", self.files / f"{certificate}.key")
        return context

    def test_passwords_and_client_certificates_over_tls_and_secure_websockets(self) -> None:
        self.start_tls_node()
        root = self.open(tls=self.context())
        self.assertEqual((root.connect(password=self.node.key("root", "--role", "admin")).code, root.subscribe("#")), (0, [1]))
        meters = [self.open(tls=self.context("ca/meter")), self.enterContext(WebSocketClient(self.node.port, tls=self.context("ca/meter")))]
        for meter in meters:
            self.assertEqual(meter.connect(user="root").code, 0)
            self.assertEqual([meter.publish(topic, bytes(300_000)).code for topic in ("users/root/a", "users/client-meter/a")], [0x87, 0])
            self.assertEqual(root.receive().payload, bytes(300_000))
        self.assertEqual([self.open(tls=self.context(certificate)).connect().code for certificate in ("", "ca/unlisted")], [0x87] * 2)
        with ThreadPoolExecutor(1) as thread:  # Python 3.13 reports a failed TLS write again at the thread's next read, on any socket
            rejected = thread.submit(lambda: self.open(tls=self.context("other/meter")).connect())
        self.assertRaises((ssl.SSLError, ConnectionError, Closed), rejected.result)
        plaintext = self.open()
        plaintext.send(connect_packet(V5))
        self.assertEqual(plaintext.next().type, Type.CLOSED)
        root.ping()

    def test_mqtt_can_have_its_own_certificate_or_none(self) -> None:
        self.start_tls_node(BV_MQTT_CERTIFICATE=self.files / "other/node.crt", BV_MQTT_KEY=self.files / "other/node.key")
        self.assertEqual(self.open(tls=self.context("ca/meter", authority="other")).connect().code, 0)
        self.start_tls_node(BV_MQTT_INSECURE="true")
        self.client(password=self.node.key("root", "--role", "admin"))


if __name__ == "__main__":
    unittest.main()
