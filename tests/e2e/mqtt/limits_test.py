"""Malformed packets, the limits of docs/api/mqtt.md, metrics and configuration errors."""
import socket
import subprocess
import unittest

from broker_case import MQTT, BrokerCase, metric, numbers, pending, receive_texts, texts
from bv_node import Node, binary, eventually, hosting
from mqtt_client import WebSocketClient
from mqtt_packets import V5, V311, Type, Will, ack_packet, connect_packet, frame, prefixed, publish_packet, subscribe_packet, variable

PACKET_BYTES_MAX = 1_040_000
INVALID_PACKETS = {
    "packet type 0": (b"\x00\x00", 0x81),
    "five length bytes": (b"\x30\xff\xff\xff\xff\x01", 0x81),
    "QoS 3": (frame(Type.PUBLISH, prefixed("a") + b"\x00\x01\x00", 6), 0x81),
    "DUP with QoS 0": (publish_packet(V5, "a", duplicate=True), 0x81),
    "truncated topic": (frame(Type.PUBLISH, b"\x00\x09ab"), 0x81),
    "invalid UTF-8": (publish_packet(V5, b"a\xc3\x28"), 0x81),
    "surrogate": (publish_packet(V5, b"a\xed\xa0\x80"), 0x81),
    "U+0000": (publish_packet(V5, "a\0"), 0x81),
    "unknown property": (frame(Type.PUBLISH, prefixed("a") + b"\x02\x7f\x00"), 0x81),
    "property of another packet": (publish_packet(V5, "a", session_expiry=1), 0x81),
    "properties longer than the packet": (frame(Type.PUBLISH, prefixed("a") + b"\x10\x01\x01"), 0x81),
    "SUBSCRIBE without its flags": (b"\x80" + subscribe_packet(V5, 1, ("a",), 0)[1:], 0x81),
    "PUBREL without its flags": (frame(Type.PUBREL, b"\x00\x01"), 0x81),
    "reserved subscription option": (subscribe_packet(V5, 1, ("a",), 0x40), 0x81),
    "PINGREQ with a body": (frame(Type.PINGREQ, b"\x00"), 0x81),
    "second CONNECT": (connect_packet(V5), 0x82),
    "CONNACK": (frame(Type.CONNACK, bytes(3)), 0x82),
    "AUTH": (frame(Type.AUTH), 0x82),
    "packet identifier 0": (publish_packet(V5, "a", qos=1), 0x82),
    "PUBACK with identifier 0": (ack_packet(Type.PUBACK, 0), 0x82),
    "empty topic": (publish_packet(V5, ""), 0x82),
    "repeated property": (frame(Type.PUBLISH, prefixed("a") + b"\x04\x01\x01\x01\x01"), 0x82),
    "subscription identifier in PUBLISH": (publish_packet(V5, "a", subscription_ids=[1]), 0x82),
    "wildcard in the response topic": (publish_packet(V5, "a", response_topic="#"), 0x82),
    "SUBSCRIBE without filters": (subscribe_packet(V5, 1, (), 0), 0x82),
    "subscription identifier 0": (subscribe_packet(V5, 1, ("a",), 0, subscription_ids=[0]), 0x82),
    "shared with No Local": (subscribe_packet(V5, 1, ("$share/g/a",), 4), 0x82),
    "wildcard in a topic": (publish_packet(V5, "a/+"), 0x90),
    "topic of 1,025 bytes": (publish_packet(V5, "a" * 1025), 0x90),
    "topic of 65 levels": (publish_packet(V5, "/" * 64), 0x90),
    "reserved topic with QoS 0": (publish_packet(V5, "$SYS/a"), 0x90),
    "alias 0": (publish_packet(V5, "a", topic_alias=0), 0x94),
    "alias 65": (publish_packet(V5, "a", topic_alias=65), 0x94),
    "the header of an oversized packet": (b"\x30" + variable(PACKET_BYTES_MAX - 3), 0x95),
    "a whole oversized packet": (publish_packet(V5, "a", bytes(PACKET_BYTES_MAX)), 0x95),
}


