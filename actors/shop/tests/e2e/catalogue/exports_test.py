"""Shopify and WooCommerce exports are imported as they come."""
# covers: protocols/http_client/downloads.cpp
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from bv_node import eventually
from merchant import Merchant
from spreadsheets_test import noisy_png

SHEETS = Path(__file__).parent / "sheets"


def serve_pictures(test):
    """Returns the origin of a local server, and the paths that it has been asked for."""
    responses = {"/coat%20front.png": (200, noisy_png(4, 2)), "/back.png": (200, noisy_png(2000, 200)),
                 "/moved.png": (302, b""), "/page.png": (200, b"<html>")}
    requested = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            requested.append(self.path)
            status, body = responses[self.path]
            self.send_response(status)
            self.send_header("Location", "/back.png")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    test.addCleanup(server.server_close)
    test.addCleanup(server.shutdown)
    return f"http://127.0.0.1:{server.server_port}", requested


def entries(shop):
    return {item["entry"]["sku"]: item["entry"] for item in shop.get("entries", limit=500)["items"]}


def prices_and_stock(shop):
    return {sku: (entry["price"]["minor"], entry.get("tracking", entry["initialStock"])) for sku, entry in entries(shop).items()}


class exports_test(unittest.TestCase):
    def test_a_shopify_export_is_imported_reported_and_unchanged_the_second_time(self):
        shop = Merchant(self)
        *adjustments, counts = shop.imported(SHEETS / "shopify.csv")
        self.assertEqual((counts["source"], counts["created"], counts["faulty"]), ("Shopify", 5, 0))
        self.assertEqual(len(adjustments), sum(counts["adjustments"].values()))
        duplicate, = (note["sku"] for note in adjustments if note["adjustment"] == "sku_duplicate")
        self.assertEqual(prices_and_stock(shop), {"0012": (9050, 3), "Coat-M": (9500, 0), duplicate: (109500, 1400), "poster": (1200, "untracked"),
                                                  "GUIDE": (0, 5)})
        self.assertLessEqual({(2, "currency_assumed"), (2, "column_ignored"), (2, "html_removed"), (4, "stock_limited"), (7, "category_missing"),
                              (8, "price_zero"), (8, "tax_class")}, {(note["line"], note["adjustment"]) for note in adjustments})
        self.assertEqual(shop.get("articles/Coat-M")["article"]["description"], "Dry & warm.\n\n• Hood\n• Two pockets")
        self.assertEqual(shop.get("articles/0012")["article"]["regularPrice"]["minor"], 12000)
        self.assertEqual([item["name"] for item in shop.get("search")["items"]], ["Poster", "Rain coat"])
        listed = shop.get(f"imports/{counts['import']}/faults", adjustments="true", code="sku_changed")["items"]
        self.assertEqual([note["line"] for note in listed], [4, 5])

        # The two variants with one SKU change places, and a count differs.
        lines = (SHEETS / "shopify.csv").read_bytes().replace(b",1400,", b",9,").splitlines(keepends=True)
        lines[3:5] = lines[4], lines[3]
        again = shop.imported(shop.file("again.csv", b"".join(lines)))[-1]
        self.assertEqual((again["unchanged"], again["adjustments"]["stock_kept"]), (5, 1))

        whole = shop.catalog("export", "--format=ndjson")[0]
        other = Merchant(self)
        other.imported(other.file("own.csv", shop.catalog("export")[0]))
        self.assertEqual(other.catalog("export", "--format=ndjson")[0], whole)

    def test_a_woocommerce_export_is_imported_and_its_untracked_product_can_be_bought(self):
        shop = Merchant(self)
        printed = shop.catalog("import", SHEETS / "woocommerce.csv", "--currency=EUR")[0].decode()
        self.assertIn("woocommerce.csv:3: adjusted: TEA-1: SKU: 'TEA 1' becomes TEA-1\n", printed)
        self.assertTrue(printed.endswith("4 created, 0 changed, 0 unchanged, 0 faulty\n"), printed)
        self.assertEqual(prices_and_stock(shop), {"TEA-1": (450, 1400), "wc-13": (125075, 0), "TEE-S": (2000, "untracked"), "TEE-M": (2200, 7)})
        self.assertEqual(entries(shop)["TEE-M"]["description"], "Soft.\n\nOrganic cotton.\nMade in Köln.")
        faults = [line["code"] for line in shop.imported(SHEETS / "woocommerce.csv", code=1) if "code" in line]
        self.assertEqual(faults, ["currency_missing"] * 4)

        self.assertTrue(shop.get("articles/TEE-S")["article"]["inStock"])
        self.assertTrue(shop.node.request("POST", "/api/cart/items", {"sku": "TEE-S", "quantity": 3}, user="ada").ok)
        self.assertTrue(shop.node.request("POST", "/api/orders", {}, user="ada").ok)
        eventually("the sale", lambda: shop.node.request("GET", "/api/inventory/TEE-S", user="mia").json.get("sold") == 3)
        self.assertTrue(shop.node.request("POST", "/api/inventory/TEE-S/reservations", {"reservationId": "r", "quantity": 2}, user="mia").ok)
        self.assertTrue(shop.node.request("DELETE", "/api/inventory/TEE-S/reservations/r", user="mia").ok)
        tracked = {"delta": 0, "reason": "counted", "tracking": "tracked"}
        self.assertTrue(shop.node.request("POST", "/api/inventory/TEE-S/adjustments", tracked, user="mia").ok)
        self.assertFalse(shop.get("articles/TEE-S")["article"]["inStock"])

    def test_pictures_are_fetched_only_on_request_and_only_from_allowed_addresses(self):
        origin, requested = serve_pictures(self)
        content = (SHEETS / "shopify.csv").read_bytes().replace(b"https://pictures.invalid", origin.encode())

        closed = Merchant(self)
        *notes, counts = closed.imported(closed.file("shop.csv", content), "--fetch-pictures", code=1)
        self.assertEqual((counts["created"], counts["picturesFailed"]), (5, 4))
        self.assertTrue(all("[outbound] allowed_networks" in note["message"] for note in notes if "code" in note))

        shop = Merchant(self, BV_OUTBOUND_ALLOWED_NETWORKS="127.0.0.1/32")
        file = shop.file("shop.csv", content)
        self.assertEqual(shop.imported(file)[-1]["adjustments"]["pictures_not_fetched"], 3)
        shop.imported(file, "--fetch-pictures", "--dry-run")
        self.assertEqual(requested, [])

        *notes, counts = shop.imported(file, "--fetch-pictures", code=1)
        self.assertEqual((counts["picturesFetched"], len(requested)), (2, 4))
        self.assertEqual(sorted(note["message"].removeprefix(origin) for note in notes if "code" in note),
                         ["/moved.png: the server responded with status 302; redirects are not followed",
                          "/page.png: the file is not a JPEG, PNG or WebP picture"])
        self.assertEqual([(picture["text"], picture["width"]) for picture in shop.get("articles/Coat-M")["article"]["pictures"]],
                         [("The back", 1600), ("The front", 4)])
        shop.imported(file, "--fetch-pictures", code=1)
        self.assertEqual(sorted(requested[4:]), ["/moved.png", "/page.png"])

    def test_products_with_many_option_names_are_exported_and_imported_again(self):
        shop = Merchant(self)
        rows = "".join(f"p{number},P,Option {number},x,1\n" for number in range(11))
        shop.imported(shop.file("shop.csv", f"Handle,Title,Option1 Name,Option1 Value,Variant Price\n{rows}".encode()))
        self.assertEqual(shop.imported(shop.file("own.csv", shop.catalog("export")[0]))[-1]["unchanged"], 11)

    def test_hundreds_of_variants_inherit_a_long_description(self):
        shop = Merchant(self)
        rows = "".join(f"bolt,,,,{size},1\n" for size in range(1, 260))
        file = f"Handle,Title,Body (HTML),Option1 Name,Option1 Value,Variant Price\nbolt,Bolt,{'鋼' * 5000},Size,0,1\n{rows}"
        counts = shop.imported(shop.file("shop.csv", file.encode()))[-1]
        self.assertEqual((counts["created"], counts["adjustments"]["text_shortened"]), (260, 1))
        self.assertEqual({entry["description"] for entry in entries(shop).values()}, {"鋼" * 3999 + "…"})

    def test_a_rejected_row_has_no_adjustments(self):
        shop = Merchant(self)
        *notes, _ = shop.imported(shop.file("shop.csv", b'SKU,Name,Regular price\nA 1,Pan,"1,299"\n'), "--currency=USD", code=1)
        self.assertEqual([note.get("code") for note in notes], ["ambiguous"])

    def test_a_tab_or_line_break_in_a_name_is_explained(self):
        shop = Merchant(self)
        *faults, _ = shop.imported(shop.file("own.csv", b'sku,name,category,price\nA,"a\tb",c,1\nB,"a\nb",c,1\n'), "--currency=USD", code=1)
        self.assertEqual([(fault["column"], fault["message"]) for fault in faults],
                         [("name", "must not contain a tab, a line break or another control character")] * 2)


if __name__ == "__main__":
    unittest.main()
