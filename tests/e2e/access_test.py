"""The walk: every command, state, event and query of every contract that the node has, over every wire, without its scope and as a stranger."""
import json
import re
import unittest
import zlib
from collections.abc import Iterator
from pathlib import Path

from bv_node import IS_SHORT, Node, binary, eventually, temporary_folder
from caf_clients import gateway_settings
from web_socket import WebSocket
from wires import WAYS, Wish, elements_of, names_its_entity, run, socket_of

OF_EVERYBODY = ("ListOrders", "PickingList", "ListInvoices", "PrintInvoice", "SalesReport", "TaxByRate", "OrdersAsCsv", "InvoicesAsCsv", "ListKeys", "ListPeople", "ListLetters", "PreviewLetter", "Why",
                "ListBvFeedReports", "ListBvFeedComplaints", "ListBvCases", "ListBvAgents", "ListFailedRefunds", "ListTransfersToRepay", "ListBvDevices", "ListBvDeviceGroups",
                "GetBvSagaScenario", "ListBvClosedDays", "GetBvOpenDay", "CheckBvBooks", "ListBvFraudAssessments", "ListBvFraudExamples",
                "GetBvFraudStatus", "GetBvLiveSales", "ListWaitingRefunds", "PaymentsAsCsv")
FOR_ALL_USERS = ("GetBvChatPresence",  # a display name and whether the user is online
                 "GetBvModelVersion",  # models have no owners
                 "GetBvSagaTimeline")  # sagas have no owners; saga_timeline_test.py checks what it hides of entities
OWNER = "ann-of-the-walk"
AT_THE_DOOR = {"scope_missing", "not_yours"}
USD = {"minor": 5_00, "currency": "USD"}
# Their clients start many processes, and reach the node as RPC, gRPC-Web or the generic route does. A short run gives them a fixed sample.
SAMPLED_WAYS = ("HTTP/2", "gRPC", "bv", "REPL")
SAMPLE_ONE_IN = 12


def token(user: str, *scopes: str) -> str:
    return run(binary(), "token", user, *scopes).stdout.strip()


class AccessCase(unittest.TestCase):
    node: Node
    ids: dict[str, str]
    wishes: list[Wish]

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Node(Path(cls.enterClassContext(temporary_folder())), {"BV_PAYMENTS_APPROVE_PERCENT": 100, "BV_DOOR_STREAMS_PER_CALLER_MAX": 10_000, "BV_MQTT_ENABLED": "true", **gateway_settings()})
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        for path, body in (("/api/wallets", {"currency": "USD"}), ("/api/top-ups", {"amount": USD}), ("/api/barcodes", {"account": OWNER}),
                           ("/api/cart/items", {"sku": "MUG-1"}), ("/api/orders", {"language": "en"})):
            assert cls.node.request("POST", path, body, OWNER).ok, path
        assert cls.node.request("PUT", f"/api/bv/devices/{OWNER}", {}, OWNER).ok
        case = cls.node.request("POST", "/api/bv/support/cases", {"subject": "Late", "text": "Where is it?"}, OWNER).headers["location"]
        eventually("her case is closed", lambda: cls.node.request("POST", case + "/close", {}, OWNER).ok)
        eventually("her letter is dealt with", lambda: {"attempted", "told"} <= {one["eventType"].split(".")[2] for one in cls.events()})
        cls.ids = eventually("her sagas have ended", cls.her_entities)
        # An id of hers where the type has owners; of a type that she has nothing of, the one that would be hers.
        cls.wishes = [{**one, "id": cls.ids.get(one.get("type", ""), OWNER)} for one in elements_of(cls.node) if not one.get("internal")]

    @classmethod
    def events(cls, headers: dict[str, str] | None = None) -> list[Wish]:
        """All but those that MQTT connections cause."""
        events: list[Wish] = []
        page = cls.node.request("GET", "/api/events?limit=1000", headers=headers).json
        while page["items"]:
            events += [one for one in page["items"] if one["partitionKey"] != "bv_broker/main"]
            page = cls.node.request("GET", "/api/events?limit=1000&after=" + page["cursor"], headers=headers).json
        return events

    @classmethod
    def her_entities(cls) -> dict[str, str]:
        sagas = cls.node.request("GET", "/api/sagas").json["items"]
        if len(sagas) < 3 or any(one["status"] != "completed" for one in sagas):
            return {}
        named = [one["partitionKey"].split("/") for one in cls.events() if OWNER in json.dumps(one)]
        return {kind: name for kind, name in named} | {"account": OWNER}

    def walk(self, wishes: list[Wish], with_token: str) -> Iterator[tuple[str, Wish, str]]:
        sample = [one for one in wishes if not IS_SHORT or zlib.crc32(one["grpc"].encode()) % SAMPLE_ONE_IN == 0]
        for ways in WAYS.values():
            for name, way in ways.items():
                chosen = sample if name in SAMPLED_WAYS else wishes
                told = way(self.node, chosen, with_token) if chosen else []
                yield from ((name, wish, code) for wish, code in zip(chosen, told, strict=True) if code is not None)


