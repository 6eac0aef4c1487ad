#!/usr/bin/env python3
"""Builds the applications outside of the tree, and packs them into a C++ file.

    make.py OUTPUT.cpp DEPFILE WORK_DIR NODE_MODULES CLIENT_OF_TREE [APP...]

It packs the console and the pages of each APP. WORK_DIR/tree is then a copy of the sources of all pages, with their
packages and their client, as a type checker needs it.
"""
import os
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
WEB = "protocols/web"
NOT_SOURCES = ["node_modules", "dist", "client.ts", "__pycache__", "*.cpp", "*.hpp", "*.md"]
OTHER_SOURCES = ["actors/tsconfig.json", "deploy/sli-targets.yaml"]  # the console imports the targets


def sources(folder: Path) -> list[Path]:
    """With the folders, whose times change when a file comes or goes."""
    inside = [path for path in sorted(folder.iterdir()) if not any(map(path.match, NOT_SOURCES))]
    return [folder, *(found for path in inside for found in (sources(path) if path.is_dir() else [path]))]


def main() -> None:
    output, depfile, work, modules, client_of_tree, *apps = sys.argv[1:]
    tree = Path(work).resolve() / "tree"
    shutil.rmtree(tree, ignore_errors=True)
    inputs = [path for folder in [ROOT / WEB, *sorted(ROOT.glob("actors/*/web"))] for path in sources(folder)]
    inputs += [ROOT / name for name in OTHER_SOURCES]
    for source in filter(Path.is_file, inputs):
        target = tree / source.relative_to(ROOT)
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, target)
    (tree / "node_modules").symlink_to(Path(modules).resolve())
    copy = tree / WEB
    environment = {**os.environ, "APPS": ",".join(apps)}
    (copy / "shared/client.ts").write_bytes(subprocess.check_output([Path(client_of_tree).resolve(), ROOT]))
    subprocess.run(["node", tree / "node_modules/vite/bin/vite.js", "build"], cwd=copy, env=environment, check=True)
    subprocess.run([sys.executable, ROOT / "protocols/http/embed/embed.py", output, "bv::web::built_in_files", work, copy / "dist"], check=True)
    contracts = [path for folder in ["base", "protocols", "actors"] for path in sorted((ROOT / folder).rglob("*.capnp"))]
    # The time of an application's folder changes when it gets its first page.
    inputs += [*contracts, *(ROOT / "actors" / app for app in apps)]
    Path(depfile).write_text(f"{output}: " + " ".join(str(path).replace(" ", "\\ ") for path in inputs) + "\n")


try:
    main()
except subprocess.CalledProcessError as failed:
    sys.exit(failed.returncode)  # it has said why
