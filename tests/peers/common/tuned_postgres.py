"""The temporary PostgreSQL of all comparisons: one server, or a primary and two standbys with quorum commit."""
import argparse
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager

from bv_node import eventually
from postgres_server import PROGRAMS, Postgres
from processes import MeasurementError, output_of

SETTINGS = {
    # A commit is on disk before its response, as in BitVelocity.
    "fsync": "on",
    "synchronous_commit": "on",
    # All data stays in memory, and no checkpoint falls into a load.
    "shared_buffers": "1GB",
    "max_wal_size": "4GB",
    "checkpoint_timeout": "1h",
    # Keeps the segments of preallocate_wal().
    "min_wal_size": "1GB",
    # Compiling takes longer than any of these statements.
    "jit": "off",
    # Tables begin empty, but the plans must be those for large tables. They are made once for each connection.
    "enable_seqscan": "off",
    "enable_bitmapscan": "off",
    "plan_cache_mode": "force_generic_plan",
    # The defaults. Where the CPU is the limit, a delay of 200 to 1,000 µs has no consistent gain, and open_datasync is slower.
    "commit_delay": "0",
    "wal_sync_method": "fdatasync",
}
STANDBYS = ("b", "c")
# The primary responds once it and either standby have flushed the commit: two of three, like a Raft majority.
QUORUM = {"synchronous_standby_names": f"ANY 1 ({', '.join(STANDBYS)})"}
CLIENTS_MAX = 256
WAL_SEGMENTS = 8  # of 16 MB each


def require_postgres(parser: argparse.ArgumentParser) -> None:
    if not PROGRAMS or not (PROGRAMS / "pgbench").exists():
        parser.error("PostgreSQL 15 is missing: install the package postgresql-15")


class Server(Postgres):
    def __init__(self, settings: dict[str, str]) -> None:
        super().__init__()
        self.settings |= {**SETTINGS, "max_connections": str(CLIENTS_MAX + 10), "unix_socket_directories": str(self.folder), **settings}
        with (self.folder / "access.conf").open("a") as access:
            access.write("local all admin trust\nhost replication admin 127.0.0.1/32 trust\n")

    @property
    def pid(self) -> int:
        assert self.process
        return self.process.pid

    def start(self) -> None:
        """Checks the settings first, because Postgres.start() would retry an invalid one until its timeout."""
        options = [f"--{name}={value}" for name, value in self.settings.items()]
        check = subprocess.run([self.programs / "postgres", "-C", "port", "-D", "data", *options], capture_output=True, text=True, **self.as_owner)
        if check.returncode != 0:
            raise MeasurementError(f"PostgreSQL rejects its settings: {check.stderr.strip()}")
        super().start()

    def sql(self, statements: str, **variables: object) -> str:
        done = self.client("psql", "postgres", "-XqAt", "-vON_ERROR_STOP=1", *(f"-v{name}={value}" for name, value in variables.items()),
                           text=statements)
        if done.returncode != 0:
            raise MeasurementError(f"PostgreSQL: {done.stderr.strip()}")
        return done.stdout.strip()

    def client_environment(self, over_tcp: bool) -> dict[str, str]:
        return {"PGHOST": "127.0.0.1" if over_tcp else str(self.folder), "PGPORT": str(self.port), "PGUSER": "admin", "PGDATABASE": "postgres",
                "PGSSLMODE": "disable", "PGGSSENCMODE": "disable"}

    def follow(self, primary: "Server", name: str) -> None:
        """Neither server may have been started."""
        shutil.rmtree(self.folder / "data")
        output_of("cp", "-a", primary.folder / "data", self.folder)
        (self.folder / "data/standby.signal").touch()
        self.settings["primary_conninfo"] = f"host=127.0.0.1 port={primary.port} user=admin application_name={name} sslmode=disable"


class Servers:
    def __init__(self, primary: Server, standbys: list[Server]) -> None:
        self.primary, self.standbys, self.all = primary, standbys, [primary, *standbys]

    def wait_for_standbys(self) -> None:
        """Until all are in the quorum and have replayed what the primary has flushed."""
        position = self.primary.sql("SELECT pg_current_wal_flush_lsn()")
        query = f"SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum' AND replay_lsn >= '{position}'"
        eventually("the standbys have caught up", lambda: int(self.primary.sql(query)) == len(self.standbys), interval_s=0.1)

    def checkpoint(self) -> None:
        self.wait_for_standbys()  # a checkpoint recycles the segments that a slow standby still needs
        self.primary.sql("CHECKPOINT")
        self.wait_for_standbys()
        for standby in self.standbys:
            standby.sql("CHECKPOINT")

    def preallocate_wal(self) -> None:
        """A new server stalls its commits while it fills each new segment with zeros. One that has run for a while reuses segments."""
        self.primary.sql("SELECT pg_logical_emit_message(false, '', ''); SELECT pg_switch_wal();" * WAL_SEGMENTS)
        self.checkpoint()


@contextmanager
def start_postgres(with_quorum: bool = False, settings: dict[str, str] | None = None) -> Iterator[Servers]:
    """`settings` override the tuned ones."""
    with ExitStack() as stack:
        def new_server(role_settings: dict[str, str]) -> Server:
            return stack.enter_context(closing(Server(role_settings | (settings or {}))))

        servers = Servers(new_server(QUORUM), [new_server({}) for _ in STANDBYS]) if with_quorum else Servers(new_server({}), [])
        for standby, name in zip(servers.standbys, STANDBYS):
            standby.follow(servers.primary, name)
        for server in servers.all:
            server.start()
        servers.wait_for_standbys()
        servers.preallocate_wal()
        yield servers
