"""The load generator for every system that speaks HTTP: one thread, and one keep-alive connection for each client.

It shares the cores with the servers, so it parses no more of a response than its status and length."""
import gc
import random
import re
import select
import socket
from collections import deque
from collections.abc import Sequence
from time import monotonic

from http_clients import Client, Operation
from loads import LATENCY_LIMIT_S, OpenResult, Timing
from processes import MeasurementError

RESPONSE_TIMEOUT_S = 30
RECEIVE_BYTES_MAX = 16384
CONTENT_LENGTH = re.compile(rb"\r\n[Cc]ontent-[Ll]ength: *(\d+)\r\n")


class Connection:
    operation: Operation

    def __init__(self, port: int, client: Client) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.client, self.received, self.began_at = client, b"", 0.0

    def begin(self, at: float) -> None:
        self.operation, self.began_at = self.client.operation(), at
        self.socket.sendall(next(self.operation))

    def receive(self) -> bool:
        """Sends the operation's next request once a response is complete. Returns whether the operation has ended."""
        data = self.socket.recv(RECEIVE_BYTES_MAX)
        if not data:
            raise MeasurementError("the server closed a connection")
        response = self.received = self.received + data
        head_size = response.find(b"\r\n\r\n") + 4
        if head_size < 4:
            return False
        length = CONTENT_LENGTH.search(response, 0, head_size)
        if length and len(response) < head_size + int(length[1]):
            return False
        if not length or not response.startswith(b"HTTP/1.1 200"):
            raise MeasurementError(f"expected status 200 and a Content-Length, but got:\n{response.decode(errors='replace')}")
        self.received = b""
        try:
            self.socket.sendall(self.operation.send(response))
        except StopIteration:
            return True
        return False


class HttpLoad:
    """The clients are spread over the ports, as by a load balancer. Every load waits for the operations that it has begun."""

    def __init__(self, ports: Sequence[int], clients: Sequence[Client]) -> None:
        connections = [Connection(ports[number % len(ports)], client) for number, client in enumerate(clients)]
        self.connections = {connection.socket.fileno(): connection for connection in connections}
        self.poller = select.epoll()
        for descriptor in self.connections:
            self.poller.register(descriptor, select.EPOLLIN)
        gc.disable()  # a collection would count as the server's latency

    def close(self) -> None:
        gc.enable()
        self.poller.close()
        for connection in self.connections.values():
            connection.socket.close()

    def ended_operations(self, timeout_s: float | None = None) -> list[Connection]:
        """Without a timeout, a response must arrive."""
        if timeout_s is not None:
            select.select([self.poller], [], [], max(timeout_s, 0))  # epoll would round the timeout up to a millisecond
            events = self.poller.poll(0)
        elif not (events := self.poller.poll(RESPONSE_TIMEOUT_S)):
            raise MeasurementError(f"no response within {RESPONSE_TIMEOUT_S} s")
        return [connection for descriptor, _ in events if (connection := self.connections[descriptor]).receive()]

    def run_closed(self, seconds: float) -> list[float]:
        """Returns the latencies in seconds."""
        latencies_s, end, active = [], monotonic() + seconds, len(self.connections)
        for connection in self.connections.values():
            connection.begin(monotonic())
        while active:
            for connection in self.ended_operations():
                now = monotonic()
                latencies_s.append(now - connection.began_at)
                if now < end:
                    connection.begin(now)
                else:
                    active -= 1
        return latencies_s

    def run_open(self, per_second: int, timing: Timing, seed: int) -> OpenResult:
        offsets_s = poisson_times(per_second, timing.warm_up_s + timing.load_s, seed)
        origin = monotonic()
        start = origin + timing.warm_up_s
        deadline = start + timing.load_s + LATENCY_LIMIT_S
        idle = list(self.connections.values())
        latencies_s: list[float] = []
        while True:
            now = monotonic()
            while offsets_s and idle and origin + offsets_s[0] <= now < deadline:
                idle.pop().begin(origin + offsets_s.popleft())
            has_arrivals = bool(offsets_s) and now < deadline
            if not has_arrivals and len(idle) == len(self.connections):
                return OpenResult.of(latencies_s, never_sent=sum(offset >= timing.warm_up_s for offset in offsets_s))
            for connection in self.ended_operations(origin + offsets_s[0] - monotonic() if has_arrivals and idle else None):
                if connection.began_at >= start:
                    latencies_s.append(monotonic() - connection.began_at)
                idle.append(connection)


def poisson_times(per_second: int, seconds: int, seed: int) -> deque[float]:
    chance, times, now = random.Random(seed), deque[float](), 0.0
    while (now := now + chance.expovariate(per_second)) < seconds:
        times.append(now)
    return times
