"""Finds the error codes in the product's sources and compares them with docs/reference/errors.md."""
import re
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

SOURCE_DIRECTORIES = ["actors", "base", "include", "protocols", "runtime", "sagas", "sim", "storage", "tools"]
SKIPPED_DIRECTORIES = {"tests", "testing", "template", "node_modules"}
PROJECT_TEMPLATES = ("tools/cli/new/lua/", "tools/cli/new/typescript/")  # their codes belong to the user
SUFFIXES = {".cpp", ".hpp", ".capnp", ".lua", ".ts"}

CODE = r'\\?"([a-z][a-z0-9_]*[a-z0-9]|[A-Z]+_[A-Z_]+)\\?"'  # the quotes are escaped in code generators
# A literal, or a choice between literals: `full ? "disk_full" : "disk_failed"`.
ARGUMENT = rf'\s*(?:{CODE}|[^;,?]*\?\s*{CODE}\s*:\s*(?:{CODE}|[\w.]+))'
# Functions that take a code as the first argument and a message as the second, and those that take it second.
CODE_FIRST = (r"rejected|unknown|malformed|forbidden|invalid|oauth_error|bad_cell|complain|beyond|fail|problem"
              r"|invalid_record|refusal|failed_file|breach|theirs|unusable|changed|found_?\.add(?:_unknown)?")
CODE_SECOND = r"raise_invalid|or_else_say|open_file|at"
PATTERNS = [re.compile(pattern) for pattern in (
    rf"(?:error_kind::\w+|\{{kind),{ARGUMENT},",
    rf"\b(?:{CODE_FIRST})\({ARGUMENT},",
    rf"\b(?:{CODE_SECOND})\(\w+,{ARGUMENT}",
    rf"(?:code|given_up) ={ARGUMENT}",  # including $Bv.rejects in contracts
    rf'shared_limit(?: \w+)?\{{"\w+",{ARGUMENT},',
    rf"\brefuse\(call, [^,]+, \d+,{ARGUMENT}",
    rf"\breject\((?:device, series,)?{ARGUMENT},",  # of telemetry points
    r'"(point_conflict)",',  # counted among a device's rejections
    r'\bwrong\("(plan_\w+)",',
    rf"(?<!return )(?<!: )\bgive_up\({ARGUMENT},",
    r'"(region_(?:handover_aborted|history_differs|two_primaries))"',  # reported in the status
    r'\{"(log_damaged|replicas_disagree|settings_differ)",',  # the doctor's findings
)]
COMMENT_LINE = re.compile(r"^[ \t]*(?://|# |--).*", re.M)
ENTRY = r"^\| `(\w+)` \| \S.* \| \S.* \|\n"


def find_codes(root: Path) -> Iterator[tuple[str, Path, int]]:
    """Yields the code, file and line of every place that creates or declares an error."""
    for path in sorted(path for directory in SOURCE_DIRECTORIES for path in (root / directory).rglob("*.*")):
        name = path.relative_to(root)
        if path.suffix not in SUFFIXES or SKIPPED_DIRECTORIES.intersection(name.parts) or str(name).startswith(PROJECT_TEMPLATES):
            continue
        if path.suffix == ".ts" and "web" in name.parts:  # the pages are clients
            continue
        text = COMMENT_LINE.sub("", path.read_text(encoding="utf-8"))
        for match in (match for pattern in PATTERNS for match in pattern.finditer(text)):
            for code in filter(None, match.groups()):
                yield code, name, text.count("\n", 0, match.end()) + 1


def compare(page: str, root: Path) -> Iterator[str]:
    """Yields a message for each code without a complete entry, and for each stale or repeated entry."""
    places = {code: f"{name}:{line}" for code, name, line in find_codes(root)}
    entries = Counter(re.findall(ENTRY, page, re.M))
    for code in sorted(places.keys() - entries.keys()):
        yield f"{places[code]}: add `{code}` to docs/reference/errors.md, with its cause and remedy"
    for code, count in entries.items():
        if code not in places:
            yield f"errors.md: `{code}` is not in the sources: remove it, or add a pattern to tools/error_codes.py"
        if count > 1:
            yield f"errors.md: `{code}` has {count} entries"


def sort_entries(page: str) -> str:
    return re.sub(f"(?:{ENTRY})+", lambda table: "".join(sorted(table[0].splitlines(True), key=str.lower)), page,
                  flags=re.M)
