"""How tools/tidy reads the tree: its files, the layer of each, their includes, and their code without comments."""
import os
import re
import sys
from functools import cache, cached_property
from pathlib import Path

from tidy_tables import ADAPTER_FOLDER, DOMAIN_FOLDER, DOMAIN_NAMES, LAYERS, PUBLIC_HEADER_LAYERS

SKIPPED_FOLDERS = {"node_modules", "__pycache__", "golden", "third_party", "template"}  # a template is a project of its own
GENERATED = ("protocols/web/dist/", "protocols/web/shared/client.ts")  # protocols/web/pages.md
OWN_PROJECTS = ("docs/examples/bikes/cpp/",)  # their includes start at their own root
CPP = {".cpp", ".hpp", ".h", ".cc"}
INCLUDE = re.compile(r'^\s*#\s*include\s+(["<])([^">]+)[">]')
DOMAIN_HEADER = re.compile(r"(?:actors|protocols)/(\w+)(_(?:aggregates|simulation)\.hpp)$")  # the build generates these two headers for a domain
TOKEN = re.compile(r'//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])+\'', re.S)
ALLOW = re.compile(r"tidy-allow: ([\w-]+): \S")


@cache
def matches(layer, pattern):
    return pattern == "*" or layer == pattern or (
        pattern.endswith("/*") and layer.startswith(pattern[:-1]) and layer not in LAYERS)


class Source:
    """One file: its lines as they are, and its code without comments and strings."""

    def __init__(self, name, path):
        self.path = path
        self.name = name
        self.content = path.read_bytes()
        self.text = self.content.decode(errors="replace")
        self.lines = self.text.splitlines()
        self.is_cpp = path.suffix in CPP
        self.layer = layer_of(self.name)
        self.includes = []
        if self.is_cpp:
            for number, line in enumerate(self.lines, 1):
                found = "include" in line and INCLUDE.match(line)
                if found:
                    self.includes.append((number, found.group(1) == '"', found.group(2)))

    @cached_property
    def code(self) -> list[str]:
        return strip_comments(self.text).splitlines() if self.is_cpp else []

    def lines_with(self, *words: str) -> list[tuple[int, str]]:
        """The lines that contain one of the words, with their numbers. This is much faster than a pattern on each line."""
        return [(number, line) for word in words if word in self.text for number, line in enumerate(self.lines, 1) if word in line]

    def find_in_code(self, pattern: re.Pattern[str], *words: str) -> list[tuple[int, str]]:
        """The first match of each line outside comments and strings. Every match of the pattern must contain one of the words."""
        numbers = sorted({number for number, _ in self.lines_with(*words)}) if self.is_cpp else []
        return [(number, found[0]) for number in numbers for line in self.code[number - 1:number] if (found := pattern.search(line))]

    def allows(self, number, rule):
        return any(0 <= n < len(self.lines) and (m := ALLOW.search(self.lines[n])) and m.group(1) == rule
                   for n in (number - 1, number - 2))


@cache
def logical(name: str) -> str:
    """A file's name in tidy_tables.py: `domains/payments/rules/account.cpp` for actors/wallet/rules/account.cpp."""
    if found := DOMAIN_HEADER.match(name):
        return f"domains/{found[1]}/{found[2]}"
    if layer := PUBLIC_HEADER_LAYERS.get(name):
        return f"{layer}/{name.rpartition('/')[2]}"
    for kind, pattern in (("adapters", ADAPTER_FOLDER), ("domains", DOMAIN_FOLDER)):
        if found := pattern.match(name):
            folder = next(group for group in found.groups() if group)
            return f"{kind}/{DOMAIN_NAMES.get(folder, folder)}/{name[found.end():]}"
    return re.sub(r"^protocols/schema/", "base/schema/", name)  # a link


@cache
def domain_of(name: str) -> str | None:
    """`commerce` for all that lies in actors/shop/commerce, None for what is no domain's."""
    return logical(name).split("/")[1] if logical(name).startswith("domains/") else None


def domain_folder(name: str) -> str | None:
    """The folder of the file's domain. None for a header that the build generates outside it."""
    found = DOMAIN_FOLDER.match(name)
    return found[0].rstrip("/") if found and domain_of(name) else None


def domain_part(name: str) -> str:
    """The folder or file directly in the domain's folder: `rules` for actors/wallet/rules/account.cpp."""
    return logical(name).split("/")[2]


@cache
def layer_of(name):
    """`actors/shop/commerce/rules/cart.cpp` is of layer `domains/commerce`, but its tests are tests, as a protocol's; `tools/server/node/config/config.cpp` is of `tools/server/node`."""
    parts = logical(name).split("/")[:-1]
    if not parts:
        return ""
    if parts[0] in ("domains", "adapters", "protocols") and "tests" in parts[2:]:
        return f"tests/{parts[0]}"
    if parts[0] == "actors" and "tests" in parts:
        return "tests/domains"
    if parts == ["include", "bitvelocity", "toolkit"]:
        return "include/bitvelocity"
    if parts[:2] in (["include", "bitvelocity"], ["tools", "server"], ["tools", "cli"], ["tools", "repl"]):
        return "/".join(parts[:3])
    inner = "/".join(parts[:2])
    return parts[0] if parts[0] in ("base", "storage", "runtime", "sim", "actors") and inner not in LAYERS else inner


