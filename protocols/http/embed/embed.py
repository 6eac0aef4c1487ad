#!/usr/bin/env python3
"""Makes a C++ file that holds the files of a page, packed, so that the program is one file.

    embed.py OUTPUT.cpp FUNCTION WORK_DIR FILE[=NAME]...
    embed.py OUTPUT.cpp FUNCTION WORK_DIR FOLDER

FUNCTION, as bv::rest::docs_assets, then gives them. The bytes are put in by the assembler (.incbin): as an array in C++ they would cost more to compile than the
rest of the folder.
"""
import gzip
import hashlib
import sys
from pathlib import Path


def files_of(said: str) -> list[tuple[Path, str]]:
    """Each with the name that it is served by."""
    path = Path(said)
    if path.is_dir():
        return [(file, file.relative_to(path).as_posix()) for file in sorted(path.rglob("*")) if file.is_file()]
    place, _, name = (said, "", path.name) if path.exists() else said.rpartition("=")
    return [(Path(place), name)]


def main() -> None:
    output, function, work = sys.argv[1:4]
    space, _, own_name = function.rpartition("::")
    folder = Path(work).resolve()
    folder.mkdir(parents=True, exist_ok=True)
    lines = ["// Made by embed.py.", '#include "protocols/http/pages/assets.hpp"', ""]
    rows = []
    for index, (path, name) in enumerate(file for said in sys.argv[4:] for file in files_of(said)):
        packed = gzip.compress(path.read_bytes(), compresslevel=9, mtime=0)
        place = folder / f"{index}.gz"
        place.write_bytes(packed)
        symbol = f"{function.replace('::', '_')}_{index}"
        # The hash makes this file another one whenever the bytes are others.
        lines.append(f"// {name} {hashlib.sha256(packed).hexdigest()}")
        lines.append(f'asm(".section .rodata\\n.global {symbol}\\n{symbol}:\\n.incbin \\"{place}\\"\\n.previous\\n");')
        lines.append(f"extern const char {symbol}[];")
        rows.append(f'      {{"{name}", {{{symbol}, {len(packed)}}}}},')
    lines += ["", f"namespace {space} {{", "", f"std::vector<http::packed_asset> {own_name}() {{", "  return {", *rows, "  };", "}", "", "}", ""]
    Path(output).write_text("\n".join(lines))


main()
