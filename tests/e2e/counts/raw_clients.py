"""HTTP clients on one thread that cost far less than the node, so that they can keep it busy."""
import json
import re
import selectors
import socket
from collections.abc import Sequence

RESPONSE_TIMEOUT_S = 120
CONTENT_LENGTH = re.compile(rb"\r\ncontent-length: *(\d+)", re.I)


def post(path: str, body: object, user: str, headers: str = "") -> bytes:
    content = json.dumps(body)
    return (f"POST {path} HTTP/1.1\r\nHost: 127.0.0.1\r\nX-User-Id: {user}\r\n{headers}Content-Type: application/json\r\n"
            f"Content-Length: {len(content)}\r\n\r\n{content}").encode()


def is_complete(response: bytes) -> bool:
    head, separator, body = response.partition(b"\r\n\r\n")
    length = CONTENT_LENGTH.search(head)
    return bool(separator) and len(body) >= (int(length[1]) if length else 0)


class RawClients:
    def __init__(self, port: int, count: int) -> None:
        self.sockets = [socket.create_connection(("127.0.0.1", port), RESPONSE_TIMEOUT_S) for _ in range(count)]
        self.selector = selectors.DefaultSelector()
        for connection in self.sockets:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.selector.register(connection, selectors.EVENT_READ)

    def close(self) -> None:
        self.selector.close()
        for connection in self.sockets:
            connection.close()

    def send(self, requests: Sequence[bytes], status: bytes = b"2") -> None:
        """Keeps one request in flight per connection. Every response's status must start with `status`."""
        unsent, responses = list(reversed(requests)), {}

        def send_next(connection: socket.socket) -> None:
            if unsent:
                responses[connection] = b""
                connection.sendall(unsent.pop())

        for connection in self.sockets:
            send_next(connection)
        while responses:
            ready = self.selector.select(RESPONSE_TIMEOUT_S)
            assert ready, f"no response within {RESPONSE_TIMEOUT_S} s"
            for key, _ in ready:
                data = key.fileobj.recv(65536)
                assert data, "the node closed a connection"
                responses[key.fileobj] += data
                if is_complete(responses[key.fileobj]):
                    response = responses.pop(key.fileobj)
                    assert response.startswith(b"HTTP/1.1 " + status), response[:1000]
                    send_next(key.fileobj)
