#!/usr/bin/env python3
"""Makes the relocatable archive: bv, the libraries it loads except glibc, licence notices, checksums and a CycloneDX bill of materials.

tools/package runs it. It prints the archive's path. It uses gzip, because minimal systems lack xz."""
import argparse
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import quote

from builds import ROOT

HOST_PACKAGE = "libc6"  # glibc and its loader must match each other and the host's name services
# A file of each Debian package whose code or data is compiled into the program.
COMPILED_IN = ("/usr/include/boost/version.hpp", "/usr/include/CLI/CLI.hpp", "/usr/include/tl/expected.hpp", "/usr/include/toml++/toml.h",
               "/usr/share/iso-codes/json/iso_3166-2.json")
NODE_MODULES = "protocols/http/embed/node_modules"  # in the build folder
BUILD_ONLY_MODULES = {"vite"}
# These packages have no licence file. Each gets that of another package from the same project or author.
NOTICE_FROM = {"@graphiql/plugin-doc-explorer": "graphiql", "@graphiql/plugin-history": "graphiql", "react-compiler-runtime": "react",
               "toggle-selection": "copy-to-clipboard"}
LICENCES_WITHOUT_NOTICE = {"Unlicense", "CC0-1.0"}  # dedications to the public domain
README = """BitVelocity {version} for Linux on {machine}, with glibc {glibc} or later

This directory can be anywhere, and needs no installation. Add bin/ to PATH, or link to bin/bv.
A node stores its data in its working directory. Run these commands in another directory, so that an upgrade keeps the data:

  bv --help
  bv node --config THIS_DIRECTORY/examples/single.toml    a node with a sample shop, on http://127.0.0.1:8080/shop
  bv new tables --lua                                     your own service: doc/docs/start/first-service.md

doc/README.md        the manual. Where it says build/bv, use bv; deploy/ is doc/deploy/
share/               man pages, and completion for bash and zsh
licences/            the notices of BitVelocity and of everything that it includes
sbom.cdx.json        the bill of materials. The source of each Debian package is at https://snapshot.debian.org
SHA256SUMS           check the files with: sha256sum --check --quiet SHA256SUMS

Your system's updates do not reach the libraries in lib/. To get their security fixes, replace this directory with a newer archive.
"""


class ArchiveError(Exception):
    pass


@dataclass
class Component:
    name: str
    version: str
    purl: str
    notices: list[Path]
    licence: str = ""
    properties: list[tuple[str, str]] = field(default_factory=list)

    @property
    def notice_name(self) -> str:
        return f"{self.name.lstrip('@').replace('/', '-')}.txt"

    def as_cyclonedx(self) -> dict[str, Any]:
        """A Debian package gets no licence expression: its notice covers the whole source package, whose licence can differ."""
        return {"type": "library", "bom-ref": self.purl, "name": self.name, "version": self.version, "purl": self.purl,
                **({"licenses": [{"expression": self.licence}]} if self.licence else {}),
                "externalReferences": [{"type": "license", "url": f"licences/{self.notice_name}"}],
                "properties": [{"name": f"bitvelocity:{name}", "value": value} for name, value in self.properties]}


def output_of(*command: str | Path) -> str:
    done = subprocess.run(command, capture_output=True, text=True, env={**os.environ, "LC_ALL": "C", "LD_LIBRARY_PATH": ""})
    if done.returncode:
        raise ArchiveError(f"{' '.join(map(str, command))} failed: {done.stderr.strip()}")
    return done.stdout


def loaded_libraries(program: Path) -> dict[str, Path]:
    """By the name under which they are loaded."""
    listing = output_of("ldd", program)
    if missing := re.findall(r"(\S+) => not found", listing):
        raise ArchiveError(f"{program.name} needs {', '.join(missing)}, which this machine does not have")
    return {name: Path(path).resolve() for name, path in re.findall(r"(\S+) => (/.*) \(0x", listing)}


def package_of(file: Path) -> str:
    """dpkg knows some files of Debian 12 by their path outside /usr."""
    found = subprocess.run(["dpkg-query", "--search", file, str(file).removeprefix("/usr")], capture_output=True, text=True).stdout
    if not found:
        raise ArchiveError(f"{file} belongs to no Debian package, so its licence and version are unknown")
    return found.partition(":")[0]


def debian_component(package: str, files: Iterable[str]) -> Component:
    version, architecture, source, source_version = output_of(
        "dpkg-query", "--show", "--showformat=${Version} ${Architecture} ${source:Package} ${source:Version}\\n", package).split()[:4]
    release = Path("/etc/debian_version").read_text().strip()
    return Component(package, version, f"pkg:deb/debian/{package}@{quote(version, safe='')}?arch={architecture}&distro=debian-{release}",
                     [Path("/usr/share/doc", package, "copyright")],
                     properties=[("source", f"{source} {source_version}"), *(("file", file) for file in files)])


def npm_notices(folder: Path) -> list[Path]:
    return [file for file in sorted(folder.iterdir()) if re.match(r"(un)?licen[cs]e|notice", file.name, re.I)]


