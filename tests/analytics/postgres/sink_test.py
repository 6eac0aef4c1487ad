"""The PostgreSQL connector on real nodes, with a real server."""
# covers: protocols/postgres/connection.cpp, protocols/postgres/protocol.cpp, protocols/postgres/sink.cpp
# covers: protocols/postgres/table_writer.cpp, protocols/connector/poller.cpp
import contextlib
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

from backup_test import said
from bv_node import ROOT, Node, binary, eventually, suspend, temporary_folder
from cluster import admin
from ports import free_ports
from postgres_server import PASSWORD, USER, Postgres, children_of
from regions import Regions
from shop_totals import logged_event_ids

CONNECTOR = "/api/bv/connectors/postgres.shop"
PATIENCE_S = 60
LONG_NAME = "a_" * 35 + "field"
DIARY = """
local fields = {text = "text", by = "text", xmin = "integer", %(long)s = "integer", tags = {list = "text"}, %(new)s}
aggregate("diary", {
  state = {text = "text"},
  commands = {write = {text = "text"}, close = {}},
  events = {wrote = fields, closed = {deletes = true}},
  decide = function(state, command)
    if command[1] == "close" then return {"closed"} end
    return {"wrote", text = command.text, by = "ada", xmin = 1, %(long)s = 2, tags = {command.text}, %(value)s}
  end,
  evolve = function(state, event) if event[1] == "wrote" then state.text = event.text end end,
})
"""


