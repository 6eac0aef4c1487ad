"""Traces that enter and leave the node in Kafka records."""
import unittest
from contextlib import closing

from kafka_case import KafkaCase, add_item_record
from span_collector import SpanCollector, new_trace


class TracingTest(KafkaCase):
    def test_a_trace_passes_from_a_consumed_record_to_a_produced_one(self) -> None:
        commands, events, dead = (self.kafka.create_topic(name, 1) for name in ("commands", "events", "dead"))
        collector, valid, invalid = self.enterContext(closing(SpanCollector())), new_trace(), new_trace()
        self.start_node(self.kafka.table() + collector.table + f'[kafka.out.carts]\nevents = ["cart"]\ntopic = "{events}"\n'
                        f'[kafka.in.partner]\ntopics = ["{commands}"]\ngroup = "{commands}-group"\ndead_letter_topic = "{dead}"\n'
                        'principal = "partner"\nscopes = ["cart:manage:any"]\n')
        self.kafka.produce(commands, [("cart/ada", b"{")], "-H", f"traceparent={invalid.header}")
        self.kafka.produce(commands, [add_item_record("ada")], "-H", f"traceparent={valid.header}", "-H", f"tracestate={valid.state}")

        [record] = self.wait_for_records(events, 1)
        consumer, producer = collector.entry_span(valid), collector.span_of(record["headers"]["traceparent"])
        self.assertEqual([(span["kind"], span["name"], span["tags"]["messaging.system"]) for span in (consumer, producer)],
                         [("CONSUMER", f"process {commands}", "kafka"), ("PRODUCER", f"send {events}", "kafka")])
        collector.wait_for_path(producer, consumer)
        self.assertEqual(record["headers"]["tracestate"], valid.state)
        self.assertEqual(collector.entry_span(invalid)["tags"]["bv.rejection"], "malformed_json")


if __name__ == "__main__":
    unittest.main()
