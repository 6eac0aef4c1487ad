"""Reads what k6 wrote: the outcome of each threshold, and the samples."""
import csv
import gzip
import json
import math
import re
from array import array
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

INTERVALS_PER_RUN = 120
DURATION_METRICS = ("request_duration", "login_duration", "delivery_duration")
COUNTERS = ("iterations", "orders_paid", "orders_cancelled", "sold_out", "messages_delivered")


@dataclass(frozen=True)
class Check:
    metric: str
    limit: str
    value: float | None  # None without enough data
    passed: bool


@dataclass
class Interval:
    durations_ms: "array[float]" = field(default_factory=lambda: array("f"))
    requests: int = 0
    failures: int = 0
    users: float = 0


@dataclass
class Samples:
    interval_s: int
    intervals: defaultdict[int, Interval] = field(default_factory=lambda: defaultdict(Interval))  # by Unix time of their start
    durations_ms: "defaultdict[str, array[float]]" = field(default_factory=lambda: defaultdict(lambda: array("f")))  # by request name
    failures: Counter[tuple[str, str]] = field(default_factory=Counter)  # by request name and cause
    counters: Counter[str] = field(default_factory=Counter)


def percentiles(values: Iterable[float], ranks: Sequence[int]) -> list[float]:
    """Interpolates between neighbours, as k6 does. There must be at least one value."""
    ordered = sorted(values)
    positions = [(len(ordered) - 1) * rank / 100 for rank in ranks]
    return [ordered[int(position)] + (ordered[math.ceil(position)] - ordered[int(position)]) * (position % 1) for position in positions]


def check_of(name: str, metric: dict[str, Any], limit: str) -> Check:
    """k6 reports 0 for a percentile or a ratio without samples, and lets it pass."""
    values = metric["values"]
    if (metric["type"] == "trend" and not values["count"]) or (metric["type"] == "rate" and not values["passes"] + values["fails"]):
        return Check(name, limit, None, False)
    return Check(name, limit, values[re.split("[<>=]", limit)[0]], metric["thresholds"][limit]["ok"])


def read_checks(summary_file: Path) -> list[Check]:
    """The file has the `metrics` that k6 passes to handleSummary. It is absent if k6 could not start the test."""
    metrics = json.loads(summary_file.read_text(encoding="utf-8")) if summary_file.exists() else {}
    return [check_of(name, metric, limit) for name, metric in sorted(metrics.items()) for limit in sorted(metric.get("thresholds", {}))]


def add_sample(samples: Samples, row: dict[str, str]) -> None:
    metric, value = row["metric_name"], float(row["metric_value"])
    interval = samples.intervals[int(row["timestamp"]) // samples.interval_s * samples.interval_s]
    if metric in DURATION_METRICS:
        samples.durations_ms[row["name"]].append(value)
    if metric == "request_duration":
        interval.durations_ms.append(value)
    elif metric == "request_failed":
        interval.requests += 1
        if value:
            interval.failures += 1
            samples.failures[row["name"], row["extra_tags"].removeprefix("cause=")] += 1
    elif metric == "vus":
        interval.users = max(interval.users, value)
    elif metric in COUNTERS:
        samples.counters[metric] += round(value)


def read_samples(csv_file: Path, seconds: int) -> Samples:
    samples = Samples(interval_s=math.ceil(seconds / INTERVALS_PER_RUN))
    try:
        with gzip.open(csv_file, "rt", encoding="utf-8", newline="") as text:
            for row in csv.DictReader(text):
                add_sample(samples, row)
    except (FileNotFoundError, EOFError):
        pass  # k6 did not start, or was killed; its exit code fails the test
    return samples
