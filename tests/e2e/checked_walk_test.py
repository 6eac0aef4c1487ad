"""The walk of access_test.py in auth mode jwt: every element of every contract over every wire, with each kind of credential that must not do."""
# covers: protocols/access/callers/api_keys.cpp, protocols/access/callers/revocations.cpp, protocols/access/callers/roles.cpp, protocols/access/callers/verifier.cpp
import unittest
from collections.abc import Iterator
from pathlib import Path

from bv_node import eventually, temporary_folder
from caf_clients import gateway_settings
from checked import Checked, bearer, code_of
from web_socket import WebSocket
from wires import WAYS, Wish, elements_of, names_its_entity

OWNER = "ann-of-the-walk"
USD = {"minor": 5_00, "currency": "USD"}


class checked_walk_test(unittest.TestCase):
    node: Checked
    hers: str
    ids: dict[str, str]
    wishes: list[Wish]

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Checked.at(Path(cls.enterClassContext(temporary_folder())),
                              {"BV_PAYMENTS_APPROVE_PERCENT": 100, "BV_DOOR_STREAMS_PER_CALLER_MAX": 10_000, "BV_ACCESS_ROLES": "stranger *",
                               "BV_MQTT_ENABLED": "true", **gateway_settings()})
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        cls.hers = cls.node.key(OWNER, "--role", "customer")
        for path, body in (("/api/wallets", {"currency": "USD"}), ("/api/top-ups", {"amount": USD}), ("/api/barcodes", {"account": OWNER}),
                           ("/api/cart/items", {"sku": "MUG-1"}), ("/api/orders", {"language": "en"})):
            assert cls.node.request("POST", path, body, headers=bearer(cls.hers)).ok, path
        assert cls.node.request("PUT", f"/api/bv/devices/{OWNER}", {}, headers=bearer(cls.node.key("installer", "--role", "admin"))).ok
        case = cls.node.request("POST", "/api/bv/support/cases", {"subject": "Late", "text": "Where is it?"}, headers=bearer(cls.hers)).headers["location"]
        eventually("her case is closed", lambda: cls.node.request("POST", case + "/close", {}, headers=bearer(cls.hers)).ok)
        staff = bearer(cls.node.key("clerk", "--role", "staff"))
        eventually("her sagas have ended", lambda: [one["status"] for one in cls.node.request("GET", "/api/sagas", headers=staff).json["items"]] == ["completed"] * 3)
        eventually("her letter is dealt with", lambda: all(f".{event}.v1" in "".join(cls.events()) for event in ("attempted", "told")))
        cls.ids = dict(line.split('"partitionKey":"')[1].split('"')[0].split("/") for line in cls.events() if OWNER in line) | {"account": OWNER, "bv_apikey": cls.hers.split("_")[2]}
        cls.wishes = [{**one, "id": cls.ids.get(one.get("type", ""), OWNER)} for one in elements_of(cls.node) if not one.get("internal")]

    @classmethod
    def events(cls) -> list[str]:
        """Of the default tenant, but for those that being refused or an MQTT connection causes."""
        return [line for line in cls.node.bv("events", "--json").stdout.splitlines() if '"tenantId":"default"' in line and '"eventType":"identity.' not in line
                and '"partitionKey":"bv_broker/main"' not in line]

    def attempts(self, wishes: list[Wish], token: str, without: tuple[str, ...] = ()) -> Iterator[tuple[str, Wish, str]]:
        for name, way in (one for ways in WAYS.values() for one in ways.items() if one[0] not in without):
            yield from ((name, wish, code) for wish, code in zip(wishes, way(self.node, wishes, token), strict=True) if code is not None)

    def walk(self, wishes: list[Wish], token: str, without: tuple[str, ...] = ()) -> Iterator[tuple[str, Wish, str]]:
        before = self.events()
        yield from self.attempts(wishes, token, without)
        self.assertEqual(self.events(), before)

    def test_without_a_token_there_is_the_catalogue_and_nothing_else(self) -> None:
        seen = set()
        for way, wish, code in self.walk(self.wishes, ""):
            # The command line always says a name, and that is not believed. The CAF gateway and MQTT serve no anonymous client.
            public = wish["scope"] == "product:read" and way not in ("bv", "REPL", "CAF", "MQTT")
            self.assertIn(code, ("", "not_found", "picture_unknown", "product_unknown") if public else ("login_required",), (way, wish))
            seen.add(way)
        self.assertEqual(seen, {name for ways in WAYS.values() for name in ways})
        self.assertEqual(code_of(self.node.request("GET", "/api/cart", user=OWNER)), "login_required")
        for path in ("/metrics", "/api/cluster"):
            self.assertEqual(self.node.request("GET", path).headers["www-authenticate"], 'Bearer realm="bitvelocity"')

    def test_an_expired_a_revoked_and_a_made_up_token_do_nothing(self) -> None:
        expired, revoked = self.node.key("boss", "--role", "admin", "--days", 0.000001), self.node.key("boss", "--role", "admin")
        self.assertTrue(self.node.request("DELETE", "/api/keys/" + revoked.split("_")[2], headers=bearer(revoked)).ok)
        eventually("it has expired", lambda: not self.node.request("GET", "/api/cart", headers=bearer(expired)).ok)
        for way, wish, code in self.walk(self.wishes, expired):
            self.assertEqual(code, "token_expired", (way, wish))
        for token in (revoked, self.hers[:-1] + "x", self.node.bv("token", OWNER, "*:any").stdout.strip()):
            for way, wish, code in self.walk(self.wishes[::9], token):
                self.assertEqual(code, "bad_token", (way, wish))

    def test_without_its_scope_nothing_is_done_or_shown(self) -> None:
        scopes = {one["scope"] for one in self.wishes}
        # With saga:signal, the saga decides in place of saga:manage.
        keys = {lacking: self.node.key("boss", "--role", "admin", *(f"--scope={one}:any" for one in scopes - {lacking, "saga:signal"}))
                for lacking in sorted(scopes - {"product:read"})}
        before = self.events()  # once for all scopes, because reading the whole log takes seconds
        for lacking, others in keys.items():
            for way, wish, code in self.attempts([one for one in self.wishes if one["scope"] == lacking], others):
                self.assertEqual(code, "scope_missing", (way, wish))
        self.assertEqual(self.events(), before)

    def test_a_stranger_with_every_scope_gets_at_nothing_of_hers(self) -> None:
        self.assertLessEqual({"cart", "order", "payment", "account", "barcode", "intent", "bv_apikey"}, set(self.ids))
        hers = [{**one, "routes": [route for route in one.get("routes", []) if "{id}" in route["path"]]} for one in self.wishes if one.get("owned")]
        for way, wish, code in self.walk(hers, self.node.key("eve", "--role", "stranger")):
            # RPC follows types, not entities: of those that have their owner's id he is sent his own.
            if not (way == "RPC" and wish["kind"] == "events" and wish["type"] in ("cart", "account", "bv_support_requester", "bv_person", "bv_recipient",
                                                                                    "bv_block_list", "bv_chat_user", "bv_participant", "bv_feed_user")):
                self.assertIn(code, ("not_yours", "forbidden") if wish["kind"] == "command" else ("not_yours",), (way, wish))

    def test_a_foreign_tenants_admin_has_a_world_of_his_own(self) -> None:
        admin = self.node.key("boss", "--role", "admin", "--tenant", "acme")
        by_rpc = ("RPC", "bv", "REPL")  # which name the tenant
        others = tuple(name for ways in WAYS.values() for name in ways if name not in by_rpc)
        for way, wish, code in self.walk([one for one in self.wishes if one["kind"] in ("command", "state", "history")], admin, others):
            self.assertEqual(code, "other_tenant", (way, wish))
        for way, wish, code in self.walk([one for one in self.wishes if one["kind"] == "state" and names_its_entity((one.get("routes") or [{"path": "{"}])[0])], admin, by_rpc):
            self.assertEqual(code, "not_found", (way, wish))
        listed = [one["routes"][0]["path"] for one in self.wishes if one["kind"] == "query" and not names_its_entity(one["routes"][0])]
        shown = b"".join(self.node.request("GET", path, headers=bearer(admin)).body for path in [*listed, "/api/events?limit=1000"])
        shown += self.node.bv("events", "--json", "--token", admin, "--tenant", "acme", "--type", "cart,order,product,bv_apikey").stdout.encode()
        self.assertIn(b'"tenantId":"acme"', shown)
        for of_the_shop in (b"MUG-1", b"stockist", b'"tenantId":"default"', self.ids["order"].encode() + b'","customer'):
            self.assertNotIn(of_the_shop, shown)
        for path in ("/metrics", "/api/cluster"):
            self.assertEqual(code_of(self.node.request("GET", path, headers=bearer(admin))), "other_tenant")
        # Whatever he does stays there.
        self.assertIn("", {code for _, _, code in self.walk([one for one in self.wishes if one["kind"] == "command"], admin, by_rpc)})

    def test_a_listener_hears_his_own_tenant_until_his_key_is_revoked(self) -> None:
        admin = self.node.key("listener", "--role", "admin", "--tenant", "acme")
        line = WebSocket(self.node.port, bearer(admin))
        self.addCleanup(line.close)
        line.ask({"type": "subscribe", "id": 1, "types": ["account"]})
        for tenant in ("default", "acme"):
            self.assertTrue(self.node.request("POST", "/api/wallets", {"currency": "USD"}, headers=bearer(self.node.key("newcomer", "--role", "customer", "--tenant", tenant))).ok)
        self.assertEqual(line.next()["event"]["tenantId"], "acme")
        self.assertTrue(self.node.request("DELETE", "/api/keys/" + admin.split("_")[2], headers=bearer(admin)).ok)
        self.assertEqual(line.next(), {"type": "close", "code": 4401})


if __name__ == "__main__":
    unittest.main()
