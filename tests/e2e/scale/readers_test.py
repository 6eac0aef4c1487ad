"""Five nodes that hold only their own shards: each of them serves every reader of the log."""
# covers: runtime/inspection/stored_reads.cpp, runtime/stored_data/replica_reports.cpp
# covers: runtime/node/expiry/retention_runner_remote.cpp
import re
import shutil
import subprocess
import unittest
from base64 import urlsafe_b64decode
from contextlib import ExitStack, closing, suppress
from hashlib import sha256

import membership_streams as streams
from bv_node import Node, binary, eventually, hosting, long_only
from caf_clients import gateway_settings
from checked import Checked, bearer, code_of
from cluster import admin, at_rest
from diary_cluster import NAMES, SHARDS, PartialCluster
from event_stream import Stream
from mock_service import MockService

TRACE_ID = "4bf92f3577b34da6a3ce929d0e0e4736"


def read_until(stream, markers):
    text = ""
    while not all(marker in text for marker in markers):
        piece = next(stream, None)
        assert piece is not None, f"the stream ended before {markers}: {text}"
        text += piece
    return text


def epoch_of(cursor):
    """The varint after the count and the offsets, as a list that is empty if the log was never restored."""
    return re.findall(rb"[\x80-\xff]*[\x00-\x7f]", urlsafe_b64decode(cursor + "=="))[1 + SHARDS:]


class WithKeys(PartialCluster):
    settings = {"BV_ACCESS_URL": "http://localhost", "BV_MQTT_ENABLED": "true", "BV_OUTBOUND_ALLOWED_NETWORKS": "127.0.0.1/32"}

    @classmethod
    def prepare(cls):
        subprocess.run([binary(), "access", "init", cls.folder / "access.keys"], check=True, capture_output=True)
        for name, member in cls.cluster.nodes.items():
            cls.cluster.nodes[name] = Checked.at(member.folder, member.settings | gateway_settings())
            shutil.copy(cls.folder / "access.keys", member.folder)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for node in cls.nodes.values():
            eventually("the node accepts keys", lambda: node.bv("access", "key", "probe", "--role", "admin").returncode == 0)
        cls.token = cls.nodes["a"].key("ada", "--role", "admin")
        cls.headers = bearer(cls.token)


