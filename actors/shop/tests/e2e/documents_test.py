"""An issued invoice or credit note never changes: not by an erasure, a change of the settings, or a rebuild."""
# covers: actors/shop/commerce/retained_invoices.cpp
import csv
import io
import json
import shutil
import time
import unittest
from pathlib import Path

from bv_node import eventually, hosting, temporary_folder
from checked import Browser, Checked, bearer

ADDRESS = {"name": "Zora Quill", "company": "Quillworks", "line1": "Fernweg 7", "city": "Zwickau", "postalCode": "08056", "country": "DE",
           "phone": "0375 998877"}


def eur(minor):
    return {"minor": minor, "currency": "EUR"}


def terms(zone, percent, **seller):
    return {"seller": {"name": f"Shop in {zone}", "address": "Markt 1", "country": "DE", "timeZone": zone, **seller}, "taxIncluded": True,
            "taxRates": [{"country": "DE", "name": "VAT", "percent": percent}]}


class documents_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))
        self.node = Checked.at(self.folder, hosting("shop") | {"BV_NODE_SAMPLE_DATA": "false", "BV_PAYMENTS_APPROVE_PERCENT": "100"})
        self.addCleanup(self.node.close)
        self.node.start()
        self.staff = self.node.key("mia", "--role", "staff")
        self.send("POST", "/api/catalog/products", {"sku": "MUG", "name": "Mug", "category": "Mugs", "price": eur(2500), "initialStock": 50})

    def send(self, method, path, body=None, token=None):
        response = self.node.request(method, path, body, headers=bearer(token or self.staff))
        self.assertTrue(response.ok, response.body)
        return response

    def customer(self, name):
        return self.node.key(Browser(self.node).sign_up(f"{name}@example.com").principal())

    def buy_and_refund(self, token, order, **checkout):
        eventually("the mug is on sale", lambda: self.node.request("POST", "/api/cart/items", {"sku": "MUG"}, headers=bearer(token)).ok)
        self.send("POST", "/api/orders", {"orderId": order, **checkout}, token)
        self.node.wait_for_field(f"/api/orders/{order}", "status", "paid", headers=bearer(token))
        self.send("POST", f"/api/orders/{order}/ship", {})
        self.send("POST", f"/api/orders/{order}/refund/accept", {"amount": eur(500)})
        eventually("the refund is paid", lambda: [one["status"] for one in self.send("GET", f"/api/payments/{order}").json["refunds"]] == ["paid"])

    def documents(self):
        """Each page, each row of the export without the e-mail address, which no page prints, and the tax of each day."""
        days = [time.strftime("%F", time.gmtime(time.time() + offset * 86400)) for offset in (-1, 0, 1)]
        listed = self.send("GET", "/api/invoices").json
        found = {one["number"]: self.send("GET", f"/api/invoices/{one['number']}").body.decode() for one in listed["items"]}
        found["summaries"] = listed["summaries"]
        for day in days:
            export = self.send("GET", f"/api/reports/invoices.csv?from={day}&until={day}").body.decode("utf-8-sig")
            found[day] = [{**row, "email": ""} for row in csv.DictReader(io.StringIO(export))]
            found[f"tax {day}"] = self.send("GET", f"/api/reports/tax?from={day}&until={day}").json["rows"]
        return found

    def test_documents_stay_as_they_were_issued(self):
        # These two zones are 25 hours apart, so they never have the same date.
        self.send("PUT", "/api/shops/main", terms("Pacific/Kiritimati", "19"))
        zora = self.customer("zora")
        self.buy_and_refund(zora, "o-1", shipTo=ADDRESS, billTo={**ADDRESS, "name": "Zora Payer"}, email="zora@example.com")
        self.buy_and_refund(zora, "o-2", email="zora.printed@example.com")
        eventually("all are issued", lambda: len(self.send("GET", "/api/invoices").json["summaries"]) == 4)
        issued = self.documents()
        self.assertIn("Zora Payer", issued["I-000001"])
        self.assertIn("zora.printed@example.com", issued["C-000002"])

        self.send("PUT", "/api/shops/main", terms("Pacific/Pago_Pago", "7", invoiceRetentionYears=0))
        eventually("the zone has changed", lambda: self.send("GET", "/api/reports/tax").json["timeZone"] == "Pacific/Pago_Pago")
        self.assertEqual(self.documents(), issued)

        report = self.node.told("privacy", "erase", "zora@example.com", "--yes")
        until = f"{time.gmtime(time.time() + 86400).tm_year + 11}-01-01"
        self.assertEqual(sorted(report["retained"]), [f"the recipient of the invoice in order/{order} until {until}" for order in ("o-1", "o-2")])
        self.assertNotIn("retained", self.node.told("privacy", "erase", report["erased"], "--yes"))
        eventually("the documents are the same", lambda: self.documents() == issued)
        for path in ("/api/orders/o-1", "/api/orders", "/api/reports/orders.csv", "/api/events?entity=order/o-1&limit=100"):
            self.assertNotRegex(self.send("GET", path).body.decode(), "Zora|zora|Fernweg|998877", path)
        self.assertNotRegex(json.dumps(self.documents()), "zora@example|998877")

        self.node.stop()
        shutil.rmtree(self.folder / "data" / "derived")
        self.node.start()
        eventually("the rebuilt documents are the same", lambda: self.documents() == issued)

    def test_without_a_retention_period_erasure_removes_the_recipient(self):
        self.send("PUT", "/api/shops/main", terms("Europe/Berlin", "19", invoiceRetentionYears=0))
        self.buy_and_refund(self.customer("zora"), "o-1", shipTo=ADDRESS)
        self.assertNotIn("retained", self.node.told("privacy", "erase", "zora@example.com", "--yes"))
        self.assertNotIn("Zora", json.dumps(self.documents()))

    def test_a_charge_needs_the_permissions_of_a_checkout(self):
        zora, ben, body = self.customer("zora"), self.customer("ben"), {"amount": eur(2500)}
        location = self.send("POST", "/api/payments/charge", body, zora).headers["location"]
        self.node.wait_for_field(location, "status", "captured", headers=bearer(zora))
        self.assertIn(self.node.request("GET", location, headers=bearer(ben)).status, (403, 404))
        self.assertEqual(self.node.request("POST", "/api/payments/charge", body).status, 401)
        without_wallet = self.node.key("kiosk", "--role", "staff", "--name", "kiosk", "--scope", "order:write")
        response = self.node.request("POST", "/api/payments/charge", {**body, "payWith": {"provider": "wallet"}}, headers=bearer(without_wallet))
        self.assertEqual(response.json["code"], "scope_missing")
        self.send("POST", "/api/wallets", {"currency": "EUR"}, ben)
        location = self.send("POST", "/api/payments/charge", {**body, "payWith": {"provider": "wallet"}}, ben).headers["location"]
        self.assertEqual(self.node.wait_for_field(location, "status", "voided", headers=bearer(ben))["reason"], "insufficient_funds")


if __name__ == "__main__":
    unittest.main()
