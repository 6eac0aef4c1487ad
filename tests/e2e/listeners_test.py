"""Many listeners, each cut off at another place by a `kill -9` of their node, go on without a gap or a repeat.
BV_LISTENERS says how many."""
import json
import os
import resource
import socket
import unittest
from pathlib import Path

from bv_node import FIXTURE, Node, temporary_folder
from web_socket import WebSocket

LISTENERS = int(os.environ.get("BV_LISTENERS", "300"))
EVENTS_A_ROUND = 10
TIMEOUT_S = 60


class Listener:
    def __init__(self) -> None:
        self.last_id = ""
        self.heard: list[str] = []

    def connect(self, port: int) -> None:
        with socket.create_connection(("127.0.0.1", port), TIMEOUT_S) as line:
            line.sendall(f"GET /api/events/stream?type=product HTTP/1.0\r\nLast-Event-ID: {self.last_id}\r\n\r\n".encode())
            self.lines = line.makefile("r")
        self.next_message()  # the answer's head
        self.last_id = self.next_message()["id"]

    def next_message(self) -> dict[str, str]:
        fields = {}
        while (line := self.lines.readline()) != "\n":
            assert line, f"the stream ended after {self.heard}"
            name, _, value = line.partition(":")
            fields[name] = value.strip()
        return fields

    def hear(self, count: int) -> None:
        while len(self.heard) < count:
            message = self.next_message()
            self.last_id = message["id"]
            if "data" in message:
                self.heard.append(json.loads(message["data"])["partitionKey"])


class SocketListener:
    def __init__(self) -> None:
        self.cursor: str | None = None
        self.heard: list[str] = []

    def connect(self, port: int) -> None:
        self.lines = WebSocket(port, {"X-User-Id": "ann"})
        self.cursor = self.lines.ask({"type": "subscribe", "id": 1, "types": ["product"], "after": self.cursor})["cursor"]

    def hear(self, count: int) -> None:
        while len(self.heard) < count:
            message = self.lines.next()
            self.cursor = message["cursor"]
            if "event" in message:
                self.heard.append(message["event"]["partitionKey"])


class listeners_test(unittest.TestCase):
    def test_event_streams_go_on_where_they_were(self) -> None:
        self.kill_under(Listener)

    def test_web_sockets_go_on_where_they_were(self) -> None:
        self.kill_under(SocketListener)

    def kill_under(self, kind: type[Listener] | type[SocketListener]) -> None:
        files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
        node = Node(Path(self.enterContext(temporary_folder())), {**FIXTURE, "BV_HTTP_STREAMS_MAX": LISTENERS,
                                                                  "BV_HTTP_CONNECTIONS_MAX": LISTENERS + 100, "BV_WEBSOCKET_HEARTBEAT_MS": 600_000})
        self.addCleanup(node.close)
        made: list[str] = []

        def make_products() -> None:
            for number in range(len(made), len(made) + EVENTS_A_ROUND):
                made.append(f"product/p{number}")
                body = {"sku": f"MUG-{number}", "name": "Mug", "category": "kitchen", "price": {"minor": 900, "currency": "USD"}}
                self.assertTrue(node.request("POST", f"/api/actors/{made[-1]}/create", body).ok)

        node.start()
        listeners = [kind() for _ in range(LISTENERS)]
        for one in listeners:
            one.connect(node.port)
        make_products()
        for number, one in enumerate(listeners):
            one.hear(number % (EVENTS_A_ROUND + 1))
        node.kill()
        node.start()
        for number, one in enumerate(listeners):
            if number == LISTENERS // 2:
                make_products()
            one.lines.close()
            one.connect(node.port)
        make_products()
        for one in listeners:
            one.hear(len(made))
            one.lines.close()
            self.assertEqual(one.heard, made)


if __name__ == "__main__":
    unittest.main()
