"""The JSON files of the Grafana dashboards. Usage: dashboard_files_test.py NODE NODE_MODULES [unittest arguments]"""
import json
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

GRAFANA = Path(__file__).resolve().parents[2] / "deploy/grafana"
NAMES = {"business", "cluster", "connectors", "sagas", "service", "slos"}


def read_dashboards(folder: Path) -> dict[str, Any]:
    return {path.stem: json.loads(path.read_text()) for path in folder.glob("*.json")}


def panels_of(dashboard: dict[str, Any]) -> list[dict[str, Any]]:
    """Includes the panels inside collapsed rows."""
    return [panel for entry in dashboard["panels"] for panel in (entry.get("panels", []) if entry["type"] == "row" else [entry])]


class DashboardFilesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.dashboards = read_dashboards(GRAFANA / "dashboards")
        self.assertEqual(set(self.dashboards), NAMES, "run `npm ci && npm run generate` in deploy/grafana")

    def test_the_committed_json_is_up_to_date(self) -> None:
        shutil.copytree(GRAFANA / "src", self.folder / "src")
        (self.folder / "node_modules").symlink_to(MODULES)
        subprocess.run([NODE, "src/generate.mjs", "generated"], cwd=self.folder, check=True, timeout=240)
        stale = [name for name, dashboard in read_dashboards(self.folder / "generated").items() if dashboard != self.dashboards.get(name)]
        self.assertEqual(stale, [], "run `npm ci && npm run generate` in deploy/grafana")

    def test_panels_use_declared_variables_and_do_not_overlap(self) -> None:
        for name, dashboard in self.dashboards.items():
            declared = {variable["name"] for variable in dashboard["templating"]["list"]} | {"__rate_interval", "__range"}
            cells: set[tuple[int, int]] = set()
            for panel in panels_of(dashboard):
                with self.subTest(dashboard=name, panel=panel["title"]):
                    self.assertTrue(panel["targets"])
                    self.assertLessEqual(set(re.findall(r"\$\{?(\w+)", json.dumps(panel))), declared)
                    for target in panel["targets"]:
                        self.assertIn('job="$job"', target["expr"])
                        self.assertNotIn("vector(", target["expr"], "a fallback would hide a missing metric")
                        self.assertEqual(target.get("instant", False), panel["type"] == "stat")
                    if panel["type"] == "timeseries":
                        self.assertTrue(panel["options"]["legend"]["showLegend"], "the SDK hides legends by default")
                    x, y, width, height = (panel["gridPos"][key] for key in "xywh")
                    area = {(column, row) for column in range(x, x + width) for row in range(y, y + height)}
                    self.assertLessEqual(x + width, 24)
                    self.assertTrue(cells.isdisjoint(area))
                    cells |= area


if __name__ == "__main__":
    NODE, MODULES = sys.argv[1], Path(sys.argv[2]).resolve()
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]], verbosity=2)
