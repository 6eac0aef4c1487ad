"""A node with the examples of docs/examples/patterns, and a mock as their provider."""
import json
import shutil
import threading
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from bv_node import ROOT, WAIT_TIMEOUT_S, Answer, Node, eventually, hosting, temporary_folder
from mock_service import MockService, Request, Response

EXAMPLES = ROOT / "docs/examples/patterns"
RUNS = "/api/bv/runs"
WAIT = {"Prefer": "wait=20"}


def reply(status: int = 200, /, **fields: object) -> Response:
    return Response(status, json.dumps(fields).encode())


class example_case(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.provider = MockService()
        self.addCleanup(self.provider.close)
        shutil.copytree(EXAMPLES, self.folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("data"))
        config = self.folder / "node.toml"
        config.write_text(config.read_text().replace("http://127.0.0.1:7200", self.provider.url) + f"timeout_ms = {WAIT_TIMEOUT_S}000\n")
        self.node = Node(self.folder, {**hosting(), "BV_CLUSTER_SHARDS": 2}, config=config)
        self.addCleanup(self.node.close)
        self.node.start()
        self.pool = self.enterContext(ThreadPoolExecutor(16))
        self.released: dict[str, threading.Event] = {}
        self.addCleanup(lambda: self.release(*self.released))

    def restart(self) -> None:
        self.node.kill()
        self.node.start()

    def hold(self, prefix: str, respond: Callable[[Request], Response] = lambda request: reply()) -> None:
        """The provider responds to a path with this prefix only once the test has released that path."""
        def respond_when_released(request: Request) -> Response:
            if request.path.startswith(prefix):
                self.released.setdefault(request.path, threading.Event()).wait(WAIT_TIMEOUT_S)
            return respond(request)
        self.provider.respond = respond_when_released

    def release(self, *paths: str) -> None:
        for path in paths:
            self.released.setdefault(path, threading.Event()).set()

    def requests(self, prefix: str = "/", at_least: int = 0) -> list[Request]:
        """Without the repetitions of an idempotency key."""
        def distinct() -> list[Request]:
            return list({request.headers["Idempotency-Key"]: request for request in self.provider.requests[:]
                         if request.path.startswith(prefix)}.values())
        eventually(f"the provider has {at_least} requests for {prefix}", lambda: len(distinct()) >= at_least)
        return distinct()

    def paths(self, prefix: str = "/", at_least: int = 0) -> list[str]:
        return [request.path for request in self.requests(prefix, at_least)]

    def bodies(self, prefix: str, at_least: int = 0) -> list[Any]:
        return [json.loads(request.body) for request in self.requests(prefix, at_least)]

    def post(self, path: str, body: object = None, user: str = "boss", **options: Any) -> Answer:
        response: Answer = self.node.request("POST", path, {} if body is None else body, user, **options)
        self.assertTrue(response.ok, response.body)
        return response

    def start(self, definition: str, business_id: str, user: str = "boss", **fields: object) -> str:
        return str(self.post(f"{RUNS}?definition={definition}&id={business_id}", fields, user).json["id"])

    def signal(self, run: str, name: str, payload: object = None, user: str = "boss") -> None:
        self.post(f"{RUNS}/{run}/signals/{name}", payload, user)

    def ask(self, run: str, name: str, user: str = "boss") -> Any:
        """The run's response to a signal, or the code of its rejection."""
        response = self.node.request("POST", f"{RUNS}/{run}/signals/{name}", {}, user, headers=WAIT)
        return response.json if response.ok else response.json["code"]

    def summary(self, run: str, **expected: object) -> Any:
        """Waits until the summary has these fields."""
        seen: list[Any] = []

        def matches() -> bool:
            seen[:] = [self.node.request("GET", f"{RUNS}/{run}", user="boss").json]
            return all(seen[0].get(name) == value for name, value in expected.items())
        try:
            eventually(f"{run} has {expected}", matches)
        except AssertionError as error:
            self.fail(f"{error}: {self.node.request('GET', f'/api/sagas/{run}', user='boss').body[:3000]}\n{self.node.log_excerpt}")
        return seen[0]

    def output(self, run: str) -> Any:
        return self.summary(run, status="completed").get("output")
