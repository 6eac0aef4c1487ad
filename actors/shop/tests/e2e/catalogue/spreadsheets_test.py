"""Files out of a spreadsheet become a catalogue that customers browse, and leave it again as they came.

The files in sheets/ were saved by LibreOffice Calc 7.4, set to German and to Japanese, from cells that hold numbers, dates and
truth values in that locale's formats: de.csv in Windows-1252, ja.csv in Shift_JIS, ja-utf16.txt as UTF-16 with tabs."""
# covers: actors/shop/cli/catalog_*.cpp
import struct
import unittest
import zlib
from pathlib import Path
from random import Random

from merchant import Merchant

SHEETS = Path(__file__).parent / "sheets"


def columns(*headings: str) -> list[str]:
    return [f"--column={heading}={column}" for heading, column in zip(headings, ["sku", "name", "description", "category", "price", "initialStock"])]


GERMAN = ["--currency=EUR", "--time-zone=Europe/Berlin", *columns("Artikelnummer", "Bezeichnung", "Beschreibung", "Kategorie", "Preis", "Bestand")]
JAPANESE = ["--locale=ja", "--currency=JPY", "--time-zone=Asia/Tokyo", *columns("商品コード", "商品名", "説明", "カテゴリ", "価格", "在庫")]


def noisy_png(width: int, height: int) -> bytes:
    def chunk(kind: bytes, data: bytes) -> bytes:
        return struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))
    noise = Random(1)
    rows = b"".join(b"\0" + noise.randbytes(3 * width) for _ in range(height))
    return (b"\x89PNG\r\n\x1a\n" + chunk(b"IHDR", struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0)) + chunk(b"IDAT", zlib.compress(rows, 0))
            + chunk(b"IEND", b""))


