"""Clients on the three nodes of a cluster. kill_rounds.py kills nodes under load, and timers_test.py takes the majority away."""
import json
import unittest

from broker_case import BrokerCase, numbers, pending, receive_texts, start_cluster, texts
from bv_node import Node
from mqtt_packets import Type, Will


class nodes_test(BrokerCase):
    a: Node
    b: Node
    c: Node

    @classmethod
    def setUpClass(cls) -> None:
        cls.a, cls.b, cls.c = start_cluster(cls).nodes.values()
        cls.node = cls.a

    def test_qos_0_reaches_each_subscriber_on_each_node_once_and_in_order(self) -> None:
        subscribers = [self.subscriber("zero/#", "zero/+", options=0, node=node) for node in (self.b, self.b, self.c, self.a)]
        publisher = self.client()
        for payload in numbers(200):
            publisher.send_publish("zero/a", payload, content_type="text/plain")
        for subscriber in subscribers:
            self.assertEqual(receive_texts(subscriber, 199), numbers(199))
            self.assertEqual(subscriber.receive().properties, {"content_type": "text/plain"})
        publisher.send_publish("zero/large", bytes(200_000))
        self.assertEqual([len(subscriber.receive().payload) for subscriber in subscribers], [200_000] * 4)

    def test_subscribers_on_all_nodes_see_one_order(self) -> None:
        nodes = (self.a, self.b, self.c)
        subscribers, publishers = [self.subscriber("order", node=node) for node in nodes], [self.client(node=node) for node in nodes]
        for number in range(150):
            publishers[number % 3].send_publish("order", str(number), 1)
        first, second, third = (receive_texts(subscriber, 150) for subscriber in subscribers)
        self.assertEqual((second, third), (first, first))
        self.assertEqual(sorted(first, key=lambda text: int(text) % 3), sorted(numbers(150), key=lambda text: int(text) % 3))

    def test_a_session_moves_with_its_unfinished_exchanges_and_its_will_comes_first(self) -> None:
        watcher, earlier = self.subscriber("moving/#", node=self.c), self.persistent("moving", will=Will("moving/status", "offline"))
        earlier.subscribe("moving/in", options=2)
        earlier.send_publish("moving/in", "once", 2, packet_id=3)
        earlier.expect(Type.PUBREC)
        sent = earlier.receive(acknowledge=False)
        later = self.persistent("moving", node=self.b)
        self.assertEqual((later.connack.session_present, earlier.wait_closed().code), (True, 0x8E))
        later.publish("moving/in", "once", 2, packet_id=3, duplicate=True)
        later.publish("moving/status", "online")
        self.assertEqual([(each.text, each.packet_id, each.duplicate) for each in pending(later)], [("once", sent.packet_id, True)])
        self.assertEqual(texts(pending(watcher)), ["once", "offline", "online"])

    def test_members_on_different_nodes_take_turns(self) -> None:
        for qos in range(3):
            members = [self.subscriber(f"$share/g/turns/{qos}", options=qos, node=node) for node in (self.a, self.b, self.c)]
            publisher = self.client(node=self.b)
            for payload in numbers(9):
                publisher.send_publish(f"turns/{qos}", payload, qos)
            self.assertCountEqual([receive_texts(member, 3) for member in members], [numbers(9)[start::3] for start in range(3)])

    def test_an_event_subscription_continues_on_another_node(self) -> None:
        self.offline_session("follower", "$bv/events/product/+/created")
        for name, node in (("first", self.b), ("second", self.c)):
            body = {"sku": name.upper(), "name": name, "category": "kitchen", "price": {"minor": 900, "currency": "USD"}}
            self.publish_all(f"$bv/commands/product/{name}/create", [json.dumps(body)])
            follower = self.persistent("follower", node=node)
            self.assertEqual(follower.receive().topic, f"$bv/events/product/{name}/created")
            follower.disconnect()
            self.client(node=node)  # follows the acknowledgement in the node's order

    def test_report_1_vernemq_1443_offline_messages_survive_their_node(self) -> None:
        self.offline_session("offline", "offline", 2, node=self.c)
        self.publish_all("offline", numbers(5), 1, self.c)
        self.publish_all("offline", numbers(10)[5:], 2, self.c)
        self.c.kill()
        self.addCleanup(self.c.start)
        self.assertEqual(texts(pending(self.persistent("offline", node=self.b))), numbers(10))

    def test_report_2_vernemq_2251_a_retained_message_is_on_every_node_after_its_puback(self) -> None:
        publisher, subscribers = self.client(), [self.client(node=node) for node in (self.b, self.c)]
        for number in numbers(20):
            subscriber = subscribers[int(number) % 2]
            publisher.publish(f"fresh/{number}", number, retain=True)
            subscriber.subscribe(f"fresh/{number}")
            message = subscriber.receive()
            self.assertEqual((message.text, message.retain), (number, True))


if __name__ == "__main__":
    unittest.main()
