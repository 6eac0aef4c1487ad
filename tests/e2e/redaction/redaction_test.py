"""Crosses each annotation that restricts reading with each read path, on a cluster and in a follower region."""
# covers: protocols/edge/door/guard_visibility.cpp, protocols/edge/redaction/redactor.cpp
import base64
import json
import re
import shutil
import subprocess
import unittest
from contextlib import ExitStack
from pathlib import Path

from bv_node import ROOT, binary, eventually, temporary_folder
from caf_clients import gateway_settings
from checked import Checked, bearer, code_of
from cluster import Cluster
from kafka_cluster import KafkaCluster
from memo_handler import END, answer, marker
from mock_service import MockService
from read_paths import DELIVERIES, EVENTS, PAST, QUERY, READ_PATHS, TRACE_ID, TRIAL, WITHOUT_PATH, Reader
from regions import Regions
from remote_handlers import Puppet, each
from wires import WAYS, elements_of

HERE = Path(__file__).parent
SECRET = "whsec_" + base64.b64encode(bytes(32)).decode()
ROLES = ["member memo:read mqtt:connect", "clerk memo:read:any mqtt:connect"]
FIELD_SCOPES = ("--scope", "*:any", "--scope", "bv_fields:internal", "--scope", "bv_fields:secret", "--scope", "bv_fields:retracted")

# The markers that show an annotation at work. An outsider gets none at all.
MARKERS_OF = {"personal": ("personal", "erased"), "internal": ("internal", "booked"), "secret": ("secret", "packed"),
              "retractedBy": ("retracted", "kept"),
              "derivedFrom": ("derived",), "withheld": ("withheld",), "forMembers": ("plain",), "joins": ("plain",)}
MARKERS = {name for names in MARKERS_OF.values() for name in names}
# These hide whole entities, which the named test checks on every protocol.
CHECKED_ELSEWHERE = {**dict.fromkeys(("scope", "grants", "owner", "ownerOf", "everybodys"), "access_test.py"),
                     **dict.fromkeys(("leaves", "forAnyone"), "membership_test.py"),
                     **dict.fromkeys(("deletes", "tombstone"), "upcasting_and_deletion_test.py"), "exportable": "redaction/applications_test.py"}
NOT_ABOUT_READING = """aggregate doc example min max minLength maxLength pattern optional key instant generated drawn placed
    sealedCopyOf about ownerScope
    fingerprintOf entityId refers ifAbsent route method rejects timer signal sender version replacedBy mergeable notifies
    answers file mediaTypes""".split()

VISIBLE_TO = {
    "outsider": set(),
    "member": {"plain", "personal", "kept"},
    "clerk": {"plain", "personal", "kept"},
    "admin": {"plain", "personal", "kept", "derived", "withheld"},
    "auditor": {"plain", "personal", "kept", "derived", "withheld", "secret", "packed", "retracted"},
}


def is_in(text, word):
    """Also inside base64, at any of the three alignments."""
    encoded = [base64.b64encode(bytes(shift) + word.encode()).decode()[(0, 2, 3)[shift]:].rstrip("=")[:-1] for shift in range(3)]
    return any(form in text for form in (word, *encoded))


def markers_in(text):
    return {name for name in MARKERS if is_in(text, marker(name))}


def expected_markers(user, path, kind):
    visible = set(VISIBLE_TO[user])
    if path.startswith("RPC") and user == "auditor":
        visible.add("internal")
    if kind == EVENTS and user == "auditor" and (path.startswith("RPC") or path in ("REPL", "analytics export")):
        visible.add("booked")  # the last two use RPC
    if path == "analytics export":
        visible -= {"secret", "packed"}  # its tables have no such columns
    if kind != EVENTS:
        visible -= {"withheld"} if kind == PAST else {"withheld", "retracted"}
    if kind == QUERY:
        visible.discard("kept")
    needs_withheld_scope = kind in (PAST, TRIAL) or path in ("REST list", "REST newest")
    if (needs_withheld_scope and user in ("member", "clerk")) or (user == "member" and (kind == QUERY or path == "analytics export")):
        return set()
    return visible


