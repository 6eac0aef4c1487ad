"""`bv analytics export` against real nodes. duckdb_test.py checks that DuckDB reads the result."""
import fcntl
import json
import os
import random
import signal
import subprocess
import unittest
from pathlib import Path

from backup_test import said
from bv_node import Node, eventually, pause, temporary_folder
from checked import Browser, Checked
from exports import TIMEOUT_S, Export, add_unit_field, event_ids, measure, meter_node

METERS = ("--type", "meter")


class export_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))

    def owned(self, node: Node) -> Node:
        self.addCleanup(node.close)
        return node

    def meters(self, name: str = "node") -> tuple[Node, Export]:
        node = self.owned(meter_node(self.folder / name)).start()
        return node, Export(self.folder / "export", node)

    def test_each_run_adds_the_new_events_and_changes_no_earlier_file(self) -> None:
        node, export = self.meters()
        self.assertEqual(export.run(*METERS)["rows"], 0)
        measure(node, "a", 2**63 - 1, 'a "line"\nand 😀')
        summary = export.run(*METERS)
        self.assertEqual((summary["rows"], summary["files"]), (1, 1))
        [row], earlier = export.rows(), export.files()
        self.assertEqual((row["_entity_id"], row["amount"], row["note"]), ("a", 2**63 - 1, 'a "line"\nand 😀'))
        self.assertEqual(list(earlier), [export.directory / f"meter__measured/_day={row['_time'][:10]}/00000001.jsonl.gz"])
        self.assertEqual(export.run(*METERS)["rows"], 0)

        add_unit_field(node)
        measure(node, "b", times=3)
        self.assertEqual(export.run(*METERS)["rows"], 3)
        self.assertLessEqual(earlier.items(), export.files().items())
        self.assertEqual(sorted(row.get("unit", "") for row in export.rows()), ["", "kWh", "kWh", "kWh"])
        self.assertIn("\"unit\": 'VARCHAR'", (export.directory / "schema.sql").read_text())

    def test_mistakes_are_reported_and_change_nothing(self) -> None:
        node, export = self.meters()
        measure(node, "a")
        self.assertIn("did you mean 'meter'?", export.run("--type", "meters", code=2)["message"])
        self.assertEqual(export.run("--type", "saga", code=2)["code"], "unknown_event")
        self.assertFalse(export.directory.exists())
        self.assertEqual(Export(node.folder, node).run(code=2)["code"], "folder_not_empty")
        self.assertEqual(Export(node.folder / "meter.lua", node).run(code=1)["code"], "file_unwritable")
        self.assertIn("the tenant acme has no selected events", export.spawn(*METERS, "--tenant", "acme").communicate(timeout=TIMEOUT_S)[1])

        self.assertEqual(export.run(*METERS)["rows"], 1)
        measure(node, "a")
        for options in ((), (*METERS, "--personal-fields"), (*METERS, "--tenant", "acme")):
            self.assertIn("exported with --type 'meter';", export.run(*options, code=2)["message"])
        lock = os.open(export.directory, os.O_RDONLY)
        fcntl.flock(lock, fcntl.LOCK_EX)
        self.assertEqual(export.run(*METERS, code=1)["code"], "export_locked")
        os.close(lock)
        (export.directory / "export.json").write_text("{")
        self.assertEqual(export.run(*METERS, code=1)["code"], "export_state_invalid")
        self.assertEqual(len(export.rows()), 1)

    def test_killed_runs_lose_and_repeat_no_row(self) -> None:
        node, export = self.meters()
        chance, kills = random.Random(1), 0
        export.run(*METERS)
        for _ in range(8):
            for meter in range(40):
                measure(node, f"m{meter}", times=3)
            before = set(export.files())
            process = export.spawn_until_commit(*METERS)
            pause(chance.uniform(0, 0.01))
            process.kill()
            errors = process.communicate(timeout=TIMEOUT_S)[1]
            self.assertIn(process.returncode, (0, -signal.SIGKILL), errors)
            kills += process.returncode != 0
            self.assertLessEqual(before, set(export.files()))
            ids = export.ids()
            self.assertEqual(len(ids), len(set(ids)))
        self.assertGreater(kills, 0)
        export.run(*METERS)
        self.assertEqual(export.ids(), event_ids(node, "meter"))
        self.assertEqual(sorted(os.listdir(export.directory)), ["export.json", "meter__measured", "schema.sql"])

    def test_a_restore_is_an_error_only_if_it_undoes_what_was_read(self) -> None:
        node, in_time = self.meters()
        too_far = Export(self.folder / "too-far", node)
        measure(node, "a")
        in_time.run(*METERS)
        measure(node, "a")
        said("--data-dir", node.folder / "data", "backup", "--to", self.folder / "backup")
        measure(node, "a")
        too_far.run(*METERS)

        restored = self.owned(meter_node(self.folder / "restored"))
        said("restore", "--from", self.folder / "backup", "--data-dir", restored.folder / "data")
        in_time.node = too_far.node = restored.start()
        measure(restored, "a", times=5)
        self.assertEqual(too_far.run(*METERS, code=1)["code"], "export_diverged")
        self.assertEqual(len(too_far.rows()), 3)
        self.assertEqual(in_time.run(*METERS)["rows"], 6)
        self.assertEqual(in_time.ids(), event_ids(restored, "meter"))
        in_time.node = node
        self.assertEqual(in_time.run(*METERS, code=1)["code"], "export_log_differs")

    def test_another_cluster_is_noticed_although_its_log_is_longer(self) -> None:
        node, export = self.meters()
        measure(node, "a")
        export.run(*METERS)
        export.node = self.meters("other")[0]
        measure(export.node, "a", times=5)
        error = export.run(*METERS, code=1)
        self.assertEqual(error["code"], "export_log_differs")
        self.assertIn("version 1 of default/meter/a", error["message"])

    def test_dropped_events_stop_the_export_until_they_are_skipped(self) -> None:
        node = self.owned(Node(self.folder / "node", {"BV_RETENTION_KEEP": "cart 2s", "BV_RETENTION_WAY_BACK": "1s"})).start()
        users = [f"user-{number}" for number in range(8)]
        for user in users:
            self.assertTrue(node.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, user).ok)
        eventually("the events of carts are dropped",
                   lambda: all(node.request("GET", f"/api/actors/cart/{user}/events").status == 404 for user in users), 90)
        export = Export(self.folder / "export", node)
        error = export.run(code=1)
        self.assertEqual(error["code"], "offset_dropped")
        self.assertIn("--skip-dropped", error["message"])
        export.run("--skip-dropped")
        self.assertEqual(export.ids("product__*"), event_ids(node, "product"))
        self.assertEqual(export.ids("cart__*"), [])
        export.run()
        self.assertEqual(Export(self.folder / "carts", node).run("--type", "cart", "--skip-dropped")["rows"], 0)

    def test_personal_fields_need_the_option(self) -> None:
        node = Checked.at(self.folder / "node", {"BV_ACCESS_ROLES": "guest order:read order:write"})
        self.owned(node).start()
        browser, token = Browser(node), node.key("boss", "--role", "admin")
        principal = browser.principal()
        self.assertTrue(browser.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}).ok)
        order = browser.request("POST", "/api/orders", {"email": "ada@example.com"}, {"Prefer": "wait=30"})
        self.assertTrue(order.ok, order.body)
        for options in ((), ("--personal-fields",)):
            export = Export(self.folder / f"export-{len(options)}", node)
            export.run("--token", token, *options)
            self.assertEqual("ada@example.com" in json.dumps(export.rows()), bool(options))
            self.assertEqual([row["customer"] for row in export.rows("order__placed")], [principal])
            self.assertEqual(export.rows("saga__*") + export.rows("bv_*"), [])

    def test_a_credential_that_sees_other_events_is_rejected(self) -> None:
        node = Checked.at(self.folder / "node", {"BV_ACCESS_ROLES": "analyst order:read:any payment:read:any"})
        self.owned(node).start()
        admin, other = node.key("boss", "--role", "admin"), node.key("boss", "--role", "admin", "--tenant", "acme")
        export, products = Export(self.folder / "export", node), ("--type", "product")
        self.assertGreater(export.run(*products, "--token", admin)["rows"], 0)
        state = (export.directory / "export.json").read_text()
        self.assertIn("implies --tenant 'acme'", export.run(*products, "--token", other, code=2)["message"])
        self.assertEqual(export.run(*products, "--token", other, "--tenant", "default", code=1)["code"], "other_tenant")
        self.assertEqual(export.run(*products, code=2)["code"], "export_options_differ")
        self.assertEqual((export.directory / "export.json").read_text(), state)
        export.run(*products, "--tenant", "default")

        export, key_file = Export(self.folder / "second", node), self.folder / "key"
        self.assertIn("every cart", export.run("--type", "cart", "--token", node.key("ada", "--role", "customer"), code=1)["message"])
        key_file.write_text("\n")
        self.assertEqual(export.run("--token-file", str(key_file), code=2)["code"], "bad_parameter")
        key_file.write_text(node.key("reports", "--role", "analyst") + "\n")
        self.assertEqual(export.run(*products, "--type", "cart", "--token-file", str(key_file), code=1)["code"], "scope_missing")
        export.run("--type", "order", "--type", "payment", "--token-file", str(key_file))

    def test_a_full_disk_is_reported_and_the_next_run_continues(self) -> None:
        disk = self.folder / "disk"
        disk.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1m", "bv-e2e", disk], capture_output=True).returncode:
            self.skipTest("mounting a small file system is not permitted here")
        self.addCleanup(subprocess.run, ["umount", "-l", disk], capture_output=True)
        node = self.meters()[0]
        export = Export(disk / "export", node)
        measure(node, "a")
        export.run(*METERS)
        measure(node, "a")
        space = os.statvfs(disk)
        (disk / "ballast").write_bytes(bytes((space.f_bavail - 1) * space.f_frsize))
        self.assertEqual(export.run(*METERS, code=1)["code"], "disk_full")
        self.assertEqual((len(export.rows()), os.statvfs(disk).f_bavail), (1, 1))
        (disk / "ballast").unlink()
        export.run(*METERS)
        self.assertEqual(export.ids(), event_ids(node, "meter"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
