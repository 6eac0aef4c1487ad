"""A real Jaeger that stores traces in memory. All its ports are on 127.0.0.1."""
import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from bv_node import REQUEST_TIMEOUT_S, ROOT, START_TIMEOUT_S, STOP_TIMEOUT_S, Answer, Connection, Unreachable, eventually
from ports import free_ports

JAEGER = shutil.which("jaeger-all-in-one", path=ROOT / "build-jaeger/bin") or shutil.which("jaeger-all-in-one")
JAEGER_MISSING = "" if JAEGER else "Jaeger is missing: `tools/test --group observability` fetches it with micromamba"
TCP_LISTENERS = ["collector.zipkin", "query.http-server", "query.grpc-server", "collector.grpc-server", "collector.http-server",
                 "admin.http", "http-server"]
UDP_LISTENERS = ["jaeger-binary", "jaeger-compact", "zipkin-compact"]


class Jaeger:
    def __init__(self, folder: Path) -> None:
        self.ports = dict(zip(TCP_LISTENERS, free_ports(len(TCP_LISTENERS))))
        self.zipkin_url = f"http://127.0.0.1:{self.ports['collector.zipkin']}"
        self.log_file = folder / "jaeger.log"
        options = [*(f"--{name}.host-port=127.0.0.1:{port}" for name, port in self.ports.items()),
                   *(f"--processor.{name}.server-host-port=127.0.0.1:0" for name in UDP_LISTENERS),
                   f"--reporter.grpc.host-port=127.0.0.1:{self.ports['collector.grpc-server']}"]
        with open(self.log_file, "wb") as log:
            # Otherwise Jaeger sends spans of its own to the default agent port.
            self.process = subprocess.Popen([str(JAEGER), *options], cwd=folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                            env={"PATH": os.environ["PATH"], "JAEGER_DISABLED": "true"})

    def wait_until_ready(self) -> None:
        def is_ready() -> bool:
            assert self.process.poll() is None, self.log_file.read_text()
            try:
                return self.get("/api/services").ok
            except Unreachable:
                return False

        eventually("Jaeger is ready", is_ready, START_TIMEOUT_S)

    def get(self, path: str) -> Answer:
        with Connection(self.ports["query.http-server"], REQUEST_TIMEOUT_S) as connection:
            response: Answer = connection.request("GET", path)
            return response

    def trace(self, trace_id: str) -> dict[str, Any]:
        response = self.get(f"/api/traces/{trace_id}")
        return response.json["data"][0] if response.ok else {"spans": [], "processes": {}}

    def search(self, service: str, tags: dict[str, str]) -> list[str]:
        """Returns trace IDs."""
        response = self.get("/api/traces?" + urlencode({"service": service, "tags": json.dumps(tags)}))
        return [trace["traceID"].zfill(32) for trace in response.json["data"]]

    def close(self) -> None:
        self.process.kill()
        self.process.wait(STOP_TIMEOUT_S)
