"""The two kinds of load, and their results.

In a closed load, each client starts its next operation when the last one has ended. In an open load, operations are due at the
times of a Poisson process, whether or not the system keeps up. Their latency runs from the due time, and so includes any wait for a
free connection."""
import argparse
import math
from dataclasses import dataclass
from typing import Protocol

from command_line import positive
from processes import MeasurementError

LATENCY_LIMIT_S = 1  # an operation of an open load that takes longer counts as unanswered


@dataclass(frozen=True)
class Timing:
    warm_up_s: int
    load_s: int


def add_timing_options(parser: argparse.ArgumentParser, seconds: int) -> None:
    parser.add_argument("--seconds", type=positive, default=seconds, help=f"of each load; default: {seconds}")
    parser.add_argument("--warm-up", type=positive, default=1, metavar="SECONDS", help="before each load; default: 1")


def quantile(ordered: list[float], share: float) -> float:
    if not ordered:
        raise MeasurementError("no operation fell into the measured time: raise --seconds, or use an idle machine")
    return ordered[math.ceil(len(ordered) * share) - 1]


@dataclass(frozen=True)
class ClosedResult:
    clients: int
    per_second: float
    p50_ms: float
    p99_ms: float
    server_cpu_us: float  # per operation, of all server processes
    generator_cpu_us: float

    @staticmethod
    def of(clients: int, latencies_s: list[float], elapsed_s: float, server_cpu_s: float, generator_cpu_s: float) -> "ClosedResult":
        ordered, count = sorted(latencies_s), len(latencies_s)
        return ClosedResult(clients, count / elapsed_s, quantile(ordered, 0.5) * 1e3, quantile(ordered, 0.99) * 1e3,
                            server_cpu_s * 1e6 / count, generator_cpu_s * 1e6 / count)

    def __str__(self) -> str:
        return (f"{self.per_second:,.0f}/s at concurrency {self.clients}, p50 {self.p50_ms:.2f} ms, p99 {self.p99_ms:.2f} ms, "
                f"CPU {self.server_cpu_us:,.0f} µs in the servers and {self.generator_cpu_us:,.0f} µs in the generator")


@dataclass(frozen=True)
class OpenResult:
    """An unanswered operation has the limit as its latency, so a quantile at the limit is a lower bound."""
    due: int
    unanswered: int
    p50_ms: float
    p99_ms: float

    @staticmethod
    def of(latencies_s: list[float], never_sent: int) -> "OpenResult":
        ordered = sorted(min(latency, LATENCY_LIMIT_S) for latency in latencies_s) + [LATENCY_LIMIT_S] * never_sent
        return OpenResult(len(ordered), ordered.count(LATENCY_LIMIT_S), quantile(ordered, 0.5) * 1e3, quantile(ordered, 0.99) * 1e3)

    def __str__(self) -> str:
        return f"p50 {self.p50_ms:.2f} ms, p99 {self.p99_ms:.2f} ms, {self.unanswered:,} of {self.due:,} unanswered"


class System(Protocol):
    """A running system with one workload. Each load verifies its outcome, and raises MeasurementError if it does not add up."""

    def closed_load(self, clients: int) -> ClosedResult: ...

    def open_load(self, per_second: int, seed: int) -> OpenResult: ...
