"""`bv admin usage` and `GET /api/bv/usage` on a node whose types and read models have known sizes."""
# covers: storage/usage/store_sizes.cpp, tools/cli/admin/usage_command.cpp
# covers: tools/server/node/usage/usage_history.cpp, tools/server/node/usage/usage_meter.cpp, tools/server/node/usage/usage_report.cpp
import json
import secrets
import shutil
import unittest
from datetime import datetime, timedelta, timezone
from pathlib import Path

from bv_node import Node, eventually, hosting, temporary_folder
from regions import run_bv

SCRIPT = """
for _, name in ipairs({"letter", "draft"}) do
  aggregate(name, {
    state = {count = "integer"},
    commands = {write = {text = "text"}},
    events = {written = {text = "text"}},
    decide = function(state, command) return {"written", text = command.text} end,
    evolve = function(state) state.count = state.count + 1 end,
  })
end
view("texts", {
  row = {text = "text"},
  on = {["letter.written"] = function(event, rows, about) rows:put({about.id}, {text = event.text}) end},
  queries = {list_texts = {route = "/api/texts", ask = function(query, rows) return rows:page({}) end}},
})
"""
TEXT_BYTES = 10_000
SAMPLE_READS_MAX = 8192


def named(entries, name):
    return next(entry for entry in entries if entry["name"] == name)


def ago(**time):
    return (datetime.now(timezone.utc) - timedelta(**time)).isoformat()


