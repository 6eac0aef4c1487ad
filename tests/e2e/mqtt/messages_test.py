"""Publishing and subscribing on one node: QoS, filters, retained messages, properties and flow control."""
# covers: protocols/mqtt/domain/server/*.cpp, protocols/mqtt/domain/domain.cpp, protocols/mqtt/*.cpp
import itertools
import unittest

from broker_case import BrokerCase, metric, numbers, pending, receive_texts, texts
from mqtt_client import NO_LOCAL, NO_RETAINED, RETAIN_AS_PUBLISHED, RETAINED_IF_NEW, Closed
from mqtt_packets import V5, V311, Type, connect_packet, frame, publish_packet


class messages_test(BrokerCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start_shared_node()

    def test_a_message_arrives_with_the_lower_qos_in_every_version(self) -> None:
        for version, granted, published in itertools.product((3, V311, V5), range(3), range(3)):
            with self.subTest(version=version, granted=granted, published=published):
                client = self.subscriber("qos/a", options=granted, version=version, client_id="qos")
                if published:
                    client.publish("qos/a", b"\x00\xff", published)
                else:
                    client.send_publish("qos/a", b"\x00\xff")
                self.assertEqual([(each.topic, each.payload, each.qos, each.retain, each.duplicate) for each in pending(client)],
                                 [("qos/a", b"\x00\xff", min(granted, published), False, False)])
                client.disconnect()

    def test_wildcards(self) -> None:
        topics = ["w", "w/", "w/a", "w/a/b", "w//b", "/w", "W/a", "w/ä ö", "$w/a"]
        matches = {"#": topics[:-1], "+": ["w"], "w/#": ["w", "w/", "w/a", "w/a/b", "w//b", "w/ä ö"], "w/+": ["w/", "w/a", "w/ä ö"],
                   "w/+/b": ["w/a/b", "w//b"], "+/a": ["w/a", "W/a"], "/+": ["/w"], "$w/#": ["$w/a"], "w/a": ["w/a"]}
        live = {topic_filter: self.subscriber(topic_filter, options=1 | NO_RETAINED) for topic_filter in matches}
        publisher = self.client()
        for topic in topics:
            publisher.publish(topic, "wildcard", retain=True)
        for topic_filter, expected in matches.items():
            with self.subTest(topic_filter):
                self.assertEqual([each.topic for each in pending(live[topic_filter])], expected)
                retained = pending(self.subscriber(topic_filter))
                self.assertCountEqual([each.topic for each in retained if each.text == "wildcard"], expected)

    def test_an_invalid_filter_fails_alone(self) -> None:
        invalid = ("a/#/b", "a#", "a/b+", "", "$share/g", "$share//a", "$share/g+/a", "$share/g/")
        self.assertEqual(self.client().subscribe("valid/+", *invalid), [1] + [0x8F] * len(invalid))
        self.assertEqual(self.client(version=V311).subscribe("$share/g", "a" * 1025, "valid/+"), [0x80, 0x80, 1])

    def test_a_filter_that_the_standard_forbids_closes_a_connection_of_version_3_1_1(self) -> None:
        for invalid in ("a/#/b", ""):
            self.assertRaises(Closed, self.client(version=V311).subscribe, "valid/+", invalid)
            self.assertRaises(Closed, self.client(version=V311).unsubscribe, invalid)

    def test_overlapping_filters_give_one_message_with_the_highest_qos_and_all_identifiers(self) -> None:
        for client in (self.client(), self.persistent("overlap")):
            client.subscribe("overlap/#", options=0, subscription_ids=[7])
            client.subscribe("overlap/+", options=2, subscription_ids=[268_435_455])
            client.subscribe("overlap/a")
            client.publish("overlap/a", qos=2)
            client.send_publish("overlap/a")
            self.assertCountEqual([(each.qos, sorted(each.properties["subscription_ids"])) for each in pending(client)],
                                  [(2, [7, 268_435_455]), (0, [7, 268_435_455])])

    def test_subscribing_again_replaces_and_unsubscribing_ends_a_subscription(self) -> None:
        client = self.client()
        client.subscribe("again", options=2, subscription_ids=[1])
        client.subscribe("again", options=1)
        client.publish("again", qos=2)
        self.assertEqual([(each.qos, each.properties) for each in pending(client)], [(1, {})])
        self.assertEqual(client.unsubscribe("again", "never", "a/#/b"), [0, 0x11, 0x8F])
        client.publish("again")
        self.assertEqual(pending(client), [])

    def test_no_local(self) -> None:
        for client in (self.client(), self.persistent("local")):
            client.subscribe("local", options=1 | NO_LOCAL)
            client.send_publish("local", "own")
            client.publish("local", "own")
            self.publish_all("local", ["other"])
            self.assertEqual(texts(pending(client)), ["other"])

    def test_a_retained_message_is_replaced_and_deleted(self) -> None:
        publisher, live = self.client(), self.subscriber("retained/a")
        publisher.publish("retained/a", "old", retain=True)
        publisher.publish("retained/a", "new", 2, retain=True, content_type="text/plain")
        publisher.publish("retained/a", "not retained")
        self.assertEqual([(each.text, each.retain, each.qos, each.properties) for each in pending(self.subscriber("retained/a"))],
                         [("new", True, 1, {"content_type": "text/plain"})])
        publisher.publish("retained/a", retain=True)
        self.assertEqual(pending(self.subscriber("retained/a")), [])
        self.assertEqual([(each.text, each.retain) for each in pending(live)],
                         [("old", False), ("new", False), ("not retained", False), ("", False)])

    def test_qos_0_can_be_retained(self) -> None:
        client = self.client()
        client.send_publish("retained/zero", "kept", retain=True)
        client.subscribe("retained/zero")
        self.assertEqual([(each.text, each.qos, each.retain) for each in pending(client)], [("kept", 0, True)])

    def test_retain_handling_and_retain_as_published(self) -> None:
        self.publish_all("handling", ["kept"], retain=True)
        for option, expected in ((0, [1, 1]), (RETAINED_IF_NEW, [1, 0]), (NO_RETAINED, [0, 0])):
            for client in (self.client(), self.persistent(f"handling-{option}")):
                counts = [len(client.subscribe("handling", options=1 | option) and pending(client)) for _ in range(2)]
                self.assertEqual(counts, expected, option)
        client = self.subscriber("handling", options=1 | NO_RETAINED | RETAIN_AS_PUBLISHED)
        client.publish("handling", "flag", retain=True)
        client.publish("handling", "no flag")
        self.assertEqual([each.retain for each in pending(client)], [True, False])

    def test_properties_reach_version_5_unchanged_and_are_omitted_for_3_1_1(self) -> None:
        properties = {"payload_format": 1, "content_type": "text/plain", "response_topic": "answers/1", "correlation_data": b"\x00\x01",
                      "user_properties": [("b", "1"), ("a", "2"), ("b", "3")]}
        new, old = self.subscriber("properties"), self.subscriber("properties", version=V311)
        self.offline_session("properties", "properties")
        new.send_publish("properties", "text", **properties)
        new.publish("properties", "text", **properties)
        self.assertEqual([each.properties for each in pending(new) + pending(self.persistent("properties"))], [properties] * 3)
        self.assertEqual(texts(pending(old)), ["text"] * 2)

    def test_request_and_response(self) -> None:
        responder, requester = self.subscriber("service/time"), self.subscriber("answers/time")
        requester.publish("service/time", response_topic="answers/time", correlation_data=b"17")
        request = responder.receive().properties
        responder.publish(request["response_topic"], "noon", correlation_data=request["correlation_data"])
        response = requester.receive()
        self.assertEqual((response.text, response.properties), ("noon", {"correlation_data": b"17"}))

    def test_aliases_from_the_client_last_for_its_connection(self) -> None:
        subscriber, publisher = self.subscriber("alias/#"), self.persistent("alias")
        self.assertEqual(publisher.connack.properties["topic_alias_maximum"], 64)
        for topic, alias in (("alias/a", 1), ("alias/b", 64), ("", 1), ("", 64), ("alias/c", 1), ("", 1)):
            publisher.publish(topic, topic_alias=alias)
        self.assertEqual([(each.topic, each.properties) for each in pending(subscriber)], [(f"alias/{name}", {}) for name in "ababcc"])
        resumed = self.persistent("alias")
        resumed.send_publish("", topic_alias=1)
        self.assertEqual(resumed.wait_closed().code, 0x82)

    def test_aliases_to_the_client_stay_within_its_maximum_and_16(self) -> None:
        topics = [f"aliased/{number}" for number in range(20)] * 2
        for maximum, used in ((2, 2), (100, 16)):
            client, aliases, resolved, shortened = self.subscriber("aliased/#", topic_alias_maximum=maximum), {}, [], 0
            for topic in topics:
                client.send_publish(topic)
                message = client.receive()
                alias = message.properties.get("topic_alias")
                if alias and message.topic:
                    aliases[alias] = message.topic
                shortened += not message.topic
                resolved.append(message.topic or aliases[alias])
            self.assertEqual((resolved, sorted(aliases), shortened), (topics, list(range(1, used + 1)), used))

    def test_the_clients_receive_maximum_limits_unacknowledged_messages(self) -> None:
        for qos, expiry_s in itertools.product((1, 2), (0, 60)):
            with self.subTest(qos=qos, expiry_s=expiry_s):
                topic = f"window/{qos}/{expiry_s}"
                client = self.subscriber(topic, options=qos, receive_maximum=2, session_expiry=expiry_s)
                self.publish_all(topic, numbers(5), qos)
                window = [client.receive(acknowledge=False) for _ in range(2)]
                for expected in numbers(5)[2:]:
                    client.publish("window/elsewhere")  # a commit passes, and QoS 0 is not held back
                    client.send_publish(topic, "qos 0")
                    self.assertEqual(client.receive().text, "qos 0")
                    client.acknowledge(window.pop(0))
                    window.append(client.receive(acknowledge=False))
                    self.assertEqual(window[-1].text, expected)

    def test_a_message_above_the_clients_maximum_packet_size_is_skipped(self) -> None:
        dropped = metric(self.node, "messages_dropped_total")
        fitting = "x" * (100 - len(publish_packet(V5, "size", qos=1)))
        clients = [self.subscriber("size", maximum_packet_size=100, receive_maximum=1, session_expiry=expiry_s) for expiry_s in (0, 60)]
        self.publish_all("size", [fitting + "x", fitting, "last"])
        self.assertEqual([texts(pending(client)) for client in clients], [[fitting, "last"]] * 2)
        self.assertEqual(metric(self.node, "messages_dropped_total") - dropped, 2)

    def test_all_subscribers_see_one_order_that_keeps_each_publishers_order(self) -> None:
        subscribers = [self.subscriber("order/#", session_expiry=expiry_s) for expiry_s in (0, 60)]
        publishers = [self.client() for _ in range(3)]
        for number in numbers(100):
            for index, publisher in enumerate(publishers):
                publisher.send_publish(f"order/{index}", number, qos=1 + index % 2)
        first, second = ([(each.topic, each.text) for each in itertools.islice(iter(client.receive, None), 300)] for client in subscribers)
        self.assertEqual(first, second)
        for index in range(3):
            self.assertEqual([text for topic, text in first if topic == f"order/{index}"], numbers(100))

    def test_qos_0_keeps_its_order_when_some_messages_are_large_or_retained(self) -> None:
        subscriber, publisher = self.subscriber("mixed", options=0), self.client()
        for number in range(30):
            publisher.send_publish("mixed", str(number).ljust(60_000 if number % 7 == 3 else 1), retain=number % 5 == 1)
        self.assertEqual([text.strip() for text in receive_texts(subscriber, 30)], numbers(30))

    def test_a_qos_2_identifier_is_free_again_after_its_release(self) -> None:
        client = self.subscriber("reuse")
        for payload in numbers(3):
            client.publish("reuse", payload, 2, packet_id=9)
        self.assertEqual(texts(pending(client)), numbers(3))
        client.send_ack(Type.PUBREL, 9)
        self.assertEqual(client.expect(Type.PUBCOMP).code, 0x92)

    def test_packets_may_arrive_byte_by_byte_or_all_before_the_connack(self) -> None:
        subscriber = self.subscriber("pieces")
        conversation = connect_packet(V5) + publish_packet(V5, "pieces", "sent", 1, packet_id=1) + frame(Type.DISCONNECT)
        slow, hasty = self.open(), self.open()
        for byte in conversation:
            slow.send(bytes([byte]))
        hasty.send(conversation)
        hasty.socket.shutdown(1)
        self.assertEqual(receive_texts(subscriber, 2), ["sent"] * 2)


if __name__ == "__main__":
    unittest.main()
