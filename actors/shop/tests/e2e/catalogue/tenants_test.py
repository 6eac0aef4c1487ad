"""Queries of the command line and the REPL run in the tenant that they name."""
# covers: protocols/rpc/local/local_client.cpp
import json
import unittest
from pathlib import Path

from bv_node import hosting, temporary_folder
from checked import Checked

HEADINGS = "sku,name,category,price\n"


class tenants_test(unittest.TestCase):
    node: Checked
    folder: Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = Path(cls.enterClassContext(temporary_folder()))
        cls.node = Checked.at(cls.folder, hosting("shop") | {"BV_NODE_SAMPLE_DATA": "false"})
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        for tenant, sku in (("default", "MUG"), ("acme", "ANVIL")):
            file = cls.folder / f"{tenant}.csv"
            file.write_text(f"{HEADINGS}{sku},A product,things,10\n")
            cls.node.told("catalog", "import", file, "--currency=USD", "--tenant", tenant)

    def exported(self, *options: str) -> list[str]:
        done = self.node.bv("catalog", "export", "--format=ndjson", *options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return [json.loads(line)["sku"] for line in done.stdout.splitlines()]

    def test_an_operator_exports_the_named_tenant(self) -> None:
        self.assertEqual(self.exported("--tenant=acme"), ["ANVIL"])
        self.assertEqual(self.exported(), ["MUG"])

    def test_an_import_lists_its_faults_in_the_named_tenant(self) -> None:
        file = self.folder / "faulty.csv"
        file.write_text(f"{HEADINGS}NAIL,A nail,things,free\n")
        done = self.node.bv("catalog", "import", file, "--currency=USD", "--tenant=acme", "--json")
        self.assertEqual([json.loads(line).get("sku") for line in done.stdout.splitlines()], ["NAIL", None])

    def test_a_key_selects_its_own_tenant_and_no_other(self) -> None:
        key = self.node.key("boss", "--role", "admin", "--tenant", "acme")
        self.assertEqual(self.exported("--token", key), ["ANVIL"])
        self.assertEqual(self.exported("--token", key, "--tenant=acme"), ["ANVIL"])
        denied = self.node.bv("catalog", "export", "--token", key, "--tenant=default", "--json")
        self.assertEqual((denied.returncode, denied.stdout), (1, ""))
        self.assertEqual(json.loads(denied.stderr)["error"]["code"], "other_tenant")

    def test_a_malformed_tenant_is_rejected(self) -> None:
        denied = self.node.bv("catalog", "export", "--tenant=acme/x", "--json")
        self.assertEqual(denied.returncode, 2)
        self.assertEqual(json.loads(denied.stderr)["error"]["code"], "bad_address")

    def test_a_script_queries_the_tenant_that_it_has_entered(self) -> None:
        script = self.folder / "skus.lua"
        script.write_text('local function sku() return listEntries{}.items[1].entry.sku end\nprint(tenant("acme", sku), sku())\n')
        done = self.node.bv("repl", script)
        self.assertEqual(done.stdout.split(), ["ANVIL", "MUG"], done.stderr)


if __name__ == "__main__":
    unittest.main()
