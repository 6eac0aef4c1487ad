"""The files that a user supplies: thresholds and logins."""
import math
from dataclasses import dataclass
from pathlib import Path

import yaml

LIMIT_MAXIMA = {"p95_ms": math.inf, "error_ratio": 1, "memory_growth_ratio": math.inf}


class UsageError(Exception):
    pass


@dataclass(frozen=True)
class Limits:
    p95_ms: float
    error_ratio: float
    memory_growth_ratio: float | None = None


def read_text(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8-sig")
    except (OSError, UnicodeError) as error:
        raise UsageError(f"cannot read {path}: {error}") from error


def read_limits(path: Path, name: str, names: list[str]) -> Limits:
    """The keys of `load.NAME`, and those of `load.default` that it omits. `names` are all tests."""
    try:
        document = yaml.safe_load(read_text(path))
    except yaml.YAMLError as error:
        raise UsageError(f"{path}: {error}") from error
    entries = document.get("load") if isinstance(document, dict) else None
    if not isinstance(entries, dict):
        raise UsageError(f"{path}: the section `load` is missing")
    for test, entry in entries.items():
        if test not in ("default", *names) or not isinstance(entry, dict):
            raise UsageError(f"{path}: load.{test}: expected the limits of one of: default, {', '.join(names)}")
        for key, value in entry.items():
            if key not in LIMIT_MAXIMA:
                raise UsageError(f"{path}: load.{test}.{key}: unknown key; the keys are {', '.join(LIMIT_MAXIMA)}")
            if type(value) not in (int, float) or not 0 < value < LIMIT_MAXIMA[key]:
                bounds = "between 0 and 1" if LIMIT_MAXIMA[key] == 1 else "above 0"
                raise UsageError(f"{path}: load.{test}.{key}: expected a number {bounds}, not {value!r}")
    values = entries.get("default", {}) | entries.get(name, {})
    required = [key for key in LIMIT_MAXIMA if key != "memory_growth_ratio" or name == "soak"]
    if missing := [key for key in required if key not in values]:
        raise UsageError(f"{path}: neither load.{name} nor load.default has {missing[0]}")
    return Limits(**{key: values[key] for key in required})


def read_logins(path: Path, count: int) -> list[dict[str, str]]:
    """The first `count` logins. A line is `EMAIL PASSWORD`, or an API key or token. Messages quote neither."""
    logins: dict[str, dict[str, str]] = {}
    for number, line in enumerate(read_text(path).splitlines(), 1):
        if not line.strip() or line.startswith("#"):
            continue
        first, _, password = line.lstrip().partition(" ")
        is_account = "@" in first
        if is_account != bool(password.strip()):
            raise UsageError(f"{path}:{number}: expected `EMAIL PASSWORD` or an API key")
        principal = first.lower() if is_account else first
        if principal in logins:
            raise UsageError(f"{path}:{number}: this login is listed twice, but users cannot share a cart")
        logins[principal] = {"email": first, "password": password} if is_account else {"token": first}
    if len(logins) < count:
        raise UsageError(f"{path} has {len(logins)} logins, but the test needs {count}: add logins, or lower --users")
    return list(logins.values())[:count]
