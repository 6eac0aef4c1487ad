"""The GitHub workflow without GitHub: actionlint, the conditions for publishing, and the scan for secrets."""
import os
import secrets
import shutil
import subprocess
import unittest
from pathlib import Path

import yaml

from local import ROOT, folder_for, output_of

WORKFLOW = ROOT / ".github/workflows/ci.yml"
JOBS = yaml.safe_load(WORKFLOW.read_text())["jobs"]
ACTIONLINT = shutil.which("actionlint") or shutil.which("actionlint", path=str(ROOT / "build-conda/bin"))
TRIVY = ROOT / "build-trivy"  # tools/install.sh puts it there


def run_step(job: str, key: str, value: str, folder: Path, **variables: str) -> subprocess.CompletedProcess[str]:
    (script,) = [step["run"] for step in JOBS[job]["steps"] if step.get(key) == value]
    return subprocess.run(["bash", "-eo", "pipefail", "-c", script], cwd=folder, env={**os.environ, **variables},
                          capture_output=True, text=True, timeout=60)


@unittest.skipUnless(ACTIONLINT, "actionlint is missing: install it, or micromamba to fetch it")
class actionlint_test(unittest.TestCase):
    def lint(self, text: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([str(ACTIONLINT), "-"], input=text, capture_output=True, text=True, timeout=60)

    def test_actionlint_accepts_the_workflow(self) -> None:
        done = self.lint(WORKFLOW.read_text())
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_actionlint_rejects_a_misspelled_key(self) -> None:
        self.assertIn("timeout-minute", self.lint(WORKFLOW.read_text().replace("timeout-minutes", "timeout-minute")).stdout)


class release_test(unittest.TestCase):
    def test_every_gate_runs_unconditionally(self) -> None:
        gates = {step.get("run") or step["uses"].partition("@")[0] for job in JOBS.values() for step in job["steps"]
                 if not {"if", "continue-on-error"} & {*job, *step}}
        self.assertLessEqual({".ci/run", "tools/test --group coverage", ".ci/scan secrets", ".ci/scan dependencies", "zaproxy/action-baseline",
                              ".ci/scan image bitvelocity-node", "tools/load smoke http://127.0.0.1:8080"}, gates)

    def test_publishing_needs_every_other_job_a_tag_and_a_licence(self) -> None:
        self.assertEqual(set(JOBS["publish"]["needs"]), JOBS.keys() - {"publish"})
        self.assertEqual(JOBS["publish"]["if"], "github.ref_type == 'tag' && needs.licence.outputs.found == 'true'")

    def test_only_publishing_has_write_permissions(self) -> None:
        self.assertEqual([name for name, job in JOBS.items() if "permissions" in job], ["publish"])

    def test_only_a_licence_file_with_text_counts(self) -> None:
        for name, text, expected in [("README.md", "terms", ""), ("LICENSE", "", ""), ("LICENSE", "terms", "found=true\n"),
                                     ("LICENCE.md", "terms", "found=true\n")]:
            with self.subTest(name=name, text=text):
                folder = folder_for(self)
                (folder / name).write_text(text)
                (folder / "output").touch()
                done = run_step("licence", "id", "search", folder, GITHUB_OUTPUT="output")
                self.assertEqual((done.returncode, (folder / "output").read_text()), (0, expected))

    def test_a_tag_is_packaged_only_if_it_is_the_version_of_the_project(self) -> None:
        folder = folder_for(self)
        (folder / "meson.build").write_text("project('bitvelocity', 'cpp',\n  version: '1.2.3',\n")
        (folder / "tools").mkdir()
        (folder / "tools/package").symlink_to("/bin/echo")
        step = ("package", "name", "Package a profile-guided build", folder)
        self.assertEqual(run_step(*step, GITHUB_REF_NAME="v1.2.3").stdout, "--version 1.2.3 --out build-package/latest\n")
        self.assertEqual(run_step(*step, GITHUB_REF_NAME="v1.2.4").returncode, 1)


@unittest.skipUnless((TRIVY / "bin/trivy").exists(), "Trivy is missing: `tools/test --group conda` fetches it with micromamba")
class secrets_test(unittest.TestCase):
    def scan(self, repository: Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run([repository / ".ci/scan", "secrets"], capture_output=True, text=True, timeout=240,
                              env={**os.environ, "TRIVY_CACHE_DIR": str(folder_for(self))})

    @unittest.skipUnless((ROOT / ".git").exists(), "the sources are not a git checkout")
    def test_the_repository_has_no_secret(self) -> None:
        done = self.scan(ROOT)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_a_token_is_found_in_tests_examples_and_pages(self) -> None:
        folder = folder_for(self)
        output_of("git", "init", folder)
        shutil.copytree(ROOT / ".ci", folder / ".ci")
        (folder / "tools").symlink_to(ROOT / "tools")
        (folder / TRIVY.name).symlink_to(TRIVY)
        names = ["node_test.py", "example.toml", "guide.md"]
        for name in names:
            (folder / name).write_text(f'token = "ghp_{secrets.token_hex(18)}"\n')
        done = self.scan(folder)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertEqual([name for name in names if f"{name} (secrets)" not in done.stdout], [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