class protocols_test(WithKeys, unittest.TestCase):
    def cursor(self):
        page = {"atEnd": False, "cursor": ""}
        self.get("a", "/api/diaries")  # a consistent query makes the node catch up
        while not page["atEnd"]:
            page = self.get("a", f"/api/events?limit=1000&after={page['cursor']}").json
        return page["cursor"]

    def same_on_all_nodes(self, ask):
        """Returns the response, which may differ only in the node's name and the correlation ID."""
        responses = {name: ask(name) for name in NAMES}
        texts = {name: (response.status, re.sub(r'"(producer|correlationId)":"[^"]*"', "", response.body.decode()))
                 for name, response in responses.items()}
        self.assertEqual(texts, dict.fromkeys(NAMES, texts["a"]))
        return responses["a"]

    def test_every_route_gives_the_response_of_a_holder(self):
        after = self.cursor()
        diaries, written = self.diary_per_shard("route")
        for diary in diaries.values():
            self.write(diary, "second", headers={"traceparent": f"00-{TRACE_ID}-00f067aa0ba902b7-01"})

        def get(path):
            return self.same_on_all_nodes(lambda name: self.get(name, path))

        for diary in diaries.values():
            path = f"/api/actors/diary/{diary}"
            self.assertEqual(get(path).json["text"], "second")
            for history in ("/events", "/events?consistency=stale", "/events/newest"):
                self.assertEqual(len(get(path + history).json["items"]), 2)
            self.assertIn(b"first", get(path + "/versions/1").body)
            self.assertEqual(code_of(get(path + "/versions/3")), "version_unknown")
            trial = self.same_on_all_nodes(lambda name: self.post(name, path + "/write/try", {"text": "third"}))
            self.assertIn(b"third", trial.body)
            for name in NAMES:
                self.assertEqual(len(self.get(name, f"/api/events?entity=diary/{diary}&after={after}").json["items"]), 2)
        self.assertEqual(get("/api/actors/diary/never/events").status, 404)
        listed = get("/api/actors/diary?prefix=route-&with=state&limit=100").json["items"]
        self.assertEqual([row["id"] for row in listed], sorted(written))
        self.assertEqual(get("/api/actors/diary?prefix=route-&limit=2").json["items"][1]["id"], sorted(written)[1])
        for name in NAMES:
            self.assertEqual(len(self.get(name, f"/api/traces/{TRACE_ID}").json["items"]), SHARDS)
            self.assertEqual(len(self.get(name, f"/api/events?type=diary&limit=1000&after={after}").json["items"]), len(written) + SHARDS)

    def test_a_trial_knows_the_command_ids_of_an_entity_on_every_node(self):
        def ask(node, text, *options):
            return node.bv("ask", "diary/tried", "write", f'{{"text": "{text}"}}', "--id", "once", *options)

        self.assertEqual(ask(self.nodes["a"], "first").returncode, 0)
        for node in self.nodes.values():
            self.assertIn("command_id_reused", ask(node, "other", "--try").stderr)

    def test_a_run_has_the_same_timeline_and_scenario_on_every_node(self):
        self.start_run("job", "t")
        self.nodes["a"].wait_for_field("/api/sagas/job-t", "status", "completed", headers=self.headers)
        for part in ("timeline", "scenario"):
            response = self.same_on_all_nodes(lambda name: self.get(name, f"/api/bv/sagas/job-t/{part}"))
            self.assertIn(b"part", response.body)
            self.assertTrue(response.ok, response.body)

    def test_every_protocol_streams_old_and_new_events_of_all_shards(self):
        after = self.cursor()
        diaries, _ = self.diary_per_shard("stream")
        for shard, diary in diaries.items():
            self.write(diary, f"<<old{shard}>>")
        with ExitStack() as stack:
            subscriptions = []
            for name, node in self.nodes.items():
                remote = next(shard for shard in diaries if name not in self.holders[shard])
                subscriptions += [(name, way, list(diaries), way(stack, node, self.token, "", after, "diary")) for way in streams.BY_TYPE]
                subscriptions += [(name, way, [remote], way(stack, node, self.token, diaries[remote], after, "diary")) for way in streams.BY_ENTITY]
            for shard, diary in diaries.items():
                self.write(diary, f"<<new{shard}>>")
            for name, way, shards, stream in subscriptions:
                with self.subTest(node=name, protocol=way.__name__, shards=shards):
                    text = read_until(stream, [f"<<new{shard}>>" for shard in shards])
                    for shard in shards:
                        self.assertEqual(re.findall(rf"<<(\w+){shard}>>", text), ["old", "new"])

    def test_a_webhook_gets_the_later_events_of_all_shards(self):
        receiver = self.enterContext(closing(MockService()))
        for number in range(4 * SHARDS):
            self.write(f"hook-{1000 + number}", "before the registration")
        created = self.post("a", "/api/webhooks", {"url": receiver.url, "events": ["diary"], "secret": "whsec_" + "A" * 43 + "="})
        self.assertTrue(created.ok, created.body)
        _, written = self.diary_per_shard("hook")

        def delivered():
            return {match for request in receiver.requests for match in re.findall(r"diary/(hook-\d+)", request.body.decode())}

        eventually("all events are delivered", lambda: delivered() == set(written))
        for name in NAMES:
            eventually("no lag remains", lambda: self.get(name, "/api/webhooks").json["items"][0]["lagEvents"] == 0)
        self.assertTrue(self.nodes["a"].request("DELETE", f"/api/webhooks/{created.json['id']}", headers=self.headers).ok)

    def test_a_revoked_key_fails_on_every_node(self):
        issued = self.nodes["a"].told("access", "key", "bob", "--role", "admin")

        def status_at(node):
            return node.request("GET", "/api/diaries", headers=bearer(issued["key"])).status

        self.assertEqual([status_at(node) for node in self.nodes.values()], [200] * len(NAMES))
        self.assertTrue(self.nodes["a"].request("DELETE", f"/api/keys/{issued['id']}", headers=bearer(issued["key"])).ok)
        for node in self.nodes.values():
            eventually("the key is rejected", lambda: status_at(node) == 401, 10)

    def test_a_cached_key_is_not_trusted_while_its_shard_is_down(self):
        issued = self.nodes["a"].told("access", "key", "eve", "--role", "admin")

        def status_at(name):
            return self.nodes[name].request("GET", "/api/diaries?consistency=stale", headers=bearer(issued["key"])).status

        self.assertEqual([status_at(name) for name in NAMES], [200] * len(NAMES))
        for name in self.kill_holders(self.shard_of(f"bv_apikey/{issued['id']}")):
            eventually("the key is looked up again", lambda: status_at(name) == 503, 20)

    def test_a_check_names_the_shards_that_it_has_skipped(self):
        for name, node in self.nodes.items():
            report = node.told("admin", "check")
            skipped = {shard: holders for shard, holders in enumerate(self.holders) if name not in holders}
            self.assertEqual((report["findings"], report["shards"]), ([], SHARDS - len(skipped)))
            self.assertEqual({entry["shard"]: set(entry["holders"]) for entry in report["skipped"]}, skipped)
        self.assertEqual(node.bv("admin", "check").stdout.count("not checked"), len(skipped))
        refused = node.bv("admin", "check", "--shard", min(skipped))
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("does not hold shard", refused.stderr)


