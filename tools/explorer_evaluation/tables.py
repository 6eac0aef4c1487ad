"""Summarizes trials as Markdown tables. A trial that did not find its bug counts with the cap."""
import random
from collections import Counter
from collections.abc import Iterable
from statistics import fmean

from .bugs import Bug
from .results import Key, Results, Trial

BASELINES = ("storms", "random")
STRATEGIES = (*BASELINES, "corpus", "bandit", "rl")
RESAMPLES = 2000
SECONDS_MIN = 0.001  # keeps ratios finite

Row = list[dict[str, Trial]]  # of one bug: for each trial number, the trial of each strategy


def complete_rows(results: Results, bugs: list[Bug], strategies: list[str], trials: int) -> dict[Bug, Row]:
    """Only the trial numbers that all strategies have completed, so that partial results compare like with like."""
    rows = {bug: [{strategy: results.trials[Key(bug.name, strategy, number)] for strategy in strategies} for number in range(1, trials + 1)
                  if all(Key(bug.name, strategy, number) in results.trials for strategy in strategies)] for bug in bugs}
    return {bug: row for bug, row in rows.items() if row}


def capped_mean(rows: Iterable[Row], strategy: str) -> float:
    return max(SECONDS_MIN, fmean(fmean(trials[strategy].seconds for trials in row) for row in rows))


def resampled_means(rows: list[Row], strategies: list[str]) -> list[dict[str, float]]:
    """A bootstrap that draws bugs and then their trials. All strategies get the same draws, so ratios are paired."""
    generator = random.Random(0)
    means = []
    for _ in range(RESAMPLES):
        sample = [generator.choices(row, k=len(row)) for row in generator.choices(rows, k=len(rows))]
        means.append({strategy: capped_mean(sample, strategy) for strategy in strategies})
    return means


def with_interval(value: float, samples: Iterable[float], digits: int) -> str:
    ordered = sorted(samples)
    tail = len(ordered) // 40  # 2.5 % on each side
    return f"{value:.{digits}f} ({ordered[tail]:.{digits}f} to {ordered[-1 - tail]:.{digits}f})"


def found_within(rows: Iterable[Row], strategy: str, seconds: float) -> int:
    return sum(trials[strategy].outcome == "found" and trials[strategy].seconds <= seconds for row in rows for trials in row)


def table(header: list[str], lines: list[list[str]]) -> str:
    return "\n".join([f"| {' | '.join(header)} |", "|" + "---|" * len(header), *(f"| {' | '.join(line)} |" for line in lines)])


def summary_table(rows: list[Row], strategies: list[str], baseline: str | None, cap: int) -> str:
    means = resampled_means(rows, strategies)
    times = [cap / 12, cap / 4, cap / 2, cap]
    total = sum(map(len, rows))
    lines = []
    for strategy in strategies:
        mean = capped_mean(rows, strategy)
        ratio = ""
        if baseline and strategy != baseline:
            ratio = with_interval(mean / capped_mean(rows, baseline), (sample[strategy] / sample[baseline] for sample in means), 2)
        lines.append([f"`{strategy}`", with_interval(mean, (sample[strategy] for sample in means), 1), ratio,
                      f"{sum(found_within([row], strategy, cap) > 0 for row in rows)} of {len(rows)}",
                      *(f"{100 * found_within(rows, strategy, seconds) / total:.0f} %" for seconds in times)])
    return table(["Strategy", "Capped mean, s (95 % interval)", f"Ratio to `{baseline}`" if baseline else "Ratio", "Bugs found",
                  *(f"Trials found by {seconds:.3g} s" for seconds in times)], lines)


def bug_table(rows: dict[Bug, Row], strategies: list[str], cap: int) -> str:
    def cell(row: Row, strategy: str) -> str:
        return f"{capped_mean([row], strategy):.1f} ({found_within([row], strategy, cap)}/{len(row)})"

    return table(["Bug", "Origin", *(f"`{strategy}`, s (found)" for strategy in strategies)],
                 [[f"`{bug.name}`", bug.origin, *(cell(row, strategy) for strategy in strategies)] for bug, row in rows.items()])


def loss_table(rows: dict[Bug, Row], learners: list[str], baselines: list[str]) -> str:
    """A loss is a bug that any baseline finds sooner, whichever baseline is stronger overall."""
    lines = []
    for strategy in learners:
        losses = []
        for bug, row in rows.items():
            best, baseline = min((capped_mean([row], name), name) for name in baselines)
            if (mean := capped_mean([row], strategy)) > best:
                losses.append(f"`{bug.name}` ({mean:.1f} s, `{baseline}` {best:.1f} s)")
        lines.append([f"`{strategy}`", str(len(losses)), ", ".join(losses)])
    return table(["Strategy", "Losses", "Bugs that a baseline finds sooner"], lines)


def render(results: Results, rows: dict[Bug, Row], strategies: list[str]) -> str:
    settings = results.settings
    all_rows = list(rows.values())
    baselines = [strategy for strategy in strategies if strategy in BASELINES]
    learners = [strategy for strategy in strategies if strategy not in BASELINES]
    stronger = min(baselines, key=lambda strategy: capped_mean(all_rows, strategy)) if baselines else None
    parts = [f"{len(rows)} bugs and {sum(map(len, all_rows))} trials per strategy, of at most {settings.cap_seconds} CPU seconds each, "
             f"with `--seed {settings.seed}`.\nMachine: {settings.machine}.",
             summary_table(all_rows, strategies, stronger, settings.cap_seconds), bug_table(rows, strategies, settings.cap_seconds)]
    if baselines and learners:
        parts.append(loss_table(rows, learners, baselines))
    if unfound := [bug for bug, row in rows.items() if not any(found_within([row], strategy, settings.cap_seconds) for strategy in strategies)]:
        parts.append("No strategy found these bugs, which may be outside the search space:\n\n" + "\n".join(f"- `{bug.name}`" for bug in unfound))
    unrelated = Counter(strategy for row in all_rows for trials in row for strategy, trial in trials.items() if trial.outcome == "unrelated")
    if unrelated:
        parts.append("Trials with an unrelated finding: " + ", ".join(f"{count} of `{strategy}`" for strategy, count in unrelated.items()) + ".")
    return "\n\n".join(parts) + "\n"
