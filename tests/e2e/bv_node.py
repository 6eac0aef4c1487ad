"""A real `bv node` process under test: started on a free port with a folder of its own, waited for with a deadline,
talked to over HTTP, killed or stopped, its log kept."""
import http.client
import json
import os
import re
import select
import signal
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, TypeVar, cast

ROOT = Path(__file__).resolve().parents[2]
# Many nodes run on this machine at a time, some started by scripts: none of them takes the port that is RPC's by default.
os.environ["BV_RPC_LISTEN"] = "127.0.0.1:0"
# The groups that CI runs set this. A long sweep then runs a sample, and a slow group of tests/groups.toml runs all of it.
IS_SHORT = bool(os.environ.get("BV_SHORT"))
# Set when the program under test was built without some application.
IS_BARE = bool(os.environ.get("BV_BARE"))
# Add these to an environment that inherits nothing else. Without them, a sanitizer reports what is suppressed.
SANITIZER_OPTIONS = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
START_TIMEOUT_S = 60
STOP_TIMEOUT_S = 60
REQUEST_TIMEOUT_S = 30
WAIT_TIMEOUT_S = 30
FIXTURE_LUA = ROOT / "tests/fixture/fixture.lua"


def hosting(*apps):
    """The settings of a node that hosts only these applications. The sample data belongs to the shop."""
    return {"BV_NODE_APPS": ",".join(apps) or "none", **({} if "shop" in apps else {"BV_NODE_SAMPLE_DATA": "false"})}


# The settings of a bare node with the fixture domain.
FIXTURE = {**hosting(), "BV_LUA_FILES": str(FIXTURE_LUA)}


def binary():
    """The program under test: BV_BINARY, or the one of tools/quickstart."""
    path = Path(os.environ.get("BV_BINARY", ROOT / "build" / "bv"))
    if not path.exists():
        sys.exit(f"{path} is not there: build it, or name it in BV_BINARY")
    return path


def build_kind():
    """Of the program under test: default, release, debug or instrumented."""
    version = subprocess.run([binary(), "--version"], capture_output=True, text=True, check=True).stdout
    return re.search(r"^build: (\w+)$", version, re.M)[1]


def earlier_binary():
    """The program as it was one feature level ago: BV_EARLIER_BINARY, which the build makes (tests/e2e/earlier_version.cpp)."""
    path = Path(os.environ.get("BV_EARLIER_BINARY", ROOT / "build" / "tests" / "e2e" / "bv_earlier"))
    if not path.exists():
        sys.exit(f"{path} is not there: build it, or name it in BV_EARLIER_BINARY")
    return path


@dataclass
class Answer:
    status: int
    headers: dict
    body: bytes

    @property
    def json(self):
        return json.loads(self.body) if self.body else None

    @property
    def ok(self):
        return 200 <= self.status < 300


class Unreachable(Exception):
    """No whole answer came: whether the request was acted on is unknown."""


