"""HTTP as curl, a client that we did not write, sees it: the demo's order, conditional requests, problems, streams."""
import gzip
import json
import subprocess
import unittest
from pathlib import Path
from urllib.parse import urlencode

from bv_node import FIXTURE, ROOT, Node, eventually, hosting, needs_apps, temporary_folder
from carts import cart_path
from event_stream import Stream


class CurlCase(unittest.TestCase):
    settings = FIXTURE

    @classmethod
    def setUpClass(cls):
        cls.folder = temporary_folder()
        cls.addClassCleanup(cls.folder.cleanup)
        cls.node = Node(Path(cls.folder.name), dict(cls.settings))
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        cls.url = f"http://127.0.0.1:{cls.node.port}"

    def curl(self, path, *options, user="curl"):
        """(status, headers, body)"""
        done = subprocess.run(["curl", "--silent", "--show-error", "--max-time", "20", "--include",
                               "--header", f"X-User-Id: {user}", *options, self.url + path],
                              capture_output=True, timeout=30)
        self.assertEqual(done.returncode, 0, done.stderr)
        head, _, body = done.stdout.partition(b"\r\n\r\n")
        lines = head.decode().splitlines()
        headers = {name.lower(): value.strip() for name, _, value in (line.partition(":") for line in lines[1:])}
        return int(lines[0].split()[1]), headers, body

    def post(self, path, body, *options, user="curl"):
        return self.curl(path, "--header", "Content-Type: application/json", "--data", json.dumps(body), *options, user=user)

    def add_to_cart(self, user, sku):
        self.assertEqual(self.post(cart_path(user) + "/addItem", {"sku": sku, "quantity": 1}, user=user)[0], 200)


