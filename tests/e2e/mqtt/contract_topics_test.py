"""Commands, states, queries and events below `$bv/`, and publishing from other protocols."""
import itertools
import json
import re
import subprocess
import unittest
from typing import Any

from broker_case import BrokerCase, pending, texts
from bv_node import binary, eventually
from mqtt_client import Client, Closed
from mqtt_packets import V5, V311, Packet, Type

RESPONSES = "$bv/responses/#"


def product(sku: str) -> str:
    return json.dumps({"sku": sku.upper(), "name": "Mug", "category": "kitchen", "price": {"minor": 900, "currency": "USD"}})


def request(client: Client, path: str, body: str = "", qos: int = 1, **options: Any) -> tuple[Packet, Any]:
    """The acknowledgement and the response."""
    ack = client.publish("$bv/" + path, body, qos, **options)
    return ack, json.loads(client.receive().payload)


def user_property(message: Packet, name: str) -> str:
    return str(dict(message.properties["user_properties"])[name])


class contract_topics_test(BrokerCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start_shared_node()

    def create(self, name: str) -> None:
        self.assertEqual(self.client().publish(f"$bv/commands/product/{name}/create", product(name)).code, 0)

    def version_of(self, name: str) -> str:
        return str(self.node.request("GET", f"/api/actors/product/{name}").headers["etag"])

    def test_a_command_a_state_and_a_query_in_both_versions(self) -> None:
        for version in (V311, V5):
            name, client = f"mug-{version}", self.subscriber(RESPONSES, version=version, user="ann")
            self.assertEqual(client.publish(f"$bv/commands/product/{name}/create", product(name)).code, 0)
            response = client.receive()
            self.assertEqual(response.topic, f"$bv/responses/commands/product/{name}/create")
            self.assertEqual(json.loads(response.payload)["result"]["version"], 1)
            state = self.node.request("GET", f"/api/actors/product/{name}").json
            self.assertEqual(request(client, f"state/product/{name}", "ignored")[1], {"result": {"version": 1, "state": state}})
            eventually("the query finds it", lambda: name in json.dumps(request(client, "queries/SearchProducts", '{"limit": 100}')[1]["result"]))

    def test_the_response_goes_to_the_response_topic_of_the_requesting_connection_only(self) -> None:
        client, other = self.subscriber("answers/1", request_response_information=1), self.subscriber("answers/#", RESPONSES)
        self.assertEqual(client.connack.properties["response_information"], "$bv/responses/")
        client.send_publish("$bv/commands/product/private/create", product("private"), response_topic="answers/1", correlation_data=b"\x00\x07")
        response = client.receive()
        self.assertEqual((response.topic, response.qos, response.properties),
                         ("answers/1", 0, {"correlation_data": b"\x00\x07", "content_type": "application/json"}))
        self.assertEqual(client.publish("$bv/state/product/private").code, 0)  # it has no subscription for this response
        self.assertEqual(pending(client) + pending(other), [])

    def test_a_response_is_not_stored(self) -> None:
        client = self.persistent("responses")
        client.subscribe(RESPONSES)
        self.assertEqual(client.publish("$bv/queries/SearchProducts").code, 0)
        client.receive(acknowledge=False)
        self.assertEqual(pending(self.persistent("responses")), [])

    def test_a_rejection_has_a_reason_code_a_reason_string_and_a_problem(self) -> None:
        self.create("taken")
        rejections = {("commands/product/bad/create", "{"): 0x99, ("commands/product/bad/create", '{"sku": 7}'): 0x99,
                      ("commands/product/taken/create", product("taken")): 0x83, ("commands/product/bad/explode", ""): 0x83,
                      ("commands/nothing/bad/create", ""): 0x83, ("commands/bv_broker/main/apply", ""): 0x83, ("state/product/absent", ""): 0x83,
                      ("queries/Nothing", ""): 0x83, ("events/product/bad/created", ""): 0x83, ("responses/1", ""): 0x83, ("commands", ""): 0x83}
        new, old = self.subscriber(RESPONSES), self.subscriber(RESPONSES, version=V311)
        for (path, body), code in rejections.items():
            for qos in (1, 2):
                with self.subTest(path, body=body, qos=qos):
                    ack, response = request(new, path, body, qos)
                    self.assertEqual(hex(ack.code), hex(code), ack)
                    self.assertIn(response["problem"]["code"], ack.properties["reason_string"])
                    self.assertEqual(request(old, path, body, qos)[1]["problem"]["code"], response["problem"]["code"])

    def test_a_key_makes_a_repeated_command_act_once(self) -> None:
        self.create("keyed")
        client, update = self.subscriber(RESPONSES, user="ann"), "commands/product/keyed/update"

        def versions(path: str, name: str, **options: Any) -> list[int]:
            first = request(client, path, json.dumps({"name": name}), **options)[1]["result"]["version"]
            request(client, update, '{"name": "Other"}')
            return [first, request(client, path, json.dumps({"name": name}), **options)[1]["result"]["version"]]

        self.assertEqual(versions(update + "/key-1", "A"), [2, 2])
        self.assertEqual(versions(update, "B", user_properties=[("key", "key-2")]), [4, 4])
        self.assertEqual(versions(update, "C"), [6, 8])
        over_http = self.node.request("POST", "/api/actors/product/keyed/update", {"name": "A"}, "ann", key="key-1")
        self.assertEqual(over_http.headers["idempotent-replayed"], "true")

    def test_a_qos_2_command_acts_once_and_an_equal_one_acts_again(self) -> None:
        topic, body = "$bv/commands/product/once/update", '{"name": "A"}'
        self.create("once")
        client = self.persistent("once")
        client.send_publish(topic, body, 2, packet_id=5)
        client.expect(Type.PUBREC)
        self.assertEqual(self.client().publish(topic, '{"name": "B"}').code, 0)
        client = self.persistent("once")
        client.publish(topic, body, 2, packet_id=5, duplicate=True)
        self.assertEqual(self.version_of("once"), '"3"')
        client.publish(topic, body, 2, packet_id=5)
        self.assertEqual(self.version_of("once"), '"4"')

    def test_a_rejected_qos_2_command_succeeds_once_its_cause_is_gone(self) -> None:
        client, update = self.client(user="late"), ("$bv/commands/product/late/update", '{"name": "A"}', 2)
        self.assertIn("product_unknown", client.publish(*update).properties["reason_string"])
        self.assertEqual(client.publish("$bv/commands/product/late/create", product("late")).code, 0)
        self.assertEqual(client.publish(*update).code, 0)

    def test_responses_that_wait_for_the_window_do_not_block_acknowledgements(self) -> None:
        client = self.subscriber(RESPONSES, receive_maximum=1)
        for _ in range(40):  # 2.4 MB of responses
            self.assertEqual(client.publish("$bv/state/product/absent", correlation_data=bytes(60_000)).code, 0x83)
        self.assertEqual([len(client.receive().properties["correlation_data"]) for _ in range(40)], [60_000] * 40)

    def test_at_most_16_mib_of_responses_wait(self) -> None:
        client, answered = self.subscriber(RESPONSES, receive_maximum=1), 0
        with self.assertRaises(Closed) as closed:
            for answered in range(300):
                client.publish("$bv/state/product/absent", correlation_data=bytes(60_000))
        self.assertEqual(closed.exception.packet.code, 0x97)
        self.assertIn(answered, range(275, 282))

    def test_a_cursor_applies_to_at_most_16_event_filters_and_to_no_other_filter(self) -> None:
        first = self.subscriber("$bv/events/product/many/#")
        self.create("many")
        after = [("after", user_property(first.receive(), "cursor"))]
        events = [f"$bv/events/product/many-{number}/#" for number in range(17)]
        others = [f"$bv/responses/{number}" for number in range(17)]
        self.assertEqual(self.client().subscribe(*others, *events, "plain", user_properties=after), [1] * 33 + [0x97, 1])

    def test_pipelined_commands_act_in_order(self) -> None:
        self.create("ordered")
        client, names = self.subscriber("$bv/events/product/ordered/updated"), [f"Mug {number}" for number in range(40)]
        for name in names:
            client.send_publish("$bv/commands/product/ordered/update", json.dumps({"name": name}), 1)
        for name in names:
            self.assertIn(f'"{name}"', client.receive().text)

    def test_events_match_their_filters_and_carry_the_envelope(self) -> None:
        expected = {"$bv/events/product/seen/created": ["created"], "$bv/events/product/seen/#": ["created", "removed"],
                    "$bv/events/product/+/removed": ["removed"], "$bv/events/+/seen/+": ["created", "removed"]}
        clients = {topic_filter: self.client() for topic_filter in expected}
        for topic_filter, client in clients.items():
            self.assertEqual(client.subscribe(topic_filter, options=2), [1])
        everything = self.subscriber("#")
        self.create("unseen")
        self.create("seen")
        self.client().publish("$bv/commands/product/seen/remove")
        created, removed = self.node.request("GET", "/api/actors/product/seen/events").json["items"]
        for topic_filter, names in expected.items():
            for name in names:
                message = clients[topic_filter].receive()
                self.assertEqual((message.topic, message.qos), (f"$bv/events/product/seen/{name}", 1))
                self.assertEqual(json.loads(message.payload), {"created": created, "removed": removed}[name])
        self.assertEqual(pending(everything), [])

    def test_a_subscription_starts_after_a_cursor(self) -> None:
        events = "$bv/events/product/cursor/#"
        first = self.subscriber(events)
        self.create("cursor")
        first.publish("$bv/commands/product/cursor/remove")
        cursor = user_property(first.receive(), "cursor")
        second = self.client()
        self.assertEqual(second.subscribe(events, user_properties=[("after", cursor)]), [1])
        self.assertEqual(second.receive().topic, "$bv/events/product/cursor/removed")
        self.assertEqual(self.client().subscribe(events, user_properties=[("after", "nonsense")]), [0x83])

    def test_subscribing_again_loses_no_event(self) -> None:
        """MQTT-3.8.4-4. The client is further behind than the broker buffers."""
        events, names = "$bv/events/product/behind/updated", [f"Mug {number}" for number in range(600)]
        self.create("behind")
        client, writer = self.subscriber(events, receive_maximum=1), self.client()
        for name in names:
            writer.send_publish("$bv/commands/product/behind/update", json.dumps({"name": name}), 1)
        self.assertEqual({writer.expect(Type.PUBACK).code for _ in names}, {0})
        client.subscribe(events)
        writer.publish("$bv/commands/product/behind/update", '{"name": "Last"}')
        received = itertools.takewhile(lambda text: '"Last"' not in text, iter(lambda: client.receive().text, None))
        self.assertEqual(list(dict.fromkeys(re.findall(r"Mug \d+", "".join(received)))), names)

    def test_the_suback_follows_the_commit_of_the_starting_position(self) -> None:
        node, names = self.start_own_node(), [f"mug-{number}" for number in range(3)]
        for name in names:
            self.persistent(name).subscribe("$bv/events/product/+/created")
            node.kill()
            node.start()
        self.create("missed")
        consumers = [self.persistent(name) for name in names]
        self.create("later")
        self.assertEqual([consumer.receive().topic for consumer in consumers], ["$bv/events/product/missed/created"] * 3)

    def test_invalid_and_shared_event_filters_are_rejected(self) -> None:
        filters = ("$bv/events/nothing/#", "$bv/events/product/+/exploded", "$bv/commands/#", "$share/g/$bv/events/#")
        self.assertEqual(self.client().subscribe(*filters), [0x8F, 0x8F, 0x8F, 0x9E])

    def test_event_subscriptions_count_towards_streams_max(self) -> None:
        self.start_own_node(BV_HTTP_STREAMS_MAX=2)
        client = self.subscriber("$bv/events/product/#", "$bv/events/order/#")
        self.assertGreaterEqual(client.subscribe("$bv/events/cart/#")[0], 0x80)
        client.unsubscribe("$bv/events/order/#")
        eventually("the place is free", lambda: client.subscribe("$bv/events/cart/#") == [1])

    def test_wildcard_characters_of_an_id_are_escaped(self) -> None:
        client = self.subscriber("$bv/events/product/ada%2Bshop%232/#", user="ada+shop#2")
        self.assertEqual(client.publish("$bv/commands/product/ada%2Bshop%232/create", product("escaped")).code, 0)
        event = client.receive()
        self.assertEqual((event.topic, json.loads(event.payload)["partitionKey"]),
                         ("$bv/events/product/ada%2Bshop%232/created", "product/ada+shop#2"))

    def test_other_protocols_publish_with_a_command(self) -> None:
        live = self.subscriber("hall/#", options=2)
        command = [binary(), "ask", "bv_broker/main", "broadcast", '{"topic": "hall/lamp", "payload": "off", "retain": true}']
        subprocess.run([*command, "--connect", self.node.folder / "data" / "rpc.sock"], check=True, capture_output=True, timeout=60)
        for qos in (0, 2):
            self.assertTrue(self.node.request("POST", "/api/actors/bv_broker/main/broadcast", {"topic": "hall/door", "qos": qos}, "ann").ok)
        self.assertEqual([(each.topic, each.text, each.qos) for each in pending(live)],
                         [("hall/lamp", "off", 1), ("hall/door", "", 0), ("hall/door", "", 2)])
        self.assertEqual(texts(pending(self.subscriber("hall/#"))), ["off"])
        for path, body, code in (("main/broadcast", {"topic": "a/#"}, "bad_topic"), ("main/broadcast", {"topic": "$bv/events/a"}, "bad_topic"),
                                 ("other/broadcast", {"topic": "a"}, "broker_unknown"), ("main/connect", {"clientId": "a"}, "mqtt_only"),
                                 ("main/publish", {"topic": "a"}, "mqtt_only"), ("main/subscribe", {"filter": "a"}, "mqtt_only")):
            self.assertEqual(self.node.request("POST", "/api/actors/bv_broker/" + path, body, "ann").json["code"], code)


if __name__ == "__main__":
    unittest.main()