@dataclass
class Node:
    folder: Path
    settings: dict = field(default_factory=dict)
    process: Any = None  # a Popen, from spawn() on
    port: int = 0
    starts: int = 0
    stocked: bool = False  # the sample data has been seen
    program: Path | None = None  # another one than the program under test
    config: Path | None = None  # what `settings` says goes before it

    def __post_init__(self):
        self.folder = Path(self.folder)
        self.folder.mkdir(parents=True, exist_ok=True)

    @property
    def log_file(self):
        return self.folder / f"node-{self.starts}.log"

    @property
    def log(self):
        return self.log_file.read_text(errors="replace")

    def expect_logged(self, text):
        """The node writes its log on another thread, so a line can follow the response that it belongs to."""
        try:
            eventually("it is logged", lambda: text in self.log)
        except AssertionError:
            raise AssertionError(f"the node has not logged {text!r}:\n{self.log_excerpt}") from None

    @property
    def log_excerpt(self):
        """The start of a sanitizer's report, which names the faulty access, or else the end of the log."""
        report = re.search(r"^.*(Sanitizer: |: runtime error: )(.*\n){0,60}", self.log, re.M)
        return "\n".join(line[:400] for line in report[0].splitlines()) if report else self.log[-3000:]

    def hosts(self, app):
        return app in self.settings.get("BV_NODE_APPS", app).split(",")

    def environment(self):
        settings = {"BV_NODE_DATA_DIR": self.folder / "data", "BV_HTTP_LISTEN": "127.0.0.1:0",
                    "BV_LOG_FORMAT": "json", "BV_NODE_SAMPLE_DATA": "true",
                    **({"BV_PAYMENTS_APPROVE_PERCENT": 100} if self.hosts("shop") or self.hosts("wallet") else {}),  # the default is 90
                    **({"BV_MQTT_LISTEN": "127.0.0.1:0"} if "BV_MQTT_ENABLED" in self.settings else {}),
                    **self.settings}
        kept = {name: value for name, value in os.environ.items()
                if not name.startswith(("BV_NODE_", "BV_HTTP_", "BV_LOG_", "BV_STORAGE_", "BV_RUNTIME_", "BV_RETENTION_", "BV_CLUSTER_", "BV_MQTT_",
                                        "BV_TRACING_", "OTEL_"))}
        return {**kept, **{name: str(value) for name, value in settings.items()}}

    def command(self):
        return [self.program or binary(), "node", *(["--config", self.config] if self.config else [])]

    def spawn(self):
        self.starts += 1
        self.port = 0
        with open(self.log_file, "wb") as log:
            self.process = subprocess.Popen(self.command(), stdout=log, stderr=log, stdin=subprocess.DEVNULL, cwd=self.folder, env=self.environment())

    def start(self):
        """Starts the node and waits until it is ready and, the first time, until the sample data can be used."""
        self.spawn()
        self.wait_until_ready()
        if not self.stocked and self.environment()["BV_NODE_SAMPLE_DATA"] == "true":
            self.wait_for_sample_data()
            self.stocked = True
        return self

    def wait_until_ready(self):
        deadline, last = time.monotonic() + START_TIMEOUT_S, "it has no port yet"
        while time.monotonic() < deadline:
            if self.process.poll() is not None:
                raise AssertionError(f"the node ended with {self.process.returncode}:\n{self.log_excerpt}")
            if not self.port:
                self.port = self.find_port()
            if self.port:
                try:
                    answer = self.request("GET", "/readyz", timeout_s=5)
                    if answer.status == 200:
                        return
                    last = answer.body
                except Unreachable as why:
                    last = why
            pause(0.02)
        flight = subprocess.run([binary(), "admin", "flight", "--data-dir", self.environment()["BV_NODE_DATA_DIR"], "--seconds", "600",
                                 "--at-least-ms", "100"], cwd=self.folder, capture_output=True, text=True)
        raise AssertionError(f"the node was not ready within {START_TIMEOUT_S} s: {last}\n{self.log_excerpt}\n{flight.stdout[-4000:]}{flight.stderr}")

    def wait_for_sample_data(self):
        """The node is ready before it has put the sample data in, and what is sold is stocked by a reaction and shown by
        read models: waits until each product can be found, put into a cart and reserved."""
        done = eventually("the sample data is sent", lambda: self.log_line("sample data is there"), START_TIMEOUT_S)
        assert done["failed"] == "0", done
        count = int(done["created"]) + int(done["there_already"])
        eventually(f"{count} sample products are in the read models",
                   lambda: count == self.count_of("/api/catalog/products?limit=100") == self.count_of("/api/inventory?limit=200")
                   and self.shelves_agree())

    def count_of(self, path):
        page = self.request("GET", path).json
        return 0 if page.get("lag", 1) else len(page["items"])

    def shelves_agree(self):
        """Whether the stock view has what every shelf has received."""
        for row in self.request("GET", "/api/inventory?limit=200").json["items"]:
            shelf = self.request("GET", f"/api/inventory/{row['sku']}")
            if not (shelf.ok and row["onSale"] and shelf.json["received"] == row["available"] + row["reserved"] + row["sold"]):
                return False
        return True

    def log_line(self, message):
        """The first line of the log with this message, or None. A line that is being written is not one yet."""
        for line in self.log.splitlines(keepends=True):
            if line.endswith("\n") and f'"message":"{message}"' in line:
                return json.loads(line)
        return None

    def find_port(self):
        line = self.log_line("serving")
        return int(line["address"].rpartition(":")[2]) if line else 0

    @property
    def mqtt_port(self):
        """Needs BV_MQTT_ENABLED in the settings. Each start takes another free port."""
        line = eventually("the node serves MQTT", lambda: self.log_line("serving MQTT"), START_TIMEOUT_S)
        return int(line["address"].rpartition(":")[2])

    def request(self, method, path, body=None, user=None, key=None, headers=None, timeout_s=REQUEST_TIMEOUT_S):
        """One request on a connection of its own. Raises Unreachable if no whole answer came."""
        with self.connect(timeout_s) as connection:
            return connection.request(method, path, body, user, key, headers)

    def wait_for_read_models(self):
        """Until all have applied this node's log. A query waits only for those that it uses, and a decision for none."""
        def are_current():
            done = subprocess.run([binary(), "admin", "read-models", "--json"], capture_output=True, text=True, timeout=60, check=True,
                                  env={**os.environ, "BV_NODE_DATA_DIR": str(self.folder / "data")})
            return all(int(model["lag"]) == 0 for model in json.loads(done.stdout)["items"])
        eventually("the read models are current", are_current)

    def wait_for_field(self, path, name, *values, timeout_s=WAIT_TIMEOUT_S, **request_options):
        """Returns the JSON at `path` once its field `name` has one of `values`. Without values, any true value ends the wait."""
        def matching():
            response = self.request("GET", path, **request_options)
            if not response.ok:
                return None
            value = (response.json or {}).get(name)
            return response if (value in values if values else value) else None
        return eventually(f"{name} of {path} is {' or '.join(map(repr, values)) or 'set'}", matching, timeout_s).json

    def connect(self, timeout_s=REQUEST_TIMEOUT_S):
        return Connection(self.port, timeout_s)

    def kill(self):
        """Fails if the node had ended by itself, which the kill would hide."""
        code = self.process.poll()
        assert code is None, f"the node ended by itself with {code}:\n{self.log_excerpt}"
        self.process.send_signal(signal.SIGKILL)
        self.process.wait()

    def stop(self, signal_number=signal.SIGTERM):
        """Asks the node to stop; returns its exit code."""
        if self.process.poll() is None:
            self.process.send_signal(signal_number)
        try:
            return self.process.wait(STOP_TIMEOUT_S)
        except subprocess.TimeoutExpired:
            self.kill()
            raise AssertionError(f"the node did not stop within {STOP_TIMEOUT_S} s:\n{self.log_excerpt}") from None

    def close(self):
        """Stops the node as an operator would, if the test has not. It fails the test if the node did not end well: at its
        end sanitizers tell what leaked, and it may have crashed after the last answer."""
        if self.process is None:
            return
        code = self.stop()
        assert code in (0, -signal.SIGKILL), f"the node ended with {code}:\n{self.log_excerpt}"


