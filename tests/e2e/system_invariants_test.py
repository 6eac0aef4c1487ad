# covers: sim/checkers/system/*.cpp tools/server/lua/defined/system_invariant.cpp
"""Lua invariants across entities, and `repeated_effect`, in written scenarios.

    python3 tests/e2e/system_invariants_test.py
"""
import json
import subprocess
import unittest
from pathlib import Path

from bv_node import binary, temporary_folder

DOMAIN = """
aggregate("bill", {
  state = {total = "integer", paid = "boolean"},
  commands = {issue = {total = "integer"}, settle = {internal = true}},
  events = {issued = {total = "integer"}, settled = {}},
  decide = function(state, command) return command[1] == "issue" and {"issued", total = command.total} or {"settled"} end,
  evolve = function(state, event) if event[1] == "issued" then state.total = event.total else state.paid = true end end,
})
saga("pay", {
  input = {bill = "text"},
  starts = {["bill.issued"] = function(event, meta) return meta.id, {bill = meta.id} end},
  run = function(run, input)
    local charge = http("bank", "POST", {"charges"}, {json = {bill = input.bill}})
    run:call(charge)
    run:call(to("bill", input.bill, {"settle"}))
    return {done = true}
  end,
})
"""
CHARGE = "    run:call(charge)\n"
RETRY = "if not run:try(charge, {attempts = 1}) then BETWEEN run:call(charge) end\n"

SCENARIO = """
[phases]
chaos = "5s"
[[client]]
name = "ada"
steps = [{ ask = "bill/b1", command = "issue", body = '{"total": 7}' }]
[[service]]
name = "bank"
status = 200
body = '{"id": "c{n}"}'
"""
LOSES_RESPONSE = SCENARIO + 'lost_percent = 100\n[[service]]\nname = "bank"\nstatus = 200\n'
LOSES_RECORDS = SCENARIO.replace('name = "ada"', 'name = "ada"\nstart = "1s"') + """
[[fault]]
do = "backup"
at = "100ms"
[[fault]]
do = "restore"
at = "3s"
"""
# The former primary accepts the bill after the promotion.
PROMOTES = SCENARIO.replace('name = "ada"', 'name = "ada"\nstart = "2s"') + """
[world]
nodes = 2
replicas = 1
[regions]
west_nodes = 1
[[fault]]
do = "link"
at = "1s"
between = ["east", "west"]
cut = true
lasts = "2s"
[[fault]]
do = "region"
at = "1s"
node = "n2"
force = true
"""


