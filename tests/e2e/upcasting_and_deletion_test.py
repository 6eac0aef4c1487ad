"""Replaced events, deleted entities and unique values on a real node."""
import json
import re
import shutil
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from hashlib import sha256
from pathlib import Path
from typing import Any

from backup_test import said
from bv_node import ROOT, Answer, Node, eventually, hosting, temporary_folder

PAGE = (ROOT / "docs/develop/stored-data.md").read_text()
# Random-looking, so that compression cannot hide them.
SECRET, OTHER = (sha256(text).hexdigest() for text in (b"secret", b"other"))

DIARY = """
aggregate("diary", {
  state = {text = "text", cents = "integer"},
  commands = {write = {text = "text", times = "integer"}, close = {}},
  events = {wrote = {text = "text", euros = "integer"}, closed = {deletes = true}, %(events)s},
  %(upcast)s
  decide = function(state, command)
    if command[1] == "close" then return {"closed"} end
    local events = {}
    for i = 1, command.times do events[i] = {"%(event)s", text = command.text, %(amount)s} end
    return events
  end,
  evolve = function(state, event)
    if event[1] == "%(event)s" then state.text, state.cents = event.text, state.cents + %(cents)s end
  end,
})
view("diaries", {
  row = {id = "text", text = "text", cents = "integer"},
  handles_deletion = true,
  on = {
    ["diary.%(event)s"] = function(event, rows, meta)
      local before = rows:get({meta.id}) or {cents = 0}
      rows:put({meta.id}, {id = meta.id, text = event.text, cents = before.cents + %(cents)s})
    end,
    ["diary.closed"] = function(event, rows, meta) rows:remove({meta.id}) end,
  },
  queries = {list_diaries = {route = "/api/diaries", ask = function(query, rows) return rows:page({}) end}},
})
"""
OLD = {"events": "", "upcast": "", "event": "wrote", "amount": "euros = 1", "cents": "event.euros"}
NEW = {"events": 'noted = {text = "text", cents = "integer", since = 2}', "event": "noted", "amount": "cents = 5",
       "cents": "event.cents",
       "upcast": 'upcast = {wrote = {to = "noted", convert = function(old) return {text = old.text, cents = old.euros * 100} end}},'}