class default_limits_test(BrokerCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start_shared_node()

    def test_an_invalid_packet_gets_its_reason_code_and_affects_only_its_connection(self) -> None:
        bystander = self.subscriber("a", "bystander")
        for name, (data, code) in INVALID_PACKETS.items():
            with self.subTest(name):
                client = self.client()
                client.send(data)
                disconnect = client.wait_closed()
                self.assertEqual((disconnect.type, hex(disconnect.code)), (Type.DISCONNECT, hex(code)))
                self.assertTrue(disconnect.properties["reason_string"])
                bystander.publish("bystander", name)
                self.assertEqual(bystander.receive().text, name)

    def test_version_3_1_1_is_closed_without_a_code_and_the_reason_is_logged(self) -> None:
        self.start_own_node()  # the log takes 60 such lines per minute
        for name, data in (("wildcard", publish_packet(V311, "#")), ("reserved", publish_packet(V311, "$SYS/a", qos=1, packet_id=1))):
            client = self.client(f"old-{name}", V311)
            client.send(data)
            self.assertEqual((client.wait_closed().type, list(client.unread)), (Type.CLOSED, []))
            eventually("it is logged", lambda: any(f'"client":"old-{name}"' in line and '"why":"' in line for line in self.node.log.splitlines()))

    def test_an_invalid_connect_is_rejected(self) -> None:
        valid = connect_packet(V5, "x")
        for data, code in ((valid[:9] + b"\x03" + valid[10:], 0x81), (connect_packet(V5, receive_maximum=0), 0x82),
                           (connect_packet(V5, "x" * 257), 0x85), (connect_packet(V5, authentication_method="SCRAM-SHA-1"), 0x8C)):
            client = self.open()
            client.send(data)
            self.assertEqual((client.expect(Type.CONNACK).code, client.wait_closed().type), (code, Type.CLOSED))
        client = self.open(V311)
        client.send(connect_packet(6))
        self.assertEqual(client.expect(Type.CONNACK).code, 1)
        for data in (frame(Type.PINGREQ), b"GET / HTTP/1.1\r\n\r\n", valid.replace(b"MQTT", b"HTTP")):
            client = self.open()
            client.send(data)
            self.assertEqual(client.next().type, Type.CLOSED)

    def test_values_at_the_limits_are_accepted(self) -> None:
        client = self.persistent("x" * 256)
        self.assertEqual(client.connack.properties, {"receive_maximum": 1024, "maximum_packet_size": PACKET_BYTES_MAX, "topic_alias_maximum": 64})
        self.assertEqual(client.subscribe("b" * 1024, "/" * 63, "b" * 1025, "/" * 64), [1, 1, 0x8F, 0x8F])
        largest = bytes(PACKET_BYTES_MAX - len(publish_packet(V5, "b" * 1024, qos=1)) - 1)
        self.assertEqual(len(publish_packet(V5, "b" * 1024, largest, 1)), PACKET_BYTES_MAX)
        self.assertEqual([client.publish("b" * 1024, largest, retain=True).code, client.publish("/" * 63).code], [0, 0])
        self.assertEqual([len(each.payload) for each in pending(client)], [len(largest), 0])

    def test_reserved_topics_are_rejected(self) -> None:
        client = self.client()
        for topic in ("$SYS/a", "$SYS", "$share/g/a", "$bv"):
            self.assertEqual([client.publish(topic, qos=qos).code for qos in (1, 2)], [0x90] * 2, topic)
        self.assertEqual(client.publish("$SYSTEM/a").code, 0)
        self.assertEqual(self.client(request_problem_information=0).publish("$SYS/a").properties, {})

    def test_a_client_has_at_most_1024_unreleased_messages(self) -> None:
        client = self.client()
        for _ in range(1024):
            client.send_publish("unreleased", qos=2)
        self.assertEqual({client.expect(Type.PUBREC).code for _ in range(1024)}, {0})
        client.send_publish("unreleased", qos=2)
        self.assertEqual(client.wait_closed().code, 0x93)

    def test_qos_1_beyond_1024_is_acknowledged_in_order(self) -> None:
        client, identifiers = self.client(), range(1, 6001)
        client.send(b"".join(publish_packet(V5, "burst", qos=1, packet_id=identifier) for identifier in identifiers))
        self.assertEqual([client.expect(Type.PUBACK).packet_id for _ in identifiers], list(identifiers))

    def test_a_session_has_at_most_10000_subscriptions(self) -> None:
        client = self.client()
        self.assertEqual(set(client.subscribe(*(f"many/{number}" for number in range(10_000)))), {1})
        self.assertEqual(client.subscribe("many/more", "many/0"), [0x97, 1])
        client.unsubscribe("many/0")
        self.assertEqual(client.subscribe("many/more"), [1])

    def test_session_expiry_is_lowered_to_30_days(self) -> None:
        self.assertEqual(self.client(session_expiry=0xFFFFFFFF).connack.properties["session_expiry"], 30 * 24 * 3600)

    def test_a_subscriber_that_does_not_read_loses_qos_0_only_and_delays_nobody(self) -> None:
        slow, fast, publisher = self.subscriber("slow"), self.subscriber("slow"), self.client()
        slow.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
        dropped, sent = metric(self.node, "messages_dropped_total"), 0
        while metric(self.node, "messages_dropped_total") == dropped:
            self.assertLess(sent, 2000, "80 MB are waiting for one subscriber")
            for _ in range(50):
                publisher.send_publish("slow", bytes(40_000))
                fast.receive()
            sent += 50
        self.publish_all("slow", numbers(3))
        self.assertEqual(receive_texts(fast, 3), numbers(3))
        received = pending(slow)
        self.assertEqual(texts(received[-3:]), numbers(3))
        self.assertEqual(len(received) - 3, sent - (metric(self.node, "messages_dropped_total") - dropped))
        self.assertGreater((len(received) - 3) * 40_000, 4 << 20)


class configured_limits_test(BrokerCase):
    def logged(self, *parts: str) -> None:
        eventually(f"the log has {parts}", lambda: any(all(part in line for part in parts) for line in self.node.log.splitlines()))

    def test_a_full_queue_drops_its_oldest_messages_and_affects_no_other(self) -> None:
        node = self.start_own_node(BV_MQTT_QUEUE_BYTES_MAX=10_000)
        self.offline_session("overflowing", "big")
        self.offline_session("modest", "small")
        self.offline_session("member", "$share/g/big")
        stalled = self.subscriber("big", receive_maximum=1)
        self.publish_all("small", ["kept"])
        self.publish_all("big", [number.ljust(1000) for number in numbers(40)])
        self.assertEqual(stalled.wait_closed().code, 0x97, "a session that is not persistent has no stored queue")
        self.logged("a queue dropped its oldest messages", "queue_bytes_max")
        eventually("the queues have left the memory", lambda: metric(node, "queue_bytes") < 1000)
        self.assertEqual(texts(pending(self.persistent("modest"))), ["kept"])
        overflowing = self.persistent("overflowing")
        kept = [int(text) for text in texts(pending(overflowing))]
        self.assertTrue(overflowing.connack.session_present)
        self.assertEqual((kept, kept[-8:]), (sorted(kept), list(range(32, 40))))
        self.assertLessEqual(len(kept), 16, "each of the two parts of a stored queue has at most 8")
        member = self.persistent("member")
        self.assertLessEqual(len(list(iter(lambda: member.receive().text.strip(), "39"))), 15)
        self.assertGreaterEqual(metric(node, "queue_drops_total"), 40 - len(kept))
        self.assertEqual(metric(node, "sessions_discarded_total"), 1)

    def test_when_all_queues_are_too_large_the_largest_is_stored_or_else_ends(self) -> None:
        node = self.start_own_node(BV_MQTT_ALL_QUEUES_BYTES_MAX=50_000)
        for name, size in (("smaller", 15_000), ("larger", 40_000)):
            self.offline_session(name, name)
            self.publish_all(name, ["x" * size])
        eventually("the larger one is stored", lambda: metric(node, "stored_queue_bytes") > 40_000)
        self.assertEqual([len(self.persistent(name).receive().payload) for name in ("smaller", "larger")], [15_000, 40_000])
        stalled = self.subscriber("transient", receive_maximum=1)
        self.publish_all("transient", ["x" * 30_000] * 3)
        self.assertEqual(stalled.wait_closed().code, 0x97)
        self.logged("a session was ended", "all_queues_bytes_max")

    def test_retained_messages_take_no_memory_and_a_full_partition_says_so(self) -> None:
        node = self.start_own_node()
        client = self.client()
        self.assertEqual({client.publish(f"large/{number}", bytes(1_000_000), retain=True).code for number in range(30)}, {0})
        eventually("they are counted", lambda: metric(node, "retained_messages") == 30)
        self.assertLess(metric(node, "state_bytes"), 1000)
        accepted = 0
        while (code := self.open().connect(f"{accepted}", session_expiry=60, will=Will("will", bytes(65_000))).code) == 0:
            accepted += 1
        self.assertEqual((code, round(accepted * 65_500 / (1 << 20)), metric(node, "partition_full_total")), (0x97, 20, 1))
        self.logged("a partition has no room", "bv mqtt partitions")
        self.subscriber("sessions/that/end/with/their/connection/have/a/reserve")
        self.assertEqual(client.publish("large/more", bytes(1000), retain=True).code, 0)

    def test_connection_packet_keep_alive_and_expiry_settings(self) -> None:
        node = self.start_own_node(BV_MQTT_CONNECTIONS_MAX=2, BV_MQTT_PACKET_SIZE_BYTES_MAX=1024, BV_MQTT_KEEP_ALIVE_S_MAX=60,
                                   BV_MQTT_SESSION_EXPIRY_S_MAX=0, BV_MQTT_WEBSOCKET="false")
        self.assertEqual(self.enterContext(WebSocketClient(node.port)).status, 404)
        client, old = self.persistent("lowered", keep_alive=61), self.persistent("old", V311)
        self.assertLessEqual({"maximum_packet_size": 1024, "server_keep_alive": 60, "session_expiry": 0}.items(), client.connack.properties.items())
        self.assertEqual(self.open().next().type, Type.CLOSED)
        self.logged("connections_max")
        client.send_publish("a", bytes(1024))
        self.assertEqual(client.wait_closed().code, 0x95)
        client.close()
        old.disconnect()
        eventually("both are closed", lambda: metric(node, "connections_open") == 0)
        self.assertFalse(self.persistent("old", V311).connack.session_present)

    def test_metrics(self) -> None:
        node = self.start_own_node()
        device = self.persistent("sensor-0001", will=Will("devices/sensor-0001/status", "offline", retain=True))
        device.subscribe("devices/sensor-0001/commands/#", "announcements/#")
        device.publish("devices/sensor-0001/status", "online", retain=True)
        eventually("a device takes about 750 bytes", lambda: 600 < metric(node, "state_bytes") < 900)
        device.publish("announcements/1")
        device.receive()
        device.publish("$SYS/a")
        self.open().connect("x" * 257)
        failing = self.client()
        failing.send(b"\x00\x00")
        failing.wait_closed()
        failing.close()
        expected = {"connections_open": 1, "connections_total": 2, "connections_rejected_total": 1, "connections_failed_total": 1, "sessions": 1,
                    "retained_messages": 1, "messages_received_total": 3, "messages_rejected_total": 1, "messages_sent_total": 1}
        eventually("the gauges are current", lambda: metric(node, "connections_open") == metric(node, "sessions") == 1)
        self.assertEqual({name: metric(node, name) for name in expected}, expected)


class config_test(BrokerCase):
    def test_invalid_settings_are_reported_with_their_file(self) -> None:
        config = self.folder() / "bv.toml"
        for lines, expected in (("enable = true", "enabled"), ("packet_size_bytes_max = 8000001", "8000000"), ('listen = "1883x"', "listen"),
                                ("partitions = 65", "64"), (f'certificate = "{config}"', "must be set together"),
                                (f'certificate = "{config}"\nkey = "{config}"\ninsecure = true', "contradict"),
                                (f'enabled = true\ncertificate = "{config}"\nkey = "{config}"', "certificate")):
            with self.subTest(lines):
                config.write_text(f"[mqtt]\n{lines}\n")
                done = subprocess.run([binary(), "node", "--config", config, "--check"], capture_output=True, text=True, timeout=60)
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertIn(expected, done.stderr)
                self.assertIn("bv.toml", done.stderr)

    def test_a_node_does_not_start_on_a_used_port_or_in_plaintext_beyond_loopback(self) -> None:
        used = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        # The port is in use in both cases, so not even a faulty node listens beyond loopback.
        for address, expected in ((f"127.0.0.1:{used}", f"127.0.0.1:{used}"), (f"0.0.0.0:{used}", "insecure = true")):
            node = Node(self.folder(), MQTT | {"BV_MQTT_LISTEN": address})
            node.spawn()
            self.addCleanup(node.stop)
            self.assertNotEqual(node.process.wait(60), 0)
            node.expect_logged(expected)

    def test_the_broker_is_off_by_default(self) -> None:
        node = Node(self.folder(), hosting())
        self.addCleanup(node.close)
        node.start()
        self.assertIsNone(node.log_line("serving MQTT"))
        self.assertEqual(self.enterContext(WebSocketClient(node.port)).status, 404)


if __name__ == "__main__":
    unittest.main()
