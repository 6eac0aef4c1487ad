"""What incoming records do on a real node in auth mode jwt: one busy entity, signals, tenants and the audit log."""
import json
import time
import unittest

from bv_node import eventually
from checked import Checked, bearer
from kafka_case import PATIENCE_S, KafkaCase

RECORD_COUNT = 100_000

# A record that is applied twice, out of order or not at all makes the sequence reject the next one.
RULES = """
aggregate("sequence", {
  state = {last = "integer"},
  commands = {step = {n = "integer"}},
  events = {stepped = {n = "integer"}},
  decide = function(state, command)
    if command.n ~= state.last + 1 then reject("not_next", "expected " .. (state.last + 1)) end
    return {"stepped", n = command.n}
  end,
  evolve = function(state, event) state.last = event.n end,
})

saga("tally", {
  input = {},
  run = function(run)
    run:wait("go")
    for expected = 1, 250 do
      local _, payload = run:wait("counted")
      assert(payload.n == expected, "a signal is missing, doubled or out of order")
    end
  end,
})

saga("approval", {
  input = {},
  run = function(run)
    local _, payload = run:wait("approved", hours(1))
    return {payload = payload}
  end,
})
"""


class RecordsTest(KafkaCase):
    def setUp(self) -> None:
        super().setUp()
        self.topic, self.dead_letters = self.kafka.create_topic("records", 1), self.kafka.create_topic("dead", 1)

    def start_consumer(self, keys: str) -> Checked:
        (self.folder / "rules.lua").write_text(RULES)
        node = Checked.at(self.folder / "node", {"BV_NODE_SAMPLE_DATA": "false", "BV_RATES_COMMANDS_PER_PRINCIPAL": 100})
        node.config = self.folder / "node.toml"
        node.config.write_text(f'[lua]\nfiles = ["{self.folder / "rules.lua"}"]\n{self.kafka.table()}[kafka.in.partner]\n'
                               f'topics = ["{self.topic}"]\ngroup = "{self.topic}"\ndead_letter_topic = "{self.dead_letters}"\n'
                               f'principal = "partner"\n{keys}')
        self.addCleanup(node.close)
        node.start()
        return node

    def committed(self) -> int:
        return self.kafka.committed_count(self.topic, self.topic)

    def test_one_entity_applies_every_record_once_and_in_order_across_a_crash(self) -> None:
        self.kafka.produce(self.topic, [("s", b'{"n":%d}' % n) for n in range(1, RECORD_COUNT + 1)])
        node = self.start_consumer('scopes = ["sequence:write"]\ntype = "sequence"\ncommand = "step"')
        eventually("the first offset is committed", self.committed, PATIENCE_S)
        began = time.monotonic()
        eventually("the entity has forgotten its first command IDs", lambda: self.committed() > 30_000, PATIENCE_S)
        node.kill()
        print(f"{self.committed()} records in {time.monotonic() - began:.1f} s before the crash")
        self.assertLess(self.committed(), RECORD_COUNT)
        node.start()
        eventually("all offsets are committed", lambda: self.committed() == RECORD_COUNT, 3 * PATIENCE_S)
        self.assertEqual(self.kafka.record_count(self.dead_letters), 0)
        state = node.request("GET", "/api/actors/sequence/s", headers=bearer(node.key("root", "--role", "admin")))
        self.assertEqual(state.json["last"], RECORD_COUNT)

    def test_signals_for_a_full_queue_wait_and_keep_their_order(self) -> None:
        node = self.start_consumer('scopes = ["saga:manage:any"]\noperator = true\nsignal = "counted"')
        admin = bearer(node.key("root", "--role", "admin"))
        self.assertTrue(node.request("POST", "/api/bv/runs?definition=tally&id=1", headers=admin).ok)
        self.kafka.produce(self.topic, [("tally-1", b'{"n":%d}' % n) for n in range(1, 251)])
        node.wait_for_field("/api/bv/runs/tally-1", "unreadSignals", ["counted"] * 100, headers=admin, timeout_s=PATIENCE_S)
        self.assertTrue(node.request("POST", "/api/bv/runs/tally-1/signals/go", headers=admin).ok)
        ended = node.wait_for_field("/api/bv/runs/tally-1", "status", "completed", "parked", headers=admin, timeout_s=PATIENCE_S)
        self.assertEqual((ended["status"], ended["unreadSignals"]), ("completed", []))
        self.assertEqual(self.kafka.record_count(self.dead_letters), 0)

    def test_a_record_signals_a_saga_of_its_tenant_within_its_scopes(self) -> None:
        node = self.start_consumer('scopes = ["saga:manage:any"]\noperator = true\ntenant = "acme"')
        admin = bearer(node.key("root", "--role", "admin", "--tenant", "acme"))
        started = node.request("POST", "/api/bv/sagas/approval-1/start", {"definition": "approval"}, headers=admin)
        self.assertTrue(started.ok, started.body)
        self.kafka.produce(self.topic, [("approval-1", b'{"signal": "approved", "payload": {"amount": 2.5}}'),
                                        ("sequence/s", b'{"command": {"step": {"n": 1}}}')])
        output = eventually("the run has ended", lambda: node.request("GET", "/api/sagas/approval-1", headers=admin).json.get("output"), PATIENCE_S)
        self.assertEqual(json.loads(output)["payload"], {"amount": 2.5})
        self.assertEqual(self.wait_for_records(self.dead_letters, 1)[0]["headers"]["bv-error-code"], "scope_missing")
        node.audited("acme", who="partner", action="saga.receive", outcome="ok")


if __name__ == "__main__":
    unittest.main(verbosity=2)
