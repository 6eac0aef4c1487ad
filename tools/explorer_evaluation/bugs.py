"""Reads bugs.toml, and splits it into the bugs for tuning and those that are held back."""
import tomllib
from dataclasses import dataclass
from datetime import date
from pathlib import Path

SETS = ("tuning", "held-back")
# These check what one scenario expects, so they are not general invariants.
SCENARIO_INVARIANTS = {"expected", "awaited", "extra_effect"}


class EvaluationError(Exception):
    """The evaluation cannot continue. The message is for the user."""


@dataclass(frozen=True)
class Bug:
    name: str
    held_back: bool
    commit: str
    date: date
    origin: str
    invariant: str
    why: str
    scenario: str = ""


def read_bugs() -> list[Bug]:
    document = tomllib.loads(Path(__file__).with_name("bugs.toml").read_text(encoding="utf-8"))
    return [Bug(name, table["date"] >= document["held_back_from"], **table) for name, table in document["bug"].items()]


def select_bugs(set_name: str, names: list[str]) -> list[Bug]:
    """The named bugs of a set, or all of them. A name never reaches into the other set."""
    bugs = [bug for bug in read_bugs() if bug.held_back == (set_name == "held-back")]
    known = [bug.name for bug in bugs]
    for name in names:
        if name not in known:
            raise EvaluationError(f"the set {set_name} has no bug {name}; it has {', '.join(known)}")
    return [bug for bug in bugs if not names or bug.name in names]