class Connection:
    """A keep-alive connection of one client. To be closed, or used with `with`."""

    def __init__(self, port, timeout_s):
        self.http = http.client.HTTPConnection("127.0.0.1", port, timeout=timeout_s)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def request(self, method, path, body=None, user=None, key=None, headers=None):
        sent = dict(headers or {})
        if user:
            sent["X-User-Id"] = user
        if key:
            sent["Idempotency-Key"] = key
        data = None
        if body is not None:
            data = body if isinstance(body, bytes) else json.dumps(body).encode()
            sent.setdefault("Content-Type", "application/json")
        try:
            self.http.request(method, path, data, sent)
            answer = self.http.getresponse()
            return Answer(answer.status, {k.lower(): v for k, v in answer.getheaders()}, answer.read())
        except (OSError, http.client.HTTPException) as fault:
            self.http.close()
            raise Unreachable(f"{method} {path}: {fault!r}") from fault

    def close(self):
        self.http.close()


def pause(seconds):
    """Gives the CPU away between two looks at another process."""
    select.select([], [], [], seconds)


def eventually(what, look, timeout_s=WAIT_TIMEOUT_S, interval_s=0.02):
    """Looks until `look()` returns something true, and returns it; fails with the last it saw."""
    deadline = time.monotonic() + timeout_s
    while True:
        seen = look()
        if seen:
            return seen
        if time.monotonic() > deadline:
            raise AssertionError(f"{what}: not within {timeout_s} s")
        pause(interval_s)


def suspend(pid):
    """Sends SIGSTOP and waits until it has taken effect. Threads can still respond to a request after kill() returns."""
    def is_stopped():
        try:
            states = [stat.read_text().rpartition(") ")[2][0] for stat in Path(f"/proc/{pid}/task").glob("*/stat")]
        except OSError:  # a thread has just ended
            return False
        return "T" in states and set(states) <= {"T", "Z"}

    os.kill(pid, signal.SIGSTOP)
    eventually(f"process {pid} has stopped", is_stopped)


Test = TypeVar("Test")


def long_only(test: Test) -> Test:
    """Omits a test case from short runs."""
    return cast(Test, None) if IS_SHORT else test


def needs_apps(test):
    """Omits a test case or class when the program lacks applications."""
    return None if IS_BARE else test


def temporary_folder():
    return tempfile.TemporaryDirectory(prefix="bv-e2e-")
