"""The cinema of docs/develop/lua.md, as the page has it: on a node, on three, in the REPL and in the simulator."""
# covers: tools/server/lua/defined/lua_source.cpp
import re
import shutil
import subprocess
import time
import unittest
from datetime import datetime
from pathlib import Path
from typing import Any

from bv_node import ROOT, Node, binary, eventually, temporary_folder
from cluster import Cluster

TIMEOUT_S = 300
BLOCK = re.compile(r"^```\w+ file=(\S+)\n(.*?)^```$", re.M | re.S)
PROGRAMME = {"film": "Metropolis", "seats": ["A1", "A2", "A3"], "price": {"minor": 1200, "currency": "USD"}, "account": "odeon"}


def ask(node: Node, command: str, body: dict[str, Any], user: str = "ada") -> Any:
    return node.request("POST", f"/api/actors/screening/s1/{command}", body, user=user)


def get(node: Node, path: str, user: str = "ada") -> Any:
    return node.request("GET", path, user=user).json


def free_seats(node: Node) -> list[int]:
    return [row["free"] for row in get(node, "/api/films/Metropolis/screenings").get("items", [])]


def seats(node: Node) -> list[str]:
    return [seat["status"] for seat in get(node, "/api/actors/screening/s1")["seats"]]


class lua_domain_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        for name, text in BLOCK.findall((ROOT / "docs/develop/lua.md").read_text()):
            with open(self.folder / name, "a") as file:
                file.write(text)
        self.cinema = self.folder / "cinema.lua"

    def edit(self, old: str, new: str) -> None:
        self.assertEqual(self.cinema.read_text().count(old), 1, old)
        self.cinema.write_text(self.cinema.read_text().replace(old, new))

    def bv(self, *arguments: str, text: str | None = None) -> subprocess.CompletedProcess[str]:
        return subprocess.run([binary(), *arguments], cwd=self.folder, input=text, capture_output=True, text=True, timeout=TIMEOUT_S)

    def node(self) -> Node:
        node = Node(self.folder, {"BV_NODE_SAMPLE_DATA": "false", "BV_PAYMENTS_APPROVE_PERCENT": 100, "BV_AUTH_OPERATORS": "boss"}, config=self.folder / "node.toml")
        self.addCleanup(node.close)
        node.start()
        self.assertTrue(ask(node, "schedule", PROGRAMME).ok)
        return node

    def restart(self, node: Node) -> None:
        self.assertEqual(node.stop(), 0)
        node.start()

    def refusal_of(self, node: Node) -> str:
        node.spawn()
        self.assertEqual(node.process.wait(TIMEOUT_S), 1, node.log)
        node.process = None
        return str(node.log)

    def ended(self, node: Node, booking: str, status: str) -> Any:
        path = f"/api/sagas/book_seats-s1.{booking}"
        eventually(f"{booking} is {status}", lambda: get(node, path).get("status") == status, 60)
        return get(node, path)

    def test_a_hold_expires_across_a_crash_and_the_read_model_follows(self) -> None:
        self.cinema.write_bytes(("\ufeff" + self.cinema.read_text().replace("\n", "\r\n")).encode())
        node = self.node()
        self.assertTrue(ask(node, "hold", {"bookingId": "long", "seats": ["A3"], "seconds": 900}).ok)
        taken = ask(node, "hold", {"bookingId": "other", "seats": ["A3"], "seconds": 1})
        self.assertEqual((taken.status, taken.json["code"], taken.json["detail"]), (409, "seat_taken", "seat A3 is not free"))
        self.assertEqual([ask(node, command, {}).status for command in ("expire", "sell")], [404, 404])
        self.assertEqual(free_seats(node), [2])
        self.assertEqual(get(node, "/api/views/free_seats/seats_left?screening=s1")["free"], 2)
        self.assertEqual(node.request("GET", "/api/views/free_seats/seats_left?screening=s2").status, 404)
        self.assertLessEqual({"/api/films/{film}/screenings", "/api/actors/screening/{id}/hold"}, set(get(node, "/openapi.json")["paths"]))
        remote = self.bv("repl", "--connect", "data/rpc.sock", "-", text='screenings{film = "Metropolis"}.items[1].free')
        self.assertEqual(remote.stdout, "2\n", remote.stderr)

        self.assertTrue(ask(node, "hold", {"bookingId": "short", "seats": ["A1"], "seconds": 4}).ok)
        node.kill()
        killed_at = time.time()
        node.start()
        eventually("the seat is free again", lambda: free_seats(node) == [2] and len(self.expired(node)) == 1, 60)
        self.assertGreater(datetime.fromisoformat(self.expired(node)[0]["occurredAt"]).timestamp(), killed_at)
        self.assertEqual(seats(node), ["free", "free", "held"])

    def expired(self, node: Node) -> Any:
        return get(node, "/api/events?type=cinema.screening.hold_expired.v1")["items"]

    def test_a_booking_is_paid_or_undone_and_a_parked_one_goes_on_with_a_corrected_file(self) -> None:
        self.edit('memo = "cinema"', "memo = input.mem")
        node = self.node()
        for who in ("ada", "bob", "odeon"):
            self.assertTrue(node.request("POST", "/api/wallets", {"currency": "USD"}, user=who).ok)
        self.assertTrue(node.request("POST", "/api/top-ups", {"amount": {"minor": 2000, "currency": "USD"}}, user="ada").ok)
        eventually("ada has money", lambda: get(node, "/api/accounts/ada")["balance"] == 2000, 60)

        self.assertTrue(ask(node, "book", {"bookingId": "b1", "seats": ["A1"]}, "bob").ok)
        self.assertEqual(self.ended(node, "b1", "compensated")["fault"]["code"], "insufficient_funds")
        self.assertEqual((seats(node), get(node, "/api/actors/screening/s1/events")["items"][-1]["eventType"]), (["free"] * 3, "cinema.screening.released.v1"))

        self.assertTrue(ask(node, "book", {"bookingId": "b2", "seats": ["A1"]}).ok)
        line = self.cinema.read_text().partition("input.mem")[0].count("\n") + 1
        self.assertIn(f"cinema.lua:{line}: Input has no field 'mem'", self.ended(node, "b2", "parked")["fault"]["message"])
        self.edit("memo = input.mem", 'memo = "cinema"')
        self.restart(node)
        self.assertTrue(node.request("POST", "/api/sagas/book_seats-s1.b2/redrive", {}, user="boss").ok)
        self.ended(node, "b2", "completed")
        eventually("the cinema has the money", lambda: get(node, "/api/accounts/odeon", "odeon")["balance"] == 1200, 60)
        self.assertEqual((get(node, "/api/accounts/ada")["balance"], seats(node), free_seats(node)), (800, ["sold", "free", "free"], [2]))

    def test_an_edited_read_model_is_rebuilt_and_what_would_be_misread_is_told_by_name(self) -> None:
        node = self.node()
        self.edit("row.free + change", "row.free + change * nothing")
        self.restart(node)
        eventually("it has stopped", lambda: get(node, "/api/films/Metropolis/screenings").get("code") == "view_stopped")
        self.assertTrue(ask(node, "hold", {"bookingId": "b", "seats": ["A1"], "seconds": 900}).ok)
        self.edit("change * nothing", "change * 10")
        self.restart(node)
        eventually("it is computed anew", lambda: free_seats(node) == [20])

        self.assertEqual(node.stop(), 0)
        self.edit('    film = "text", price', '    title = "text", price')
        self.assertRegex(self.refusal_of(node), r"cinema.lua:\d+: aggregate screening: `film` was removed; is `title` its new name\?")
        self.edit('    title = "text", price', '    film = "text", hall = "text", price')
        self.assertIn("`hall` is new: add since = 2", self.refusal_of(node))
        self.edit('hall = "text"', 'hall = {"text", since = 2}')
        self.edit('expires_at = "instant"}},', 'expires_at = "integer"}},')
        self.assertIn("`expires_at` has changed its type", self.refusal_of(node))
        self.edit('expires_at = "integer"}},', 'expires_at = "instant"}},')
        node.start()
        self.assertEqual((get(node, "/api/actors/screening/s1")["hall"], seats(node)), ("", ["held", "free", "free"]))

    def test_a_check_of_the_config_reads_the_files(self) -> None:
        self.assertEqual(self.bv("node", "--config", "node.toml", "--check").returncode, 0)
        self.edit("wake_up =", "wakeup =")
        checked = self.bv("node", "--config", "node.toml", "--check")
        self.assertEqual(checked.returncode, 2)
        self.assertRegex(checked.stderr, r"cinema.lua:\d+: aggregate screening: .*did you mean `wake_up`\?")

    def test_a_cluster_takes_a_new_field_node_by_node_and_a_fresh_node_gives_the_same_numbers(self) -> None:
        cluster = Cluster(self.folder, shards=4)
        self.addCleanup(cluster.close)
        nodes = list(cluster.nodes.values())
        for node in nodes:
            node.settings |= {"BV_LUA_FILES": self.cinema, "BV_NODE_SAMPLE_DATA": "false"}
            node.spawn()
        for node in nodes:
            node.wait_until_ready()
        eventually("it is scheduled", lambda: ask(nodes[0], "schedule", PROGRAMME).status in (200, 409), 60)
        self.edit('    film = "text", price', '    film = "text", about = {"text", since = 2}, price')
        self.edit("    sell = {", "    announce = {since = 2},\n    sell = {")
        for seat, node in zip(PROGRAMME["seats"], nodes):
            self.restart(node)
            eventually("a seat is held", lambda: ask(node, "hold", {"bookingId": seat, "seats": [seat], "seconds": 900}).status in (200, 409), 60)
        for node in nodes:
            eventually("each has all", lambda: free_seats(node) == [0], 60)
            self.assertEqual(seats(node), ["held"] * 3)
        fresh = Node(self.folder / "fresh", {"BV_LUA_FILES": self.cinema, "BV_NODE_SAMPLE_DATA": "false"})
        self.addCleanup(fresh.close)
        fresh.start()
        shown = [self.bv("contracts", "show", "--json", str(one.folder / "data")).stdout for one in (nodes[0], fresh)]
        numbered = [re.findall(r'\{[^{}]*"screening"[^{}]*\}', text) for text in shown]
        self.assertEqual((len(numbered[0]), numbered[0]), (1, numbered[1]), shown)
        self.assertIn('"seats","about"]', numbered[0][0])

    def test_the_same_file_is_a_script_of_the_embedded_node_and_stays_in_its_folder(self) -> None:
        tried = """
            screening("s1"):schedule{film = "Metropolis", seats = {"A1", "A2"}, price = usd(12), account = "odeon"}
            screening("s1"):book{booking_id = "b1", seats = {"A1"}}
            await(saga("book_seats-s1.b1"), function(run) return run.status == "compensated" end, 60)
            print(screenings{film = "Metropolis"}.items[1].free)"""
        kept = ("repl", "--embedded", "--data-dir", "tried")
        for done in (self.bv(*kept, "-", text=self.cinema.read_text() + tried), self.bv("repl", "--embedded", "--lua", "cinema.lua", "-", text=tried)):
            self.assertEqual((done.returncode, done.stdout), (0, "2\n"), done.stderr)
        again = self.bv(*kept, "-", text='screening("s1"):book{booking_id = "b2", seats = {"A9"}}\n'
                        'return await(saga("book_seats-s1.b2"), function(run) return run.status == "compensated" end, 60).fault.code')
        self.assertEqual(again.stdout, "seat_taken\n", again.stderr)

        # Neither a route that is taken nor a read model that fails keeps the folder from being opened.
        self.edit("/api/films/{film}/screenings", "/api/sagas/{film}")
        self.assertIn("route_taken", self.bv(*kept, "--http", "0", "cinema.lua").stderr)
        self.assertEqual(self.bv(*kept, "--http", "0", "-", text='seats_left{screening = "s1"}.free').stdout, "2\n")
        self.edit("row.free + change", "row.free + nil")
        self.assertEqual(self.bv(*kept, "cinema.lua").returncode, 0)
        self.assertIn("view_stopped", self.bv(*kept, "-", text='seats_left{screening = "s1"}').stderr)
        self.assertEqual(self.bv("repl", "--lua", "cinema.lua", "-", text="").returncode, 2)

    def test_the_simulator_runs_it_under_faults(self) -> None:
        done = self.bv("sim", "run", "crowd.toml", "--lua", "cinema.lua", "--jobs", "1", "--timeline")
        self.assertEqual(done.returncode, 0, done.stdout[-3000:] + done.stderr)
        self.assertIn("scheduled", done.stdout)
        inside = self.bv("repl", "--sim", "crowd.toml", "--lua", "cinema.lua", "-",
                         text='screening("own"):schedule{film = "M", seats = {"A1"}, price = usd(1), account = "odeon"}.version')
        self.assertEqual(inside.stdout, "1\n", inside.stderr)
        self.assertEqual(self.bv("sim", "run", "crowd.toml", "--lua", "none.lua").returncode, 2)

    def test_an_error_while_loading_is_printed_whole_and_escaped(self) -> None:
        self.cinema.write_text(r'error("A\27[31mB\0C")')
        for command in ("repl --embedded cinema.lua", "sim run crowd.toml --lua cinema.lua", "sim explore --lua cinema.lua",
                        "node --check --config node.toml"):
            with self.subTest(command):
                done = self.bv(*command.split())
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(r"A\u001b[31mB\u0000C", done.stderr)

    def test_an_export_says_where_it_belongs_and_overwrites_nothing(self) -> None:
        export = ("export", "screening", "--lua", "cinema.lua")
        self.assertEqual(self.bv(*export).returncode, 2)
        (self.folder / "meson.build").write_text("project('odeon', 'cpp')\n")
        done = self.bv(*export)
        self.assertEqual((done.returncode, done.stdout.split()), (0, ["contracts/screening.capnp", "rules/screening.cpp"]), done.stderr)
        self.assertIn("Expire $Bv.internal $Bv.timer;", (self.folder / "contracts/screening.capnp").read_text())
        self.assertRegex((self.folder / "rules/screening.cpp").read_text(), r"(?s)namespace odeon::screening .*\nstd::optional<.*> wake_up\(")
        shutil.rmtree(self.folder / "contracts")
        self.assertIn("file_exists", self.bv(*export).stderr)
        self.assertFalse((self.folder / "contracts").exists())


if __name__ == "__main__":
    unittest.main()
