"""Follows a page of the docs as a reader does, in one shell: page.py PAGE [PORT], in the folder where he begins.

    ```sh run           is typed                  ```text shows        each line is in what the commands before it have printed
    ```… file=PATH      is saved                  ```diff change=PATH  what has - becomes what has +
"""
import re
import shlex
import subprocess
import sys
from pathlib import Path

BLOCK = re.compile(r"^```\w+ (run|shows|file|change)(?:=(\S+))?\n(.*?)^```$", re.M | re.S)
CHANGE = """import pathlib, sys
path, before, after = pathlib.Path(sys.argv[1]), sys.argv[2], sys.argv[3]
text = path.read_text()
sys.exit(f"not once in {path}:\\n{before}") if text.count(before) != 1 else path.write_text(text.replace(before, after))"""


def side_of(diff: str, mark: str) -> str:
    return "\n".join(line[1:] for line in diff.splitlines() if line[:1] in (mark, " ", ""))


def script_of(page: str) -> str:
    lines = ["set -e", "said=$(mktemp)", """trap '[ $? = 0 ] || cat "$said"; rm "$said"; jobs -p | xargs -r kill 2>/dev/null || true' EXIT"""]
    for kind, name, text in BLOCK.findall(page):
        if kind == "run":
            lines.append(f'{{\n{text}}} >"$said" 2>&1\ncat "$said"')
        elif kind == "shows":
            lines += [f'grep -qF -- {shlex.quote(line)} "$said" || {{ echo not shown: {shlex.quote(line)}; exit 1; }}' for line in text.splitlines()]
        elif kind == "file":
            lines.append(f"printf %s {shlex.quote(text)} >{name}")
        else:
            lines.append(shlex.join(["python3", "-c", CHANGE, name, side_of(text, "-"), side_of(text, "+")]))
    return "\n".join(lines) + "\n"


def on_port(page: str, port: int) -> str:
    """The script, for a machine on which 8080 may be taken."""
    return f"export BV_HTTP_LISTEN=127.0.0.1:{port} BV_RPC_LISTEN=127.0.0.1:0\n" + script_of(page).replace("127.0.0.1:8080", f"127.0.0.1:{port}")


if __name__ == "__main__":
    sys.exit(subprocess.run(["bash", "-c", on_port(Path(sys.argv[1]).read_text(encoding="utf-8"), int((sys.argv[2:] or ["8080"])[0]))]).returncode)
