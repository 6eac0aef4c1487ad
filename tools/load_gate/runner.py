"""Runs k6 on a plan."""
import contextlib
import json
import os
import secrets
import signal
import subprocess
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .memory import SAMPLES_PER_RUN, MemorySample, ScrapeError, check_memory, scrape
from .plan import Plan, k6_options
from .results import Check, Samples, read_checks, read_samples

SCRIPTS = Path(__file__).resolve().parents[1] / "k6"
THRESHOLDS_FAILED = 99  # k6's exit code
SCRAPE_INTERVAL_S_MIN = 0.5


@dataclass(frozen=True)
class Target:
    url: str
    logins: list[dict[str, str]]
    metrics_key: str
    currency: str
    checkout: dict[str, Any]


@dataclass(frozen=True)
class Outcome:
    checks: list[Check]
    samples: Samples
    memory: list[MemorySample]

    @property
    def passed(self) -> bool:
        return all(check.passed for check in self.checks)


def k6_environment(settings: dict[str, Any]) -> dict[str, str]:
    """Omits the caller's K6_* variables, which could replace the scenarios or disable the thresholds."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("K6_")}
    return inherited | {"K6_AUTO_EXTENSION_RESOLUTION": "false", "LOAD_SETTINGS": json.dumps(settings)}


def sample_memory(process: "subprocess.Popen[bytes]", plan: Plan, target: Target) -> list[MemorySample]:
    """Until the process has ended. A failed scrape leaves a gap."""
    samples: list[MemorySample] = []
    start = time.monotonic()
    while process.poll() is None:
        with contextlib.suppress(ScrapeError):
            samples.append(scrape(target.url, target.metrics_key, time.monotonic() - start))
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(max(plan.seconds / SAMPLES_PER_RUN, SCRAPE_INTERVAL_S_MIN))
    return samples


def run_test(k6: str, plan: Plan, target: Target, folder: Path) -> Outcome:
    """Writes k6's options and samples into `folder`, which must be absolute."""
    options_file, samples_file = folder / "k6-options.json", folder / "samples.csv.gz"
    options_file.write_text(json.dumps(k6_options(plan), indent=2) + "\n", encoding="utf-8")
    growth_ratio_max = plan.limits.memory_growth_ratio
    with tempfile.TemporaryDirectory(prefix="bv-load-") as private:
        logins_file, summary_file = Path(private, "logins.json"), Path(private, "summary.json")
        logins_file.write_text(json.dumps(target.logins), encoding="utf-8")
        settings = {"url": target.url, "runId": secrets.token_hex(4), "users": plan.users, "thinkSeconds": plan.think_s, "stock": plan.stock,
                    "seconds": plan.seconds, "pictures": plan.pictures, "currency": target.currency, "checkout": target.checkout,
                    "loginsFile": str(logins_file), "summaryFile": str(summary_file)}
        # The empty address disables k6's REST server. k6 splits the argument of --out at commas, so that path is relative.
        command = [k6, "run", "--no-usage-report", "--address=", "--log-format=raw", "--config", str(options_file),
                   "--out", f"csv={samples_file.name}", *([] if os.isatty(1) else ["--quiet"]), str(SCRIPTS / f"{plan.name}.js")]
        with subprocess.Popen(command, cwd=folder, env=k6_environment(settings), stdin=subprocess.DEVNULL) as process:
            # The terminal sends Ctrl-C to k6 too. On either signal it runs the teardown and writes its results.
            signal.signal(signal.SIGINT, lambda *_: None)
            signal.signal(signal.SIGTERM, lambda *_: process.terminate())
            memory = sample_memory(process, plan, target) if growth_ratio_max else []
        checks = read_checks(summary_file)
    code = process.returncode
    is_explained = code == THRESHOLDS_FAILED and not all(check.passed for check in checks)
    if not checks or (code != 0 and not is_explained):
        checks.append(Check("k6_exit_code", "0, with results", code, False))
    if growth_ratio_max:
        checks += check_memory(memory, plan.seconds, growth_ratio_max)
    return Outcome(checks, read_samples(samples_file, plan.seconds), memory)
