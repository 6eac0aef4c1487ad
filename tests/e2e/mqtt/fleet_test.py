"""What a fleet needs: sessions and queues on disk, partitions, bridges, and order between QoS levels."""
import json
import os
import socket
import subprocess
import unittest
from typing import Any

from broker_case import BrokerCase, metric, numbers, pending, receive_texts, start_cluster, texts
from bv_node import Node, eventually
from mqtt_client import NO_RETAINED, Client
from mqtt_packets import V5, V311, Type, Will, ack_packet, connect_packet, frame, prefixed, publish_packet, subscribe_packet
from ports import free_ports


def listed(node: Node, client_id: str) -> dict[str, Any]:
    return dict(node.request("GET", f"/api/bv/mqtt/clients?limit=1&prefix={client_id}", user="ann").json["items"][0])


def wait_until_parked(node: Node) -> None:
    eventually("no session is in memory", lambda: metric(node, "sessions") > 0 and metric(node, "state_bytes") == 0)


def announce_again(case: BrokerCase, host: Client, nodes: list[Node], retain: bool) -> None:
    """As Sparkplug: the will has QoS 1, and the announcement has QoS 0 and does not wait for the CONNACK."""
    for number in range(30):
        device = case.open(V311, nodes[number % len(nodes)])
        device.send(connect_packet(V311, f"edge-{retain}", will=Will(f"edge/{retain}", "dead", qos=1)) +
                    publish_packet(V311, f"edge/{retain}", "alive", retain=retain))
        case.assertEqual(receive_texts(host, 2 if number else 1), ["dead", "alive"] if number else ["alive"])