class UsageTest(unittest.TestCase):
    def start(self, **settings):
        folder = Path(self.enterContext(temporary_folder()))
        (folder / "texts.lua").write_text(SCRIPT)
        self.node = Node(folder / "node", {**hosting(), "BV_LUA_FILES": str(folder / "texts.lua"), "BV_CLUSTER_SHARDS": 4, **settings})
        self.addCleanup(self.node.close)
        self.node.start()
        self.history = self.node.folder / "data/usage-history"

    def write(self, kind, count, size_bytes=TEXT_BYTES):
        with self.node.connect() as connection:
            for _ in range(count):
                entity = secrets.token_hex(4) if size_bytes == TEXT_BYTES else "short"
                answer = connection.request("POST", f"/api/actors/{kind}/{entity}/write", {"text": secrets.token_hex(size_bytes // 2)}, "ada")
                self.assertTrue(answer.ok, answer.body)

    def usage(self):
        done = run_bv(self.node, "admin", "usage", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def backdate_history(self, **time):
        self.history.write_text(f"{ago(**time)} {self.history.read_text().partition(' ')[2]}")

    def assert_near(self, actual, expected):
        self.assertAlmostEqual(actual, expected, delta=abs(expected) / 10)

    def test_sizes_and_their_growth_across_a_restart(self):
        self.start(BV_RETENTION_KEEP="draft 90d")
        self.write("letter", 40)
        self.write("draft", 10)
        eventually("the rows are counted before a flush", lambda: named(self.usage()["readModels"], "texts")["bytes"] > 40 * TEXT_BYTES)
        self.node.stop()  # the write-ahead log has its batches twice, with and without compression
        self.history.unlink()
        self.node.start()
        first = self.usage()
        self.assertEqual([entry["name"] for entry in first["types"][:2]], ["letter", "draft"])
        self.assert_near(named(first["types"], "letter")["bytes"], 40 * TEXT_BYTES)
        self.assertEqual(named(first["types"], "draft")["retention"], [{"keepSeconds": 90 * 86400}])
        self.assertEqual(first["dataFormat"], 2)
        self.assertFalse(first["sample"]["isEstimate"])
        self.assertEqual(first["disk"]["sizeBytes"], shutil.disk_usage(self.node.folder).total)
        self.assertNotIn("growth", json.dumps(first))
        self.assertIn("Growth is not known yet", run_bv(self.node, "admin", "usage").stdout)

        self.write("letter", 60)
        self.node.request("GET", "/api/texts?limit=1", user="ada")
        self.node.stop()
        self.assertIn("no_node", (refused := run_bv(self.node, "admin", "usage")).stderr)
        self.assertEqual(refused.returncode, 1)
        self.backdate_history(days=2)
        self.node.start()
        second = self.usage()
        self.assert_near(second["growthPeriodSeconds"], 2 * 86400)
        self.assert_near(named(second["types"], "letter")["growthBytesPerDay"], 30 * TEXT_BYTES)
        self.assertEqual(named(second["types"], "draft")["growthBytesPerDay"], 0)
        self.assert_near(named(second["readModels"], "texts")["growthBytesPerDay"], 30 * TEXT_BYTES)
        self.assert_near(second["derived"]["readModelBytes"], 100 * TEXT_BYTES)
        self.assertGreater(second["log"]["batchBytes"], 110 * TEXT_BYTES / 2, "random hexadecimal text compresses to a half")
        self.assertTrue(0 < second["log"]["growthBytesPerDay"] < 5e6, "space that RocksDB allocates in advance is no growth")
        text = run_bv(self.node, "admin", "usage").stdout
        self.assertRegex(text, r"\nletter +[\d.]+ [KM]iB +\+[\d.]+ KiB +forever\ndraft +[\d.]+ KiB +0 B +90d\n")
        self.assertRegex(text, "Growth is the average of the last (2d|48h)")

        over_http = self.node.request("GET", "/api/bv/usage").json
        self.assertEqual(over_http["types"][0]["bytes"], second["types"][0]["bytes"])
        self.assertEqual(self.node.request("GET", "/api/bv/usage").json["measuredAt"], over_http["measuredAt"])
        metrics = self.node.request("GET", "/metrics").body.decode()
        self.assertIn('bv_log_type_bytes{type="letter"}', metrics)
        self.assertIn('bv_read_model_bytes{name="texts"}', metrics)

    def test_expired_events_are_negative_growth(self):
        self.start()
        self.write("draft", 20)
        self.usage()
        self.node.stop()
        self.backdate_history(days=1)
        self.node.settings.update(BV_RETENTION_KEEP="draft 1s", BV_RETENTION_WAY_BACK="1s")
        self.node.start()
        eventually("the drafts have expired", lambda: named(self.usage()["types"], "draft")["bytes"] < TEXT_BYTES, interval_s=0.5)
        self.assert_near(named(self.usage()["types"], "draft")["growthBytesPerDay"], -20 * TEXT_BYTES)

    def test_the_history_is_bounded_and_ignores_bad_lines(self):
        self.start()
        hourly = [f"{ago(hours=hours, minutes=30)} folder:log 1" for hours in range(400, 6, -1)]
        self.history.write_text("\n".join(["text", f"{ago(days=-1)} folder:log 1", f"{ago(days=6.99)} folder:log -1", *hourly]))
        report = self.usage()
        self.assertAlmostEqual(report["growthPeriodSeconds"], 167.5 * 3600, delta=60)
        self.assertLessEqual(len(self.history.read_text().splitlines()), 29)
        disk = report["disk"]
        self.assertEqual(disk["daysUntilFull"], disk["freeBytes"] // disk["growthBytesPerDay"])
        written = self.history.stat().st_mtime_ns
        self.usage()
        self.assertEqual(self.history.stat().st_mtime_ns, written)

    def test_a_larger_log_is_sampled(self):
        self.start(BV_STORAGE_DURABILITY="os")
        self.write("draft", SAMPLE_READS_MAX - 200, 10)
        exact = self.usage()
        self.backdate_history(days=1)
        self.write("draft", 400, 10)
        estimated = self.usage()
        self.assertTrue(estimated["sample"]["isEstimate"])
        self.assertLessEqual(estimated["sample"]["reads"], SAMPLE_READS_MAX)
        command_bytes = named(exact["types"], "draft")["bytes"] / (SAMPLE_READS_MAX - 200)
        self.assert_near(named(estimated["types"], "draft")["bytes"], (SAMPLE_READS_MAX + 200) * command_bytes)
        self.assert_near(named(estimated["types"], "draft")["growthBytesPerDay"], 400 * command_bytes)
        self.assertIn("are estimated from", run_bv(self.node, "admin", "usage").stdout)


if __name__ == "__main__":
    unittest.main()
