"""Runs clang-format for tools/tidy, but only on the files that have not passed with the same content and style."""
import hashlib
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

from tidy_tree import Source

FILES_PER_PROCESS = 100
CACHE = "build/tidy-formatted.txt"  # the hashes of the files that passed; it is not written if the folder is missing


def run_clang_format(batch: list[Source]) -> subprocess.CompletedProcess[str]:
    command = ["clang-format", "--dry-run", "--ferror-limit=1", *(str(source.path) for source in batch)]
    return subprocess.run(command, capture_output=True, text=True, errors="replace")


def rule_form(sources: list[Source], root: Path) -> Iterator[tuple[Source, int, str]]:
    """C++ has the form of .clang-format: `clang-format -i FILE` gives it"""
    if not (root / ".clang-format").exists():
        return
    version = subprocess.check_output(["clang-format", "--version"])
    style = version + (root / ".clang-format").read_bytes()
    if (needed := re.search(rb"^# Needs (version \d+)", style, re.M)) and needed[1] + b"." not in version:
        print(f"tidy: the form of C++ files is not checked, because that needs clang-format {needed[1].decode()}", file=sys.stderr)
        return
    hashes = {source: hashlib.sha256(style + source.name.encode() + source.content).hexdigest() for source in sources if source.is_cpp}
    cache = root / CACHE
    passed = set(cache.read_text().split() if cache.exists() else ()) & set(hashes.values())
    pending = [source for source in hashes if hashes[source] not in passed]
    batches = [pending[first:first + FILES_PER_PROCESS] for first in range(0, len(pending), FILES_PER_PROCESS)]
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for batch, process in zip(batches, pool.map(run_clang_format, batches)):
            if process.returncode:
                yield batch[0], 1, f"clang-format ended with {process.returncode}"
                continue
            lines = dict(re.findall(r"^(.+?):(\d+):\d+: warning: code should be clang-formatted", process.stderr, re.M))
            for source in batch:
                if line := lines.get(str(source.path)):
                    yield source, int(line), "has another form than .clang-format: `clang-format -i` gives it"
                else:
                    passed.add(hashes[source])
    with suppress(OSError):
        cache.write_text("\n".join(sorted(passed)))
