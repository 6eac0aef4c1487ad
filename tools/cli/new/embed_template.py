#!/usr/bin/env python3
"""Writes the C++ source that holds the files of the projects in the subdirectories of FOLDER: embed_template.py OUTPUT FOLDER FILE…"""
import sys
from pathlib import Path


def main() -> None:
    output, folder = Path(sys.argv[1]), Path(sys.argv[2]).resolve()
    files = {Path(name).resolve().relative_to(folder) for name in sys.argv[3:]}
    if unlisted := sorted(str(path) for path in folder.glob("*/**/*") if path.is_file() and path.relative_to(folder) not in files):
        sys.exit(f"tools/cli/new/meson.build does not list {', '.join(unlisted)}")
    entries = "".join(f'      {{"{name}", R"template({(folder / name).read_text(encoding="utf-8")})template"}},\n' for name in sorted(files))
    output.write_text('#include "tools/cli/new/project.hpp"\n\n'
                      f"bv::tools::project_files bv::tools::template_files() {{\n  return {{\n{entries}  }};\n}}\n", encoding="utf-8")


if __name__ == "__main__":
    main()
