"""Live sales on a real node: they agree with the shop's report, and a restart or a rebuild does not change them."""
import shutil
import unittest
from datetime import datetime, timezone
from pathlib import Path

from bv_node import Node, eventually, hosting, temporary_folder

PATH = "/api/bv/analytics/sales"
PERIODS = {"hour": 60, "day": 24, "week": 7, "month": 30}


class live_sales_test(unittest.TestCase):
    def setUp(self):
        folder = Path(self.enterContext(temporary_folder()))
        # The read model follows carts, which must not prevent their retention.
        self.node = Node(folder, hosting("shop") | {"BV_RETENTION_KEEP": "cart 90d"})
        self.addCleanup(self.node.close)
        self.node.start()

    def send(self, method, path, body=None, user="mia"):
        answer = self.node.request(method, path, body, user)
        self.assertTrue(answer.ok, answer.body)
        return answer.json

    def add_mug(self, user):
        self.send("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, user)

    def buy(self, user, order):
        self.add_mug(user)
        self.add_mug(user)
        self.send("POST", "/api/orders", {"orderId": order}, user)
        eventually(f"{order} is paid", lambda: self.node.request("GET", f"/api/orders/{order}", user=user).json.get("status") == "paid")

    def totals(self):
        found = {}
        for period, count in PERIODS.items():
            sales = self.send("GET", f"{PATH}?period={period}")
            self.assertEqual(len(sales["windows"]), count)
            found[period] = {name: sales["total"][name] for name in ("carts", "checkouts", "payments", "paid")}
        return found

    def test_the_figures_agree_with_the_report_after_a_kill_and_a_rebuild(self):
        for number in range(5):
            self.buy(f"buyer-{number}", f"o-{number}")
        self.add_mug("ada")
        self.send("DELETE", "/api/cart", user="ada")
        self.add_mug("ada")
        self.add_mug("bv-probe")
        eventually("all payments are captured", lambda: self.send("GET", PATH)["total"]["payments"] == 5)
        paid = [{"minor": row["netMinor"], "currency": row["currency"]} for row in self.send("GET", "/api/reports/sales")["totals"]]
        expected = dict.fromkeys(PERIODS, {"carts": 7, "checkouts": 5, "payments": 5, "paid": paid})
        self.assertEqual(self.totals(), expected)

        self.node.kill()
        self.node.start()
        self.assertEqual(self.totals(), expected)

        self.assertEqual(self.node.stop(), 0)
        shutil.rmtree(self.node.folder / "data" / "derived")
        self.node.start()
        self.assertEqual(self.totals(), expected)

    def test_days_start_at_the_shops_midnight(self):
        seller = {"name": "Lindwurm", "address": "Marktgasse 1", "country": "DE", "timeZone": "Asia/Kathmandu"}
        self.send("PUT", "/api/shops/main", {"seller": seller})
        sales = self.send("GET", f"{PATH}?period=week")
        self.assertEqual(sales["timeZone"], "Asia/Kathmandu")
        starts = {datetime.fromisoformat(window["from"]).astimezone(timezone.utc).strftime("%H:%M") for window in sales["windows"]}
        self.assertEqual(starts, {"18:15"})

    def test_an_unknown_period_is_rejected(self):
        self.assertEqual(self.node.request("GET", f"{PATH}?period=year", user="mia").status, 400)


if __name__ == "__main__":
    unittest.main(verbosity=2)
