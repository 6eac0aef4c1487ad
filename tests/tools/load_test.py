"""The parts of tools/load that need neither k6 nor a node. tests/observability runs the scripts."""
import gzip
import http.server
import json
import os
import random
import re
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tools"))
from load_gate.inputs import Limits, UsageError, read_limits, read_logins
from load_gate.memory import MemorySample, ScrapeError, check_memory, scrape
from load_gate.plan import PROFILES, k6_options, make_plan, thresholds
from load_gate.report import terminal_text, write_report
from load_gate.results import Check, percentiles, read_checks, read_samples
from load_gate.runner import SCRIPTS, Outcome

LIMITS = Limits(500, 0.01)
MIB = 2**20
SAMPLES = """metric_name,timestamp,metric_value,name,scenario,extra_tags,metadata
vus,1000,2.000000,,,,
request_duration,1000,10.000000,get cart,users,,
request_failed,1000,0.000000,get cart,users,,
login_duration,1000,900.000000,log in,users,,
request_duration,1001,30.000000,get cart,users,,
request_failed,1001,1.000000,get cart,users,cause=503 <b>,
orders_paid,1001,1.000000,,users,,
"""


class FolderTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def file(self, text: str) -> Path:
        (self.folder / "input").write_text(text)
        return self.folder / "input"


class inputs_test(FolderTest):
    def test_the_shipped_limits(self) -> None:
        limits = {name: read_limits(ROOT / "deploy/sli-targets.yaml", name, list(PROFILES)) for name in PROFILES}
        self.assertEqual(limits, {"smoke": Limits(200, 0.01), "orders": LIMITS, "spike": LIMITS, "chat": LIMITS, "soak": Limits(500, 0.01, 0.05)})

    def test_invalid_limits_are_named(self) -> None:
        for text, message in {"": "`load` is missing", "load: [": "line 1", "load: {smok: {}}": "load.smok",
                              "load: {smoke: {p95: 1}}": "load.smoke.p95: unknown key", "load: {smoke: {p95_ms: 1}}": "has error_ratio",
                              "load: {default: {error_ratio: 1}}": "between 0 and 1", "load: {default: {p95_ms: true}}": "above 0",
                              "load: {default: {p95_ms: .nan}}": "above 0"}.items():
            with self.subTest(text), self.assertRaisesRegex(UsageError, re.escape(message)):
                read_limits(self.file(text), "smoke", list(PROFILES))

    def test_logins_are_accounts_or_keys(self) -> None:
        logins = read_logins(self.file("# users\r\nada@example.com two words \r\n\r\nkey-1\r\nkey-2\r\n"), 2)
        self.assertEqual(logins, [{"email": "ada@example.com", "password": "two words "}, {"token": "key-1"}])

    def test_invalid_logins_are_not_quoted(self) -> None:
        for text, message in {"secret@example.com": ":1: expected", "a secret": ":1: expected", "secret\nsecret": ":2: this login is listed twice",
                              "secret": "has 1 logins, but the test needs 2"}.items():
            with self.subTest(text), self.assertRaisesRegex(UsageError, message) as caught:
                read_logins(self.file(text), 2)
            self.assertNotIn("secret", str(caught.exception))


class plan_test(unittest.TestCase):
    def test_stages_last_the_whole_run_and_reach_the_peak(self) -> None:
        chance = random.Random(1)
        for _ in range(200):
            name, seconds, peak = chance.choice(list(PROFILES)), chance.randint(5, 10_000), chance.randint(1, 500)
            closed, opened = make_plan(name, LIMITS, users=peak, seconds=seconds), make_plan(name, LIMITS, model="open", rate=peak, seconds=seconds)
            for plan, target in ((closed, peak), (opened, peak * 60)):
                stages = k6_options(plan)["scenarios"]["users"]["stages"]
                self.assertEqual(sum(int(stage["duration"].removesuffix("ms")) for stage in stages), seconds * 1000, plan)
                self.assertEqual(max(stage["target"] for stage in stages), target, plan)
            self.assertGreater(opened.users, peak * PROFILES[name].pauses * opened.think_s)

    def test_the_spike_must_sell_but_not_oversell(self) -> None:
        self.assertEqual(thresholds(make_plan("spike", Limits(250, 0.02), model="open", rate=10, seconds=30)), {
            "request_duration": ["p(95)<250"], "request_failed": ["rate<0.02"], "script_errors": ["count==0"],
            "orders_paid": ["count>0", "count<=63"], "dropped_iterations": ["count==0"]})

    def test_each_test_has_a_script_that_imports_only_k6_and_local_files(self) -> None:
        self.assertEqual({path.stem for path in SCRIPTS.glob("*.js")}, set(PROFILES))
        for path in SCRIPTS.rglob("*.js"):
            for module in re.findall(r'from "(.*)";', path.read_text()):
                self.assertTrue(re.fullmatch(r"k6(/\w+)?", module) or (path.parent / module).is_file(), f"{path}: {module}")


