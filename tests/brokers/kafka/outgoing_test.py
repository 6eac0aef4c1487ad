"""What other Kafka clients see of our events, and what operators see when the broker does not take them."""
import json
import subprocess
import unittest

from bv_node import Node, binary, eventually
from checked import bearer
from kafka_case import KafkaCase, connector, wait_for_problem
from kafka_cluster import MESSAGE_TOO_LARGE, PRODUCE, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC, needs_mock, rdkafka
from secure_listener import SecureListener, make_certificate

TRACE = "4bf92f3577b34da6a3ce929d0e0e4736"


def outgoing(name: str, topic: str, keys: str = "") -> str:
    return f'[kafka.out.{name}]\nevents = ["cart"]\ntopic = "{topic}"\n{keys}\n'


class OutgoingTest(KafkaCase):
    def test_kafkajs_reads_the_events_and_would_choose_the_same_partitions(self) -> None:
        ours, theirs = self.kafka.create_topic("ours", 7), self.kafka.create_topic("theirs", 7)
        node = self.start_node(self.kafka.table('compression = "gzip"') + outgoing("carts", ours))
        carts = [f"c{'x' * (number % 5)}{number}" for number in range(60)]
        for cart in carts:
            self.add_item(node, cart)
        self.kafka.kafkajs("produce", theirs, records=[{"key": f"cart/{cart}", "value": "-"} for cart in carts])
        records = self.kafka.kafkajs("consume", ours, str(len(carts)))
        self.assertEqual({record["key"]: record["partition"] for record in records},
                         {record["key"]: record["partition"] for record in self.kafka.read(theirs)})
        self.assertEqual(len({record["partition"] for record in records}), 7)
        for record in records:
            self.assertEqual(json.loads(record["value"])["partitionKey"], record["key"])

    def test_each_envelope_has_its_headers(self) -> None:
        topics = {name: self.kafka.create_topic(name) for name in ("bitvelocity", "cloudevents", "cloudevents-binary")}
        node = self.start_node(self.kafka.table('compression = "zstd"')
                               + "".join(outgoing(name, topic, f'envelope = "{name}"') for name, topic in topics.items()))
        self.add_item(node, "ada", **{"traceparent": f"00-{TRACE}-00f067aa0ba902b7-01", "X-Correlation-Id": "visit-1"})
        [logged] = node.request("GET", "/api/events?type=cart").json["items"]
        [own], [structured], [binary] = (self.wait_for_records(topic, 1) for topic in topics.values())
        for record in (own, structured, binary):
            self.assertEqual((record["key"], record["headers"]["correlation-id"]), ("cart/ada", "visit-1"))
            self.assertIn(TRACE, record["headers"]["traceparent"])
        self.assertEqual([record["headers"]["content-type"] for record in (own, structured, binary)],
                         ["application/json", "application/cloudevents+json", "application/json"])
        self.assertEqual([json.loads(own["payload"])["eventId"], json.loads(structured["payload"])["id"], binary["headers"]["ce_id"]],
                         [logged["eventId"]] * 3)
        self.assertEqual(json.loads(binary["payload"]), logged["payload"])

    def test_each_codec_compresses(self) -> None:
        for codec in ("gzip", "snappy", "lz4", "zstd"):
            topic = self.kafka.create_topic(codec, 1)
            node = self.start_node(self.kafka.table(f'compression = "{codec}"', 'debug = "msg"') + outgoing(codec, topic))
            self.add_item(node, "a" * 60)  # librdkafka sends a batch uncompressed unless it shrinks
            [record] = self.wait_for_records(topic, 1)
            self.assertEqual(record["key"], "cart/" + "a" * 60)
            self.assertRegex(node.log, rf"Produce MessageSet with 1 message.*, {codec}\)")
            self.assertEqual(node.stop(), 0)

    def test_card_tokens_do_not_reach_the_broker(self) -> None:
        topics = {value: self.kafka.create_topic(f"personal-{value}") for value in ("false", "true")}
        events = ["cart.checkout_started", "order.placed", "payment.requested"]
        node = self.start_node(self.kafka.table() + "".join(
            outgoing(f"personal-{value}", topic, f"personal_fields = {value}").replace('["cart"]', json.dumps(events))
            for value, topic in topics.items()))
        self.add_item(node, "ada")
        self.assertTrue(node.request("POST", "/api/orders", {"payWith": {"token": "tok_approve"}}, "ada").ok)
        for topic in topics.values():
            for record in self.wait_for_records(topic, len(events)):
                self.assertIn('"means":{"provider":"card","token":""', record["payload"])
                self.assertNotIn("tok_approve", record["payload"])
        auditor = bearer(subprocess.check_output([binary(), "token", "auditor", "*:any", "bv_fields:secret"], text=True).strip())
        self.assertEqual(node.request("GET", "/api/events?type=" + ",".join(events), headers=auditor).body.count(b"tok_approve"), len(events))

    def test_an_oversized_event_is_a_dead_letter_and_later_events_follow(self) -> None:
        topic = self.kafka.create_topic("products")
        node = self.start_node(self.kafka.table(properties="message.max.bytes = 1500") + outgoing("all", topic).replace('"cart"', '"product"'))
        eventually("the sample data is delivered", lambda: connector(node, "all").get("lagEvents") == 0)
        before = connector(node, "all")["deadLetters"]
        product = {"sku": "BIG-1", "name": "Big", "category": "kitchen", "price": {"minor": 900, "currency": "USD"}, "description": "x" * 1900}
        for command, body in (("create", product), ("remove", {})):
            response = node.request("POST", f"/api/actors/product/big-1/{command}", body, "admin")
            self.assertTrue(response.ok, response.body)
        [record] = eventually("the later event arrives", lambda: [record for record in self.kafka.read(topic) if record["key"] == "product/big-1"])
        self.assertEqual(json.loads(record["payload"])["version"], 2)
        eventually("there is a dead letter", lambda: connector(node, "all")["deadLetters"] == before + 1)

    @needs_mock
    def test_problems_are_reported_and_lose_nothing(self) -> None:
        topic = self.kafka.create_topic("carts")
        self.kafka.set_topic_error(topic, UNKNOWN_TOPIC)
        node = self.start_node(self.kafka.table() + outgoing("carts", topic))
        self.assertIn(topic, json.dumps(wait_for_problem(node, "carts", "kafka_topic_missing")))
        node.expect_logged("kafka_topic_missing")
        ready = node.request("GET", "/readyz")
        self.assertEqual((ready.status, b"connector_failing" in ready.body), (200, True))
        self.add_item(node, "ada")
        self.kafka.set_topic_error(topic, 0)
        self.wait_for_records(topic, 1)

        for count, error, code in (2, TOPIC_AUTHORIZATION_FAILED, "kafka_not_authorized"), (3, MESSAGE_TOO_LARGE, "kafka_batch_too_large"):
            self.kafka.fail_requests(PRODUCE, error)
            self.add_item(node, "ada")
            wait_for_problem(node, "carts", code)
            self.kafka.accept_requests(PRODUCE)
            self.wait_for_records(topic, count)
            wait_for_problem(node, "carts", None)

        self.kafka.set_up(False)
        self.add_item(node, "ada")
        self.assertIn("Connection refused", json.dumps(wait_for_problem(node, "carts", "kafka_unreachable")))
        node.expect_logged('"librdkafka":"FAIL"')
        self.assertEqual(node.stop(), 0)
        self.kafka.set_up(True)
        node.start()
        eventually("all events arrive", lambda: {json.loads(record["payload"])["version"] for record in self.kafka.read(topic)} == {1, 2, 3, 4})
        self.assertEqual(connector(node, "carts")["deadLetters"], 0)


