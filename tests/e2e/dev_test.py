"""`bv new --lua`, `bv new --typescript` and `bv dev`, used as the generated READMEs describe."""
# mypy: allow-untyped-calls
import os
import re
import signal
import socket
import subprocess
import threading
import unittest
from pathlib import Path
from typing import Any

from bv_node import ROOT, Answer, Connection, Unreachable, binary, eventually, temporary_folder
from ports import free_ports

TIMEOUT_S = 180
OUTCOME = re.compile(r"^bv dev: (started|reloaded|not reloaded|not running|restarted)", re.M)
BOOKING = "/api/bookings/b1"


def children_of(pid: int) -> list[int]:
    return [int(child) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]


def is_alive(pid: int) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except OSError:
        return False


class project_test(unittest.TestCase):
    language = ""

    def setUp(self) -> None:
        self.directory = Path(self.enterContext(temporary_folder()))
        self.project = self.directory / "my-tables"
        (self.directory / "bin").mkdir()
        (self.directory / "bin/bv").symlink_to(binary().resolve())
        self.environment = {**os.environ, "PATH": f"{self.directory}/bin:{os.environ['PATH']}", "TMPDIR": str(self.directory)}
        del self.environment["BV_RPC_LISTEN"]
        self.shell(f"bv new my-tables {self.language}", self.directory)
        self.port = free_ports(1)[0]
        self.edit("node.toml", ":8080", f":{self.port}")
        self.log_file = self.directory / "dev.log"
        self.seen = 0

    def shell(self, command: str, directory: Path | None = None, code: int = 0) -> str:
        done = subprocess.run(["bash", "-ec", command], cwd=directory or self.project, env=self.environment, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=TIMEOUT_S)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def edit(self, name: str, before: str, after: str) -> int:
        """Saves by renaming, as many editors do. Returns the line of the change."""
        path = self.project / name
        text = path.read_text()
        self.assertIn(before, text)
        draft = path.with_name(path.name + "~")
        draft.write_text(text.replace(before, after, 1))
        draft.rename(path)
        return text[:text.index(before)].count("\n") + 1

    def start(self, outcome: str = "started") -> str:
        with self.log_file.open("ab") as log:
            self.dev = subprocess.Popen(["bv", "dev"], cwd=self.project, env=self.environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.addCleanup(self.dev.wait)
        self.addCleanup(self.dev.kill)
        return self.expect(outcome)

    def expect(self, outcome: str) -> str:
        """Waits for the next outcome, and returns the output since the previous one."""
        found = eventually(outcome, lambda: OUTCOME.search(self.log_file.read_text(), self.seen), TIMEOUT_S)
        output, self.seen = found.string[self.seen:], found.end()
        self.assertEqual(found[1], outcome, output)
        return str(output)

    def request(self, method: str, path: str, body: Any = None, user: str = "ada", key: str | None = None) -> Answer:
        with Connection(self.port, TIMEOUT_S) as connection:
            answer: Answer = connection.request(method, path, body, user, key)
            return answer

    def follow_readme(self) -> None:
        commands = re.findall(r"^curl .*$", (self.project / "README.md").read_text(), re.M)
        self.assertEqual(len(commands), 4)
        for command in commands:
            if "/signals/" in command:
                eventually("the run", lambda: self.request("GET", "/api/bv/runs/confirmation-b1").ok)
            self.shell(command.replace(":8080", f":{self.port}") + " -sS --fail-with-body")
        row = {"id": "b1", "customer": "ada", "guests": 2, "status": "confirmed"}
        eventually("the confirmed booking", lambda: self.request("GET", "/api/bookings").json["items"] == [row])
        self.assertEqual(self.request("GET", BOOKING).json["note"], "by the window")
        self.assertEqual(self.request("GET", "/api/bookings", user="bob").json["items"], [])

    def rejection(self) -> str:
        return str(self.request("PUT", BOOKING, {"guests": 2}).json["detail"])

    def end(self, number: int) -> int:
        """Sends the signal, and waits until `bv dev` and its children have ended."""
        children = children_of(self.dev.pid)
        self.assertTrue(children)
        self.dev.send_signal(number)
        code = self.dev.wait(TIMEOUT_S)
        eventually("no child is left", lambda: not any(map(is_alive, children)))
        return code


class lua_test(project_test):
    language = "--lua"

    def test_the_project_passes_its_tests_and_its_scenario(self) -> None:
        self.assertIn("6 passed, 0 failed", self.shell("bv test"))
        self.assertIn("0 unexpected", self.shell("bv sim run sim/bookings.toml --lua src/main.lua"))

    def test_a_reload_keeps_the_data_and_an_error_keeps_the_old_code(self) -> None:
        self.start()
        self.follow_readme()
        self.edit("src/booking.lua", "is already used", "is taken")
        self.expect("reloaded")
        self.assertEqual(self.rejection(), "this booking ID is taken")

        line = self.edit("src/booking.lua", "local action = ", "local action = = ")
        self.assertIn(f"src/booking.lua:{line}:", self.expect("not reloaded"))
        self.assertEqual(self.rejection(), "this booking ID is taken")
        self.edit("src/booking.lua", "= = ", "= ")
        self.expect("reloaded")

        line = self.edit("node.toml", "[http]", "[htp]")
        self.assertIn(f"node.toml:{line}:", self.expect("not reloaded"))
        self.edit("node.toml", "[htp]", "[http]")
        self.expect("reloaded")
        self.assertEqual(self.end(signal.SIGINT), 0)
        self.assertEqual([path.name for path in self.directory.glob("bv-dev-*")], [])
        self.start()
        self.assertEqual(self.request("GET", BOOKING).json["status"], "confirmed")

    def test_a_change_that_fails_at_startup_leaves_the_old_code_serving(self) -> None:
        self.start()
        self.assertEqual(self.request("PUT", BOOKING, {"guests": 2}).status, 201)
        self.edit("src/booking.lua", '    guests = "integer",\n', '    guests = "text",\n')
        self.assertIn("does not fit the stored data", self.expect("not reloaded"))
        self.assertEqual(self.request("PATCH", BOOKING, {"guests": 3}).status, 200)
        self.assertIn("3", self.shell("echo 'return booking(\"b1\").state.guests' | bv repl -"))
        self.edit("src/booking.lua", '    guests = "text",\n', '    guests = "integer",\n')
        self.expect("reloaded")
        self.assertEqual(self.request("GET", BOOKING).json["guests"], 3)

    def test_a_port_that_is_taken_leaves_the_old_one_serving(self) -> None:
        self.start()
        with socket.create_server(("127.0.0.1", 0)) as other:
            self.edit("node.toml", f":{self.port}", f":{other.getsockname()[1]}")
            self.assertIn("Address already in use", self.expect("not reloaded"))
        self.assertEqual(self.request("GET", "/readyz").status, 200)

    def test_clients_are_not_refused_during_reloads(self) -> None:
        self.start()
        self.request("PUT", BOOKING, {"guests": 2})
        done, outcomes = threading.Event(), set[Any]()

        def send() -> None:
            while not done.wait(0.005):
                try:
                    outcomes.add(self.request("PATCH", BOOKING, {"guests": 3}).status)
                except Unreachable as problem:
                    outcomes.add(type(problem.__cause__))
        client = threading.Thread(target=send)
        client.start()
        try:
            for count in range(12, 15):
                self.edit("src/booking.lua", f"guests_max = {count}", f"guests_max = {count + 1}")
                self.expect("reloaded")
        finally:
            done.set()
            client.join()
        # A node that stops closes the connections on which it has not yet read a request.
        self.assertEqual({outcome for outcome in outcomes if outcome == 200 or not is_closed(outcome)}, {200})

    def test_the_repl_attaches_and_sees_the_new_code(self) -> None:
        self.start()
        (self.directory / "session.lua").write_text("""
            local b1 = booking("b1")
            b1:request{guests = 2}
            print("waiting")
            while not counter do sleep(0.02) end
            counter("c1"):add{}
            b1:edit{phone = "555"}
            print(b1.version, counter("c1").state.count)""")
        with subprocess.Popen(["bv", "repl", self.directory / "session.lua"], cwd=self.project, env=self.environment,
                              stdout=subprocess.PIPE, text=True) as repl:
            watchdog = threading.Timer(TIMEOUT_S, repl.kill)
            watchdog.start()
            self.addCleanup(watchdog.cancel)
            assert repl.stdout
            self.assertEqual(repl.stdout.readline(), "waiting\n")
            self.edit("src/booking.lua", "edit = {  --", 'edit = {phone = {"text", since = 2},  --')
            self.expect("reloaded")
            self.edit("src/main.lua", 'require("booking")', """require("booking")
                aggregate("counter", {state = {count = "integer"}, commands = {add = {}}, events = {added = {}},
                  decide = function() return {"added"} end, evolve = function(state) state.count = state.count + 1 end})""")
            self.expect("reloaded")
            self.assertEqual(repl.stdout.read(), "2\t1\n")

    def test_it_warns_of_a_waiting_run_that_the_change_breaks(self) -> None:
        self.start()
        self.assertIn("bookings", self.shell("bv admin read-models"))
        self.request("PUT", BOOKING, {"guests": 2})
        eventually("the run waits", lambda: "wait for confirm" in self.shell("echo 'show_saga(\"confirmation-b1\")' | bv repl - || true"))
        self.edit("src/confirmation.lua", "    local confirmed", '    run:call(state_of("booking", input.booking))\n    local confirmed')
        self.expect("reloaded")
        eventually("the warning", lambda: re.search(r"bv dev: warning: (.*\n)+.*confirmation-b1", self.log_file.read_text()))

    def test_it_starts_once_an_error_is_corrected_and_restarts_a_killed_node(self) -> None:
        self.edit("src/main.lua", '"confirmation"', '"reminder"')
        self.assertIn("src/main.lua:3", self.start("not running"))
        self.assertIn("another `bv dev`", self.shell("bv dev", code=1))
        (self.project / "src/confirmation.lua").rename(self.project / "src/reminder.lua")
        self.expect("started")
        node, = (pid for pid in children_of(self.dev.pid) if b"\0node\0" in Path(f"/proc/{pid}/cmdline").read_bytes())
        os.kill(node, signal.SIGKILL)
        self.expect("restarted")
        self.assertEqual(self.request("PUT", BOOKING, {"guests": 2}).status, 201)
        self.end(signal.SIGKILL)

    def test_other_directories_get_advice(self) -> None:
        self.assertIn("bv new NAME --lua", self.shell("bv dev", self.directory, code=2))
        self.assertIn("this is a C++ project", self.shell("bv new cards && cd cards && bv dev", self.directory, code=2))
        self.assertIn("excludes", self.shell("bv new both --lua --typescript", self.directory, code=2))

    def test_a_client_outside_the_project_names_the_address_that_it_tried(self) -> None:
        with socket.socket() as unused:
            unused.bind(("127.0.0.1", 0))
            address = f"127.0.0.1:{unused.getsockname()[1]}"
            for command in ("bv get booking/b1", "echo | bv repl -"):
                output = self.shell(f"export BV_RPC_LISTEN={address}; {command}", self.directory, code=1)
                self.assertIn(f"no node is at the default address {address}: start one, change to the directory of `bv dev`", output)


def is_closed(outcome: Any) -> bool:
    return isinstance(outcome, type) and issubclass(outcome, (ConnectionResetError, BrokenPipeError))


class typescript_test(project_test):
    language = "--typescript"

    def install_packages(self) -> None:
        modules = Path(os.environ.get("BV_NPM_MODULES", ROOT / "protocols/web/node_modules"))
        (self.project / "node_modules").symlink_to(modules.resolve())

    def test_the_project_passes_its_tests(self) -> None:
        self.assertIn("interface Context", (self.project / "src/bv.ts").read_text())
        self.install_packages()
        self.assertRegex(self.shell("npm test"), r"pass 4\n.*fail 0")

    def test_it_rebuilds_keeps_the_data_and_survives_errors(self) -> None:
        package = self.project / "package.json"
        package.write_text(package.read_text(), encoding="utf-8-sig")
        self.assertIn("run `npm install`", self.start("not running"))
        self.install_packages()
        self.expect("started")
        self.follow_readme()
        self.edit("src/booking.ts", "is already used", "is taken")
        self.expect("reloaded")
        self.assertEqual(self.rejection(), "this booking ID is taken")

        line = self.edit("src/booking.ts", "booking.guests = guests", "booking.tables = guests")
        self.assertRegex(self.expect("not reloaded"), rf"src/booking.ts:{line}:\d+: error TS")
        self.assertEqual(self.rejection(), "this booking ID is taken")
        self.edit("contracts/booking.capnp", "  status @3 :Status;", "  status @3 :Status;\n  tables @4 :UInt32;")
        self.expect("reloaded")
        self.assertIn("tables", self.request("GET", BOOKING).json)

        line = self.edit("contracts/types.capnp", "struct BookingRow", "strut BookingRow")
        self.assertIn(f"contracts/types.capnp:{line}", self.expect("not reloaded"))
        self.edit("contracts/types.capnp", "strut BookingRow", "struct BookingRow")
        self.expect("reloaded")

        self.edit("src/main.ts", "serve([", 'if (!process.argv.includes("--write-manifest")) process.exit(7);\nserve([')
        self.assertIn("the handler ended with exit code 7", self.expect("not reloaded"))
        self.assertEqual(self.rejection(), "this booking ID is taken")
        self.assertIn("confirmed", self.shell("echo 'return booking(\"b1\").state.status' | bv repl -"))
        self.end(signal.SIGKILL)

    def test_it_says_that_nodejs_is_missing(self) -> None:
        self.environment["PATH"] = f"{self.directory}/bin"
        self.assertIn("needs Node.js 20", self.start("not running"))
        self.dev.terminate()
        self.assertEqual(self.dev.wait(TIMEOUT_S), 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
