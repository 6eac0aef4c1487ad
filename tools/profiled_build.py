#!/usr/bin/env python3
"""Builds with profile-guided and link-time optimization, in build-profiled/. tools/package uses it.

It builds an instrumented bv, runs the training workloads with it, and compiles everything again with their profile.
After an interruption, run it again: it keeps a profile that is of the current source files."""
import argparse
import hashlib
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import build_progress
from builds import BUILDS, ROOT, TRAINING, BuildError, compile_jobs

FOLDER = TRAINING.folder
PROGRAM, TRAINED_SOURCES = FOLDER / "bv", FOLDER / "trained-sources"
STEP_TIMEOUT_S = 600
MEMORY_PER_JOB = 4.5 * 2**30  # instrumented units need more than those of other builds
STARTED = re.compile(r'"message":"serving".*?"address":"[^"]*:(\d+)".*"message":"sample data is there"', re.S)
COMPILED_SUFFIXES = {".cpp", ".hpp", ".capnp", ".build"}

# Each protocol and application, and the write path under light and heavy load.
BENCHMARKS = ["commands", "http", "latency", "checkout", "checkout-http --clients 1", "checkout-http --clients 16", "checkout-http",
              "checkout-taxed", "access-http", "cluster-throughput", "cluster-latency", "transfers-spread", "workflow", "grpc-commands",
              "rpc-throughput", "websocket-commands", "graphql-orders", "mqtt-qos1", "telemetry", "chat-history", "webhooks", "recovery"]
# What benchmarks omit: compensation, elections, replay, retention, and reads of entities that are not in memory.
SCENARIOS = ["cancel_while_paying", "carts_end", "chat_cluster", "cluster_storm", "connector_node_loss", "device_alerts",
             "feed_timelines", "hot_merchant", "leader_crashes", "long_processor_outage"]
SHOP_PAGES = ["/api/catalog/products", "/api/orders", "/api/inventory", "/api/sagas", "/api/events?limit=100", "/metrics"]


def fingerprint_of_sources() -> str:
    digest = hashlib.sha256(Path(__file__).read_bytes())
    for top in sorted(path for path in ROOT.iterdir() if not path.name.startswith((".", "build"))):
        for path in sorted([top, *top.rglob("*")]):
            if path.suffix in COMPILED_SUFFIXES and "tests" not in path.relative_to(ROOT).parts:
                digest.update(path.read_bytes())
    return digest.hexdigest()


class Training:
    """Runs `program` in the directory `scratch`, without the caller's BV_ settings."""

    def __init__(self, program: Path, scratch: Path) -> None:
        self.program, self.scratch = program, scratch
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("BV_")}

    def run(self, *command: str | Path) -> None:
        words = " ".join(map(str, command))
        try:
            done = subprocess.run(command, cwd=self.scratch, env=self.environment, timeout=STEP_TIMEOUT_S, text=True, errors="replace",
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        except subprocess.TimeoutExpired:
            raise BuildError(f"the training step `{words}` did not end within {STEP_TIMEOUT_S} s") from None
        if done.returncode:
            raise BuildError(f"the training step `{words}` failed:\n{done.stdout[-2000:]}")

    @contextmanager
    def node(self) -> Iterator[str]:
        """A node with the sample data; yields its URL. It must stop cleanly, because it writes its profile at exit."""
        log = self.scratch / "node.log"
        settings = {"BV_HTTP_LISTEN": "127.0.0.1:0", "BV_NODE_DATA_DIR": "data", "BV_NODE_SAMPLE_DATA": "true", "BV_LOG_FORMAT": "json"}
        with log.open("w") as output, subprocess.Popen([self.program, "node"], cwd=self.scratch, env={**self.environment, **settings},
                                                       stdout=output, stderr=output) as node:
            try:
                deadline = time.monotonic() + STEP_TIMEOUT_S
                while not (started := STARTED.search(log.read_text())):
                    if node.poll() is not None or time.monotonic() > deadline:
                        raise BuildError(f"the training node did not start:\n{log.read_text()[-2000:]}")
                    time.sleep(0.1)
                yield f"http://127.0.0.1:{started[1]}"
            finally:
                node.terminate()

    def operate_shop(self) -> None:
        with self.node() as url:
            self.run(ROOT / "tools/showroom", url, "--no-pictures", "--orders", "100", "--chat", "--feed", "--support")
            self.run(self.program, "admin", "backup", "--data-dir", "data", "--to", "backup")
        with self.node() as url:
            self.run("curl", "--fail", "--silent", "--show-error", "--noproxy", "*", "--header", "X-User-Id: keeper",
                     *(url + page for page in SHOP_PAGES * 50))

    def run_all(self) -> None:
        commands = [*(f"bench {name} --seconds 2 --scale 20000" for name in BENCHMARKS),
                    *(f"sim run {name} --seed 1 --no-shrink" for name in SCENARIOS),
                    "chaos run --seconds 20 --seed 1 --network loopback --faults kill,pause"]
        print("      a shop with sample data, a backup and a restart", flush=True)
        self.operate_shop()
        for number, command in enumerate(commands, 1):
            print(f"      {number} of {len(commands)}: bv {command}", flush=True)
            self.run(self.program, *command.split())


def compile_targets(targets: list[str]) -> None:
    if build_progress.build(str(FOLDER), targets, compile_jobs(memory_per_job=MEMORY_PER_JOB)):
        raise BuildError("the build failed")


def build(targets: list[str]) -> None:
    sources = fingerprint_of_sources()
    if not TRAINED_SOURCES.exists() or TRAINED_SOURCES.read_text() != sources:
        TRAINED_SOURCES.unlink(missing_ok=True)
        print("      the instrumented build", flush=True)
        TRAINING.configure(tests=False)
        compile_targets(["bv"])
        for counts in FOLDER.rglob("*.gcda"):  # GCC would add to them
            counts.unlink()
        print("      training", flush=True)
        with tempfile.TemporaryDirectory(prefix="bv-training-", ignore_cleanup_errors=True) as scratch:
            Training(PROGRAM, Path(scratch)).run_all()
        TRAINED_SOURCES.write_text(sources)
    print("      the optimized build; most of its time is in the last steps, which link", flush=True)
    BUILDS["profiled"].configure(tests=False)
    compile_targets(targets)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("targets", nargs="*", metavar="TARGET", help="for ninja; default: all that is installed")
    try:
        build(parser.parse_args().targets)
    except BuildError as error:
        print(error, file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("\nthe build was interrupted; run the command again to continue", file=sys.stderr)
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
