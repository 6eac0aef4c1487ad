"""Traces enter a cluster on every protocol, its leader is killed, and the next leader continues them."""
import json
import unittest
from contextlib import closing
from pathlib import Path

from bv_node import Node, eventually, temporary_folder
from caf_clients import gateway_settings
from cluster import Cluster
from kafka_case import add_item_record
from kafka_cluster import KafkaCluster
from mock_service import MockService, Response
from receiver import AT_HOME, Endpoint, Receiver
from span_collector import Span, SpanCollector, Trace, new_trace
from traced_requests import ENTRIES

PATIENCE_S = 90
WORKFLOW = """
saga("subscribe", {
  input = {},
  run = function(run)
    run:call(http("partner", "POST", {"first"}, {json = {}}))
    run:call(http("partner", "POST", {"second"}, {json = {}}))
  end})
"""
CONFIG = """
[auth]
operators = ["admin"]
[lua]
files = ["{folder}/workflow.lua"]
[services.partner]
url = "{partner}"
[kafka.out.carts]
events = ["cart.item_added"]
topic = "{events}"
[kafka.in.partner]
topics = ["{commands}"]
group = "{commands}-group"
dead_letter_topic = "{dead}"
principal = "partner"
scopes = ["cart:manage:any"]
"""


class FailoverTraceTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        self.collector, self.partner = self.enterContext(closing(SpanCollector())), self.enterContext(closing(MockService()))
        self.receiver, self.kafka = self.enterContext(closing(Receiver())), self.enterContext(closing(KafkaCluster(1)))
        self.topics = {name: self.kafka.create_topic(name, 1) for name in ("commands", "events", "dead")}
        (folder / "workflow.lua").write_text(WORKFLOW)
        config = CONFIG.format(folder=folder, partner=self.partner.url, **self.topics)
        (folder / "node.toml").write_text(self.collector.table + self.kafka.table() + config)
        self.cluster = self.enterContext(closing(Cluster(folder, shards=1)))
        for node in self.cluster.nodes.values():
            node.settings |= AT_HOME | gateway_settings() | {"BV_MQTT_ENABLED": "true"}
            node.config = folder / "node.toml"
        self.cluster.start()

    def post(self, node: Node, path: str, body: object, **headers: str) -> None:
        response = node.request("POST", path, body, "admin", headers=headers)
        self.assertTrue(response.ok, response.body)

    def node_other_than(self, excluded: str) -> Node:
        return next(node for name, node in self.cluster.nodes.items() if name != excluded)

    def assert_continues(self, traceparent: str, trace: Trace) -> Span:
        span = self.collector.span_of(traceparent)
        self.collector.wait_for_path(span, self.collector.entry_span(trace))
        return span

    def test_the_next_leader_delivers_events_and_finishes_a_saga_in_their_traces(self) -> None:
        follower = self.node_other_than(self.cluster.leaders("a")[0])
        endpoint = Endpoint(follower, self.receiver.url, ["cart.item_added"])
        endpoint.tell("/pause")
        eventually("the connector is paused", lambda: follower.request("POST", "/api/bv/connectors/kafka.carts/pause", {}).ok)
        self.partner.respond = lambda request: Response(503 if request.path == "/second" else 200)

        traces, saga_trace = {name: new_trace() for name in (*ENTRIES, "kafka")}, new_trace()
        self.kafka.produce(self.topics["commands"], [add_item_record("kafka")], "-H", f"traceparent={traces['kafka'].header}")
        for name, entry in ENTRIES.items():
            entry.send(follower, name, traces[name].context)
        for trace in traces.values():
            # A crash loses the spans that were not exported.
            command = eventually("the command has a span", lambda: [span for span in self.collector.spans(trace.id) if "bv.command" in span["tags"]],
                                 PATIENCE_S)[0]
            self.collector.wait_for_path(command, self.collector.entry_span(trace))
        self.post(follower, "/api/bv/sagas/subscribe-1/start", {"definition": "subscribe", "input": "{}"}, traceparent=saga_trace.header)
        failed = self.collector.wait_for("the failed call", saga_trace.id, lambda span: span["name"] == "call partner" and "error" in span["tags"])

        leader = failed["tags"]["service.instance.id"]  # it can have changed since the start
        follower = endpoint.node = self.node_other_than(leader)
        self.cluster.nodes[leader].kill()
        self.partner.respond = lambda request: Response()
        eventually("the saga completes", lambda: follower.request("GET", "/api/sagas/subscribe-1").json.get("status") == "completed", PATIENCE_S)
        endpoint.tell("/resume")
        self.post(follower, "/api/bv/connectors/kafka.carts/resume", {})

        # The first call was made before the kill, and the span of its saga has ended after it.
        _, last = (self.assert_continues(self.partner.requests[index].headers["traceparent"], saga_trace) for index in (0, -1))
        self.assertNotEqual(last["tags"]["service.instance.id"], leader)
        self.assertEqual([span["name"] for span in self.collector.spans(saga_trace.id)].count("saga subscribe"), 1)

        eventually("Kafka has the records", lambda: self.kafka.record_count(self.topics["events"]) >= len(traces), PATIENCE_S)
        by_webhook = {request.event["entity"]: request.headers["traceparent"] for request in self.receiver.wait_for(len(traces))}
        records = self.kafka.read(self.topics["events"])
        by_kafka = {json.loads(record["payload"])["partitionKey"]: record["headers"]["traceparent"] for record in records}
        for name, trace in traces.items():
            for delivered in (by_webhook, by_kafka):
                with self.subTest(name):
                    self.assertNotEqual(self.assert_continues(delivered[f"cart/{name}"], trace)["tags"]["service.instance.id"], leader)


if __name__ == "__main__":
    unittest.main(verbosity=2)
