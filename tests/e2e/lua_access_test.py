"""Routes, owners, roles and personal fields of Lua aggregates, with the repair service of docs/develop/lua-access.md."""
# covers: tools/server/lua/defined/core/access_notes.cpp
import re
import subprocess
import unittest
from pathlib import Path
from typing import Any

from bv_node import ROOT, Answer, Node, binary, eventually, hosting, temporary_folder
from checked import Browser, Checked, bearer, code_of
from cluster import Cluster

[REPAIRS] = re.findall(r"^```lua file=repairs.lua\n(.*?)^```$", (ROOT / "docs/develop/lua-access.md").read_text(), re.M | re.S)
# The options that the manual's example does not use.
GARAGES = """
aggregate("garage", {
  state = {name = "text"},
  commands = {rename = {name = {"text", pattern = "[A-Z][a-z]+"}}, inspect = {}, repossess = {}},
  events = {renamed = {name = "text"}},
  access = {
    state = {route = "GET /api/garage", entity = "principal", scope = "garage:view"},
    events = {scope = "garage:follow"},
    commands = {rename = {route = "PUT /api/garage/name/{name}", entity = "principal"},
                inspect = {sender = "operator"}, repossess = {sender = "saga"}},
    grants = {customer = {"garage:view", "garage:write", "bike:read", "bike:write"}},
  },
  decide = function(state, command) return {"renamed", name = command[1] == "rename" and command.name or "Inspected"} end,
  evolve = function(state, event) state.name = event.name end,
})
aggregate("bike", {
  state = {garage = {"text", owner_of = "garage"}, frame = "text", locked = "boolean"},
  commands = {park = {garage = {"text", refers = "garage"}, frame = {"text", generated = true}}, lock = {internal = true},
              chain = {garage = "text", tag = "text", other = "text"}, store = {garage = "text", tag = "text"}},
  events = {parked = {garage = "text", frame = "text"}, locked = {}},
  access = {commands = {park = {route = "PUT /api/bikes/{id}", success = 202, location = "/api/actors/bike/{id}", saga = "secure-{frame}"},
                        chain = {route = "POST /api/bikes/{id}/chain", success = 202,
                                 location = "/api/actors/bike/{other}", saga = "secure-{tag}"},
                        store = {route = "POST /api/bikes/{id}/store", success = 202,
                                 location = "/api/actors/garage/{garage}", saga = "secure-{tag}"}}},
  decide = function(state, command)
    if command[1] == "lock" then return {"locked"} end
    return {"parked", garage = command.garage, frame = command[1] == "park" and command.frame or command.tag}
  end,
  evolve = function(state, event)
    if event[1] == "locked" then state.locked = true else state.garage, state.frame = event.garage, event.frame end
  end,
})
saga("secure", {
  input = {bike = "text"},
  starts = {["bike.parked"] = function(event, meta) return event.frame, {bike = meta.id} end},
  steps = {{name = "lock", call = function(input) return to("bike", input.bike, {"lock"}) end}},
})
"""
POLICY = """
@id("no-cheap-repairs")
forbid (principal, action == Action::"ticket.edit", resource) when { context.input has price && context.input.price < 3 };
"""
PHONE = "+49 341 5550199"