class upcasting_and_deletion_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.node = self.make_node("node")

    def make_node(self, name: str) -> Node:
        node = Node(self.folder / name, {"BV_LUA_FILES": self.folder / "domain.lua", **hosting(),
                                         "BV_RETENTION_WAY_BACK": "1s"})
        self.addCleanup(node.close)
        return node

    def start_with(self, source: str) -> None:
        (self.folder / "domain.lua").write_text(source)
        self.node.start()

    def send(self, path: str, body: Any = None, key: str | None = None) -> Answer:
        return self.node.request("POST", f"/api/actors/{path}", body or {}, "ada", key)

    def get(self, path: str) -> Answer:
        return self.node.request("GET", f"/api/{path}", user="ada")

    def rows(self) -> dict[str, int]:
        return {row["id"]: row["cents"] for row in self.get("diaries").json["items"]}

    def folders_with(self, text: str) -> set[str]:
        found = set()
        data = self.node.folder / "data"
        for file in data.rglob("*"):
            try:
                if file.is_file() and text.encode() in file.read_bytes():
                    found.add(file.relative_to(data).parts[0])
            except FileNotFoundError:  # the node has just removed it
                pass
        return found

    def assert_deleted(self) -> None:
        for path in ("", "/events", "?consistency=stale"):
            self.assertEqual(self.get(f"actors/diary/gone{path}").status, 404, path)
        graphql = self.node.request("POST", "/api/graphql", {"query": '{diary(id: "gone") {text}}'}, "ada")
        self.assertEqual((graphql.json["data"], graphql.json.get("errors")), ({"diary": None}, None))
        rejected = self.send("diary/gone/write", {"text": "again", "times": 1})
        self.assertEqual((rejected.status, rejected.json["code"]), (404, "entity_deleted"))
        self.assertEqual(self.send("diary/gone/close", key="close").headers.get("idempotent-replayed"), "true")
        self.assertEqual(self.rows(), {"kept": 15005})
        self.assertEqual(self.get("actors/diary/kept").json["cents"], 15005)

    def test_old_events_are_converted_and_a_deleted_entity_leaves_the_disk(self) -> None:
        self.start_with(DIARY % OLD)
        for diary, text in (("gone", SECRET), ("kept", OTHER)):
            self.assertTrue(self.send(f"diary/{diary}/write", {"text": text, "times": 150}, "first").ok)
        self.assertEqual(self.rows(), {"gone": 150, "kept": 150})
        self.assertEqual(self.node.stop(), 0)
        self.assertEqual(self.folders_with(SECRET), {"log", "derived"})

        self.start_with(DIARY % NEW)
        self.assertTrue(self.send("diary/kept/write", {"text": OTHER, "times": 1}).ok)
        eventually("the read model is rebuilt", lambda: self.rows() == {"gone": 15000, "kept": 15005})
        types = re.findall(r"dev\.diary\.(\w+)\.v1", self.get("actors/diary/kept/events?after=149").body.decode())
        self.assertEqual(types, ["wrote", "noted"])

        self.assertTrue(self.send("diary/gone/write", {"text": SECRET, "times": 1}).ok)
        self.assertTrue(self.send("diary/gone/close", key="close").ok)
        self.assert_deleted()
        eventually("the entity is erased", lambda: "have been erased" in self.node.log)
        eventually("the old files are removed", lambda: not self.folders_with(SECRET))
        self.assertEqual(self.folders_with(OTHER), {"log", "derived"})
        self.assertNotIn(SECRET.encode(), (events := self.get("events?limit=1000")).body)
        self.assertIn(b"dev.diary.closed.v1", events.body)

        self.node.kill()
        shutil.rmtree(self.node.folder / "data/derived")
        self.node.start()
        self.assert_deleted()

        said("--data-dir", self.node.folder / "data", "backup", "--to", self.folder / "backup")
        self.node = self.make_node("restored")
        said("restore", "--from", self.folder / "backup", "--data-dir", self.node.folder / "data")
        self.node.start()
        self.assert_deleted()
        self.assertEqual(self.folders_with(SECRET), set())

    def choose(self, profile: str, name: str) -> str:
        """Returns the final status of the run that claims the name."""
        version = self.send(f"profile/{profile}/choose", {"name": name}).json["version"]
        return self.final_status(f"claim_name-{profile}.{version}")

    def final_status(self, run: str) -> str:
        def ended() -> str | None:
            status = self.get(f"sagas/{run}").json.get("status")
            return status if status in ("completed", "compensated", "parked") else None
        return str(eventually(f"{run} ends", ended))

    def test_one_of_twenty_concurrent_claims_wins_until_it_gives_the_name_up(self) -> None:
        self.start_with("".join(re.findall(r"^```lua file=profiles.lua\n(.*?)^```", PAGE, re.M | re.S)))
        spellings = ["Münster", "Mu\u0308nster", "MÜNSTER", "mün\u200bster"]
        with ThreadPoolExecutor(20) as pool:
            statuses = list(pool.map(lambda number: self.choose(f"a{number}", spellings[number % 4]), range(20)))
        self.assertEqual(sorted(statuses), ["compensated"] * 19 + ["completed"])
        winner = f"a{statuses.index('completed')}"
        self.assertEqual([number for number in range(20) if self.get(f"actors/profile/a{number}").json["name"]],
                         [statuses.index("completed")])

        self.assertEqual(self.choose(winner, "Munster"), "completed")
        self.assertEqual(self.final_status(f"release_name-{winner}.4"), "completed")
        self.assertEqual(self.choose("next", "münster"), "completed")
        self.assertTrue(self.send("profile/next/choose", {"name": "MÜNSTER"}).ok)
        self.assertEqual(self.get("actors/profile/next").json["name"], "MÜNSTER")
        self.assertEqual(self.choose("last", "münster"), "compensated")
        self.assertTrue(self.send("profile/next/close").ok)
        self.assertEqual(self.final_status("release_name-next.4"), "completed")
        self.assertEqual(self.choose("last", "münster"), "completed")

        script = 'const {createHash} = require("node:crypto");' + re.findall(r"^```js\n(.*?)^```", PAGE, re.M | re.S)[0]
        for number, name in enumerate(["ẞtraße", "ΟΔΟΣ ᾳ", "İıﬃ", "ａ東京\u00ad😀"]):
            self.assertEqual(self.choose(f"js{number}", name), "completed")
            in_node = subprocess.run(["node", "-p", f"{script} idOfText({json.dumps(name)})"], capture_output=True, text=True, check=True)
            self.assertEqual(self.get(f"actors/profile/js{number}").json["claim"]["id"], in_node.stdout.strip())


if __name__ == "__main__":
    unittest.main()
