"""The rules of tools/tidy about dependencies between the top-level folders and between applications."""
import os
import re
from collections.abc import Iterator
from fnmatch import fnmatch
from pathlib import Path

from tidy_tables import ALWAYS_COMPILED, PUBLIC_HEADER_USERS, SHARED_DOMAINS_APP, TOP_FOLDERS
from tidy_tree import Source, domain_folder, domain_of, strings_of


def dependencies(source: Source) -> Iterator[tuple[int, str]]:
    """The line of each include or contract import, and its path from the root."""
    paths = [(number, target) for number, _, target in source.includes]
    if source.name.endswith(".capnp"):
        for number, line in enumerate(source.lines, 1):
            for target in re.findall(r'\bimport\s+"([^"]+)"', line.partition("#")[0]):
                paths.append((number, os.path.join(os.path.dirname(source.name), target).lstrip("/")))
    for number, target in paths:
        path = re.sub(r"^protocols/schema/", "base/schema/", os.path.normpath(target))  # a link
        yield number, f"include/{path}" if path.startswith("bitvelocity/") else path


def rule_upward(sources: list[Source], root: Path) -> Iterator[tuple[Source, int, str]]:
    """outside tests, no include or contract import points to a higher top-level folder"""
    for source in sources:
        top = source.name.partition("/")[0]
        if top not in TOP_FOLDERS or source.layer.startswith("tests"):
            continue
        higher = [*TOP_FOLDERS[TOP_FOLDERS.index(top) + 1:], "tests"]
        allowed = [f"include/bitvelocity/{header}" for files, header in PUBLIC_HEADER_USERS if fnmatch(source.name, files)]
        for number, target in dependencies(source):
            if target.partition("/")[0] in higher and not any(fnmatch(target, header) for header in allowed):
                yield source, number, f"{target} is above {top}/; the order is {', '.join(TOP_FOLDERS)}"


def app_of(name: str) -> str | None:
    """The application with which a file is compiled. None if every program has it."""
    found = re.match(r"actors/(\w+)/", name)
    if found and found[1] == "shared":
        return SHARED_DOMAINS_APP if domain_of(name) not in (None, *ALWAYS_COMPILED) else None
    return found[1] if found else None


def rule_apps(sources: list[Source], root: Path) -> Iterator[tuple[Source, int, str]]:
    """an application includes or imports another only if actors/meson.build declares it"""
    listing = next((source.text for source in sources if source.name == "actors/meson.build"), "")
    table = re.search(r"^applications = \{(.*?)\}", re.sub(r"#.*", "", listing), re.M | re.S)
    declared = {app: strings_of(others, "") for app, others in re.findall(r"'(\w+)':\s*\[([^]]*)", table[1] if table else "")}
    app_by_domain = {domain_of(source.name): app_of(source.name) for source in sources if domain_folder(source.name)}
    for source in (source for source in sources if source.name.startswith("actors/")):
        is_shared_test = source.name.startswith("actors/shared/") and source.layer.startswith("tests")
        app = SHARED_DOMAINS_APP if is_shared_test else app_of(source.name)
        for number, target in dependencies(source):
            other = app_of(target) or app_by_domain.get(domain_of(target))
            if other and not app:
                yield source, number, f"{target} needs the application {other}, but every program has this file"
            elif other and other != app and other not in declared.get(app, []):
                yield source, number, f"{target} needs the application {other}: declare it for {app} in actors/meson.build"


def is_private(root: Path, target: str) -> bool:
    """Whether a path names a header of the platform that is neither public nor generated from a contract."""
    path = root / target
    if target.startswith("include/"):
        return not path.parent.is_dir()  # the installation has the private headers in other folders of bitvelocity/
    is_contract = path.with_name(path.name.partition(".")[0] + ".capnp").exists()
    return target.partition("/")[0] in set(TOP_FOLDERS) - {"actors"} and "/" in target and not is_contract


def rule_public(sources: list[Source], root: Path) -> Iterator[tuple[Source, int, str]]:
    """outside tests, an application includes only the platform's public headers and generated contract headers"""
    for source in sources:
        if source.is_cpp and re.match(r"actors/\w+/", source.name) and not source.layer.startswith("tests"):
            for number, target in dependencies(source):
                if is_private(root, target):
                    yield source, number, f"{target} is not public: use <bitvelocity/...>, and extend it if it lacks something"
