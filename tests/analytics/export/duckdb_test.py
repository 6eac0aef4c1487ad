"""DuckDB reads exported files: types, old files, and the shop's totals after kills of the node and the export."""
import json
import random
import shutil
import signal
import subprocess
import unittest
from pathlib import Path
from typing import Any

from bv_node import ROOT, Node, pause, temporary_folder
from crash_rounds import Rounds
from exports import TIMEOUT_S, Export, add_unit_field, event_ids, measure, meter_node
from shop_totals import QUERY, reported_totals

DUCKDB = shutil.which("duckdb", path=ROOT / "build-duckdb/bin") or shutil.which("duckdb")
KILLS = 20


def query(export: Export, sql: str) -> Any:
    script = f"SET autoinstall_known_extensions = false;\n.read schema.sql\n{sql};\n"
    done = subprocess.run([str(DUCKDB), "-bail", "-json"], input=script, cwd=export.directory, capture_output=True, text=True,
                          timeout=TIMEOUT_S)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


class ExportRounds(Rounds):
    """Each round kills one export while it writes, and the node while another export reads."""

    def __init__(self, export: Export, seed: int) -> None:
        super().__init__(export.node, seed)
        self.export, self.chance, self.export_kills = export, random.Random(seed), 0

    def start_writing(self) -> subprocess.Popen[str]:
        process = self.export.spawn_until_commit("--timeout", "60")
        pause(self.chance.uniform(0, 0.1))
        return process

    def kill_and_restart(self) -> None:
        killed = self.start_writing()
        killed.kill()
        errors = killed.communicate(timeout=TIMEOUT_S)[1]
        assert killed.returncode in (0, -signal.SIGKILL), errors
        self.export_kills += killed.returncode != 0
        reading = self.start_writing()
        try:
            super().kill_and_restart()
            errors = reading.communicate(timeout=TIMEOUT_S)[1]
        finally:
            reading.kill()
        assert reading.returncode == 0 or "export_interrupted" in errors or "node_unreachable" in errors, errors


@unittest.skipUnless(DUCKDB, "DuckDB is missing: `tools/test --group analytics` fetches it with micromamba")
class duckdb_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))

    def test_values_are_typed_and_exact_in_files_from_before_and_after_a_new_field(self) -> None:
        node = meter_node(self.folder / "node")
        self.addCleanup(node.close)
        export = Export(self.folder / "export", node.start())
        note = 'a "line"\n\\ and 😀'
        measure(node, "a", 2**63 - 1, note)
        export.run()
        add_unit_field(node)
        measure(node, "b", -2**53 - 1)
        export.run()
        export.directory = export.directory.rename(self.folder / "it's moved")

        types = {row["column_name"]: row["column_type"] for row in query(export, "SELECT * FROM (DESCRIBE meter__measured)")}
        self.assertEqual([types[name] for name in ("amount", "ratio", "valid", "at", "parts", "unit", "_day")],
                         ["BIGINT", "DOUBLE", "BOOLEAN", "TIMESTAMP WITH TIME ZONE", "JSON", "VARCHAR", "DATE"])
        rows = query(export, """
            SELECT amount::VARCHAR AS amount, parts->>0 AS part, note, unit,
                   (ratio = 0.1::DOUBLE AND valid AND _day = make_timestamp(epoch_us(_time))::DATE)::INT AS agrees
            FROM meter__measured ORDER BY _entity_id""")
        self.assertEqual([tuple(row.values()) for row in rows],
                         [(str(2**63 - 1), str(2**63 - 1), note, None, 1), (str(-2**53 - 1), str(-2**53 - 1), "", "kWh", 1)])
        self.assertEqual(query(export, "SELECT count(why) AS n FROM meter__unused"), [{"n": 0}])

    def test_totals_equal_the_report_after_kills(self) -> None:
        node = Node(self.folder / "node")
        self.addCleanup(node.close)
        export = Export(self.folder / "export", node)
        rounds = ExportRounds(export, seed=1)
        rounds.run(KILLS)
        self.assertEqual(rounds.failures, [])
        self.assertGreaterEqual(rounds.export_kills, KILLS // 2)
        export.run()
        for kind in ("cart", "order", "payment"):
            self.assertEqual(export.ids(f"{kind}__*"), event_ids(node, kind))
        # Sums are 128-bit integers, which DuckDB may print as strings.
        totals = [{name: value if name == "currency" else int(value) for name, value in row.items()} for row in query(export, QUERY)]
        self.assertEqual(totals, reported_totals(node))
        self.assertGreater(totals[0]["refunds_minor"], 0)
        tables = json.loads((export.directory / "export.json").read_text())["tables"]
        # count(COLUMNS(*)) converts every value of every table.
        counts = " UNION ALL ".join(f'SELECT greatest(*COLUMNS(*)) AS n FROM (SELECT count(COLUMNS(*)) FROM "{table}")' for table in tables)
        self.assertEqual(sum(row["n"] for row in query(export, counts)), len(export.rows()))
        print(f"{rounds.kills} kills of the node, {rounds.export_kills} of the export: {totals}")


if __name__ == "__main__":
    unittest.main(verbosity=2)
