"""The results of an evaluation: one JSON line with its settings, then one line for each completed trial."""
import fcntl
import hashlib
import json
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import BinaryIO

from .bugs import EvaluationError

FILE_NAME = "trials.jsonl"


@dataclass(frozen=True)
class Settings:
    program_sha256: str
    cap_seconds: int
    seed: int
    machine: str


@dataclass(frozen=True)
class Key:
    bug: str
    strategy: str
    number: int

    def seed(self, settings: Settings) -> int:
        """Independent of the other trials, so that a subset or a resumed evaluation uses the same seeds."""
        digest = hashlib.sha256(f"{settings.seed} {self.bug} {self.number}".encode()).digest()
        return int.from_bytes(digest[:4], "big") // 2 + 1


@dataclass(frozen=True)
class Trial:
    outcome: str  # found, missed, or unrelated: replays do not show that the bug causes the finding
    seconds: float  # of CPU until the detection; the cap unless the bug was found
    runs: int
    invariant: str
    cpu_seconds: float  # of the whole search


@dataclass
class Results:
    settings: Settings
    trials: dict[Key, Trial]


def parse(content: bytes, path: Path) -> Results | None:
    """Ignores a last line that an interruption has left incomplete."""
    results: Results | None = None
    for number, line in enumerate(content.split(b"\n")[:-1], 1):
        try:
            fields = json.loads(line)
            if results is None:
                results = Results(Settings(**fields), {})
            else:
                results.trials[Key(**fields["key"])] = Trial(**fields["trial"])
        except (ValueError, TypeError, KeyError):
            raise EvaluationError(f"{path}:{number}: not a result of tools/evaluate_explorer") from None
    return results


def read_results(directory: Path) -> Results:
    path = directory / FILE_NAME
    results = parse(path.read_bytes(), path) if path.exists() else None
    if results is None:
        raise EvaluationError(f"{directory} has no results: run the trials first")
    return results


def append_line(file: BinaryIO, fields: object) -> None:
    file.write(json.dumps(fields).encode() + b"\n")
    file.flush()


def append_trial(file: BinaryIO, key: Key, trial: Trial) -> None:
    append_line(file, {"key": asdict(key), "trial": asdict(trial)})


def resume(file: BinaryIO, path: Path, wanted: Settings, any_seed: bool) -> Results:
    """Locks `file`, which is open for appending. Its results must have been measured with the same settings."""
    try:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise EvaluationError(f"another evaluation is writing {path}") from None
    file.seek(0)
    content = file.read()
    results = parse(content, path)
    if results is not None:
        stored = results.settings
        for name, differs in (("program", stored.program_sha256 != wanted.program_sha256), ("--cap", stored.cap_seconds != wanted.cap_seconds),
                              ("--seed", not any_seed and stored.seed != wanted.seed), ("machine", stored.machine != wanted.machine)):
            if differs:
                raise EvaluationError(f"{path} was measured with another {name}: remove it, or pass another directory as --results")
    file.truncate(content.rfind(b"\n") + 1)
    if results is None:
        append_line(file, asdict(wanted))
    return results or Results(wanted, {})