class sink_test(unittest.TestCase):
    server: Postgres
    keys: Path

    @classmethod
    def setUpClass(cls) -> None:
        keys = cls.keys = Path(cls.enterClassContext(temporary_folder()))
        for authority in ("ca", "other"):
            admin("ca", "init", "--folder", keys / authority)
        admin("ca", "issue", "--ca", keys / "ca", "--node", "db", "--host", "127.0.0.1", "--out", keys)
        admin("ca", "issue", "--ca", keys / "ca", "--node", "certified", "--role", "client", "--out", keys)
        files = {"ssl_ca_file": keys / "ca/ca.crt", "ssl_cert_file": keys / "db.crt", "ssl_key_file": keys / "db.key"}
        cls.server = cls.enterClassContext(contextlib.closing(Postgres(files)))
        cls.server.settings["max_prepared_transactions"] = "1"
        cls.server.start()

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.database = self.server.create_database(self.id().rpartition(".")[2][:60])

    def make_node(self, name: str = "node", login: str | None = None) -> Node:
        self.define_diary()
        node = Node(self.folder / name, {"BV_LUA_FILES": self.folder / "diary.lua", "BV_NODE_SAMPLE_DATA": "false"},
                    config=self.database.config(self.folder, "events = ['diary.wrote']", login))
        self.addCleanup(node.close)
        return node

    def define_diary(self, new: str = "", value: str = "") -> None:
        (self.folder / "diary.lua").write_text(DIARY % {"long": LONG_NAME, "new": new, "value": value})

    def send(self, node: Node, path: str, **body: Any) -> None:
        answer = node.request("POST", f"/api/actors/diary/{path}", body, "ada")
        self.assertTrue(answer.ok, answer.body)

    def write(self, node: Node, count: int, text: str = "text") -> None:
        for number in range(count):
            self.send(node, f"d{number}/write", text=text)

    def wait_for(self, look: Callable[[], Any], expected: Any) -> None:
        with contextlib.suppress(AssertionError):
            eventually("the database has caught up", lambda: look() == expected, PATIENCE_S)
        self.assertEqual(look(), expected)

    def wait_for_log(self, node: Node, entity_type: str = "diary") -> None:
        self.wait_for(self.database.event_ids, logged_event_ids(node, entity_type))

    def wait_for_problem(self, node: Node, code: str) -> str:
        self.wait_for(lambda: node.request("GET", CONNECTOR).json.get("problem", {}).get("code"), code)
        return str(node.request("GET", CONNECTOR).json["problem"]["message"])

    def replay(self, node: Node) -> None:
        self.assertTrue(node.request("POST", f"{CONNECTOR}/replay", {"fromBeginning": True}).ok)
        eventually("the replay has ended", lambda: "replay" not in node.request("GET", CONNECTOR).json, PATIENCE_S)

    def diaries(self) -> list[str]:
        return [row["_entity_id"] for row in self.database.rows("SELECT _entity_id FROM diary__wrote ORDER BY 1")]

    def test_any_text_arrives_and_a_new_field_becomes_a_column(self) -> None:
        node, text = self.make_node().start(), "a\0b\t\r\n\\.\n\\N'\"\\u0000 \U0001f600"
        self.send(node, "o'brien/write", text=text)
        stored = text.replace("\0", "\ufffd")
        self.wait_for(lambda: self.database.rows('SELECT _entity_id, text, tags, "by", xmin_ FROM diary__wrote'),
                      [{"_entity_id": "o'brien", "text": stored, "tags": [stored], "by": "ada", "xmin_": 1}])
        (row,) = self.database.rows("SELECT * FROM diary__wrote")
        self.assertEqual([(len(name), value) for name, value in row.items() if name.startswith("a_a_")], [(63, 2)])

        node.stop()
        self.define_diary('mood = {"integer", since = 2}', "mood = 7")
        self.write(node.start(), 1)

        def moods() -> list[Any]:
            return [row["mood"] for row in self.database.rows("SELECT mood FROM diary__wrote ORDER BY _time")]
        self.wait_for(moods, [None, 7])
        self.replay(node)
        self.assertEqual(moods(), [0, 7])

    def test_a_restored_or_emptied_database_is_filled_again(self) -> None:
        node = self.make_node().start()
        self.write(node, 20)
        self.wait_for_log(node)
        backup = self.database.dump()
        self.write(node, 20)
        self.wait_for_log(node)
        for contents in (backup, ""):
            self.database.run(f"BEGIN; DROP SCHEMA bitvelocity CASCADE;\n{contents}\nCOMMIT;")
            self.wait_for_log(node)

    def test_a_dropped_table_or_column_is_filled_again_and_keeps_the_grants_of_the_manual(self) -> None:
        node = self.make_node().start()
        self.write(node, 5)
        self.wait_for_log(node)
        (grants,) = re.findall(r"```sql\n(CREATE USER bi .*?)```", (ROOT / "docs/api/postgres.md").read_text(), re.S)
        self.database.run(grants.replace("FOR ROLE bitvelocity", f"FOR ROLE {USER}"))
        drops = ("DROP TABLE diary__wrote", "ALTER TABLE diary__wrote DROP text", "DROP SCHEMA bitvelocity CASCADE")
        for count, drop in enumerate(drops, 6):
            self.database.run(drop)
            self.write(node, 1)
            self.wait_for(lambda: self.database.rows("SELECT text, count(*) FROM diary__wrote GROUP BY 1"), [{"text": "text", "count": count}])
            self.assertEqual(self.database.run("SET ROLE bi; SELECT count(*) FROM diary__wrote"), f"{count}\n")

    def test_a_dropped_key_or_position_names_a_remedy_that_works(self) -> None:
        node = self.make_node().start()
        self.write(node, 5)
        self.wait_for_log(node)
        for drop, message, remedy in (("ALTER TABLE diary__wrote DROP _offset", "lacks _shard or _offset", "DROP TABLE diary__wrote"),
                                      ("DROP TABLE _position", "is missing or invalid", "DROP SCHEMA bitvelocity CASCADE")):
            self.database.run(drop)
            self.write(node, 1)
            self.wait_for(lambda: message in node.request("GET", CONNECTOR).json.get("problem", {}).get("message", ""), True)
            self.database.run(remedy)
            self.wait_for_log(node)

    def test_a_new_column_waits_for_a_long_reader_without_blocking_others(self) -> None:
        node = self.make_node().start()
        self.write(node, 1)
        self.wait_for_log(node)
        node.stop()
        self.define_diary('mood = {"integer", since = 2}', "mood = 7")
        # A prepared transaction keeps its locks without a session.
        self.database.run("BEGIN; SELECT FROM diary__wrote; PREPARE TRANSACTION 'reader'")
        self.write(node.start(), 1)

        def has_timed_out() -> bool:
            self.database.run("SET lock_timeout = '3s'; SELECT FROM diary__wrote")
            return "55P03" in node.log
        self.wait_for(has_timed_out, True)
        self.database.run("COMMIT PREPARED 'reader'")
        self.wait_for_log(node)

    def test_a_deleted_entity_loses_its_rows_until_a_restore_undoes_that(self) -> None:
        node = self.make_node().start()
        self.write(node, 2)
        said("--data-dir", node.folder / "data", "backup", "--to", self.folder / "backup")
        self.write(node, 3)
        self.send(node, "d0/close")
        self.wait_for(self.diaries, ["d1", "d1", "d2"])
        self.replay(node)
        self.assertEqual(self.diaries(), ["d1", "d1", "d2"])

        node.stop()
        shutil.rmtree(node.folder / "data")
        said("restore", "--from", self.folder / "backup", "--data-dir", node.folder / "data")
        self.write(node.start(), 1)
        self.wait_for_log(node)
        self.assertEqual(self.diaries(), ["d0", "d0", "d1"])
        node.expect_logged("events_undone")

    def test_a_promotion_removes_the_rows_of_lost_events(self) -> None:
        self.define_diary()
        regions = Regions(self.folder, BV_LUA_FILES=self.folder / "diary.lua")
        self.addCleanup(regions.close)
        east, west = regions.east, regions.west
        east.first.config = west.first.config = self.database.config(self.folder, "events = ['diary']")
        regions.start()
        self.write(west.first, 10)  # a follower responds once it has the event
        west.close()
        self.write(east.first, 10, "lost")
        self.wait_for_log(east.first)
        east.kill()
        west.spawn()
        west.wait_for_role("follower")
        west.operate("promote")
        west.wait_for_role("primary")
        self.write(west.first, 15)
        self.wait_for_log(west.first)
        self.assertEqual(self.database.rows("SELECT text, count(*) FROM diary__wrote GROUP BY 1"), [{"text": "text", "count": 25}])

    def test_another_deployment_does_not_write_to_the_schema(self) -> None:
        node, other = self.make_node().start(), self.make_node("other")
        self.write(node, 40)
        self.wait_for_log(node)
        rows = self.database.rows("SELECT * FROM diary__wrote ORDER BY _event_id")
        node.stop()
        self.wait_for_problem(other.start(), "position_ahead")
        for _ in range(3):
            self.write(other, 40)
        self.wait_for_problem(other, "position_foreign")
        self.assertEqual(self.database.rows("SELECT * FROM diary__wrote ORDER BY _event_id"), rows)

    def test_a_rejected_row_stops_delivery_and_is_not_quoted(self) -> None:
        node = self.make_node().start()
        self.write(node, 1, "1")
        self.wait_for_log(node)
        self.database.run("ALTER TABLE diary__wrote ALTER text TYPE integer USING text::integer")
        self.write(node, 3, "confidential")
        self.assertIn("22P02", self.wait_for_problem(node, "postgres_rejected"))
        self.assertNotIn("confidential", node.log)
        self.database.run("ALTER TABLE diary__wrote ALTER text TYPE text")
        self.wait_for_log(node)

    def test_a_server_that_hangs_does_not_delay_a_stop(self) -> None:
        node = self.make_node().start()
        self.write(node, 1)
        self.wait_for_log(node)
        assert self.server.process
        (session,) = self.database.rows(f"SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND usename = '{USER}'")
        self.assertIn(session["pid"], children_of(self.server.process.pid))
        suspend(session["pid"])
        try:
            self.write(node, 5)
            node.process.terminate()
            self.assertEqual(node.process.wait(20), 0)
        finally:
            os.kill(session["pid"], signal.SIGCONT)
        self.wait_for_log(node.start())

    def test_logins_and_tls(self) -> None:
        (self.folder / "secret").write_text("wrong-password")
        login = f"username = '{USER}'\npassword = 'file:{self.folder}/secret'\ntls = true\n"
        node = self.make_node(login=login + f"authority = '{self.keys}/other/ca.crt'").start()
        self.write(node, 1)
        self.assertIn("certificate", self.wait_for_problem(node, "postgres_unreachable"))

        node.stop()
        node = self.make_node(login=login + f"authority = '{self.keys}/ca/ca.crt'").start()
        eventually("the login fails", lambda: "password authentication failed" in node.log, PATIENCE_S)
        self.assertNotIn("wrong-password", node.log)
        (self.folder / "secret").write_text(PASSWORD)
        self.wait_for_log(node)

        node.stop()
        node = self.make_node(login=f"username = 'certified'\ntls = true\nauthority = '{self.keys}/ca/ca.crt'\n"
                                    f"certificate = '{self.keys}/certified.crt'\nkey = '{self.keys}/certified.key'").start()
        self.write(node, 1)
        self.wait_for_log(node)

    def test_a_certificate_without_the_host_name_needs_verify_host_false(self) -> None:
        login = f"username = '{USER}'\npassword = 'file:{self.folder}/password'\ntls = true\n"

        def start_with(keys: str) -> Node:
            node = self.make_node(login=login + keys)
            node.config.write_text(node.config.read_text().replace("server = '127.0.0.1", "server = 'localhost"))
            return node.start()
        for keys, cause in ((f"authority = '{self.keys}/ca/ca.crt'", "does not match host name"),
                            (f"authority = '{self.keys}/other/ca.crt'\nverify_host = false", "certificate verify failed")):
            node = start_with(keys)
            eventually("the certificate is rejected", lambda: cause in node.log, PATIENCE_S)
            node.stop()
        node = start_with(f"authority = '{self.keys}/ca/ca.crt'\nverify_host = false")
        self.write(node, 1)
        self.wait_for_log(node)

    def test_the_connector_writes_to_the_first_server_that_accepts_writes(self) -> None:
        second = self.enterContext(contextlib.closing(Postgres()))
        second.start()
        standby = second.create_database(self.database.name)
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        standbys = [f"127.0.0.1:{free_ports(1)[0]}", f"127.0.0.1:{silent.getsockname()[1]}", second.address]
        node = self.make_node(login=f"username = '{USER}'\npassword = 'file:{self.folder}/password'\nstandbys = {standbys}\ntimeout_ms = 5000")
        self.write(node.start(), 3)
        self.wait_for_log(node)
        self.assertEqual(standby.event_ids(), [])
        self.database.run(f"ALTER DATABASE {self.database.name} SET default_transaction_read_only = on;"
                          f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND usename = '{USER}'")
        self.write(node, 3)
        self.wait_for(standby.event_ids, logged_event_ids(node, "diary"))

    def test_truncate_is_rejected_also_in_the_tables_of_an_earlier_version(self) -> None:
        node = self.make_node().start()
        for count in (200, 1):
            self.write(node, count)
            self.wait_for_log(node)
            for table in ("diary__wrote", "_position"):
                self.assertIn("Drop an event table or the schema instead", self.database.attempt(f"TRUNCATE {table}").stderr)
            node.stop()
            self.database.run("DROP FUNCTION _reject_truncate CASCADE")
            node.start()
        self.assertEqual(len(self.diaries()), 201)

    def test_the_benchmark_runs(self) -> None:
        done = subprocess.run([binary(), "bench", "sink", "--json", "--seconds", "0.2", "--folder", self.folder],
                              env=self.server.benchmark_environment(), capture_output=True, text=True, timeout=240)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertGreater(json.loads(done.stdout)["ratio"], 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
