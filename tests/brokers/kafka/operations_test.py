"""`bv connectors` and the REPL's `connector()`, with Kafka connectors and a webhook endpoint."""
# covers: tools/server/node/config/connector_checks.cpp
import json
import subprocess
import unittest
from datetime import datetime, timezone
from typing import Any

from bv_node import SANITIZER_OPTIONS, Node, binary, eventually
from checked import Checked
from kafka_case import KafkaCase, add_item_record, wait_for_problem
from kafka_cluster import needs_mock
from receiver import AT_HOME, Endpoint, Receiver, answer

CONNECTORS = """
[kafka.out.carts]
events = ["cart"]
topic = "{events}"
[kafka.in.commands]
topics = ["{commands}"]
group = "operations"
dead_letter_topic = "{dead}"
principal = "warehouse"
scopes = ["cart:manage:any"]
"""
AMQP = '[amqp]\nbrokers = ["127.0.0.1:5672"]\nusername = "shop"\npassword = "env:AMQP_PASSWORD"\n'


class OperationsTest(KafkaCase):
    broker_count = 1
    node: Node

    def bv(self, *arguments: str, code: int = 0, script: str | None = None) -> str:
        done = subprocess.run([binary(), *arguments], input=script, capture_output=True, text=True, timeout=60,
                              env=self.node.environment())
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout if code == 0 else done.stderr

    def rows(self, *arguments: str) -> list[dict[str, Any]]:
        return [json.loads(line) for line in self.bv("connectors", *arguments, "--json").splitlines()]

    def wait_until(self, connector: str, **fields: object) -> dict[str, Any]:
        def matching() -> dict[str, Any] | None:
            shown = next((row for row in self.rows("list") if row["id"] == connector), None) and self.rows("show", connector)[0]
            return shown if shown and fields.items() <= shown.items() else None

        found: dict[str, Any] = eventually(f"{connector} has {fields}", matching)
        return found

    def start_with_connectors(self) -> dict[str, str]:
        topics = {name: self.kafka.create_topic(name, 1) for name in ("events", "commands", "dead")}
        self.node = self.start_node(self.kafka.table() + CONNECTORS.format(**topics))
        return topics

    def test_pause_lag_and_replay(self) -> None:
        topic = self.start_with_connectors()["events"]
        self.add_item(self.node, "ada")
        cursor = self.wait_until("kafka.carts", delivered=1, lagEvents=0)["cursor"]
        self.bv("connectors", "pause", "kafka.carts")
        self.add_item(self.node, "bob")
        since = datetime.now(timezone.utc).isoformat()
        self.add_item(self.node, "cyd")
        self.assertRegex(self.bv("connectors", "list"), r"kafka\.carts +to topic \S+ +paused +[1-9]\d* +1 +0 +0")
        self.assertRegex(self.bv("connectors", "show", "kafka.carts"), r"oldest pending +20")

        self.bv("connectors", "replay", "kafka.carts", "--from-beginning")
        self.assertIn("replay_running", self.bv("connectors", "replay", "kafka.carts", "--since", since, code=1))
        self.assertIn("paused, replaying", self.bv("connectors", "list"))
        self.assertRegex(self.bv("connectors", "show", "kafka.carts"), r"replay +all events\n")
        self.bv("connectors", "cancel-replay", "kafka.carts")
        self.bv("connectors", "resume", "kafka.carts")
        self.wait_until("kafka.carts", delivered=3, lagEvents=0, status="active")

        for delivered, window in (4, ["--since", since]), (5, ["--after", cursor, "--before", since]):
            self.bv("connectors", "replay", "kafka.carts", *window)
            self.wait_until("kafka.carts", delivered=delivered, replaying=False)
        keys = [record["key"] for record in self.kafka.read(topic)]
        self.assertEqual((sorted(keys[:3]), keys[3:]), (["cart/ada", "cart/bob", "cart/cyd"], ["cart/cyd", "cart/bob"]))

        for arguments, code, text in ((["replay", "kafka.carts"], 2, "--after, --since or --from-beginning"),
                                      (["replay", "kafka.carts", "--since", "yesterday"], 2, "bad_timestamp"),
                                      (["replay", "kafka.carts", "--after", "!"], 2, "bad_cursor"),
                                      (["replay", "kafka.commands", "--from-beginning"], 1, "connector_incoming"),
                                      (["deadletters", "list", "kafka.commands"], 1, "bv connectors deadletters list: connector_incoming"),
                                      (["delete", "kafka.carts"], 1, "connector_declared"),
                                      (["show", "carts"], 1, "connector_unknown"),
                                      (["pause", "kafka.other"], 1, "connector_unknown")):
            self.assertIn(text, self.bv("connectors", *arguments, code=code))

    @needs_mock
    def test_an_incoming_connector_and_a_broker_that_is_down(self) -> None:
        topic = self.start_with_connectors()["commands"]
        self.kafka.produce(topic, [add_item_record("ada"), ("cart/ada", b"{")])
        self.wait_until("kafka.commands", direction="incoming", delivered=1, failed=1)
        self.assertRegex(self.node.log, r"a connector has stored dead letters.*malformed_json")
        self.assertRegex(self.bv("connectors", "show", "kafka.commands"), r"committed +1\ndead letters +1\n")
        self.bv("repl", "-", script='for _, row in ipairs(connectors().items) do expect(row.lag_events == nil, row.id == "kafka.commands") end')
        self.kafka.set_up(False)
        problem = wait_for_problem(self.node, "carts", "kafka_unreachable")
        self.assertRegex(self.bv("connectors", "list"), r"kafka\.carts .* failing .* kafka_unreachable")
        self.assertIn(problem["message"], self.bv("connectors", "show", "kafka.carts"))

    def test_a_config_check_compares_connectors_with_the_contracts(self) -> None:
        valid = self.kafka.table() + CONNECTORS.format(events="events", commands="commands", dead="dead")
        amqp = AMQP + '[amqp.out.shop]\nexchange = "shop"\nevents = ["order.payed"]\n'
        config = self.folder / "checked.toml"
        for text, code, message in ((valid, 0, ""),
                                    (valid.replace('["cart"]', '["carts"]'), 2, "[kafka.out.carts]: "),
                                    (valid + amqp, 2, "order.payed"),
                                    (valid + 'type = "cart"\ncommand = "addIten"', 2, "cart has no public command 'addIten'"),
                                    (valid.replace("cart:manage", "cart:read"), 2, "none of the connector's scopes"),
                                    (valid.replace(':any"', ':any", "cart:wrte"'), 0, "no command has the scope cart:wrte")):
            config.write_text(text)
            done = subprocess.run([binary(), "node", "--check", "--config", config], capture_output=True, text=True, timeout=60,
                                  env=SANITIZER_OPTIONS | {"AMQP_PASSWORD": "unused"})
            self.assertEqual((done.returncode, bool(done.stderr)), (code, bool(message)), done.stderr)
            self.assertIn(message, done.stderr)

    def test_an_undeclared_tenant_fails_the_check_and_the_start(self) -> None:
        config = self.folder / "tenants.toml"
        node = Checked.at(self.folder / "node")
        amqp = AMQP.replace("127.0.0.1:5672", self.kafka.brokers)  # never contacted
        tables = {"kafka.out.carts": self.kafka.table() + '[kafka.out.carts]\nevents = ["cart"]\ntopic = "events"\n',
                  "kafka.in.commands": self.kafka.table() + CONNECTORS.format(events="events", commands="commands", dead="dead"),
                  "amqp.out.shop": amqp + '[amqp.out.shop]\nexchange = "shop"\nevents = ["order"]\n',
                  "amqp.in.stock": amqp + '[amqp.in.stock]\nqueue = "stock"\nprincipal = "warehouse"\nscopes = ["inventory:write"]\n'}

        def run(table: str, tenant: str, *arguments: str) -> tuple[int, str]:
            config.write_text(f'{tables[table]}tenant = "{tenant}"\n')
            done = subprocess.run([binary(), "node", "--config", config, *arguments], capture_output=True, text=True, timeout=20,
                                  env=node.environment() | {"AMQP_PASSWORD": "unused"})
            return done.returncode, done.stderr

        for table in tables:
            self.assertEqual(run(table, "acme", "--check"), (0, ""))
            for arguments in (["--check"], []):
                code, message = run(table, "acmee", *arguments)
                self.assertEqual(code, 2, message)
                self.assertIn(f"[{table}]: [access] tenants does not include acmee", message)
        self.assertEqual(run("kafka.out.carts", "*", "--check"), (0, ""))

    def test_dead_letters_are_listed_retried_and_discarded(self) -> None:
        topic = self.kafka.create_topic("products", 1)
        table = f'[kafka.out.products]\nevents = ["product.created"]\ntopic = "{topic}"\n'
        self.node = self.start_node(self.kafka.table(properties="message.max.bytes = 1500") + table, BV_NODE_SAMPLE_DATA="false")
        for number in range(4):
            product = {"sku": f"BIG-{number}", "name": "Big", "category": "kitchen", "description": "x" * 1900,
                       "price": {"minor": 900, "currency": "USD"}}
            self.bv("ask", f"product/big-{number}", "create", json.dumps(product))
        self.wait_until("kafka.products", deadLetters=4)
        events = {letter["entity"].split("-")[1]: letter["id"] for letter in self.rows("deadletters", "list", "kafka.products")}
        self.assertIn("--all", self.bv("connectors", "deadletters", "discard", "kafka.products", code=2))
        self.assertIn("dead_letter_unknown", self.bv("connectors", "deadletters", "retry", "kafka.products", "0-999", code=1))
        self.bv("connectors", "deadletters", "discard", "kafka.products", events["0"])

        self.node.stop()
        self.node = self.start_node(self.kafka.table() + table, BV_NODE_SAMPLE_DATA="false")
        self.bv("connectors", "deadletters", "retry", "kafka.products", events["1"])
        self.wait_until("kafka.products", deadLetters=2, replaying=False)
        self.bv("repl", "-", script=f'connector("kafka.products"):replay_dead_letters{{ids = {{"{events["2"]}"}}}}')
        self.wait_until("kafka.products", deadLetters=1, replaying=False)
        self.bv("connectors", "deadletters", "discard", "kafka.products", "--all")
        self.assertEqual(self.bv("connectors", "deadletters", "list", "kafka.products"), "none\n")
        self.assertEqual([record["key"] for record in self.kafka.read(topic)], ["product/big-1", "product/big-2"])

        self.node.stop()
        self.node = self.start_node("", BV_NODE_SAMPLE_DATA="false")
        self.wait_until("kafka.products", status="undeclared")
        self.bv("connectors", "delete", "kafka.products")
        self.assertEqual(self.bv("connectors", "list"), "none\n")

    def test_a_webhook_endpoint_and_the_repl(self) -> None:
        receiver = Receiver()
        self.addCleanup(receiver.close)
        topic = self.kafka.create_topic("events", 1)
        self.node = self.start_node(self.kafka.table() + f'[kafka.out.carts]\nevents = ["cart"]\ntopic = "{topic}"\n', **AT_HOME)
        webhook = "webhook." + Endpoint(self.node, receiver.url, ["cart"]).id
        self.add_item(self.node, "ada")
        self.wait_until(webhook, delivered=1, target=receiver.url, deadLetters=0, lagEvents=0)
        self.bv("connectors", "replay", webhook, "--from-beginning")
        self.wait_until(webhook, delivered=2, replaying=False)
        self.wait_until("kafka.carts", delivered=1)
        self.assertEqual([row["id"] for row in self.rows("list", "--count", "1")], ["kafka.carts"])

        printed = self.bv("repl", "-", script="""
            for _, row in ipairs(connectors().items) do connector(row.id):pause() end
            for _, row in ipairs(connectors().items) do print(row.id .. " " .. row.status .. " " .. row.delivered) end
            connector("kafka.carts"):resume()
            connector("kafka.carts"):replay{from_beginning = true}
            await(connector("kafka.carts"), function(state) return state.delivered == 2 end, 30)
            expect_error("connector_unknown", function() connector("kafka.other"):pause() end)
            expect_error("wrong_type", connector)""")
        self.assertEqual(printed, f"kafka.carts paused 1\n{webhook} paused 2\n")

        # A caller who may read only one kind gets that kind.
        for scope, visible in ("bv_connector:read", "kafka.carts"), ("webhook:read", webhook):
            token = self.bv("token", "ada", scope).strip()
            self.assertEqual([row["id"] for row in self.rows("list", "--token", token)], [visible])
            script = "for _, row in ipairs(connectors().items) do print(row.id) end"
            self.assertEqual(self.bv("repl", "--token", token, "-", script=script), visible + "\n")
            self.assertIn("scope_missing", self.bv("connectors", "pause", visible, "--token", token, code=1))

        receiver.answers = lambda _: answer(410)
        self.bv("connectors", "resume", webhook)
        self.add_item(self.node, "ada")
        disabled = self.wait_until(webhook, status="disabled")
        self.assertEqual(disabled["problem"]["code"], "gone")
        self.assertGreater(disabled["lagEvents"], 0)
        self.assertRegex(self.bv("connectors", "list"), r"disabled +[1-9]\d* +2 +1 +0 +gone")
        script = "local row = connectors().items[2] print(row.problem.code, row.lagEvents > 0, row.oldestPendingAt ~= nil, row.deadLetters)"
        self.assertEqual(self.bv("repl", "-", script=script).split(), ["gone", "true", "true", "0"])
        self.assertEqual(self.rows("deadletters", "list", webhook), [])
        self.bv("connectors", "deadletters", "retry", webhook)
        self.bv("connectors", "deadletters", "discard", webhook, "--all")
        for action in "retry", "discard":
            self.assertIn("dead_letter_unknown", self.bv("connectors", "deadletters", action, webhook, "0-1", code=1))
        self.bv("repl", "-", script=f'connector("{webhook}"):replay{{from_beginning = true}}')
        self.wait_until(webhook, replaying=True)
        self.bv("connectors", "cancel-replay", webhook)
        self.wait_until(webhook, replaying=False)
        self.bv("connectors", "delete", webhook)
        self.assertIn("webhook_unknown", self.bv("connectors", "show", webhook, code=1))


if __name__ == "__main__":
    unittest.main(verbosity=2)
