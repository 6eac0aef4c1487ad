"""Runs the program: one search for one planted bug, or the scenario that was written for a bug."""
import asyncio
import contextlib
import json
import os
import shlex
import shutil
import signal
import tempfile
from pathlib import Path
from typing import Any

from .bugs import SCENARIO_INVARIANTS, Bug, EvaluationError
from .results import Key, Settings, Trial

WALL_SECONDS_MIN = 600
WALL_PER_CPU_SECOND_MAX = 20
BUDGET_USED_MIN = 0.9  # a search that ends earlier without a finding did not get equal CPU time
SLOW_RUN_SECONDS = 10  # half the CPU time after which the explorer reports a run as `ends`


async def run_sim(program: Path, arguments: list[str], directory: str, wall_seconds_max: int = WALL_SECONDS_MIN) -> list[Any]:
    """The JSON lines of `PROGRAM sim ARGUMENTS`. A cancellation ends the process and its workers."""
    command = [str(program), "sim", *arguments, "--no-shrink", "--jobs", "1", "--out", directory, "--json"]
    process = await asyncio.create_subprocess_exec(*command, stdin=asyncio.subprocess.DEVNULL, stdout=asyncio.subprocess.PIPE,
                                                   stderr=asyncio.subprocess.PIPE, env={**os.environ, "TMPDIR": directory},
                                                   process_group=0)
    try:
        output, errors = await asyncio.wait_for(process.communicate(), wall_seconds_max)
    except asyncio.TimeoutError:
        raise EvaluationError(f"{shlex.join(command)} did not end within {wall_seconds_max} s") from None
    finally:
        if process.returncode is None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            await process.communicate()
    if process.returncode in (0, 1) and output.strip():
        with contextlib.suppress(ValueError):
            return [json.loads(line) for line in output.splitlines()]
    raise EvaluationError(f"{shlex.join(command)} gave no result (exit code {process.returncode}): {errors.decode(errors='replace').strip()}")


async def run_scenario(program: Path, scenario: str, bug: Bug, planted: bool) -> list[Any]:
    """The verdict of each seed."""
    with tempfile.TemporaryDirectory() as directory:
        return await run_sim(program, ["run", scenario, *bug.arguments(Path(directory), planted)], directory)


def general_violations(verdict: Any) -> set[str]:
    return {violation["invariant"] for violation in verdict["violations"]} - SCENARIO_INVARIANTS


def is_caused_by_bug(finding: Any, verdict_without_bug: Any) -> bool:
    invariant = finding["invariant"]
    if not finding["reproduced"] and invariant != "crashes":  # a use after free may crash in only one of two processes
        return False
    if invariant == "ends" and verdict_without_bug["cpu_seconds"] > SLOW_RUN_SECONDS:
        return False
    return invariant not in SCENARIO_INVARIANTS and not general_violations(verdict_without_bug)


async def run_trial(program: Path, bug: Bug, key: Key, settings: Settings, findings: Path) -> Trial:
    """Searches from an empty corpus and model, and copies the scenario of a finding to the directory `findings`."""
    cap = settings.cap_seconds
    name = f"{key.bug}-{key.strategy}-{key.number}"
    with tempfile.TemporaryDirectory() as directory:
        arguments = ["explore", "--strategy", key.strategy, *bug.arguments(Path(directory), planted=True), *bug.search_arguments(),
                     "--cpu-seconds", str(cap), "--seed", str(key.seed(settings)), "--stop-at-first", "--no-state"]
        report = (await run_sim(program, arguments, directory, max(WALL_SECONDS_MIN, WALL_PER_CPU_SECOND_MAX * cap)))[-1]
        if not report["findings"]:
            if report["interrupted"] or report["cpu_seconds"] < BUDGET_USED_MIN * cap:
                raise EvaluationError(f"trial {name} ended after {report['cpu_seconds']:.1f} of {cap} CPU seconds without a finding")
            return Trial("missed", cap, report["runs"], "", report["cpu_seconds"])
        finding = report["findings"][0]
        scenario = findings / f"{name}.toml"
        findings.mkdir(exist_ok=True)
        shutil.copyfile(finding["file"], scenario)
    if not is_caused_by_bug(finding, (await run_scenario(program, str(scenario), bug, planted=False))[0]):
        return Trial("unrelated", cap, report["runs"], finding["invariant"], report["cpu_seconds"])
    # The last run may end after the cap.
    outcome = "found" if finding["cpu_seconds"] <= cap else "missed"
    return Trial(outcome, min(finding["cpu_seconds"], cap), report["runs"], finding["invariant"], report["cpu_seconds"])


async def check_scenarios(program: Path, bugs: list[Bug], root: Path) -> bool:
    """Whether a general invariant sees each bug in the scenario that was written for it."""
    passed = True
    for bug in bugs:
        if not bug.scenario:
            print(f"{bug.name}: has no scenario", flush=True)
            continue
        scenario = str(root / bug.scenario) if bug.scenario.endswith(".toml") else bug.scenario
        seeds = [general_violations(verdict) for verdict in await run_scenario(program, scenario, bug, planted=True)]
        invariants = ", ".join(sorted({name for seed in seeds for name in seed}))
        print(f"{bug.name}: {sum(map(bool, seeds))} of {len(seeds)} seeds violate {invariants or 'a general invariant'}", flush=True)
        passed = passed and any(seeds)
    return passed
