"""What a follower region must not do, what reaches it, and how it recovers from retention and restarts."""
import secrets
import select
import shutil
import signal
import socket
import time
import unittest

import mock_s3
import telemetry_client
from bv_node import eventually, long_only, suspend
from checked import Browser, Checked, bearer
from mock_service import MockService
from region_network import RegionNetwork
from region_test import RegionCase, add_mug, mugs_of
from regions import Regions, metrics_of, readiness_of, run_bv

SHORT_RETENTION = {"BV_RETENTION_KEEP": "cart 2s", **telemetry_client.SHORT_BATCHES}
CONNECTORS = """
amqp = {brokers = ["%(amqp)s"], username = "bv", password = "env:KEY", out.orders = {events = ["order"], exchange = "shop"}}
kafka = {brokers = ["%(kafka)s"], out.orders = {events = ["order"], topic = "shop"}}
"""
DIARY = """
aggregate("diary", {
  state = {text = "text"}, commands = {write = {text = "text"}, close = {}}, events = {wrote = {text = "text"}, closed = {deletes = true}},
  decide = function(state, command) return command[1] == "close" and {"closed"} or {"wrote", text = command.text} end,
  evolve = function(state, event) if event[1] == "wrote" then state.text = event.text end end,
})
view("diaries", {
  row = {id = "text"}, handles_deletion = true,
  on = {["diary.wrote"] = function(event, rows, meta) rows:put({meta.id}, {id = meta.id}) end,
        ["diary.closed"] = function(event, rows, meta) rows:remove({meta.id}) end},
  queries = {list_diaries = {route = "/api/diaries", ask = function(query, rows) return rows:page({}) end}},
})
saga("idle", {input = {}, run = function(run) run:call(to("diary", "ticks", {"write", text = "tick"})) end})
"""


def send_to_diary(node, path, **body):
    answer = node.request("POST", f"/api/actors/diary/{path}", body, "ann")
    assert answer.ok, answer.body


def ticks_of(node):
    return node.request("GET", "/api/bv/schedules/tick").json["counts"]["started"]


def keys_of(node):
    return (node.folder / "access.keys").read_bytes()


def status_of(node):
    return node.request("GET", "/api/bv/region").json


class Outside:
    """A node's own bucket, and listeners in place of its mail server and its brokers."""

    def __init__(self, test, node):
        self.bucket, self.uploads = mock_s3.MockS3(), []
        test.addCleanup(self.bucket.close)
        self.bucket.intercept = lambda method, key: self.uploads.append(key) if method == "PUT" else None
        self.listeners = {name: test.enterContext(socket.create_server(("127.0.0.1", 0))) for name in ("mail", "amqp", "kafka")}
        at = {name: f"127.0.0.1:{listener.getsockname()[1]}" for name, listener in self.listeners.items()}
        node.config = node.folder / "connectors.toml"
        node.config.write_text(CONNECTORS % at)
        node.settings |= {"BV_MAIL_SMTP": f"smtp://{at['mail']}", "BV_MAIL_FROM": "shop@example.com", "BV_BACKUP_SCHEDULE": "every 2 seconds",
                          "BV_BACKUP_URL": f"s3://{mock_s3.BUCKET}/prod", "BV_BACKUP_ENDPOINT": self.bucket.endpoint,
                          "BV_BACKUP_ACCESS_KEY_ID": "env:KEY_ID", "BV_BACKUP_SECRET_ACCESS_KEY": "env:KEY",
                          "KEY_ID": mock_s3.ACCESS_KEY_ID, "KEY": mock_s3.SECRET_ACCESS_KEY}

    def take_effects(self):
        """What the node has contacted since the last call."""
        effects = {"backup"} if self.uploads else set()
        self.uploads.clear()
        for name, listener in self.listeners.items():
            while select.select([listener], [], [], 0)[0]:
                listener.accept()[0].close()
                effects.add(name)
        return effects


