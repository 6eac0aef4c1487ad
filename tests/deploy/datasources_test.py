"""The links of deploy/grafana/datasources.yaml, applied to the log and the spans of a real node."""
import json
import re
import unittest
from contextlib import closing

import yaml

from local import ROOT, folder_for  # first: it extends the import path

from bv_node import Node, eventually, hosting
from span_collector import SpanCollector, new_trace

TEXT = (ROOT / "deploy/grafana/datasources.yaml").read_text()
SOURCES = {source["type"]: source for source in yaml.safe_load(TEXT.replace("$$", "$"))["datasources"]}
(TO_TRACE,) = SOURCES["loki"]["jsonData"]["derivedFields"]
TO_LOGS = SOURCES["tempo"]["jsonData"]["tracesToLogsV2"]


class datasources_test(unittest.TestCase):
    def test_each_data_source_links_to_the_other(self) -> None:
        self.assertEqual((TO_TRACE["datasourceUid"], TO_LOGS["datasourceUid"]), (SOURCES["tempo"]["uid"], SOURCES["loki"]["uid"]))

    def test_no_query_variable_is_taken_for_an_environment_variable(self) -> None:
        self.assertNotRegex(TEXT, r"(?<!\$)\$\{")

    def test_a_log_line_leads_to_its_trace_and_the_span_leads_back(self) -> None:
        collector, trace = self.enterContext(closing(SpanCollector())), new_trace()
        settings = {**hosting(), "BV_LOG_LEVEL": "debug", "BV_TRACING_ZIPKIN_ENDPOINT": collector.url}
        node = self.enterContext(closing(Node(folder_for(self), settings))).start()
        # By default the correlation ID equals the trace ID, which would hide a pattern that reads the wrong field.
        node.request("GET", "/openapi.json", headers={"traceparent": trace.header, "X-Correlation-Id": "0" * 32})
        span = collector.entry_span(trace)
        line = eventually("the request is logged", lambda: re.search(r'^.*"path":"/openapi.json".*\n', node.log, re.M))[0]

        self.assertEqual(re.findall(TO_TRACE["matcherRegex"], line), [span["traceId"]])
        self.assertNotRegex(json.dumps(node.log_line("serving"), separators=(",", ":")), TO_TRACE["matcherRegex"])

        attributes = {**span["tags"], "service.name": span["localEndpoint"]["serviceName"]}
        selector = ", ".join(f'{tag["value"]}="{attributes[tag["key"]]}"' for tag in TO_LOGS["tags"])
        query = TO_LOGS["query"].replace("${__tags}", selector).replace("${__span.traceId}", span["traceId"])
        self.assertEqual(query, f'{{service_name="bitvelocity"}} |= "{json.loads(line)["trace_id"]}"')


if __name__ == "__main__":
    unittest.main(verbosity=2)
