"""A node over HTTP, as its staff or in a customer's name."""
import json
import time
import uuid
from collections.abc import Callable, Collection, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from http.client import HTTPException
from typing import Any, TypeVar
from urllib.error import HTTPError
from urllib.request import ProxyHandler, Request, build_opener

Json = dict[str, Any]
Item = TypeVar("Item")
Result = TypeVar("Result")

PATIENCE_S = 120  # for one request with its repetitions: rate limits are counted by the minute
POLL_S = 0.1
AT_ONCE_MAX = 8
HISTORY_PAGES_MAX = 100
FOR_NOW = (429, 503, 504)


class Failure(Exception):
    """Ends the run; its text says why."""


@dataclass(frozen=True)
class History:
    """An entity's events, the oldest first. Version 0 has never been there."""
    events: list[Json]

    @property
    def version(self) -> int:
        return len(self.events)

    @property
    def payloads(self) -> list[Json]:
        return [event["payload"] for event in self.events]

    def has(self, name: str) -> bool:
        return any(f".{name}." in event["eventType"] for event in self.events)


@dataclass(frozen=True)
class Node:
    url: str
    key: str | None = None
    user: str = "showroom"

    def get(self, path: str) -> Json | None:
        return self.send("GET", path, None, unless=["not_found"])

    def send(self, method: str, path: str, body: Json | None, *, version: int | None = None, unless: Collection[str] = ()) -> Json | None:
        """The answer; None if it is refused with a code of `unless`, or if the entity is no longer at `version`."""
        headers = {"Authorization": f"Bearer {self.key}"} if self.key else {"X-User-Id": self.user}
        if method != "GET":
            headers |= {"Content-Type": "application/json", "Idempotency-Key": str(uuid.uuid4())}
        if version is not None:
            headers["If-Match"] = f'"{version}"'
        request = Request(self.url + path, None if body is None else json.dumps(body).encode(), headers, method=method)
        status, answer = self._exchange(request)
        if status < 300:
            return answer
        if status == 412 or answer.get("code") in unless:
            return None
        hint = "; STAFF_KEY has to hold a key of `bv access key NAME --role staff`" if status in (401, 403) else ""
        raise Failure(f"{method} {path}: {status} {answer.get('code')}: {answer.get('detail')}{hint}")

    def history(self, entity: str) -> History:
        """Tells what is gone from what has never been, which a state does not."""
        events: list[Json] = []
        for _ in range(HISTORY_PAGES_MAX):
            page = self.get(f"/api/actors/{entity}/events?after={len(events)}&limit=1000") or {"items": [], "version": 0}
            events += page["items"]
            if len(events) >= page["version"]:
                return History(events)
        raise Failure(f"the history of {entity} has more than {HISTORY_PAGES_MAX} pages")

    def _exchange(self, request: Request) -> tuple[int, Json]:
        """Waits as long as the node asks for, and sends the same again."""
        deadline = time.monotonic() + PATIENCE_S
        while True:
            try:
                try:
                    response = build_opener(ProxyHandler({})).open(request, timeout=PATIENCE_S)
                except HTTPError as refusal:
                    response = refusal
                with response:
                    answer, pause_s = json.load(response), float(response.headers.get("Retry-After", 1))
            except (OSError, HTTPException, ValueError) as why:
                raise Failure(f"no node answers at {self.url} ({getattr(why, 'reason', why)}); tools/quickstart starts one") from why
            if response.status not in FOR_NOW or time.monotonic() + pause_s > deadline:
                return response.status, answer
            time.sleep(pause_s)


def each(work: Callable[[Item], Result], items: Iterable[Item]) -> list[Result]:
    """Several at a time, so that they share the node's writes to its disk."""
    with ThreadPoolExecutor(AT_ONCE_MAX) as pool:
        return list(pool.map(work, items))


def eventually(look: Callable[[], Result | None], otherwise: str, patience_s: float = PATIENCE_S) -> Result:
    deadline = time.monotonic() + patience_s
    while not (seen := look()):
        if time.monotonic() > deadline:
            raise Failure(otherwise)
        time.sleep(POLL_S)
    return seen


def usd(cents: int) -> Json:
    return {"minor": cents, "currency": "USD"}
