"""W3C Trace Context, level 2, from the headers of a REST request to those of its webhook."""
# covers: base/trace_context.cpp
import base64
import itertools
import json
import re
import string
import unittest
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

from bv_node import FIXTURE, Node, binary, earlier_binary, eventually, needs_apps, temporary_folder
from carts import cart_path
from cluster import NAMES, Cluster
from mock_service import MockService

TRACE_ID, SPAN_ID = "5ca1ab1e0ddba11c0ffee0b5e55ed123", "feedface0badcafe"
PARENT = f"00-{TRACE_ID}-{SPAN_ID}-01"
LOOPBACK = {"BV_OUTBOUND_ALLOWED_NETWORKS": "127.0.0.0/8"}
Headers = list[tuple[str, str]]


def members(count: int, size: int = 0) -> list[str]:
    return [f"v{number}=x".ljust(size, "x") for number in range(count)]


VALID_PARENTS = [PARENT, f" {PARENT}", f"{PARENT}\t", f"\t {PARENT} \t", f"7e{PARENT[2:]}", f"7e{PARENT[2:]}-extension"]
INVALID_PARENTS = [
    "", f"{PARENT}!", f"{PARENT}-extension", f"7e{PARENT[2:]}!extension", f"{PARENT} acme=1", f"7e{PARENT[2:]}-extension, {PARENT}",
    *(f"{version}{PARENT[2:]}" for version in ("ff", "g0", "0g", "7E", "0", "000", "0000")),
    *(f"00-{trace_id}-{SPAN_ID}-01"
      for trace_id in ("0" * 32, "g" + TRACE_ID[1:], TRACE_ID[:-1] + "g", TRACE_ID.upper(), TRACE_ID[1:], TRACE_ID + "4")),
    *(f"00-{TRACE_ID}-{span_id}-01" for span_id in ("0" * 16, "g" + SPAN_ID[1:], SPAN_ID[:-1] + "g", SPAN_ID.upper(), SPAN_ID[1:], SPAN_ID + "4")),
    *(f"00-{TRACE_ID}-{SPAN_ID}-{flags}" for flags in ("g1", "0g", "1", "001")),
]
VALUE_SYMBOLS = " " + string.ascii_letters + string.digits + re.sub("[,=]", "", string.punctuation)
UNCHANGED_STATES = [
    "acme=1", "acme=1,zeta=2,beta=3", f"{string.ascii_lowercase}{string.digits}_-*/@={VALUE_SYMBOLS}", "9lives=1",
    "shop@=1,shop@@acme=2,eu@shop@acme=3", "k" * 256 + "=1", "k" * 250 + "@acme=1", "k@" + "v" * 40 + "=1", "k=" + "v" * 256,
    ",".join(members(32)), ",".join(members(3, 170)),  # 512 characters
]
INVALID_MEMBERS = ["Acme=1", "acme =1", "ac.me=1", "@acme=1", "_acme=1", "=1", "acme", "acme=", "acme=a=b", "acme=a\tb", "acme=caf\xe9",
                   "k" * 257 + "=1", "k=" + "v" * 257]


@dataclass
class Delivered:
    trace_id: str
    span_id: str
    flags: int
    state: str | None


class WebhookCase(unittest.TestCase):
    mock: MockService
    users = (f"user-{number}" for number in itertools.count())

    @classmethod
    def subscribe(cls, node: Node) -> None:
        cls.mock = cls.enterClassContext(closing(MockService()))
        endpoint = {"url": cls.mock.url, "events": ["cart.item_added"], "secret": "whsec_" + base64.b64encode(bytes(range(32))).decode()}
        response = node.request("POST", "/api/webhooks", endpoint, "boss")
        assert response.ok, response.body

    def deliver(self, node: Node, headers: Headers) -> Delivered:
        user, body = next(self.users), b'{"sku": "MUG-1"}'
        with node.connect() as connection:
            connection.http.putrequest("POST", cart_path(user) + "/addItem")
            for name, value in [("X-User-Id", user), ("Content-Type", "application/json"), ("Content-Length", str(len(body))), *headers]:
                connection.http.putheader(name, value)
            connection.http.endheaders(body)
            response = connection.http.getresponse()
            self.assertEqual(response.status, 200, response.read())
        request = eventually("the webhook arrives", lambda: next(
            (request for request in list(self.mock.requests) if json.loads(request.body)["entity"] == f"cart/{user}"), None), interval_s=0.002)
        parent = re.fullmatch("00-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})", request.headers["traceparent"])
        assert parent and int(parent[1], 16) and int(parent[2], 16), request.headers
        self.assertRegex(response.headers["traceparent"], f"^00-{parent[1]}-[0-9a-f]{{16}}-{parent[3]}$")
        return Delivered(parent[1], parent[2], int(parent[3], 16), request.headers.get("tracestate"))


