"""Personal fields in PostgreSQL, and their erasure."""
# covers: protocols/postgres/eraser.cpp, protocols/postgres/personal_columns.cpp
import contextlib
import shutil
import subprocess
import unittest
from pathlib import Path
from typing import Any

from bv_node import binary, eventually, temporary_folder
from checked import Browser, Checked, bearer
from cluster import Cluster
from postgres_server import Postgres

PATIENCE_S = 90
CRM = "events = ['*']\npersonal_fields = true"


class erasure_test(unittest.TestCase):
    server: Postgres

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(contextlib.closing(Postgres()))
        cls.server.start()

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.database = self.server.create_database(self.id().rpartition(".")[2][:60])

    def start(self, connector: str = CRM, **settings: str) -> None:
        self.node = Checked.at(self.folder / "node", {"BV_ACCESS_ROLES": "guest order:read order:write", **settings})
        self.addCleanup(self.node.close)
        self.node.config = self.database.config(self.folder, connector)
        self.node.start()

    def order(self, name: str) -> str:
        """Returns the guest's principal once the order's rows have arrived."""
        browser = Browser(self.node)
        principal = browser.principal()
        self.assertTrue(browser.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}).ok)
        address = {"name": f"{name} Example", "line1": f"{name} Road 1", "city": "Berlin", "postalCode": "10115", "country": "DE"}
        placed = browser.request("POST", "/api/orders", {"email": f"{name}@example.com", "shipTo": address}, {"Prefer": "wait=30"})
        self.assertTrue(placed.ok, placed.body)
        for table in ("order__placed", "cart__checkout_started"):
            eventually(f"{table} has the order", lambda: self.database.rows(f"SELECT 1 FROM {table} WHERE customer = '{principal}'"), PATIENCE_S)
        return principal

    def erase(self, principal: str) -> dict[str, Any]:
        return self.node.told("privacy", "erase", principal, "--yes", "--force")

    def tables_with(self, text: str) -> set[str]:
        sections = self.database.dump().split("\nCOPY ")[1:]
        return {section.split()[0] for section in sections if text in section}

    def await_erasure(self, name: str) -> None:
        with contextlib.suppress(AssertionError):
            eventually("the fields are erased", lambda: not self.tables_with(name), PATIENCE_S)
        self.assertEqual(self.tables_with(name), set())

    def operate(self, action: str) -> None:
        answer = self.node.request("POST", f"/api/bv/connectors/postgres.shop/{action}", {}, headers=bearer(self.node.key("boss", "--role", "admin")))
        self.assertTrue(answer.ok, answer.body)

    def test_an_erasure_empties_the_fields_of_that_user_and_keeps_the_rows(self) -> None:
        self.start(CRM + "\n[postgres.out.public]\nevents = ['*']\nschema = 'plain'")
        zora, _ = self.order("zora"), self.order("yuri")
        eventually("the other schema has the orders", lambda: len(self.database.rows("SELECT 1 FROM plain.order__placed")) == 2, PATIENCE_S)
        self.assertEqual({table.partition(".")[0] for table in self.tables_with("zora")}, {"bitvelocity"})
        totals = "SELECT _event_id, customer, lines, total__minor FROM order__placed ORDER BY 1"
        before = self.database.rows(totals), self.database.dump().count("yuri")

        report = self.erase(zora)
        self.assertEqual((report["erasingConnectors"], report.get("holdingConnectors")), (["postgres.shop (schema bitvelocity)"], None))
        self.await_erasure("zora")
        self.assertEqual(self.database.rows(totals), before[0])
        self.assertGreaterEqual(self.database.dump().count("yuri"), before[1])
        eventually("the node has logged it", lambda: self.node.log_line("a connector has applied erasures"))

    def test_an_erasure_reaches_the_rows_of_shards_that_the_connectors_node_does_not_hold(self) -> None:
        cluster = self.enterContext(contextlib.closing(Cluster(self.folder, copies="replicas", replicas=1)))
        subprocess.run([binary(), "access", "init", self.folder / "access.keys"], check=True, capture_output=True)
        for name, member in cluster.nodes.items():
            node = cluster.nodes[name] = Checked.at(member.folder, {**member.settings, "BV_ACCESS_ROLES": "guest order:read order:write"})
            node.config = self.database.config(self.folder, CRM)
            shutil.copy(self.folder / "access.keys", member.folder)
        self.node = cluster.start().nodes["a"]
        erased = [self.order(f"zora{number}") for number in range(6)]
        self.order("yuri")
        for principal in erased:
            self.erase(principal)
        self.await_erasure("zora")
        self.assertIn("bitvelocity.order__placed", self.tables_with("yuri"))

    def test_an_erasure_is_applied_after_a_pause_and_again_after_the_database_has_lost_it(self) -> None:
        self.start()
        zora = self.order("zora")
        backup = self.database.dump()
        self.operate("pause")
        self.erase(zora)
        self.operate("resume")
        self.await_erasure("zora")
        self.node.stop()
        self.database.run(f"DROP SCHEMA bitvelocity CASCADE;\n{backup}")
        self.assertIn("bitvelocity.order__placed", self.tables_with("zora"))
        self.node.start()
        self.await_erasure("zora")

    def test_an_erasure_reaches_dropped_events_and_tables_that_are_no_longer_selected(self) -> None:
        self.start(BV_RETENTION_KEEP="cart 2s", BV_RETENTION_WAY_BACK="1s")
        zora, _ = self.order("zora"), self.order("yuri")
        admin = bearer(self.node.key("boss", "--role", "admin"))
        eventually("the cart's events are dropped",
                   lambda: self.node.request("GET", f"/api/actors/cart/{zora}/events", headers=admin).status == 404, PATIENCE_S)
        self.node.stop()
        self.database.config(self.folder, "events = ['inventory', 'order.cancelled', 'cart']\npersonal_fields = true")
        self.node.start()
        self.erase(zora)
        self.await_erasure("zora")
        self.assertLessEqual({"bitvelocity.order__placed", "bitvelocity.cart__checkout_started"}, self.tables_with("yuri"))
        self.assertEqual(len(self.database.rows("SELECT 1 FROM cart__checkout_started")), 2)


if __name__ == "__main__":
    unittest.main(verbosity=2)