class rejections_test(AccessCase):
    """These cases store no event."""

    def test_each_protocol_is_walked(self) -> None:
        root = Path(__file__).parents[2]
        listed = re.findall(r"^  '(\w+)',", (root / "protocols/meson.build").read_text().partition("\nprotocols = [")[2], re.M)
        for source in (root / "actors").rglob("*.cpp"):
            listed += re.findall(r'^edge::protocol \w+\(\) \{.*?\.name = "(\w+)"', source.read_text(), re.M | re.S)
        self.assertEqual(set(listed), set(WAYS), "a protocol's ways in are named in wires.py")
        self.assertEqual(self.node.log.count("have no $Bv.scope"), 0)

    def test_without_its_scope_nothing_is_done_or_shown(self) -> None:
        before = self.events()
        scopes = {one["scope"] for one in self.wishes}
        walked = set()
        for lacking in sorted(scopes):
            # An operator with all the others, for everybody's. With saga:signal, the saga decides in place of saga:manage.
            others = token("boss", *(f"{one}:any" for one in scopes - {lacking, "saga:signal"}))
            for way, wish, code in self.walk([one for one in self.wishes if one["scope"] == lacking], others):
                self.assertEqual(code, "scope_missing", (way, wish))
                walked.add(way)
        self.assertEqual(walked, {name for ways in WAYS.values() for name in ways})
        for path in ("/api/cluster", "/api/bv/placement", "/api/bv/usage"):
            self.assertEqual(self.node.request("GET", path, headers={"Authorization": "Bearer " + token("boss")}).status, 403)
        self.assertEqual(self.events(), before)

    def test_a_stranger_with_every_scope_gets_at_nothing_of_hers(self) -> None:
        before = self.events()
        stranger = token("boss", "*")
        self.assertLessEqual({"cart", "order", "payment", "account", "barcode", "intent"}, {one["type"] for one in self.wishes if one.get("owned")} & set(self.ids))
        # This mode makes no API keys: checked_walk_test.py has one.
        hers = [{**one, "routes": [route for route in one.get("routes", []) if "{id}" in route["path"]]} for one in self.wishes if one.get("owned") and one["type"] != "bv_apikey"]
        for way, wish, code in self.walk(hers, stranger):
            # RPC follows types, not entities: of those that have their owner's id he is sent his own.
            if not (way == "RPC" and wish["kind"] == "events" and wish["type"] in ("cart", "account", "bv_support_requester", "bv_person", "bv_recipient",
                                                                                    "bv_chat_user", "bv_block_list", "bv_participant", "bv_feed_user")):
                self.assertEqual(code, "not_yours", (way, wish))
        queries = [one for one in self.wishes if one["kind"] == "query" and names_its_entity(one["routes"][0]) and one["name"] not in FOR_ALL_USERS]
        about_hers = [{**query, "body": dict.fromkeys(query["body"], value)} for query in queries for value in self.ids.values()]
        for way, wish, code in self.walk(about_hers, stranger):
            self.assertRegex(code, "^not_yours$" if wish["name"] in OF_EVERYBODY else "not_owner|^not_a_member$|_unknown$", (way, wish))
        self.assertEqual(self.events(), before)


class permissions_test(AccessCase):
    def test_what_a_stranger_may_list_and_follow_has_nothing_of_hers(self) -> None:
        stranger = token("eve", *{one["scope"] for one in self.wishes if one.get("owned")})
        shown = {"Authorization": "Bearer " + stranger}
        self.assertTrue(self.node.request("POST", "/api/cart/items", {"sku": "MUG-1"}, headers=shown).ok)
        self.assertEqual({one["partitionKey"] for one in self.events(shown)}, {"cart/eve"})
        for query in (one for one in self.wishes if one["kind"] == "query" and not names_its_entity(one["routes"][0])):
            self.assertNotIn(OWNER.encode(), self.node.request("GET", query["routes"][0]["path"], headers=shown).body, query)
        by_rpc = run(binary(), "events", "--json", "--connect", socket_of(self.node), "--token", stranger, "--type", "cart")
        self.assertEqual([json.loads(line)["partitionKey"] for line in by_rpc.stdout.splitlines()], ["cart/eve"], by_rpc.stderr)
        line = WebSocket(self.node.port, shown)
        self.addCleanup(line.close)
        line.ask({"type": "subscribe", "id": 1, "after": ""})
        self.assertEqual(line.next()["event"]["partitionKey"], "cart/eve")
        for user in (OWNER, "eve"):
            self.assertTrue(self.node.request("POST", "/api/cart/items", {"sku": "MUG-1"}, user).ok)
        self.assertEqual(line.next()["event"]["partitionKey"], "cart/eve")

    def test_with_its_scope_she_gets_through_the_door(self) -> None:
        owner_of = lambda wish: f"bv_device:{OWNER}" if wish.get("type") == "bv_device" else OWNER  # a device owns itself
        for owner in sorted(set(map(owner_of, self.wishes))):
            for way, wish, code in self.walk([one for one in self.wishes if owner_of(one) == owner], token(owner, *{one["scope"] for one in self.wishes})):
                of_everybody = wish.get("name") in OF_EVERYBODY or (way == "RPC" and wish["kind"] == "events" and wish["owned"])
                if not of_everybody:
                    self.assertNotIn(code, AT_THE_DOOR, (way, wish))


if __name__ == "__main__":
    unittest.main()