class spreadsheets_test(unittest.TestCase):
    def setUp(self) -> None:
        self.shop = Merchant(self)

    def test_a_german_sheet_is_tried_imported_browsed_and_bought_from(self) -> None:
        sheet = SHEETS / "de.csv"
        self.assertIn("line 1 is not UTF-8: specify a locale", self.shop.catalog("import", sheet, *GERMAN, code=2)[1])
        *faults, _ = self.shop.imported(sheet, *GERMAN, "--encoding=windows-1252", "--dry-run", code=1)
        self.assertEqual([(one["line"], one["column"], one["code"]) for one in faults], [(4, "Bestand", "ambiguous"), (6, "number:Liter", "ambiguous")])
        self.assertEqual(self.shop.get("entries")["items"], [])

        self.assertEqual(self.shop.catalog("import", sheet, *GERMAN, "--locale=de")[0], b"3 created, 0 changed, 0 unchanged, 0 faulty\n")
        entries = {one["entry"]["sku"]: one["entry"] for one in self.shop.get("entries")["items"]}
        self.assertEqual(entries["KANNE-S"], {
            "sku": "KANNE-S", "name": "Teekanne „Föhr“", "description": 'Hält warm; tropft nicht.\nMit 2" Sieb.', "category": "Küche > Kannen",
            "price": {"minor": 1250, "currency": "EUR"}, "initialStock": 1200,
            "details": {"family": "KANNE", "options": [{"name": "Größe", "value": "klein"}],
                        "attributes": [{"name": "Liter", "value": "0.75", "type": "number"}, {"name": "Spülmaschine", "value": "yes", "type": "yesNo"}],
                        "publication": {"draft": False, "from": "2025-02-28T23:00:00.000Z"}}})
        self.assertEqual(entries["HERD-1"]["price"]["minor"], 123456)

        found = self.shop.get("search", category="kuche", filter=["Liter:1..2", "größe:groß"])
        self.assertEqual([(one["sku"], one["inStock"]) for one in found["items"]], [("KANNE-L", False)])
        self.assertEqual([(one["path"], one["count"]) for one in self.shop.get("search")["categories"]], [("Küche", 2), ("Küche > Kannen", 1)])
        self.assertEqual([one["sku"] for one in self.shop.get("articles/KANNE-S")["variants"]], ["KANNE-L", "KANNE-S"])
        self.assertTrue(self.shop.node.request("POST", "/api/cart/items", {"sku": "KANNE-S", "quantity": 1}, user="ada").ok)

    def test_a_japanese_sheet_is_imported_but_for_a_date_without_its_year(self) -> None:
        fault, counts = self.shop.imported(SHEETS / "ja.csv", *JAPANESE, code=1)
        self.assertEqual((fault["line"], fault["sku"], fault["code"], counts["created"]), (6, "YUNOMI-1", "bad_date", 3))
        entries = {one["entry"]["sku"]: one["entry"] for one in self.shop.get("entries")["items"]}
        self.assertEqual({sku: (one["price"]["minor"], one["initialStock"]) for sku, one in entries.items()},
                         {"KYUSU-S": (1980, 12), "KYUSU-L": (12800, 1200), "TETSUBIN-1": (33000, 3)})
        self.assertEqual(entries["KYUSU-S"]["description"], "表示は一例、ソーサー付き。\nﾊﾝﾄﾞﾒｲﾄﾞ")
        self.assertEqual(entries["KYUSU-L"]["details"]["publication"]["from"], "2025-06-30T15:00:00.000Z")
        self.assertEqual(self.shop.get("search", text="急須")["total"], 1)
        self.assertEqual(self.shop.imported(SHEETS / "ja-utf16.txt", *JAPANESE, code=1)[-1]["unchanged"], 3)

    def test_an_export_makes_the_same_catalogue_in_another_shop(self) -> None:
        self.shop.imported(SHEETS / "de.csv", *GERMAN, "--locale=de")
        self.shop.imported(self.shop.file("more.csv", b"sku,name,price:KWD,name:fr,draft,taxClass,weightGrams,pictures\n"
                                                      b"HERD-1,=1+1,380.125,Four,yes,reduced,90000,front back\n"), "--locale=en")
        whole = self.shop.catalog("export", "--format=ndjson")[0]
        self.assertIn(b'"name":"=1+1"', whole)
        self.assertIn(b",'=1+1,", self.shop.catalog("export")[0])
        for how in ("--format=csv", "--locale=de", "--format=ndjson"):
            with self.subTest(how):
                other = Merchant(self)
                other.imported(other.file("export", self.shop.catalog("export", how)[0]))
                self.assertEqual(other.catalog("export", "--format=ndjson")[0], whole)

    def test_a_sale_shows_in_list_search_and_page_while_it_runs(self) -> None:
        self.shop.imported(self.shop.file("one.csv", b"sku,name,category,price,price:EUR\nPOT,Pot,kitchen,39,35\n"), "--currency=USD")

        def shown(**query: str) -> list[tuple[int, int | None, str | None]]:
            found = [self.shop.get("products")["items"][0], self.shop.get("search", **query)["items"][0], self.shop.get("articles/POT", **query)["article"]]
            return [(one["price"]["minor"], one.get("regularPrice", {}).get("minor"), one.get("until")) for one in found]

        plan = {"sku": "POT", "price": {"minor": 2900, "currency": "USD"}, "until": "2100-01-01T00:00:00.000Z"}
        self.assertTrue(self.shop.node.request("PUT", "/api/sales/pots", plan, user="mia").ok)
        self.assertEqual(shown(), [(2900, 3900, plan["until"])] * 3)
        self.assertEqual(shown(currency="EUR")[1:], [(3500, None, None)] * 2)
        self.assertTrue(self.shop.node.request("DELETE", "/api/sales/pots", user="mia").ok)
        self.assertEqual(shown(), [(3900, None, None)] * 3)

    def test_a_picture_of_megabytes_is_shrunk_and_shown_with_its_product(self) -> None:
        self.shop.catalog("picture", "front", self.shop.file("front.png", noisy_png(3200, 400)), "--text=Gravel")
        self.shop.imported(self.shop.file("one.csv", b"sku,name,category,price,pictures\nG-1,Gravel,garden,5,missing front\n"), "--currency=USD")
        shown, = self.shop.get("articles/G-1")["article"]["pictures"]
        self.assertEqual(shown, {"url": "/api/catalog/pictures/front/file", "width": 1600, "height": 200, "text": "Gravel", "widths": [160, 480, 960, 1600]})
        served = self.shop.node.request("GET", shown["url"] + "?width=300")
        self.assertEqual((served.headers["content-type"], served.body[8:16]), ("image/webp", b"WEBPVP8 "))
        self.assertEqual(struct.unpack("<HH", served.body[26:30]), (480, 60))


if __name__ == "__main__":
    unittest.main()