class WithRetention(PartialCluster):
    settings = {"BV_RETENTION_KEEP": "saga 1s", "BV_RETENTION_WAY_BACK": "1s", "BV_RUNTIME_REMEMBER_FOR_S": "1"}

    def nodes_with(self, text):
        found = set()
        for name, node in self.nodes.items():
            for file in (node.folder / "data").rglob("*"):
                with suppress(FileNotFoundError):  # the node has just removed it
                    if file.is_file() and text.encode() in file.read_bytes():
                        found.add(name)
        return found

    def runs_on(self, name):
        return {row["id"]: row["status"] for row in self.get(name, "/api/sagas?limit=100").json.get("items", [{"id": "", "status": "failed"}])}


class retention_test(WithRetention, unittest.TestCase):
    def test_a_deleted_entity_leaves_the_files_and_feeds_of_every_node(self):
        secret = sha256(b"secret").hexdigest()  # compression cannot hide it
        self.write("gone", secret)
        for name in sorted(set(NAMES) - self.holders[self.shard_of("diary/gone")]):
            self.assertIn(secret.encode(), self.get(name, "/api/diaries").body)
            self.assertEqual(self.nodes[name].stop(), 0)  # writes the rows to its files
            self.cluster.revive(name)
        self.assertEqual(self.nodes_with(secret), set(NAMES))
        closed = self.post("a", "/api/actors/diary/gone/close", {})
        self.assertTrue(closed.ok, closed.body)
        eventually("no file has the text", lambda: not self.nodes_with(secret), 90, 0.5)
        for name in NAMES:
            self.assertNotIn(secret.encode(), self.get(name, "/api/events?type=diary&limit=1000").body)
            for path in ("", "/events", "/events/newest", "/versions/1"):
                self.assertEqual(self.get(name, "/api/actors/diary/gone" + path).status, 404, path)

    def test_finished_runs_expire_everywhere_unless_a_run_in_another_shard_needs_them(self):
        count = 8
        for number in range(count):
            self.start_run("waiter", number)
            self.start_run("job", number)
        expected = {f"waiter-{number}": "running" for number in range(count)} | {f"part-waiter-{number}": "completed" for number in range(count)}
        for name in NAMES:
            eventually("only the runs that are needed are listed", lambda: self.runs_on(name) == expected, 60, 0.2)
        leaders = self.cluster.leaders("a")

        def parent_is_remote(number):
            return leaders[self.shard_of(f"saga/part-waiter-{number}")] not in self.holders[self.shard_of(f"saga/waiter-{number}")]

        self.assertTrue(any(map(parent_is_remote, range(count))))
        for number in range(count):
            self.assertTrue(self.post("a", f"/api/sagas/waiter-{number}/signals/go", {}).ok)
        for name in NAMES:
            eventually("all runs expire", lambda: self.runs_on(name) == {}, 60, 0.2)

    def test_a_shard_without_replicas_gives_503_and_stalls_no_other_stream(self):
        diaries, _ = self.diary_per_shard("outage")
        at_rest(self.cluster)
        name = self.kill_holders(0)[0]
        for rest in ("", "?consistency=stale", "/events", "/events?consistency=stale", "/versions/1"):
            self.assertEqual(self.get(name, f"/api/actors/diary/{diaries[0]}{rest}").status, 503, rest)
        for path in ("/api/actors/diary", "/api/events?limit=1000"):
            self.assertEqual(self.get(name, path).status, 503, path)
        url = f"http://127.0.0.1:{self.nodes[name].port}/api/events/stream?after="
        waiting = self.enterContext(closing(Stream(url, "-H", "X-User-Id: boss")))
        for shard, diary in diaries.items():
            if self.holders[shard] - self.holders[0]:
                with closing(Stream(f"{url}&entity=diary/{diary}", "-H", "X-User-Id: boss")) as stream:
                    self.assertEqual(stream.next_event_of(f"diary/{diary}")["data"]["payload"], {"text": "first"})
        self.assertIsNone(waiting.process.poll())


