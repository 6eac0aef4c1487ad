"""`bv sim` as people use it. The same seed gives the same run in every process and every build: the hashes of a few runs
are kept in tests/sim/known_hashes.json, and the plain and the sanitized builds must all come to them. When a change alters
what happens in a run on purpose, refresh them on Debian 12. The hashes of clusters hold only for its libraft.

    BV_BINARY=build/bv python3 tests/e2e/sim_test.py --refresh
"""
# covers: protocols/mqtt/domain/sim/*.cpp
# covers: actors/devices/sim/*.cpp
# covers: tools/connector_sim/*.cpp
# covers: sim/hunt/deferred_termination.cpp
# covers: sim/world/growth/key_spaces.cpp
import functools
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
import tomllib
import unittest
from pathlib import Path

from bv_node import IS_SHORT, ROOT, binary, build_kind, eventually

KNOWN = Path(__file__).parent.parent / "sim" / "known_hashes.json"
REGRESSIONS = KNOWN.parent / "regressions"
KNOWN_SEEDS = "1..2"
FRESH_SEEDS = 20
# An instrumented build simulates ten times as slowly, so that a slow scenario can exceed the CPU limit of a run.
IS_SAMPLE = IS_SHORT or build_kind() == "instrumented"
# These take several seconds each. A sample omits the scenarios, and runs one seed of the regressions.
SLOW_SCENARIOS = ("barcode_at_every_write", "long_processor_outage", "refunds_outlast_outage")
SLOW_REGRESSIONS = ("authorization_gone", "timer_strikes_while_judged")

WRONG_EXPECTATION = """
name = "wrong"
seeds = "5"
[phases]
chaos = "20s"
[[shelf]]
sku = "MUG"
stock = 5
[workload]
users = 6
[[fault]]
do = "crash"
every = "1s..3s"
[[client]]
name = "ada"
steps = [ { ask = "cart/ada", command = "addItem", body = '{"sku": "MUG", "quantity": 2}' } ]
[[expect]]
entity = "cart/ada"
path = "lines.0.quantity"
in = [3]
"""

MISTYPED_SKU = """
name = "typo"
[[shelf]]
sku = "MUG"
[[client]]
name = "ada"
steps = [
  { ask = "cart/ada", command = "addItem", body = '{"sku": "MUGG", "quantity": 2}' } ]
"""

REFUSED_ON_THE_WAY = """
name = "refused"
[[client]]
name = "ada"
steps = [
  { ask = "cart/ada", command = "checkout", body = '{"orderId": "o-ada"}' },
  { await = "order/o-ada", path = "status", in = ["paid"], required = true } ]
"""

# With this seed, the corrupt batch is one that only the background scan reads.
LATE_CORRUPTION = """
name = "late_corruption"
seeds = "14"
[world]
nodes = 3
replicas = 3
shards = 2
[phases]
chaos = "20s"
[[shelf]]
sku = "MUG"
[workload]
users = 1
trips_max = 1
[[fault]]
do = "bit_rot"
at = "19900ms"
"""

DOCK = (REGRESSIONS / "same_instant_timer.lua").read_text()


def sim(*arguments, code=0, timeout=600):
    done = subprocess.run([binary(), "sim", *arguments], capture_output=True, text=True, timeout=timeout)
    assert done.returncode == code, f"bv sim {' '.join(arguments)}: exit {done.returncode}\n{done.stdout}\n{done.stderr}"
    return done


def verdicts(*arguments):
    """By seed: what `--json` says of it."""
    return {said["seed"]: said for said in map(json.loads, sim("run", *arguments, "--json").stdout.splitlines())}


def hashes(scenario, seeds):
    return {str(seed): said["hash"] for seed, said in verdicts(scenario, "--seeds", seeds).items()}


def shipped():
    return [one["name"] for one in json.loads(sim("list", "--json").stdout)]


@functools.cache
def has_other_libraft():
    return subprocess.run(["pkg-config", "--exact-version=0.15.0", "raft"]).returncode != 0


