"""An import goes on after its sender and its node were killed, while customers search."""
import unittest
from concurrent.futures import ThreadPoolExecutor

from bv_node import eventually
from merchant import TIMEOUT_S, Merchant

PRODUCTS = 3000


class interrupted_test(unittest.TestCase):
    def test_the_same_command_goes_on_and_each_product_is_there_once(self) -> None:
        shop = Merchant(self)
        # Long lines, of which little is kept, make many chunks of few products.
        lines = (f"C-{number};Tasse {number};Küche;{number},50 €;7;{'x' * 3000}\r\n" for number in range(PRODUCTS))
        file = shop.file("cups.csv", ("sku;name;category;price;initialStock;Notiz\r\n" + "".join(lines)).encode("cp1252"))
        options = (file, "--locale=de", "--currency=EUR", "--column=Notiz=")
        with shop.start("import", *options) as first:
            eventually("the first products", lambda: shop.get("search")["total"], TIMEOUT_S)
            first.kill()
        shop.node.kill()
        shop.node.start()

        with ThreadPoolExecutor() as customers:
            searching = [customers.submit(eventually, "all products", lambda: shop.get("search", text="tasse")["total"] == PRODUCTS, TIMEOUT_S)
                         for _ in range(2)]
            printed, remarked = shop.catalog("import", *options)
            for one in searching:
                one.result()
        self.assertRegex(remarked, r"resuming import \S+ at byte [1-9]")
        self.assertEqual(printed.decode(), f"{PRODUCTS} created, 0 changed, 0 unchanged, 0 faulty\n")
        eventually("the stock", lambda: shop.node.request("GET", f"/api/inventory/C-{PRODUCTS - 1}", user="ada").json.get("available") == 7)


if __name__ == "__main__":
    unittest.main()