class stored_test(BrokerCase):
    def test_a_parked_session_keeps_its_queue_and_its_unfinished_exchanges_through_a_crash(self) -> None:
        node = self.start_own_node(BV_MQTT_PARTITIONS=4)
        device = self.persistent("device", receive_maximum=3)
        device.subscribe("commands/#", options=2, subscription_ids=[7])
        self.publish_all("commands/once", ["released", "unreceived"], 2)
        self.publish_all("commands/more", numbers(40))
        released, unreceived, unacknowledged = (device.receive(acknowledge=False) for _ in range(3))
        device.send_ack(Type.PUBREC, released.packet_id)
        device.expect(Type.PUBREL)
        device.close()
        wait_until_parked(node)
        self.publish_all("commands/more", numbers(100)[40:])
        eventually("all are queued", lambda: listed(node, "device")["queued"] == 101)
        node.kill()
        node.start()
        device = self.persistent("device")
        self.assertEqual((device.connack.session_present, device.expect(Type.PUBREL).packet_id), (True, released.packet_id))
        messages = pending(device)
        self.assertEqual([(each.packet_id, each.duplicate) for each in messages[:2]],
                         [(unreceived.packet_id, True), (unacknowledged.packet_id, True)])
        self.assertEqual(texts(messages), ["unreceived", *numbers(100)])
        self.assertEqual({tuple(each.properties["subscription_ids"]) for each in messages}, {(7,)})
        eventually("the stored queue is empty", lambda: metric(node, "stored_queue_bytes") == 0)

    def test_a_stored_backlog_survives_a_changed_subscription_and_precedes_its_retained_message(self) -> None:
        node = self.start_own_node()
        for name in ("same", "lowered", "removed"):
            self.offline_session(name, "setting")
        wait_until_parked(node)
        self.offline_session("in-memory", "setting")
        self.publish_all("setting", numbers(200), retain=True)
        for name, qos in (("in-memory", 1), ("same", 1), ("lowered", 0), ("removed", None)):
            with self.subTest(name):
                client = self.persistent(name, receive_maximum=5)
                client.unsubscribe("setting") if qos is None else client.subscribe("setting", options=qos)
                messages = pending(client)
                self.assertEqual([each.text for each in messages if not each.retain], numbers(200))
                self.assertEqual([each.retain for each in messages[200:]], [] if qos is None else [True])

    def test_the_backlog_of_a_slow_consumer_and_of_an_absent_group_moves_to_the_disk_and_back(self) -> None:
        node = self.start_own_node(BV_MQTT_ALL_QUEUES_BYTES_MAX=20_000)
        self.offline_session("member", "$share/g/readings")
        slow = self.persistent("slow", receive_maximum=1)
        slow.subscribe("readings")
        self.publish_all("readings", [number.ljust(1000) for number in numbers(300)])
        eventually("both are on the disk", lambda: metric(node, "stored_queue_bytes") > 250_000 and metric(node, "queue_bytes") <= 20_000)
        self.assertEqual([text.strip() for text in texts(pending(slow))], numbers(300))
        self.assertCountEqual([text.strip() for text in receive_texts(self.persistent("member"), 300)], numbers(300))
        eventually("the disk is free again", lambda: metric(node, "stored_queue_bytes") == 0)
        self.assertEqual([metric(node, "queue_drops_total"), metric(node, "sessions_discarded_total")], [0, 0])

    def test_retained_messages_precede_newer_ones_and_every_topic_gets_a_value(self) -> None:
        self.start_own_node()
        publisher, topics = self.client(), [f"doors/{number:05}" for number in range(12_000)]

        def retain_all(payload: str) -> None:
            for start in range(0, len(topics), 1000):
                publisher.send(b"".join(publish_packet(V5, topic, payload.ljust(1500), 1, True, packet_id=1) for topic in topics[start:start + 1000]))
                self.assertEqual({publisher.expect(Type.PUBACK).code for _ in range(1000)}, {0})

        retain_all("closed")
        slow = self.subscriber("doors/#", options=0)
        publisher.publish(topics[-1], "open")
        self.assertEqual([text.strip() for text in receive_texts(slow, len(topics) + 1)[-2:]], ["closed", "open"])
        slow = self.subscriber("doors/#", options=0)
        retain_all("locked")
        seen: set[str] = set()
        while len(seen) < len(topics):
            seen.add(slow.receive().topic)

    def test_a_subscription_gets_the_first_retained_message_from_its_own_batch(self) -> None:
        self.start_own_node()
        client = self.client()
        client.send(publish_packet(V5, "first", "kept", retain=True) + subscribe_packet(V5, 1, ("first",), 1))
        self.assertEqual((client.expect(Type.SUBACK).codes, texts(pending(client))), ([1], ["kept"]))

    def test_the_packet_limit_can_be_raised(self) -> None:
        node = self.start_own_node(BV_MQTT_PACKET_SIZE_BYTES_MAX=8_000_000, BV_MQTT_PARTITIONS=4)
        for name in numbers(3):
            self.offline_session(name, "bridge/devices")
        wait_until_parked(node)
        largest = os.urandom(7_999_900)
        self.assertEqual(self.client("zigbee2mqtt").publish("bridge/devices", largest, retain=True).code, 0)
        for client in (*(self.persistent(name) for name in numbers(3)), self.subscriber("bridge/#")):
            self.assertTrue(client.receive().payload == largest)

    def test_an_operator_raises_the_partitions_under_connected_and_stored_sessions(self) -> None:
        node = self.start_own_node()
        self.offline_session("stored", "news/#")
        connected, member = self.subscriber("news/#"), self.subscriber("$share/g/news/#")
        self.publish_all("news/old", ["retained"], retain=True)
        self.assertTrue(node.request("POST", "/api/actors/bv_broker/main/setPartitions", {"count": 8}, "ann").ok)
        later = [self.persistent(f"later-{number}") for number in range(8)]
        for client in later:
            client.subscribe("news/#")
        for number, client in enumerate(later):
            client.publish("news/new", str(number))
        self.assertGreater(len({listed(node, f"later-{number}")["partition"] for number in range(8)}), 2)
        for client in (connected, member, self.persistent("stored"), *later):
            self.assertCountEqual(receive_texts(client, 9), ["retained", *numbers(8)])
        self.assertEqual(listed(node, "stored")["partition"], "main")


