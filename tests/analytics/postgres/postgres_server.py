"""Debian's PostgreSQL as a child process, with its files in a folder of its own and one port on 127.0.0.1.

If it is not installed, `tools/test --group analytics` unpacks it into build-postgres. With a command as its arguments,
this script runs that command beside a server whose address is in BV_BENCH_POSTGRES_SERVER.
"""
import contextlib
import json
import os
import pwd
import shutil
import signal
import subprocess
import sys
import unittest
from pathlib import Path
from typing import Any

from bv_node import ROOT, eventually, suspend, temporary_folder
from ports import free_ports

PROGRAMS = next((folder for root in (Path("/"), ROOT / "build-postgres") if ((folder := root / "usr/lib/postgresql/15/bin") / "initdb").exists()),
                None)
USER, PASSWORD = "sink", "test-password"
TIMEOUT_S = 120
ACCESS = """host all admin 127.0.0.1/32 trust
hostssl all certified 127.0.0.1/32 trust clientcert=verify-ca
host all sink 127.0.0.1/32 scram-sha-256
"""


def children_of(pid: int) -> list[int]:
    found = []
    for status in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            if int(status.read_text().rpartition(")")[2].split()[1]) == pid:
                found.append(int(status.parent.name))
    return found


class Postgres:
    def __init__(self, tls_files: dict[str, Path] | None = None) -> None:
        """`tls_files` are the values of the settings ssl_ca_file, ssl_cert_file and ssl_key_file."""
        if not PROGRAMS:
            raise unittest.SkipTest("PostgreSQL 15 is missing: tools/test --group analytics unpacks it")
        self.programs, self.temporary = PROGRAMS, temporary_folder()
        self.folder, self.port = Path(self.temporary.name), free_ports(1)[0]
        self.process: subprocess.Popen[bytes] | None = None
        owner = pwd.getpwnam("nobody") if os.geteuid() == 0 else None  # the server refuses to run as root
        self.as_owner: dict[str, Any] = {"cwd": self.folder, "env": {"PATH": "/usr/bin:/bin"}, "stdin": subprocess.DEVNULL}
        self.settings = {"listen_addresses": "127.0.0.1", "port": str(self.port), "unix_socket_directories": "",
                         "dynamic_shared_memory_type": "mmap", "hba_file": str(self.folder / "access.conf")}
        (self.folder / "access.conf").write_text(ACCESS)
        for setting, file in (tls_files or {}).items():
            self.settings |= {"ssl": "on", setting: str(shutil.copy(file, self.folder))}
        if owner:
            self.as_owner |= {"user": owner.pw_uid, "group": owner.pw_gid, "extra_groups": []}
            for path in (self.folder, *self.folder.iterdir()):
                os.chown(path, owner.pw_uid, owner.pw_gid)
        subprocess.run([self.programs / "initdb", "-D", "data", "-U", "admin", "-A", "trust", "-E", "UTF8", "--locale", "C", "--no-sync"],
                       check=True, capture_output=True, timeout=TIMEOUT_S, **self.as_owner)

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.port}"

    def start(self) -> None:
        """After a kill, the server exits at once while its former children still use its shared memory."""
        def is_ready() -> bool:
            if not self.process or self.process.poll() is not None:
                with (self.folder / "server.log").open("ab") as log:
                    options = [f"--{name}={value}" for name, value in self.settings.items()]
                    self.process = subprocess.Popen([self.programs / "postgres", "-D", "data", *options], stdout=log, stderr=log, **self.as_owner)
            return self.client("pg_isready", "postgres").returncode == 0
        try:
            eventually("PostgreSQL is ready", is_ready, TIMEOUT_S)
        except AssertionError as fault:
            raise AssertionError(f"{fault}\n{(self.folder / 'server.log').read_text()[-3000:]}") from None

    def kill(self) -> None:
        assert self.process and self.process.poll() is None
        suspend(self.process.pid)
        for pid in children_of(self.process.pid):
            os.kill(pid, signal.SIGKILL)
        self.process.kill()
        self.process.wait()

    def close(self) -> None:
        if self.process and self.process.poll() is None:
            self.process.send_signal(signal.SIGQUIT)
            self.process.wait(TIMEOUT_S)
        self.temporary.cleanup()

    def client(self, program: str, database: str, *arguments: str, text: str = "") -> subprocess.CompletedProcess[str]:
        environment = {"PGHOST": "127.0.0.1", "PGPORT": str(self.port), "PGUSER": "admin", "PGDATABASE": database, "PGSSLMODE": "disable",
                       "PGCLIENTENCODING": "UTF8", "PGTZ": "UTC"}
        return subprocess.run([self.programs / program, *arguments], input=text, env=environment, capture_output=True, encoding="utf-8",
                              timeout=TIMEOUT_S)

    def create_database(self, name: str) -> "Database":
        """The connector's user may only create schemas in it."""
        Database(self, "postgres").run(f"""DO $$ BEGIN CREATE USER {USER} PASSWORD '{PASSWORD}'; CREATE USER certified IN ROLE {USER};
                                           EXCEPTION WHEN duplicate_object THEN END $$;
                                           CREATE DATABASE {name}; GRANT CREATE ON DATABASE {name} TO {USER};""")
        return Database(self, name)

    def benchmark_environment(self) -> dict[str, str]:
        login = {"SERVER": self.address, "DATABASE": self.create_database("bench").name, "USERNAME": USER, "PASSWORD": PASSWORD}
        return os.environ | {f"BV_BENCH_POSTGRES_{name}": value for name, value in login.items()}


