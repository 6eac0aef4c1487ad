"""Clients of the CAF gateway: stock CAF programs, built outside the tree with only the public header, and a raw socket."""
import itertools
import json
import queue
import re
import shutil
import socket
import struct
import subprocess
import threading
import time
import unittest
from pathlib import Path
from typing import Any

import basp_bytes as basp
from bv_node import IS_BARE, ROOT, Node, temporary_folder
from ports import free_ports

TIMEOUT_S = 120
PROGRAMS = Path()
NODE_NUMBERS = itertools.count(2)


def build_programs() -> None:
    global PROGRAMS
    PROGRAMS = Path(unittest.enterModuleContext(temporary_folder()))
    (PROGRAMS / "include/bitvelocity").mkdir(parents=True)
    shutil.copy(ROOT / "protocols/caf_gateway/caf_gateway.hpp", PROGRAMS / "include/bitvelocity")
    example = Path(shutil.copy(ROOT / "docs/examples/clients/order.cpp", PROGRAMS))
    shutil.copy(ROOT / "tests/protocols/caf_gateway/caf_driver.cpp", PROGRAMS)
    [documented] = re.findall(r"^//   (g\+\+ .*)$", example.read_text(), re.M)
    driver = "g++ -std=c++20 caf_driver.cpp -o driver -lcaf_core -lcaf_io -lcaf_openssl"
    for command in [driver] if IS_BARE else [documented, driver]:  # the example needs the shop
        subprocess.run([*command.split(), "-Iinclude", "-Wall", "-Wextra", "-Werror"], cwd=PROGRAMS, check=True, timeout=300)


def gateway_settings() -> dict[str, Any]:
    return {"BV_CAF_ENABLED": "true", "BV_CAF_LISTEN": f"127.0.0.1:{free_ports(1)[0]}"}


def port_of(node: Node) -> int:
    return int(node.settings["BV_CAF_LISTEN"].rpartition(":")[2])


class Client:
    """A running caf_driver.cpp."""

    def __init__(self, node: Node, *tls: object) -> None:
        self.process = subprocess.Popen([PROGRAMS / "driver", str(port_of(node)), *map(str, tls)],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.lines: queue.Queue[str] = queue.Queue()
        self.reader = threading.Thread(target=self.read_lines)
        self.reader.start()

    def read_lines(self) -> None:
        assert self.process.stdout
        for line in self.process.stdout:
            self.lines.put(line)

    def send(self, *words: str) -> None:
        print("\t".join(words), file=self.process.stdin, flush=True)

    def receive(self) -> list[str]:
        return self.lines.get(timeout=TIMEOUT_S).rstrip("\n").split("\t")

    def values(self, *words: str) -> list[str]:
        self.send(*words)
        status, *values = self.receive()
        assert status == "ok", (words, status, values)
        return values

    def json(self, *words: str) -> Any:
        return json.loads(self.values(*words)[-1])

    def error(self, *words: str) -> str:
        self.send(*words)
        status, code, *rest = self.receive()
        assert status == "error", (words, status, code, rest)
        return code

    def subscribe(self, *words: str) -> str:
        return "#" + self.values("subscribe", *words)[0]

    def batches(self, subscription: str, count: int) -> tuple[list[list[Any]], str]:
        """Fetches at least `count` events. Returns their batches and the last cursor."""
        batches: list[list[Any]] = []
        while True:
            events, cursor = self.values("next", subscription)
            batches.append(json.loads(events))
            if sum(map(len, batches)) >= count:
                return batches, cursor

    def close(self) -> None:
        with self.process:
            self.process.kill()
            self.reader.join()


class RawClient:
    """A connection that has completed BASP's handshake."""

    def __init__(self, node: Node, number: int = 0) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port_of(node)), TIMEOUT_S)
        self.stream = self.socket.makefile("rb")
        self.number = number or next(NODE_NUMBERS)
        handshake = self.receive(basp.SERVER_HANDSHAKE)
        self.actor: int = struct.unpack_from(">Q", handshake, 32 + 2 + handshake[33])[0]  # after the node and one application
        self.socket.sendall(basp.frame(basp.CLIENT_HANDSHAKE, basp.node_id(self.number)))

    def receive(self, wanted: int) -> bytes:
        while True:
            operation, _, size, *_ = basp.HEADER.unpack(self.stream.read(basp.HEADER.size))
            payload = self.stream.read(size)
            if operation == wanted:
                return payload

    def request(self, name: str, *strings: str) -> bytes:
        self.socket.sendall(basp.request(self.actor, name, *strings))
        return self.receive(basp.DIRECT)

    def wait_until_closed(self, after: bytes = b"") -> None:
        """Fails after the deadline: heartbeats keep the socket's own timeout from expiring."""
        deadline = time.monotonic() + TIMEOUT_S / 4
        try:
            self.socket.sendall(after)
            while self.stream.read1():
                assert time.monotonic() < deadline, "the connection is still open"
        except ConnectionError:
            pass

    def close(self) -> None:
        self.stream.close()
        self.socket.close()
