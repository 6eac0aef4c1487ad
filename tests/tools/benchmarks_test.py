"""tools/benchmarks with a shell script in place of the program. e2e/bench_test runs the real benchmarks."""
import json
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGE = (ROOT / "docs/reference/benchmarks.md").read_text()
RESULT = {"value": 138456.7, "unit": "commands/s", "reference": "RocksDB", "reference_value": 401000, "ratio": 0.3453,
          "p50_ms": 6.9, "p99_ms": 17, "cpu_us_per_op": None, "curves": []}
GROWTH = {**RESULT, "curves": [{"of": "a read", "unit": "ms", "over": "carts", "points": [[100, 2], [1000, 3]]}]}


def run(*options, build="release", cases=""):
    with tempfile.TemporaryDirectory() as directory:
        program, page = Path(directory, "bv"), Path(directory, "page.md")
        program.write_text(f"#!/bin/sh\ncase $2 in '') echo 'bv 1.0\nbuild: {build}';; {cases}\n"
                           f"growth-*) echo '{json.dumps(GROWTH)}';; *) echo '{json.dumps(RESULT)}';; esac\n")
        program.chmod(0o755)
        page.write_text(PAGE)
        result = subprocess.run([ROOT / "tools/benchmarks", program, "--page", page, *options], cwd=directory,
                                capture_output=True)
        return result.returncode, page.read_text()


class benchmarks_test(unittest.TestCase):
    def test_every_benchmark_gets_one_row_and_the_prose_stays(self):
        status, page = run()
        self.assertEqual(status, 0)
        names = re.findall(r'\{"([a-z0-9-]+)",', (ROOT / "tools/bench/benches.cpp").read_text())
        self.assertCountEqual(re.findall(r"^\| `([a-z0-9-]+)", page.split("<!--")[1], re.M), names)
        self.assertIn("| 138,000 commands/s | 401,000 (RocksDB) | 0.345 | 6.9 / 17 |  |", page)
        self.assertIn("| a read: 3 ms | 2 (carts: 100) | 1.5 |", page)
        self.assertEqual(page.split("<!--")[::2], PAGE.split("<!--")[::2])

    def test_a_headline_is_the_median_with_its_range_and_no_other_row_repeats_it(self) -> None:
        def printing(**changes):
            return f"echo '{json.dumps({**RESULT, **changes})}'"
        runs = " ".join(f"{run}) {printing(value=value, p50_ms=run)};;" for run, value in ((1, 900), (2, 500), (3, 700)))
        _, page = run("--section", "Single node", cases=f"commands) echo >>runs; case $(wc -l <runs) in {runs} esac;; "
                                                        f"hot) {printing(reference='commands')};;")
        self.assertRegex(page, r"\| `commands` \|.*\| 700 commands/s \(500 to 900\) \|.*\| 3 / 17 \|")
        self.assertRegex(page, r"\| `hot` \|.*\| `commands`, in the same run \| 0.345 \|")

    def test_one_section_is_rewritten_and_the_others_stay(self) -> None:
        for title, end in (("Chat and feed", "### Authentication"), ("Large data sets", "<!-- End")):
            status, page = run("--section", title)
            before, _, rest = page.partition(f"### {title}\n")
            self.assertEqual((status, before), (0, PAGE.partition(f"### {title}\n")[0]))
            self.assertRegex(rest.partition(end)[0], r"(?s)^\nMeasured on .*\| 138,000 commands/s \|")
            self.assertEqual(rest.partition(end)[2], PAGE.partition(end)[2])

    def test_failing_and_hanging_benchmarks_do_not_stop_the_others(self):
        status, page = run("--time-limit", "10", cases="journal) exit 1;; hot) echo text;; http) exec sleep 60;;")
        self.assertEqual(status, 1)
        for name, cell in {"journal": "failed", "hot": "failed", "http": "timed out", "sim": "138,000"}.items():
            self.assertRegex(page, rf"\| `{name}` \|.*{cell}")

    def test_nothing_starts_after_the_time_limit(self):
        status, page = run("--time-limit", "0")
        self.assertEqual(status, 1)
        self.assertRegex(page, r"\| `journal` \|.*not run")

    def test_other_builds_are_rejected(self):
        self.assertEqual(run(build="default"), (2, PAGE))


if __name__ == "__main__":
    unittest.main()
