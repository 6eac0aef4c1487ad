"""WooCommerce exports as real shops have them, and stock from a file."""
# covers: actors/shop/catalogue/sheets/woocommerce_headings.cpp actors/shop/catalogue/sheets/shopify_inventory.cpp
import csv
import io
import unittest

from bv_node import eventually
from merchant import Merchant

ENGLISH = ("ID|Type|SKU|Name|Published|Is featured?|Visibility in catalog|Short description|Description|Date sale price starts|"
           "Date sale price ends|Tax status|Tax class|In stock?|Stock|Low stock amount|Backorders allowed?|Sold individually?|"
           "Weight (kg)|Length (cm)|Width (cm)|Height (cm)|Allow customer reviews?|Purchase note|Sale price|Regular price|Categories|"
           "Tags|Shipping class|Images|Download limit|Download expiry days|Parent|Position|"
           "Download 1 name|Download 1 URL|Attribute 1 name|Attribute 1 value(s)|Attribute 1 visible|Attribute 1 global|Meta: _a").split("|")
PRODUCTS = [
    {"ID": 1, "Type": "simple, virtual", "SKU": "EBOOK", "Name": "E-book", "Published": 1, "Regular price": "9.50", "Stock": 3},
    {"ID": 2, "Type": "variable", "SKU": "SECRET", "Name": "Secret", "Published": 0},
    {"ID": 3, "Type": "variation", "SKU": "SECRET-M", "Name": "Secret M", "Published": 1, "Regular price": 20, "Parent": "id:2",
     "Weight (kg)": "0.5", "Attribute 1 name": "Size", "Attribute 1 value(s)": "M", "Meta: _a": "x"},
    {"ID": 5, "Type": "variation", "SKU": "ORPHAN", "Name": "Orphan", "Published": 1, "Regular price": 20, "Parent": "id:4"},
]


def translated(heading, number):
    """A language that the importer cannot know. Units, numbers, `URL` and colons survive in real translations too."""
    kept = "".join(part for part in ("1", "URL", ":") if part in heading)
    unit = "(кг)" if "(kg)" in heading else "(см)" if "(cm)" in heading else ""
    return f"Столбец {chr(0x430 + number // 20)}{chr(0x430 + number % 20)} {kept}{unit}"


def export(headings, columns=ENGLISH):
    """Rows end at their last value."""
    text = io.StringIO()
    rows = [[product.get(name, "") for name in columns] for product in PRODUCTS]
    csv.writer(text).writerows([headings] + [row[:max(at for at, cell in enumerate(row) if cell != "") + 1] for row in rows])
    return text.getvalue().encode()


class import_test(unittest.TestCase):
    def setUp(self):
        self.shop = Merchant(self)

    def products(self):
        rows = csv.DictReader(io.StringIO(self.shop.catalog("export")[0].decode("utf-8-sig")))
        return {row["sku"]: row for row in rows}

    def available(self, sku):
        return self.shop.node.request("GET", f"/api/inventory/{sku}", user="mia").json.get("available")

    def test_short_rows_and_translated_headings_are_read_and_nothing_private_is_published(self):
        russian = [translated(heading, number) for number, heading in enumerate(ENGLISH)]
        counts = self.shop.imported(self.shop.file("ru.csv", export(russian)))[-1]
        self.assertEqual((counts["source"], counts["created"], counts["faulty"]), ("WooCommerce", 3, 0))
        found = eventually("all are listed", lambda: len(self.products()) == 3 and self.products())
        self.assertEqual({sku: (row["draft"], row["requiresShipping"]) for sku, row in found.items()},
                         {"EBOOK": ("", "no"), "SECRET-M": ("yes", ""), "ORPHAN": ("yes", "")})
        self.assertEqual([found["SECRET-M"][name] for name in ("name", "option:Size", "weightGrams")], ["Secret", "M", "500"])
        self.assertEqual(self.shop.imported(self.shop.file("en.csv", export(ENGLISH)))[-1]["unchanged"], 3)

        chosen = ["ID", "Type", "SKU", "Name", "Published", "Regular price", "Parent"]
        file = self.shop.file("some.csv", export([russian[ENGLISH.index(name)] for name in chosen], chosen))
        self.assertIn("map its headings to the English ones", self.shop.catalog("import", file, code=2)[1])
        mapping = [f"--column={russian[ENGLISH.index(name)].strip()}={name}" for name in chosen]
        self.assertEqual(self.shop.imported(file, *mapping)[-1]["unchanged"], 3)
        headings = "ID|Тип|Артикул|Имя|Опубликован|Базовая цена|Родительский".split("|")
        known = self.shop.file("known.csv", b"\n\t\xef\xbb\xbf" + export(headings, chosen))
        self.assertEqual(self.shop.imported(known)[-1]["unchanged"], 3)

    def test_stock_is_set_from_a_list_and_from_shopify_inventory(self):
        self.shop.imported(self.shop.file("products.csv", b"Handle,Title,Option1 Name,Option1 Value,Variant SKU,Variant Price,"
                                          b"Variant Requires Shipping\n"
                                          b"tee,Tee,Size,M,TEE-M,20,true\ntee,,,L,,20,true\nbook,Book,Title,Default Title,BOOK,9,false\n"))
        eventually("all are listed", lambda: len(self.products()) == 3)
        self.assertEqual(self.products()["BOOK"]["requiresShipping"], "no")
        counts = self.shop.file("counts.csv", b"sku,initialStock\nTEE-M,7\nBOOK,\n")
        self.assertEqual(self.shop.imported(counts)[0]["adjustment"], "stock_kept")
        self.assertEqual((self.shop.imported(counts, "--stock", "--dry-run")[-1]["counted"], self.available("TEE-M")), (1, 0))
        self.assertEqual((self.shop.imported(counts, "--stock")[-1]["counted"], self.available("TEE-M")), (1, 7))

        inventory = self.shop.file("inventory.csv", b"Handle,Title,Option1 Name,Option1 Value,SKU,HS Code,COO,Location,Available (not editable),"
                                   b"On hand (current),On hand (new)\ntee,Tee,Size,M,TEE-M,,,Shop,2,3,\nhat,Hat,,,HAT,,,Shop,1,1,\n"
                                   b"tee,Tee,Size,L,,,,Shop,4,4,\ntee,Tee,Size,L,,,,Depot,not stocked,not stocked,\n"
                                   b"tee,Tee,Size,M,TEE-M,,,Depot,10,12,15\n" + b"book,Book,Title,Default Title,BOOK,,,Shop,8,8,\n" * 2)
        self.assertIn("--stock", self.shop.catalog("import", inventory, code=2)[1])
        unknown, twice, totals = self.shop.imported(inventory, "--stock", code=1)
        self.assertEqual((unknown["code"], twice["code"], totals["counted"]), ("product_unknown", "sku_twice", 2))
        self.assertEqual([self.available(sku) for sku in ("TEE-M", "tee-L", "BOOK")], [15, 4, 0])

        self.shop.imported(self.shop.file("more.csv", b"ID,SKU,Stock,price\n7,BOOK,8,1\n"), "--stock")
        self.assertEqual((self.available("BOOK"), self.products()["BOOK"]["price"]), (8, "9.00"))
        self.assertIn("no column stock", self.shop.catalog("import", self.shop.file("none.csv", b"sku,Menge\nBOOK,3\n"), "--stock", code=2)[1])


if __name__ == "__main__":
    unittest.main()
