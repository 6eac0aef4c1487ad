"""Records the tests that `tools/test --all` has passed, so that the next run can skip them.

Each group has a file in its build directory with one JSON line per passed test. A line is valid only for its commit,
uncommitted changes and settings.
"""
import hashlib
import json
import os
import subprocess
import tty
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import asdict
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from builds import BUILDS, ROOT, ask_compiler
from testing.groups import Group, Test
from testing.line_coverage import counter_files
from testing.results import Cases, cases_of, name_of, output_of, say

SETTING_VARIABLES = ("BV_*", "*SAN_OPTIONS", "NODE_OPTIONS", "CXX*", "CPPFLAGS", "LDFLAGS")


def git(*arguments: str) -> bytes:
    return subprocess.run(["git", "--no-optional-locks", *arguments], cwd=ROOT, capture_output=True, check=True).stdout


def source_state() -> dict[str, str] | None:
    """The commit and a hash of the uncommitted changes, including untracked files. None without a Git checkout."""
    try:
        git("ls-files", "--error-unmatch", "meson.build")  # fails in a copy that lies inside another repository
        changes = hashlib.sha256(git("diff-index", "--patch", "--binary", "HEAD"))
        for name in git("ls-files", "-z", "--others", "--exclude-standard", "--exclude=nohup.out").split(b"\0"):
            path = ROOT / os.fsdecode(name)
            changes.update(name + hashlib.sha256(path.read_bytes() if path.is_file() else b"").digest())
        return {"commit": git("rev-parse", "HEAD").decode().strip(), "changes": changes.hexdigest()}
    except (OSError, subprocess.CalledProcessError):
        return None


def settings_hash(group: Group, tests: list[Test]) -> str:
    build = BUILDS[group.build]
    options = json.loads((build.folder / "meson-info/intro-buildoptions.json").read_text())
    variables = {name: value for name, value in os.environ.items() if any(fnmatchcase(name, pattern) for pattern in SETTING_VARIABLES)}
    settings = {
        "compiler": ask_compiler("--version"),
        "options": {option["name"]: option["value"] for option in options},
        "environment": variables | build.environment | group.environment,
        "counted tests": [test.name for test in tests if group.build == "coverage"],  # line counters are sums over all tests
    }
    return hashlib.sha256(json.dumps(settings, sort_keys=True).encode()).hexdigest()


def record_path(group: Group) -> Path:
    return BUILDS[group.build].folder / f"passed-{group.name}.jsonl"


def read_records(path: Path) -> Iterator[dict[str, Any]]:
    for line in path.read_bytes().splitlines() if path.exists() else []:
        with suppress(ValueError):  # a killed run can leave an incomplete line
            yield json.loads(line)


class Progress:
    """The records of one run. While `source` is None, it neither reuses nor records results."""

    def __init__(self, is_enabled: bool) -> None:
        self.source = source_state() if is_enabled else None
        self.keys: dict[str, dict[str, str]] = {}  # by group: the fields that make a record valid
        if is_enabled and not self.source:
            say("passed tests are not recorded, because this is not a Git checkout")

    def resume(self, group: Group, tests: list[Test]) -> dict[str, Cases]:
        """Returns those of `tests` that have already passed, and deletes invalid records. Call it before building."""
        path = record_path(group)
        # These records need the line counters of their run, which any other use of the build replaces.
        if group.build == "coverage" and not (self.source and counter_files(path.parent)):
            path.unlink(missing_ok=True)
        if not self.source:
            return {}
        key = self.keys[group.name] = {**self.source, "settings": settings_hash(group, tests)}
        records = list(read_records(path))
        if different := [field for field in key if any(record.get(field) != key[field] for record in records)]:
            say(f"{group.name}: starting again; the recorded results differ in: {', '.join(different)}")
            path.unlink()
            return {}
        names = {test.name for test in tests}
        return {record["test"]: Cases(**record["cases"]) for record in records if record["test"] in names}

    def record(self, group: Group, entry: dict[str, Any]) -> None:
        cases = cases_of(entry["result"], output_of(entry))
        if self.source and source_state() != self.source:
            self.source = None
            say("files have changed during the run (see `git status`), so further results are not recorded")
        if self.source and cases.passed and not cases.failed:
            with record_path(group).open("a") as file:
                # The newline comes first, to end an incomplete line.
                file.write("\n" + json.dumps({"test": name_of(entry), **self.keys[group.name], "cases": asdict(cases)}))

    @contextmanager
    def recording(self, group: Group, log: Path) -> Iterator[None]:
        """Records each entry that Meson writes to its JSON log during the block.

        Meson buffers a log that is a file, so a kill would lose the latest results. It writes each line at once to a
        terminal. The log is therefore a link to a pseudoterminal, and becomes a file at the end of the block."""
        if not self.source:
            yield
            return
        reader, writer = os.openpty()
        tty.setraw(writer)
        log.symlink_to(f"/proc/{os.getpid()}/fd/{writer}")
        with ThreadPoolExecutor(1) as thread:
            content = thread.submit(self.follow, group, reader)
            try:
                yield
            finally:
                log.unlink()
                os.close(writer)
                log.write_bytes(content.result())

    def follow(self, group: Group, reader: int) -> bytes:
        lines: list[bytes] = []
        with open(reader, "rb") as terminal:
            while True:
                try:
                    line = terminal.readline()
                except OSError:  # Linux reports EIO when all writers have closed the terminal
                    line = b""
                if not line.endswith(b"\n"):
                    return b"".join(lines)
                lines.append(line)
                self.record(group, json.loads(line))
