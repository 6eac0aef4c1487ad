"""How a system behind HTTP is measured. BitVelocity and the Node service differ only in the methods of `HttpServer`."""
from contextlib import closing
from time import monotonic, process_time
from typing import Protocol

from http_clients import Client
from http_load import HttpLoad
from loads import ClosedResult, OpenResult, Timing
from processes import cpu_seconds

OPEN_LOAD_CONNECTIONS = 256  # further operations wait in the generator
# Node compiles its hot code, and both systems fill their caches.
FIRST_WARM_UP_CLIENTS, FIRST_WARM_UP_FACTOR = 16, 2


class HttpServer(Protocol):
    ports: list[int]
    pids: list[int]

    def prepare(self, client_count: int) -> list[Client]:
        """Returns the clients for the next load."""

    def settle(self) -> None:
        """Waits for the work that the server does after it has responded."""

    def verify(self) -> None:
        """Compares the stored data with what the clients were told."""


class HttpSystem:
    def __init__(self, server: HttpServer, timing: Timing) -> None:
        self.server, self.timing = server, timing
        with self.connect(FIRST_WARM_UP_CLIENTS) as load:
            load.run_closed(timing.warm_up_s * FIRST_WARM_UP_FACTOR)
        server.settle()

    def connect(self, clients: int) -> "closing[HttpLoad]":
        return closing(HttpLoad(self.server.ports, self.server.prepare(clients)))

    def closed_load(self, clients: int) -> ClosedResult:
        with self.connect(clients) as load:
            load.run_closed(self.timing.warm_up_s)
            self.server.settle()
            server_cpu_s, generator_cpu_s, start = cpu_seconds(self.server.pids), process_time(), monotonic()
            latencies_s = load.run_closed(self.timing.load_s)
            generator_cpu_s = process_time() - generator_cpu_s
            self.server.settle()
            elapsed_s, server_cpu_s = monotonic() - start, cpu_seconds(self.server.pids) - server_cpu_s
        self.server.verify()
        return ClosedResult.of(clients, latencies_s, elapsed_s, server_cpu_s, generator_cpu_s)

    def open_load(self, per_second: int, seed: int) -> OpenResult:
        with self.connect(OPEN_LOAD_CONNECTIONS) as load:
            result = load.run_open(per_second, self.timing, seed)
        self.server.settle()
        self.server.verify()
        return result
