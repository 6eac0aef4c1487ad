"""Bare PostgreSQL: pgbench calls the stored functions, with prepared statements.

    cart                  beside `bv bench http`
    checkout              beside `bv bench checkout`; stored functions, PostgreSQL's best form
    checkout-statements   the same by single statements, as most applications send them
    shopper               beside `bv bench checkout-http --clients N`

In PostgreSQL's favour: no HTTP, JSON or access control, nobody reads the outbox or looks for abandoned orders, two events an order
instead of its whole history, no daily figures, no commit between authorization and capture, and no checkpoint within a load.
Against it: `checkout` crosses a socket, which `bv bench checkout` does not."""
import os
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from bv_node import pause
from loads import LATENCY_LIMIT_S, ClosedResult, OpenResult, Timing
from processes import STEP_TIMEOUT_S, MeasurementError, child_process, cpu_seconds
from shop_database import HERE, create_shop, verify_shop
from tuned_postgres import Servers

CHECKOUTS_PER_CORE_S_MAX = 4000  # sets the number of carts that are filled beforehand
OPEN_LOAD_CONNECTIONS = 16  # like a pool: more server processes do not raise the rate on two cores


class Operation(NamedTuple):
    """Times are seconds since the epoch. With --rate, pgbench measures latency from the due time."""
    began_at: float
    ended_at: float


class Pgbench:
    def __init__(self, servers: Servers, workload: str, timing: Timing) -> None:
        self.servers, self.workload, self.timing = servers, workload, timing

    def run(self, clients: int, options: list[str], observe: Callable[[int], None] = lambda pid: None) -> list[Operation]:
        """pgbench runs beyond the measured time, so that late operations can end. `observe` is called while it runs."""
        seconds = self.timing.warm_up_s + self.timing.load_s + LATENCY_LIMIT_S
        create_shop(self.servers, seconds * CHECKOUTS_PER_CORE_S_MAX * len(os.sched_getaffinity(0)) if self.workload.startswith("checkout") else 0)
        primary = self.servers.primary
        command = [primary.programs / "pgbench", "--no-vacuum", "--protocol=prepared", f"--client={clients}", f"--time={seconds}", "-Dn=0",
                   f"-Dclients={clients}", "--log", f"--file={HERE / self.workload}.sql", *options]
        # pgbench stands for remote clients, so it uses TCP like those of BitVelocity.
        with tempfile.TemporaryDirectory(prefix="bv-pgbench-") as folder, child_process(
                *command, cwd=folder, env=primary.client_environment(over_tcp=True), stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
            observe(process.pid)
            output = process.communicate(timeout=seconds + STEP_TIMEOUT_S)[0]
            if process.returncode != 0 or "number of failed transactions: 0 " not in output:
                raise MeasurementError(f"pgbench failed:\n{output[:2000]}")
            operations = [parse_log_line(line) for log in Path(folder).iterdir() for line in log.read_text().splitlines()]
        verify_shop(self.servers, self.workload, len(operations))
        return operations

    def closed_load(self, clients: int) -> ClosedResult:
        samples = []

        def sample(pid: int) -> None:
            for seconds in (self.timing.warm_up_s, self.timing.load_s):
                pause(seconds)
                samples.append((time.time(), cpu_seconds(server.pid for server in self.servers.all), cpu_seconds([pid])))

        operations = self.run(clients, ["--random-seed=1"], sample)
        start, end = samples[0][0], samples[1][0]
        if max((operation.ended_at for operation in operations), default=0) < end:
            raise MeasurementError("pgbench ended before the last sample: use an idle machine")
        elapsed_s, server_cpu_s, generator_cpu_s = (after - before for before, after in zip(*samples))
        latencies_s = [ended_at - began_at for began_at, ended_at in operations if start <= ended_at < end]
        return ClosedResult.of(clients, latencies_s, elapsed_s, server_cpu_s, generator_cpu_s)

    def open_load(self, per_second: int, seed: int) -> OpenResult:
        operations = self.run(OPEN_LOAD_CONNECTIONS, [f"--rate={per_second}", f"--random-seed={seed}"])
        due_times = [operation.began_at for operation in operations] or [0]
        start = min(due_times) + self.timing.warm_up_s
        end = start + self.timing.load_s
        # pgbench sends operations in the order of their due times, and does not log those that are still waiting when it ends.
        never_sent = round(per_second * (end - max(start, *due_times))) if max(due_times) < end else 0
        return OpenResult.of([ended_at - began_at for began_at, ended_at in operations if start <= began_at < end], never_sent)


def parse_log_line(line: str) -> Operation:
    _client, _number, latency_us, _script, epoch_s, epoch_us = line.split()[:6]
    ended_at = int(epoch_s) + int(epoch_us) / 1e6
    return Operation(ended_at - int(latency_us) / 1e6, ended_at)
