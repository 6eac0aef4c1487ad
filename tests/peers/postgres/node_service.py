"""The Node service of service/shop.mjs in front of a running PostgreSQL."""
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass

from http_clients import Client, Outcome, new_client, verify_sales
from node_project import NODE, install_project
from processes import MeasurementError, child_process
from shop_database import HERE, create_shop, verify_shop
from tuned_postgres import Servers


@dataclass(frozen=True)
class ServiceSettings:
    """The best on two cores. `measure` tries others."""
    processes: int = 1  # PostgreSQL needs the other core, and a second process adds CPU per request
    pool_size: int = 8  # 4 are as fast; 2 wait for each other's fsync, and 16 or more cost context switches
    pipeline_depth: int = 100  # without pipelining, a connection idles between two queries
    over_tcp: bool = False  # the Unix socket costs less CPU


class NodeService:
    def __init__(self, servers: Servers, workload: str, ports: list[int], pids: list[int]) -> None:
        self.servers, self.workload, self.ports, self.outcome = servers, workload, ports, Outcome()
        self.pids = pids + [server.pid for server in servers.all]

    def prepare(self, client_count: int) -> list[Client]:
        create_shop(self.servers)
        self.outcome = Outcome()
        return [new_client(self.workload, number, self.outcome) for number in range(client_count)]

    def settle(self) -> None:
        pass

    def verify(self) -> None:
        verify_shop(self.servers, self.workload, self.outcome.operations)
        primary = self.servers.primary
        rows = (line.split("|") for line in primary.sql("SELECT sku, sold FROM stock").splitlines())
        verify_sales("the Node service", self.outcome, int(primary.sql("SELECT count(*) FROM orders WHERE status = 'paid'")),
                     {sku: int(sold) for sku, sold in rows})


@contextmanager
def start_service(servers: Servers, workload: str, settings: ServiceSettings) -> Iterator[NodeService]:
    folder, ports, pids = install_project(HERE / "service"), [], []
    with ExitStack() as stack:
        for _ in range(settings.processes):
            process = stack.enter_context(child_process(NODE, "shop.mjs", settings.pool_size, settings.pipeline_depth, cwd=folder,
                                                        env=servers.primary.client_environment(settings.over_tcp), stdout=subprocess.PIPE))
            assert process.stdout
            if not (port := process.stdout.readline()):
                raise MeasurementError("the Node service did not start")
            ports.append(int(port))
            pids.append(process.pid)
        yield NodeService(servers, workload, ports, pids)
