"""Counts the test cases in the output of doctest, unittest and Node, and prints the report of a run."""
import re
from dataclasses import dataclass, field
from typing import Any

from builds import CPU_TIME, cpu_times

SLOWEST_COUNT = 10
REASON_LINES_MAX = 45
COLOUR = re.compile(r"\x1b\[[0-9;]*m")
FAILURE = re.compile(r"WARNING: ThreadSanitizer|ERROR: \w+Sanitizer|runtime error:|^(FAIL|ERROR): |: ERROR: |^\s*✖ ")


@dataclass
class Cases:
    passed: int = 0
    failed: int = 0
    skipped: list[str] = field(default_factory=list)  # each with its reason


def named_skips(names: list[str], count: int) -> list[str]:
    return names[:count] + ["a case that the test does not name"] * (count - len(names))


def doctest_cases(output: str) -> Cases | None:
    found = re.search(r"\[doctest\] test cases:\s*\d+ \|\s*(\d+) passed \|\s*(\d+) failed \|\s*(\d+) skipped", output)
    return Cases(int(found[1]), int(found[2]), named_skips([], int(found[3]))) if found else None


def unittest_cases(output: str) -> Cases | None:
    found = re.search(r"^Ran (\d+) tests? in .*\n\n(.*)", output, re.M)
    if not found:
        return None
    counts = {word: int(number) for word, number in re.findall(r"(?:\(|, )(failures|errors|skipped)=(\d+)", found[2])}
    failed = counts.get("failures", 0) + counts.get("errors", 0)
    skips = re.findall(r"^ *(\w+) \(.*\)(?: \[.*\]|\n.*)?? \.\.\. skipped (.*)$", output, re.M)
    skipped = named_skips([f"{name}: {reason}" for name, reason in skips], counts.get("skipped", 0))
    return Cases(max(0, int(found[1]) - failed - len(skipped)), failed, skipped)


def node_cases(output: str) -> Cases | None:
    counts = {word: int(number) for word, number in re.findall(r"^ℹ (pass|fail|cancelled|skipped) (\d+)$", output, re.M)}
    if len(counts) < 4:
        return None
    # Node 20 marks a skipped case with ﹣, Node 18 sometimes with ✔. Both append the reason after a #.
    skips = re.findall(r"^\s*[﹣✔] (.*?)(?: \([\d.]+ms\))? # (.*)$", output, re.M)
    skipped = named_skips([f"{name}: {reason}" for name, reason in skips], counts["skipped"])
    return Cases(counts["pass"], counts["fail"] + counts["cancelled"], skipped)


def cases_of(result: str, output: str) -> Cases:
    """`result` is Meson's verdict. A test without a summary is one case."""
    if result == "SKIP":
        return Cases(skipped=[f"all cases: {output.strip().splitlines()[-1] if output.strip() else 'no reason given'}"])
    succeeded = result in ("OK", "EXPECTEDFAIL")
    cases = doctest_cases(output) or unittest_cases(output) or node_cases(output) or Cases(passed=int(succeeded))
    if not succeeded or cases == Cases():  # a program that ran no case is a mistake
        cases.failed = max(cases.failed, 1)
    return cases


def reason_of(output: str) -> str:
    """From the first line that begins a failure or a sanitizer's report; without such a line, the end."""
    lines = output.rstrip().splitlines()
    first = next((index for index, line in enumerate(lines) if FAILURE.search(line)), max(0, len(lines) - REASON_LINES_MAX))
    return "\n".join(line[:400] for line in lines[first:first + REASON_LINES_MAX])


def name_of(entry: dict[str, Any]) -> str:
    return str(entry["name"]).rpartition(" / ")[2]


def printed_by(entry: dict[str, Any]) -> str:
    return COLOUR.sub("", entry.get("stdout", "") + entry.get("stderr", ""))


def output_of(entry: dict[str, Any]) -> str:
    return CPU_TIME.sub("", printed_by(entry))


def say(text: str) -> None:
    print(f"== {text}", flush=True)


@dataclass
class Report:
    passed: int = 0
    failed: int = 0
    skipped: list[str] = field(default_factory=list)
    reused: list[Cases] = field(default_factory=list)  # of tests that passed in an earlier run
    failures: list[str] = field(default_factory=list)
    test_times: list[tuple[float, float, str]] = field(default_factory=list)  # seconds, CPU seconds, name
    unit_times: dict[str, float] = field(default_factory=dict)

    def add_test(self, group: str, entry: dict[str, Any]) -> None:
        """`entry` is a line of Meson's testlog.json."""
        output = output_of(entry)
        name = f"{group}: {name_of(entry)}"
        cases = cases_of(entry["result"], output)
        self.passed += cases.passed
        self.skipped += [f"{name}: {case}" for case in cases.skipped]
        self.test_times.append((entry["duration"], sum(cpu_times(printed_by(entry)).values()), name))
        if cases.failed:
            self.fail(f"{name} ({entry['result']})\n{reason_of(output)}", cases.failed)

    def reuse(self, name: str, cases: Cases) -> None:
        say(f"{name}: already passed, not run again")
        self.reused.append(cases)
        self.passed += cases.passed
        self.skipped += [f"{name}: {case}" for case in cases.skipped]

    def fail(self, reason: str, count: int = 1) -> None:
        self.failed += count
        self.failures.append(reason)

    def print(self, seconds: float) -> None:
        units = sorted(((cpu, name) for name, cpu in self.unit_times.items()), reverse=True)
        say(f"the slowest compilation units; {len(units)} took {sum(self.unit_times.values()):.0f} CPU s when last compiled"
            if units else "no compilation times: every unit came from the compiler cache")
        for cpu, name in units[:SLOWEST_COUNT]:
            print(f"   {cpu:5.0f} CPU s  {name}")
        say(f"the slowest tests; {len(self.test_times)} took {sum(cpu for _, cpu, _ in self.test_times):.0f} CPU s")
        for wall, cpu, name in sorted(self.test_times, reverse=True)[:SLOWEST_COUNT]:
            print(f"   {wall:5.0f} s  {cpu:5.0f} CPU s  {name}")
        for reason in self.failures:
            say(f"failed: {reason}")
        for case in self.skipped:
            say(f"skipped: {case}")
        if self.reused:
            say(f"{sum(cases.passed for cases in self.reused)} passed cases of {len(self.reused)} tests are from an earlier run; "
                "--all --restart runs them again")
        say(f"{seconds:.0f} s in total, {len(self.skipped)} skipped")
        print(f"{self.passed} passed, {self.failed} failed")