def is_replicated(scenario):
    [file] = (file for top in ("actors", "protocols", "tools") for file in (ROOT / top).glob(f"**/scenarios/{scenario}.toml"))
    return bool(tomllib.loads(file.read_text()).get("world", {}).get("replicas"))


class sim_test(unittest.TestCase):
    def test_every_shipped_scenario_ends_as_it_says_and_as_it_did_before(self):
        known = json.loads(KNOWN.read_text())
        self.assertEqual(sorted(known), sorted(shipped()))
        self.assertGreaterEqual(len(known), 12)
        if IS_SAMPLE:
            known = {scenario: {"1": by_seed["1"]} for scenario, by_seed in known.items() if scenario not in SLOW_SCENARIOS}
        for scenario in known:
            with self.subTest(scenario):
                seeds = "1" if IS_SAMPLE else KNOWN_SEEDS
                expected = hashes(scenario, seeds) if has_other_libraft() and is_replicated(scenario) else known[scenario]
                self.assertEqual(hashes(scenario, seeds), expected, "another run than the one that is known; see the head of this file")

    def test_two_processes_see_the_same_run(self):
        self.assertEqual(hashes("swarm", "3..8"), hashes("swarm", "3..8"))

    def test_real_files_give_the_same_run_as_memory(self):
        for seeds in ("1..4", "171"):  # in the last one a process has something to say after its end
            memory, rocks = verdicts("swarm", "--seeds", seeds), verdicts("swarm", "--seeds", seeds, "--tier", "rocks")
            for seed in memory:
                for key in ("hash", "digest", "verdict"):
                    self.assertEqual(memory[seed][key], rocks[seed][key], (seed, key))

    def test_seeds_that_nobody_has_seen_before(self):
        first = int(time.time())
        print(f"fresh seeds of swarm: {first}..{first + FRESH_SEEDS - 1}", flush=True)
        for seed, said in verdicts("swarm", "--seeds", f"{first}..{first + FRESH_SEEDS - 1}").items():
            self.assertEqual(said["verdict"], "ok", (seed, said["violations"]))

    def test_what_was_found_once_stays_mended(self):
        found = sorted(REGRESSIONS.glob("*.toml"))
        self.assertGreaterEqual(len(found), 5)
        for scenario in found:
            with self.subTest(scenario.stem):
                lua = scenario.with_suffix(".lua")
                seeds = ["--seeds", "1"] if IS_SAMPLE and scenario.stem in SLOW_REGRESSIONS else []
                sim("run", str(scenario), "--no-shrink", *seeds, *(["--lua", str(lua)] if lua.exists() else []))

    def test_workflows_end_although_their_functions_wait_for_later_time_slices(self):
        scenario = KNOWN.with_name("postponed_workflow_functions.toml")
        sim("run", str(scenario), "--no-shrink", "--lua", str(scenario.with_suffix(".lua")))

    def run_dock(self, rules):
        with tempfile.TemporaryDirectory(prefix="bv-sim-") as folder:
            lua, scenario = Path(folder, "dock.lua"), REGRESSIONS / "same_instant_timer.toml"
            lua.write_text(rules)
            sim("check", str(scenario), "--lua", str(lua))
            output = sim("run", str(scenario), "--lua", str(lua), "--no-shrink", code=1).stdout
            self.assertIn(f"replay: bv sim run {scenario} --lua {lua} --seed 1", output)
            return output

    def test_a_lua_error_fails_the_run(self):
        self.assertRegex(self.run_dock(DOCK.replace("<= 3", "<= 1")), r"handlers_succeed: .*overfull")

    def test_no_line_of_a_message_looks_like_a_verdict(self):
        output = self.run_dock(DOCK.replace("<= 3", "<= 1").replace("overfull", r"full\nverdict ok"))
        self.assertIn("\n  verdict ok", output)
        self.assertNotIn("\nverdict ok", output)

    def test_a_lua_timer_that_stays_due_fails_the_run(self):
        self.assertIn("timers_fire: n1 dock/main", self.run_dock(DOCK.replace('return {"expired"}', "")))

    def test_a_signal_ends_the_runs_and_removes_their_files(self):
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            with self.subTest(number.name), tempfile.TemporaryDirectory() as folder:
                command = ["env", "--default-signal", f"TMPDIR={folder}", binary(), "sim", "run", "long_processor_outage"]
                with subprocess.Popen([*command, "--tier", "rocks"], stdout=subprocess.PIPE) as process:
                    eventually("a run has files", lambda: list(Path(folder).glob("*/*/*")))
                    process.send_signal(number)
                    self.assertEqual(process.communicate(timeout=30)[0], b"")
                self.assertEqual((process.returncode, os.listdir(folder)), (-number, []))

    def test_a_fault_after_the_chaos_phase_gets_a_warning(self):
        late = 'name = "late"\n[phases]\nchaos = "2s"\n[[fault]]\ndo = "crash"\nat = "5s"\n'
        with tempfile.TemporaryDirectory() as folder:
            scenario = Path(folder, "late.toml")
            scenario.write_text(late)
            for command in ("check", "run"):
                self.assertIn("the fault at 5s does not occur, because the chaos phase ends at 3s", sim(command, str(scenario)).stderr)
            scenario.write_text(late + '[[fault]]\ndo = "outage"\nof = "processor"\nat = "1s"\nlasts = "9s"\n')
            extended = sim("run", str(scenario), "--seed", "1", "--timeline")
            self.assertEqual(extended.stderr, "")
            self.assertRegex(extended.stdout, r"00:05.000000 >> n1 +fault +crash")

    def test_leadership_is_not_offered_to_a_node_whose_disk_has_stalled(self):
        timeline = sim("run", str(REGRESSIONS / "leader_disk_stalls.toml"), "--seed", "1", "--timeline").stdout
        self.assertEqual(timeline.count("until a stalled write completes"), 1)
        self.assertNotIn("did not take over leadership", timeline.partition("all faults end")[0])

    def test_json_verdicts_appear_while_later_seeds_run(self):
        with tempfile.NamedTemporaryFile("r") as output, open(output.name, "w") as sink:
            with subprocess.Popen([binary(), "sim", "run", "happy_path", "--seeds", "1..99999", "--json"], stdout=sink) as process:
                try:
                    self.assertEqual(json.loads(eventually("the first verdict", output.readline))["seed"], 1)
                finally:
                    process.terminate()

    def run_text(self, text, *options, code=0):
        with tempfile.TemporaryDirectory() as folder:
            scenario = Path(folder, "scenario.toml")
            scenario.write_text(text)
            return sim("run", str(scenario), "--no-shrink", *options, code=code).stdout

    def test_a_cluster_has_time_to_find_a_corrupt_batch_after_the_faults(self):
        timeline = self.run_text(LATE_CORRUPTION, "--timeline")
        self.assertIn("a log scan found a corrupt batch", timeline.partition("all faults end")[2])

    def test_one_lost_journal_is_not_reported_as_lost_commands(self):
        text = 'name = "lost"\n[world]\nnodes = 3\nreplicas = 3\nshards = 1\n[phases]\nchaos = "5s"\nsettle_max = "5s"\n'
        text += '[[shelf]]\nsku = "MUG"\n[[fault]]\ndo = "bit_rot"\nat = "4s"\n'
        result = json.loads(self.run_text(text, "--tier", "rocks", "--seed", "1", "--json", code=1))
        self.assertEqual({found["invariant"] for found in result["violations"]}, {"node_starts", "settles"})

    def test_the_last_line_of_a_run_is_its_verdict(self):
        said = sim("run", "happy_path", "--seed", "7").stdout.splitlines()
        self.assertRegex(said[-1], r"^verdict ok seed 7 hash [0-9a-f]{32}$")

    def test_an_integer_with_leading_zeros_is_decimal(self):
        for typed, seed in {"010": 10, "08": 8, "+0100": 100, "000": 0, "0x10": 16}.items():
            with self.subTest(typed), tempfile.TemporaryDirectory(prefix="bv-sim-") as folder:
                done = sim("explore", "--seed", typed, "--runs", "1", "--no-state", "--out", folder)
                self.assertIn(f", seed {seed}\n", done.stderr)

    def test_a_failure_is_told_shrunk_drawn_and_replayed(self):
        with tempfile.TemporaryDirectory(prefix="bv-sim-") as folder:
            scenario, page = Path(folder, "wrong.toml"), Path(folder, "page.html")
            scenario.write_text(WRONG_EXPECTATION)
            said = sim("run", str(scenario), "--out", folder, "--trace", str(page), code=1).stdout
            self.assertRegex(said.splitlines()[-1], r"^verdict failed seed 5 hash [0-9a-f]{32}$")
            self.assertIn("expected: cart/ada lines.0.quantity is 2 at the end, not 3", said)
            self.assertIn(f"replay: bv sim run {scenario} --seed 5", said)
            self.assertIn("<!doctype html>", page.read_text().lower())
            smaller = Path(folder, "wrong-seed5.toml")
            self.assertNotIn("crash", smaller.read_text(), "no crash is needed for it")
            # It expects its violation: whoever replays it sees that it still fails.
            again = sim("run", str(smaller)).stdout
            self.assertIn("every run violated it as expected", again)
            smaller.write_text('name = "fixed"\nexpect_violation = "expected"\n')
            self.assertIn("If the bug is fixed, remove that line.", sim("run", str(smaller), code=1).stdout)
            self.assertRegex(again.splitlines()[-1], r"^verdict failed seed 5 hash [0-9a-f]{32}$")

    def test_who_is_refused_fails_what_is_required_after_it(self):
        with tempfile.TemporaryDirectory(prefix="bv-sim-") as folder:
            scenario = Path(folder, "refused.toml")
            scenario.write_text(REFUSED_ON_THE_WAY)
            said = sim("run", str(scenario), "--no-shrink", code=1).stdout
            self.assertIn("client ada ended at step 1 (it was rejected: cart_empty", said)

    def test_a_mistyped_sku_is_told_with_its_line_and_the_one_that_was_meant(self):
        with tempfile.TemporaryDirectory(prefix="bv-sim-") as folder:
            file = Path(folder, "typo.toml")
            file.write_text(MISTYPED_SKU)
            for command in (["check", str(file)], ["run", str(file)]):
                self.assertRegex(sim(*command, code=2).stderr, rf'{file}:8:3: .*"MUGG"; did you mean "MUG"\?')

    def test_what_is_wrong_with_a_file_is_said_with_its_place(self):
        with tempfile.TemporaryDirectory(prefix="bv-sim-") as folder:
            file = Path(folder, "bad.toml")
            file.write_text('name = "bad"\n[netwrok]\nloss_percent = 5\n')
            for command in (["check", str(file)], ["run", str(file)]):
                said = sim(*command, code=2).stderr
                self.assertIn(f"{file}:2", said)
                self.assertIn("network", said)

    def test_a_name_that_is_none_is_a_usage_error_that_names_the_nearest(self):
        self.assertIn("happy_path", sim("run", "hapy_path", code=2).stderr)

    def test_a_build_without_mutants_says_how_to_make_one(self):
        self.assertIn("-Dmutants=true", sim("mutants", code=2).stderr)
        self.assertIn("-Dmutants=true", sim("run", "happy_path", "--plant", "cart-not-emptied", code=2).stderr)


def refresh():
    if has_other_libraft():
        sys.exit("the hashes of clusters are those of libraft 0.15.0: refresh them on Debian 12")
    KNOWN.write_text(json.dumps({scenario: hashes(scenario, KNOWN_SEEDS) for scenario in shipped()}, indent=1) + "\n")


if __name__ == "__main__":
    if sys.argv[1:] == ["--refresh"]:
        sys.exit(refresh())
    unittest.main()
