"""The coverage gate: the share of our lines that the tests have run."""
import json
import subprocess
from pathlib import Path

from builds import ROOT
from testing.results import Report, say

PERCENT_MIN = 85.0
COVERED_FOLDERS = ["base", "protocols", "storage", "runtime", "actors", "sagas", "sim", "tools"]  # generated code is not counted


def counter_files(folder: Path) -> list[Path]:
    return [path for path in folder.rglob("*.gcda") if "capnpc-bv.p" not in path.parts]  # the generator runs during the build


def reset_counters(folder: Path) -> None:
    for path in counter_files(folder):
        path.unlink()


def check_coverage(folder: Path, report: Report) -> None:
    summary = folder / "coverage.json"
    done = subprocess.run(
        ["gcovr", "--root", ROOT, "-j", "2", "--json-summary", summary, "--exclude-unreachable-branches",
         "--exclude-throw-branches", *(f"--filter={ROOT}/{name}/" for name in COVERED_FOLDERS),
         "--exclude", f"{ROOT}/.*/tests/", folder], cwd=ROOT, capture_output=True, text=True)
    if done.returncode:
        return report.fail(f"gcovr:\n{done.stderr[-2000:]}")
    measured = json.loads(summary.read_text())
    by_folder: dict[str, tuple[int, int]] = {}
    for entry in measured["files"]:
        parts = entry["filename"].split("/")
        name = "/".join(parts[:1] if parts[0] in ("base", "storage", "runtime", "sim") else parts[:2])
        covered, total = by_folder.get(name, (0, 0))
        by_folder[name] = (covered + entry["line_covered"], total + entry["line_total"])
    for name, (covered, total) in sorted(by_folder.items()):
        print(f"   {name:24} {covered:6} of {total:6} lines  {100 * covered / max(total, 1):5.1f} %")
    verdict = f"coverage: {measured['line_percent']:.1f} % of {measured['line_total']} lines"
    say(verdict)
    if measured["line_percent"] < PERCENT_MIN:
        report.fail(f"{verdict}, but at least {PERCENT_MIN:.0f} % are required")
    else:
        report.passed += 1