class Database:
    def __init__(self, server: Postgres, name: str) -> None:
        self.server, self.name = server, name

    def attempt(self, statements: str) -> subprocess.CompletedProcess[str]:
        return self.server.client("psql", self.name, "-XqAt", "-v", "ON_ERROR_STOP=1", text=f"SET search_path = bitvelocity;\n{statements}")

    def run(self, statements: str) -> str:
        done = self.attempt(statements)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def rows(self, query: str) -> list[dict[str, Any]]:
        """Empty while the connector has not created a table or column."""
        done = self.attempt(f"SELECT json_agg(q) FROM ({query}) q")
        assert done.returncode == 0 or "does not exist" in done.stderr, done.stderr
        rows: list[dict[str, Any]] = json.loads(done.stdout.strip() or "[]")
        return rows

    def event_ids(self, entity_type: str = "") -> list[str]:
        """Of all rows, sorted, including any repetitions."""
        tables = self.rows(f"SELECT table_name FROM information_schema.columns WHERE column_name = '_event_id' AND table_name ^@ '{entity_type}'")
        union = " UNION ALL ".join(f'SELECT _event_id FROM "{table["table_name"]}"' for table in tables)
        return sorted(row["_event_id"] for row in self.rows(union)) if tables else []

    def dump(self) -> str:
        done = self.server.client("pg_dump", self.name)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def config(self, folder: Path, connector: str, login: str | None = None) -> Path:
        """Writes a config file with the connector `postgres.shop`, which has the keys in `connector`."""
        (folder / "password").write_text(PASSWORD)
        login = login or f"username = '{USER}'\npassword = 'file:{folder}/password'"
        (folder / "postgres.toml").write_text(f"[postgres]\nserver = '{self.server.address}'\ndatabase = '{self.name}'\n{login}\n"
                                              f"[postgres.out.shop]\n{connector}\n")
        return folder / "postgres.toml"


def run_beside_server(command: list[str]) -> int:
    with contextlib.closing(Postgres()) as server:
        server.start()
        return subprocess.run(command, env=server.benchmark_environment()).returncode


if __name__ == "__main__":
    sys.exit(run_beside_server(sys.argv[1:]))
