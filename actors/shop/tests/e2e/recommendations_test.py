"""Recommendations on a node with logins: from checkouts to lists, with stock, a crash, an experiment and an erasure."""
import unittest
from pathlib import Path
from typing import Any

from bv_node import Answer, eventually, hosting, temporary_folder
from checked import Browser, Checked, bearer

LISTS = "/api/bv/recommendations"


def accepted(response: Answer) -> Any:
    assert response.ok, response.body
    return response.json


class recommendations_test(unittest.TestCase):
    def setUp(self) -> None:
        self.node = Checked.at(Path(self.enterContext(temporary_folder())), hosting("shop") | {"BV_ACCESS_ROLES": "guest order:read order:write"})
        self.addCleanup(self.node.close)
        self.node.start()
        self.staff = bearer(self.node.key("clerk", "--role", "staff"))

    def as_staff(self, method: str, path: str, body: object = None) -> Any:
        return accepted(self.node.request(method, path, body, headers=self.staff))

    def guest(self) -> Browser:
        browser = Browser(self.node)
        browser.principal()
        return browser

    def buy(self, browser: Browser, *skus: str) -> str:
        for sku in skus:
            accepted(browser.request("POST", "/api/cart/items", {"sku": sku, "quantity": 1}))
        order = accepted(browser.request("POST", "/api/orders", {}, {"Prefer": "wait=30"}))
        self.assertEqual(order["status"], "paid")
        eventually("the cart is unlocked", lambda: not accepted(browser.request("GET", "/api/cart"))["checkingOut"])
        return str(order["id"])

    def listed(self, query: str = "", browser: Browser | None = None) -> list[str]:
        items = accepted((browser or Browser(self.node)).request("GET", LISTS + query))["items"]
        return [f"{item['article']['sku']} {item['reason']}" for item in items]

    def test_lists_follow_orders_stock_and_publication_and_survive_a_crash(self) -> None:
        self.assertEqual(self.listed(), [])
        for _ in range(2):
            self.buy(self.guest(), "PEN-1", "INK-1")
        buyers = [self.guest() for _ in range(3)]
        orders = [self.buy(buyer, "MUG-1") for buyer in buyers]
        self.assertEqual(self.listed("?sku=PEN-1"), ["INK-1 together", "MUG-1 popular"])
        self.assertEqual(self.listed("?sku=PEN-1&sku=INK-1&sku=no/such%20product"), ["MUG-1 popular"])
        self.assertEqual(self.listed("?limit=1"), ["MUG-1 popular"])
        self.assertEqual(self.node.request("GET", LISTS + "?limit=51").status, 400)

        self.as_staff("POST", "/api/bv/experiments/recommendations/start",
                      {"plan": {"arms": [{"variant": "control"}, {"variant": "popular"}], "goal": "purchase", "size": 100}})
        expected = {"control": ["INK-1 together", "MUG-1 popular"], "popular": ["MUG-1 popular", "INK-1 popular"]}
        unseen = set(expected)
        for _ in range(40):
            visitor = self.guest()
            variant = accepted(visitor.request("GET", "/api/bv/assignment?experiment=recommendations"))["variant"]
            self.assertEqual(self.listed("?sku=PEN-1", visitor), expected[variant])
            self.assertEqual(accepted(visitor.request("GET", LISTS))["experiment"], "recommendations")
            if not (unseen := unseen - {variant}):
                break
        self.assertNotIn("experiment", accepted(self.node.request("GET", LISTS)))

        for buyer, order in zip(buyers[:2], orders):
            accepted(buyer.request("POST", f"/api/orders/{order}/cancel", {}))
        after_cancellations = ["INK-1 popular", "PEN-1 popular", "MUG-1 popular"]
        eventually("the cancelled orders no longer count", lambda: self.listed() == after_cancellations)
        self.node.kill()
        self.node.start()
        self.assertEqual(self.listed(), after_cancellations)

        available = self.as_staff("GET", "/api/inventory/INK-1")["available"]
        self.as_staff("POST", "/api/inventory/INK-1/adjustments", {"delta": -available, "reason": "spilled"})
        pen = self.as_staff("GET", "/api/catalog/articles/PEN-1")["article"]["id"]
        self.as_staff("PATCH", f"/api/catalog/products/{pen}", {"details": {"publication": {"draft": True}}})
        self.assertEqual(self.listed(), ["MUG-1 popular"])

    def test_a_personal_list_follows_a_login_and_ends_with_an_erasure(self) -> None:
        stranger = self.guest()
        self.buy(stranger, "LAMP-1")
        zora = self.guest()
        self.buy(zora, "MUG-1")
        zora.sign_up("zora@example.com")
        self.buy(zora, "MUG-1", "PEN-1")
        self.assertEqual(self.listed("", zora), ["MUG-1 again", "LAMP-1 popular"])
        without_orders = bearer(self.node.key(zora.principal(), "--principal", "--scope=product:read"))
        self.assertEqual({item["reason"] for item in accepted(self.node.request("GET", LISTS, headers=without_orders))["items"]}, {"popular"})
        self.node.told("privacy", "erase", "zora@example.com", "--yes", "--force")
        self.assertEqual(self.listed(), ["LAMP-1 popular"])
        self.node.told("privacy", "erase", stranger.principal(), "--yes", "--force")
        self.assertEqual(self.listed(), [])


if __name__ == "__main__":
    unittest.main()