class system_invariants_test(unittest.TestCase):
    def run_sim(self, source, scenario, strict=True):
        folder = Path(self.enterContext(temporary_folder()))
        (folder / "bills.lua").write_text(source)
        (folder / "s.toml").write_text(f'name = "s"\napps = []\nstrict = {str(strict).lower()}\n{scenario}')
        return subprocess.run([binary().resolve(), "sim", "run", "s.toml", "--lua", "bills.lua", "--no-shrink", "--json"], cwd=folder,
                              capture_output=True, text=True, timeout=120)

    def violations(self, source, scenario=SCENARIO, strict=True):
        done = self.run_sim(source, scenario, strict)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return [f"{violation['invariant']}: {violation['what']}" for violation in json.loads(done.stdout)["violations"]]

    def message_of(self, expression, scenario=SCENARIO):
        """Evaluates a Lua expression over `system` at the end of a run."""
        [violation] = self.violations(DOMAIN + f'invariant("shown", {{at_end = function(system) return "=" .. json.encode({expression}) end}})',
                                      scenario)
        return json.loads(violation.partition("=")[2])

    def test_at_end_sees_states_events_runs_and_effects(self):
        self.assertEqual(self.message_of('system:entities("bill").b1.total'), 7)
        self.assertEqual(self.message_of('{system:state("bill", "b1").paid, system:state("bill", "b2") == nil}'), [True, True])
        self.assertEqual(self.message_of('system:events("bill", "b1")[2][1]'), "settled")
        self.assertEqual(self.message_of('system:runs("pay")'),
                         {"pay-b1": {"status": "completed", "waiting": False, "input": {"bill": "b1"}, "output": {"done": True}}})
        [effect] = self.message_of('system:effects("bank")')
        self.assertEqual((effect["method"], effect["path"], effect["json"], effect["response"]["json"]),
                         ("POST", "/charges", {"bill": "b1"}, {"id": "c1"}))

    def test_a_compensated_run_has_its_fault_and_a_rejection_is_no_effect(self):
        self.assertEqual(self.message_of('{system:runs("pay")["pay-b1"].fault.code, #system:effects("bank")}', SCENARIO.replace("200", "402")),
                         ["http_402", 0])

    def test_on_sees_the_system_as_it_was_at_the_event(self):
        [violation] = self.violations(DOMAIN + """invariant("shown", {on = {["bill.issued"] = function(event, system, meta)
            return meta.id .. " " .. event.total .. " " .. tostring(system:state("bill", meta.id).paid) .. " " .. #system:effects("bank")
          end}})""")
        self.assertRegex(violation, r"^shown: n1 bill/b1 at version 1: .*b1 7 false 0$")

    def test_effects_are_not_compared_with_a_log_that_has_lost_records(self):
        invariant = 'invariant("paid", {at_end = function(system) return #system:effects("bank") == 0 end})'
        self.assertEqual(len(self.violations(DOMAIN + invariant)), 1)
        self.assertEqual(self.violations(DOMAIN + invariant, LOSES_RECORDS), [])
        self.assertEqual(self.violations(DOMAIN + invariant, PROMOTES), [])

    def test_a_deleted_entity_has_no_state(self):
        invariant = 'invariant("kept", {at_end = function(system) return not system:state("bill", "b1") and not system:entities("bill").b1 end})'
        self.assertEqual(self.violations(DOMAIN.replace("settled = {}", "settled = {deletes = true}") + invariant), [])

    def test_mistakes_are_named(self):
        for expression, message in (('system:entities("bil")', "no aggregate 'bil'"), ('system:runs("pai")', "no saga 'pai'"),
                                    ('system.entities("bill")', "with a colon"), ('system:effects("bnak")', "declares 'bnak'"),
                                    ('system:runs("pay")["pay-b1"].staus', "no field 'staus'"), ('system:effects("bank")[1].jsn', "no field 'jsn'"),
                                    ('system:entities("bill")[1]', "with pairs")):
            [violation] = self.violations(DOMAIN + f'invariant("odd", {{at_end = function(system) return {expression} end}})')
            self.assertIn(message, violation)
        for declaration, message in (("at_end = 1", "must be a function"), ('on = {["bill.isued"] = function() end}', "did you mean 'issued'"),
                                     ('aggregate = "bill", at_end = function() end', "aggregate")):
            done = self.run_sim(DOMAIN + f'invariant("odd", {{{declaration}}})', SCENARIO)
            self.assertEqual(done.returncode, 2)
            self.assertIn(message, done.stderr)

    def test_a_request_that_is_repeated_under_a_new_key_violates_a_strict_scenario(self):
        source = DOMAIN.replace(CHARGE, RETRY.replace("BETWEEN", ""))
        [violation] = self.violations(source, LOSES_RESPONSE)
        self.assertIn("repeated_effect: saga/pay-b1 repeated POST /charges to bank", violation)
        self.assertEqual(self.violations(source, LOSES_RESPONSE, strict=False), [])

    def test_safe_repetitions_are_no_violation(self):
        retry = DOMAIN.replace(CHARGE, RETRY.replace("BETWEEN", ""))
        for name, source, scenario in (
                ("a retry within the step", DOMAIN, LOSES_RESPONSE),
                ("a known outcome", DOMAIN.replace(CHARGE, CHARGE * 2), SCENARIO),
                ("a key of its own", retry.replace("{json =", '{headers = {["Idempotency-Key"] = run.id}, json ='), LOSES_RESPONSE),
                ("an idempotent method", retry.replace('"POST"', '"PUT"'), LOSES_RESPONSE),
                ("a void in between", DOMAIN.replace(CHARGE, RETRY.replace("BETWEEN", 'run:call(http("bank", "POST", {"voids"}))')), LOSES_RESPONSE)):
            with self.subTest(name):
                self.assertEqual(self.violations(source, scenario), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
