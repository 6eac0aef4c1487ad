"""A TypeScript project in the simulator, the limits of shrinking, and `bv repl --sim --to-violation`."""
# mypy: allow-untyped-calls
# covers: sim/world/code_steps/scripted_code.cpp
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import unittest
from pathlib import Path

from bv_node import ROOT, binary, eventually, temporary_folder
from dev_test import children_of, is_alive

TIMEOUT_S = 180
CONFIG = ["--config", "node.toml"]
ODD = """name = "odd"
[[client]]
name = "ada"
steps = [
  { ask = "booking/b1", command = "request", body = '{"guests": 2}' },
  { wait = "3s" },
  { ask = "booking/b2", command = "request", body = '{"guests": 12, "note": "odd"}' },
  { wait = "3s" },
  { ask = "booking/b2", command = "edit", body = '{"guests": 3}' },
]
"""
CRASH = '[[fault]]\ndo = "crash"\nat = "30s"\n'
DEPOSIT = """name = "deposit"
[[client]]
name = "ada"
steps = [{ ask = "saga/deposit-d1", command = "startRun", body = '{"definition": "deposit", "input": "{\\"booking\\": \\"b1\\"}"}' }]
[[service]]
name = "code:charge"
behaviour = "fail"
[[service]]
name = "code:charge"
body = '{"id": "c1"}'
answer_after = "5s"
[[expect_calls]]
service = "code:charge"
body_contains = "deposit-d1"
min = 1
max = 1
"""
INVARIANTS = """
invariant("small_tables", {aggregate = "booking", check = function(booking) return booking.guests < 12, "too many guests" end})
"""
NEVER_EXPIRES = """
invariant("never_expires", {aggregate = "booking", check = function(booking) return booking.status ~= "expired" end})
"""


def expect(entity: str, path: str, value: str) -> str:
    return f"[[expect]]\nentity = '{entity}'\npath = '{path}'\nin = [{json.dumps(value)}]\n"


