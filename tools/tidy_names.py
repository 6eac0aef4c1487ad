"""The rule of tools/tidy that keeps the names of applications out of the strings of the folders below actors/."""
import re
from collections.abc import Iterator
from pathlib import Path

from tidy_tables import NAME_EXCEPTIONS, TOP_FOLDERS
from tidy_tree import Source, TOKEN

# Aggregate types, domains, read models and sagas.
DECLARATIONS = [re.compile(start + r'"([a-z][\w-]+)"') for start in (
    r"Bv\.aggregate\(name = ", r"domain\(", r"view(?<!\wview)\(", r"saga<[^(\n]*>\(", r"workflow(?:<[^(\n]*>)?\(")]
READ_MODEL_NAME = re.compile(r'name(?: = |\(\) const override \{ return )"([a-z]\w+)"')
ROUTE_OR_SCOPE = re.compile(r'Bv\.(?:route\([^)]*?path = "(/api/(?:bv/)?[\w-]+)|scope\("(\w+:\w+))')
CONTRACT_TOKEN = re.compile(r'#[^\n]*|"(?:\\.|[^"\\\n])*"')
SCRIPT_TOKEN = re.compile(r'//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`', re.S)


def declared_names(source: Source) -> set[str]:
    """The stored names, route prefixes, scopes and page address that a file declares."""
    if page := re.fullmatch(r"actors/(\w+)/web/(?:(\w+)/)?main\.tsx", source.name):
        return {f"/{page[2] or page[1]}"}
    names = {route or scope for route, scope in ROUTE_OR_SCOPE.findall(source.text)}
    if source.name.startswith("actors/") and source.name.endswith((".capnp", ".cpp", ".hpp")):
        for pattern in DECLARATIONS + ([READ_MODEL_NAME] if "/views/" in source.name else []):
            names.update(pattern.findall(source.text))
        names.update(re.findall(r"^actors/(\w+)/app\.cpp$", source.name))
    return names


def mention_pattern(names: set[str]) -> re.Pattern[str]:
    """A name that is a plain word counts only as a whole string, or as the start of an entity ID or event type."""
    words = "|".join(sorted(name for name in names if name.isalpha())) or "(?!)"
    others = "|".join(sorted(re.escape(name) for name in names if not name.isalpha())) or "(?!)"
    return re.compile(rf'(?<![\w/.-])(?:(?:{others})(?![\w-])|(?<=["`])(?:{words})(?=\\?["`])|(?:{words})(?=/|\.[a-z*]))')


def strings_in(source: Source) -> Iterator[re.Match[str]]:
    """The string literals of a file, without the paths that it includes or imports."""
    token = TOKEN if source.is_cpp else {".capnp": CONTRACT_TOKEN, ".ts": SCRIPT_TOKEN, ".tsx": SCRIPT_TOKEN}.get(source.path.suffix)
    for found in token.finditer(source.text) if token else ():
        if found[0][0] in '"R`' and not source.text.endswith(("#include ", "import ", " from "), 0, found.start()):
            yield found


def rule_names(sources: list[Source], root: Path) -> Iterator[tuple[Source, int, str]]:
    """below actors/, no string names an application or one of its domains, types, sagas, read models, routes, scopes or pages"""
    product = [source for source in sources if not source.layer.startswith("tests")]
    platform = [source for source in product if source.name.partition("/")[0] in TOP_FOLDERS[:TOP_FOLDERS.index("actors")]]
    owners = {name: source.name for source in product if source.name.startswith("actors/") for name in declared_names(source)}
    pattern = mention_pattern(set(owners).difference(*map(declared_names, platform)))
    for source in platform:
        for literal in strings_in(source):
            for found in pattern.finditer(literal[0]):
                if (source.name, found[0]) not in NAME_EXCEPTIONS:
                    number = source.text.count("\n", 0, literal.start() + found.start()) + 1
                    yield source, number, f"'{found[0]}' is a name from {owners[found[0]]}: let the application supply it"
