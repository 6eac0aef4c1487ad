"""Faults that users have reported in other brokers. Reports 1 and 2 are in nodes_test.py, and report 4 is in timers_test.py."""
import json
import unittest

from broker_case import BrokerCase, numbers, pending, receive_texts, texts
from mqtt_packets import V5, V311, Type, Will, connect_packet, publish_packet


class reports_test(BrokerCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start_shared_node()

    def test_report_3_mosquitto_2196_all_12500_retained_messages_arrive(self) -> None:
        topics, publisher = [f"many/{number:05}" for number in range(12_500)], self.client()
        publisher.send(b"".join(publish_packet(V5, topic, "x", 1, True, index + 1) for index, topic in enumerate(topics)))
        self.assertEqual({publisher.expect(Type.PUBACK).code for _ in topics}, {0})
        self.assertEqual(sorted(each.topic for each in pending(self.subscriber("many/#", receive_maximum=100))), topics)
        interrupted = self.persistent("interrupted", V311)
        interrupted.subscribe("many/#")
        received = [interrupted.receive().topic for _ in range(5000)]
        interrupted.disconnect()
        received += [each.topic for each in pending(self.persistent("interrupted", V311))]
        self.assertEqual(sorted(received), topics)

    def test_report_5_emqx_10551_a_takeover_publishes_the_will_before_the_new_connections_first_message(self) -> None:
        for clean in (True, False):
            for qos in (0, 1):
                name = f"status-{clean}-{qos}"
                watcher = self.subscriber(name)
                self.client(name, V311, clean=clean, will=Will(name, "offline", qos))
                self.open(V311).send(connect_packet(V311, name, clean) + publish_packet(V311, name, "online", qos, packet_id=1))
                self.assertEqual(receive_texts(watcher, 2), ["offline", "online"], name)

    def test_report_6_emqx_3243_an_absent_member_is_given_nothing(self) -> None:
        self.offline_session("absent", "$share/g/work")
        present = self.subscriber("$share/g/work")
        self.publish_all("work", numbers(10))
        self.assertEqual(receive_texts(present, 10), numbers(10))
        self.assertEqual(pending(self.persistent("absent")), [])

    def test_report_7_emqx_12257_the_backlog_outlives_a_member_whose_session_ends(self) -> None:
        self.offline_session("lasting", "$share/g/jobs")
        ending = self.subscriber("$share/g/jobs", session_expiry=60, receive_maximum=3)
        self.publish_all("jobs", numbers(10))
        ending.receive(acknowledge=False)
        ending.disconnect(session_expiry=0)
        self.assertEqual(receive_texts(self.persistent("lasting"), 10), numbers(10))

    def test_report_8_mosquitto_3602_each_repetition_of_a_qos_2_message_gets_pubrec(self) -> None:
        for version in (V311, V5):
            subscriber, publisher = self.subscriber("repeated", options=2), self.client(version=version)
            for attempt in range(4):
                publisher.send_publish("repeated", "once", 2, packet_id=1, duplicate=attempt > 0)
                self.assertEqual(publisher.expect(Type.PUBREC).code, 0)
            publisher.send_ack(Type.PUBREL, 1)
            self.assertEqual(publisher.expect(Type.PUBCOMP).code, 0)
            self.assertEqual(texts(pending(subscriber)), ["once"])

    def test_report_9_mosquitto_3275_a_full_window_does_not_hold_back_pubrel(self) -> None:
        client = self.persistent("bridge", receive_maximum=4)
        client.subscribe("bridged", options=2)
        self.publish_all("bridged", numbers(2))
        self.publish_all("bridged", numbers(6)[2:], 2)
        released = [client.receive(acknowledge=False).packet_id for _ in range(4)][2:]
        for packet_id in released:
            client.send_ack(Type.PUBREC, packet_id)
            client.expect(Type.PUBREL)
        client = self.persistent("bridge", receive_maximum=1)
        self.assertCountEqual([client.expect(Type.PUBREL).packet_id for _ in released], released)
        for packet_id in released:
            client.send_ack(Type.PUBCOMP, packet_id)
        self.assertEqual(texts(pending(client)), ["0", "1", "4", "5"])

    def test_report_10_vmq_kafka_1_the_cursor_waits_for_the_consumers_acknowledgement(self) -> None:
        """The report is about Kafka. Here the consumer is a session, of messages and of events."""
        node, names = self.start_own_node(), [f"Mug {number}" for number in range(6)]
        filters = {"messages": "data", "events": "$bv/events/product/+/updated"}
        mug = {"sku": "MUG", "name": "Mug", "category": "kitchen", "price": {"minor": 900, "currency": "USD"}}
        self.assertTrue(node.request("POST", "/api/actors/product/mug/create", mug, "ann").ok)

        def produce(some_names: list[str]) -> None:
            for topic in ("data", "$bv/commands/product/mug/update"):
                self.publish_all(topic, [json.dumps({"name": name}) for name in some_names])

        for consumer_id, topic_filter in filters.items():
            self.offline_session(consumer_id, topic_filter)
        produce(names[:4])
        for consumer_id in filters:
            consumer = self.persistent(consumer_id)
            for index, name in enumerate(names[:4]):
                self.assertIn(name, consumer.receive(acknowledge=index < 2).text)
            consumer.disconnect()
        produce(names[4:])
        node.kill()
        node.start()
        for consumer_id in filters:
            consumer = self.persistent(consumer_id)
            for name in names[2:]:
                self.assertIn(name, consumer.receive().text)


if __name__ == "__main__":
    unittest.main()
