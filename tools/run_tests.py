#!/usr/bin/env python3
"""Builds and runs groups of tests. The last line is `N passed, N failed`.
Exit status: 0 if all passed, 1 if a test or a build failed, 2 for a wrong option or an invalid table of groups."""
import argparse
import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace

sys.dont_write_bytecode = True
from builds import BUILDS, ROOT, BuildError, build_environment, unit_times
from testing.applications import read_applications, tests_of_applications
from testing.builder import END_WITH_PARENT, Builder
from testing.groups import SUITE, Group, Test, read_groups, read_tests, table_errors
from testing.line_coverage import check_coverage, reset_counters
from testing.progress import Progress, record_path
from testing.results import Cases, Report, say

TABLE = "tests/groups.toml"
try:
    GROUPS = read_groups(ROOT / TABLE)
except (OSError, ValueError) as table_error:
    print(f"{TABLE}: {table_error}", file=sys.stderr)
    sys.exit(2)
APPLICATIONS = read_applications(ROOT)
GROUP_OF_RUN = {"plain": "default", "asan": "asan", "tsan": "tsan"}


@dataclass
class Stage:
    """Tests that start when their targets are built. A group's scripts run while its test programs are compiled, and
    its background tests use the processor time that both leave."""
    label: str
    tests: list[Test]
    is_built: Future[bool]


@dataclass
class Plan:
    group: Group
    already_passed: dict[str, Cases]
    stages: list[Stage]  # of the other tests


def parse_options() -> argparse.Namespace:
    listed = "\n".join(f"  {group.name:14} {group.about}" for group in GROUPS.values())
    parser = argparse.ArgumentParser(prog="tools/test", description=__doc__, epilog=f"groups ({TABLE}):\n{listed}",
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--group", action="append", default=[], choices=GROUPS, metavar="NAME",
                        help="run this group instead of `default` (repeatable)")
    parser.add_argument("--all", action="store_true", help="run every group; this takes hours, and resumes after an interruption")
    parser.add_argument("--restart", action="store_true", help="with --all: discard the recorded results and run every test")
    parser.add_argument("--app", action="append", default=[], choices=APPLICATIONS, metavar="NAME",
                        help=f"run only the tests of this application in the groups (repeatable): {', '.join(APPLICATIONS)}")
    parser.add_argument("--test", action="append", default=[], metavar="NAME",
                        help="run only this test, with the build and settings of the group (repeatable)")
    parser.add_argument("--without", action="append", default=[], metavar="SUITE", help="omit this Meson suite (repeatable)")
    parser.add_argument("--long", action="store_true", help="add the kill rounds to each group, at full length")
    parser.add_argument("--list", action="store_true", help="print the tests of the groups and run nothing")
    parser.add_argument("--build", metavar="TARGET", help="build this target for the groups and run nothing")
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)), metavar="N",
                        help="the number of cores to use; default: all. Memory also limits the compilers")
    parser.add_argument("--quick", action="store_true", help="the same as --group default")
    parser.add_argument("--run", action="append", default=[], choices=GROUP_OF_RUN, help="the same as --group; plain is `default`")
    parser.add_argument("--print-groups", action="store_true", help=argparse.SUPPRESS)  # tools/test installs what they need
    options = parser.parse_args()
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    if options.restart and not options.all:
        parser.error("--restart needs --all")
    return options


def chosen_groups(options: argparse.Namespace) -> list[Group]:
    names = [*(["default"] if options.quick else []), *options.group, *(GROUP_OF_RUN[run] for run in options.run)]
    groups = list(GROUPS.values()) if options.all else [GROUPS[name] for name in dict.fromkeys(names or ["default"])]
    if options.long:
        groups = [group.with_long_rounds() for group in groups]
    if options.test:
        groups = [replace(group, tests=options.test, without=[]) for group in groups]
    return [replace(group, without=[*group.without, *(SUITE + suite for suite in options.without)]) for group in groups]


def configured_tests(name: str, report: Report) -> list[Test]:
    build = BUILDS[name]
    build.configure(tests=True)
    refreshed = subprocess.run(["ninja", "-C", build.folder, "build.ninja"], env=build_environment(ROOT), capture_output=True, text=True)
    if refreshed.returncode:
        raise BuildError(f"meson could not update {build.folder.name}/:\n{refreshed.stdout[-2000:]}")
    tests = read_tests(build.folder)
    errors = [f"{TABLE}: {error}" for error in table_errors(GROUPS, name, tests)]
    for error in errors:
        say(error)
        report.fail(error)
    return tests


def request_plan(group: Group, tests: list[Test], already_passed: dict[str, Cases], builder: Builder) -> Plan:
    tests = [test for test in tests if test.name not in already_passed]
    parts = {label: [test for test in tests if group.stage_of(test) == label] for label in ("background", "scripts", "programs")}
    # The first request is compiled at full priority, so it includes what the scripts need.
    needed = parts | {"background": parts["background"] + parts["scripts"]}
    stages = [Stage(label, part, builder.request(BUILDS[group.build], (target for test in needed[label] for target in test.targets)))
              for label, part in parts.items() if part]
    return Plan(group, already_passed, stages)


