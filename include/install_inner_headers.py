#!/usr/bin/env python3
"""An install script for Meson: copies the headers that the given ones include, directly or indirectly.

    install_inner_headers.py DIRECTORY SOURCE_ROOT BUILD_ROOT HEADER ...

DIRECTORY is absolute or relative to the prefix. A header is found in the source tree or, if generated, in the build.
"""
import os
import re
import shutil
import sys
from pathlib import Path

INCLUDE = re.compile(r'^#include "(.*)"', re.M)


def inner_headers(public: list[Path], roots: list[Path]) -> dict[str, Path]:
    """The files by the path with which they are included."""
    found: dict[str, Path] = {}
    pending = list(public)
    while pending:
        header = pending.pop()
        for name in set(INCLUDE.findall(header.read_text(encoding="utf-8"))) - found.keys():
            candidates = [root / name for root in roots if (root / name).is_file()]
            if not candidates:
                sys.exit(f"{header} includes {name}, which does not exist")
            found[name] = candidates[0]
            pending.append(candidates[0])
    return found


def main(directory: str, source_root: str, build_root: str, *public: str) -> None:
    destination = Path(os.environ.get("DESTDIR", "") + os.path.join(os.environ["MESON_INSTALL_PREFIX"], directory))
    os.umask(0o022)
    for name, source in inner_headers([Path(header) for header in public], [Path(source_root), Path(build_root)]).items():
        target = destination / name
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(source, target)
        target.chmod(0o644)


if __name__ == "__main__":
    main(*sys.argv[1:])
