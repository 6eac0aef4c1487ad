"""An operator's path from a latency bucket in Prometheus to its exemplar, to the trace in Jaeger and to the log lines."""
import json
import re
import unittest
from pathlib import Path

from bv_node import Node, eventually, temporary_folder
from jaeger import JAEGER_MISSING, Jaeger
from prometheus import PROMETHEUS_MISSING, Prometheus

PATIENCE_S = 60


@unittest.skipIf(JAEGER_MISSING or PROMETHEUS_MISSING, JAEGER_MISSING or PROMETHEUS_MISSING)
class ExemplarsTest(unittest.TestCase):
    jaeger: Jaeger
    node: Node
    prometheus: Prometheus

    @classmethod
    def setUpClass(cls) -> None:
        folder = Path(cls.enterClassContext(temporary_folder()))
        cls.jaeger = Jaeger(folder)
        cls.addClassCleanup(cls.jaeger.close)
        cls.jaeger.wait_until_ready()
        cls.node = Node(folder / "node", {"BV_TRACING_ZIPKIN_ENDPOINT": cls.jaeger.zipkin_url, "BV_NODE_SAMPLE_DATA": "false",
                                          "BV_LOG_LEVEL": "debug"})
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        cls.prometheus = Prometheus(folder, [cls.node.port])
        cls.addClassCleanup(cls.prometheus.close)
        cls.prometheus.start()
        # The test never looks at the response's traceparent: the exemplar is its only source of the trace ID.
        assert cls.node.request("POST", "/api/wallets", {"currency": "USD"}, "ada", headers={"X-Correlation-Id": "visit-1"}).ok

    def follow_exemplar(self, histogram: str, span_name: str) -> None:
        [series] = eventually("Prometheus has an exemplar", lambda: self.prometheus.api("query_exemplars", query=f"{histogram}_bucket"),
                              PATIENCE_S)
        [exemplar] = series["exemplars"]
        seconds, bound = float(exemplar["value"]), float(series["seriesLabels"]["le"])
        self.assertTrue(bound / 2 < seconds <= bound, (seconds, bound))

        trace_id = exemplar["labels"]["trace_id"]
        [span] = eventually("Jaeger has the span", timeout_s=PATIENCE_S,
                            look=lambda: [span for span in self.jaeger.trace(trace_id)["spans"] if span["operationName"] == span_name])
        # The exemplar was taken when the span ended, or when its response was sent.
        self.assertGreaterEqual(exemplar["timestamp"], (span["startTime"] + span["duration"]) // 1000 / 1000)

        [line] = eventually("the log has the trace ID", lambda: [json.loads(line) for line in self.node.log.split("\n")[:-1]
                                                                 if f'"trace_id":"{trace_id}"' in line and '"path"' in line])
        self.assertEqual((line["path"], line["status"], line["correlation_id"]), ("/api/wallets", "201", "visit-1"))

    def test_a_request_bucket_leads_to_its_trace_and_log_line(self) -> None:
        self.follow_exemplar("bv_http_request_seconds", "POST /api/wallets")

    def test_a_command_bucket_leads_to_its_trace_and_log_line(self) -> None:
        self.follow_exemplar("bv_command_seconds", "account open")

    def test_prometheus_stores_the_series_of_the_text_format(self) -> None:
        """Otherwise an upgrade would end the series that Prometheus has scraped from an earlier release."""
        def are_stored() -> bool:
            text = self.node.request("GET", "/metrics").body.decode()
            served = {(name, frozenset(re.findall(r'(\w+)="([^"]+)"', labels)))
                      for name, labels in re.findall(r"^(\w+)(.*) \S+$", text, re.M)}
            stored = {(labels["__name__"], frozenset(pair for pair in labels.items() if pair[0] not in ("__name__", "job", "instance")))
                      for labels in (sample["metric"] for sample in self.prometheus.query('{__name__=~"(bv|process)_[^:]+"}'))}
            return bool(stored) and stored == served

        eventually("both have the same series", are_stored, PATIENCE_S)


if __name__ == "__main__":
    unittest.main(verbosity=2)
