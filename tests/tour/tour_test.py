"""tools/tour as a user runs it. `running_test` lets it install its clients, which needs a network the first time."""
import contextlib
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TOUR = ROOT / "tools/tour"
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tools"))
from guided_tour.install import PACKAGES
from guided_tour.steps import STEPS

TOUR_S_MAX = 300


class options_test(unittest.TestCase):
    def tour(self, *arguments, **variables):
        return subprocess.run([TOUR, *arguments], env=os.environ | variables, capture_output=True, text=True, timeout=60)

    def test_the_help_and_the_manual_name_every_step_in_order(self):
        self.assertEqual(re.findall(r"(?m)^  (\w+) ", self.tour("--help").stdout.partition("\nsteps:")[2]), list(STEPS))
        self.assertEqual(re.findall(r"(?m)^\| `([a-z]+)` \|", (ROOT / "docs/start/tour.md").read_text()), list(STEPS))

    def test_a_step_brings_those_that_it_needs(self):
        listed = self.tour("repl", "--list", "partners", "repl").stdout
        self.assertEqual([line.split()[0] for line in listed.splitlines()], ["order", "follow", "partners", "replay", "repl"])

    def test_a_usage_error_names_the_mistake(self):
        for arguments, variables, message in ((["shop"], {}, "there is no step 'shop'"), (["--pause", "61"], {}, "from 0 to 60"),
                                              (["--pause", "soon"], {}, "from 0 to 60"), ([], {"BV_BINARY": str(ROOT)}, "BV_BINARY")):
            done = self.tour("--list", *arguments, **variables)
            self.assertEqual(done.returncode, 2, arguments)
            self.assertIn(message, done.stderr)

    def test_the_list_of_packages_has_those_of_the_tour(self):
        listed = re.findall(r"(?m)^(?:test: )?([a-z0-9][a-z0-9.+-]*) ", (ROOT / "tools/packages").read_text())
        self.assertEqual(set(PACKAGES) - set(listed), set())


class running_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="bv-e2e-"))).resolve()

    def start(self, *arguments, **variables):
        tour = subprocess.Popen([TOUR, *arguments], cwd=self.folder, env=os.environ | {"TMPDIR": str(self.folder)} | variables, text=True,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True)
        self.enterContext(tour)
        self.addCleanup(tour.terminate)
        return tour

    def processes(self):
        """Everything that the tour starts works in the test's folder."""
        found = []
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if os.readlink(process / "cwd").startswith(str(self.folder)):
                    found.append((process / "comm").read_text().strip())
        return found

    def finish(self, tour, exit_code):
        output = tour.stdout.read()
        self.assertEqual(tour.wait(), exit_code, output)
        self.assertNotIn("Traceback", output)
        self.assertEqual((self.processes(), list(self.folder.glob("bv-tour-*"))), ([], []))
        return output

    def start_until_first_pause(self, step):
        tour, lines = self.start("--pause", "60", step), []
        for line in tour.stdout:
            lines.append(line)
            if "ok: the order is paid" in line:
                self.assertIn("bv", self.processes())
                return tour
        self.fail("".join(lines))

    def test_all_steps_pass_within_five_minutes(self):
        output = self.finish(self.start(), 0)
        print(output)
        sections = re.split(r"(?m)^\[\d+/\d+\] ", output)[1:]
        self.assertEqual([section.splitlines()[0] for section in sections if "\n  ok: " in section], [step.title for step in STEPS.values()])
        self.assertLess(int(re.search(r"passed in (\d+) s", output)[1]), TOUR_S_MAX)

    def test_the_settings_of_the_user_do_not_reach_the_nodes_or_the_clients(self):
        with socket.create_server(("127.0.0.1", 0)) as other_system:
            url = f"http://127.0.0.1:{other_system.getsockname()[1]}"
            self.finish(self.start("pay", BV_AUTH_MODE="jwt", BV_SOAP_AUTHORITY=str(self.folder / "missing.pem"), http_proxy=url, no_proxy=""), 0)
            other_system.setblocking(False)
            self.assertRaises(BlockingIOError, other_system.accept)

    def test_a_failed_step_is_named_and_its_logs_are_kept(self):
        scanner = self.folder / "zbarimg"
        scanner.write_text("#!/bin/sh\necho misread\n")
        scanner.chmod(0o755)
        output = self.finish(self.start("barcode", "replay", PATH=f"{self.folder}:{os.environ['PATH']}"), 1)
        self.assertIn("tour failed: step `barcode`: POST /api/barcode-payments", output)
        self.assertNotIn(STEPS["replay"].title, output)
        self.assertIn('"serving"', (Path(re.search(r"The logs are in (.+)\.", output)[1]) / "east-a-node-1.log").read_text())

    def test_ctrl_c_stops_everything(self):
        tour = self.start_until_first_pause("failover")
        os.killpg(tour.pid, signal.SIGINT)  # as a terminal does
        self.assertIn("tour interrupted", self.finish(tour, 130))

    def test_a_closed_output_stops_everything_without_a_message(self):
        for command in ('"$0" order | head -3', '"$0" --list | true'):
            done = subprocess.run(["bash", "-o", "pipefail", "-c", command, TOUR], cwd=self.folder,
                                  env=os.environ | {"TMPDIR": str(self.folder)}, capture_output=True, text=True, timeout=TOUR_S_MAX)
            self.assertEqual((done.returncode, done.stderr), (141, ""), command)
            self.assertEqual((self.processes(), list(self.folder.glob("bv-tour-*"))), ([], []))

    def test_sigterm_to_the_tour_alone_also_stops_rabbitmq(self):
        tour = self.start_until_first_pause("partners")
        self.assertIn("epmd", self.processes())
        tour.terminate()
        self.finish(tour, 143)


if __name__ == "__main__":
    unittest.main(verbosity=2)
