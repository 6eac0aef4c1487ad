"""Secret and personal fields on their way from a command through a workflow to a service, with logins."""
# covers: tools/server/node/config/grant_warnings.cpp
import json
import subprocess
import unittest
from pathlib import Path

from bv_node import binary, eventually, hosting, temporary_folder
from checked import Browser, Checked, bearer, code_of
from mock_service import MockService

CODE = """
local fields = {phone = {"text", personal = true}, card = {"text", secret = true}, at = {"instant", nullable = false},
                reminder = {"instant", min = 1000}}  -- clients of released versions may omit it
aggregate("visit", {
  state = {customer = {"text", owner = true}},
  commands = {book = fields},
  events = {booked = {customer = "text", phone = fields.phone, card = fields.card}},
  access = {grants = {customer = {"visit:write"}}},
  decide = function(_, command, context) return {"booked", customer = context.principal, phone = command.phone, card = command.card} end,
  evolve = function(state, event) state.customer = event.customer end,
})
saga("deposit", {
  input = {phone = "text", card = fields.card},
  starts = {["visit.booked"] = function(event, meta) return meta.id, {phone = event.phone, card = event.card} end},
  run = function(run, input)
    for _, service in ipairs{"trusted", "other"} do
      run:call(http(service, "POST", {service}, {json = {note = 'a "b" c', phone = input.phone, card = input.card}}))
    end
  end,
})
"""
PHONE = '+49 "30" 5550100'


class restricted_inputs_test(unittest.TestCase):
    def setUp(self) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        self.mock = MockService()
        self.addCleanup(self.mock.close)
        (folder / "visit.lua").write_text(CODE)
        self.node = Checked.at(folder, {**hosting(), "BV_LUA_FILES": folder / "visit.lua"})
        self.addCleanup(self.node.close)
        self.node.config = folder / "node.toml"
        self.node.config.write_text(f'[services.trusted]\nurl = "{self.mock.url}"\npersonal_fields = true\n'
                                    f'[services.other]\nurl = "{self.mock.url}"\n')
        self.node.start()
        self.ada = Browser(self.node).sign_up("ada@example.com")

    def test_a_service_gets_the_texts_that_it_may_and_the_timeline_hides_the_secret(self) -> None:
        booking = {"phone": PHONE, "card": "tok_4242"}
        self.assertEqual(code_of(self.ada.request("POST", "/api/actors/visit/v1/book", booking)), "missing_field")
        self.assertTrue(self.ada.request("POST", "/api/actors/visit/v1/book", {**booking, "at": "2030-01-01T10:00:00Z"}).ok)
        eventually("both services are called", lambda: len(self.mock.requests) == 2)
        trusted, other = (json.loads(request.body) for request in self.mock.requests)
        self.assertEqual(trusted, {"note": 'a "b" c', **booking})
        self.assertRegex(other["phone"], "^sealed:")
        eventually("the mistake is logged", lambda: "personal_field_encrypted: a request to 'other'" in self.node.log)

        def shown(view: str, *scopes: str) -> bytes:
            key = self.node.key(f"{view}{len(scopes)}", "--role=admin", *(f"--scope={scope}" for scope in ("saga:read:any", *scopes)))
            response = self.node.request("GET", f"/api/bv/sagas/deposit-v1/{view}", headers=bearer(key))
            self.assertTrue(response.ok, response.body)
            return response.body

        self.assertNotIn(b"tok_4242", shown("timeline"))
        self.assertNotIn(b"tok_4242", shown("scenario"))
        self.assertIn(b"tok_4242", shown("timeline", "bv_fields:secret"))


class declarations_test(unittest.TestCase):
    def check(self, table: str, files: dict[str, str]) -> tuple[int, list[str]]:
        with temporary_folder() as folder:
            for name, text in {**files, "node.toml": f'[node]\napps = []\ndata_dir = "data"\n{table}\n'}.items():
                Path(folder, name).write_text(text)
            done = subprocess.run([binary(), "node", "--check", "--config", "node.toml"], cwd=folder, capture_output=True, text=True, timeout=60)
        return done.returncode, done.stderr.splitlines()

    def test_users_cannot_start_a_saga_with_a_personal_input(self) -> None:
        def check(annotation: str, by_users: bool) -> tuple[int, list[str]]:
            saga = {"name": "deposit", "input": "Deposit", "usersCanStart": by_users}
            return self.check('[remote]\ncontracts = ["types.capnp"]\nmanifests = ["manifest.json unix:handler.sock"]', {
                "types.capnp": '@0xe7a1c0de00000002; using Bv = import "/protocols/schema/bv.capnp";'
                               f'struct Deposit {{ phone @0 :Text {annotation}; }}',
                "manifest.json": json.dumps({"digest": "1", "sagas": [saga]})})

        self.assertEqual(check("$Bv.personal", by_users=False), (0, []))
        self.assertEqual(check("", by_users=True), (0, []))
        code, lines = check("$Bv.personal", by_users=True)
        self.assertEqual(code, 2)
        self.assertRegex(lines[0], "users can start the saga 'deposit'.*personal_input_not_encrypted")

    def test_a_misspelled_grant_is_reported(self) -> None:
        def warnings(grants: str) -> list[str]:
            code, lines = self.check('[lua]\nfiles = ["visit.lua"]', {"visit.lua": CODE.replace('customer = {"visit:write"}', grants)})
            self.assertEqual(code, 0, lines)
            return lines

        self.assertEqual(warnings('vet = {"visit:write:any", "saga:read", "saga:signal", "bv_fields:secret"}'), [])
        self.assertEqual(warnings('customer = {"visit:wirte"}'),
                         ["warning: the grants of 'visit' to the role customer: there is no scope visit:wirte; did you mean visit:write?"])
        self.assertEqual(warnings('custmer = {"visit:write"}'),
                         ["warning: the grants of 'visit' to the role custmer: this is a new role; did you mean customer?"])


if __name__ == "__main__":
    unittest.main()
