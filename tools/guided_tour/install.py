"""Installs and builds what the chosen steps need. With everything there, it needs neither root nor a network."""
import os
import shutil
import subprocess
import sys
from pathlib import Path

from .steps import Step
from .terminal import Failure, write

ROOT = Path(__file__).resolve().parents[2]
TOUR_FOLDER = ROOT / "build-tour"
RABBITMQ_FOLDER = ROOT / "build-rabbitmq"
# tools/packages lists them too, with their purposes.
PACKAGES = ["curl", "npm", "kcat", "mosquitto-clients", "zbar-tools", "python3-pika", "python3-websocket", "python3-zeep"]


def modules_of(npm_project: str) -> Path:
    return TOUR_FOLDER / Path(npm_project).name / "node_modules"


def run_or_fail(purpose: str, *command: str | Path, folder: Path = ROOT) -> None:
    if subprocess.run(command, cwd=folder).returncode:
        raise Failure(f"could not {purpose}")


def call_install_script(purpose: str, *call: str) -> None:
    run_or_fail(purpose, "bash", "-c", 'set -euo pipefail; . tools/install.sh; "$@"', "bash", *call)


def install_npm_project(npm_project: str) -> None:
    source, target = ROOT / npm_project, modules_of(npm_project).parent
    lock, stamp = (source / "package-lock.json").read_bytes(), modules_of(npm_project) / ".installed"
    if stamp.exists() and stamp.read_bytes() == lock:
        return
    write(f"installing the npm packages of {npm_project}")
    target.mkdir(parents=True, exist_ok=True)
    for name in ("package.json", "package-lock.json"):
        shutil.copyfile(source / name, target / name)
    run_or_fail("install the npm packages", "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error", folder=target)
    stamp.write_bytes(lock)


def unpack_rabbitmq() -> None:
    if (RABBITMQ_FOLDER / "usr").exists():
        return
    write(f"unpacking RabbitMQ into {RABBITMQ_FOLDER.name}")
    call_install_script("unpack RabbitMQ", "unpack_rabbitmq")
    if not (RABBITMQ_FOLDER / "usr").exists():
        raise Failure("could not download RabbitMQ; only the step `partners` needs it")


def build() -> Path:
    call_install_script("install the packages of the build", "install_packages")
    write("bringing build/bv up to date")
    if not (ROOT / "build/build.ninja").exists():  # an existing build keeps its type
        run_or_fail("configure the build", sys.executable, "-B", "tools/builds.py", "default")
    run_or_fail("build bv", sys.executable, "-B", "tools/build_progress.py", "build", "bv")
    return ROOT / "build/bv"


def prepare(steps: list[Step]) -> Path:
    """Returns the program. The downloads come first, so that a missing network does not show only after the build."""
    try:
        call_install_script("install the clients", "install_missing", *PACKAGES)
        for npm_project in sorted({step.npm_project for step in steps if step.npm_project}):
            install_npm_project(npm_project)
        if any(step.needs_brokers for step in steps):
            unpack_rabbitmq()
        return Path(os.environ["BV_BINARY"]).resolve() if os.environ.get("BV_BINARY") else build()
    except OSError as error:
        raise Failure(f"could not install what the tour needs: {error}") from error