class one_node_test(BrokerCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start_shared_node(BV_MQTT_PARTITIONS=8)

    def test_a_will_precedes_the_announcement_of_the_next_connection(self) -> None:
        for retain in (False, True):
            host = self.persistent(f"host-{retain}")
            host.subscribe(f"edge/{retain}")
            announce_again(self, host, [self.node], retain)

    def test_a_bridge_gets_neither_its_own_messages_nor_a_cleared_retain_flag(self) -> None:
        bridge, state = self.open(V311), "$SYS/broker/connection/site.bridge/state"
        connect = connect_packet(V311, "site.bridge", will=Will(state, "0", qos=1, retain=True))
        bridge.send(connect.replace(b"MQTT\x04", b"MQTT\x84"))
        self.assertEqual((bridge.expect(Type.CONNACK).code, bridge.subscribe("site/#")), (0, [1]))
        bridge.publish(state, "1", retain=True)
        bridge.publish("site/lamp", "TOGGLE")
        self.publish_all("site/mode", ["away"], retain=True)
        message = bridge.receive()
        self.assertEqual((message.text, message.retain), ("away", True))
        watcher = self.subscriber("$SYS/broker/connection/#")
        bridge.close()
        self.assertEqual(receive_texts(watcher, 2), ["1", "0"])
        self.assertEqual(watcher.publish(state, "1").code, 0x90)

    def test_a_mosquitto_bridge_with_default_settings_works_in_both_directions(self) -> None:
        port, config = free_ports(1)[0], self.folder() / "mosquitto.conf"
        config.write_text(f"listener {port} 127.0.0.1\nallow_anonymous true\n"
                          f"connection plant\naddress 127.0.0.1:{self.node.mqtt_port}\ntopic plant/# both 1\n")
        watcher = self.subscriber("$SYS/broker/connection/+/state", options=1 + NO_RETAINED)
        mosquitto = self.enterContext(subprocess.Popen(["/usr/sbin/mosquitto", "-c", config], stderr=subprocess.DEVNULL))
        self.addCleanup(mosquitto.kill)
        self.assertEqual(watcher.receive().text, "1")
        eventually("the bridge has subscribed", lambda: "plant/#" in json.dumps(self.node.request("GET", "/api/bv/mqtt/clients", user="ann").json))
        local, remote = self.enterContext(Client(port)), self.subscriber("plant/#")
        self.assertEqual((local.connect().code, local.subscribe("plant/#")), (0, [1]))
        local.publish("plant/lamp", "TOGGLE")
        self.assertEqual(remote.receive().text, "TOGGLE")
        remote.publish("plant/mode", "away", retain=True)
        self.assertEqual(receive_texts(local, 2), ["TOGGLE", "away"])
        local.subscribe("plant/mode")
        self.assertTrue(local.receive().retain)

    def test_packets_that_the_standards_forbid_or_allow(self) -> None:
        for packet in (ack_packet(Type.PUBACK, 1, 0x01), ack_packet(Type.PUBCOMP, 1, 0x80), frame(Type.DISCONNECT, b"\x05")):
            client = self.client()
            client.send(packet)
            self.assertEqual(client.wait_closed().code, 0x82)
        self.assertEqual(self.open().connect("small", maximum_packet_size=10).code, 0x95)
        for data in (connect_packet(V5, "tiny", maximum_packet_size=4), frame(Type.CONNECT, prefixed("MQTT"))):
            client = self.open()
            client.send(data)
            self.assertEqual(client.next().type, Type.CLOSED)
        self.assertEqual(self.open(3).connect("").code, 2)
        old = self.open(3)
        old.send(b"\x1b" + connect_packet(3, "old")[1:].replace(b"MQIsdp\x03\x02", b"MQIsdp\x03\x2b"))
        self.assertEqual(old.expect(Type.CONNACK).code, 0)

    def test_sockets_on_other_threads_carry_large_and_many_messages_and_end_with_their_wills(self) -> None:
        self.start_own_node(BV_MQTT_THREADS=4)
        watcher, clients = self.subscriber("threads/#"), [self.client(will=Will("threads/will", "gone")) for _ in range(6)]
        for client in clients:
            client.send(b"".join(publish_packet(V5, "threads/data", bytes(50_000), 1, packet_id=number) for number in range(1, 41)))
        self.assertEqual(sum(len(watcher.receive().payload) for _ in range(240)), 12_000_000)
        for client in clients:
            client.socket.shutdown(socket.SHUT_RDWR)
        self.assertEqual(receive_texts(watcher, 6), ["gone"] * 6)
        self.assertEqual(self.node.stop(), 0)
        self.assertEqual(watcher.wait_closed().code, 0x8B)


class cluster_test(BrokerCase):
    nodes: list[Node]

    @classmethod
    def setUpClass(cls) -> None:
        cls.nodes = list(start_cluster(cls, settings={"BV_MQTT_PARTITIONS": 4}).nodes.values())
        cls.node = cls.nodes[0]

    def test_a_will_precedes_the_announcement_of_the_next_connection_on_any_node(self) -> None:
        for retain in (False, True):
            host = self.persistent(f"host-{retain}")
            host.subscribe(f"edge/{retain}")
            announce_again(self, host, self.nodes, retain)

    def test_qos_0_from_another_node_arrives_right_after_the_suback(self) -> None:
        clients = [self.client(node=node) for node in self.nodes]
        for number in range(300):
            subscriber, publisher = clients[number % 3], clients[(number + 1) % 3]
            subscriber.subscribe(f"replies/{number}", options=NO_RETAINED)
            publisher.send_publish(f"replies/{number}", str(number))
            self.assertEqual(subscriber.receive().text, str(number))

    def test_the_last_acknowledged_retained_message_stays_whichever_partition_it_came_from(self) -> None:
        publishers = [self.client(f"setter-{number}", node=self.nodes[number % 3]) for number in range(6)]
        for number in range(30):
            for publisher in publishers[number % 6:] + publishers[:number % 6]:
                publisher.publish("setting", value := f"{number} {id(publisher)}", retain=True)
            reader = self.subscriber("setting", node=self.nodes[number % 3])
            self.assertEqual(next(each for each in iter(reader.receive, None) if each.retain).text, value)
            reader.close()


if __name__ == "__main__":
    unittest.main()
