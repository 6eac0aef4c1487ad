"""A collector on 127.0.0.1 that keeps the requests it receives. A test chooses its responses."""
import gzip
import json
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any


@dataclass
class Export:
    path: str
    headers: dict[str, str]
    body: bytes  # decompressed
    received_at: float


@dataclass
class Response:
    status: int = 200
    headers: dict[str, str] = field(default_factory=dict)
    body: bytes = b""


class Collector(ThreadingHTTPServer):
    def __init__(self, port: int = 0) -> None:
        self.exports: list[Export] = []
        self.respond: Callable[[Export], Response] = lambda _: Response()
        collector = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers["Content-Length"]))
                headers = {name.lower(): value for name, value in self.headers.items()}
                export = Export(self.path, headers, gzip.decompress(body) if headers.get("content-encoding") == "gzip" else body,
                                time.monotonic())
                respond = collector.respond
                collector.exports.append(export)
                response = respond(export)
                lines = [f"HTTP/1.1 {response.status} X", f"Content-Length: {len(response.body)}",
                         *(f"{name}: {value}" for name, value in response.headers.items()), "", ""]
                self.wfile.write("\r\n".join(lines).encode() + response.body)

        super().__init__(("127.0.0.1", port), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def handle_error(self, *_: object) -> None:
        """A node closes its connection after a timeout."""

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def zipkin_spans(self, trace_id: str | None = None) -> list[dict[str, Any]]:
        return [span for export in list(self.exports) for span in json.loads(export.body) if trace_id in (None, span["traceId"])]
