"""One checkout on three nodes, with a retried payment, a webhook and a Kafka record. The nodes export each span twice: to
Jaeger in Zipkin's format, and by OTLP to a collector whose requests are decoded with OpenTelemetry's schema."""
import base64
import json
import os
import subprocess
import unittest
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from bv_node import eventually, temporary_folder
from cluster import Cluster, admin
from jaeger import JAEGER_MISSING, Jaeger
from kafka_cluster import KafkaCluster
from receiver import AT_HOME, Endpoint, Receiver
from span_collector import SpanCollector

ORDER, USER, CARD_TOKEN, PATIENCE_S = "traced-1", "ada", "tok_approve", 90


@dataclass
class Span:
    parent_id: str  # empty for a root
    name: str
    kind: str
    failed: bool
    start_us: int
    attributes: dict[str, str]  # including the resource's

    @property
    def node(self) -> str:
        return self.attributes["service.instance.id"]


def text_of(value: object) -> str:
    return json.dumps(value) if isinstance(value, bool) else str(value)


def decode_otlp(bodies: list[bytes], trace_id: str) -> dict[str, Span]:
    """By span ID."""
    def attributes_of(owner: dict[str, Any]) -> dict[str, str]:
        return {pair["key"]: text_of(*pair["value"].values()) for pair in owner.get("attributes", [])}

    def hex_of(span: dict[str, Any], key: str) -> str:
        return base64.b64decode(span.get(key, "")).hex()

    decoded = subprocess.run(["node", Path(__file__).with_name("decode_otlp.mjs"), os.environ["OTLP_MODULES"]],
                             input=b"\n".join(map(base64.b64encode, bodies)), capture_output=True, timeout=PATIENCE_S)
    assert decoded.returncode == 0, decoded.stderr
    return {hex_of(span, "spanId"): Span(hex_of(span, "parentSpanId"), span["name"], span["kind"].removeprefix("SPAN_KIND_").lower(),
                                         span.get("status", {}).get("code") == "STATUS_CODE_ERROR", int(span["startTimeUnixNano"]) // 1000,
                                         attributes_of(resource["resource"]) | attributes_of(span))
            for line in decoded.stdout.splitlines() for resource in json.loads(line)["resourceSpans"]
            for scope in resource["scopeSpans"] for span in scope["spans"] if hex_of(span, "traceId") == trace_id}


def spans_in_jaeger(trace: dict[str, Any]) -> dict[str, Span]:
    """By span ID, without the tags that only Zipkin's format or Jaeger has."""
    spans = {}
    for span in trace["spans"]:
        process = trace["processes"][span["processID"]]
        tags = {tag["key"]: text_of(tag["value"]) for tag in span["tags"]} | {"service.name": process["serviceName"]}
        kind, failed = tags.pop("span.kind", "internal"), "error" in tags
        for key in ("error", "error.message", "otel.status_code", "internal.span.format"):
            tags.pop(key, None)
        parent_id = "".join(reference["spanID"].zfill(16) for reference in span["references"])
        spans[span["spanID"].zfill(16)] = Span(parent_id, span["operationName"], kind, failed, span["startTime"], tags)
    return spans


def assign_leaders(cluster: Cluster) -> None:
    """Node b leads the cart's shard and c all others, so a request to a needs all three."""
    entry = cluster.nodes["a"]
    [event] = eventually("the cart has an event", lambda: entry.request("GET", f"/api/events?entity=cart/{USER}").json["items"])
    cart_shard = int(event["eventId"].partition("-")[0])
    leaders = ["b" if shard == cart_shard else "c" for shard in range(cluster.shards)]
    for shard, leader in enumerate(leaders):
        admin("--data-dir", entry.folder / "data", "transfer", shard, leader)
    eventually("all nodes know the leaders", lambda: all(cluster.leaders(name) == leaders for name in cluster.nodes), PATIENCE_S)


