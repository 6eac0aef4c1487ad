"""Summarizes trials as a Markdown table. A trial that did not find its bug counts with the cap."""
from statistics import fmean

from .bugs import Bug
from .results import Key, Results, Trial

STRATEGIES = ("storms", "random", "corpus", "bandit", "rl")

Row = list[dict[str, Trial]]  # of one bug: for each trial number, the trial of each strategy


def complete_rows(results: Results, bugs: list[Bug], strategies: list[str], trials: int) -> dict[Bug, Row]:
    """Only the trial numbers that all strategies have completed, so that partial results compare like with like."""
    rows = {bug: [{strategy: results.trials[Key(bug.name, strategy, number)] for strategy in strategies} for number in range(1, trials + 1)
                  if all(Key(bug.name, strategy, number) in results.trials for strategy in strategies)] for bug in bugs}
    return {bug: row for bug, row in rows.items() if row}


def count(trials: list[Trial], outcome: str) -> int:
    return sum(trial.outcome == outcome for trial in trials)


def cell(trials: list[Trial]) -> str:
    return f"{fmean(trial.seconds for trial in trials):.1f} ({count(trials, 'found')}/{len(trials)})"


def render(results: Results, rows: dict[Bug, Row], strategies: list[str]) -> str:
    columns = [[[trials[strategy] for trials in row] for row in rows.values()] for strategy in strategies]
    totals = [[trial for trials in column for trial in trials] for column in columns]
    lines = [["Bug", *(f"`{strategy}`, s (found)" for strategy in strategies)], ["---"] * (len(strategies) + 1),
             *([f"`{bug.name}`", *(cell(column[index]) for column in columns)] for index, bug in enumerate(rows)),
             ["All trials", *map(cell, totals)],
             ["Bugs found", *(f"{sum(count(trials, 'found') > 0 for trials in column)} of {len(rows)}" for column in columns)],
             ["Unrelated findings", *(str(count(trials, "unrelated")) for trials in totals)],
             ["Runs per CPU second", *(f"{sum(trial.runs for trial in trials) / sum(trial.cpu_seconds for trial in trials):.1f}"
                                       for trials in totals)]]
    settings = results.settings
    heading = f"At most {settings.cap_seconds} CPU seconds per trial, with `--seed {settings.seed}`. Machine: {settings.machine}.\n\n"
    return heading + "".join(f"| {' | '.join(line)} |\n" for line in lines)
