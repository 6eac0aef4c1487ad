"""A node that sells mugs, for the tests of SOAP gateways."""
import unittest
from pathlib import Path
from typing import Any

from bv_node import ROOT, Node, binary, eventually, hosting, temporary_folder

__all__ = ["GATEWAY_PATH", "PASSWORD", "PRICE", "ROOT", "WITHIN_S", "Node", "SoapShopTest", "binary", "eventually"]

GATEWAY_PATH = "/api/bv/soap/gateway"
PASSWORD = "p<&>ss-wörd"
PRICE = 2500
WITHIN_S = 90


class SoapShopTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))

    def start(self, settings: dict[str, Any], config: Path | None = None) -> None:
        self.node = Node(self.folder, hosting("shop") | {"BV_NODE_SAMPLE_DATA": "false", "SOAP_PASSWORD": PASSWORD, **settings}, config=config)
        self.addCleanup(self.node.close)
        self.node.start()
        self.post("/api/catalog/products",
                  {"sku": "MUG", "name": "Mug", "category": "kitchen", "price": {"minor": PRICE, "currency": "USD"}, "initialStock": 500})
        self.wait_for("/api/inventory/MUG", "available", 500)

    def post(self, path: str, body: Any, user: str = "clerk") -> Any:
        response = self.node.request("POST", path, body, user)
        self.assertTrue(response.ok, response.body)
        return response

    def get(self, path: str) -> Any:
        return self.node.request("GET", path, user="clerk").json

    def wait_for(self, path: str, field: str, *values: Any) -> Any:
        return self.node.wait_for_field(path, field, *values, user="clerk", timeout_s=WITHIN_S)

    def order(self, order: str, token: str = "tok_approve") -> None:
        self.post("/api/cart/items", {"sku": "MUG", "quantity": 1}, f"buyer-{order}")
        self.post("/api/orders", {"orderId": order, "payWith": {"token": token}}, f"buyer-{order}")

    def refund(self, order: str, minor: int) -> None:
        self.post(f"/api/payments/{order}/refunds", {"amount": {"minor": minor, "currency": "USD"}})

    def wait_for_refunds(self, order: str, count: int) -> None:
        eventually(f"{count} refunds of {order} are paid",
                   lambda: [refund["status"] for refund in self.get(f"/api/payments/{order}")["refunds"]] == ["paid"] * count, WITHIN_S)

    def reconcile(self) -> Any:
        location = self.post("/api/reconciliations", {"days": 1, "settledSeconds": 0}).headers["location"]
        return location, self.wait_for(location, "status", "done", "failed")