@long_only
class changes_test(WithRetention, unittest.TestCase):
    def test_a_node_that_was_down_does_not_list_the_runs_that_were_dropped_meanwhile(self):
        runs = [f"waiter-{number}" for number in range(10)]
        for number in range(len(runs)):
            self.start_run("waiter", number)
        eventually("the node lists the runs", lambda: len(self.runs_on("e")) == 2 * len(runs))
        self.assertEqual(self.nodes["e"].stop(), 0)
        for run in runs:
            eventually("the signal is accepted", lambda: self.post("a", f"/api/sagas/{run}/signals/go", {}).ok)
        eventually("all runs expire", lambda: self.runs_on("a") == {}, 60, 0.2)
        eventually("records are dropped", lambda: code_of(self.get("a", "/api/events?type=saga")) == "offset_dropped", 60, 0.2)
        self.cluster.revive("e")
        eventually("the node lists no run", lambda: self.runs_on("e") == {}, 60, 0.2)

    def test_streams_and_erasure_continue_while_shards_move(self):
        secret = sha256(b"moving").hexdigest()
        _, written = self.diary_per_shard("moving", secret)
        with ExitStack() as stack:
            after = self.get("a", "/api/events?type=diary&limit=1000").json["cursor"]
            urls = [f"http://127.0.0.1:{node.port}/api/events/stream?type=diary&after={after}" for node in self.nodes.values()]
            subscriptions = [stack.enter_context(closing(Stream(url, "-H", "X-User-Id: boss", "--max-time", "300"))) for url in urls]
            command = [binary(), "admin", "--data-dir", self.nodes["a"].folder / "data", "drain", "e"]
            drain = stack.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
            for diary in written:
                eventually("it is deleted", lambda: self.post("a", f"/api/actors/diary/{diary}/close", {}).status in (200, 404))
            self.assertEqual(drain.wait(120), 0)
            self.write("after-the-move", "last")
            for stream in subscriptions:
                seen = []
                while "diary/after-the-move" not in seen:
                    seen += [message["data"]["partitionKey"] for message in [stream.next_message()] if "data" in message]
                self.assertEqual(sorted(seen[:-1]), sorted(f"diary/{diary}" for diary in written))
        self.assertFalse(any("e" in shard["holders"] for shard in self.cluster.wait_until_placed()["shards"]))
        eventually("no file has the text", lambda: not self.nodes_with(secret), 90, 0.5)


@long_only
class restored_test(PartialCluster, unittest.TestCase):
    @classmethod
    def prepare(cls):
        source = Node(cls.folder / "source", {**hosting(), "BV_LUA_FILES": cls.folder / "domain.lua", "BV_CLUSTER_SHARDS": SHARDS})
        with closing(source):
            def write(text):
                return [source.request("POST", f"/api/actors/diary/d{number}/write", {"text": text}, "boss") for number in range(20)]

            source.start()
            write("kept")
            admin("--data-dir", source.folder / "data", "backup", "--to", cls.folder / "backup")
            write("undone")
            cls.old_cursor = source.request("GET", "/api/events?limit=1000", user="boss").json["cursor"]
        admin("restore", "--from", cls.folder / "backup", "--data-dir", cls.cluster.nodes["a"].folder / "data")

    def test_a_cursor_from_before_the_restore_continues_at_the_restore_point(self):
        for number in range(20):
            self.write(f"d{number}", "new")
        at_rest(self.cluster)
        for name, node in self.nodes.items():
            url = f"http://127.0.0.1:{node.port}/api/events/stream?type=diary&after={self.old_cursor}"
            with closing(Stream(url, "-H", "X-User-Id: boss")) as stream:
                texts = []
                while len(texts) < 20:
                    texts += [message["data"]["payload"]["text"] for message in [stream.next_message()] if "data" in message]
            page = self.get(name, f"/api/events?type=diary&limit=1000&after={self.old_cursor}").json
            self.assertEqual((texts, [event["payload"]["text"] for event in page["items"]]), (["new"] * 20, ["new"] * 20))

    def test_a_node_remembers_the_restore_while_shard_0_is_down(self):
        name = min(set(NAMES) - self.holders[0] - {"a"})
        diary = next(f"diary/d{number}" for number in range(20) if name in self.holders[self.shard_of(f"diary/d{number}")])

        def cursor():
            return self.get(name, f"/api/events?entity={diary}").json.get("cursor")

        at_rest(self.cluster)
        before = cursor()
        for node in self.nodes.values():
            self.assertEqual(node.stop(), 0)
        self.addCleanup(self.cluster.start)
        self.nodes[name].spawn()
        self.addCleanup(self.nodes[name].stop)
        self.nodes[name].port = eventually("the node listens", self.nodes[name].find_port)
        self.assertEqual(epoch_of(eventually("the node responds", cursor)), epoch_of(before))


@long_only
class switched_off_test(WithKeys, unittest.TestCase):
    settings = {**WithKeys.settings, **hosting("chat")}

    def test_every_node_exports_the_data_of_an_application_that_is_off(self):
        self.assertTrue(self.nodes["a"].request("PUT", "/api/bv/chat/me/name", {"name": "Countess"}, headers=self.headers).ok)
        for node in self.nodes.values():
            self.assertEqual(node.stop(), 0)
            node.settings |= hosting()
        for node in self.cluster.start().nodes.values():
            exported = node.bv("privacy", "export", "ada")
            self.assertIn("Countess", exported.stdout, exported.stderr)


if __name__ == "__main__":
    unittest.main()