def npm_components(modules: Path) -> list[Component]:
    """The packages of the pages, with everything they depend on. The pages use only a part of these."""
    locked = json.loads((ROOT / "protocols/web/package-lock.json").read_text())["packages"]
    pending, found = [("", name) for name in locked[""]["dependencies"].keys() - BUILD_ONLY_MODULES], dict[str, Component]()
    while pending:
        user, name = pending.pop()
        while (path := f"{user}/node_modules/{name}".lstrip("/")) not in locked:  # as Node resolves a name
            user = user.rpartition("node_modules/")[0].rstrip("/")
        entry = locked[path]
        if (purl := f"pkg:npm/{quote(name)}@{entry['version']}") not in found:
            notices = npm_notices(modules / NOTICE_FROM[name] if name in NOTICE_FROM else modules.parent / path)
            found[purl] = Component(name, entry["version"], purl, notices, entry.get("license", ""))
            pending += [(path, dependency) for dependency in entry.get("dependencies", {})]
    return [found[purl] for purl in sorted(found)]


def add_libraries(tree: Path) -> list[Component]:
    """The libraries stay as Debian built them: they inherit the program's RPATH, which a RUNPATH would not give them."""
    program, files = tree / "bin/bv", {package_of(Path(file)): list[str]() for file in COMPILED_IN}
    (tree / "lib").mkdir()
    for name, path in loaded_libraries(program).items():
        if (package := package_of(path)) != HOST_PACKAGE:
            shutil.copyfile(path, tree / "lib" / name)
            files.setdefault(package, []).append(f"lib/{name}")
    output_of("patchelf", "--force-rpath", "--set-rpath", "$ORIGIN/../lib", program)
    for name, path in loaded_libraries(program).items():
        if (tree / "lib" / name).exists() and not path.is_relative_to(tree):
            raise ArchiveError(f"{name} would be loaded from {path}, and not from the archive")
    return [debian_component(package, sorted(files[package])) for package in sorted(files)]


def add_notices(folder: Path, components: list[Component]) -> None:
    shutil.copytree("/usr/share/common-licenses", folder / "common-licenses")  # Debian's notices refer to these texts
    shutil.copyfile(ROOT / "deploy/debian/copyright", folder / "bitvelocity.txt")
    for component in components:
        heading = f"{component.name} {component.version} {component.licence}".strip()
        if component.name in NOTICE_FROM:
            heading += f"\n\nThis package has no licence file. The following is that of {NOTICE_FROM[component.name]}, by the same authors."
        if not component.notices:
            if component.licence not in LICENCES_WITHOUT_NOTICE:
                raise ArchiveError(f"{component.name} has no licence file: add it to NOTICE_FROM in tools/archive.py")
            heading += "\n\nThis package is dedicated to the public domain, and requires no notice."
        with (folder / component.notice_name).open("ab") as file:
            file.write(b"\n\n".join([heading.encode(), *(notice.read_bytes() for notice in component.notices), b""]))


def bill_of_materials(version: str, components: list[Component]) -> dict[str, Any]:
    return {"bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1,
            "metadata": {"component": {"type": "application", "bom-ref": "bitvelocity", "name": "bitvelocity", "version": version}},
            "components": [component.as_cyclonedx() for component in components],
            "dependencies": [{"ref": "bitvelocity", "dependsOn": [component.purl for component in components]}]}


def required_glibc(tree: Path) -> str:
    needs = output_of("objdump", "--private-headers", tree / "bin/bv", *(tree / "lib").iterdir())
    return "2." + str(max(map(int, re.findall(r" GLIBC_2\.(\d+)", needs))))


def fill(tree: Path, installed: Path, build: Path, version: str) -> None:
    for source, target in (("usr/bin", "bin"), ("usr/share/man", "share/man"), ("usr/share/bash-completion", "share/bash-completion"),
                           ("usr/share/zsh", "share/zsh"), ("usr/share/doc/bitvelocity", "doc")):
        shutil.copytree(installed / source, tree / target)
    (tree / "examples").symlink_to("doc/deploy/examples")
    components = add_libraries(tree) + npm_components(build / NODE_MODULES)
    add_notices(tree / "licences", components)
    (tree / "sbom.cdx.json").write_text(json.dumps(bill_of_materials(version, components), indent=1) + "\n")
    (tree / "README").write_text(README.format(version=version, machine=os.uname().machine, glibc=required_glibc(tree)))
    files = sorted(file for file in tree.rglob("*") if file.is_file())
    (tree / "SHA256SUMS").write_text("".join(f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {file.relative_to(tree)}\n" for file in files))


def make_archive(packages: Path, build: Path, version: str, changed_at: int) -> Path:
    name = f"bitvelocity-{version}-linux-{os.uname().machine}"
    archive = packages / f"{name}.tar.gz"
    with tempfile.TemporaryDirectory(prefix="bv-archive-") as scratch:
        folder = Path(scratch).resolve()
        for package in ("bitvelocity", "bitvelocity-doc"):
            output_of("dpkg-deb", "--extract", next(packages.glob(f"{package}_{version}_*.deb")), folder / "installed")
        fill(folder / name, folder / "installed", build, version)
        output_of("tar", "--create", "--gzip", "--file", archive, "--directory", folder, "--sort=name", f"--mtime=@{changed_at}",
                  "--owner=0", "--group=0", "--numeric-owner", "--mode=u=rwX,go=rX", name)
    return archive


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("packages", type=Path, help="the directory with the Debian packages, which also receives the archive")
    parser.add_argument("--build", type=Path, required=True, help="the build folder of the packages")
    parser.add_argument("--version", required=True, help="the version of the packages")
    parser.add_argument("--changed-at", type=int, required=True, metavar="SECONDS", help="the time of all files, since 1970")
    options = parser.parse_args()
    try:
        print(make_archive(options.packages, options.build, options.version, options.changed_at))
    except (ArchiveError, OSError) as error:
        print(f"archive: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
