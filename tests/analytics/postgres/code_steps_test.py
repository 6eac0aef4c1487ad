"""Code steps of a TypeScript workflow write to PostgreSQL while the node and the handler are killed. Each row is written once."""
# mypy: allow-untyped-calls
import json
import os
import random
import subprocess
import unittest
from operator import itemgetter
from pathlib import Path

from bv_node import Node, eventually, hosting, temporary_folder
from postgres_server import Postgres
from remote_handlers import Handler, compile_project

PROJECT = Path(__file__).parent / "code_steps"
PARTS = ("debit", "fee", "credit")
RUNS_PER_ROUND, KILLS = 20, 12
PATIENCE_S = 180


class code_steps_test(unittest.TestCase):
    def setUp(self) -> None:
        server = Postgres()
        self.addCleanup(server.close)
        server.start()
        self.database = server.create_database("ledger")
        self.database.run("""CREATE SCHEMA bitvelocity;
                             CREATE TABLE entries (id serial, key uuid UNIQUE, run text, part text, reference uuid);
                             CREATE TABLE executions (run text, part text);
                             CREATE TABLE held (part text);""")
        folder = Path(self.enterContext(temporary_folder()))
        (folder / "node_modules").symlink_to(os.environ["BV_NPM_MODULES"])
        compile_project(PROJECT, folder)
        command = ["env", "PGHOST=127.0.0.1", f"PGPORT={server.port}", "PGUSER=admin", "PGDATABASE=ledger", "PGOPTIONS=-c search_path=bitvelocity",
                   "node", str(folder / "handler.js")]
        subprocess.run([*command, "--write-manifest", folder / "manifest.json"], check=True, timeout=60)
        self.handler = Handler(command)
        self.addCleanup(self.handler.kill)
        (folder / "node.toml").write_text((PROJECT / "node.toml").read_text().replace("http://127.0.0.1:7100", self.handler.address))
        self.node = Node(folder, hosting(), config=folder / "node.toml")
        self.addCleanup(self.node.close)
        self.node.start()
        self.runs: list[str] = []

    def start_runs(self) -> None:
        for _ in range(RUNS_PER_ROUND):
            self.runs.append(f"transfer-{len(self.runs)}")
            answer = self.node.request("POST", f"/api/bv/sagas/{self.runs[-1]}/start", {"definition": "transfer"}, "boss")
            self.assertTrue(answer.ok, answer.body)

    def kill_and_restart(self, victims: str) -> None:
        by_name: dict[str, Node | Handler] = {"handler": self.handler, "node": self.node}
        processes = [by_name[name] for name in victims.split(" and ")]
        for process in processes:
            process.kill()
        for process in processes:
            process.start()

    def count(self, rows: str) -> int:
        return int(self.database.run(f"SELECT count(*) FROM {rows}"))

    def check_rows(self) -> None:
        """Each run has one row for each part, with the IDs and the reference in its output."""
        expected = []
        for run in self.runs:
            state = self.node.wait_for_field(f"/api/sagas/{run}", "status", "completed", "compensated", "parked", timeout_s=PATIENCE_S, user="boss")
            self.assertEqual(state["status"], "completed", state)
            output = json.loads(state["output"])
            expected += [{"id": row, "run": run, "part": part, "reference": output["reference"]} for row, part in zip(output["ids"], PARTS)]
        self.assertEqual(self.database.rows("SELECT id, run, part, reference FROM entries ORDER BY id"), sorted(expected, key=itemgetter("id")))
        print(f"{len(self.runs)} runs, {self.count('entries')} rows, {self.count('executions')} executions")

    def test_kills_between_a_commit_and_its_recorded_result(self) -> None:
        self.database.run("INSERT INTO held VALUES ('debit'), ('fee'), ('credit')")
        self.start_runs()
        for part, victims in zip(PARTS, ("node", "handler", "handler and node")):
            eventually(f"each {part} is committed", lambda: self.count(f"entries WHERE part = '{part}'") == RUNS_PER_ROUND, PATIENCE_S)
            self.kill_and_restart(victims)
            self.database.run(f"DELETE FROM held WHERE part = '{part}'")
        self.check_rows()
        for part in PARTS[1:]:
            self.assertGreaterEqual(self.count(f"executions WHERE part = '{part}'"), 2 * RUNS_PER_ROUND)

    def test_kills_under_load(self) -> None:
        choices = random.Random(1)
        for _ in range(KILLS):
            # Otherwise one run could lose all of its attempts to the kills.
            eventually("the earlier rows are written", lambda: self.count("entries") >= len(PARTS) * len(self.runs), PATIENCE_S)
            self.start_runs()
            self.kill_and_restart(choices.choice(["node", "handler", "handler and node"]))
        self.check_rows()


if __name__ == "__main__":
    unittest.main()
