"""A shop with terms, on real nodes: the manual's page, the simulator's week, and who may see what of it."""
# covers: protocols/edge/personal/fingerprints.cpp
import csv
import json
import tarfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from bv_node import ROOT, Node, eventually, hosting, temporary_folder
from checked import Checked, bearer, code_of
from page_blocks import follow_page, nothing_is_behind
from ports import free_ports
from released_test import RELEASED
from scenario_player import Player

APPROVING = {"BV_PAYMENTS_APPROVE_PERCENT": 100}
GROUPINGS = ("day", "product", "category", "channel")


class trade_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))

    def started(self, node: Node) -> Node:
        self.addCleanup(node.close)
        node.start()
        return node

    def get(self, node: Node, path: str) -> Any:
        answer = node.request("GET", path, user="staff")
        self.assertTrue(answer.ok, (path, answer.body))
        return answer.json

    def test_the_page_about_trade_does_what_it_says(self) -> None:
        self.assertGreater(follow_page(self.started(Node(self.folder, hosting("shop") | APPROVING)), "apps/pricing.md"), 8)

    def test_after_the_simulators_week_and_a_kill_books_stock_and_reports_agree(self) -> None:
        node = Node(self.folder, hosting("shop") | {"BV_NODE_SAMPLE_DATA": "false", "BV_HTTP_LISTEN": f"127.0.0.1:{free_ports(1)[0]}"})
        player = Player(node, ROOT / "actors" / "shop" / "commerce" / "scenarios" / "week_of_trade.toml")
        node.settings |= {f"BV_PAYMENTS_{key.upper()}": value for key, value in player.scenario["processor"].items()}
        self.started(node)
        with ThreadPoolExecutor(1) as beside:
            week = beside.submit(player.play)
            player.wait_for("order/o-ada", "id", ["o-ada"])
            node.kill()
            node.start()
            week.result()
        eventually("everything has had its effect", lambda: nothing_is_behind(node))

        orders = [self.get(node, f"/api/orders/{row['id']}") for row in self.get(node, "/api/orders?limit=100")["items"]]
        paid = [one for one in (self.get(node, f"/api/payments/{order['id']}") for order in orders) if one["status"] in ("captured", "refunded")]
        kept = sum(one["amount"]["minor"] - one.get("refunded", {"minor": 0})["minor"] for one in paid)
        self.assertEqual(kept, 195_41)
        for by in GROUPINGS:
            report = self.get(node, f"/api/reports/sales?by={by}")
            self.assertEqual((sum(row["netMinor"] for row in report["rows"]), report["totals"][0]["netMinor"]), (kept, kept), by)
            for row in report["rows"]:
                self.assertEqual(row["grossMinor"] - row["discountsMinor"] + row["shippingMinor"] + row["taxMinor"] - row["refundsMinor"], row["netMinor"])
        numbers = sorted(one["number"] for one in self.get(node, "/api/invoices")["items"])
        self.assertEqual(numbers, [f"C-{n:06}" for n in range(1, sum(len(one["refunds"]) for one in paid) + 1)] + [f"I-{n:06}" for n in range(1, len(paid) + 1)])
        self.assertEqual({row["sku"]: (row["sold"], row["reserved"]) for row in self.get(node, "/api/inventory")["items"]},
                         {"LAMP": (1, 0), "MUG": (7, 0), "SHIRT-L": (1, 0), "SHIRT-M": (0, 0), "SHIRT-XL": (0, 0)})
        self.assertEqual([one["orderId"] for one in self.get(node, "/api/picking-list")["packets"]], ["o-finn"])

    def test_orders_of_the_first_release_are_in_the_reports_and_can_be_returned(self) -> None:
        with tarfile.open(RELEASED[1]) as packed:
            packed.extractall(self.folder)
        node = self.started(Node(self.folder, APPROVING, stocked=True))
        rows = self.get(node, "/api/orders?limit=100")["items"]
        order = self.get(node, "/api/orders/" + next(row["id"] for row in rows if row["status"] in ("shipped", "delivered") and row["request"] == "none"))
        path, line = f"/api/orders/{order['id']}", order["lines"][0]
        day = order["placedAt"][:10]
        self.assertGreaterEqual(self.get(node, f"/api/reports/sales?from={day}&until={day}")["totals"][0]["grossMinor"], order["total"]["minor"])
        before = self.get(node, f"/api/inventory/{line['sku']}")["available"]

        self.assertEqual(code_of(node.request("POST", f"{path}/return-requests", {"returnId": "r", "lines": [{"sku": line["sku"], "quantity": 1}]}, order["customer"])), "")
        self.assertEqual(code_of(node.request("POST", f"{path}/return-requests/r/receive", {"restock": True}, "staff")), "")
        eventually("it is on the shelf again", lambda: self.get(node, f"/api/inventory/{line['sku']}")["available"] == before + 1)
        self.assertEqual(self.get(node, path)["refunds"][-1]["amount"], line["unitPrice"])

    def test_an_address_is_sealed_on_disk_and_seen_by_its_owner_and_staff_alone(self) -> None:
        node = Checked.at(self.folder, hosting("shop") | APPROVING)
        self.started(node)
        ada, bob, staff = (bearer(node.key(who, "--role", role)) for who, role in (("ada", "customer"), ("bob", "customer"), ("mia", "staff")))
        name = "Adalgisa Quenneville"

        def told(who: dict[str, str], method: str, path: str, body: object = None) -> str:
            answer = node.request(method, path, body, headers=who)
            return answer.body.decode() if answer.ok else code_of(answer)

        told(staff, "PUT", "/api/shops/main", {"seller": {"name": "Shop", "address": "Here", "country": "DE"}})
        told(staff, "GET", "/api/promotions")
        told(ada, "POST", "/api/cart/items", {"sku": "MUG-1"})
        told(ada, "POST", "/api/orders", {"orderId": "o", "shipTo": {"name": name, "line1": "Allee 7", "city": "Berlin", "postalCode": "10115", "country": "DE"}})
        eventually("she has her invoice", lambda: name in told(ada, "GET", "/api/orders/o/invoice"))
        self.assertIn(name, told(ada, "GET", "/api/orders/o"))
        self.assertIn(name, told(staff, "GET", "/api/picking-list"))
        self.assertEqual([row["id"] for row in json.loads(told(staff, "GET", "/api/orders?text=quenneville"))["items"]], ["o"])
        self.assertEqual(told(bob, "GET", "/api/orders/o/invoice"), "invoice_unknown")
        told(staff, "POST", "/api/orders/o/notes", {"text": "Rings twice."})
        self.assertIn("Rings twice.", told(staff, "GET", "/api/orders/o/notes"))
        for who, path in ((bob, "/api/invoices/I-000001"), (ada, "/api/orders/o/notes"), (ada, "/api/reports/sales"), (ada, "/api/promotions")):
            self.assertEqual(node.request("GET", path, headers=who).status, 403, path)
        self.assertFalse(node.request("POST", "/api/orders/o/cancel-lines", {"lines": [{"sku": "MUG-1", "quantity": 1}]}, headers=bob).ok)
        self.assertNotIn(name.encode(), node.all_that_it_wrote())

    def test_a_coupon_counts_by_email_address_and_the_books_export(self) -> None:
        node = Checked.at(self.folder, hosting("shop") | APPROVING)
        self.started(node)
        ada, bob, staff = (bearer(node.key(who, "--role", role)) for who, role in (("ada", "customer"), ("bob", "customer"), ("mia", "staff")))
        terms = {"seller": {"name": "Shop", "address": "Here", "country": "DE"}, "taxRates": [{"country": "SE", "name": "VAT", "percent": "25"}]}
        self.assertTrue(node.request("PUT", "/api/shops/main", terms, headers=staff).ok)
        self.assertTrue(node.request("PUT", "/api/promotions/ONCE", {"name": "Once", "percent": 10, "usesPerCustomerMax": 1}, headers=staff).ok)
        self.assertTrue(node.request("GET", "/api/promotions", headers=staff).ok)
        address = {"name": "=Quenneville()", "line1": "Gatan 1", "city": "Stockholm", "postalCode": "SE-114 55", "country": "SE"}

        def order(who: dict[str, str], **fields: object) -> str:
            self.assertTrue(node.request("POST", "/api/cart/items", {"sku": "MUG-1"}, headers=who).ok)
            return code_of(node.request("POST", "/api/orders", {"shipTo": address, "coupons": ["once"], **fields}, headers=who))

        for field in ("name", "line1", "city"):
            self.assertEqual(order(ada, shipTo=address | {field: " "}), "address_invalid", field)
        self.assertEqual(order(ada, email="quenneville@müller.de"), "")
        eventually("the invoice is issued", lambda: node.request("GET", "/api/invoices", headers=staff).json["items"])
        self.assertEqual(order(bob, email="Quenneville@müller.DE", emailFingerprint="forged"), "coupon_used_up")
        self.assertEqual(order(bob, email="bob@example.com"), "")
        self.assertEqual(node.request("GET", "/api/invoices", headers=staff).json["summaries"][-1]["customerName"], address["name"])
        for path in ("/api/reports/orders.csv", "/api/reports/invoices.csv"):
            row = next(csv.DictReader(node.request("GET", path, headers=staff).body.decode("utf-8-sig").splitlines()))
            self.assertEqual((row["name"], row["email"], row["country"]), ("'=Quenneville()", "quenneville@müller.de", "SE"))
            self.assertEqual(node.request("GET", path, headers=ada).status, 403)
        self.assertNotIn(b"quenneville", node.all_that_it_wrote().lower())


if __name__ == "__main__":
    unittest.main(verbosity=2)
