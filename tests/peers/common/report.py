"""Markdown tables of medians and their ranges."""
from collections.abc import Iterable
from statistics import median


def number(value: float) -> str:
    return f"{value:,.0f}" if value >= 99.95 else f"{value:.3g}"


def with_range(values: Iterable[float]) -> str:
    """Such as `1.9 (1.89 to 2.11)`. A range without width is omitted."""
    runs = sorted(values)
    low, middle, high = number(runs[0]), number(median(runs)), number(runs[-1])
    return middle if low == high else f"{middle} ({low} to {high})"


def ratios(own: Iterable[float], peer: Iterable[float]) -> list[float]:
    """Within each run, because the speed of the machine drifts between runs."""
    return [numerator / denominator for numerator, denominator in zip(own, peer)]


def print_table(header: list[str], rows: list[list[str]]) -> None:
    if rows:
        print("\n".join(["", f"| {' | '.join(header)} |", "|---" * len(header) + "|", *(f"| {' | '.join(row)} |" for row in rows)]))
