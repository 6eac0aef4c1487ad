"""Chat, feed, payments and invoices in two regions that are separated, healed and failed over."""
import json
import shutil
import unittest
from pathlib import Path
from urllib.parse import quote

from bv_node import eventually, long_only, temporary_folder
from checked import Browser, Checked
from region_network import RegionNetwork
from regions import Regions, metrics_of
from web_socket import WebSocket

CHAT, FEED = "/api/bv/chat", "/api/bv/feed"
ROOM = CHAT + "/rooms/tea"
PNG = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGP4z8AAAAMBAQDJ/pLvAAAAAElFTkSuQmCC"
USERS = ("ada", "bob", "cy")
STALL_CODES = ("primary_unreachable", "read_models_behind")


def must(node, user, method, path, body=None):
    """Repeats a request that had no effect because a node stalled. One silent second makes the primary unreachable."""
    def attempt():
        answer = node.request(method, path, body, user)
        return None if answer.status == 503 and answer.json["code"] in STALL_CODES else answer

    response = eventually(f"{node.folder.name} serves {method} {path}", attempt)
    assert response.ok, (node.folder.name, method, path, response.body)
    return response.json


def say(node, user, message_id, **fields):
    must(node, user, "POST", ROOM + "/messages", {"messageId": message_id, "text": message_id, **fields})


def publish(node, user, post_id):
    must(node, user, "POST", FEED + "/me/posts", {"postId": post_id, "text": post_id})


def like(node, user, post, liked=True):
    must(node, user, "PUT", f"{FEED}/me/likes/{post}", {"liked": liked})


def messages_of(node):
    return must(node, "ada", "GET", ROOM + "/messages")["items"]


def texts_of(node):
    return [message["text"] for message in messages_of(node)]


def posts_of(node, user="ada"):
    """By ID, because the order of a timeline and revisions depend on arrival."""
    entries = must(node, user, "GET", FEED + "/home")["entries"]
    return {entry["post"]["postId"]: entry["post"] | {"revision": 0} for entry in entries}


def everything_in(node):
    return messages_of(node), [(must(node, user, "GET", CHAT + "/me/rooms")["items"], posts_of(node, user)) for user in USERS]


def noted_mentions_of(node, user):
    """The stamps of the mentions for which a notification is scheduled."""
    events = must(node, user, "GET", f"/api/actors/bv_chat_user/{user}/events")["items"]
    return [event["payload"]["mention"]["stamp"] for event in events if "mention_noted" in event["eventType"]]


