"""The shop as its customers and its staff meet it, in three currencies: what is bought, sent back, refunded, found."""
import re
import unittest
from urllib.parse import quote

from bv_node import Node, eventually, hosting, temporary_folder
from page_blocks import follow_page


def nothing_is_behind(node):
    """Read models and subscriptions have followed the log, and no saga runs."""
    metrics = node.request("GET", "/metrics").body.decode()
    lags = re.findall(r"^bv_(?:projection|subscription)_lag_events\{.*\} (\d+)$", metrics, re.M)
    running = node.request("GET", "/api/sagas?status=running&limit=100").json
    return lags and not any(map(int, lags)) and not running["lag"] and not running["items"]


class shop_test(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = temporary_folder()
        cls.addClassCleanup(folder.cleanup)
        cls.node = Node(folder.name, hosting("shop") | {"BV_PAYMENTS_APPROVE_PERCENT": 100, "BV_NODE_SAMPLE_DATA": "false"})
        cls.node.start()
        cls.addClassCleanup(cls.node.close)

    # --- What people do ----------------------------------------------------------------------------------------

    def ask(self, method, path, user, body=None, status=None, key=None):
        answer = self.node.request(method, path, body, user, key)
        self.assertTrue(answer.ok if status is None else answer.status == status, (path, answer.status, answer.body))
        return answer

    def sell(self, sku, minor, currency="EUR", stock=20, **more):
        wish = {"sku": sku, "name": f"Thing {sku}", "category": "things", "price": {"minor": minor, "currency": currency}, "initialStock": stock}
        return self.ask("POST", "/api/catalog/products", "mia", {**wish, **more}, 201).headers["location"]

    def buy(self, user, sku, quantity):
        """The order's place, once it is paid."""
        self.ask("POST", "/api/cart/items", user, {"sku": sku, "quantity": quantity})
        order = self.ask("POST", "/api/orders", user, {}, 202).headers["location"]
        self.wait_for(order, "paid")
        return order

    def send(self, order):
        self.ask("POST", order + "/ship", "staff", {})
        self.ask("POST", order + "/deliver", "staff", {})

    # --- What is to be seen ------------------------------------------------------------------------------------

    def state(self, path, user="staff"):
        return self.ask("GET", path, user).json

    def wait_for(self, order, status):
        return eventually(f"{order} is {status}", lambda: (seen := self.state(order))["status"] == status and seen)

    def shelf(self, sku):
        """What is there when everything has come to rest."""
        eventually("everything has come to rest", lambda: nothing_is_behind(self.node))
        seen = self.state(f"/api/inventory/{sku}")
        return seen["available"], seen["reserved"], seen["sold"]

    def refusal(self, method, path, user, body):
        answer = self.node.request(method, path, body, user)
        self.assertFalse(answer.ok, answer.body)
        return answer.json

    # --- Tests -------------------------------------------------------------------------------------------------

    def test_yen_dinars_and_euros_are_bought_returned_and_told_with_their_digits(self):
        for currency, minor, least in (("JPY", 980, "980 JPY"), ("KWD", 4_500, "4.500 KWD"), ("EUR", 12_50, "12.50 EUR")):
            with self.subTest(currency):
                sku = f"WEEK-{currency}"
                self.sell(sku, minor, currency)
                order = self.buy(f"ann-{currency}", sku, 3)
                self.assertEqual(self.state(order)["total"], {"minor": 3 * minor, "currency": currency})
                self.send(order)
                self.ask("POST", order + "/refund", f"ann-{currency}", {"reason": "broken"}, 202)
                self.assertEqual(self.refusal("POST", order + "/refund/accept", f"ann-{currency}", {"everything": True})["code"], "order_yours")
                self.ask("POST", order + "/refund/accept", "staff", {"lines": [{"sku": sku, "quantity": 1}], "restock": True}, 202)
                seen = eventually("a third has gone back", lambda: (now := self.state(order)).get("refunded") and now)
                self.assertEqual((seen["refunded"]["minor"], seen["status"], seen["request"]), (minor, "delivered", "none"))
                self.assertEqual(self.shelf(sku), (18, 0, 2))
                told = self.refusal("POST", order + "/refund/accept", "staff", {"amount": {"minor": 2 * minor + 1, "currency": currency}})
                self.assertEqual(told["code"], "refund_above_total")
                self.assertIn(currency, told["detail"])
                self.sell(f"ONE-{currency}", minor, currency)
                if currency == "JPY":
                    self.ask("POST", "/api/cart/items", "low", {"sku": f"ONE-{currency}", "quantity": 1})
                    self.assertIn(f"this order totals {least}", self.refusal("POST", "/api/orders", "low", {})["detail"])

    def test_a_product_is_in_the_cart_of_the_next_request(self):
        for number in range(50):
            self.sell(f"FRESH-{number}", 12_00)
            self.ask("POST", "/api/cart/items", f"fresh-{number}", {"sku": f"FRESH-{number}", "quantity": 1}, 200)

    def test_what_is_refunded_on_its_payment_does_not_ship(self):
        self.sell("HAND-1", 10_00)
        order = self.buy("bob", "HAND-1", 2)
        refunds = f"/api/payments/{self.state(order)['paymentId']}/refunds"
        self.assertFalse(self.node.request("POST", refunds, {"amount": None}, "clerk").ok)
        self.ask("POST", refunds, "clerk", {"amount": {"minor": 5_00, "currency": "EUR"}}, 201)
        self.ask("POST", refunds, "clerk", {}, 201)
        self.assertEqual(self.wait_for(order, "refunded")["refunded"]["minor"], 20_00)
        self.assertEqual(self.refusal("POST", order + "/ship", "staff", {})["code"], "order_transition")
        self.assertEqual(self.shelf("HAND-1"), (20, 0, 0))

    def test_a_parcel_on_its_way_is_on_the_shelf_only_when_it_is_back(self):
        self.sell("WAY-1", 10_00)
        order = self.buy("cleo", "WAY-1", 2)
        self.ask("POST", order + "/ship", "staff", {})
        eventually("the list of orders has followed", lambda: nothing_is_behind(self.node))
        refunds = f"/api/payments/{self.state(order)['paymentId']}/refunds"
        self.assertEqual(self.refusal("POST", refunds, "cleo", {})["code"], "payment_yours")
        self.ask("POST", order + "/refund/accept", "staff", {"everything": True}, 202)
        self.wait_for(order, "refunded")
        self.assertEqual(self.shelf("WAY-1"), (18, 0, 2))
        self.ask("POST", order + "/returns", "staff", {"lines": [{"sku": "WAY-1", "quantity": 2}]})
        self.assertEqual(self.shelf("WAY-1"), (20, 0, 0))
        self.assertEqual(self.refusal("POST", order + "/returns", "staff", {"lines": [{"sku": "WAY-1", "quantity": 1}]})["code"], "units_unknown")

    def test_before_it_leaves_a_customer_needs_nobody(self):
        self.sell("EARLY-1", 10_00)
        for end, status in (("refund", "refunded"), ("cancel", "cancelled")):
            order = self.buy("dan", "EARLY-1", 2)
            self.ask("POST", f"{order}/{end}", "dan", {}, 202)
            self.wait_for(order, status)
            self.assertEqual(self.shelf("EARLY-1"), (20, 0, 0))

    def test_a_sku_that_is_made_again_has_its_own_stock(self):
        first = self.sell("AGAIN-1", 10_00)
        order = self.buy("eve", "AGAIN-1", 2)
        for _ in range(2):  # the second time it is not there any more
            self.ask("DELETE", first, "mia")
        eventually("the SKU is free", lambda: not self.state("/api/inventory/AGAIN-1")["productId"])
        self.sell("AGAIN-1", 11_00, stock=7)
        self.assertEqual(self.shelf("AGAIN-1")[0], 7)
        self.ask("POST", order + "/cancel", "eve", {}, 202)
        self.wait_for(order, "cancelled")
        self.assertEqual(self.shelf("AGAIN-1"), (7, 0, 0))

    def test_a_refusal_that_passes_is_not_kept(self):
        self.sell("FEW-1", 10_00, stock=0)
        wish = {"sku": "FEW-1", "quantity": 1}
        refused = self.ask("POST", "/api/cart/items", "finn", wish, 409, "finn-1")
        self.assertIn("retry-after", refused.headers)
        self.assertNotIn("idempotent-replayed", refused.headers)
        self.ask("POST", "/api/inventory/FEW-1/receipts", "mia", {"quantity": 5})
        self.ask("POST", "/api/cart/items", "finn", wish, 200, "finn-1")

    def test_a_made_up_currency_is_refused(self):
        told = self.refusal("POST", "/api/catalog/products", "mia", {"sku": "X-1", "name": "X", "category": "x", "price": {"minor": 1000, "currency": "EUX"}})
        self.assertEqual(told["code"], "currency_unknown")

    def test_it_is_found_however_it_is_written(self):
        self.sell("FIND-1", 10_00, name="Pa\u0302te\u0301 de l\u2019Oncle", category="Ku\u0308che X")
        self.sell("FIND-2", 10_00, name="Éclair knife", category="küche x")
        self.sell("FIND-3", 10_00, name="Eclipse", category="KÜCHE X")
        self.sell("FIND-4", 10_00, name="Zebra", category="Küche X")

        def found(**query):
            eventually("the catalogue has followed", lambda: not self.state("/api/catalog/products")["lag"])
            return [row["sku"] for row in self.state("/api/catalog/products?" + "&".join(f"{k}={quote(v)}" for k, v in query.items()))["items"]]
        for text in ("pâté", "PATE", "l'oncle", "oncle", "pa\u0302te\u0301"):
            self.assertEqual(found(text=text), ["FIND-1"], text)
        self.assertEqual(found(text="knives"), ["FIND-2"])
        self.assertEqual(found(category="kuche x"), ["FIND-2", "FIND-3", "FIND-1", "FIND-4"])

    def test_the_page_about_the_shop_does_what_it_says(self):
        self.assertGreater(follow_page(self.node, "apps/shop.md"), 6)


if __name__ == "__main__":
    unittest.main()
