"""tools/package on this build folder, BV_BUILD. The packages are unpacked and not installed: fresh_root.py does that."""
import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from as_systemd import read_unit
from local import ROOT, output_of

PROGRAM_SIZE_KIB_MAX = 40_000_000 // 1024
NAMES = ["bitvelocity", "bitvelocity-dev", "bitvelocity-doc", "libbitvelocity-client0"]


@unittest.skipUnless(all(map(shutil.which, ("dh", "lintian", "patchelf"))), "debhelper, lintian or patchelf is missing")
class package_test(unittest.TestCase):
    folder: Path
    unpacked: Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="bv-deploy-")))
        # It fails if lintian has an error or a warning.
        print(output_of(ROOT / "tools/package", "--build", os.environ.get("BV_BUILD", ROOT / "build"), "--out", cls.folder, "--version", "1.2",
                        environment={"DPKG_DEB_COMPRESSOR_LEVEL": "0"}))
        for file in cls.folder.glob("*.deb"):
            output_of("dpkg-deb", "--raw-extract", file, cls.folder / file.name.partition("_")[0])
            output_of("dpkg-deb", "--extract", file, cls.folder / "all")
        [archive] = cls.folder.glob("bitvelocity-1.2-linux-*.tar.gz")
        cls.unpacked = cls.folder / "any place"
        cls.unpacked.mkdir()
        output_of("tar", "--extract", "--strip-components=1", "--file", archive, "--directory", cls.unpacked)

    def control(self, package: str, file: str = "control") -> str:
        return (self.folder / package / "DEBIAN" / file).read_text()

    def test_the_program_is_small_and_needs_no_other_package_of_ours(self) -> None:
        release = output_of(self.folder / "bitvelocity/usr/bin/bv", "--version").split()[1]
        self.assertEqual(sorted(file.name.partition("_1.2_")[0] for file in self.folder.glob("*.deb")), [*NAMES, "libbitvelocity" + release])
        fields = dict(re.findall(r"(?m)^(\S+): (.*)", self.control("bitvelocity")))
        self.assertLessEqual(int(fields["Installed-Size"]), PROGRAM_SIZE_KIB_MAX)
        self.assertIn("librocksdb", fields["Depends"])
        self.assertIn("tzdata", fields["Depends"])
        self.assertNotIn("bitvelocity", fields["Depends"], "roll and the Containerfile take one file")

    def test_each_command_has_its_page_and_is_completed(self) -> None:
        usr = self.folder / "bitvelocity/usr"
        commands = re.findall(r"(?m)^  ([a-z]+)  ", output_of(usr / "bin/bv", "--help"))
        self.assertIn("node", commands)
        for command in commands:
            self.assertTrue((usr / f"share/man/man1/bv-{command}.1.gz").is_file(), command)
            for script in ("bash-completion/completions/bv", "zsh/vendor-completions/_bv"):
                self.assertIn(command, (usr / "share" / script).read_text())

    def test_the_unit_finds_its_program_its_config_and_its_user(self) -> None:
        root = self.folder / "bitvelocity"
        unit = read_unit(root / "lib/systemd/system/bitvelocity.service")
        program, *arguments, config = unit["ExecStart"].split()
        self.assertIn("http 127.0.0.1:8080, data in /var/lib/" + unit["StateDirectory"], output_of(f"{root}{program}", *arguments, f"{root}{config}", "--check"))
        self.assertEqual(self.control("bitvelocity", "conffiles").split(), [config])
        self.assertEqual((root / "usr/lib/sysusers.d/bitvelocity.conf").read_text().split()[:2], ["u", unit["User"]])
        self.assertIn("systemd-sysusers", self.control("bitvelocity", "postinst"))

    def test_an_upgrade_restarts_what_runs_a_removal_stops_it_and_nothing_touches_the_data(self) -> None:
        scripts = {name: self.control("bitvelocity", name) for name in ("postinst", "prerm", "postrm")}
        self.assertIn("deb-systemd-invoke try-restart", scripts["postinst"])
        self.assertNotRegex(scripts["postinst"], r"action=start|invoke start")
        self.assertIn("deb-systemd-invoke stop", scripts["prerm"])
        self.assertNotRegex("".join(scripts.values()), r"/var/lib|deluser|userdel")
        self.assertFalse((self.folder / "all/var").exists())

    def test_pkg_config_leads_to_what_the_packages_have(self) -> None:
        root = self.folder / "all"
        files = list(root.glob("usr/lib/*/pkgconfig/*.pc"))
        self.assertTrue(files)
        for file in files:
            self.assertNotIn("/usr/local", file.read_text())
            libraries, headers = (output_of("pkg-config", f"--variable={name}", file).strip() for name in ("libdir", "includedir"))
            self.assertTrue(Path(f"{root}{libraries}/lib{file.stem}.so").is_file(), file.name)
            self.assertTrue(Path(f"{root}{headers}/bitvelocity").is_dir(), file.name)

    def test_the_manual_and_the_examples_can_be_used_where_they_lie(self) -> None:
        manual = self.folder / "bitvelocity-doc/usr/share/doc/bitvelocity"
        for page in [*(ROOT / "docs").rglob("*.md"), *ROOT.glob("*.md")]:
            lines = zip(page.read_text().split("\n"), (manual / page.relative_to(ROOT)).read_text().split("\n"), strict=True)
            for original, packaged in lines:
                if "in the source)" in packaged:
                    original, packaged = (re.sub(r"\[|\]\([^)]*\)| \((`[^`]+` )?in the source\)", "", line) for line in (original, packaged))
                self.assertEqual(packaged, original)
        self.assertIn("canary", output_of(manual / "deploy/machines/roll", "--help"))

    def test_the_links_of_the_manual_lead_to_packaged_files(self) -> None:
        manual = self.unpacked / "doc"
        links = [(page, link) for page in manual.rglob("*.md") for link in re.findall(r"\]\(([\w./-]+)(?:[#)]| \")", page.read_text())]
        self.assertIn((manual / "docs/api/clients.md", "../../protocols/rpc/README.md"), links)
        self.assertEqual([(page, link) for page, link in links if not (page.parent / link).exists()], [])
        self.assertIn("`json_client.hpp` (`protocols/rpc/json_client.hpp` in the source)", (manual / "docs/api/clients.md").read_text())

    def test_the_archive_needs_only_glibc_from_the_system_also_through_a_link(self) -> None:
        (link := self.folder / "bv").symlink_to(self.unpacked / "bin/bv")
        loaded = re.findall(r"(\S+) => (/.*) \(0x", output_of(link, environment={"LD_TRACE_LOADED_OBJECTS": "1"}))
        from_system = {name.partition(".")[0] for name, path in loaded if not path.startswith(str(self.unpacked))}
        self.assertIn("libc", from_system)
        self.assertLessEqual(from_system, {"libc", "libm", "libresolv", "libpthread", "libdl", "librt"})
        self.assertIn("http 127.0.0.1:8080", output_of(link, "node", "--config", self.unpacked / "examples/single.toml", "--check"))

    def test_every_library_of_the_archive_has_a_notice_and_is_in_the_bill_of_materials(self) -> None:
        components = json.loads((self.unpacked / "sbom.cdx.json").read_text())["components"]
        listed = [one["value"] for component in components for one in component["properties"] if one["name"] == "bitvelocity:file"]
        self.assertCountEqual(listed, [f"lib/{file.name}" for file in (self.unpacked / "lib").iterdir()])
        self.assertLessEqual({"preact", "graphiql", "libcli11-dev", "iso-codes"}, {component["name"] for component in components})
        for component in components:
            [reference] = component["externalReferences"]
            notice = (self.unpacked / reference["url"]).read_text(errors="replace")
            self.assertIn(f"{component['name']} {component['version']}", notice)
            if component["purl"].startswith("pkg:deb/"):
                self.assertRegex(notice, "(?i)copyright|licen[cs]e")
            elif component["licenses"] == [{"expression": "MIT"}]:
                self.assertRegex(notice, r"Permission\s+is\s+hereby\s+granted", component["name"])
        self.assertIn("Permission is hereby granted", (self.unpacked / "licences/preact.txt").read_text())

    def test_the_checksums_cover_the_downloads_and_the_files_of_the_archive(self) -> None:
        for folder, expected in ((self.folder, {*self.folder.glob("*.deb"), *self.folder.glob("*.gz")}),
                                 (self.unpacked, {file for file in self.unpacked.rglob("*") if file.is_file()})):
            checked = output_of("env", "--chdir", folder, "sha256sum", "--check", "SHA256SUMS", environment={"LC_ALL": "C"})
            self.assertEqual({folder / line.removesuffix(": OK") for line in checked.splitlines()}, expected - {folder / "SHA256SUMS"})

    def test_mistakes_of_usage_are_told(self) -> None:
        for wrong, said in ((["--build", str(self.folder)], "no build folder"), (["--version", "v1"], "a digit"), (["--out"], "needs a value"), (["-x"], "unknown")):
            done = subprocess.run([ROOT / "tools/package", *wrong], capture_output=True, text=True, timeout=60)
            self.assertEqual(done.returncode, 2, wrong)
            self.assertIn(said, done.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