class region_follower_test(RegionCase):
    def diary_file(self, extra=""):
        (self.folder / "diary.lua").write_text(DIARY + extra)
        return self.folder / "diary.lua"

    @long_only
    def test_a_follower_and_a_fenced_node_have_no_effects_outside(self):
        regions = self.regions(BV_OUTBOUND_ALLOWED_NETWORKS="127.0.0.1/32",
                               BV_LUA_FILES=self.diary_file('schedule("tick", {rule = "every second", saga = "idle", input = {}})'))
        east, west = regions.east.first, regions.west.first
        receiver = MockService()
        self.addCleanup(receiver.close)
        outside = {node.folder: Outside(self, node) for node in (east, west)}
        regions.start()
        hook = {"url": f"http://127.0.0.1:{receiver.server_port}/hook", "events": ["order.paid"], "secret": "whsec_" + "A" * 43 + "="}
        self.assertEqual(east.request("POST", "/api/webhooks", hook).status, 201)

        def deliveries(user):
            return sum(f"order/{user}".encode() in request.body for request in receiver.requests)

        def check_only_primary_acts(primary, passive, user):
            outside[passive.folder].take_effects()
            self.must_add(primary, user)
            self.assertTrue(primary.request("POST", "/api/orders", {"orderId": user, "email": f"{user}@example.com"}, user).ok)
            seen, ticks = set(), ticks_of(primary)
            eventually("the primary acts", lambda: seen.update(outside[primary.folder].take_effects()) or len(seen) == 4, 60)
            eventually("the webhook is called", lambda: deliveries(user))
            eventually("the schedule fires", lambda: ticks_of(primary) >= ticks + 3)
            self.assertEqual((outside[passive.folder].take_effects(), deliveries(user)), (set(), 1))

        check_only_primary_acts(east, west, "ann")
        self.assertEqual(metrics_of(west)["bv_wake_ups_total"], 0)
        regions.west.operate("promote", "--force")
        regions.west.wait_for_role("primary")
        regions.east.wait_for_role("fenced")
        ticks = ticks_of(east)
        check_only_primary_acts(west, east, "bob")
        self.assertEqual((ticks_of(east), metrics_of(east)["bv_wake_ups_total"]), (ticks, 0))

    @long_only
    def test_revocations_and_erasures_follow(self):
        regions = self.regions(make_node=Checked.at)
        regions.start_east()
        east, west = regions.east.first, regions.west.first
        shutil.copy(east.folder / "access.keys", west.folder)
        west.spawn()
        west.wait_until_ready()
        key, ada = east.key("carol", "--role", "admin"), Browser(east).sign_up("ada@example.com")
        eventually("the follower accepts the key", lambda: west.request("GET", "/api/inventory", headers=bearer(key)).ok)
        self.assertTrue(east.request("DELETE", "/api/keys/" + key.split("_")[2], headers=bearer(key)).ok)
        eventually("the follower rejects the key", lambda: west.request("GET", "/api/inventory", headers=bearer(key)).status == 401)

        ada.node = west
        eventually("the follower knows the user", lambda: b"ada@example.com" in ada.me().body)
        before = keys_of(west)
        east.told("privacy", "erase", "ada@example.com", "--yes")
        eventually("the follower destroys the user's key", lambda: keys_of(west) != before)
        eventually("the follower ends the session", lambda: ada.me().status == 401)

    @long_only
    def test_a_follower_behind_retention_is_reseeded_and_can_be_promoted(self):
        regions = self.regions(BV_LUA_FILES=self.diary_file(), **SHORT_RETENTION).start()
        east, west = regions.east.first, regions.west.first
        now_ms, secret, points = int(time.time()) * 1000, secrets.token_hex(32), {}

        def write(number, diary):
            self.must_add(east, "ann", f"mug-{number}")
            points[now_ms - 1000 * number] = number
            self.assertTrue(telemetry_client.write(east, "d", {now_ms - 1000 * number: number}).ok)
            send_to_diary(east, f"{diary}/write", text=secret if diary == "gone" else "public")

        def check_data():
            self.assertEqual(mugs_of(west, "ann"), 3)
            self.assertEqual([row["id"] for row in west.request("GET", "/api/diaries").json["items"]], ["kept"])
            telemetry_client.check_series(west, "d", points)

        write(1, "gone")
        eventually("the follower has the diary", lambda: west.request("GET", "/api/actors/diary/gone").ok)
        west.close()
        write(2, "gone")
        send_to_diary(east, "gone/close")
        write(3, "kept")
        eventually("the primary drops the events", lambda: east.request("GET", "/api/actors/cart/ann/events?after=2").status == 404
                   and telemetry_client.batches_dropped(east) and "have been erased" in east.log, 90)
        west.spawn()
        west.wait_until_ready()
        eventually("the follower has caught up", lambda: status_of(west)["self"]["followState"] == "following")
        check_data()
        self.assertIn("behind the primary's retention", run_bv(west, "region", "status").stdout)
        west.expect_logged("retention dropped events before this follower had them")
        self.assertEqual(west.request("GET", "/api/events?type=cart").json["code"], "offset_dropped")
        eventually("the follower erases the diary", lambda: "have been erased" in west.log)
        self.assertNotIn(secret.encode(), west.request("GET", "/api/events?type=diary").body)

        east.close()
        regions.west.operate("promote")
        regions.west.wait_for_role("primary")
        self.assertEqual(self.must_add(west, "ann", "mug-2").headers.get("idempotent-replayed"), "true")
        check_data()

    @long_only
    def test_an_old_primary_that_dropped_events_before_the_cut_copies_the_log_again(self):
        regions = self.regions(BV_LUA_FILES=self.diary_file(), **SHORT_RETENTION)
        network = RegionNetwork(regions)
        self.addCleanup(network.close)
        east, west = regions.start().east, regions.west
        send_to_diary(west.first, "kept/write", text="before the cut")
        network.separate()
        west.operate("promote", "--force")
        send_to_diary(east.first, "kept/close")
        eventually("the old primary erases the diary", lambda: "have been erased" in east.first.log, 90)
        network.heal()
        east.wait_for_role("fenced")
        east.operate("rejoin")
        east.wait_for_role("follower")
        self.assertEqual(east.first.request("GET", "/api/actors/diary/kept").json.get("text"), "before the cut")
        east.first.expect_logged("the log is copied again")

    @long_only
    def test_a_follower_without_a_type_of_the_primary_is_reported_and_cannot_be_switched_to(self):
        regions = self.regions()
        east, west = regions.east.first, regions.west.first
        east.settings["BV_LUA_FILES"] = self.diary_file()
        regions.start_east()
        west.spawn()
        for node in (east, west):
            eventually("the type is named", lambda: "aggregate type 'diary'" in run_bv(node, "region", "status").stdout)
        self.assertIn("region_not_following", run_bv(east, "region", "switch").stderr)
        west.close()
        west.settings["BV_LUA_FILES"] = self.diary_file()
        west.spawn()
        regions.west.wait_for_role("follower")

    @long_only
    def test_readiness_warns_while_payments_are_held(self):
        regions = self.regions(BV_STRIPE_URL=f"http://{Regions.free_address()}", BV_STRIPE_KEY="env:KEY", KEY="sk_test_1",
                               BV_STRIPE_WEBHOOK_SECRET="env:KEY", BV_STRIPE_ENABLED="true").start()
        west = regions.west.first
        self.assertNotIn("payments_held", west.request("GET", "/readyz").json.get("warnings", []))
        regions.west.operate("promote", "--force")
        regions.west.wait_for_role("primary")
        self.assertIn("payments_held", west.request("GET", "/readyz").json["warnings"])

    @long_only
    def test_restarted_nodes_wait_for_their_links_and_a_silent_primary_is_not_ready(self):
        regions = self.regions().start()
        east, west = regions.east.first, regions.west.first
        west.close()
        west.spawn()
        west.wait_until_ready()
        self.assertTrue(add_mug(west, "ann").ok)

        suspend(east.process.pid)
        try:
            # It is silent for less than a second. Then its link ends, and the status omits it.
            def primaries():
                return [node for node in status_of(west)["nodes"] if node["role"] == "primary"]

            eventually("the primary is silent", lambda: all(node["silent"] for node in primaries()))
            self.assertFalse(any(node["ready"] for node in primaries()))
            self.assertEqual(add_mug(west, "ann").json["code"], "primary_unreachable")
        finally:
            east.process.send_signal(signal.SIGCONT)
        self.must_add(west, "ann")

        west.close()
        east.close()
        east.spawn()
        eventually("the primary waits", lambda: readiness_of(east) and b"other region" in east.request("GET", "/readyz").body)
        self.assertEqual(east.stop(), 0)
        self.assertEqual(mugs_of(east.start(), "ann"), 2)


if __name__ == "__main__":
    unittest.main()
