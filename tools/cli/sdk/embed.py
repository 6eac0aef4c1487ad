#!/usr/bin/env python3
"""Makes the C++ file that holds the hand-written part of the TypeScript client: embed.py OUTPUT.cpp FILE.ts...

The files become one module, so what they import from each other is left out.
"""
import sys
from pathlib import Path


def main(output: str, *sources: str) -> None:
    whole = "\n".join(Path(name).read_text(encoding="utf-8") for name in sources)
    text = "".join(line for line in whole.splitlines(keepends=True) if not line.startswith("import type "))
    Path(output).write_text('// Made by embed.py.\n#include "tools/cli/sdk/typescript.hpp"\n\n'
                            f'std::string_view bv::tools::sdk::typescript_runtime() {{ return R"runtime({text})runtime"; }}\n',
                            encoding="utf-8")


main(*sys.argv[1:])
