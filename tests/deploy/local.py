"""What is written for other machines, moved to this one; and the nodes of tests/e2e."""
import os
import re
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests" / "e2e"))


def folder_for(test: unittest.TestCase) -> Path:
    return Path(test.enterContext(tempfile.TemporaryDirectory(prefix="bv-deploy-")))


def moved(text: str, places: dict[str, str]) -> str:
    """In one pass, the longest first."""
    return re.sub("|".join(map(re.escape, sorted(places, key=len, reverse=True))), lambda found: places[found[0]], text)


def require_loopback(config: str) -> str:
    """A config whose addresses have not all been moved is not started."""
    for host in re.findall(r'"([^"/\s]+):\d+"', config):
        assert host.lower() in ("127.0.0.1", "localhost"), f"{host} is not this machine"
    return config


def output_of(*words: object, environment: dict[str, str] | None = None, timeout_s: float = 600) -> str:
    done = subprocess.run([str(word) for word in words], capture_output=True, text=True, timeout=timeout_s, env={**os.environ, **(environment or {})})
    assert done.returncode == 0, f"{words} ended with {done.returncode}:\n{done.stdout[-3000:]}{done.stderr[-3000:]}"
    return done.stdout


def key_of(program: Path, data_dir: Path) -> str:
    """A customer's. A new cluster is ready a moment before its nodes know that they all understand auth mode jwt."""
    deadline = time.monotonic() + 120
    while True:
        try:
            return output_of(program, "access", "key", "ada", "--role", "customer", "--data-dir", data_dir).strip()
        except AssertionError as why:
            if "cluster_upgrading" not in str(why) or time.monotonic() > deadline:
                raise
