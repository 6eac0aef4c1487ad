# covers: protocols/caf_gateway/acceptor.cpp
# covers: protocols/caf_gateway/connection.cpp
# covers: docs/examples/clients/order.cpp
# covers: protocols/caf_gateway/gateway_broker.cpp
# covers: protocols/caf_gateway/request_handler.cpp
# covers: protocols/caf_gateway/server.cpp
# covers: protocols/caf_gateway/server_context.cpp
# covers: protocols/caf_gateway/subscription.cpp
# covers: protocols/tls/port.cpp
"""The gateway actor, as stock CAF programs use it. They are built outside the tree, with only the public header."""
import json
import re
import shutil
import socket
import subprocess
import threading
import unittest
from base64 import urlsafe_b64encode
from pathlib import Path

import basp_bytes as basp
from bv_node import FIXTURE, START_TIMEOUT_S, Node, binary, eventually, hosting, needs_apps, temporary_folder
import caf_clients
from caf_clients import TIMEOUT_S, Client, RawClient, build_programs, gateway_settings, port_of
from checked import Checked, bearer
from cluster import Cluster
from remote_handlers import Puppet, each, selling
from remote_test import CONTRACT as SHOW_CONTRACT

MUG = '{"sku": "MUG-1"}'


def setUpModule() -> None:
    build_programs()


def dev_token(user: str, scope: str, **claims: int) -> str:
    return "dev." + urlsafe_b64encode(json.dumps({"sub": user, "scope": scope, **claims}).encode()).decode().rstrip("=")


def product(sku: str, description: str = "") -> str:
    return json.dumps({"sku": sku, "name": "Mug", "description": description, "category": "kitchen", "price": {"minor": 900, "currency": "USD"}})


class GatewayCase(unittest.TestCase):
    node: Node

    def connect(self, *tls: object) -> Client:
        client = Client(self.node, *tls)
        self.addCleanup(client.close)
        self.assertEqual(client.receive(), ["ok"])
        return client

    def log_in(self, token: str) -> Client:
        client = self.connect()
        client.values("login", token)
        return client

    def raw(self, number: int = 0) -> RawClient:
        client = RawClient(self.node, number)
        self.addCleanup(client.close)
        return client

    def folder(self) -> Path:
        return Path(self.enterContext(temporary_folder()))


class LoginCase(GatewayCase):
    node: Checked
    settings = FIXTURE | {"BV_ACCESS_ROLES": "customer cart:read cart:write"}

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Checked.at(Path(cls.enterClassContext(temporary_folder())), gateway_settings() | cls.settings)
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def customer(self, name: str) -> tuple[Client, str]:
        client = self.connect()
        return client, "cart/" + client.values("login", self.node.key(name, "--role", "customer"))[0]


@needs_apps
class owned_entities_test(LoginCase):
    settings = hosting("shop")

    def test_the_example_places_one_order_and_is_denied_another_users_cart(self) -> None:
        bob, bobs_cart = self.customer("bob")
        bob.values("command", bobs_cart, "addItem", MUG, "")
        key = self.node.key("alice", "--role", "customer")
        command = [str(caf_clients.PROGRAMS / "order"), "127.0.0.1", str(port_of(self.node)), key, bobs_cart.partition("/")[2]]
        first, second = (subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT_S, check=True).stdout.splitlines() for _ in range(2))
        receipt = json.loads(first[1])
        eventually("the order is paid",
                   lambda: self.node.request("GET", receipt["location"], headers=bearer(key)).json["status"] in ("paid", "shipped"))
        self.assertRegex(first[2], "^not_yours: .*does not belong to")
        self.assertEqual(json.loads(second[1]), receipt | {"repeated": True})
        self.node.audited(wire="caf", outcome="not_yours")

    def test_each_kind_of_request_is_authorized(self) -> None:
        (carol, carols_cart), (dan, dans_cart) = self.customer("carol"), self.customer("dan")
        own = dan.subscribe("cart", "")
        carol.values("command", carols_cart, "addItem", MUG, "")
        self.assertEqual(dan.error("command", carols_cart, "addItem", MUG, ""), "not_yours")
        self.assertEqual(dan.error("subscribe", "", carols_cart), "not_yours")
        self.assertEqual(dan.error("query", "ListSagas", "{}"), "scope_missing")
        self.assertEqual(dan.error("login", self.node.key("carol", "--role", "customer")), "other_principal")
        dan.values("command", dans_cart, "addItem", MUG, "")
        self.assertEqual([event["partitionKey"] for batch in dan.batches(own, 1)[0] for event in batch], [dans_cart])


