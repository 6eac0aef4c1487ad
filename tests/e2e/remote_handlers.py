"""Handlers of remote aggregates for tests: the examples as processes, and one that says what the test wants."""
# mypy: allow-untyped-calls
import json
import os
import shutil
import socket
import socketserver
import subprocess
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any

from bv_node import ROOT, binary, eventually
from ports import free_ports

Json = dict[str, Any]


def compile_project(project: Path, build: Path) -> None:
    """Generates the SDK for the project's node.toml, and compiles a copy of its TypeScript files into `build`."""
    sources = build / "sources"
    shutil.copytree(project, sources, ignore=shutil.ignore_patterns("build", "data", "node_modules"))
    subprocess.run([binary(), "handler", "ts", "--config", "node.toml", "--out", sources / "bv.ts"], cwd=project, check=True, timeout=60)
    modules = Path(os.environ.get("BV_NPM_MODULES", ROOT / "protocols/web" / "node_modules"))
    subprocess.run([modules / ".bin" / "tsc", "-p", sources, "--typeRoots", modules / "@types", "--outDir", build], check=True, timeout=180)


class Handler:
    """One of the examples, as a process."""

    def __init__(self, command: list[str]) -> None:
        self.command, self.port = command, free_ports(1)[0]
        self.address = f"http://127.0.0.1:{self.port}"
        self.start()

    def start(self) -> None:
        self.process = subprocess.Popen([*self.command, str(self.port)])
        eventually("the handler listens", self.listens)

    def listens(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


class Puppet(socketserver.ThreadingUnixStreamServer):
    """A handler that says what the test wants. It ends each connection after one answer, and does not tell."""
    daemon_threads = True

    def __init__(self, path: Path, say: Callable[[list[Json]], tuple[int, bytes]]) -> None:
        self.say, self.address = say, f"unix:{path}"
        puppet = self

        class Exchange(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self) -> None:
                status, body = puppet.say(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["calls"])
                self.close_connection = True
                try:
                    self.wfile.write(f"HTTP/1.1 {status} So\r\nContent-Length: {len(body)}\r\n\r\n".encode() + body)
                except ConnectionError:
                    pass  # the node has heard enough

        super().__init__(str(path), Exchange)
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()


def each(answer: Callable[[Json], Json]) -> Callable[[list[Json]], tuple[int, bytes]]:
    return lambda calls: (200, json.dumps({"answers": [{"id": call["id"], **answer(call)} for call in calls]}).encode())


def selling(times: int) -> Callable[[Json], Json]:
    """Whatever is asked, so many tickets are sold."""
    def answer(call: Json) -> Json:
        events = call.get("events", [{"sold": {"order": "o", "count": 1}}] * times)
        return {"state": {"sold": call["state"]["sold"] + len(events)}} | ({"events": events} if call["op"] == "decide" else {})
    return answer
