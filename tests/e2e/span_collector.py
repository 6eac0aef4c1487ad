"""Receives a node's spans. Those in Zipkin's format can be found by the traceparents that a test has sent or seen."""
import json
import secrets
import ssl
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from bv_node import eventually
from mock_service import MockService, Response

Span = dict[str, Any]


@dataclass(frozen=True)
class Trace:
    """The caller's span."""
    id: str
    span_id: str
    flags: str

    @property
    def header(self) -> str:
        return f"00-{self.id}-{self.span_id}-{self.flags}"

    @property
    def context(self) -> dict[str, str]:
        return {"traceparent": self.header, "tracestate": self.state}

    @property
    def state(self) -> str:
        """Longer than the limit of a saga's trace in version 0.3."""
        return f"acme={self.span_id},padding={'x' * 250}"


def new_trace(sampled: bool = True) -> Trace:
    return Trace(secrets.token_hex(16), secrets.token_hex(8), "01" if sampled else "00")


class SpanCollector(MockService):
    def __init__(self, port: int = 0, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(tls, port)
        self.respond = lambda request: Response(body=b"")

    @property
    def table(self) -> str:
        """For the node's config file."""
        return f'[tracing]\nzipkin_endpoint = "{self.url}/api/v2/spans"\ninterval_ms = 10\n'

    def spans(self, trace_id: str = "") -> list[Span]:
        return [span for request in list(self.requests) for span in json.loads(request.body) if trace_id in ("", span["traceId"])]

    def wait_for(self, what: str, trace_id: str, matches: Callable[[Span], bool]) -> Span:
        found: Span = eventually(f"{what} in the trace {trace_id}", lambda: next(filter(matches, self.spans(trace_id)), None))
        return found

    def entry_span(self, trace: Trace) -> Span:
        return self.wait_for("a child of the caller's span", trace.id, lambda span: span.get("parentId") == trace.span_id)

    def span_of(self, traceparent: str) -> Span:
        _, trace_id, span_id, _ = traceparent.split("-")
        return self.wait_for(f"the span {span_id}", trace_id, lambda span: span["id"] == span_id)

    def wait_for_path(self, span: Span, ancestor: Span) -> None:
        """Fails unless a chain of exported parents leads from `span` to `ancestor`."""
        assert span["traceId"] == ancestor["traceId"], (span, ancestor)
        while span["id"] != ancestor["id"]:
            span = self.span_of(f"00-{span['traceId']}-{span['parentId']}-01")