def drawn_as(layer, names):
    """The box of a layer in the drawing of the folders: its own, that of its kind (`domains/*`), or the one of all above it."""
    return next((name for name in (layer, folder_of(layer) + "/*", layer.split("/")[0]) if name in names), None)


def reached(arrows, start):
    """Where one gets to from there."""
    seen, left = set(), [start]
    while left:
        for there in arrows.get(left.pop(), ()):
            if there not in seen:
                seen.add(there)
                left.append(there)
    return seen


def cycles(graph):
    """One cycle for each strongly connected part, as a list of nodes."""
    state, stack, found = {}, [], []

    def visit(node):
        state[node] = 1
        stack.append(node)
        for after in sorted(graph.get(node, ())):
            if state.get(after) == 1:
                found.append(stack[stack.index(after):] + [after])
            elif after not in state:
                visit(after)
        stack.pop()
        state[node] = 2

    sys.setrecursionlimit(100_000)
    for node in sorted(graph):
        if node not in state:
            visit(node)
    return found


def folder_of(name):
    return name.rpartition("/")[0]


def parents_of(name):
    """The folders that a file is in, from the innermost on."""
    while name:
        name = folder_of(name)
        yield name


def unit_of(name):
    """What must not be in a cycle: a folder. Of a domain, its contracts, rules and views are one, its sagas, and what the simulator has to know;
    what lists all of the domain stands above them."""
    domain = domain_of(name)
    if not domain:
        return name if name.endswith("/app.cpp") else folder_of(name)
    part = domain_part(name)
    return f"domains/{domain}" + (f"/{part}" if part in ("sagas", "sim", "tests", "domain.cpp") else "")


def mirrored(name):
    """Where a source file and its test meet: storage/log for storage/log.cpp and tests/storage/log_test.cpp, domains/commerce/cart for
    actors/shop/commerce/rules/cart.cpp and actors/shop/commerce/tests/cart_test.cpp."""
    stem = re.sub(r"(_test)?\.cpp$", "", name.removeprefix("tests/")).replace("/tests/", "/")
    domain = domain_of(name)
    return f"domains/{domain}/{stem.rpartition('/')[2]}" if domain else stem


@cache
def rank_of(layer):
    if layer.split("/")[0] in ("tests", "tools"):
        return LAYERS.index(layer.split("/")[0])
    for rank, pattern in enumerate(LAYERS):
        if matches(layer, pattern):
            return rank
    return None


def strip_comments(text):
    """Blanks comments, strings and characters; line numbers stay."""
    def blank(found):
        if found.group(0)[0] == "'" and found.start() and text[found.start() - 1].isalnum():
            return found.group(0)  # a digit separator: 10'000
        return "\n".join([" " * len(line) for line in found.group(0).split("\n")])

    return TOKEN.sub(blank, text)


def read_tree(root):
    kept = []
    for folder, folders, files in os.walk(root):
        prefix = f"{folder}/"[len(str(root)) + 1:]
        for entries in (folders, files):
            entries[:] = [entry for entry in entries if entry not in SKIPPED_FOLDERS and (entry == ".ci" or not entry.startswith("."))
                          and not (prefix + entry).startswith(("build", *GENERATED, *OWN_PROJECTS))]
        for path in (Path(folder, file) for file in files):
            if not path.is_file() or path.is_symlink():
                continue
            script = path.suffix in ("", ".sh") and path.read_bytes()[:2] == b"#!"
            if path.suffix in CPP or path.suffix in (".py", ".mjs", ".capnp", ".ts", ".tsx", ".css") or path.name.startswith("meson") or script:
                kept.append(Source(prefix + path.name, path))
    return sorted(kept, key=lambda source: source.name.split("/"))


def project_includes(source: Source) -> list[tuple[int, str]]:
    """The line and the path from the root of each quoted include and each public header."""
    return [(number, target if quoted else f"include/{target}") for number, quoted, target in source.includes
            if quoted or target.startswith("bitvelocity/")]


def strings_of(expression: str, code: str) -> list[str]:
    """The strings of a Meson expression. A variable stands for the list or dictionary that `code` assigns to it or iterates it over."""
    strings = []
    without_keys = re.sub(r"'\w+':", "", expression)
    for text, variable in re.findall(r"'([^']+)'|(\w+)", without_keys):
        if text:
            strings.append(text)
        elif found := re.search(rf"foreach (?:\w+, )?{variable} : (.+)|^{variable} = (\[[^]]*|{{[^}}]*|.+)", code, re.M):
            strings += strings_of(found.group(1) or found.group(2), code)
    return strings


def build_order(sources):
    """{folder: place} of those with a build file, in the order in which `subdir` comes to them; a folder comes after those inside it."""
    code = {folder_of(source.name): re.sub(r"#.*", "", source.text) for source in sources if source.name.endswith("meson.build")}
    order = {}

    def visit(folder):
        for named in re.findall(r"\bsubdir\(([^)]+)\)", code[folder]):
            for inner in strings_of(named, code[folder]):
                if (path := f"{folder}/{inner}".lstrip("/")) in code:
                    visit(path)
        order.setdefault(folder, len(order))

    if "" in code:
        visit("")
    return order
