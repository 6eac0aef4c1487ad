"""A node that sells mugs and takes cards through Stripe's double."""
import unittest
from pathlib import Path
from typing import Any

import stripe_double as double

from bv_node import Node, eventually, hosting, temporary_folder

PRICE = 2500
WITHIN_S = 90


class StripeNodeTest(unittest.TestCase):
    def start(self, key: str | None = double.KEY, stock: int = 50, **settings: str) -> None:
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.stripe = double.Stripe()
        self.addCleanup(self.stripe.close)
        self.key_file = Path(folder.name) / "stripe.key"
        if key:
            self.key_file.write_text(key)
        self.node = Node(Path(folder.name), hosting("shop") | {
            "BV_NODE_SAMPLE_DATA": "false", "BV_STRIPE_ENABLED": "true", "BV_STRIPE_URL": self.stripe.url,
            "BV_STRIPE_RETURN_URL": "https://shop.example", "BV_STRIPE_KEY": f"file:{self.key_file}",
            "BV_STRIPE_WEBHOOK_SECRET": "env:SIGNED_WITH", "SIGNED_WITH": double.WEBHOOK_SECRET, **settings})
        self.addCleanup(self.node.close)
        self.node.start()
        self.stripe.webhook_url = f"http://127.0.0.1:{self.node.port}/webhooks/stripe"
        self.ask("POST", "/api/catalog/products",
                 {"sku": "MUG", "name": "Mug", "category": "kitchen", "price": {"minor": PRICE, "currency": "USD"}, "initialStock": stock})
        eventually("the mugs are there", lambda: self.node.request("GET", "/api/inventory/MUG", user="clerk").ok, WITHIN_S)

    def ask(self, method: str, path: str, body: Any = None, user: str = "clerk") -> Any:
        answer = self.node.request(method, path, body, user)
        self.assertTrue(answer.ok, answer.body)
        return answer.json

    def wait_for(self, path: str, field: str, *values: Any, user: str = "clerk") -> Any:
        return self.node.wait_for_field(path, field, *values, user=user, timeout_s=WITHIN_S)

    def order(self, order: str, **pay_with: Any) -> None:
        self.ask("POST", "/api/cart/items", {"sku": "MUG", "quantity": 1}, user=f"buyer-{order}")
        self.ask("POST", "/api/orders", {"orderId": order, "payWith": pay_with}, user=f"buyer-{order}")