class completeness_test(unittest.TestCase):
    def test_every_protocol_has_read_paths_or_a_reason(self):
        """access_test.py compares WAYS with the protocols that the program has."""
        self.assertEqual(sorted([*READ_PATHS, *DELIVERIES, *WITHOUT_PATH]), sorted(WAYS))
        self.assertLessEqual({name for name, ways in WAYS.items() if ways}, set(READ_PATHS))

    def test_every_annotation_is_classified(self):
        declared = re.findall(r"^annotation (\w+)", (ROOT / "base/schema/bv.capnp").read_text(), re.M)
        self.assertEqual(sorted([*MARKERS_OF, *CHECKED_ELSEWHERE, *NOT_ABOUT_READING]), sorted(declared))


class Matrix:
    """start() returns a node to write to, and another one to read from."""
    protocols = list(READ_PATHS)

    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(temporary_folder()))
        subprocess.run([binary(), "access", "init", cls.folder / "access.keys"], check=True, capture_output=True)
        handler, cls.kafka, cls.receiver = Puppet(cls.folder / "handler.sock", each(answer)), KafkaCluster(1), MockService()
        for resource in (handler, cls.kafka, cls.receiver):
            cls.addClassCleanup(resource.close)
        cls.topic = cls.kafka.create_topic("memos", 1)
        (cls.folder / "node.toml").write_text(f"""
[remote]
aggregates = ["{HERE}/memo.capnp {handler.address}"]
manifests = ["{HERE}/manifest.json {handler.address}"]
contracts = ["{HERE}/memo_rows.capnp"]
[access]
roles = {json.dumps(ROLES)}
{cls.kafka.table()}
[kafka.out.memos]
events = ["memo"]
topic = "{cls.topic}"
personal_fields = true
""")
        cls.writer, cls.node = cls.start()
        eventually("the nodes accept keys", lambda: cls.writer.bv("access", "key", "probe", "--role", "member").returncode == 0)
        options = {"outsider": ("--role", "member"), "member": ("--role", "member"), "clerk": ("--role", "clerk"), "admin": ("--role", "admin"),
                   "auditor": ("--role", "admin", *FIELD_SCOPES)}
        cls.tokens = {user: cls.writer.key(user, *words) for user, words in options.items()}
        cls.after = cls.write("GET", "/api/events?limit=1000").json["cursor"]
        for user in ("admin", "auditor"):
            cls.write("POST", "/api/webhooks", {"url": f"{cls.receiver.url}/{user}", "events": ["memo"], "secret": SECRET}, user)
        cls.write_memos()

    @classmethod
    def make_node(cls, folder, settings):
        node = Checked.at(folder, settings | {"BV_ACCESS_URL": "http://localhost", "BV_NODE_APPS": "chat", "BV_MQTT_ENABLED": "true",
                                              "BV_OUTBOUND_ALLOWED_NETWORKS": "127.0.0.1/32", **gateway_settings()})
        node.config = cls.folder / "node.toml"
        shutil.copy(cls.folder / "access.keys", folder)
        cls.addClassCleanup(node.close)
        return node

    @classmethod
    def write(cls, method, path, body=None, user="admin"):
        response = cls.writer.request(method, path, body, headers=bearer(cls.tokens[user]) | {"traceparent": f"00-{TRACE_ID}-00f067aa0ba902b7-01"})
        assert response.ok, response.body
        return response

    @classmethod
    def write_memos(cls):
        """Deliveries are paused meanwhile, because a retraction cannot take back what was sent."""
        targets = ["/api/bv/connectors/kafka.memos", *(f"/api/webhooks/{row['id']}" for row in cls.write("GET", "/api/webhooks").json["items"])]
        eventually("the connector exists", lambda: cls.writer.request("GET", targets[0], headers=bearer(cls.tokens["admin"])).ok)
        for target in targets:
            cls.write("POST", target + "/pause", {})
        cls.tokens["leaver"] = cls.writer.key("leaver", "--role", "admin")
        cls.write("POST", "/api/actors/memo/m/write", {"noteId": "struck", "personal": marker("personal"), "member": "member"})
        cls.write("POST", "/api/actors/memo/m/write", {"noteId": "kept", "personal": marker("personal")})
        cls.write("POST", "/api/actors/memo/m/write", {"noteId": "erased", "personal": marker("erased")}, "leaver")
        cls.write("POST", "/api/actors/memo/m/strike", {"noteId": "struck"})
        cls.write("POST", "/api/actors/memo/m/draft", {})
        cls.writer.told("privacy", "erase", "leaver", "--yes")
        for member in ("outsider", "member"):
            cls.write("POST", f"/api/actors/memo/end-{member}/write", {"noteId": "end", "member": member})
        for target in targets:
            cls.write("POST", target + "/resume", {})
        admin = bearer(cls.tokens["admin"])
        eventually("the other node has the memos", lambda: cls.node.request("GET", "/api/memos", headers=admin).body.count(END.encode()) == 2)

    def test_each_caller_gets_exactly_the_permitted_fields_on_every_path(self):
        grpc_query = next(element["grpc"] for element in elements_of(self.node) if element.get("name") == "ListMemos")
        for user in VISIBLE_TO:
            for name, (kind, read) in (path for protocol in self.protocols for path in READ_PATHS[protocol].items()):
                with self.subTest(user=user, path=name), ExitStack() as stack:
                    received = read(Reader(stack, self.node, self.tokens[user], self.after, grpc_query))
                    self.assertEqual(markers_in(received), expected_markers(user, name, kind), received[-600:])

    def test_a_webhook_gets_secret_fields_only_if_its_maker_has_their_scope(self):
        def received(user):
            bodies = [request.body.decode() for request in self.receiver.requests if request.path == "/" + user]
            return "".join(bodies) if len(set(bodies)) == 8 else ""

        ordinary = {"plain", "personal", "kept", "withheld"}
        self.assertEqual(markers_in(eventually("the events arrive", lambda: received("admin"))), ordinary)
        self.assertEqual(markers_in(eventually("the events arrive", lambda: received("auditor"))), ordinary | {"secret", "packed"})

    def test_a_connector_gets_no_restricted_field(self):
        eventually("the events arrive", lambda: self.kafka.record_count(self.topic) >= 8)
        self.assertEqual(markers_in(json.dumps(self.kafka.read(self.topic))), {"plain", "personal", "kept", "withheld"})


