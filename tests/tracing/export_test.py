"""How a node treats its collector, and the trace IDs in its metrics and its log."""
# covers: protocols/tracing/exporter.cpp
import json
import re
import ssl
import subprocess
import threading
import unittest
import uuid
from pathlib import Path

from bv_node import FIXTURE, Node, binary, eventually, hosting, long_only, temporary_folder
from carts import add_item
from cluster import admin
from mock_service import Request, Response
from ports import free_ports
from span_collector import SpanCollector

PARENT_ID = "00f067aa0ba902b7"
EITHER_FORMAT = {"Accept": "application/openmetrics-text, text/plain"}
OPENMETRICS = {"Accept": "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5,*/*;q=0.1"}


def metric(node: Node, name: str) -> float:
    """The sum over the labels of `bv_tracing_NAME`."""
    values = re.findall(rf"^bv_tracing_{name}(?:{{.*}})? (\S+)$", node.request("GET", "/metrics").body.decode(), re.M)
    assert values, name
    return sum(map(float, values))


class ExportTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))

    def start_collector(self, port: int = 0, tls: ssl.SSLContext | None = None) -> SpanCollector:
        collector = SpanCollector(port, tls)
        self.addCleanup(collector.close)
        return collector

    def start_tls_collector(self) -> SpanCollector:
        admin("ca", "init", "--folder", self.folder / "ca")
        admin("ca", "issue", "--node", "collector", "--host", "127.0.0.1", "--ca", self.folder / "ca", "--out", self.folder)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.folder / "collector.crt", self.folder / "collector.key")
        return self.start_collector(tls=tls)

    def start_node(self, **settings: object) -> Node:
        """It records only the traces that a test marks as sampled."""
        node = Node(self.folder, {**FIXTURE, "BV_TRACING_INTERVAL_MS": 20, "BV_TRACING_SAMPLE_RATIO": 0, **settings})
        self.addCleanup(node.close)
        node.start()
        return node

    def send_command(self, node: Node, flags: str = "01") -> str:
        """Returns the trace ID."""
        trace_id = uuid.uuid4().hex
        response = add_item(node, "ann", headers={"traceparent": f"00-{trace_id}-{PARENT_ID}-{flags}", "X-Correlation-Id": "visit-1"})
        self.assertTrue(response.ok, response.body)
        return trace_id

    def test_standard_variables_configure_otlp_and_rejected_spans_are_counted(self) -> None:
        collector = self.start_tls_collector()
        collector.respond = lambda _: Response(body=b"\x0a\x07\x08\x01\x12\x03old" if len(collector.requests) == 1 else b"")
        node = self.start_node(OTEL_EXPORTER_OTLP_ENDPOINT=collector.url + "/otel", OTEL_EXPORTER_OTLP_COMPRESSION="gzip",
                               OTEL_EXPORTER_OTLP_HEADERS="authorization=Bearer%20hunter2,x-team=a", OTEL_SERVICE_NAME="gift-shop",
                               OTEL_EXPORTER_OTLP_CERTIFICATE=self.folder / "ca/ca.crt", OTEL_BSP_MAX_QUEUE_SIZE="many")
        trace_id = self.send_command(node)
        rejection = eventually("the rejection is logged", lambda: node.log_line("the collector rejected some spans"))
        self.assertEqual((rejection["reason"], metric(node, "spans_failed_total")), ("old", 1))
        export = collector.requests[0]
        self.assertEqual(export.path, "/otel/v1/traces")
        expected = {"content-type": "application/x-protobuf", "content-encoding": "gzip", "authorization": "Bearer hunter2", "x-team": "a"}
        self.assertEqual({name: export.headers[name] for name in expected}, expected)
        self.assertIn(bytes.fromhex(trace_id), export.body)
        self.assertIn(b"gift-shop", export.body)
        self.assertEqual(node.log_line("ignoring an environment variable")["variable"], "OTEL_BSP_MAX_QUEUE_SIZE")
        self.assertNotIn("hunter2", node.log)

    @long_only
    def test_a_collector_with_an_untrusted_certificate_gets_nothing(self) -> None:
        collector = self.start_tls_collector()
        node = self.start_node(BV_TRACING_OTLP_ENDPOINT=collector.url)
        self.send_command(node)
        self.assertIn("tls_failed", eventually("the failure is logged", lambda: node.log_line("cannot export spans"))["reason"])
        self.assertEqual(collector.requests, [])

    @long_only
    def test_a_batch_has_eight_attempts_and_a_stop_does_not_wait_for_a_retry(self) -> None:
        collector = self.start_collector()
        collector.respond = lambda _: Response(503)
        node = self.start_node(BV_TRACING_OTLP_ENDPOINT=collector.url, BV_TRACING_BATCH_SPANS_MAX=1, BV_TRACING_QUEUE_SPANS_MAX=8)
        for _ in range(10):
            self.send_command(node)
        self.assertEqual(metric(node, "queue_spans"), 8)
        eventually("the second batch is sent", lambda: len(collector.requests) > 8, 120)
        bodies = [request.body for request in collector.requests]
        self.assertEqual((bodies.count(bodies[0]), metric(node, "spans_failed_total")), (8, 1))
        self.assertEqual(node.log.count("cannot export spans"), 1)

        collector.respond = lambda _: Response(429, headers={"Retry-After": "60"})
        sent_before = len(collector.requests)
        eventually("the node was told to wait", lambda: len(collector.requests) > sent_before)
        self.assertEqual(node.stop(), 0)
        # Each of the seven spans that were still queued had one attempt.
        self.assertEqual(len({request.body for request in collector.requests[-7:]} - set(bodies)), 7)

    def test_a_batch_is_retried_after_503_but_not_after_400(self) -> None:
        collector = self.start_collector()
        responses = [Response(503, headers={"Retry-After": "1"}), Response(400)]
        collector.respond = lambda _: responses.pop(0) if responses else Response(202)
        node = self.start_node(BV_TRACING_ZIPKIN_ENDPOINT=collector.url, BV_TRACING_BATCH_SPANS_MAX=1)
        self.send_command(node)
        eventually("the next batch is accepted", lambda: metric(node, "spans_exported_total") > 0)
        first, second, third = collector.requests[:3]
        self.assertEqual((first.path, first.body), ("/api/v2/spans", second.body))
        self.assertGreaterEqual(second.at - first.at, 1)
        self.assertNotEqual(second.body, third.body)
        self.assertEqual(metric(node, "spans_failed_total"), 1)
        self.assertIn("status 503", node.log_line("cannot export spans")["reason"])

    def test_a_web_page_is_no_success_and_invalid_headers_are_named(self) -> None:
        collector = self.start_collector()
        collector.respond = lambda _: Response(body=b"\n<!DOCTYPE html><html>Log in</html>")
        (self.folder / "headers").write_text("Authorization: Basic YQ==\n")
        node = self.start_node(BV_TRACING_OTLP_ENDPOINT=collector.url, BV_TRACING_ZIPKIN_ENDPOINT=collector.url,
                               BV_TRACING_ZIPKIN_HEADERS=f"file:{self.folder}/headers")
        self.send_command(node)
        eventually("both failures are logged", lambda: node.log.count("cannot export spans") == 2)
        node.expect_logged("the response is a web page")
        node.expect_logged(f"the headers in file:{self.folder}/headers: a header must be NAME=VALUE")
        self.assertEqual(metric(node, "spans_exported_total"), 0)

    def test_a_config_check_warns_of_ignored_variables(self) -> None:
        result = subprocess.run([binary(), "node", "--check"], capture_output=True, text=True, timeout=60, cwd=self.folder,
                                env=Node(self.folder, hosting()).environment() | {"OTEL_TRACES_SAMPLER": "sometimes"})
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertIn("warning: ignoring OTEL_TRACES_SAMPLER: it must be", result.stderr)

    def test_an_absent_collector_costs_a_bounded_queue_and_gets_the_queue_when_it_starts(self) -> None:
        [port] = free_ports(1)
        node = self.start_node(BV_TRACING_ZIPKIN_ENDPOINT=f"http://127.0.0.1:{port}", BV_TRACING_QUEUE_SPANS_MAX=8)
        trace_ids = [self.send_command(node) for _ in range(20)]
        eventually("the failure is visible", lambda: metric(node, "export_failing") == 1 and node.log_line("cannot export spans"))
        self.assertEqual(metric(node, "queue_spans"), 8)
        self.assertGreater(metric(node, "spans_dropped_total"), 0)
        self.assertTrue(node.request("GET", "/readyz").ok)
        collector = self.start_collector(port)
        eventually("the queue is exported", lambda: metric(node, "spans_exported_total") > 8, 60)
        self.assertTrue(collector.spans(trace_ids[0]))
        self.assertEqual(metric(node, "export_failing"), 0)

    def test_a_collector_that_never_responds_delays_neither_commands_nor_the_stop(self) -> None:
        collector, released = self.start_collector(), threading.Event()
        self.addCleanup(released.set)

        def hang(_: Request) -> Response:
            released.wait()
            return Response()

        collector.respond = hang
        node = self.start_node(BV_TRACING_OTLP_ENDPOINT=collector.url, BV_TRACING_QUEUE_SPANS_MAX=8, BV_TRACING_TIMEOUT_MS=600_000)
        self.send_command(node)
        eventually("a request is in flight", lambda: collector.requests)
        for _ in range(10):
            self.send_command(node)
        self.assertEqual((metric(node, "queue_spans"), len(collector.requests)), (8, 1))
        self.assertGreater(metric(node, "spans_dropped_total"), 0)
        self.assertEqual(node.stop(), 0)
        self.assertIn("the node stopped before", node.log_line("cannot export spans")["reason"])

    def test_an_exemplar_leads_to_a_trace_and_its_log_lines_and_a_stop_sends_the_queue(self) -> None:
        collector = self.start_collector()
        node = self.start_node(BV_TRACING_ZIPKIN_ENDPOINT=collector.url, BV_TRACING_INTERVAL_MS=600_000, BV_LOG_LEVEL="debug")
        sampled, unsampled = self.send_command(node), self.send_command(node, flags="00")
        text, page = (node.request("GET", "/metrics", headers=headers).body.decode() for headers in (EITHER_FORMAT, OPENMETRICS))
        self.assertNotRegex(text, "trace_id|# EOF")
        self.assertTrue(page.endswith("\n# EOF\n"))
        self.assertEqual(set(re.findall(r'trace_id="(\w+)"', page)), {sampled})
        for histogram in ("bv_command_seconds", "bv_http_request_seconds"):
            self.assertRegex(page, rf'\n{histogram}_bucket{{le="[^"]+"}} \d+ # {{trace_id="{sampled}"}} ')
        series = re.compile(r"^(?:bv|process)_\w+(?:{.*?})?", re.M)
        self.assertLessEqual(set(series.findall(text)), set(series.findall(page)))
        families = re.findall(r"^# TYPE (\w+) (?:counter|gauge|histogram)$", page, re.M)
        self.assertEqual(len(set(families)), page.count("# TYPE "), "families are unique, and counters end in _total")

        self.assertEqual(collector.requests, [])
        self.assertEqual(node.stop(), 0)
        self.assertIn(PARENT_ID, [span.get("parentId") for span in collector.spans(sampled)])
        self.assertEqual(collector.spans(unsampled), [])
        lines = [json.loads(line) for line in node.log.splitlines() if f'"trace_id":"{sampled}"' in line]
        self.assertIn(("/api/actors/cart/ann/addItem", "visit-1"), [(line.get("path"), line.get("correlation_id")) for line in lines])


if __name__ == "__main__":
    unittest.main(verbosity=2)