class WithoutTracingTest(WebhookCase):
    settings: dict[str, str] = {}
    node: Node

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Node(Path(cls.enterClassContext(temporary_folder())), FIXTURE | LOOPBACK | cls.settings)
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        cls.subscribe(cls.node)

    def state_after(self, *values: str, name: str = "tracestate") -> str | None:
        delivered = self.deliver(self.node, [("traceparent", PARENT), *((name, value) for value in values)])
        self.assertEqual(delivered.trace_id, TRACE_ID)
        return delivered.state

    def assert_starts_a_trace(self, headers: Headers) -> None:
        with self.subTest(headers):
            delivered = self.deliver(self.node, [*headers, ("tracestate", "acme=1")])
            self.assertNotIn(delivered.trace_id, str(headers).lower())
            self.assertIsNone(delivered.state)

    def test_a_valid_traceparent_is_continued_in_a_new_span(self) -> None:
        for header in [*(("traceparent", value) for value in VALID_PARENTS), ("Traceparent", PARENT), ("tRACEpARENT", PARENT)]:
            with self.subTest(header):
                delivered = self.deliver(self.node, [header])
                self.assertEqual((delivered.trace_id, delivered.flags, delivered.state), (TRACE_ID, 1, None))
                self.assertNotEqual(delivered.span_id, SPAN_ID)

    def test_the_flags_for_sampled_and_random_are_kept(self) -> None:
        for flags in range(4):
            delivered = self.deliver(self.node, [("traceparent", f"{PARENT[:-1]}{flags}"), ("tracestate", "acme=1")])
            self.assertEqual((delivered.flags, delivered.state), (flags, "acme=1"))

    def test_an_invalid_traceparent_starts_a_trace_without_the_tracestate(self) -> None:
        for value in INVALID_PARENTS:
            self.assert_starts_a_trace([("traceparent", value)])

    def test_a_missing_or_repeated_traceparent_starts_a_trace_without_the_tracestate(self) -> None:
        for headers in ([], [("trace-parent", PARENT)], [("trace.parent", PARENT)], [("traceparent", PARENT)] * 2, [("traceparent", PARENT)] * 3,
                        [("traceparent", PARENT), ("TRACEPARENT", PARENT.replace("5ca1", "7ab1"))]):
            self.assert_starts_a_trace(headers)

    def test_each_delivery_has_its_own_span_id(self) -> None:
        for headers in ([("traceparent", PARENT)], [], [("traceparent", f"00-{'0' * 32}-{SPAN_ID}-01")]):
            self.assertEqual(len({self.deliver(self.node, headers).span_id for _ in range(3)}), 3)

    def test_a_valid_tracestate_is_forwarded_unchanged(self) -> None:
        for state in UNCHANGED_STATES:
            with self.subTest(state):
                self.assertEqual(self.state_after(state), state)

    def test_the_name_of_the_tracestate_header_has_any_case_but_no_separator(self) -> None:
        for name, expected in {"TraceState": "acme=1", "TRACESTATE": "acme=1", "trace-state": None, "trace.state": None}.items():
            self.assertEqual(self.state_after("acme=1", name=name), expected)

    def test_tracestate_headers_are_joined_without_whitespace_empty_members_and_repeated_keys(self) -> None:
        for values, expected in {
            ("zeta=1,beta=2", "acme=3", "eta=4"): "zeta=1,beta=2,acme=3,eta=4",
            ("",): None,
            ("", "acme=1", ""): "acme=1",
            ("\t acme=1 \t,\t beta=2 , ,zeta=3\t ",): "acme=1,beta=2,zeta=3",
            ("acme=new,beta=2,acme=old",): "acme=new,beta=2",
            ("acme=new", "acme=old"): "acme=new",
            tuple(members(32)): ",".join(members(32)),
        }.items():
            with self.subTest(values):
                self.assertEqual(self.state_after(*values), expected)

    def test_an_invalid_tracestate_is_discarded_whole(self) -> None:
        for values in [members(33), *([f"{member},beta=2", "zeta=3"] for member in INVALID_MEMBERS), ["beta=2", "Acme=1"]]:
            with self.subTest(values):
                self.assertIsNone(self.state_after(*values))

    def test_a_long_tracestate_loses_its_long_members_and_then_its_last_ones(self) -> None:
        short, long = members(6, 100), "long=" + "x" * 124
        self.assertEqual(self.state_after(long, *short[:4]), ",".join(short[:4]))
        self.assertEqual(self.state_after(long, *short), ",".join(short[:5]))


class WithTracingTest(WithoutTracingTest):
    settings = {"BV_TRACING_ENABLED": "true"}


@needs_apps
class RollingUpgradeTest(WebhookCase):
    def test_a_cluster_keeps_a_tracestate_only_after_every_node_is_upgraded(self) -> None:
        headers = [("traceparent", PARENT), ("tracestate", "acme=1")]
        cluster = Cluster(self.enterContext(temporary_folder()), shards=2, settings=LOOPBACK)
        self.addCleanup(cluster.close)
        last = cluster.nodes[NAMES[-1]]
        last.program = earlier_binary()
        cluster.start()
        entry = cluster.nodes[NAMES[0]]
        self.subscribe(entry)
        delivered = self.deliver(entry, headers)
        self.assertEqual((delivered.trace_id, delivered.state), (TRACE_ID, None))

        level = max(cluster.feature_levels().values())
        self.assertEqual(last.stop(), 0)
        last.program = binary()
        cluster.revive(NAMES[-1])
        eventually("the level rises", lambda: min(cluster.feature_levels().values()) > level)
        for node in cluster.nodes.values():
            self.assertEqual(self.deliver(node, headers).state, "acme=1")


if __name__ == "__main__":
    unittest.main()
