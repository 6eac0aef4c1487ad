#!/usr/bin/env python3
"""Builds the applications outside of the tree, and packs them into a C++ file.

    make.py OUTPUT.cpp DEPFILE WORK_DIR NODE_MODULES CLIENT_OF_TREE

WORK_DIR/web is then a copy of this folder with its packages and its client, as a type checker needs it.
"""
import shutil
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent
NOT_SOURCES = ["node_modules", "dist", "client.ts"]
TARGETS = "deploy/sli-targets.yaml"  # the console imports it


def sources(folder: Path) -> list[Path]:
    """With the folders, whose times change when a file comes or goes."""
    inside = [path for path in sorted(folder.iterdir()) if path.name not in NOT_SOURCES]
    return [folder, *(found for path in inside for found in (sources(path) if path.is_dir() else [path]))]


def main() -> None:
    output, depfile, work, modules, client_of_tree = sys.argv[1:]
    copy = Path(work).resolve() / "web"
    shutil.rmtree(copy, ignore_errors=True)
    shutil.copytree(HERE, copy, ignore=shutil.ignore_patterns(*NOT_SOURCES))
    (copy.parent / TARGETS).parent.mkdir(exist_ok=True)
    shutil.copy(ROOT / TARGETS, copy.parent / TARGETS)
    (copy / "node_modules").symlink_to(Path(modules).resolve())
    (copy / "shared/client.ts").write_bytes(subprocess.check_output([Path(client_of_tree).resolve(), ROOT]))
    subprocess.run(["node", "node_modules/vite/bin/vite.js", "build"], cwd=copy, check=True)
    subprocess.run([sys.executable, ROOT / "protocols/http/embed/embed.py", output, "bv::web::built_in_files", work, copy / "dist"], check=True)
    contracts = [path for folder in ["base", "protocols", "actors"] for path in sorted((ROOT / folder).rglob("*.capnp"))]
    inputs = [*sources(HERE), *contracts, ROOT / TARGETS]
    Path(depfile).write_text(f"{output}: " + " ".join(str(path).replace(" ", "\\ ") for path in inputs) + "\n")


try:
    main()
except subprocess.CalledProcessError as failed:
    sys.exit(failed.returncode)  # it has said why
