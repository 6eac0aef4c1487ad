"""The clients that several steps use: programs, curl for REST, and websocket-client."""
import contextlib
import json
import shlex
import subprocess
import time
import uuid
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import websocket

from .terminal import POLL_INTERVAL_S, WAIT_S, Failure, show

Json = dict[str, Any]
RETRIED_STATUSES = (0, 429, 503, 504)  # curl reports 0 if there was no response
REQUEST_TIMEOUT_S = 15


def run_client(*command: str | Path, folder: Path, stdin: str = "", is_shown: bool = True) -> str:
    """Returns the program's output."""
    text = shlex.join(word.name if isinstance(word, Path) else word for word in command)
    if is_shown:
        show(f"$ {text}")
    done = subprocess.run(command, cwd=folder, input=stdin, capture_output=True, text=True, timeout=WAIT_S)
    if done.returncode:
        raise Failure(f"`{text}` exited with {done.returncode}:\n{done.stdout[-2000:]}{done.stderr[-2000:]}")
    return done.stdout


@dataclass(frozen=True)
class User:
    """A named user of one node, which is in auth mode dev."""
    name: str
    address: str

    def get(self, path: str) -> Any:
        """Prints nothing, because it is used for polling. Empty if the entity does not exist yet."""
        status, body = self.exchange("GET", path)
        if status not in (200, 404):
            raise Failure(f"GET {path}: {status} {body}")
        return json.loads(body) if status == 200 else {}

    def send(self, method: str, path: str, body: Json, key: str | None = None) -> Any:
        status, response = self.attempt(method, path, body, key)
        if status >= 300:
            raise Failure(f"{method} {path}: {status} {response.get('code')}: {response.get('detail')}")
        return response

    def attempt(self, method: str, path: str, body: Json, key: str | None = None) -> tuple[int, Any]:
        """Returns a rejection too. Every command has an idempotency key, so it is safe to repeat."""
        text = json.dumps(body)
        show(f"{self.name}: {method} {path} {text}" + (f" (Idempotency-Key: {key})" if key else ""))
        status, response = self.exchange(method, path, "--json", text, "--header", f"Idempotency-Key: {key or uuid.uuid4()}")
        parsed = json.loads(response)
        if status >= 300:
            show(f"rejected: {status} {parsed.get('code')}")
        return status, parsed

    def download(self, path: str, file: Path) -> None:
        show(f"{self.name}: GET {path} > {file.name}")
        status, _ = self.exchange("GET", path, "--output", str(file))
        if status != 200:
            raise Failure(f"GET {path}: {status}")

    def exchange(self, method: str, path: str, *options: str) -> tuple[int, str]:
        command = ["curl", "--disable", "--silent", "--show-error", "--max-time", str(REQUEST_TIMEOUT_S), "--write-out", "\n%{http_code}",
                   "--request", method, "--header", f"X-User-Id: {self.name}", *options, f"http://{self.address}{path}"]
        deadline = time.monotonic() + WAIT_S
        while True:
            done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True)
            body, _, code = done.stdout.rpartition("\n")
            status = 0 if done.returncode else int(code)
            if status not in RETRIED_STATUSES:
                return status, body
            if time.monotonic() > deadline:
                raise Failure(f"{method} {path} did not succeed within {WAIT_S} s: {done.stderr.strip() or body}")
            time.sleep(POLL_INTERVAL_S)

    def history(self, entity: str) -> list[Json]:
        return list(self.get(f"/api/actors/{entity}/events")["items"])


class Subscription:
    """The new events of one entity."""

    def __init__(self, user: User, entity: str) -> None:
        request = json.dumps({"type": "subscribe", "id": 1, "entity": entity})
        show(f"{user.name}: ws://{user.address}/api/ws {request}")
        self.socket = websocket.create_connection(f"ws://{user.address}/api/ws", WAIT_S, subprotocols=["bv.v1"], header={"X-User-Id": user.name})
        self.socket.send(request)
        self.next_message("subscribed")

    def next_message(self, kind: str) -> Json:
        deadline = time.monotonic() + WAIT_S
        while time.monotonic() < deadline:
            message: Json = json.loads(self.socket.recv() or '{"type": "error", "problem": "the node closed the connection"}')
            if message["type"] == kind:
                return message
            if message["type"] == "error":
                raise Failure(f"the WebSocket subscription failed: {message['problem']}")
        raise Failure(f"no WebSocket message of the type '{kind}' arrived within {WAIT_S} s")

    def next_event(self, name: str) -> Json:
        """Skips events with other names."""
        while True:
            event: Json = self.next_message("event")["event"]
            if event_name(event) == name:
                return event


@contextlib.contextmanager
def subscribed(user: User, entity: str) -> Iterator[Subscription]:
    subscription = Subscription(user, entity)
    with contextlib.closing(subscription.socket):
        yield subscription


def event_name(event: Json) -> str:
    """`paid` for the type ecommerce.order.paid.v1."""
    return str(event["eventType"]).split(".")[-2]


def usd(minor: int) -> Json:
    return {"minor": minor, "currency": "USD"}