class http_test(CurlCase):
    def test_a_state_that_the_client_has_is_not_sent_again(self):
        self.add_to_cart("cached", "MUG-2")
        status, headers, body = self.curl(cart_path("cached"))
        self.assertEqual(status, 200)
        self.assertEqual(json.loads(body)["lines"][0]["sku"], "MUG-2")
        status, again, body = self.curl(cart_path("cached"), "--header", f"If-None-Match: {headers['etag']}")
        self.assertEqual((status, body), (304, b""))
        self.assertEqual(again["etag"], headers["etag"])

    def test_a_command_on_a_version_that_is_gone_is_refused(self):
        self.add_to_cart("if-match", "MUG-2")
        etag = self.curl(cart_path("if-match"), user="if-match")[1]["etag"]
        change = {"sku": "MUG-2", "quantity": 2}
        put = ("--header", f"If-Match: {etag}")
        self.assertEqual(self.post("/api/actors/cart/if-match/setQuantity", change, *put, user="if-match")[0], 200)
        status, headers, body = self.post("/api/actors/cart/if-match/setQuantity", change, *put, user="if-match")
        self.assertEqual(status, 412)
        self.assertEqual(headers["content-type"], "application/problem+json")
        self.assertTrue(json.loads(body)["code"])

    def test_an_idempotency_key_gets_the_first_answer_again(self):
        key = ("--header", "Idempotency-Key: twice")
        first = self.post("/api/actors/cart/twice/addItem", {"sku": "PEN-1", "quantity": 3}, *key, user="twice")
        again = self.post("/api/actors/cart/twice/addItem", {"sku": "PEN-1", "quantity": 3}, *key, user="twice")
        self.assertEqual((first[0], first[2]), (again[0], again[2]))
        lines = json.loads(self.curl(cart_path("twice"), user="twice")[2])["lines"]
        self.assertEqual([line["quantity"] for line in lines], [3])
        other = self.post("/api/actors/cart/twice/addItem", {"sku": "PEN-1", "quantity": 4}, *key, user="twice")
        self.assertEqual(other[0], 422)

    def test_an_effect_never_comes_before_its_cause(self):
        """Whoever catches up sees an order after the cart that became it, and its payment after that."""
        for number in range(20):
            self.add_to_cart(f"cause-{number}", "MUG-1")
            self.assertEqual(self.post(f"/api/actors/cart/cause-{number}/checkout", {"orderId": f"o-{number}"})[0], 200)
        for number in range(20):
            self.node.wait_for_field(f"/api/actors/order/o-{number}", "status", "confirmed")
        cursor, seen, at_end = "", [], False
        while not at_end:
            page = json.loads(self.curl(f"/api/events?limit=50&after={cursor}")[2])
            seen += page["items"]
            cursor, at_end = page["cursor"], page["atEnd"]
        started, placed = set(), set()
        for event in seen:
            kind, payload = event["eventType"], event["payload"]
            if kind.startswith("ecommerce.cart.checkout_started"):
                started.add(payload["orderId"])
            elif kind.startswith("ecommerce.order.placed"):
                self.assertIn(payload["id"], started)
                placed.add(payload["id"])
            elif kind.startswith("ecommerce.order.confirmed"):
                self.assertIn(event["partitionKey"].removeprefix("order/"), placed)
        self.assertGreaterEqual(len(placed), 20)

    def test_problems_name_the_place(self):
        for body in ('{"sku": "PEN-1", "quantity": 0}', '{"sku": "PEN-1", "quantity": "2"}', '{"sku": "PEN-1", "qty": 2}',
                     '{"sku": "PEN-1", '):
            status, headers, answer = self.curl("/api/actors/cart/curl/setQuantity", "--header", "Content-Type: application/json",
                                                "--data", body)
            self.assertIn(status, (400, 422), body)
            self.assertEqual(headers["content-type"], "application/problem+json")
            self.assertTrue(json.loads(answer)["code"])

    def test_lengths_count_characters(self):
        product = {"sku": "LONG-1", "category": "Light", "price": {"minor": 100, "currency": "USD"}}
        self.assertEqual(self.post("/api/actors/product/long-1/create", {**product, "name": "\u00e9" * 200})[0], 200)
        status, _, answer = self.post("/api/actors/product/long-2/create", {**product, "sku": "LONG-2", "name": "\u00e9" * 201})
        self.assertEqual((status, json.loads(answer)["code"]), (400, "too_long"))

    def test_a_file_of_commands_is_taken_as_people_save_it(self):
        line = lambda user: json.dumps({"entity": f"cart/{user}", "command": "addItem", "body": {"sku": "PEN-1", "quantity": 1}})
        text = f"{line('saved')}\n\n{line('saved')}\n"
        for name, saved in (("mark", b"\xef\xbb\xbf" + text.encode()), ("windows", text.replace("\n", "\r\n").encode()), ("packed", gzip.compress(text.encode()))):
            with self.subTest(name):
                answer = self.node.request("POST", "/api/commands", saved, "saved", headers={
                    "Content-Type": "application/x-ndjson", **({"Content-Encoding": "gzip"} if name == "packed" else {})})
                self.assertEqual([json.loads(one)["status"] for one in answer.body.splitlines()], [200, 200], answer.body)
        answer = self.node.request("POST", "/api/commands", f"\n{line('saved')}\nnonsense\n".encode(), "saved", headers={"Content-Type": "application/x-ndjson"})
        self.assertEqual(json.loads(answer.body.splitlines()[1])["line"], 3)

    def test_an_unknown_path_and_a_wrong_method_are_told(self):
        self.assertEqual(self.curl("/api/nothing")[0], 404)
        status, headers, _ = self.curl("/api/actors/cart/curl/setQuantity", "--request", "PATCH")
        self.assertEqual(status, 405)
        self.assertIn("POST", headers["allow"])

    def test_the_manual_and_the_console_are_served(self):
        self.assertIn("/api/actors/cart/{id}/addItem", json.loads(self.curl("/openapi.json")[2])["paths"])
        for page in ("/docs", "/console"):
            self.assertEqual(self.curl(page)[0], 200, page)

    def stream(self, query, *options):
        stream = Stream(self.url + f"/api/events/stream?type=cart{query}", *options)
        self.addCleanup(stream.close)
        return stream

    def test_a_stream_brings_what_is_committed_while_it_is_open(self):
        self.add_to_cart("live", "INK-1")
        live = self.stream("")
        live.next_message()  # the greeting: from here on the stream is open
        for number in range(3):
            self.add_to_cart("live", f"NOTE-A{4 + number % 2}")
        seen = [live.next_event_of("cart/live") for _ in range(3)]
        self.assertEqual([event["event"] for event in seen], ["ecommerce.cart.item_added.v1"] * 3)
        self.assertEqual([event["data"]["payload"]["line"]["sku"] for event in seen], ["NOTE-A4", "NOTE-A5", "NOTE-A4"])

    def test_a_stream_catches_up_from_where_the_client_was(self):
        skus = ["MUG-1", "MUG-2", "PEN-1"]
        for sku in skus:
            self.add_to_cart("late", sku)
        from_the_beginning = self.stream("&after=")
        seen = [from_the_beginning.next_event_of("cart/late") for _ in skus]
        self.assertEqual([event["data"]["payload"]["line"]["sku"] for event in seen], skus)
        # A client that was cut off comes back with the last id that it saw, in the query or in the header.
        for back in (self.stream(f"&after={seen[0]['id']}"), self.stream("", "--header", f"Last-Event-ID: {seen[0]['id']}")):
            again = [back.next_event_of("cart/late") for _ in skus[1:]]
            self.assertEqual(again, seen[1:])
        self.add_to_cart("late", "INK-1")
        self.assertEqual(from_the_beginning.next_event_of("cart/late")["data"]["payload"]["line"]["sku"], "INK-1")