class typescript_test(unittest.TestCase):
    project: Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.project = Path(cls.enterClassContext(temporary_folder())) / "tables"
        subprocess.run([binary(), "new", "tables", "--typescript"], cwd=cls.project.parent, check=True, capture_output=True, timeout=TIMEOUT_S)
        (cls.project / "node_modules").symlink_to(Path(os.environ.get("BV_NPM_MODULES", ROOT / "protocols/web/node_modules")).resolve())
        shutil.copy(ROOT / "tests/e2e/simulated_project/main.ts", cls.project / "src")
        for name, text in {"odd.toml": ODD, "small.lua": INVARIANTS, "expires.lua": NEVER_EXPIRES}.items():
            (cls.project / name).write_text(text)
        (cls.project / "src/bv.ts").write_text("an outdated SDK")
        cls.bv("sim", "check", "sim/bookings.toml", *CONFIG)
        (cls.project / "tsconfig.json").rename(cls.project / "tsconfig.off")  # the later commands skip the build

    def setUp(self) -> None:
        for name in ("requests", "hangs"):
            (self.project / name).unlink(missing_ok=True)

    def tearDown(self) -> None:
        self.assertFalse((self.project / "executed").exists(), "a code step has run")

    @classmethod
    def bv(cls, *words: str, code: int = 0, script: str = "", **variables: str) -> subprocess.CompletedProcess[str]:
        done = subprocess.run([binary(), *words], cwd=cls.project, env=os.environ | variables, input=script, capture_output=True, text=True,
                              timeout=TIMEOUT_S)
        assert done.returncode == code, f"exit code {done.returncode}:\n{done.stdout}{done.stderr}"
        return done

    def write(self, scenario: str) -> str:
        (self.project / "test.toml").write_text(scenario)
        return "test.toml"

    def violations(self, *words: str, **variables: str) -> list[str]:
        """The first violation of each seed, or "ok"."""
        output = self.bv("sim", "run", "odd.toml", *CONFIG, "--json", "--no-shrink", "--jobs", "1", *words, code=1, **variables).stdout
        return ["{invariant}: {what}".format(**found[0]) if (found := json.loads(line)["violations"]) else "ok" for line in output.splitlines()]

    def start_until_it_hangs(self, request: int, *words: str) -> tuple[subprocess.Popen[str], list[int]]:
        variables = {"MISTAKE": f"hang at {request}", "BV_REMOTE_TIMEOUT_MS": "60000", "TMPDIR": str(self.project.parent)}
        process = self.enterContext(subprocess.Popen(["env", "--default-signal", str(binary()), "sim", "run", *words, *CONFIG], cwd=self.project,
                                                     env=os.environ | variables, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True,
                                                     start_new_session=True))
        self.addCleanup(process.kill)
        eventually("the handler hangs", (self.project / "hangs").exists)
        children = children_of(process.pid)
        self.assertEqual(len(children), 2, "the handler and one run")
        return process, children

    def test_a_seed_has_one_hash_whatever_runs_before_or_beside_it(self) -> None:
        def verdicts(*words: str) -> list[str]:
            return re.findall(r"^verdict ok.*", self.bv("sim", "run", "sim/bookings.toml", *CONFIG, *words).stdout, re.M)
        in_turn = verdicts("--seeds", "1..4", "--jobs", "1")
        self.assertEqual(len(in_turn), 4)
        self.assertEqual(verdicts("--seeds", "1..4", "--jobs", "3"), in_turn)
        self.assertEqual(verdicts("--seed", "4"), in_turn[3:])

    def test_the_config_selects_applications_and_lua_files(self) -> None:
        self.assertNotIn("happy_path", self.bv("sim", "list", *CONFIG).stdout)
        self.assertIn("small_tables", self.violations(BV_LUA_FILES="small.lua")[0])

    def test_code_steps_are_scripted(self) -> None:
        mail = '[[service]]\nname = "code:mail"\n'
        refund = '[[expect_calls]]\nservice = "code:*"\nbody_contains = "refund"\nmin = 1\n'
        for tables, output in {"": "c1 {}", mail + 'behaviour = "fail"\n': "c1 code_failed", mail + 'behaviour = "hang"\n': "c1 code_timeout",
                               mail + '[[fault]]\ndo = "outage"\nof = "code:*"\nat = "4s"\nlasts = "1m"\n': "c1 code_failed",
                               '[[fault]]\ndo = "crash"\nat = "3s"\n': "c1 {}"}.items():
            with self.subTest(tables):
                self.bv("sim", "run", self.write(DEPOSIT + tables + expect("saga/deposit-d1", "output", json.dumps(output))), *CONFIG, "--no-shrink")
        bounced = mail + 'behaviour = "decline"\ncode = "bounced"\n' + refund + expect("saga/deposit-d1", "status", "compensated")
        self.bv("sim", "run", self.write(DEPOSIT + bounced), *CONFIG, "--no-shrink")

    def test_wrong_tables_of_code_steps_are_rejected(self) -> None:
        wrong = '[[service]]\nname = "code:a"\nbody = "text"\n[[service]]\nname = "code:b"\nstatus = 200\n'
        wrong += '[[expect_calls]]\nservice = "code:c"\nmin = 1\n'
        problems = self.bv("sim", "check", self.write(DEPOSIT + wrong), *CONFIG, code=2).stderr
        for problem in ("must be JSON", "a code step has no method", '"code:c" needs a [[service]] table'):
            self.assertIn(problem, problems)

    def test_a_bug_in_a_function_is_a_violation(self) -> None:
        self.assertRegex(self.violations(MISTAKE="throw")[0], r"^handlers_succeed: .*main.ts:\d+: Error: odd note")
        self.assertRegex(self.violations(MISTAKE="view")[0], r"^handlers_succeed: .*main.ts:\d+: Error: no row")
        self.assertRegex(self.violations(MISTAKE="impure")[0], r"^read_models_follow: .*not a pure function")
        output = self.bv("sim", "run", self.write(DEPOSIT), *CONFIG, "--no-shrink", code=1, MISTAKE="saga").stdout
        self.assertRegex(output, r"handlers_succeed: .*main.ts:\d+: Error: no deposit")

    def test_a_handler_that_exits_fails_only_its_run(self) -> None:
        first, second = self.violations("--seeds", "1..2", MISTAKE="exit")
        self.assertRegex(first, "^handlers_succeed: .*the handler has died.*exit code 7")
        self.assertEqual(second, "ok")

    def test_a_handler_that_hangs_fails_only_its_run(self) -> None:
        first, second = self.violations("--seeds", "1..2", MISTAKE="hang at 1", BV_REMOTE_TIMEOUT_MS="600")
        self.assertRegex(first, "^handlers_succeed: .*request of default/booking/b2.*the handler hangs")
        self.assertEqual(second, "ok")

    def test_the_end_of_the_process_is_an_error(self) -> None:
        for words in (["run", "odd.toml"], ["explore", "--workload", "odd.toml", "--minutes", "10", "--no-state", "--out", "killed"]):
            self.assertIn("the handler's process was ended by signal 9", self.bv("sim", *words, *CONFIG, code=2, MISTAKE="kill").stderr)

    def test_a_handler_that_does_not_start_is_an_error(self) -> None:
        for mistake, cause in {"import": "Error: no database", "no serve": "before it called serve()"}.items():
            self.assertIn(cause, self.bv("sim", "run", "odd.toml", *CONFIG, code=2, MISTAKE=mistake).stderr)
        two = self.bv("sim", "run", "odd.toml", *CONFIG, code=2, BV_REMOTE_MANIFESTS='["manifest.json unix:other.sock"]')
        self.assertIn("the simulator runs one handler", two.stderr)

    def test_no_process_outlives_a_killed_simulator(self) -> None:
        process, children = self.start_until_it_hangs(1, "odd.toml")
        process.kill()
        eventually("all processes have ended", lambda: not any(map(is_alive, children)))

    def test_ctrl_c_keeps_the_best_result_of_shrinking(self) -> None:
        process, children = self.start_until_it_hangs(3, self.write(ODD + CRASH), "--lua", "small.lua", "--out", "interrupted")
        os.killpg(process.pid, signal.SIGINT)
        self.assertRegex(process.communicate(timeout=TIMEOUT_S)[0], r"shrunk: .*\([1-5] of 6 .*could be smaller still")
        self.assertEqual(process.returncode, -signal.SIGINT)
        eventually("all processes have ended", lambda: not any(map(is_alive, children)))
        self.bv("sim", "run", "interrupted/odd-seed1.toml", *CONFIG, "--lua", "small.lua")

    def test_shrinking_has_a_time_limit(self) -> None:
        limited = [*CONFIG, "--lua", "small.lua", "--shrink-seconds", "0.000000001"]
        self.assertIn("after 0 runs; could be smaller still", self.bv("sim", "run", "odd.toml", *limited, code=1).stdout)
        search = ["--workload", "odd.toml", "--runs", "1", "--seed", "1", "--no-state", "--out", "limited", "--json"]
        finding = json.loads(self.bv("sim", "explore", *search, *limited, code=1).stdout)["findings"][0]
        self.assertEqual(finding["size_shrunk"], finding["size"])

    def test_the_explorer_prints_commands_that_replay_and_open_its_finding(self) -> None:
        search = ["--runs", "200", "--seed", "1", "--jobs", "1", "--strategy", "random", "--no-state", "--stop-at-first", "--no-shrink"]
        output = self.bv("sim", "explore", *CONFIG, "--lua", "small.lua", *search, code=1).stdout
        commands = {name: shlex.split(command)[1:] for name, command in re.findall(r"(replay|inspect): (.*)", output)}
        self.assertIn("too many guests", self.bv(*commands["replay"]).stdout)
        self.assertIn("at the violation:\n  small_tables", self.bv(*commands["inspect"], "-").stderr)

    def test_the_repl_opens_at_a_violation(self) -> None:
        output = self.bv("sim", "run", "odd.toml", *CONFIG, "--lua", "small.lua", "--no-shrink", "--seed", "5", code=1).stdout
        self.assertIn("replay: bv sim run odd.toml --config node.toml --lua small.lua ", output)
        command = shlex.split(re.findall(r"inspect: bv (.*--seed 5)", output)[0])
        opened = self.bv(*command, "-", script='print(math.floor(sim.time()), booking("b2").state.guests, sim.finish().verdict)')
        self.assertRegex(opened.stderr, r"booking/b2 v1 requested\n.*!! small_tables.*\nstopped at")
        self.assertEqual(opened.stdout.split(), ["3", "12", "failed"])

    def test_the_repl_opens_after_the_chaos_phase(self) -> None:
        def open_at(scenario: str, *words: str, code: int = 0) -> subprocess.CompletedProcess[str]:
            return self.bv("repl", "--sim", self.write(scenario), *CONFIG, *words, "--to-violation", "-", code=code,
                           script="print(math.floor(sim.time()))")
        lingers = ODD + '[phases]\nlinger = "20m"\n'
        self.assertEqual(open_at(lingers, "--lua", "expires.lua").stdout, "900\n")
        settled = open_at(lingers + expect("booking/b1", "status", "pending"))
        self.assertIn("before the final checks, which detect the violation:\n  expected", settled.stderr)
        self.assertEqual(settled.stdout, "1261\n")
        named = open_at(DEPOSIT.replace("min = 1\nmax = 1", "max = 0"))
        self.assertIn("at the time of the violation, which the final checks detect:\n  extra_effect", named.stderr)
        self.assertLess(int(named.stdout), 5)
        self.assertIn("violates no invariant", open_at(ODD, code=1).stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
