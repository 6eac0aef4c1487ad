"""What an operator does with the broker, over HTTP and with `bv mqtt`: listing clients, removing a session, raising the partitions."""
import json
import subprocess
import unittest
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from broker_case import HOUR_S, MQTT, BrokerCase, metric, numbers, receive_texts, start_cluster
from bv_node import FIXTURE, IS_BARE, Node, binary, eventually, hosting, needs_apps, temporary_folder
from checked import Checked, bearer, code_of
from mqtt_packets import V5, Type, connect_packet

CLIENTS = "/api/bv/mqtt/clients"
ADMINISTRATIVE_ACTION = 0x98
Json = dict[str, Any]


class OperatorCase(BrokerCase):
    def page(self, node: Node | None = None, **parameters: Any) -> Json:
        answer = (node or self.node).request("GET", f"{CLIENTS}?{urlencode(parameters, doseq=True)}", user="dev")
        self.assertTrue(answer.ok, answer.body)
        return dict(answer.json)

    def listed(self, **parameters: Any) -> list[Json]:
        """The items of all pages."""
        page = self.page(**parameters)
        self.assertLessEqual(len(page["items"]), parameters.get("limit", 50))
        return list(page["items"]) + (self.listed(**parameters | {"cursor": page["nextCursor"]}) if "nextCursor" in page else [])

    def ids(self, **parameters: Any) -> list[str]:
        return [client["clientId"] for client in self.listed(**parameters)]

    def backlogs(self, **parameters: Any) -> dict[str, int]:
        return {client["clientId"]: client["queued"] for client in self.listed(**parameters)}

    def bv(self, *words: str, code: int = 0, node: Node | None = None) -> subprocess.CompletedProcess[str]:
        done = subprocess.run([binary(), "mqtt", *words, "--connect", (node or self.node).folder / "data" / "rpc.sock"],
                              capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def bv_rows(self, *words: str) -> list[Json]:
        return [json.loads(line) for line in self.bv(*words, "--json").stdout.splitlines()]

    def offline(self, client_id: str, topic_filter: str, **options: Any) -> None:
        self.offline_session(client_id, topic_filter, **options)
        eventually("it is disconnected", lambda: client_id not in self.ids(prefix=client_id, connected="true"))


class sessions_in_memory_test(OperatorCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start_shared_node(BV_MQTT_PARTITIONS=4)

    def test_a_connected_client_is_described(self) -> None:
        filters = [f"described/{number:02}" for number in range(12)]
        self.persistent("described", user="ann").subscribe(*filters)
        [client] = self.listed(prefix="described")
        self.assertIn(client.pop("partition"), ("main", "1", "2", "3"))
        self.assertRegex(client.pop("since"), r"^\d{4}-.*Z$")
        self.assertEqual(client, {"clientId": "described", "principal": "ann", "connected": True, "node": "node-1", "address": "127.0.0.1",
                                  "expirySeconds": HOUR_S, "subscriptions": 12, "filters": filters[:10], "queued": 0})

    def test_a_backlog_counts_unsent_and_unacknowledged_messages(self) -> None:
        self.offline("backlog-offline", "backlog/#")
        slow = self.persistent("backlog-slow", receive_maximum=2)
        slow.subscribe("backlog/#")
        self.client("backlog-idle")
        self.publish_all("backlog/a", numbers(5))
        eventually("all are counted", lambda: self.backlogs(prefix="backlog-") == {"backlog-idle": 0, "backlog-offline": 5, "backlog-slow": 5})
        self.assertEqual(self.ids(prefix="backlog-", queued="true"), ["backlog-offline", "backlog-slow"])
        self.assertEqual(self.ids(prefix="backlog-", connected="true"), ["backlog-idle", "backlog-slow"])
        self.assertEqual([row["clientId"] for row in self.bv_rows("clients", "--prefix", "backlog-", "--queued", "--connected")], ["backlog-slow"])
        self.assertEqual(receive_texts(slow, 5), numbers(5))
        eventually("the acknowledgements count", lambda: self.ids(prefix="backlog-", queued="true") == ["backlog-offline"])

    def test_the_list_is_filtered_by_principals(self) -> None:
        for user in ("cy", "di", "ed"):
            self.client(f"of-{user}", user=user)
        self.assertEqual(self.ids(principal=["ed", "nobody", "cy"]), ["of-cy", "of-ed"])
        self.assertEqual([row["clientId"] for row in self.bv_rows("clients", "--principal", "di")], ["of-di"])

    def test_a_shared_subscription_has_its_own_backlog(self) -> None:
        members = [f"member-{number}" for number in range(4)]
        for member in members:
            self.offline(member, "$share/workers/jobs")
        self.publish_all("jobs", numbers(3))
        expected = [{"filter": "$share/workers/jobs", "members": 4, "connectedMembers": 0, "queued": 3}]
        eventually("the group has the messages", lambda: self.page()["groups"] == expected)
        self.assertEqual(self.bv_rows("groups"), expected)
        self.assertEqual([row["filters"] for row in self.listed(prefix="member-")], [["$share/workers/jobs"]] * 4)
        for member in members:
            self.bv("remove", member)
        eventually("the group has ended with its members", lambda: self.page()["groups"] == [])

    def test_removing_a_connected_client_disconnects_it_and_ends_its_session(self) -> None:
        client, neighbour = self.persistent("removed"), self.persistent("removed-not")
        client.subscribe("removed/#")
        self.assertEqual(self.bv("remove", "removed").stdout, "removed the session of removed with a backlog of 0\n")
        packet = client.wait_closed()
        self.assertEqual((packet.type, packet.code), (Type.DISCONNECT, ADMINISTRATIVE_ACTION))
        self.assertEqual(self.ids(prefix="removed"), ["removed-not"])
        self.assertIn("no session has the client ID 'removed'", self.bv("remove", "removed", code=1).stderr)
        neighbour.ping()
        self.assertFalse(self.persistent("removed").connack.session_present)

    def test_a_partition_rejects_an_unknown_client_id(self) -> None:
        answer = self.node.request("POST", "/api/actors/bv_broker/main/removeSession", {"clientId": "never"}, user="dev")
        self.assertEqual((answer.status, code_of(answer)), (404, "session_unknown"))

    def test_no_control_character_of_a_client_id_reaches_the_terminal(self) -> None:
        client_id = "odd\x1b[2J\n\x9b\u202e"
        self.client(client_id)
        table, line = self.bv("clients", "--prefix", "odd").stdout, self.bv("clients", "--prefix", "odd", "--json").stdout
        self.assertRegex(table, r"^client +principal +status +since +backlog .*\nodd\S+ .* connected .*\n$")
        self.assertEqual(json.loads(line)["clientId"], client_id)
        removal = self.bv("remove", client_id).stdout
        self.assertRegex(table + line + removal, r"\A[^\x1b\x9b\u202e]*\Z")


class own_node_test(OperatorCase):
    def test_parked_sessions_are_listed_with_their_stored_backlogs_and_removed(self) -> None:
        self.start_own_node(BV_MQTT_PARTITIONS=4)
        everyone = [f"c{number:02}" for number in range(30)]
        connected, parked = everyone[::3], [one for one in everyone if one not in everyone[::3]]
        for client_id in parked:
            self.offline(client_id, f"to/{client_id}", user=f"user-{client_id}")
        self.publish_all("to/c01", numbers(3))
        self.publish_all("kept", ["on"], retain=True)
        eventually("no session is in memory", lambda: metric(self.node, "stored_queue_bytes") > 0 and metric(self.node, "state_bytes") == 0, 60)
        self.publish_all("to/c01", numbers(2))
        self.publish_all("to/c29", numbers(4))
        for client_id in connected:
            self.client(client_id)

        eventually("the stored backlogs are counted", lambda: self.backlogs(queued="true", limit=1) == {"c01": 5, "c29": 4})
        for limit in (1, 2, 7, 30, 1000):
            self.assertEqual(self.ids(limit=limit), everyone, limit)
        self.assertEqual(self.ids(prefix="c1", limit=3), everyone[10:20])
        self.assertEqual(self.ids(connected="true", limit=4), connected)
        self.assertEqual(self.ids(principal="user-c28", limit=1), ["c28"])
        self.assertEqual({client["partition"] for client in self.listed()}, {"main", "1", "2", "3"})
        self.assertEqual(self.bv_rows("partitions"), [{"partitions": 4, "sessions": 30, "connectedClients": 10, "retained": 1}])
        self.assertIn("2 of 30 sessions listed; 10 connected", self.bv("clients", "--count", "2").stderr)

        self.assertEqual([(row["clientId"], row["queued"]) for row in self.bv_rows("remove", "c01")], [("c01", 5)])
        self.assertEqual(self.backlogs(queued="true"), {"c29": 4})
        self.assertEqual(self.page()["sessions"], 29)
        self.assertFalse(self.persistent("c01", user="user-c01").connack.session_present)
        self.assertEqual(receive_texts(self.persistent("c29", user="user-c29"), 4), numbers(4))

    def test_the_command_line_lists_all_pages(self) -> None:
        self.start_own_node(BV_MQTT_PARTITIONS=2)
        everyone = [f"c{number:04}" for number in range(1010)]
        for first in range(0, len(everyone), 101):
            clients = [self.open() for _ in range(101)]
            for client, client_id in zip(clients, everyone[first:]):
                client.send(connect_packet(V5, client_id, clean=False, session_expiry=HOUR_S))
            for client in clients:
                self.assertEqual(client.expect(Type.CONNACK).code, 0)
                client.close()
        self.assertEqual([row["clientId"] for row in self.bv_rows("clients")], everyone)
        self.assertEqual([line.split()[0] for line in self.bv("clients", "--count", "1005").stdout.splitlines()[1:]], everyone[:1005])

    def test_raising_the_partitions_keeps_the_sessions(self) -> None:
        self.start_own_node()
        self.offline("early", "news")
        self.assertRegex(self.bv("partitions").stdout, r"(?m)^partitions +1$")
        self.assertIn("no common order", self.bv("partitions", "8").stderr)
        eventually("the node knows the number", lambda: self.page()["partitions"] == 8)
        for number in range(8):
            self.client(f"late-{number}")
        self.assertGreater(len({client["partition"] for client in self.listed(prefix="late-")}), 1)
        self.assertEqual([client["partition"] for client in self.listed(prefix="early")], ["main"])
        self.assertIn("partitions_lowered", self.bv("partitions", "4", code=1).stderr)
        for count in ("0", "65", "many"):
            self.bv("partitions", count, code=2)
        self.bv("remove", "early")

    def test_the_command_line_waits_at_the_rate_limit(self) -> None:
        self.node = node = Checked.at(self.folder(), MQTT | {"BV_RATES_READS_PER_PRINCIPAL": 20, "BV_ACCESS_ROLES": "viewer mqtt:inspect"})
        self.addCleanup(node.close)
        node.start()
        key = node.key("ann", "--role", "viewer")
        eventually("the limit is reached", lambda: code_of(node.request("GET", CLIENTS, headers=bearer(key))) == "rate_limited", interval_s=0)
        self.assertIn("0 of 0 sessions", self.bv("clients", "--token", key).stderr)

    def test_a_node_without_mqtt_says_so(self) -> None:
        self.node = Node(self.folder(), FIXTURE)
        self.addCleanup(self.node.close)
        self.assertEqual(code_of(self.node.start().request("GET", CLIENTS, user="dev")), "mqtt_not_served")
        self.assertIn("[mqtt] enabled", self.bv("clients", code=1).stderr)

    def test_any_node_lists_and_removes_the_clients_of_another(self) -> None:
        nodes = start_cluster(self).nodes
        self.node = nodes["a"]
        self.bv("partitions", "4")
        client = self.persistent("far", node=nodes["b"])
        eventually("it is listed", lambda: [(row["clientId"], row.get("node")) for row in self.listed()] == [("far", "b")])
        eventually("the third node lists it", lambda: self.ids(node=nodes["c"]) == ["far"])
        self.bv("remove", "far", node=nodes["c"])
        self.assertEqual(client.wait_closed().code, ADMINISTRATIVE_ACTION)


class permissions_test(OperatorCase):
    node: Checked

    @classmethod
    def setUpClass(cls) -> None:
        settings = {"BV_ACCESS_TENANTS": "acme", "BV_ACCESS_ROLES": "viewer mqtt:inspect,member mqtt:connect mqtt:publish mqtt:subscribe"}
        cls.node = Checked.at(Path(cls.enterClassContext(temporary_folder())), MQTT | settings | ({} if IS_BARE else hosting("devices")))
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def codes_of(self, role: str) -> list[str]:
        """Of listing, of removing an unknown session, and of setting the number of partitions that the tenant has."""
        headers = bearer(self.node.key(role, "--role", role))
        commands = (("removeSession", {"clientId": "never"}), ("setPartitions", {"count": 1}))
        return [code_of(self.node.request("GET", CLIENTS, headers=headers)),
                *(code_of(self.node.request("POST", f"/api/actors/bv_broker/main/{name}", body, headers=headers)) for name, body in commands)]

    def test_listing_and_managing_have_their_own_scopes(self) -> None:
        self.assertEqual(self.node.request("GET", CLIENTS).status, 401)
        self.assertEqual(self.codes_of("member"), ["scope_missing"] * 3)
        self.assertEqual(self.codes_of("viewer"), ["", "scope_missing", "scope_missing"])
        self.assertEqual(self.codes_of("admin"), ["", "session_unknown", ""])

    @needs_apps
    def test_staff_may_list_and_devices_may_not(self) -> None:
        self.assertEqual(self.codes_of("staff"), ["", "scope_missing", "scope_missing"])
        for role in ("device", "device_gateway", "customer"):
            self.assertEqual(self.codes_of(role), ["scope_missing"] * 3, role)

    def test_an_admin_sees_and_removes_only_the_sessions_of_their_tenant(self) -> None:
        home, acme = self.node.key("root", "--role", "admin"), self.node.key("root", "--role", "admin", "--tenant", "acme")
        at_home, at_acme = self.client("twin", password=home), self.client("twin", password=acme)
        self.client("only-at-home", password=home)
        as_acme = ("--token", acme, "--tenant", "acme")
        self.assertEqual([row["clientId"] for row in self.bv_rows("clients", *as_acme)], ["twin"])
        self.assertIn("session_unknown", self.bv("remove", "only-at-home", *as_acme, code=1).stderr)
        self.bv("clients", "--token", acme, "--tenant", "default", code=1)
        self.bv("remove", "twin", "--token", acme)
        self.assertEqual(at_acme.wait_closed().code, ADMINISTRATIVE_ACTION)
        at_home.ping()


if __name__ == "__main__":
    unittest.main(verbosity=2)