@needs_apps
class shop_routes_test(CurlCase):
    settings = hosting("shop")

    def test_the_demo_delivers_an_order(self):
        done = subprocess.run([ROOT / "tools" / "demo", self.url], capture_output=True, text=True, timeout=180)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertRegex(done.stdout.splitlines()[-1], r"^order \S+ is DELIVERED$")
        self.assertIn("✓", done.stdout)

    def test_a_refusal_is_repeated_only_if_nothing_can_change_it(self):
        key = lambda text: ("--header", f"Idempotency-Key: {text}")
        wish = {"sku": "LATE-1", "quantity": 1}
        early = self.post("/api/cart/items", wish, *key("early"), user="early")
        self.assertEqual((early[0], json.loads(early[2])["code"]), (404, "product_unknown"))
        self.post("/api/catalog/products", {"sku": "LATE-1", "name": "Novelty", "category": "new", "price": {"minor": 100, "currency": "USD"}, "initialStock": 5})
        self.assertEqual(self.post("/api/cart/items", wish, *key("early"), user="early")[0], 200)
        put = ("--request", "PUT", *key("final"))
        first = self.post("/api/cart/items/PEN-1", {"quantity": 2}, *put, user="early")
        self.assertEqual((first[0], json.loads(first[2])["code"]), (404, "item_not_in_cart"))
        self.assertNotIn("idempotent-replayed", first[1])
        self.add_to_cart("early", "PEN-1")
        again = self.post("/api/cart/items/PEN-1", {"quantity": 2}, *put, user="early")
        self.assertEqual((again[0], json.loads(again[2])["code"], again[1]["idempotent-replayed"]), (404, "item_not_in_cart", "true"))

    def test_null_never_means_all_there_is(self):
        for path in ("/api/payments/p-1/refunds", "/api/payment-intents/p-1/refunds"):
            status, _, answer = self.post(path, {"amount": None, "reason": "one mug was broken"})
            self.assertEqual((status, json.loads(answer)["path"]), (400, "amount"), answer)

    def test_null_takes_a_description_away_and_leaves_out_what_was_not_set(self):
        made = self.post("/api/catalog/products", {"sku": "NULL-1", "name": "Lamp", "description": None, "initialStock": None, "category": "Light",
                                                   "price": {"minor": 100, "currency": "USD"}})
        self.assertEqual(made[0], 201, made[2])
        at = made[1]["location"]
        described = lambda: json.loads(self.curl(at)[2])["description"]
        self.post(at, {"description": "Old"}, "--request", "PATCH")
        self.assertEqual(described(), "Old")
        self.post(at, {"description": None}, "--request", "PATCH")
        self.assertEqual(described(), "")
        self.assertEqual(self.post(at, {"name": None}, "--request", "PATCH")[0], 400)

    def test_letters_with_accents_are_found_however_they_are_composed(self):
        composed, apart = "P\u00e2t\u00e9", "Pa\u0302te\u0301"
        for sku, name in (("PATE-1", apart), ("PATE-2", composed)):
            made = self.post("/api/catalog/products", {"sku": sku, "name": name, "category": f"K{name}", "price": {"minor": 100, "currency": "USD"}})
            self.assertEqual(made[0], 201, made[2])
        found = lambda query: sorted(one["sku"] for one in json.loads(self.curl("/api/catalog/products?" + urlencode(query))[2])["items"])
        for text in (composed, apart, "pate"):
            eventually(f"both are found by {text}", lambda: found({"text": text}) == ["PATE-1", "PATE-2"])
        for category in (f"K{composed}", f"K{apart}"):
            self.assertEqual(found({"category": category}), ["PATE-1", "PATE-2"])

    def test_openapi_describes_the_resources_and_the_page_is_served(self):
        status, _, body = self.curl("/openapi.json")
        self.assertEqual(status, 200)
        described = json.loads(body)
        self.assertTrue(described["openapi"].startswith("3.1"))
        for path in ("/api/cart/items", "/api/orders/{id}", "/api/catalog/products"):
            self.assertIn(path, described["paths"])
        status, headers, _ = self.curl("/docs", "--location")
        self.assertEqual(status, 200)


if __name__ == "__main__":
    unittest.main()
