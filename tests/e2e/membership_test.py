"""Membership and signals of chat rooms, on every protocol of a cluster in auth mode jwt."""
import json
import re
import shutil
import subprocess
import unittest
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

import membership_streams as streams
from bv_node import Answer, binary, eventually, temporary_folder
from caf_clients import gateway_settings
from checked import Checked, bearer, code_of
from cluster import Cluster
from web_socket import WebSocket
from wires import WAYS, Wish, elements_of

CHAT = "/api/bv/chat"
PNG = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGP4z8AAAAMBAQDJ/pLvAAAAAElFTkSuQmCC"
ROLES = "reader mqtt:connect bv_room:notify"


def read_until(stream: Iterator[str], marker: str) -> str:
    text = ""
    while marker not in text:
        piece = next(stream, None)
        assert piece is not None, f"the stream ended before {marker}: {text}"
        text += piece
    return text


def milestones(text: str) -> list[str]:
    """The test's messages, the changes of membership and the stream's end, in order."""
    found = re.findall(r"<<\w+>>|bv_room\.(?:joined|left|closed)\.v1|membership_ended", text)
    return [re.sub(r"[<>]|bv_room\.|\.v1", "", word) for index, word in enumerate(found) if word not in found[max(0, index - 1):index]]


class membership_test(unittest.TestCase):
    nodes: list[Checked]
    tokens: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        folder = Path(cls.enterClassContext(temporary_folder()))
        subprocess.run([binary(), "access", "init", folder / "access.keys"], check=True, capture_output=True)
        cls.nodes = []
        for member in Cluster(folder, shards=4, names=("a", "b")).nodes.values():
            settings = {"BV_ACCESS_URL": "http://localhost", "BV_NODE_SAMPLE_DATA": "false", "BV_MQTT_ENABLED": "true",
                        "BV_ACCESS_ROLES": ROLES, **gateway_settings()}
            node = Checked.at(member.folder, member.settings | settings)
            shutil.copy(folder / "access.keys", member.folder)
            cls.addClassCleanup(node.close)
            node.spawn()
            cls.nodes.append(node)
        for node in cls.nodes:
            node.wait_until_ready()
        for node in cls.nodes:
            eventually("the cluster accepts keys", lambda: node.bv("access", "key", "probe", "--role", "customer").returncode == 0)
        cls.tokens = {name: cls.nodes[0].key(name, "--role", "customer", "--role", "reader") for name in ("ada", "bob", "eve")}
        for name, token in cls.tokens.items():
            assert cls.nodes[0].request("PUT", CHAT + "/me/name", {"name": name}, headers=bearer(token)).ok

    def setUp(self) -> None:
        self.stack = self.enterContext(ExitStack())

    def request(self, user: str, method: str, path: str, body: object = None, node: int = 0) -> Answer:
        return self.nodes[node].request(method, path, body, headers=bearer(self.tokens[user]))

    def ada(self, method: str, path: str, body: object = None) -> Any:
        """ada owns all rooms, and uses the first node."""
        response = self.request("ada", method, CHAT + path, body)
        self.assertTrue(response.ok, response.body)
        return response.json

    def create(self, room: str, *members: str, public: bool = False) -> None:
        self.ada("PUT", f"/rooms/{room}", {"name": room, "isPublic": public})
        for member in members:
            self.ada("PUT", f"/rooms/{room}/members/{member}")

    def post(self, room: str, word: str) -> None:
        self.ada("POST", f"/rooms/{room}/messages", {"text": f"<<{word}>>"})

    def cursor(self) -> str:
        """The end of the first node's log, once it has caught up."""
        self.ada("GET", "/me/rooms")
        with closing(WebSocket(self.nodes[0].port, bearer(self.tokens["ada"]))) as connection:
            return str(connection.ask({"type": "subscribe", "id": 1, "types": ["bv_room"]})["cursor"])

    def subscribe(self, protocols: list[streams.Subscribe], user: str, room: str, after: str, node: int = 1) -> dict[str, Iterator[str]]:
        return {protocol.__name__: protocol(self.stack, self.nodes[node], self.tokens[user], room, after) for protocol in protocols}

    def expect(self, subscriptions: dict[str, Iterator[str]], last: str, expected: list[str]) -> None:
        for protocol, stream in subscriptions.items():
            with self.subTest(protocol=protocol):
                self.assertEqual(milestones(read_until(stream, last)), expected)

    def reads_of(self, room: str) -> list[Wish]:
        """The state, the history, one event stream, and every query with a room."""
        elements = elements_of(self.nodes[1])
        own = [wish | {"id": room} for wish in elements if wish.get("type") == "bv_room" and wish["kind"] != "command"
               and "posted" in wish.get("event", "posted")]
        queries = [wish | {"body": wish["body"] | {"room": room}} for wish in elements
                   if wish["kind"] == "query" and "BvChat" in wish["name"] and "room" in wish["body"]]
        self.assertLessEqual({"ListBvChatMessages", "SearchBvChatMessages", "GetBvChatPicture"}, {wish["name"] for wish in queries})
        return own + queries

    def test_a_non_member_reads_nothing_on_any_protocol(self) -> None:
        self.create("secret", "bob")
        self.ada("POST", "/rooms/secret/messages", {"messageId": "m-1", "text": "green tea", "picture": {"content": PNG}})
        wishes = self.reads_of("secret")
        for protocol, ask in (item for ways in WAYS.values() for item in ways.items()):
            as_member, as_stranger = (ask(self.nodes[1], wishes, self.tokens[user]) for user in ("bob", "eve"))
            for wish, member_code, stranger_code in zip(wishes, as_member, as_stranger):
                if member_code is None or (protocol, wish["kind"]) == ("RPC", "events"):  # RPC subscribes only by type
                    continue
                with self.subTest(protocol=protocol, read=wish.get("name", wish["kind"])):
                    self.assertEqual((member_code, stranger_code), ("", "not_a_member"))

    def test_a_non_member_cannot_tell_whether_a_room_exists(self) -> None:
        self.create("hidden")
        version = self.request("ada", "GET", CHAT + "/rooms/hidden").headers["etag"]
        for method, path, headers in [
                ("GET", CHAT + "/rooms/ID", {"If-None-Match": version}), ("GET", CHAT + "/rooms/ID?consistency=stale", {}),
                ("GET", CHAT + "/rooms/ID/messages?consistency=stale", {}), ("GET", "/api/actors/bv_room/ID/events/newest", {}),
                ("GET", "/api/actors/bv_room/ID/versions/1", {}), ("POST", "/api/actors/bv_room/ID/leave/try", {}),
                ("POST", CHAT + "/rooms/ID/typing", {}), ("POST", CHAT + "/rooms/ID/close", {"If-Match": version}),
                ("POST", CHAT + "/rooms/ID/close", {"If-Match": "*"})]:
            for room in ("hidden", "absent"):
                with self.subTest(path=path, room=room):
                    response = self.nodes[1].request(method, path.replace("ID", room), headers=bearer(self.tokens["eve"]) | headers)
                    self.assertEqual((response.status, code_of(response), response.headers.get("etag")), (403, "not_a_member", None))
        page = self.request("eve", "GET", "/api/events?limit=1000", node=1).json
        self.assertTrue(page["atEnd"])
        self.assertNotIn("bv_room/hidden", json.dumps(page))

    def test_a_stream_of_one_room_ends_at_the_removal(self) -> None:
        self.create("tea", "bob")
        after = self.cursor()
        self.post("tea", "early")
        subscriptions = self.subscribe(streams.BY_ENTITY, "bob", "tea", after)
        self.post("tea", "before")
        self.ada("DELETE", "/rooms/tea/members/bob")
        self.post("tea", "after")
        self.expect(subscriptions, "membership_ended", ["early", "before", "left", "membership_ended"])
        self.assertEqual(code_of(self.request("bob", "GET", f"/api/events/stream?entity=bv_room/tea&after={after}", node=1)), "not_a_member")

    def test_a_non_members_stream_ends_when_the_room_stops_being_public(self) -> None:
        self.create("lobby", public=True)
        subscriptions = self.subscribe([streams.web_socket], "eve", "lobby", self.cursor())
        self.post("lobby", "open")
        self.ada("POST", "/rooms/lobby/close")
        self.expect(subscriptions, "membership_ended", ["open", "closed", "membership_ended"])

    def test_a_users_stream_has_each_room_from_joining_to_leaving(self) -> None:
        self.create("club", "bob")  # RPC orders events only within a shard, so all expected events are of one room
        self.create("public", public=True)
        after = self.cursor()
        self.post("club", "early")
        live = self.subscribe(streams.BY_TYPE, "bob", "", after)
        self.post("public", "not_joined")
        self.ada("DELETE", "/rooms/club/members/bob")
        self.post("club", "while_away")
        self.ada("PUT", "/rooms/club/members/bob")
        self.post("club", "last")
        expected = ["early", "left", "joined", "last"]
        self.expect(live, "<<last>>", expected)
        self.expect(self.subscribe(streams.BY_TYPE, "bob", "", after, node=0), "<<last>>", expected)

    def test_typing_crosses_nodes_reaches_only_members_and_expires(self) -> None:
        self.create("busy", "bob")
        self.create("other", "eve")
        after = self.cursor()
        self.post("busy", "ready")
        self.post("other", "ready")
        member = self.subscribe([streams.web_socket, streams.server_sent_events], "bob", "", after)
        [stranger] = self.subscribe([streams.web_socket], "eve", "", after).values()
        for stream in (*member.values(), stranger):
            read_until(stream, "<<ready>>")

        def typing() -> list[str]:
            members = self.request("bob", "GET", CHAT + "/rooms/busy/members", node=1).json["items"]
            return [member["user"]["id"] for member in members if member["typing"]]

        version = self.request("ada", "GET", CHAT + "/rooms/busy").headers["etag"]
        self.assertEqual(self.ada("POST", "/rooms/busy/typing")["events"], [])
        notice = {"entity": "bv_room/busy", "from": "ada", "name": "typing", "data": {}, "expiresInMs": 5000}
        self.assertEqual(json.loads(read_until(member["web_socket"], "typing")), {"type": "notice", "id": 1, **notice})
        self.assertIn("event: notice\ndata: " + json.dumps(notice, separators=(",", ":")), read_until(member["server_sent_events"], "5000}"))
        self.assertEqual(typing(), ["ada"])
        self.ada("POST", "/rooms/other/typing")
        self.assertNotIn("bv_room/busy", read_until(stranger, "bv_room/other\", \"from"))
        eventually("typing expires", lambda: typing() == [])
        self.assertEqual(self.request("ada", "GET", CHAT + "/rooms/busy").headers["etag"], version)

    def test_a_websocket_notice_needs_membership_and_crosses_nodes(self) -> None:
        self.create("notes", "bob")
        after = self.cursor()
        self.post("notes", "ready")
        [member] = self.subscribe([streams.web_socket], "bob", "notes", after).values()
        read_until(member, "<<ready>>")
        for user, code in (("eve", "not_a_member"), ("ada", None)):
            with closing(WebSocket(self.nodes[0].port, bearer(self.tokens[user]))) as connection:
                response = connection.ask({"type": "notify", "id": 1, "entity": "bv_room/notes", "name": "cursor", "data": "7"})
                self.assertEqual(response.get("problem", {}).get("code"), code)
        self.assertEqual(json.loads(next(member)), {"type": "notice", "id": 1, "from": "ada", "name": "cursor", "data": "7"})

    def test_a_state_with_personal_fields_is_not_cached(self) -> None:
        version = self.request("ada", "GET", CHAT + "/me").headers["etag"]
        response = self.nodes[0].request("GET", CHAT + "/me", headers=bearer(self.tokens["ada"]) | {"If-None-Match": version})
        self.assertEqual((response.status, response.headers["cache-control"], response.json["name"]), (200, "no-store", "ada"))

    def test_presence_crosses_nodes_and_is_served_over_grpc(self) -> None:
        [method] = [wish["grpc"] for wish in elements_of(self.nodes[1]) if wish.get("name") == "GetBvChatPresence"]

        def is_online() -> bool:
            response = "".join(streams.grpc_call(self.stack, self.nodes[1], self.tokens["bob"], method, {1: "ada"}))
            self.assertIn("grpc-status: 0", response)
            return "\x12\x03ada\x18\x01" in response  # the fields `name` and `online`

        self.assertEqual(code_of(self.request("eve", "POST", "/api/actors/bv_chat_user/ada/online")), "not_yours")
        self.assertFalse(is_online())
        self.ada("POST", "/me/presence")
        eventually("the other node knows that ada is online", is_online)


if __name__ == "__main__":
    unittest.main()
