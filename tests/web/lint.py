#!/usr/bin/env python3
"""lint.py BUILT_TREE NODE_MODULES GRAFANA_MODULES: the type checker and the linter over the applications, their tests and the dashboards."""
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
HARNESS = "tests/protocols/access/clients/node.mjs"
DASHBOARDS = "deploy/grafana/src"  # part of the project tests/web, which saves a run of tsc
K6_SCRIPTS = "tools/k6"  # only linted, because k6's modules have no types here


def main() -> int:
    built, modules, grafana_modules = (Path(said).resolve() for said in sys.argv[1:])
    # Both find packages beside the sources only.
    with tempfile.TemporaryDirectory() as folder:
        tree = Path(folder)
        shutil.copytree(built, tree, symlinks=True, dirs_exist_ok=True, ignore=shutil.ignore_patterns("dist"))
        shutil.copytree(ROOT / "tests/web", tree / "tests/web", ignore=shutil.ignore_patterns("node_modules"))
        (tree / HARNESS).parent.mkdir(parents=True)
        shutil.copy(ROOT / HARNESS, tree / HARNESS)
        (tree / "tests/node_modules").symlink_to(modules)
        for tests in ROOT.glob("actors/*/tests/web"):
            shutil.copytree(tests, tree / tests.relative_to(ROOT))
            (tree / tests.relative_to(ROOT)).with_name("node_modules").symlink_to(modules)
        shutil.copytree(ROOT / DASHBOARDS, tree / DASHBOARDS)
        shutil.copytree(ROOT / K6_SCRIPTS, tree / K6_SCRIPTS)
        (tree / "deploy/node_modules").symlink_to(grafana_modules)
        for path in (ROOT / DASHBOARDS).glob("*.mjs"):
            assert path.read_text().startswith("// @ts-check"), f"{path} must start with // @ts-check, or tsc ignores its errors"
        tools = modules / ".bin"
        commands: list[list[str | Path]] = [
            [tools / "tsc", "-p", "actors"],  # includes protocols/web
            [tools / "tsc", "-p", "tests/web"],
            [tools / "oxlint", "--deny-warnings", "-c", "tests/web/.oxlintrc.json", "--ignore-pattern", "client.ts",
             "--ignore-pattern", "node_modules", "actors", "protocols/web", "tests/web", DASHBOARDS, K6_SCRIPTS],
        ]
        return max([subprocess.run(command, cwd=tree).returncode != 0 for command in commands])


sys.exit(main())
