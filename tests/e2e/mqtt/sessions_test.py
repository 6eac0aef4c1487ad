"""Sessions, wills and shared subscriptions on one node, also across its restart."""
import unittest

from broker_case import BrokerCase, metric, numbers, pending, receive_texts, texts
from bv_node import eventually
from mqtt_client import WebSocketClient
from mqtt_packets import V5, V311, Type, Will


class sessions_test(BrokerCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start_shared_node()

    def test_a_persistent_session_queues_qos_1_and_2_until_a_clean_start(self) -> None:
        for version in (V311, V5):
            name = f"queue-{version}"
            self.offline_session(name, name, 2, version=version)
            publisher = self.client()
            publisher.send_publish(name, "0")
            publisher.publish(name, "1")
            publisher.publish(name, "2", 2)
            client = self.persistent(name, version)
            self.assertEqual((client.connack.session_present, [(each.text, each.qos) for each in pending(client)]), (True, [("1", 1), ("2", 2)]))
            client.disconnect()
            publisher.publish(name, "discarded")
            client = self.client(name, version)
            publisher.publish(name, "not subscribed")
            self.assertEqual((client.connack.session_present, pending(client)), (False, []))
            self.assertFalse(self.persistent(name, version).connack.session_present, "a clean session ends with its connection")

    def test_unacknowledged_messages_are_sent_again_in_order_with_their_identifiers(self) -> None:
        client = self.persistent("repeat")
        client.subscribe("repeat", options=2)
        for payload, qos in enumerate((1, 1, 2, 2, 1)):
            client.publish("repeat", str(payload), qos)
        sent = [client.receive(acknowledge=False) for _ in range(5)]
        client.acknowledge(sent[0])
        client.send_ack(Type.PUBREC, sent[2].packet_id)
        client.expect(Type.PUBREL)
        client.disconnect()
        client = self.persistent("repeat")
        self.assertEqual(client.expect(Type.PUBREL).packet_id, sent[2].packet_id)
        self.assertEqual([(each.text, each.packet_id, each.duplicate) for each in pending(client)],
                         [(sent[index].text, sent[index].packet_id, True) for index in (1, 3, 4)])

    def test_a_message_that_the_client_rejects_is_not_sent_again(self) -> None:
        client = self.persistent("rejecting")
        client.subscribe("rejecting", options=2)
        for qos, kind in ((1, Type.PUBACK), (2, Type.PUBREC)):
            client.publish("rejecting", qos=qos)
            client.send_ack(kind, client.receive(acknowledge=False).packet_id, 0x80)
        client.disconnect()
        client = self.persistent("rejecting")
        self.assertEqual((pending(client), list(client.unread)), ([], []))

    def test_disconnect_can_end_a_session_but_not_make_one_persistent(self) -> None:
        self.persistent("ended").disconnect(session_expiry=0)
        self.assertFalse(self.persistent("ended").connack.session_present)
        client = self.client()
        client.send(bytes([0xE0, 7, 0, 5, 0x11, 0, 0, 0, 60]))
        self.assertEqual(client.wait_closed().code, 0x82)

    def test_an_empty_client_id_is_assigned(self) -> None:
        assigned = [self.persistent("").connack.properties["assigned_client_id"] for _ in range(2)]
        self.assertNotEqual(*assigned)
        self.assertTrue(self.persistent(assigned[0]).connack.session_present)
        self.assertEqual([self.open(V311).connect("", clean=clean).code for clean in (True, False)], [0, 2])

    def test_a_takeover_closes_the_earlier_connection(self) -> None:
        earlier = self.persistent("takeover")
        earlier.subscribe("takeover")
        later = self.persistent("takeover")
        self.assertEqual(earlier.wait_closed().code, 0x8E)
        later.publish("takeover", "for the later one")
        self.assertEqual(texts(pending(later)), ["for the later one"])

    def test_two_addresses_cannot_take_a_session_from_each_other_for_ever(self) -> None:
        conflicts = metric(self.node, "client_id_conflicts_total")
        clients = [self.open(source=f"127.0.0.{1 + attempt % 2}") for attempt in range(7)]
        self.assertEqual([client.connect("contested").code for client in clients], [0] * 6 + [0x9F])
        clients[5].ping()
        self.assertEqual(metric(self.node, "client_id_conflicts_total") - conflicts, 1)
        eventually("the client ID is logged", lambda: '"client":"contested"' in self.node.log and "another device uses" in self.node.log)
        for _ in range(10):
            self.client("one-address")

    def test_a_will_is_published_unless_the_client_disconnects_normally(self) -> None:
        watcher = self.subscriber("will/#", options=2)
        for version in (V311, V5):
            self.client(version=version, will=Will("will/normal")).disconnect()
            self.client(version=version, will=Will("will/closed", qos=2)).close()
            will = watcher.receive()
            self.assertEqual((will.topic, will.text, will.qos), ("will/closed", "gone", 2))
        self.client(will=Will("will/requested", qos=0)).disconnect(0x04)
        self.assertEqual(watcher.receive().topic, "will/requested")
        self.client(will=Will("will/error", retain=True, properties={"content_type": "text/plain"})).send(b"\x00\x00")
        self.assertEqual(watcher.receive().topic, "will/error")
        self.assertEqual([(each.topic, each.retain, each.properties) for each in pending(self.subscriber("will/#"))],
                         [("will/error", True, {"content_type": "text/plain"})])

    def test_a_delayed_will_is_cancelled_by_a_return_and_published_when_the_session_ends(self) -> None:
        watcher = self.subscriber("delayed")
        self.persistent("delayed", will=Will("delayed", "first", properties={"will_delay": 600})).close()
        self.persistent("delayed", will=Will("delayed", "second", properties={"will_delay": 600})).close()
        self.assertEqual(pending(watcher), [])
        self.client("delayed")
        self.assertEqual(texts(pending(watcher)), ["second"])

    def test_a_will_cannot_have_a_reserved_topic(self) -> None:
        for topic in ("$SYS/a", "$bv/commands/product/mug/remove", "a/#"):
            self.assertEqual(self.open().connect(will=Will(topic)).code, 0x90, topic)

    def test_members_of_a_group_take_turns_and_each_group_gets_every_message(self) -> None:
        for qos in range(3):
            topic = f"turns/{qos}"
            members = [self.subscriber(f"$share/one/{topic}", options=qos, session_expiry=expiry_s) for expiry_s in (0, 60)]
            others = [self.subscriber(f"$share/other/{topic}", version=V311), self.subscriber(topic)]
            publisher = self.client()
            for payload in numbers(6):
                publisher.send_publish(topic, payload, qos)
            self.assertCountEqual([receive_texts(member, 3) for member in members], [["0", "2", "4"], ["1", "3", "5"]])
            self.assertEqual([receive_texts(other, 6) for other in others], [numbers(6)] * 2)

    def test_a_shared_subscription_gets_no_retained_message(self) -> None:
        self.publish_all("shared-retained", ["old"], retain=True)
        member = self.subscriber("$share/g/shared-retained")
        member.publish("shared-retained", "new")
        self.assertEqual(member.receive().text, "new")

    def test_a_member_that_leaves_returns_qos_1_and_keeps_qos_2(self) -> None:
        leaving = self.persistent("leaving")
        leaving.subscribe("$share/g/returned", options=2)
        for qos in (2, 1):
            leaving.publish("returned", f"qos {qos}", qos)
            leaving.receive(acknowledge=False)
        staying = self.subscriber("$share/g/returned", options=2)
        leaving.close()
        self.assertEqual(staying.receive().text, "qos 1")
        self.assertEqual((texts(pending(self.persistent("leaving"))), pending(staying)), (["qos 2"], []))

    def test_a_backlog_ends_with_the_last_subscription(self) -> None:
        self.offline_session("last-member", "$share/g/backlog")
        self.publish_all("backlog", ["discarded"])
        self.client("last-member")
        member = self.subscriber("$share/g/backlog")
        member.publish("backlog", "new")
        self.assertEqual(member.receive().text, "new")


class restart_test(BrokerCase):
    def test_what_was_acknowledged_survives_a_kill(self) -> None:
        node = self.start_own_node()
        self.offline_session("away", "data", 2)
        self.offline_session("member", "$share/g/data")
        receiving = self.persistent("receiving")
        receiving.subscribe("data", options=2)
        self.publish_all("state", ["kept"], retain=True)
        self.publish_all("data", numbers(3), 2)
        sent = [receiving.receive(acknowledge=False) for _ in range(3)]
        receiving.send_ack(Type.PUBREC, sent[0].packet_id)
        receiving.expect(Type.PUBREL)
        sending = self.persistent("sending")
        sending.send_publish("data", "3", 2, packet_id=7)
        sending.expect(Type.PUBREC)
        node.kill()
        node.start()

        self.persistent("sending").publish("data", "3", 2, packet_id=7, duplicate=True)
        self.assertEqual(texts(pending(self.persistent("away"))), numbers(4))
        self.assertEqual(receive_texts(self.persistent("member"), 4), numbers(4))
        self.assertEqual(texts(pending(self.subscriber("state"))), ["kept"])
        receiving = self.persistent("receiving")
        self.assertEqual(receiving.expect(Type.PUBREL).packet_id, sent[0].packet_id)
        again = pending(receiving)
        self.assertEqual(texts(again), ["1", "2", "3"])
        self.assertEqual([each.packet_id for each in again[:2]], [each.packet_id for each in sent[1:]])

    def test_a_graceful_stop_tells_the_clients_and_saves_their_progress(self) -> None:
        node = self.start_own_node()
        self.offline_session("watcher", "wills")
        client = self.persistent("reader", will=Will("wills"))
        client.subscribe("data")
        self.publish_all("data", ["read", "unread"])
        client.receive()
        client.ping()
        browser = self.enterContext(WebSocketClient(node.port))
        browser.connect()
        old = self.client(version=V311)
        node.process.terminate()
        self.assertEqual([client.wait_closed().code, browser.wait_closed().code, old.wait_closed().type], [0x8B, 0x8B, Type.CLOSED])
        for each in (client, browser, old):
            each.close()
        self.assertEqual(node.process.wait(60), 0)
        node.start()
        self.assertEqual(texts(pending(self.persistent("watcher"))), ["gone"])
        self.assertEqual(texts(pending(self.persistent("reader"))), ["unread"])


if __name__ == "__main__":
    unittest.main()
