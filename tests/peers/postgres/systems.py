"""Starts a system by its name."""
from collections.abc import Iterator
from contextlib import contextmanager

from bitvelocity import start_bitvelocity
from http_system import HttpSystem
from loads import System, Timing
from node_service import ServiceSettings, start_service
from pgbench import Pgbench
from tuned_postgres import start_postgres

TITLES = {"postgres": "PostgreSQL", "service": "Node service", "bitvelocity": "BitVelocity"}
WORKLOAD_TITLES = {"cart": "add to cart", "shopper": "shopper"}  # those that all systems have


@contextmanager
def start_system(name: str, workload: str, timing: Timing, *, replicated: bool = False, postgres_settings: dict[str, str] | None = None,
                 service_settings: ServiceSettings = ServiceSettings()) -> Iterator[System]:
    """A replicated system has three servers, and commits on two of them."""
    if name == "bitvelocity":
        with start_bitvelocity(replicated, workload) as nodes:
            yield HttpSystem(nodes, timing)
    elif name == "postgres":
        with start_postgres(replicated, postgres_settings) as servers:
            yield Pgbench(servers, workload, timing)
    else:
        with start_postgres(replicated, postgres_settings) as servers, start_service(servers, workload, service_settings) as service:
            yield HttpSystem(service, timing)
