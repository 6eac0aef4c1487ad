"""`bv chaos run --policy`: a table chooses the faults for the run's own nodes, until a stop condition holds."""
import json
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from bv_node import binary, eventually
from chaos_test import RUN_TIMEOUT_S, chaos, children_of, why_no_namespaces

LOOPBACK = ("--network", "loopback", "--shards", "1", "--seed", "1", "--json")
LOOPBACK_ACTIONS = ("wait", "crash_leader", "crash_follower", "pause_leader", "pause_follower")
HEALTHY_STATES = ("follower follower leader", "follower lagging leader", "lagging lagging leader")


class ChaosPolicy(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.state = self.folder / "my state"
        self.state.mkdir()

    def write_policy(self, best):
        """It prefers `best` in a healthy cluster, and knows no other state."""
        values = {action: [0.9 if action == best else 0.1, 1] for action in LOOPBACK_ACTIONS}
        (self.state / "policy.json").write_text(json.dumps({"version": 1, "policy": dict.fromkeys(HEALTHY_STATES, values)}))

    def run_policy(self, *arguments, code=0):
        return json.loads(chaos("--policy", self.state, *arguments, cwd=self.folder, code=code).stdout)

    def test_the_table_chooses_the_faults_and_they_overlap(self):
        self.write_policy("crash_leader")
        report = self.run_policy(*LOOPBACK, "--faults", "kill,pause", "--max-faults", 10, "--seconds", 300, "--clients", 4)
        self.assertEqual(report["violations"], [])
        self.assertEqual(report["policy"]["stopped_by"], "max-faults")
        faults = report["faults"]
        self.assertEqual(len(faults), 10)
        self.assertIn(("crash_leader", [0]), [(fault["action"], fault["led"]) for fault in faults if fault["state"] in HEALTHY_STATES])
        self.assertTrue(any(later["at_s"] < earlier["at_s"] + earlier["lasted_s"] for earlier, later in zip(faults, faults[1:])), faults)
        for fault in faults:
            self.assertIsNotNone(fault["well_after_s"], fault)
        self.assertLess(0, report["policy"]["known_decisions"])
        self.assertLess(report["policy"]["known_decisions"], report["policy"]["decisions"])
        self.assertIn(f"--policy '{self.state}' --max-faults 10", report["replay"])
        self.assertEqual(sorted(path.name for path in self.folder.rglob("*")), ["my state", "policy.json"])

    def test_real_nodes_reach_states_that_the_explorer_learned(self):
        explored = subprocess.run([binary(), "sim", "explore", "--strategy", "rl", "--state", self.state, "--out", "explored", "--cpu-seconds", "10",
                                   "--jobs", "1", "--seed", "1", "--no-shrink"],
                                  cwd=self.folder, capture_output=True, text=True, timeout=RUN_TIMEOUT_S)
        self.assertIn(explored.returncode, (0, 1), explored.stderr)
        report = self.run_policy(*LOOPBACK, "--faults", "kill,pause", "--seconds", 15, "--clients", 4)
        self.assertEqual(report["violations"], [])
        self.assertEqual(report["policy"]["stopped_by"], "seconds")
        self.assertGreater(report["policy"]["known_decisions"], 0, report["faults"])
        self.assertNotEqual(report["faults"], [])
        print(f"{self.id()}: {report['policy']}", flush=True)

    @unittest.skipIf(why_no_namespaces(), why_no_namespaces())
    def test_network_and_disk_faults_overlap_with_kills(self):
        self.write_policy("wait")  # the actions that it omits count as untried, and so are preferred
        report = self.run_policy("--shards", 1, "--seed", 1, "--json", "--max-faults", 12, "--seconds", 300, "--max-outage-ms", 120_000)
        self.assertEqual(report["violations"], [])
        self.assertEqual(len(report["faults"]), 12)
        self.assertTrue({fault["kind"] for fault in report["faults"]} - {"kill", "pause"})

    def test_an_outage_stops_the_run_which_is_healed_and_checked(self):
        self.write_policy("pause_leader")
        report = self.run_policy(*LOOPBACK, "--faults", "kill,pause", "--max-outage-ms", 200, "--seconds", 300, "--clients", 1, code=1)
        self.assertEqual(report["policy"]["stopped_by"], "max-outage-ms")
        self.assertEqual([violation["invariant"] for violation in report["violations"]], ["available"])
        self.assertIn("linearizable", report["invariants"])
        self.assertTrue((Path(report["folder"]) / "a" / "node.log").exists())

    def test_an_interrupted_run_heals_its_faults_and_leaves_no_process(self):
        self.write_policy("pause_leader")
        run = subprocess.Popen([binary(), "chaos", "run", "--policy", self.state, *LOOPBACK, "--faults", "pause", "--seconds", "300"],
                               cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.addCleanup(run.kill)
        first_line = run.stderr.readline()
        nodes = children_of(run.pid)
        eventually("a node is paused", lambda: any("(stopped)" in Path(f"/proc/{pid}/status").read_text() for pid in nodes))
        run.send_signal(signal.SIGINT)
        output, errors = run.communicate(timeout=RUN_TIMEOUT_S)
        self.assertEqual(run.returncode, 0, first_line + errors + output)
        self.assertEqual(json.loads(output)["policy"]["stopped_by"], "interrupted")
        for pid in nodes:
            self.assertFalse(Path(f"/proc/{pid}").exists())

    def test_invalid_policies_and_options_are_refused_before_anything_starts(self):
        def refusal(*arguments):
            return chaos("--network", "loopback", *arguments, cwd=self.folder, code=2).stderr

        self.assertIn("--policy", refusal("--policy", "missing"))
        self.assertIn("--policy", refusal("--policy", ""))
        self.assertIn("policy_not_found", refusal("--policy", self.state))
        for content in ("{", '{"version": 999, "policy": {}}'):
            (self.state / "policy.json").write_text(content)
            self.assertRegex(refusal("--policy", self.state), r"explorer_state_invalid.*policy\.json")
        self.write_policy("wait")
        self.assertIn("--max-faults", refusal("--policy", self.state, "--kills", 3))
        self.assertIn("need --policy", refusal("--max-faults", 3))
        for report in ("missing/report.json", self.state, self.state / "policy.json/report.json"):
            self.assertIn("--report: cannot write", refusal("--report", report, "--seconds", 1))
        self.assertIn("need --policy", refusal("--max-outage-ms", 1000))
        self.assertEqual(list(self.folder.iterdir()), [self.state])


if __name__ == "__main__":
    unittest.main(verbosity=2)
