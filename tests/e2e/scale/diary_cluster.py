"""The cluster of readers_test.py: five nodes that hold only their own shards of diaries.py."""
from contextlib import closing
from pathlib import Path

from bv_node import hosting, temporary_folder
from cluster import Cluster
from diaries import DOMAIN

NAMES, SHARDS = tuple("abcde"), 5


class PartialCluster:
    settings: dict = {}
    headers: dict = {}

    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(temporary_folder()))
        (cls.folder / "domain.lua").write_text(DOMAIN)
        settings = {**hosting(), "BV_LUA_FILES": cls.folder / "domain.lua", **cls.settings}
        cls.cluster = cls.enterClassContext(closing(Cluster(cls.folder, SHARDS, NAMES, settings=settings, copies="replicas")))
        cls.prepare()
        cls.nodes = cls.cluster.start().nodes
        cls.holders = [set(shard["holders"]) for shard in cls.cluster.report()["shards"]]

    @classmethod
    def prepare(cls):
        pass

    def get(self, name, path):
        return self.nodes[name].request("GET", path, user=None if self.headers else "boss", headers=self.headers)

    def post(self, name, path, body, headers=None):
        return self.nodes[name].request("POST", path, body, None if self.headers else "boss", headers=self.headers | (headers or {}))

    def write(self, diary, text, **options):
        response = self.post("a", f"/api/actors/diary/{diary}/write", {"text": text}, **options)
        self.assertTrue(response.ok, response.body)

    def start_run(self, saga, business_id):
        response = self.post("a", f"/api/bv/sagas/{saga}-{business_id}/start", {"definition": saga})
        self.assertTrue(response.ok, response.body)

    def shard_of(self, entity):
        history = self.get("a", f"/api/actors/{entity}/events")
        self.assertTrue(history.ok, history.body)
        return int(history.json["items"][0]["eventId"].split("-")[0])

    def diary_per_shard(self, prefix, text="first"):
        """Writes to new diaries until each shard has one. Returns the first of each shard, and all of them."""
        by_shard, written = {}, []
        while len(by_shard) < SHARDS:
            written.append(f"{prefix}-{len(written)}")
            self.write(written[-1], text)
            by_shard.setdefault(self.shard_of(f"diary/{written[-1]}"), written[-1])
        return by_shard, written

    def kill_holders(self, shard):
        """Returns the names of the other nodes."""
        def revive():
            for name in self.holders[shard]:
                self.nodes[name].spawn()
            for node in self.nodes.values():
                node.wait_until_ready()

        self.addCleanup(revive)
        for name in self.holders[shard]:
            self.nodes[name].kill()
        return sorted(set(NAMES) - self.holders[shard])
