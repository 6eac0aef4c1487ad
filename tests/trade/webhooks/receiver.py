"""A partner's server on 127.0.0.1, and what the tests do with endpoints."""
import base64
import json
import os
import threading
from collections.abc import Callable
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from bv_node import Node, eventually

AT_HOME = {"BV_OUTBOUND_ALLOWED_NETWORKS": "127.0.0.0/8"}
TAKEN = b"HTTP/1.1 204 No Content\r\n\r\n"


def answer(status: int, *fields: str, body: bytes = b"") -> bytes:
    return "\r\n".join([f"HTTP/1.1 {status} X", *fields, f"Content-Length: {len(body)}", "", ""]).encode() + body


def new_secret() -> str:
    return "whsec_" + base64.b64encode(os.urandom(32)).decode()


@dataclass
class Request:
    path: str
    headers: dict[str, str]
    body: str
    client_port: int

    @property
    def event(self) -> Any:
        return json.loads(self.body)


class Receiver(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self) -> None:
        self.requests: list[Request] = []
        self.answers: Callable[[Request], bytes] = lambda _: TAKEN
        self.hangs_up = False  # after each answer, without having said so
        receiver = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers["Content-Length"])).decode()
                came = Request(self.path, {name.lower(): value for name, value in self.headers.items()}, body, self.client_address[1])
                answers = receiver.answers
                receiver.requests.append(came)
                self.wfile.write(answers(came))
                self.close_connection = receiver.hangs_up

        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/hooks?from=shop"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def handle_error(self, *_: object) -> None:
        """Nodes are killed while they send."""

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def wait_for(self, count: int) -> list[Request]:
        eventually(f"{count} requests have come", lambda: len(self.requests) >= count, 60)
        return list(self.requests)

    def versions(self) -> dict[str, list[int]]:
        """By entity, as they came for the first time."""
        seen: dict[str, dict[int, None]] = {}
        for one in list(self.requests):
            seen.setdefault(one.event["entity"], {})[one.event["version"]] = None
        return {entity: list(versions) for entity, versions in seen.items()}


class Endpoint:
    def __init__(self, node: Node, url: str, events: list[str], headers: dict[str, str] | None = None, **more: str) -> None:
        self.node, self.headers, self.secret = node, headers, new_secret()
        made = node.request("POST", "/api/webhooks", {"url": url, "events": events, "secret": self.secret, **more}, headers=headers)
        assert made.status == 201, made.body
        self.id, self.path = made.json["id"], made.headers["location"]

    def get(self, path: str = "") -> Any:
        return self.node.request("GET", self.path + path, headers=self.headers).json

    def tell(self, path: str, **fields: object) -> None:
        told = self.node.request("POST", self.path + path, fields, headers=self.headers)
        assert told.ok, told.body

    def wait_until(self, **wanted: object) -> None:
        eventually(f"the endpoint has {wanted}", lambda: wanted.items() <= self.get().items(), 60)

    def facts(self) -> list[str]:
        """Its events, but for those of progress."""
        history = self.node.request("GET", f"/api/actors/bv_webhook/{self.id}/events", headers=self.headers).json["items"]
        return [name for one in history if (name := one["eventType"].split(".")[2]) != "progressed"]


def open_wallet(node: Node, user: str, headers: dict[str, str] | None = None) -> None:
    """One event of account/USER."""
    made = node.request("POST", "/api/wallets", {"currency": "USD"}, None if headers else user, headers=headers)
    assert made.ok, made.body


def add_item(node: Node, user: str) -> None:
    """One event of cart/USER."""
    added = node.request("POST", f"/api/actors/cart/{user}/addItem", {"sku": "MUG-1"}, user)
    assert added.ok, added.body