class cluster_matrix_test(Matrix, unittest.TestCase):
    @classmethod
    def start(cls):
        nodes = [cls.make_node(member.folder, member.settings) for member in Cluster(cls.folder, shards=4).nodes.values()]
        for node in nodes:
            node.spawn()
        for node in nodes:
            node.wait_until_ready()
        return nodes[0], nodes[2]

    def test_a_field_is_empty_on_another_node_as_soon_as_its_retraction_is_acknowledged(self):
        admin = bearer(self.tokens["admin"])
        for number in range(20):
            room = f"/api/bv/chat/rooms/room-{number}"
            self.write("PUT", room, {"name": "Tea"})
            self.write("POST", room + "/messages", {"messageId": "m", "text": "the password"})
            history = f"/api/actors/bv_room/room-{number}/events"
            self.assertIn(b"the password", self.node.request("GET", history, headers=admin).body)
            self.write("DELETE", room + "/messages/m")
            response = self.node.request("GET", history, headers=admin)
            self.assertEqual((code_of(response), b"the password" in response.body), ("", False))


class follower_region_matrix_test(Matrix, unittest.TestCase):
    protocols = [name for name in READ_PATHS if name != "mqtt"]  # only the primary region serves it

    @classmethod
    def start(cls):
        def make_node(folder, settings):
            folder.mkdir()
            return cls.make_node(folder, settings)

        regions = Regions(cls.folder, make_node=make_node)
        regions.start_east()
        regions.west.first.spawn()
        regions.west.first.wait_until_ready()
        return regions.east.first, regions.west.first


if __name__ == "__main__":
    unittest.main()
