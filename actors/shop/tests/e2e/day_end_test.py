"""The end-of-day job on a node in auth mode jwt. A test cannot pass midnight, so the days that it closes are empty."""
import unittest
from datetime import datetime, timedelta, timezone
from pathlib import Path

from bv_node import eventually, hosting, temporary_folder
from checked import Checked, bearer, code_of

API = "/api/bv/day-end"
SETTINGS = f"{API}/settings/main"


class day_end_test(unittest.TestCase):
    def setUp(self):
        self.node = Checked.at(Path(self.enterContext(temporary_folder())), hosting("shop") | {"BV_PAYMENTS_APPROVE_PERCENT": 100})
        self.addCleanup(self.node.close)
        self.node.start()
        self.keys = {who: self.node.key(who, "--role", role) for who, role in (("mia", "staff"), ("ada", "customer"))}
        # It is about noon in this zone, so no day ends during the test.
        now = datetime.now(timezone.utc)
        self.today = now.date()
        self.ask("mia", "PUT", "/api/shops/main",
                 {"seller": {"name": "Mugs", "address": "1 Main Street", "country": "DE", "timeZone": f"Etc/GMT{now.hour - 12:+d}"}})

    def send(self, who, method, path, body=None):
        return self.node.request(method, path, body, headers={**bearer(self.keys[who]), "Prefer": "wait=30"})

    def ask(self, who, method, path, body=None):
        answer = self.send(who, method, path, body)
        self.assertTrue(answer.ok, (path, answer.body))
        return answer.json

    def await_today(self):
        eventually("only today is open", lambda: self.ask("mia", "GET", f"{API}/open-day")["period"]["day"] == str(self.today), 60)
        return self.ask("mia", "GET", f"{API}/open-day")["period"]

    def test_past_days_are_closed_and_mailed_once_although_the_node_is_killed(self):
        self.ask("mia", "PUT", SETTINGS, {"email": "books@shop.example", "pastDays": 31})
        self.node.kill()
        self.node.start()
        self.await_today()
        dates = [str(self.today - timedelta(days=back)) for back in range(1, 32)]
        days = self.ask("mia", "GET", f"{API}/days?from={dates[-1]}")["items"]
        self.assertEqual([(day["period"]["day"], day["agrees"]) for day in days], [(date, True) for date in dates])
        self.assertEqual(self.ask("mia", "GET", SETTINGS)["closedDays"], 31)

        # A kill can repeat the delivery of a notification, so the notifications are counted, not the files.
        eventually("every day is mailed", lambda: all(any(f"Sales on {date}" in mail for mail in self.node.mails()) for date in dates), 60)
        self.assertIn("books@shop.example", self.node.mails()[0])
        self.assertEqual(len(self.ask("mia", "GET", "/api/outbox?about=bv_day_end/main&limit=50")["items"]), 31)

    def test_the_open_day_agrees_with_the_sales_report(self):
        self.ask("mia", "PUT", SETTINGS, {})
        period = self.await_today()
        eventually("the schedule is set", lambda: self.send("mia", "GET", "/api/bv/schedules/bv-day-end").json.get("upcoming"))
        self.ask("ada", "POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 2})
        order = self.ask("ada", "POST", "/api/orders", {})
        self.ask("mia", "POST", f"/api/payments/{order['id']}/refunds", {"amount": {"minor": 300, "currency": "USD"}})
        eventually("both documents are issued", lambda: len(self.ask("mia", "GET", "/api/invoices")["items"]) == 2)

        summary = self.ask("mia", "GET", f"{API}/check?begins={period['begins']}&ends={period['ends']}")["summary"]
        total = order["total"]["minor"]
        self.assertEqual([(row["book"], row["flow"], row["expectedMinor"], row["foundMinor"]) for row in summary["comparisons"]],
                         [(book, flow, minor, minor) for book in ("payments", "invoices") for flow, minor in (("sales", total), ("refunds", 300))])
        self.assertEqual(summary["sales"][0]["netMinor"], self.ask("mia", "GET", "/api/reports/sales")["totals"][0]["netMinor"])

    def test_customers_and_bad_input_are_rejected(self):
        for method, path, body in (("PUT", SETTINGS, {}), ("DELETE", SETTINGS, None), ("GET", SETTINGS, None),
                                   *(("GET", f"{API}/{name}", None) for name in ("days", "open-day", "check"))):
            self.assertEqual(self.send("ada", method, path, body).status, 403, path)
        for body in ({"pastDays": 32}, {"email": "nobody"}):
            self.assertEqual(self.send("mia", "PUT", SETTINGS, body).status, 400, body)
        self.assertEqual(code_of(self.send("mia", "PUT", f"{API}/settings/other", {})), "shop_unknown")
        self.assertEqual(code_of(self.send("mia", "GET", f"{API}/days?from=yesterday")), "days_invalid")
        self.assertEqual(code_of(self.send("mia", "GET", f"{API}/check?cursor=x")), "cursor_invalid")
        self.assertEqual(self.send("mia", "GET", f"{API}/check?begins=2026-11-02T00:00:00Z&ends=2026-11-01T00:00:00Z").status, 400)
        self.assertNotIn("period", self.ask("mia", "GET", f"{API}/open-day"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
