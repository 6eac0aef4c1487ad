#!/usr/bin/env python3
"""Makes a C++ file that holds the files of a page, packed, so that the program is one file.

    embed.py OUTPUT.cpp FUNCTION WORK_DIR FILE[=NAME]...

FUNCTION, as bv::rest::docs_assets, then gives them. The bytes are put in by the assembler (.incbin): as an array in C++ they would cost more to compile than the
rest of the folder.
"""
import gzip
import hashlib
import sys
from pathlib import Path

TYPES = {".html": "text/html; charset=utf-8", ".js": "text/javascript; charset=utf-8",
         ".css": "text/css; charset=utf-8", ".png": "image/png", "": "text/plain; charset=utf-8"}


def main() -> None:
    output, function, work = sys.argv[1:4]
    space, _, own_name = function.rpartition("::")
    folder = Path(work).resolve()
    folder.mkdir(parents=True, exist_ok=True)
    lines = ["// Made by embed.py.", '#include "protocols/http/pages/assets.hpp"', ""]
    rows = []
    for index, said in enumerate(sys.argv[4:]):
        path, _, name = said.rpartition("=") if not Path(said).exists() else (said, "", Path(said).name)
        packed = gzip.compress(Path(path).read_bytes(), compresslevel=9, mtime=0)
        place = folder / (name + ".gz")
        place.write_bytes(packed)
        symbol = f"{function.replace('::', '_')}_{index}"
        # The hash makes this file another one whenever the bytes are others.
        lines.append(f"// {name} {hashlib.sha256(packed).hexdigest()}")
        lines.append(f'asm(".section .rodata\\n.global {symbol}\\n{symbol}:\\n.incbin \\"{place}\\"\\n.previous\\n");')
        lines.append(f"extern const char {symbol}[];")
        rows.append(f'      {{"{name}", "{TYPES[Path(name).suffix]}", {{{symbol}, {len(packed)}}}}},')
    lines += ["", f"namespace {space} {{", "", f"std::vector<http::packed_asset> {own_name}() {{", "  return {", *rows, "  };", "}", "", "}", ""]
    Path(output).write_text("\n".join(lines))


main()
