"""The report of a run: a text for the terminal, report.json, and report.html with plots by gnuplot."""
import html
import json
import subprocess
from collections.abc import Iterable, Sequence
from dataclasses import asdict
from pathlib import Path
from statistics import fmean
from typing import Any

from .memory import thirds
from .plan import Plan
from .results import percentiles
from .runner import Outcome

RANKS = (50, 95, 99)
MIB = 2**20
THIRD_NAMES = ("first (warm-up)", "second", "last")
PLOT_WIDTH, PANEL_HEIGHT = 880, 230
LIMIT_STYLE = "dashtype 2 linecolor 'red'"
STYLE = """body { font: 15px/1.5 sans-serif; max-width: 55rem; margin: 2rem auto; padding: 0 1rem; }
table { border-collapse: collapse; }
th, td { border-bottom: 1px solid #ccc; padding: .2rem .8rem; text-align: left; }
img { max-width: 100%; }"""

Curves = dict[str, list[tuple[float, float]]]


def panels(plan: Plan, outcome: Outcome) -> dict[str, Curves]:
    """The curves over seconds since the start, by the title of their panel. Empty ones are omitted."""
    width, start = outcome.samples.interval_s, min(outcome.samples.intervals, default=0)
    intervals = [(time - start, interval) for time, interval in sorted(outcome.samples.intervals.items())]
    latencies = [(time, percentiles(interval.durations_ms, RANKS)) for time, interval in intervals if interval.durations_ms]
    errors = [(time, 100 * interval.failures / interval.requests) for time, interval in intervals if interval.requests]
    chosen: dict[str, Curves] = {
        "Load": {"requests per second": [(time, interval.requests / width) for time, interval in intervals],
                 "active users": [(time, interval.users) for time, interval in intervals]},
        "Latency, ms": {**{f"p{rank}": [(time, values[index]) for time, values in latencies] for index, rank in enumerate(RANKS)},
                        "p95 limit": [(time, plan.limits.p95_ms) for time, _ in latencies]},
        "Failed requests, percent": {"failed": [(time, percent) for time, percent in errors],
                                     "limit": [(time, 100 * plan.limits.error_ratio) for time, _ in errors]},
        "Memory of the node, MiB": {"resident": [(sample.elapsed_s, sample.resident_bytes / MIB) for sample in outcome.memory]},
    }
    return {title: curves for title, curves in chosen.items() if all(curves.values())}


def gnuplot_script(chosen: dict[str, Curves]) -> str:
    end = max(time for curves in chosen.values() for points in curves.values() for time, _ in points)
    lines = [f"set terminal svg noenhanced size {PLOT_WIDTH},{len(chosen) * PANEL_HEIGHT} background 'white' font 'sans-serif,13'",
             f"set multiplot layout {len(chosen)},1", f"set xrange [0:{end or 1}]", "set xlabel 'seconds'", "set grid",
             "set lmargin 9", "set rmargin 25", "set key at graph 1.01, 1 left top Left reverse samplen 2"]
    for title, curves in chosen.items():
        top = max(value for points in curves.values() for _, value in points)
        plots = (f"'-' with lines linewidth 2 {LIMIT_STYLE if name.endswith('limit') else ''} title '{name}'" for name in curves)
        lines += [f"set title '{title}'", f"set yrange [0:{top * 1.1 or 1}]", "plot " + ", ".join(plots)]
        for points in curves.values():
            lines += [f"{time} {value}" for time, value in points] + ["e"]
    return "\n".join([*lines, "unset multiplot", ""])


