"""The feed on a node with logins: a page by one GraphQL query, live updates, a flash sale, moderation and erasure."""
import tempfile
import unittest
from pathlib import Path
from typing import Any

from bv_node import Answer, hosting
from checked import Browser, Checked, bearer, code_of
from event_stream import Stream

FEED = "/api/bv/feed"
HOME = """query ($cursor: String) { eventsCursor getBvFeedHome(order: RANKED, cursor: $cursor) {
  entries { promoted post { authorName text likes comments liked } sale { saleId name left } }
  newerCursor ticker { saleId } } }"""
UPDATES = "bv_author.posted,bv_author.edited,bv_author.deleted,sale_ticker"
TEXTS = ["<script>alert(1)</script> & \"quotes\"", "مرحبا بالعالم", "नमस्ते\nदुनिया", "👩‍👩‍👧 e\u0301", "sealed:AAAA", "茶" * 1000, "🍵" * 1000]


class feed_test(unittest.TestCase):
    node: Checked
    keys: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Checked.at(Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="bv-e2e-"))), hosting("chat", "feed", "shop"))
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        cls.keys = {}

    def call(self, user: str, method: str, path: str, body: object = None) -> Answer:
        if user not in self.keys:
            self.keys[user] = self.node.key(user, "--role", "staff" if user == "staff" else "customer")
        answer: Answer = self.node.request(method, path, body, headers=bearer(self.keys[user]))
        return answer

    def ok(self, user: str, method: str, path: str, body: object = None) -> Any:
        answer = self.call(user, method, path, body)
        self.assertTrue(answer.ok, answer.body)
        return answer.json

    def join(self, *users: str) -> None:
        for user in users:
            self.ok(user, "PUT", f"{FEED}/me", {"name": user.title()})

    def home(self, user: str, cursor: str | None = None) -> Any:
        response = self.ok(user, "POST", "/api/graphql", {"query": HOME, "variables": {"cursor": cursor}})
        self.assertNotIn("errors", response)
        return response["data"]["getBvFeedHome"] | {"eventsCursor": response["data"]["eventsCursor"]}

    def test_a_page_is_one_query_and_updates_come_by_sse(self) -> None:
        self.join("reader", "writer", "stranger")
        self.ok("reader", "POST", f"{FEED}/me/follows", {"users": ["writer"]})
        stream = Stream(f"http://127.0.0.1:{self.node.port}/api/events/stream?type={UPDATES},bv_author.followed&after=",
                        "--header", f"Authorization: Bearer {self.keys['reader']}")
        self.addCleanup(stream.close)
        self.assertEqual(stream.next_event_of("bv_author/writer")["data"]["payload"], {"user": "reader"})
        empty = self.home("reader")
        self.assertEqual(empty["entries"], [])

        for _ in range(2):
            self.ok("writer", "POST", f"{FEED}/me/posts", {"postId": "p1", "text": "Hello"})
        while (update := stream.next_event_of("bv_author/writer"))["event"] != "feed.bv_author.posted.v1":
            self.assertEqual(update["data"]["payload"], {"user": "writer"})  # the author's own membership
        self.assertEqual(update["data"]["payload"], {"author": "writer", "postId": "p1"})
        self.ok("reader", "PUT", f"{FEED}/me/likes/writer/p1", {})
        self.ok("stranger", "POST", f"{FEED}/users/writer/posts/p1/comments", {"text": "Welcome"})
        post = {"promoted": False, "post": {"authorName": "Writer", "text": "Hello", "likes": 1, "comments": 1, "liked": True}, "sale": None}
        self.assertEqual(self.home("reader", empty["newerCursor"])["entries"], [post])
        self.assertEqual(code_of(self.call("stranger", "GET", "/api/actors/bv_author/writer/events")), "not_a_member")
        self.assertEqual(code_of(self.call("reader", "GET", "/api/actors/bv_feed_user/writer/events")), "not_yours")

        plan = {"sku": "MUG-1", "price": {"minor": 500, "currency": "USD"}, "quota": 3, "until": "2100-01-01T00:00:00Z"}
        self.ok("staff", "PUT", "/api/sales/flash", plan)
        self.assertEqual(stream.next_event_of("sale_ticker/flash")["event"], "ecommerce.sale_ticker.started.v1")
        page = self.home("reader")
        self.assertEqual(page["ticker"], [{"saleId": "flash"}])
        self.assertEqual([(entry["promoted"], entry["sale"] and entry["sale"]["left"]) for entry in page["entries"]], [(False, None), (True, 3)])
        self.ok("staff", "DELETE", "/api/sales/flash")
        page = self.home("reader")
        self.assertEqual((page["entries"], page["ticker"]), ([post], []))

    def test_text_stays_text_and_limits_count_characters(self) -> None:
        self.join("poet")
        for text in TEXTS:
            self.ok("poet", "POST", f"{FEED}/me/posts", {"text": text})
        too_long = self.call("poet", "POST", f"{FEED}/me/posts", {"text": "🍵" * 1001})
        self.assertEqual(code_of(too_long), "too_long")
        self.assertIn("1000 characters", too_long.json["detail"])
        for text, code in (("", "too_short"), ("  ", "text_blank"), (" \u3000\u200b", "pattern_mismatch"),
                           (" \n ", "pattern_mismatch"), ("bell\a", "pattern_mismatch")):
            self.assertEqual(code_of(self.call("poet", "POST", f"{FEED}/me/posts", {"text": text})), code)
        self.assertEqual([post["text"] for post in self.ok("poet", "GET", f"{FEED}/users/poet")["posts"]], TEXTS[::-1])

    def test_names_and_texts_need_a_visible_character_also_in_chat_and_support(self) -> None:
        self.join("namer")
        self.ok("namer", "PUT", "/api/bv/chat/rooms/names", {"name": "Names"})
        fields: list[tuple[str, str, str, dict[str, str]]] = [
            ("PUT", f"{FEED}/me", "name", {}), ("POST", f"{FEED}/me/posts", "text", {}),
            ("PUT", "/api/bv/chat/me/name", "name", {}), ("POST", "/api/bv/chat/rooms", "name", {}),
            ("POST", "/api/bv/chat/rooms/names/messages", "text", {}),
            ("POST", "/api/bv/support/cases", "subject", {"text": "Where is it?"}), ("POST", "/api/bv/support/cases", "text", {"subject": "Late"})]
        for method, path, field, rest in fields:
            overrides = ["a\u202ab", "a\u202eb", "a\u2066b", "a\u2069b"]
            invisible = ["\u00a0", "\u200b", "\u3164", "\u202f\ufeff", "\u200d\ufe0f", "\U000e0020"]
            for text in invisible + (overrides if field != "text" else []):
                self.assertEqual(code_of(self.call("namer", method, path, rest | {field: text})), "pattern_mismatch", (path, text))
            for text in ("👩\u200d👩\u200d👧", "❤\ufe0f می\u200cروم\u00a0नमस्ते 茶 한"):
                self.ok("namer", method, path, rest | {field: text})

    def test_staff_remove_a_reported_post_and_erasure_removes_the_rest(self) -> None:
        self.join("spammer", "witness")
        self.ok("witness", "POST", f"{FEED}/me/follows", {"users": ["spammer"]})
        for post_id, text in (("ad", "Buy now"), ("plot", "Das große Finale"), ("kept", "Good morning")):
            self.ok("spammer", "POST", f"{FEED}/me/posts", {"postId": post_id, "text": text})
        self.ok("witness", "PUT", f"{FEED}/me/muted-words", {"words": [{"text": "FINALE"}]})
        self.ok("witness", "POST", f"{FEED}/users/spammer/posts/ad/reports", {"reason": "spam", "note": "Again"})
        for method, path, body in (("GET", "reports", None), ("DELETE", "moderation/spammer/ad", None),
                                   ("POST", "me/promotions", {"text": "Mine", "until": "2100-01-01T00:00:00Z"})):
            self.assertEqual(code_of(self.call("witness", method, f"{FEED}/{path}", body)), "scope_missing")
        self.join("staff")
        self.ok("spammer", "PUT", f"{FEED}/me/blocks/staff", {})
        self.assertEqual(self.ok("staff", "GET", f"{FEED}/users/spammer/posts/ad")["post"]["text"], "Buy now")
        [report] = self.ok("staff", "GET", f"{FEED}/reports")["reports"]
        self.assertEqual((report["text"], report["complaints"][0]["note"]), ("Buy now", "Again"))
        self.ok("staff", "DELETE", f"{FEED}/moderation/spammer/ad")
        self.assertEqual(self.ok("staff", "GET", f"{FEED}/reports")["reports"], [])
        self.assertEqual([entry["post"]["text"] for entry in self.home("witness")["entries"]], ["Good morning"])

        self.assertIn("Good morning", str(self.node.told("privacy", "export", "spammer")))
        self.node.told("privacy", "erase", "spammer", "--yes")
        self.assertEqual(self.home("witness")["entries"], [])
        self.assertEqual(self.ok("witness", "GET", f"{FEED}/users?text=spam")["items"], [])
        self.assertNotIn(b"Good morning", self.node.all_that_it_wrote())

    def test_an_erased_account_cannot_be_followed_or_liked(self) -> None:
        self.join("fan")
        author = Browser(self.node).sign_up("leaver@example.com")
        for method, path, body in (("PUT", "me", {"name": "Leaver"}), ("POST", "me/posts", {"postId": "p", "text": "Bye"})):
            self.assertTrue(author.request(method, f"{FEED}/{path}", body).ok)
        [person] = self.ok("fan", "GET", f"{FEED}/users?text=leaver")["items"]
        self.node.told("privacy", "erase", "leaver@example.com", "--yes")
        self.home("fan")  # waits for the read model
        self.assertEqual(code_of(self.call("fan", "PUT", f"{FEED}/me/likes/{person['id']}/p", {})), "post_unknown")
        self.assertEqual(code_of(self.call("fan", "POST", f"{FEED}/me/follows", {"users": [person["id"]]})), "profile_unknown")


if __name__ == "__main__":
    unittest.main()