class with_logins_test(LoginCase):
    def test_a_command_with_a_version_continues_the_callers_trace(self) -> None:
        (erin, cart), trace_id = self.customer("erin"), "4bf92f3577b34da6a3ce929d0e0e4736"
        subscription = erin.subscribe("cart", cart)
        erin.values("command", cart, "addItem", MUG, "", "#0", f"00-{trace_id}-00f067aa0ba902b7-01")
        [[event]], _ = erin.batches(subscription, 1)
        self.assertEqual(event["traceId"], trace_id)

    def test_requests_need_a_credential(self) -> None:
        client = self.connect()
        self.assertEqual(client.error("query", "SearchProducts", "{}"), "login_required")
        self.assertEqual(client.error("login", ""), "login_required")
        self.assertEqual(client.error("login", "", "boss", ""), "login_required")
        self.assertEqual(client.error("login", "wrong"), "bad_token")
        self.assertEqual(client.error("subscribe", "", ""), "login_required")

    def test_a_key_stays_in_its_tenant(self) -> None:
        client, key = self.connect(), self.node.key("boss", "--role", "admin", "--tenant", "acme")
        self.assertEqual(client.error("login", key, "", "default"), "other_tenant")
        client.values("login", key)
        client.values("command", "product/anvil", "create", product("A-1"), "")
        self.assertEqual([item["id"] for item in client.json("query", "SearchProducts", "")["items"]], ["anvil"])

    def test_revoking_a_key_ends_its_subscriptions_and_then_its_connection(self) -> None:
        key = self.node.told("access", "key", "erin", "--role", "admin")
        client = self.log_in(key["key"])
        client.send("next", client.subscribe("", "product/none"))
        self.assertTrue(self.node.request("DELETE", f"/api/keys/{key['id']}", headers=bearer(key["key"])).ok)
        self.assertEqual(client.receive()[:3], ["error", "token_expired", "unauthenticated"])
        self.assertEqual(client.error("read", "product/none"), "token_expired")
        silent = self.raw()
        self.assertEqual(client.receive()[0], "down")
        silent.wait_until_closed()


