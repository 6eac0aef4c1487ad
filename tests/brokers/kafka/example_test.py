"""The config of docs/api/kafka.md, with its TLS and SASL."""
# covers: protocols/kafka/protocol.cpp protocols/kafka/client.cpp protocols/kafka/producer.cpp protocols/kafka/event_sink.cpp
# covers: protocols/kafka/incoming_connector.cpp protocols/kafka/group_member.cpp protocols/kafka/dead_letter_writer.cpp
import json
import re
import unittest

from bv_node import ROOT, eventually
from kafka_case import KafkaCase
from kafka_cluster import needs_mock
from secure_listener import SecureListener, make_certificate


class ExampleTest(KafkaCase):
    broker_count = 1

    @needs_mock
    def test_a_record_becomes_a_command_whose_event_is_published(self) -> None:
        certificate = make_certificate(self.folder / "broker.pem")
        listener = SecureListener(self.kafka.brokers, certificate, "bitvelocity", "hunter2")
        self.addCleanup(listener.close)
        events, commands, dead_letters = map(self.kafka.create_topic, ("shop.events", "warehouse.commands", "warehouse.commands.dead"))
        valid = b'{"command": "receive", "payload": {"quantity": 50, "reference": "note-7"}}'
        self.kafka.produce(commands, [("inventory/MUG-1", b'{"command": "receive", "payload": {"quantity": 0}}'), ("inventory/MUG-1", valid)],
                           "-H", "correlation-id=delivery-7")

        example = re.findall(r"```toml\n(.*?)```", (ROOT / "docs/api/kafka.md").read_text(), re.S)[0]
        local = re.sub(r"(?m)^brokers = .*", f'brokers = ["127.0.0.1:{listener.port}"]', example)
        self.assertNotIn("example.com", local)
        node = self.start_node(local, BV_KAFKA_AUTHORITY=certificate, KAFKA_PASSWORD="hunter2")

        [dead_letter] = self.wait_for_records(dead_letters, 1)
        self.assertEqual((dead_letter["headers"]["bv-error-code"], dead_letter["headers"]["bv-source-offset"]), ("below_min", "0"))
        [event] = eventually("the event is published", lambda: [record for record in self.kafka.read(events) if "note-7" in record["payload"]])
        self.assertEqual((event["key"], event["headers"]["correlation-id"]), ("inventory/MUG-1", "delivery-7"))
        self.assertEqual(json.loads(event["payload"])["payload"]["quantity"], 50)
        eventually("both offsets are committed", lambda: self.kafka.committed_count("shop", commands) == 2)
        self.assertNotIn("hunter2", node.log)
        self.assertNotIn("CONFWARN", node.log)


if __name__ == "__main__":
    unittest.main(verbosity=2)