@needs_mock
class SecurityTest(KafkaCase):
    broker_count = 1

    def start_secured(self, sasl: str, password: str, trusted: str = "broker.pem", key_password: str = "") -> Node:
        client = make_certificate(self.folder / "client.pem")
        listener = SecureListener(self.kafka.brokers, make_certificate(self.folder / "broker.pem"), "shop", "hunter2", client)
        self.addCleanup(listener.close)
        (self.folder / "password").write_text(password)
        key, properties = client, ""
        if key_password:
            key, properties = self.folder / "client.key", '"ssl.key.password" = "env:KEY_PASSWORD"'
            subprocess.run(["openssl", "pkey", "-in", client, "-aes256", "-passout", f"pass:{key_password}", "-out", key], check=True)
        keys = (f'tls = true\nauthority = "{self.folder / trusted}"\ncertificate = "{client}"\nkey = "{key}"\n'
                f'sasl = "{sasl}"\nusername = "shop"\npassword = "file:{self.folder / "password"}"')
        incoming = ('[kafka.in.commands]\ntopics = ["commands"]\ngroup = "shop"\ndead_letter_topic = "dead"\n'
                    'principal = "partner"\nscopes = ["cart:manage:any"]\n')
        node = self.start_node(self.kafka.table(keys, properties) + outgoing("carts", self.kafka.create_topic("carts")) + incoming,
                               BV_KAFKA_BROKERS=f"127.0.0.1:{listener.port}", KEY_PASSWORD=key_password)
        self.add_item(node, "ada")
        return node

    def test_a_wrong_password_is_reported_until_its_file_is_corrected(self) -> None:
        node = self.start_secured("scram-sha-512", "hunter1")
        for name in ("carts", "commands"):
            wait_for_problem(node, name, "kafka_authentication_failed")
        if rdkafka.rd_kafka_version() < 0x02060100:
            self.assertIn("SCRAM with Kafka 4 needs librdkafka 2.6.1", connector(node, "carts")["problem"]["message"])
        (self.folder / "password").write_text("hunter2")
        self.wait_for_records("carts", 1)
        for name in ("carts", "commands"):
            wait_for_problem(node, name, None)
        self.assertNotIn("hunter", node.log)

    def test_scram_sha_256_and_an_encrypted_key(self) -> None:
        node = self.start_secured("scram-sha-256", "hunter2", key_password="hunter3")
        self.wait_for_records("carts", 1)
        self.assertNotIn("hunter", node.log)

    def test_a_broker_with_another_certificate_gets_nothing(self) -> None:
        node = self.start_secured("plain", "hunter2", trusted="client.pem")
        wait_for_problem(node, "carts", "kafka_tls_failed")
        self.assertEqual(self.kafka.record_count("carts"), 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
