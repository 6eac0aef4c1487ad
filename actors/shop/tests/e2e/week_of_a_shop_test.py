"""A week of a shop that sells in yen, dinar and euro: orders, returns that staff accept or decline, a counter where people pay by barcode. After
each day every shelf and every cent must be where a second count, made here, has them; at the week's end the books come to zero."""
import subprocess
import unittest
from collections import Counter
from dataclasses import dataclass, field
from random import Random

from bv_node import Node, binary, eventually, hosting, temporary_folder
from page_blocks import nothing_is_behind

DAYS = 7
DELIVERY = 60


@dataclass
class Goods:
    """What is sold in one currency, and the second count of it."""
    sku: str
    price: int
    currency: str
    received: int = 0
    sold: int = 0
    earned: int = 0
    orders: list = field(default_factory=list)

    def money(self, minor: int) -> dict:
        return {"minor": minor, "currency": self.currency}


class week_of_a_shop_test(unittest.TestCase):
    def setUp(self) -> None:
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.node = Node(folder.name, hosting("shop") | {"BV_PAYMENTS_APPROVE_PERCENT": 100, "BV_NODE_SAMPLE_DATA": "false"}).start()
        self.addCleanup(self.node.close)
        self.random = Random(1)
        self.stalls = [Goods("TEA-JPY", 1_980, "JPY"), Goods("LAMP-KWD", 12_500, "KWD"), Goods("MUG-EUR", 14_90, "EUR")]

    # --- What people do ----------------------------------------------------------------------------------------

    def send(self, user: str, method: str, path: str, body: object = None) -> dict:
        answer = self.node.request(method, path, body, user)
        self.assertTrue(answer.ok, f"{user}: {method} {path} {body}: {answer.status} {answer.body.decode()}")
        return {**(answer.json or {}), "location": answer.headers.get("location", "")}

    def becomes(self, path: str, **wanted: object) -> dict:
        def seen() -> dict | None:
            state = self.node.request("GET", path, user="staff").json
            return state if all(state.get(name) == value for name, value in wanted.items()) else None

        return eventually(f"{path} has {wanted}", seen)

    def buy(self, goods: Goods, quantity: int) -> str:
        """Returns where the order is, once it is paid."""
        customer = f"ada@{goods.currency.lower()}.example"
        self.send(customer, "POST", "/api/cart/items", {"sku": goods.sku, "quantity": quantity})
        order = self.send(customer, "POST", "/api/orders", {})["location"]
        self.becomes(order, status="paid", total=goods.money(goods.price * quantity))
        goods.orders.append(order)
        goods.sold += quantity
        goods.earned += goods.price * quantity
        return order

    def deliver(self, order: str) -> None:
        self.send("staff", "POST", f"{order}/ship", {"trackingCode": "1Z999AA10123456784"})
        self.send("staff", "POST", f"{order}/deliver", {})

    def ask_refund(self, goods: Goods, order: str) -> None:
        self.send(f"ada@{goods.currency.lower()}.example", "POST", f"{order}/refund", {"reason": "arrived broken"})

    # --- The ways an order can go, each with what it changes in the second count --------------------------------

    def kept(self, goods: Goods) -> None:
        self.deliver(self.buy(goods, self.random.randint(1, 5)))

    def cancelled_in_time(self, goods: Goods) -> None:
        quantity = self.random.randint(1, 5)
        order = self.buy(goods, quantity)
        self.send(f"ada@{goods.currency.lower()}.example", "POST", f"{order}/cancel", {"reason": "changed my mind"})
        self.becomes(order, status="cancelled")
        goods.sold -= quantity
        goods.earned -= goods.price * quantity

    def one_unit_comes_back(self, goods: Goods) -> None:
        order = self.buy(goods, 3)
        self.deliver(order)
        self.ask_refund(goods, order)
        self.send("staff", "POST", f"{order}/refund/accept", {"lines": [{"sku": goods.sku, "quantity": 1}], "restock": True})
        self.becomes(order, status="delivered", refunded=goods.money(goods.price), request="none")
        goods.sold -= 1
        goods.earned -= goods.price

    def declined(self, goods: Goods) -> None:
        order = self.buy(goods, 2)
        self.deliver(order)
        self.ask_refund(goods, order)
        self.send("staff", "POST", f"{order}/refund/decline", {"reason": "worn for a month"})
        self.becomes(order, status="delivered", request="none")

    def money_for_a_scratch(self, goods: Goods) -> None:
        order = self.buy(goods, 2)
        self.deliver(order)
        self.send("staff", "POST", f"{order}/refund/accept", {"amount": goods.money(goods.price // 10), "reason": "a scratch"})
        self.becomes(order, refunded=goods.money(goods.price // 10))
        goods.earned -= goods.price // 10

    def refunded_on_its_way_and_found_again(self, goods: Goods) -> None:
        order = self.buy(goods, 2)
        self.send("staff", "POST", f"{order}/ship", {})
        self.send("staff", "POST", f"{order}/refund/accept", {"everything": True})
        self.becomes(order, status="refunded")
        self.send("staff", "POST", f"{order}/returns", {"lines": [{"sku": goods.sku, "quantity": 1}]})
        goods.sold -= 1
        goods.earned -= 2 * goods.price

    def paid_back_before_it_left(self, goods: Goods) -> None:
        order = self.buy(goods, 1)
        payment = self.node.request("GET", order, user="staff").json["paymentId"]
        self.send("staff", "POST", f"/api/payments/{payment}/refunds", {"amount": goods.money(goods.price), "reason": "sold out after all"})
        self.becomes(order, status="refunded")
        self.assertEqual(self.node.request("POST", f"{order}/ship", {}, "staff").status, 409)
        goods.sold -= 1
        goods.earned -= goods.price

    # --- The counter: people with wallets pay the shop's account ------------------------------------------------

    def open_counter(self, goods: Goods) -> str:
        customer = f"ben@{goods.currency.lower()}.example"
        account = self.send("mia", "POST", "/api/merchants", {"name": f"Counter {goods.currency}", "currency": goods.currency})["id"]
        self.send(customer, "POST", "/api/wallets", {"currency": goods.currency})
        top_up = self.send(customer, "POST", "/api/top-ups", {"amount": goods.money(100 * goods.price)})
        self.becomes(top_up["location"], status="paid")
        return account

    def sell_at_counter(self, goods: Goods, account: str) -> None:
        barcode = self.send("mia", "POST", "/api/barcodes", {"account": account, "amount": goods.money(goods.price), "once": True})
        code = self.node.request("GET", barcode["location"], user="mia").json["code"]
        payment = self.send(f"ben@{goods.currency.lower()}.example", "POST", "/api/barcode-payments", {"code": code})["location"]
        self.becomes(payment, status="paid")
        self.send("mia", "POST", f"{payment}/refunds", {"amount": goods.money(goods.price // 4), "reason": "one was stale"})

    # --- What must be true --------------------------------------------------------------------------------------

    def check_shelf(self, goods: Goods) -> None:
        shelf = self.becomes(f"/api/inventory/{goods.sku}", sold=goods.sold, reserved=0)
        self.assertEqual((shelf["received"], shelf["available"]), (goods.received, goods.received - goods.sold), shelf)

    def check_money(self, goods: Goods) -> None:
        """What the payments of all orders have kept."""
        kept = 0
        for order in goods.orders:
            payment = self.node.request("GET", f"/api/payments/{self.node.request('GET', order, user='staff').json['paymentId']}", user="staff").json
            if payment["status"] in ("captured", "refunded"):
                kept += payment["amount"]["minor"] - payment.get("refunded", {"minor": 0})["minor"]
        self.assertEqual(kept, goods.earned, goods)

    def check_ledger(self, counters: dict) -> None:
        """Every account is at zero that should be, and all of a currency together are."""
        ledger = subprocess.run([binary(), "ledger", "verify", "--connect", self.node.folder / "data" / "rpc.sock"], capture_output=True, text=True, timeout=60)
        self.assertEqual(ledger.returncode, 0, ledger.stdout + ledger.stderr)
        for currency, account in counters.items():
            self.assertEqual(self.node.request("GET", f"/api/accounts/{account}", user="mia").json["balance"], 0)
            sums = Counter()
            for name in (account, f"ben@{currency.lower()}.example", f"outside-{currency}", f"fees-{currency}"):
                state = self.node.request("GET", f"/api/actors/account/{name}", user="auditor")
                if state.ok:
                    sums[state.json["currency"]] += state.json["balance"]
            self.assertEqual(sums, {currency: 0})

    def test_after_a_week_stock_and_money_are_where_they_belong(self) -> None:
        counters = {goods.currency: self.open_counter(goods) for goods in self.stalls}
        ways = [self.kept, self.cancelled_in_time, self.one_unit_comes_back, self.declined, self.money_for_a_scratch, self.refunded_on_its_way_and_found_again,
                self.paid_back_before_it_left]
        for goods in self.stalls:
            self.send("staff", "POST", "/api/catalog/products",
                      {"sku": goods.sku, "name": goods.sku.title(), "category": "shop", "price": goods.money(goods.price), "initialStock": DELIVERY})
            goods.received = DELIVERY
        for day in range(DAYS):
            for goods in self.stalls:
                if day:
                    self.send("staff", "POST", f"/api/inventory/{goods.sku}/receipts", {"quantity": DELIVERY})
                    goods.received += DELIVERY
                for way in self.random.sample(ways, len(ways)):
                    with self.subTest(day=day, currency=goods.currency, way=way.__name__):
                        way(goods)
                self.sell_at_counter(goods, counters[goods.currency])
                self.check_shelf(goods)
        for account in counters.values():
            self.send("mia", "POST", f"/api/accounts/{account}/settlements", {})
        eventually("everything has had its effect", lambda: nothing_is_behind(self.node))
        for goods in self.stalls:
            self.check_money(goods)
        self.check_ledger(counters)


if __name__ == "__main__":
    unittest.main(verbosity=2)