class dev_mode_test(GatewayCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Node(Path(cls.enterClassContext(temporary_folder())), FIXTURE | gateway_settings())
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def metric(self, name: str) -> float:
        return float(re.findall(rf"^bv_caf_{name} (\S+)$", self.node.request("GET", "/metrics").body.decode(), re.M)[0])

    def user(self, name: str, tenant: str = "") -> Client:
        client = self.connect()
        self.assertEqual(client.values("login", "", name, tenant), [name])
        return client

    def test_commands_states_and_errors(self) -> None:
        client = self.user("ann")
        self.assertEqual(client.error("read", "cart/ann"), "not_found")
        self.assertEqual(client.json("command", "cart/ann", "addItem", MUG, "", "#0")["version"], 1)
        self.assertEqual(client.error("command", "cart/ann", "addItem", MUG, "", "#0"), "version_mismatch")
        self.assertEqual(client.error("command", "cart/ann", "addItem", "", ""), "missing_field")
        self.assertEqual(client.error("command", "cart/ann", "expire", "", ""), "unknown_command")
        self.assertEqual(client.error("command", "cart/ann"), "unknown_message")
        self.assertEqual(client.error("query", "NoSuchQuery", ""), "unknown_query")
        version, state = client.values("read", "cart/ann")
        self.assertEqual((version, json.loads(state)["lines"][0]["sku"]), ("1", "MUG-1"))

    def test_a_slow_subscriber_gets_every_event_in_bounded_batches_and_can_resume(self) -> None:
        reader, writer, count = self.user("boss", "slow"), self.user("boss", "slow"), 200
        subscription = reader.subscribe("product", "")
        for number in range(count):
            writer.send("command", f"product/p-{number}", "create", product(f"P-{number}", "x" * 2000), "")
        self.assertEqual({writer.receive()[0] for _ in range(count)}, {"ok"})
        first, cursor = reader.batches(subscription, 1)
        rest, _ = reader.batches(subscription, count - sum(map(len, first)))
        self.assertCountEqual([event["partitionKey"].rpartition("/")[2] for batch in first + rest for event in batch],
                              [f"p-{number}" for number in range(count)])
        self.assertLessEqual(max(map(len, first + rest)), 64 * 1024 // 2000 + 1)
        resumed, _ = writer.batches(writer.subscribe("product", "", cursor), sum(map(len, rest)))
        self.assertCountEqual(sum(resumed, []), sum(rest, []))

    def test_subscriptions_are_limited_and_can_be_cancelled(self) -> None:
        client = self.user("cy")
        last = [client.subscribe("", "cart/cy") for _ in range(64)][-1]
        self.assertEqual(client.error("subscribe", "", "cart/cy"), "too_many_subscriptions")
        client.send("next", last)
        self.assertEqual(client.error("next", last), "subscription_busy")
        self.assertEqual(client.error("cancel", last), "unknown_subscription")  # the response to the first `next`
        self.assertEqual(client.receive(), ["ok", "true"])
        client.subscribe("", "cart/cy")

    def test_a_new_token_keeps_a_subscription_unless_it_has_fewer_scopes(self) -> None:
        client = self.log_in(dev_token("di", "cart:read"))
        subscription = client.subscribe("cart", "")
        client.values("login", dev_token("di", "cart:read cart:write"))
        client.values("command", "cart/di", "addItem", MUG, "")
        client.batches(subscription, 1)
        client.values("command", "cart/di", "addItem", MUG, "")
        client.values("login", dev_token("di", "cart:write"))
        self.assertEqual(client.error("next", subscription), "scopes_changed")

    def test_bad_input_closes_only_its_own_connection(self) -> None:
        bystander, failed = self.user("eve"), self.metric("connections_failed_total")
        inputs = [lambda _: b"\xff" * 64,
                  lambda actor: basp.HEADER.pack(basp.DIRECT, 0, 4 * 1024 * 1024 + 1, 1, 9, actor),
                  lambda actor: basp.frame(basp.DIRECT, bytes(3) + basp.text(b"@<>+@str") + b"\xff\xff\xff\x7f", 1, 9, actor),
                  lambda actor: basp.frame(basp.ROUTED, basp.node_id(1) * 2, 1, 9, actor)]
        for make in inputs:
            client = self.raw()
            client.request("login", "")
            client.wait_until_closed(after=make(client.actor))
        anonymous = self.raw()
        anonymous.wait_until_closed(after=basp.request(anonymous.actor, "login", "x" * 70_000))
        foreign = self.user("fay")
        foreign.send("read", "~1.5")
        self.assertEqual(foreign.receive()[0], "down")
        self.assertEqual(self.metric("connections_failed_total") - failed, len(inputs) + 2)
        self.assertEqual(bystander.json("command", "cart/eve", "addItem", MUG, "")["version"], 1)

    def test_a_connection_cannot_use_the_node_id_or_the_actor_of_another(self) -> None:
        first, second = self.raw(), self.raw()
        self.assertIn(b"gus", first.request("login", "", "gus", ""))
        self.raw(first.number).wait_until_closed()
        second.socket.sendall(basp.request(first.actor, "command", "cart/gus", "addItem", MUG, ""))
        self.assertIn(b"login_required", second.request("read", "cart/gus"))
        self.assertIn(b'"version":1,', first.request("command", "cart/gus", "addItem", MUG, ""))

    def test_a_client_that_does_not_read_is_disconnected(self) -> None:
        client, failed = self.raw(), self.metric("connections_failed_total")
        client.request("login", "")
        try:
            for _ in range(100):  # each error repeats the name
                client.socket.sendall(basp.request(client.actor, "read", "x" * 1_000_000))
        except ConnectionError:
            pass
        eventually("it is disconnected", lambda: self.metric("connections_failed_total") == failed + 1, 10)

    def test_a_client_that_stops_reading_below_the_size_limit_is_disconnected_after_the_write_timeout(self) -> None:
        client, failed = self.raw(), self.metric("connections_failed_total")
        client.request("login", "")
        client.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        client.socket.sendall(basp.request(client.actor, "read", "x" * 1_000_000))
        eventually("it is disconnected", lambda: self.metric("connections_failed_total") == failed + 1, 90)

    def test_each_command_starts_a_trace(self) -> None:
        client = self.user("tia")
        subscription = client.subscribe("", "cart/tia")
        for _ in range(2):
            client.values("command", "cart/tia", "addItem", MUG, "")
        events = [event for batch in client.batches(subscription, 2)[0] for event in batch]
        self.assertNotEqual(events[0]["traceId"], events[1]["traceId"])
        for event in events:
            self.assertRegex(event["traceId"], "^[0-9a-f]{32}$")
            self.assertEqual(event["correlationId"], event["traceId"])

    def test_connections_are_limited_and_leave_nothing_behind(self) -> None:
        def nothing_is_open() -> bool:
            return all(self.metric(name) == 0 for name in ("connections_open", "subscriptions_open", "actors_running"))

        def descriptors() -> int:
            return len(list(Path(f"/proc/{self.node.process.pid}/fd").iterdir()))

        eventually("earlier connections are closed", nothing_is_open)
        before = descriptors()
        for _ in range(4):
            clients = []
            for _ in range(256):
                clients.append(self.raw())
                clients[-1].request("login", "")
                clients[-1].request("subscribe", "cart", "")
            with socket.create_connection(("127.0.0.1", port_of(self.node)), TIMEOUT_S) as refused:
                self.assertEqual(refused.recv(1), b"")
            eventually("each has an actor", lambda: self.metric("actors_running") == self.metric("subscriptions_open") == 256)
            for client in clients:
                client.socket.sendall(basp.request(client.actor, "query", "SearchProducts", ""))
                client.close()
            eventually("all are released", nothing_is_open)
        self.assertLess(descriptors(), before + 20)


class own_node_test(GatewayCase):
    def test_a_shutdown_answers_the_requests_in_flight_and_then_sends_a_down_message(self) -> None:
        self.node = Node(self.folder(), gateway_settings() | FIXTURE)
        self.addCleanup(self.node.close)
        self.node.start()
        client = self.log_in("")
        client.send("next", client.subscribe("cart", ""))
        client.values("query", "SearchProducts", "")
        self.raw()
        self.assertEqual(self.node.stop(), 0)
        self.assertEqual(client.receive()[:3], ["error", "stopping", "unavailable"])
        self.assertRegex("\t".join(client.receive()), "^down\t.*user_shutdown")

    def test_requests_beyond_the_limit_are_rejected_until_earlier_ones_complete(self) -> None:
        folder, released = self.folder(), threading.Event()
        handler = Puppet(folder / "handler", each(lambda call: selling(1)(call) if released.wait(120) else {}))
        self.addCleanup(handler.close)
        self.addCleanup(released.set)
        self.node = Node(folder / "node", gateway_settings() | {
            **hosting(), "BV_REMOTE_AGGREGATES": f"{SHOW_CONTRACT} {handler.address}",
            "BV_REMOTE_TIMEOUT_MS": 60_000, "BV_RUNTIME_DEFAULT_DEADLINE_MS": 120_000})
        self.addCleanup(self.node.close)
        self.node.start()
        client, limit, count = self.raw(), 1024, 1500
        client.request("login", "")
        client.socket.sendall(b"".join(
            basp.request(client.actor, "command", f"show/s{number}", "sell", '{"order": "o"}', "", message_id=number + 1) for number in range(count)))
        self.assertEqual({basp.error_code(client.receive(basp.DIRECT)) for _ in range(count - limit)}, {"too_many_calls"})
        released.set()
        self.assertEqual({basp.error_code(client.receive(basp.DIRECT)) for _ in range(limit)}, {""})
        self.assertEqual(basp.error_code(client.request("read", "show/s0")), "")

    def test_without_a_majority_every_command_gets_an_error(self) -> None:
        cluster = Cluster(self.folder(), shards=1, settings=FIXTURE)
        self.addCleanup(cluster.close)
        self.node = cluster.nodes["a"]
        self.node.settings |= gateway_settings()
        cluster.start()
        client, count = self.raw(), 1500
        client.request("login", "")
        for name in "bc":
            cluster.nodes[name].kill()
        client.socket.sendall(b"".join(basp.request(client.actor, "command", f"cart/c{number}", "clear", "{}", "", message_id=number + 1)
                                       for number in range(count)))
        codes = [basp.error_code(client.receive(basp.DIRECT)) for _ in range(count)]
        self.assertNotIn("", codes)
        cluster.revive("b")
        eventually("the same connection is served again", lambda: basp.error_code(client.request("read", "cart/none")) == "not_found")

    def test_plaintext_beyond_loopback_is_refused(self) -> None:
        node = Node(self.folder(), hosting() | {"BV_CAF_ENABLED": "true", "BV_CAF_LISTEN": "0.0.0.0:0", "BV_AUTH_TRUST_NETWORK": "true"})
        node.spawn()
        self.addCleanup(node.process.kill)
        self.assertEqual(node.process.wait(START_TIMEOUT_S), 2)
        node.expect_logged("set its certificate and key, or insecure = true")

    def start_with_tls(self, **settings: str) -> tuple[Checked, Path, Path]:
        """Returns the node, the folder of its CA, and that of another CA which has issued the same names."""
        folder = self.folder()
        for ca, names in {"ca": ["node", "billing"], "other": ["node", "billing"]}.items():
            subprocess.run([binary(), "admin", "ca", "init", "--folder", folder / ca], check=True, capture_output=True)
            for name in names:
                subprocess.run([binary(), "admin", "ca", "issue", "--ca", folder / ca, "--node", name, "--host", "127.0.0.1", "--out", folder / ca,
                                "--role", "node" if name == "node" else "client"], check=True, capture_output=True)
        ours, other = folder / "ca", folder / "other"
        self.node = node = Checked.at(folder / "node", gateway_settings() | settings | {
            **hosting(), "BV_TLS_CERTIFICATE": ours / "node.crt", "BV_TLS_KEY": ours / "node.key",
            "BV_TLS_CLIENT_AUTHORITY": ours / "ca.crt", "BV_ACCESS_CERTIFICATES": "billing role=staff", "BV_ACCESS_URL": "https://127.0.0.1"})
        self.addCleanup(node.close)
        node.spawn()
        eventually("it serves", lambda: '"component":"caf"' in node.log and node.log_line("shards serve"), START_TIMEOUT_S)
        return node, ours, other

    def test_a_certificate_of_another_ca_is_no_credential_when_devices_may_present_any(self) -> None:
        _, ours, other = self.start_with_tls(BV_TLS_DEVICE_CERTIFICATES="true")
        stranger = self.connect("tls", ours / "ca.crt", other / "billing.crt", other / "billing.key")
        self.assertEqual(stranger.error("login", ""), "login_required")
        billing = self.connect("tls", ours / "ca.crt", ours / "billing.crt", ours / "billing.key")
        self.assertIn("billing", billing.values("login", "")[0])

    def test_tls_with_keys_client_certificates_and_renewal(self) -> None:
        node, ours, other = self.start_with_tls()

        def connects(authority: Path, issuer: Path) -> bool:
            client = Client(node, "tls", authority / "ca.crt", issuer / "billing.crt", issuer / "billing.key")
            self.addCleanup(client.close)
            return client.receive() == ["ok"]

        with_key = self.connect("tls")
        self.assertEqual(with_key.error("login", ""), "login_required")
        with_key.values("login", node.key("ann", "--role", "customer"))
        billing = self.connect("tls", ours / "ca.crt", ours / "billing.crt", ours / "billing.key")
        self.assertIn("billing", billing.values("login", "")[0])
        self.assertFalse(connects(ours, other))
        self.assertFalse(connects(other, ours))
        for name in ("node.crt", "node.key"):
            shutil.copy(other / name, ours / name)
        eventually("the new certificate is used", lambda: connects(other, ours))
        self.assertEqual(billing.json("query", "ListSagas", "")["items"], [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