class CheckoutTraceTest(unittest.TestCase):
    jaeger: Jaeger | None
    trace_id: str
    webhook_traceparent: str
    kafka_traceparent: str
    bodies: list[bytes]
    spans: dict[str, Span]

    @classmethod
    def setUpClass(cls) -> None:
        folder = Path(cls.enterClassContext(temporary_folder()))
        collector, receiver, kafka = SpanCollector(), Receiver(), KafkaCluster(1)
        for server in (collector, receiver, kafka):
            cls.addClassCleanup(server.close)
        settings = {**AT_HOME, "BV_PAYMENTS_FAIL_PERCENT": 100, "OTEL_EXPORTER_OTLP_ENDPOINT": collector.url, "OTEL_SERVICE_NAME": "shop"}
        cls.jaeger = None if JAEGER_MISSING else Jaeger(folder)
        if cls.jaeger:
            cls.addClassCleanup(cls.jaeger.close)
            cls.jaeger.wait_until_ready()
            settings["BV_TRACING_ZIPKIN_ENDPOINT"] = cls.jaeger.zipkin_url
        topic = kafka.create_topic("orders")
        (folder / "node.toml").write_text(f'[tracing]\ninterval_ms = 50\n{kafka.table()}'
                                          f'[kafka.out.orders]\nevents = ["order.paid"]\ntopic = "{topic}"\n')
        cluster = Cluster(folder, shards=4)
        for node in cluster.nodes.values():
            node.settings |= settings
            node.config = folder / "node.toml"
        cls.addClassCleanup(cluster.close)
        cluster.start()
        Endpoint(cluster.nodes["a"], receiver.url, ["order.paid"])
        assert cluster.nodes["a"].request("POST", "/api/cart/items", {"sku": "MUG-1"}, USER).ok
        assign_leaders(cluster)
        response = cluster.nodes["a"].request("POST", "/api/orders", {"orderId": ORDER, "payWith": {"token": CARD_TOKEN}}, USER)
        assert response.ok, response.body
        cls.trace_id = response.headers["traceparent"].split("-")[1]
        cls.webhook_traceparent = receiver.wait_for(1)[0].headers["traceparent"]
        eventually("Kafka has the record", lambda: kafka.record_count(topic), PATIENCE_S)
        cls.kafka_traceparent = kafka.read(topic)[0]["headers"]["traceparent"]

        def is_complete() -> bool:
            """The last spans end when the saga does, and when the receiver and the broker have responded."""
            cls.bodies = [export.body for export in list(collector.requests)]
            cls.spans = decode_otlp(cls.bodies, cls.trace_id)
            delivered = {traceparent.split("-")[2] for traceparent in (cls.webhook_traceparent, cls.kafka_traceparent)}
            return (delivered <= cls.spans.keys() and any(span.name == "saga checkout" for span in cls.spans.values())
                    and all(span.parent_id in ("", *cls.spans) for span in cls.spans.values()))

        eventually("the trace has the saga, both deliveries and every span's parent", is_complete, PATIENCE_S)

    def named(self, prefix: str) -> list[Span]:
        return sorted((span for span in self.spans.values() if span.name.startswith(prefix)), key=lambda span: span.start_us)

    def root_of(self, span: Span) -> Span:
        for _ in self.spans:
            span = self.spans.get(span.parent_id, span)
        return span

    def test_all_spans_descend_from_the_request(self) -> None:
        [request] = [span for span in self.spans.values() if not span.parent_id]
        self.assertEqual((request.name, request.kind, request.attributes["enduser.id"]), ("POST /api/orders", "server", USER))
        for span in self.spans.values():
            self.assertIs(self.root_of(span), request, span)
        for prefix in ("forward ", "commit", "step "):
            self.assertTrue(self.named(prefix), prefix)
        self.assertEqual(self.named("saga checkout")[-1].attributes["bv.saga.business_id"], ORDER)
        self.assertEqual({span.attributes["service.name"] for span in self.spans.values()}, {"shop"})

    def test_the_trace_crosses_all_three_nodes(self) -> None:
        hops = {(parent.node, span.node) for span in self.spans.values() if (parent := self.spans.get(span.parent_id))}
        self.assertLessEqual({("a", "b"), ("b", "c")}, hops)
        [command] = self.named("cart checkout")
        forwarding = self.spans[command.parent_id]
        self.assertEqual([(span.name, span.kind, span.node) for span in (forwarding, command)],
                         [("forward cart", "client", "a"), ("cart checkout", "server", "b")])

    def test_the_payment_fails_twice_and_its_second_retry_succeeds(self) -> None:
        calls = self.named("call payment-processor")[:3]
        self.assertEqual([call.failed for call in calls], [True, True, False])
        self.assertEqual([self.spans[call.parent_id].name.split()[0] for call in calls], ["step", "retry", "retry"])

    def test_the_webhook_and_the_record_name_their_spans(self) -> None:
        for traceparent, kind, attribute in ((self.webhook_traceparent, "client", ("http.response.status_code", "204")),
                                             (self.kafka_traceparent, "producer", ("messaging.system", "kafka"))):
            _, trace_id, span_id, flags = traceparent.split("-")
            self.assertEqual((trace_id, flags, self.spans[span_id].kind), (self.trace_id, "01", kind))
            self.assertIn(attribute, self.spans[span_id].attributes.items())

    def test_no_span_has_the_card_token_or_the_webhooks_url(self) -> None:
        for private in (CARD_TOKEN, "from=shop", "whsec_"):
            self.assertFalse(any(private.encode() in body for body in self.bodies), private)

    def test_jaeger_has_the_same_spans(self) -> None:
        jaeger = self.jaeger
        if not jaeger:
            self.skipTest(JAEGER_MISSING)
        eventually("Jaeger has every span", lambda: self.spans.keys() <= spans_in_jaeger(jaeger.trace(self.trace_id)).keys(), PATIENCE_S)
        stored = spans_in_jaeger(jaeger.trace(self.trace_id))
        for span_id, span in self.spans.items():
            # The Zipkin receiver of Jaeger 1.31 drops the kind `producer`.
            self.assertEqual(stored[span_id], replace(span, kind="internal") if span.kind == "producer" else span)
        self.assertEqual(jaeger.search("shop", {"bv.saga.business_id": ORDER}), [self.trace_id])


if __name__ == "__main__":
    unittest.main(verbosity=2)
