"""What somebody was told is there, is there for him in the next request, on whichever node of a cluster. BV_OWN_WRITES says how many times each is tried."""
import os
import unittest
from functools import partial
from itertools import count, cycle
from typing import Any

from bv_node import eventually, temporary_folder
from cluster import NAMES, Cluster
from shop import UNDECIDED
from wires import grpc_body

TIMES = int(os.environ.get("BV_OWN_WRITES", "100"))
USD = "USD"


class own_writes_test(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = temporary_folder()
        cls.addClassCleanup(folder.cleanup)
        cls.cluster = Cluster(folder.name)
        cls.addClassCleanup(cls.cluster.close)
        cls.cluster.start()
        eventually("each node leads some shards", lambda: set(cls.cluster.leaders("b")) == set(NAMES))
        cls.connections = {name: node.connect() for name, node in cls.cluster.nodes.items()}
        for one in cls.connections.values():
            cls.addClassCleanup(one.close)
        cls.turns = cycle((here, there) for here in NAMES for there in NAMES if here != there)
        cls.numbers = count(1)

    def ask(self, name, method, path, body=None, user="ada"):
        """A leader may change on a busy machine: what is undecided is sent again, under the same key."""
        key = f"key-{next(self.numbers)}" if method == "POST" else None
        answer = eventually(f"{name} decides {method} {path}", lambda: self.decided(name, method, path, body, user, key))
        self.assertTrue(answer.ok, (name, method, path, answer.status, answer.body))
        return answer

    def decided(self, name, method, path, body, user, key):
        answer = self.connections[name].request(method, path, body, user, key)
        return None if answer.status in UNDECIDED else answer

    def make_product(self, name):
        sku = f"NEW-{next(self.numbers)}"
        return sku, self.ask(name, "POST", "/api/catalog/products",
                             {"sku": sku, "name": "Novelty", "category": "new", "price": {"minor": 15_00, "currency": USD}, "initialStock": 10})

    def test_a_product_made_on_one_node_is_bought_through_another(self):
        for number in range(TIMES):
            here, there = next(self.turns)
            sku, _ = self.make_product(here)
            self.ask(there, "POST", "/api/cart/items", {"sku": sku}, f"buyer-{number}")

    def test_the_location_of_an_order_can_be_read_at_once(self):
        for number in range(TIMES):
            here, there = next(self.turns)
            buyer = f"orders-{number}"
            self.ask(here, "POST", "/api/cart/items", {"sku": self.make_product(here)[0]}, buyer)
            asked = self.ask(here, "POST", "/api/orders", {}, buyer)
            order = self.ask(there, "GET", asked.headers["location"], user=buyer).json
            self.assertEqual(order["id"], asked.json["orderId"])

    def test_lists_and_histories_miss_nothing_that_was_told(self):
        for _ in range(TIMES):
            here, there = next(self.turns)
            sku, made = self.make_product(here)
            self.ask(there, "GET", f"/api/actors/product/{made.json['id']}/events")
            found = self.ask(there, "GET", f"/api/catalog/products?text={sku}&limit=100").json["items"]
            self.assertIn(sku, [one["sku"] for one in found])

    def test_graphql_and_grpc_miss_nothing_either(self) -> None:
        def graphql(name: str, query: str) -> Any:
            return eventually(f"{name} decides {query}", lambda: self.ask(name, "POST", "/api/graphql", {"query": query}).json["data"]["it"])

        def by_grpc(name: str, sku: str) -> bytes | None:
            body = grpc_body({"kind": "query", "numbers": {"text": 1}, "body": {"text": sku}})
            told: bytes = self.connections[name].request("POST", "/bitvelocity.product_search.v1.ProductSearchService/SearchProducts", body,
                                                         headers={"Content-Type": "application/grpc-web"}).body
            return told if told.endswith(b"grpc-status: 0\r\n") else None

        for number in range(TIMES):
            (here, there), sku = next(self.turns), f"TYPED{number}X"
            graphql(here, f'mutation {{ it: productCreate(idempotencyKey: "{sku}", input: {{sku: "{sku}", name: "Typed", category: "new", '
                          'price: {minor: 1, currency: "USD"}}) { id } }')
            if number % 2:
                self.assertEqual(graphql(there, f'{{ it: searchProducts(text: "{sku}") {{ nodes {{ sku }} }} }}')["nodes"], [{"sku": sku}])
            else:
                self.assertIn(sku.encode(), eventually(f"{there} decides", partial(by_grpc, there, sku)))

    def test_a_barcode_can_be_paid_at_once(self):
        self.ask("a", "POST", "/api/wallets", {"currency": USD}, "payer")
        for _ in range(TIMES // 10 + 1):
            here, there = next(self.turns)
            shop = self.ask(here, "POST", "/api/merchants", {"name": "Corner Bakery", "currency": USD}, "mia").json["id"]
            made = self.ask(there, "POST", "/api/barcodes", {"account": shop, "amount": {"minor": 1_00, "currency": USD}, "once": True, "seconds": 600}, "mia")
            code = self.ask(here, "GET", made.headers["location"], user="mia").json["code"]
            self.ask(here, "GET", f"/api/barcodes/{made.json['id']}/picture", user="mia")
            self.ask(here, "POST", "/api/barcode-payments", {"code": code}, "payer")


if __name__ == "__main__":
    unittest.main(verbosity=2)