def buy(node, order_id):
    """Returns the number of the invoice."""
    must(node, order_id, "POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1})
    must(node, order_id, "POST", "/api/orders", {"orderId": order_id})
    return eventually(f"{order_id} has an invoice", lambda: [
        item["number"] for item in must(node, "mia", "GET", "/api/invoices")["items"] if item["orderId"] == order_id])[0]


class region_apps_test(unittest.TestCase):
    def make_regions(self, **options):
        self.regions = Regions(Path(self.enterContext(temporary_folder())), **options)
        self.network = RegionNetwork(self.regions)
        self.addCleanup(self.network.close)
        self.addCleanup(self.regions.close)
        return self.regions.east.first, self.regions.west.first

    def start_with_users(self, **options):
        """Everyone is in the room and follows everyone else."""
        east, west = self.make_regions(**options)
        self.regions.start()
        must(west, "ada", "PUT", ROOM, {"name": "Tea", "isPublic": True})
        for user in USERS:
            must(west, user, "PUT", ROOM + "/membership")
            for profile in (CHAT + "/me/name", FEED + "/me"):
                must(west, user, "PUT", profile, {"name": user})
        for user in USERS:
            must(west, user, "POST", FEED + "/me/follows", {"users": [other for other in USERS if other != user]})
        say(east, "ada", "first")
        publish(east, "ada", "first")
        self.wait_until_equal(lambda: texts_of(west) == ["first"])
        return east, west

    def wait_until_equal(self, is_complete):
        first, *others = self.regions.east.nodes + self.regions.west.nodes
        eventually("the writes have arrived", is_complete)
        eventually("the outboxes are empty", lambda: all(metrics_of(node).get("bv_region_outbox_pending") == 0 for node in (first, *others)))
        for node in others:
            eventually(f"{node.folder.name} equals {first.folder.name}", lambda: everything_in(node) == everything_in(first))

    def separate_and_heal(self, east, west):
        live = WebSocket(self.regions.west.nodes[-1].port, {"X-User-Id": "cy"})
        self.addCleanup(live.close)
        live.ask({"type": "subscribe", "id": "rooms", "types": ["bv_room"]})
        self.network.separate()
        say(west, "bob", "west", mentions=["cy"], picture={"content": PNG})
        notice = live.next()
        while notice["type"] != "notice" or "posted" not in notice["data"]["type"]:
            notice = live.next()
        self.assertEqual((notice["name"], notice["entity"], notice["data"]["data"]["text"]), ("bv_pending", "bv_room/tea", "west"))
        say(east, "ada", "east")
        for node, text in ((west, "earlier"), (east, "later")):
            say(node, "bob", "repeated")
            must(node, "ada", "PUT", ROOM + "/messages/first/text", {"text": text})
            must(node, "ada", "PATCH", FEED + "/me/posts/first", {"text": text})
        must(west, "cy", "PUT", ROOM + "/messages/west/reactions/" + quote("👍"))
        publish(west, "bob", "west")
        publish(east, "cy", "east")
        like(west, "cy", "bob/west")
        must(west, "ada", "POST", FEED + "/users/bob/posts/west/comments", {"text": "Welcome"})
        like(west, "bob", "ada/first")
        like(west, "cy", "ada/first")
        like(east, "cy", "ada/first", liked=False)
        self.assertEqual((texts_of(west), texts_of(east)), (["earlier", "west", "repeated"], ["later", "east", "repeated"]))
        self.assertEqual((set(posts_of(west)), set(posts_of(east))), ({"first", "west"}, {"first", "east"}))
        self.assertEqual(west.request("PUT", ROOM + "/bans/cy", user="ada").json["code"], "primary_unreachable")

        self.network.heal()
        self.wait_until_equal(lambda: "west" in texts_of(east))
        self.assertEqual(texts_of(east), ["later", "west", "east", "repeated"])
        self.assertEqual({key: (post["text"], post["likes"], post["comments"]) for key, post in posts_of(east).items()},
                         {"first": ("later", 1, 0), "west": ("west", 1, 1), "east": ("east", 0, 0)})
        (room,) = must(west, "cy", "GET", CHAT + "/me/rooms")["items"]
        self.assertEqual((room["unread"], room["unreadMentions"]), (4, 1))
        self.assertTrue(east.request("GET", ROOM + "/messages/west/picture", user="ada").ok)
        self.assertEqual(eventually("the mention is noted", lambda: noted_mentions_of(east, "cy")), [messages_of(east)[1]["stamp"]])

    def promote_and_rejoin(self, east, west):
        must(east, "mia", "PUT", "/api/shops/main", {"seller": {"name": "Tea", "address": "Leipzig", "country": "DE"}})
        # A checkout reads the seller from a read model, and gets no invoice without one. A query waits for the log.
        for node in self.regions.east.nodes:
            must(node, "mia", "GET", "/api/invoices")
            node.wait_for_read_models()
        self.assertEqual(buy(west, "kept"), "I-000001")
        self.network.separate()
        self.assertEqual(buy(east, "lost"), "I-000002")
        say(east, "ada", "lost", mentions=["bob"])
        publish(east, "cy", "lost")
        must(east, "ada", "PUT", CHAT + "/rooms/secret", {"name": "Lost room"})
        must(east, "ada", "POST", CHAT + "/rooms/secret/messages", {"text": "Only for Ada"})
        say(west, "cy", "pending", mentions=["ada"])
        publish(west, "bob", "pending")

        self.regions.west.operate("promote")
        self.regions.west.wait_for_role("primary")
        say(west, "cy", "promoted")
        must(west, "bob", "PUT", CHAT + "/rooms/secret", {"name": "New room"})
        self.assertRegex(buy(west, "promoted"), r"^I-[0-9A-Z]{8,9}-000002$")
        hold = must(west, "mia", "GET", "/api/bv/payment-holds/main")
        self.assertEqual((hold["held"], hold["overridden"]), (False, False))
        self.assertEqual(must(west, "mia", "GET", "/api/reconciliations/" + hold["reconciliation"])["status"], "done")

        self.network.heal()
        self.regions.east.wait_for_role("fenced")
        self.regions.east.operate_when_possible("rejoin")
        self.regions.east.wait_for_role("follower")
        self.wait_until_equal(lambda: "lost" in texts_of(west))
        self.assertEqual(texts_of(east)[-3:], ["lost", "pending", "promoted"])
        self.assertEqual(set(posts_of(east)), {"first", "west", "east", "lost", "pending"})
        self.assertEqual(must(east, "bob", "GET", CHAT + "/rooms/secret/messages")["items"], [])
        self.assertEqual(east.request("GET", "/api/orders/lost", user="lost").status, 404)
        eventually("the pending mention is noted", lambda: noted_mentions_of(west, "ada"))
        self.assertEqual([len(noted_mentions_of(west, user)) for user in USERS], [1, 0, 1])
        exported = "".join(file.read_text() for node in self.regions.east.nodes for file in (node.folder / "data" / "region").glob("lost-*"))
        self.assertIn("I-000002", exported)

    def test_single_nodes_converge_after_a_separation_and_after_a_promotion(self):
        east, west = self.start_with_users(size=1)
        self.separate_and_heal(east, west)
        self.promote_and_rejoin(east, west)

        # Like a new or restored node, it has the log and no record of promotions.
        west.close()
        (west.folder / "data" / "region" / "state").unlink()
        west.settings["BV_REGION_STARTS_AS"] = "primary"
        west.spawn()
        eventually("the node restarts", lambda: west.log.count("starting in a region") == 2)
        self.regions.west.wait_for_role("primary")
        self.assertRegex(buy(west, "later"), r"^I-[0-9A-Z]{8,9}-000003$")

    @long_only
    def test_clusters_converge_after_a_separation_and_after_a_promotion(self):
        east, west = self.start_with_users(size=3, BV_RETENTION_WAY_BACK="1s")
        self.separate_and_heal(east, west)
        for node in self.regions.west.nodes:
            eventually(f"{node.folder.name} drops imported events", lambda: "retention dropped" in node.log)
        self.promote_and_rejoin(east, west)

    @long_only
    def test_a_separated_follower_encrypts_messages_and_shows_them_only_to_members(self):
        east, west = self.make_regions(make_node=Checked.at)
        self.regions.start_east()
        shutil.copy(east.folder / "access.keys", west.folder)
        west.spawn()
        west.wait_until_ready()
        ada, eve = (Browser(west).sign_up(f"{name}@example.com") for name in ("ada", "eve"))
        for user in (ada, eve):
            self.assertTrue(user.request("PUT", CHAT + "/me/name", {"name": "Someone"}).ok)
        self.assertTrue(ada.request("PUT", ROOM, {"name": "Private"}).ok)
        same_origin = {"Host": f"127.0.0.1:{west.port}", "Origin": f"http://127.0.0.1:{west.port}"}
        sockets = [WebSocket(west.port, {"Cookie": "; ".join(map("=".join, user.cookies.items())), **same_origin}) for user in (ada, eve)]
        for live in sockets:
            self.addCleanup(live.close)
            live.ask({"type": "subscribe", "id": "rooms", "types": ["bv_room"]})

        self.network.separate()
        posted = ada.request("POST", ROOM + "/messages", {"text": "Oolong"})
        self.assertTrue(posted.ok, posted.body)
        self.assertEqual(eve.request("POST", ROOM + "/messages", {"text": "Hello"}).json["code"], "room_unknown")
        self.assertEqual([item["text"] for item in ada.request("GET", ROOM + "/messages").json["items"]], ["Oolong"])
        self.assertEqual(next(message for message in iter(sockets[0].next, None) if message["type"] == "notice")["data"]["data"]["text"], "Oolong")
        self.network.heal()
        at_east = Browser(east)
        self.assertEqual(at_east.log_in("ada@example.com"), 200)
        eventually("east has the message", lambda: "Oolong" in at_east.request("GET", ROOM + "/messages").body.decode())

        self.assertTrue(eve.request("PUT", CHAT + "/rooms/own", {"name": "Own"}).ok)
        for message in iter(sockets[1].next, None):
            self.assertNotIn("bv_room/tea", json.dumps(message))
            if message["type"] == "event":
                break
        for node in (east, west):
            self.assertNotIn(b"Oolong", node.all_that_it_wrote())
        self.erase_while_separated(east, ada, eve)

    def erase_while_separated(self, east, ada, eve):
        own = CHAT + "/rooms/open"
        self.assertTrue(eve.request("PUT", own, {"name": "Open", "isPublic": True}).ok)
        self.assertTrue(ada.request("PUT", own + "/membership").ok)
        self.network.separate()
        self.assertTrue(ada.request("POST", own + "/messages", {"text": "Sencha"}).ok)
        east.told("privacy", "erase", "ada@example.com", "--yes")
        self.network.heal()
        at_east = Browser(east)
        self.assertEqual(at_east.log_in("eve@example.com"), 200)
        for reader in (at_east, eve):
            eventually("the text is erased", lambda: [item["text"] for item in reader.request("GET", own + "/messages").json["items"]] == [""])


if __name__ == "__main__":
    unittest.main()