class memory_test(unittest.TestCase):
    def missed(self, samples: list[MemorySample]) -> list[str]:
        return [check.metric for check in check_memory(samples, 1800, 0.05) if not check.passed]

    def test_a_warm_up_and_write_buffer_cycles_pass_but_a_leak_fails(self) -> None:
        chance = random.Random(1)
        for _ in range(100):
            period_s, phase = chance.uniform(100, 250), chance.random()
            for leak_mib_per_minute, expected in ((0, []), (3, ["memory_growth"])):
                mib = [min(time / 2, 300) + 64 * ((time / period_s + phase) % 1) + leak_mib_per_minute * time / 60 for time in range(1800)]
                self.assertEqual(self.missed([MemorySample(time, mib[time] * MIB, 1) for time in range(0, 1800, 5)]), expected, (period_s, phase))

    def test_missing_samples_and_restarts_fail(self) -> None:
        self.assertEqual(self.missed([MemorySample(time, MIB, 1) for time in range(0, 1200, 5)]), ["memory_growth"])
        self.assertEqual(self.missed([MemorySample(time, MIB, time // 900) for time in range(0, 1800, 5)]), ["node_processes"])


class report_test(FolderTest):
    def test_percentiles_interpolate(self) -> None:
        self.assertEqual(percentiles([30, 10, 20], (0, 50, 75, 100)), [10, 20, 25, 30])
        self.assertEqual(percentiles([7], (99,)), [7])

    def test_thresholds_are_read_with_their_values(self) -> None:
        metrics = {"vus": {"type": "gauge", "values": {"value": 1}},
                   "request_duration": {"type": "trend", "values": {"count": 9, "p(95)": 612.5}, "thresholds": {"p(95)<500": {"ok": False}}}}
        self.assertEqual(read_checks(self.file(json.dumps(metrics))), [Check("request_duration", "p(95)<500", 612.5, False)])

    def test_a_report_has_tables_and_plots(self) -> None:
        (self.folder / "samples.gz").write_bytes(gzip.compress(SAMPLES.encode()))
        outcome = Outcome([Check("request_failed", "rate<0.01", 0.5, False)], read_samples(self.folder / "samples.gz", 30), [])
        report = write_report(self.folder, make_plan("smoke", LIMITS), "http://shop.example", outcome)
        self.assertEqual([(row["name"], row["count"], row["p50_ms"]) for row in report["requests"]], [("get cart", 2, 20), ("log in", 1, 900)])
        self.assertEqual((report["passed"], report["counters"]), (False, {"orders_paid": 1}))
        self.assertRegex(terminal_text(report), r"FAILED +request_failed +rate<0.01 +0.5\nFailed requests:\n +1  get cart: 503 <b>")
        page = (self.folder / "report.html").read_text()
        self.assertIn("<td>503 &lt;b&gt;</td>", page)
        self.assertIn('src="plots.svg"', page)
        self.assertIn("p95 limit", "".join(ElementTree.parse(self.folder / "plots.svg").getroot().itertext()))

    def test_a_report_has_the_memory_of_each_third(self) -> None:
        memory = [MemorySample(time, (100 + time) * MIB, 1) for time in range(0, 35, 5)]
        outcome = Outcome([], read_samples(self.folder / "absent.gz", 30), memory)
        report = write_report(self.folder, make_plan("soak", LIMITS, seconds=30), "http://shop.example", outcome)
        self.assertEqual([row["mean_mib"] for row in report["memory"]], [102.5, 112.5, 122.5])
        self.assertIn("<td>last</td><td>120</td><td>122.5</td><td>125</td>", (self.folder / "report.html").read_text())

    def test_a_run_without_samples_has_a_page_without_plots(self) -> None:
        outcome = Outcome([Check("k6_exit_code", "0, with results", 107, False)], read_samples(self.folder / "absent.gz", 30), [])
        write_report(self.folder, make_plan("smoke", LIMITS), "http://shop.example", outcome)
        self.assertNotIn("<img", (self.folder / "report.html").read_text())


class MetricsHandler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        allowed = self.headers["Authorization"] == "Bearer key"
        self.send_response(200 if allowed else 401)
        self.end_headers()
        self.wfile.write(b"process_resident_memory_bytes 1.5e+08\nprocess_start_time_seconds 17.25\n" if allowed else b"")

    def log_message(self, *_: object) -> None:
        pass


class command_test(FolderTest):
    def setUp(self) -> None:
        super().setUp()
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), MetricsHandler))
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"

    def test_memory_is_scraped_with_the_key(self) -> None:
        self.assertEqual(scrape(self.url, "key", 3), MemorySample(3, 150e6, 17.25))
        with self.assertRaisesRegex(ScrapeError, "401: set METRICS_KEY"):
            scrape(self.url, "", 3)

    def test_usage_errors_exit_with_2_and_keep_an_earlier_report(self) -> None:
        earlier = self.file("an earlier report")
        environment = {name: value for name, value in os.environ.items() if name != "STAFF_KEY"}
        for arguments, message in ((["stress", self.url], "invalid choice"), (["smoke", self.url + "/api"], "without a path"),
                                   (["smoke", self.url, "--rate", "nan"], "expected 0.1 to"),
                                   (["smoke", "http://127.0.0.1:65536", "--targets", self.folder / "absent"], "expected 1 to 65535"),
                                   (["smoke", self.url, "--checkout", "[]"], "JSON object"),
                                   (["smoke", self.url, "--currency", "euro"], "three capital letters"),
                                   (["smoke", self.url, "--rate", "1", "--model", "closed"], "requires the open model"),
                                   (["smoke", self.url, "--logins", earlier], "both --logins and STAFF_KEY"),
                                   (["smoke", self.url, "--targets", self.folder / "absent"], "cannot read"),
                                   (["smoke", self.url, "--out", self.folder], "is not empty")):
            with self.subTest(message):
                done = subprocess.run([ROOT / "tools/load", *arguments], cwd=self.folder, env=environment, capture_output=True, text=True, timeout=60)
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertIn(message, done.stderr)
        self.assertEqual([path.read_text() for path in self.folder.iterdir()], ["an earlier report"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