def make_report(plan: Plan, url: str, outcome: Outcome) -> dict[str, Any]:
    samples = outcome.samples
    requests = [{"name": name, "count": len(durations), **{f"p{rank}_ms": value for rank, value in zip(RANKS, percentiles(durations, RANKS))}}
                for name, durations in sorted(samples.durations_ms.items())]
    memory = [{"third": name, "min_mib": min(sizes) / MIB, "mean_mib": fmean(sizes) / MIB, "max_mib": max(sizes) / MIB}
              for name, sizes in zip(THIRD_NAMES, thirds(outcome.memory, plan.seconds)) if sizes]
    return {"passed": outcome.passed, "url": url, "plan": asdict(plan), "checks": [asdict(check) for check in outcome.checks],
            "requests": requests, "counters": dict(sorted(samples.counters.items())), "memory": memory,
            "failures": [{"name": name, "cause": cause, "count": count} for (name, cause), count in samples.failures.most_common()]}


def cell_text(value: object) -> str:
    if isinstance(value, bool):
        return "passed" if value else "FAILED"
    if isinstance(value, float):
        return f"{value:.4g}" if abs(value) < 1000 else f"{value:.0f}"
    return "no data" if value is None else str(value)


def headline(report: dict[str, Any]) -> str:
    return f"Load test {report['plan']['name']} of {report['url']}: {cell_text(report['passed'])}"


def terminal_text(report: dict[str, Any]) -> str:
    checks = [f"{cell_text(check['passed'])}  {check['metric']:<20} {check['limit']:<16} {cell_text(check['value'])}" for check in report["checks"]]
    failures = [f"{failure['count']:>6}  {failure['name']}: {failure['cause']}" for failure in report["failures"]]
    return "\n".join([*checks, *(["Failed requests:", *failures] if failures else []), headline(report)])


def table(title: str, columns: Sequence[str], rows: Iterable[Iterable[object]]) -> str:
    head = "".join(f"<th>{column}</th>" for column in columns)
    body = "".join("<tr>" + "".join(f"<td>{html.escape(cell_text(cell))}</td>" for cell in row) + "</tr>\n" for row in rows)
    return f"<h2>{title}</h2>\n<table>\n<tr>{head}</tr>\n{body}</table>" if body else ""


def page(report: dict[str, Any], has_plots: bool) -> str:
    plan, title = report["plan"], html.escape(headline(report))
    peak = f"{plan['users']} users" if plan["model"] == "closed" else f"{plan['rate']:g} iterations per second"
    return "\n".join([
        '<!doctype html>\n<html lang="en">\n<meta charset="utf-8">\n<meta name="viewport" content="width=device-width">',
        f"<title>{title}</title>\n<style>{STYLE}</style>\n<h1>{title}</h1>",
        f"<p>{plan['seconds']} s in the {plan['model']} model, with up to {peak} and a think time of {plan['think_s']:g} s.</p>",
        table("Thresholds", ["Metric", "Limit", "Value", "Result"], (check.values() for check in report["checks"])),
        table("Failed requests", ["Request", "Cause", "Count"], (failure.values() for failure in report["failures"])),
        '<h2>Over time</h2>\n<img src="plots.svg" alt="Load, latency and failures over time">' if has_plots else "",
        table("Memory of the node", ["Third of the run", "Minimum, MiB", "Mean, MiB", "Maximum, MiB"], (row.values() for row in report["memory"])),
        table("Requests", ["Request", "Count", *(f"p{rank}, ms" for rank in RANKS)], (request.values() for request in report["requests"])),
        table("Totals", ["Counter", "Count"], report["counters"].items()), "</html>\n"])


def write_report(folder: Path, plan: Plan, url: str, outcome: Outcome) -> dict[str, Any]:
    """Returns the contents of report.json. If gnuplot fails, it prints why, and the page has no plots."""
    report = make_report(plan, url, outcome)
    (folder / "report.json").write_text(json.dumps(report, indent=2) + "\n", encoding="utf-8")
    has_plots = False
    if chosen := panels(plan, outcome):
        with (folder / "plots.svg").open("wb") as plots:
            has_plots = subprocess.run(["gnuplot"], input=gnuplot_script(chosen).encode(), stdout=plots).returncode == 0
    (folder / "report.html").write_text(page(report, has_plots), encoding="utf-8")
    return report
