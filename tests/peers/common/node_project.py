"""Installs Node and the npm packages of a comparison into build-peers/, so that nothing is written beside its sources."""
import argparse
import os
import shutil
from pathlib import Path

from bv_node import ROOT
from command_line import progress
from processes import output_of

BUILD = ROOT / "build-peers"
NODE_PACKAGE = "nodejs>=24"  # runs TypeScript files; Debian 12 has version 18
NODE = BUILD / "node/bin/node"


def require_micromamba(parser: argparse.ArgumentParser, *programs: Path) -> None:
    if not all(program.exists() for program in programs) and not shutil.which("micromamba"):
        parser.error(f"micromamba is missing: put it in PATH to install {' and '.join(program.name for program in programs)} from conda-forge")


def install_program(program: Path, package: str) -> None:
    """`program` is PREFIX/bin/NAME. Its directory becomes the first in PATH."""
    if not program.exists():
        progress(f"installing {package} from conda-forge into {program.parents[1]}")
        output_of("micromamba", "create", "-q", "-y", "-p", program.parents[1], "-c", "conda-forge", package)
    os.environ["PATH"] = f"{program.parent}{os.pathsep}{os.environ['PATH']}"


def install_project(source: Path) -> Path:
    """Returns a copy of the directory that has the packages of its lock file."""
    install_program(NODE, NODE_PACKAGE)
    copy = Path(shutil.copytree(source, BUILD / source.name, dirs_exist_ok=True))
    lock, installed = (source / "package-lock.json").read_bytes(), copy / "node_modules/.installed-lock"
    if not installed.exists() or installed.read_bytes() != lock:
        progress(f"installing npm packages into {copy}")
        output_of("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", cwd=copy)
        installed.write_bytes(lock)
    return copy