def run_bv(folder: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([binary(), *arguments], cwd=folder, capture_output=True, text=True, timeout=120)


def outcome(response: Answer) -> tuple[int, str]:
    return response.status, code_of(response)


class with_logins(unittest.TestCase):
    node: Checked
    ada: Browser
    bob: Browser
    mechanic: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        folder = Path(cls.enterClassContext(temporary_folder()))
        (folder / "repairs.lua").write_text(REPAIRS + GARAGES)
        (folder / "repairs.cedar").write_text(POLICY)
        cls.node = Checked.at(folder, {**hosting(), "BV_LUA_FILES": folder / "repairs.lua", "BV_ACCESS_POLICIES": folder / "repairs.cedar"})
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        cls.ada, cls.bob = Browser(cls.node).sign_up("ada@example.com"), Browser(cls.node).sign_up("bob@example.com")
        cls.mechanic = bearer(cls.node.key("max", "--role", "mechanic"))

    def open_ticket(self, customer: Browser, phone: str = PHONE) -> str:
        opened = customer.request("POST", "/api/repairs", {"title": "Flat tyre", "phone": phone})
        self.assertEqual(opened.status, 201, opened.body)
        return str(opened.headers["location"])

    def as_mechanic(self, method: str, path: str, body: object = None) -> Answer:
        return self.node.request(method, path, body, headers=self.mechanic)

    def test_a_retry_reaches_the_same_generated_id(self) -> None:
        first, second = (self.ada.request("POST", "/api/repairs", {"title": "Brakes"}, {"Idempotency-Key": "k1"}) for _ in range(2))
        self.assertRegex(first.headers["location"], r"^/api/repairs/r-\w+")
        self.assertEqual(second.headers["location"], first.headers["location"])

    def test_only_the_owner_and_a_mechanic_reach_a_ticket(self) -> None:
        ticket = self.open_ticket(self.ada)
        generic = ticket.replace("/api/repairs", "/api/actors/ticket")
        reads = [("GET", path, None) for path in (ticket, generic, generic + "/events")]
        for method, path, body in [*reads, ("PATCH", ticket, {"title": "Chain"})]:
            with self.subTest(method=method, path=path):
                self.assertEqual(self.ada.request(method, path, body).status, 200)
                self.assertEqual(self.as_mechanic(method, path, body).status, 200)
                self.assertEqual(outcome(self.bob.request(method, path, body)), (403, "not_yours"))
                self.assertEqual(self.node.request(method, path, body).status, 401)

    def test_a_command_needs_its_own_scope(self) -> None:
        close = self.open_ticket(self.ada) + "/close"
        self.assertEqual(outcome(self.ada.request("POST", close, {})), (403, "scope_missing"))
        self.assertEqual(outcome(self.as_mechanic("POST", close, {})), (200, ""))

    def test_decide_sees_roles_and_chooses_the_status(self) -> None:
        ticket = self.open_ticket(self.ada)
        self.assertEqual(outcome(self.ada.request("PATCH", ticket, {"price": 900})), (403, "mechanics_only"))
        self.assertEqual(outcome(self.as_mechanic("PATCH", ticket, {"price": 900})), (200, ""))
        self.assertEqual(outcome(self.as_mechanic("PATCH", "/api/repairs/none", {"price": 900})), (404, "ticket_unknown"))
        reopen = ticket.replace("/api/repairs", "/api/actors/ticket") + "/open"
        self.assertEqual(outcome(self.ada.request("POST", reopen, {"title": "Again"})), (409, "ticket_exists"))

    def test_a_policy_can_test_whether_a_number_is_present(self) -> None:
        ticket = self.open_ticket(self.ada)
        self.assertEqual(outcome(self.as_mechanic("PATCH", ticket, {"price": 2})), (403, "policy_forbids"))
        self.assertEqual(outcome(self.as_mechanic("PATCH", ticket, {"title": "Chain"})), (200, ""))

    def test_queries_have_scopes_and_see_roles(self) -> None:
        ticket = self.open_ticket(self.ada)
        of_ada = "/api/repairs?customer=" + self.ada.request("GET", ticket).json["customer"]
        for listed in (self.ada.request("GET", "/api/repairs"), self.as_mechanic("GET", of_ada), self.as_mechanic("GET", "/api/workshop/repairs")):
            self.assertIn({"id": ticket.split("/")[-1], "title": "Flat tyre", "phone": PHONE}, listed.json["items"])
        self.assertEqual(self.bob.request("GET", "/api/repairs").json["items"], [])
        self.assertEqual(outcome(self.bob.request("GET", of_ada)), (403, "mechanics_only"))
        self.assertEqual(outcome(self.bob.request("GET", "/api/workshop/repairs")), (403, "not_yours"))

    def test_a_personal_field_is_encrypted_and_erased(self) -> None:
        eve, phone = Browser(self.node).sign_up("eve@example.com"), "+49 30 Secretnumber".ljust(30, "0")
        self.assertEqual(outcome(eve.request("POST", "/api/repairs", {"title": "Bell", "phone": phone + "0"})), (400, "too_long"))
        ticket = self.open_ticket(eve, phone)
        self.assertEqual(self.node.stop(), 0)
        self.assertIn(b"Flat tyre", self.node.all_that_it_wrote())
        self.assertNotIn(b"Secretnumber", self.node.all_that_it_wrote())
        self.node.start()
        self.assertTrue(self.as_mechanic("PATCH", ticket, {"price": 5}).ok)
        self.assertEqual(eve.request("GET", ticket).json["phone"], phone)
        self.assertEqual(outcome(self.bob.request("GET", ticket)), (403, "not_yours"))
        self.assertIn(phone, self.node.bv("privacy", "export", "eve@example.com").stdout)
        self.node.told("privacy", "erase", "eve@example.com", "--yes")
        self.assertEqual([self.as_mechanic("GET", ticket).json[name] for name in ("title", "phone")], ["Flat tyre", ""])
        self.assertNotIn(b"Secretnumber", self.as_mechanic("GET", "/api/workshop/repairs").body)

    def test_ownership_by_id_and_through_another_entity(self) -> None:
        self.assertEqual(outcome(self.ada.request("PUT", "/api/garage/name/shed", {})), (400, "pattern_mismatch"))
        self.assertTrue(self.ada.request("PUT", "/api/garage/name/Shed", {}).ok)
        garage = self.ada.request("GET", "/api/garage").json
        self.assertEqual(garage["name"], "Shed")
        owner = self.ada.principal()
        self.assertEqual(outcome(self.bob.request("GET", f"/api/actors/garage/{owner}")), (403, "not_yours"))
        self.assertEqual(outcome(self.ada.request("GET", f"/api/events?entity=garage/{owner}")), (403, "scope_missing"))
        self.assertTrue(self.ada.request("POST", "/api/actors/bike/b1/park", {"garage": owner}).ok)
        self.assertNotEqual(self.ada.request("GET", "/api/actors/bike/b1").json["frame"], "")
        self.assertEqual(outcome(self.bob.request("GET", "/api/actors/bike/b1")), (403, "not_yours"))

    def test_a_client_waits_for_the_saga_of_a_route(self) -> None:
        parked = self.bob.request("PUT", "/api/bikes/b2", {"garage": self.bob.principal()}, {"Prefer": "wait=20"})
        self.assertEqual((parked.status, parked.json.get("locked")), (200, True), parked.body)

    def test_the_awaited_state_is_that_of_the_location(self) -> None:
        garage, wait = self.bob.principal(), {"Prefer": "wait=20"}
        self.assertTrue(self.bob.request("PUT", "/api/garage/name/Barn", {}).ok)
        self.assertTrue(self.bob.request("PUT", "/api/bikes/b3", {"garage": garage, "frame": "f3"}).ok)
        chained = self.bob.request("POST", "/api/bikes/b4/chain", {"garage": garage, "tag": "f4", "other": "b3"}, wait)
        self.assertEqual((chained.status, chained.json.get("frame")), (200, "f3"), chained.body)
        stored = self.bob.request("POST", "/api/bikes/b5/store", {"garage": garage, "tag": "f5"}, wait)
        self.assertEqual((stored.status, stored.json.get("name")), (200, "Barn"), stored.body)

    def test_senders(self) -> None:
        garage, admin = f"/api/actors/garage/{self.bob.principal()}", bearer(self.node.key("boss", "--role", "admin"))
        self.assertEqual(outcome(self.bob.request("POST", garage + "/inspect", {})), (403, "forbidden"))
        self.assertEqual(outcome(self.node.request("POST", garage + "/inspect", {}, headers=admin)), (200, ""))
        self.assertEqual(outcome(self.node.request("POST", garage + "/repossess", {}, headers=admin)), (403, "forbidden"))


class declarations(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.file = self.folder / "repairs.lua"
        self.file.write_text(REPAIRS + GARAGES)
        self.settings: dict[str, Any] = {**hosting(), "BV_LUA_FILES": self.file}

    def token(self, *arguments: str) -> dict[str, str]:
        return bearer(run_bv(self.folder, "token", *arguments).stdout.strip())

    def test_a_wrong_declaration_names_its_place_and_remedy(self) -> None:
        (self.folder / "node.toml").write_text('[node]\napps = []\n[lua]\nfiles = ["repairs.lua"]\n')
        for old, new, expected in [
            ('"PATCH /api/repairs/{id}"', '"/api/repairs/{id}"', "write POST, PUT, PATCH or DELETE and a path"),
            ('"PATCH /api/repairs/{id}"', '"PATCH /api/repairs"', "it has no {id}"),
            ('"PATCH /api/repairs/{id}"', '"PATCH /api/repairs/{id}/{titel}"', "{titel} is neither {id} nor"),
            ('"PATCH /api/repairs/{id}"', '"PATCH /api/bv/{id}"', "other than `actors` and `bv`"),
            ('"PATCH /api/repairs/{id}"', '"POST /api/repairs/{id}/close"', "is already used by ticket"),
            ('"PATCH /api/repairs/{id}"', '"PUT /api/garage/name/{id}"', "is already used by"),
            ("edit = {route", "edti = {route", "did you mean `edit`?"),
            ("secure-{frame}", "secure-{frames}", "{frames} is neither {id} nor a text field"),
            ("success = 201", "success = 204", "200, 201 or 202"),
            ('scope = "ticket:close"', 'scope = "ticket:close:any"', "the suffix :any belongs in `grants`"),
            ('sender = "saga"', 'sender = "sagas"', 'one of "anybody", "operator", "saga"'),
            ("repossess = {}", "repossess = {internal = true}", "clients cannot send a command with `internal = true`"),
            ('customer = {"ticket:read", "ticket:write"}', 'customer = "ticket:read"', "write a role and its scopes"),
            ('opened = {customer = "text"', 'opened = {customer = {"text", owner = true}', "top-level fields of an aggregate's state"),
            ('"text", owner = true', '"text", owner = true, personal = true', "cannot be `personal`"),
            ('"integer", min = 1,', '"integer", personal = true,', "`personal` applies only to a text field"),
            ('{"text", max = 30, personal = true}', '{list = {"text", personal = true}}', "not to the elements of a list"),
            ('refers = "garage"', 'refers = "garag"', "did you mean 'garage'?"),
            ("[A-Z][a-z]+", "[A-Z", "not a regular expression"),
            ('example = "Flat tyre"', "example = 7", "its `example` is invalid"),
        ]:
            with self.subTest(new):
                self.assertEqual((REPAIRS + GARAGES).count(old), 1)
                self.file.write_text((REPAIRS + GARAGES).replace(old, new))
                checked = run_bv(self.folder, "node", "--config", "node.toml", "--check")
                self.assertEqual(checked.returncode, 2, checked.stderr)
                self.assertRegex(checked.stderr, r"repairs.lua:\d+: .*" + re.escape(expected))

    def test_access_can_be_added_over_stored_data(self) -> None:
        self.file.write_text(re.sub(r"(?ms)^  access = \{.*?^  \},\n", "", REPAIRS).replace(", owner = true", ""))
        node = Node(self.folder, self.settings)
        self.addCleanup(node.close)
        self.assertTrue(node.start().request("POST", "/api/actors/ticket/t1/open", {"title": "Bell"}, user="ada").ok)
        self.assertEqual(node.request("GET", "/api/actors/ticket/t1", headers=self.token("bob", "*")).status, 200)
        node.stop()
        self.file.write_text(REPAIRS)
        node.start()
        self.assertEqual(node.request("GET", "/api/repairs/t1", headers=self.token("ada", "*")).json["title"], "Bell")
        self.assertEqual(outcome(node.request("GET", "/api/repairs/t1", headers=self.token("bob", "*"))), (403, "not_yours"))

    def test_roles_reach_the_leader_from_every_node(self) -> None:
        cluster = Cluster(self.folder, shards=2, settings=self.settings)
        self.addCleanup(cluster.close)
        nodes, mechanic = list(cluster.start().nodes.values()), self.token("max", "*:any", "--role", "mechanic")
        eventually("it is open", lambda: nodes[0].request("POST", "/api/actors/ticket/t1/open", {"title": "Bell"}, user="ada", key="k").ok)
        for node in nodes:
            self.assertEqual(outcome(node.request("PATCH", "/api/repairs/t1", {"price": 5}, headers=mechanic)), (200, ""))
            self.assertEqual(outcome(node.request("PATCH", "/api/repairs/t1", {"price": 5}, user="ada")), (403, "mechanics_only"))

    def test_the_explorer_uses_references_examples_and_roles(self) -> None:
        shop = """
        aggregate("kitchen", {
          state = {}, events = {ordered = {}},
          commands = {order = {supplier = {"text", refers = "farm"}, dish = {"text", example = "Goulash"}}},
          access = {grants = {cook = {"kitchen:write"}}},
          decide = function(state, command, context)
            if context.roles.cook and command.dish == "Goulash" and command.supplier:find("^farm") then return {"ordered"} end
          end,
          evolve = function() end,
        })
        aggregate("farm", {state = {}, commands = {sow = {}}, events = {sown = {}}, decide = function() end, evolve = function() end})
        invariant("never_ordered", {aggregate = "kitchen", check = function() return "reached" end})
        """
        self.file.write_text(shop)
        found = run_bv(self.folder, "sim", "explore", "--lua", "repairs.lua", "--seed", "1", "--runs", "40", "--jobs", "1", "--no-state")
        self.assertEqual(found.returncode, 1, found.stdout + found.stderr)
        self.assertIn("never_ordered", found.stdout + found.stderr)

    def test_an_export_has_all_annotations_and_is_a_valid_contract(self) -> None:
        (self.folder / "meson.build").write_text("project('repairs', 'cpp')\n")
        for name, annotations in {
            "ticket": ['Text $Bv.owner;', "$Bv.personal", '$Bv.example("\\"Flat tyre\\"")', '$Bv.scope("ticket:close")',
                       '$Bv.route(method = "POST", path = "/api/repairs", entity = generated, success = 201, '
                       'location = "/api/repairs/{id}", prefix = "r-")',
                       '$Bv.grants(role = "customer", scopes = ["ticket:read", "ticket:write"])', ":Int64 $Bv.optional $Bv.min(1); }"],
            "garage": ["entity = principal", "$Bv.sender(operator)", "$Bv.sender(saga)", 'Event $Bv.scope("garage:follow")',
                       '$Bv.pattern("[A-Z][a-z]+")'],
            "bike": ['$Bv.ownerOf("garage")', '$Bv.refers("garage")', "$Bv.generated"],
        }.items():
            self.assertEqual(run_bv(self.folder, "export", name, "--lua", "repairs.lua").returncode, 0)
            for annotation in annotations:
                self.assertIn(annotation, (self.folder / f"contracts/{name}.capnp").read_text())
        # A node checks the contracts of remote aggregates by the rules of the generator.
        remote = ", ".join(f'"contracts/{name}.capnp unix:handler.sock"' for name in ("ticket", "garage", "bike"))
        (self.folder / "node.toml").write_text(f"[node]\napps = []\n[remote]\naggregates = [{remote}]\n")
        checked = run_bv(self.folder, "node", "--config", "node.toml", "--check")
        self.assertEqual(checked.returncode, 0, checked.stderr)


if __name__ == "__main__":
    unittest.main()