@contextmanager
def running(group: Group, stage: Stage, jobs: int, progress: Progress, report: Report) -> Iterator[None]:
    """Starts the stage's tests. At the end of the block, it waits for them and reports them."""
    build = BUILDS[group.build]
    wrapper = "low_priority cpu_time" if stage.label == "background" else "cpu_time"
    log = build.folder / "meson-logs" / f"{group.name}-{stage.label}-{wrapper.split()[0]}.json"  # Meson appends the wrapper's name
    log.unlink(missing_ok=True)
    # The default tests spend a third of their time waiting for timers and the disk.
    processes = jobs + jobs // 2 if group.name == "default" else jobs
    with progress.recording(group, log):
        meson = subprocess.Popen(
            [*END_WITH_PARENT, "meson", "test", "-C", build.folder, "--no-rebuild", "--num-processes", str(processes), "--no-stdsplit",
             "--timeout-multiplier", str(build.timeout_factor), "--logbase", f"{group.name}-{stage.label}", "--wrapper", wrapper,
             *(test.name for test in stage.tests)],
            env={**os.environ, **build.environment, **group.environment, "PATH": f"{os.environ['PATH']}:{ROOT / 'tools'}"})
        try:
            yield
            status = meson.wait()
        finally:
            meson.terminate()
    entries = [json.loads(line) for line in log.read_text().splitlines()] if log.exists() else []
    failed_before = report.failed
    for entry in entries:
        report.add_test(group.name, entry)
    if len(entries) != len(stage.tests) or (status and report.failed == failed_before):
        report.fail(f"{group.name}: {len(entries)} of {len(stage.tests)} tests reported, and meson exited with {status}")


def run_group(plan: Plan, options: argparse.Namespace, progress: Progress, report: Report) -> None:
    group, stages = plan.group, plan.stages
    folder = BUILDS[group.build].folder
    began, passed, failed = time.monotonic(), report.passed, report.failed
    for name, cases in plan.already_passed.items():
        report.reuse(f"{group.name}: {name}", cases)
    with ExitStack() as background:
        for stage in stages:
            say(f"{group.name}: building in {folder.name}/ for {stage.label}: {len(stage.tests)} tests")
            if not stage.is_built.result():
                return report.fail(f"{group.name}: the build failed; the compiler's messages are above")
            if group.build == "coverage" and stage is stages[0] and not plan.already_passed:
                reset_counters(folder)
            with ExitStack() as foreground:
                (background if stage.label == "background" else foreground).enter_context(running(group, stage, options.jobs, progress, report))
    if group.requires_coverage and not options.app:
        check_coverage(folder, report)
    report.unit_times |= {f"{folder.name}/{unit}": seconds for unit, seconds in unit_times(folder).items()}
    say(f"{group.name}: {report.passed - passed} passed, {report.failed - failed} failed in {time.monotonic() - began:.0f} s")


def run(options: argparse.Namespace, report: Report) -> int | None:
    """Returns an exit status if the options ask for something other than a test run."""
    groups = chosen_groups(options)
    tests = {name: configured_tests(name, report) for name in dict.fromkeys(group.build for group in groups)}
    selected = [(group, tests_of_applications(options.app, group.select(tests[group.build]))) for group in groups]
    if unknown := set(options.test) - {test.name for known in tests.values() for test in known}:
        print(f"tools/test: no test is named '{min(unknown)}'; --list prints the names", file=sys.stderr)
        return 2
    if options.list:
        print("\n".join(f"{group.name}: {test.name}" for group, chosen in selected for test in chosen))
        return int(report.failed > 0)
    if options.restart:
        for group in groups:
            record_path(group).unlink(missing_ok=True)
    progress = Progress(is_enabled=options.all)
    already_passed = {group.name: progress.resume(group, chosen) for group, chosen in selected}
    with Builder(options.jobs) as builder:
        if options.build:
            return int(not all(builder.request(BUILDS[name], [options.build]).result() for name in tests))
        for plan in [request_plan(group, chosen, already_passed[group.name], builder) for group, chosen in selected if chosen]:
            run_group(plan, options, progress, report)
    return None


def main() -> int:
    options = parse_options()
    if options.print_groups:
        print(*(group.name for group in chosen_groups(options)))
        return 0
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the background build ends too
    began, report = time.monotonic(), Report()
    try:
        if (status := run(options, report)) is not None:
            return status
    except BuildError as error:
        report.fail(str(error))
    except KeyboardInterrupt:
        report.fail("the run was interrupted")
    if not report.passed and not report.failed:
        report.fail("no test was run")
    report.print(time.monotonic() - began)
    return int(report.failed > 0)


if __name__ == "__main__":
    sys.exit(main())
