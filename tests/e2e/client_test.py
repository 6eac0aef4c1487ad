"""The one-shot commands, as a shell script uses them: output to read and to parse, exit codes, nothing on the wrong stream."""
import json
import os
import signal
import subprocess
import unittest
from pathlib import Path

from bv_node import Node, binary, temporary_folder

TIMEOUT_S = 60


class client_test(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = temporary_folder()
        cls.addClassCleanup(folder.cleanup)
        cls.node = Node(folder.name, {"BV_PAYMENTS_APPROVE_PERCENT": 100})  # else one order in ten would be declined
        cls.node.start()
        cls.addClassCleanup(cls.node.close)
        # As somebody on the node's machine: no --connect, the node is the one of the config that the environment changes.
        cls.environment = {**os.environ, "BV_NODE_DATA_DIR": f"{folder.name}/data"}

    def bv(self, *arguments, code=0):
        done = subprocess.run([binary(), *map(str, arguments)], capture_output=True, text=True, timeout=TIMEOUT_S, env=self.environment)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        # A build that counts coverage may say something of counts that an older one has left.
        said = "".join(line for line in done.stderr.splitlines(keepends=True) if not line.startswith("libgcov"))
        self.assertEqual(said == "", code == 0, said)
        return done.stdout if code == 0 else said

    def objects(self, *arguments):
        return [json.loads(line) for line in self.bv(*arguments, "--json").splitlines()]

    def test_a_command_its_state_and_its_events(self):
        self.assertEqual(self.bv("ask", "cart/alice", "addItem", '{"sku":"MUG-1","quantity":2}'), "cart/alice is at version 1: item_added\n")
        self.assertIn("25.00 USD", self.bv("get", "cart/alice"))
        self.assertEqual(self.objects("get", "cart/alice")[0]["lines"][0]["quantity"], 2)
        events = self.objects("events", "--entity", "cart/alice")
        self.assertEqual([event["eventType"] for event in events], ["ecommerce.cart.item_added.v1"])
        self.assertEqual(len(self.bv("events", "--type", "product", "--count", "3").splitlines()), 3)

    def test_a_command_with_an_id_has_its_effect_once(self):
        add = ("ask", "cart/carol", "addItem", '{"sku":"MUG-1"}', "--id", "mine")
        self.bv(*add)
        self.assertIn("result of the original command", self.bv(*add))
        self.assertEqual(self.objects("get", "cart/carol")[0]["lines"][0]["quantity"], 1)
        self.assertIn("version_mismatch", self.bv("ask", "cart/carol", "clear", "--if-version", "7", code=1))

    def test_fields_come_from_a_file_as_editors_save_it(self):
        done = subprocess.run([binary(), "ask", "cart/fay", "addItem", "-"], input='\ufeff{"sku": "MUG-1"}\r\n', capture_output=True, text=True,
                              timeout=TIMEOUT_S, env=self.environment)
        self.assertEqual(done.stdout, "cart/fay is at version 1: item_added\n", done.stderr)

    def test_an_order_of_ones_own_id_is_made_once(self):
        self.bv("ask", "cart/gus", "addItem", '{"sku":"MUG-1"}')
        checkout = ("ask", "cart/gus", "checkout", '{"orderId":"o-gus"}')
        made = self.objects(*checkout)[0]
        self.assertEqual((made["orderId"], made["location"]), ("o-gus", "/api/orders/o-gus"))
        self.assertEqual(self.objects("get", "order/o-gus")[0]["customer"], "gus")
        self.assertIn("result of the original command", self.bv(*checkout))
        self.bv("ask", "cart/hal", "addItem", '{"sku":"MUG-1"}')
        self.assertIn("order_exists", self.bv("ask", "cart/hal", "checkout", '{"orderId":"o-gus"}', code=1))

    def test_a_slip_ends_with_2_and_a_refusal_with_1(self):
        self.assertIn("did you mean 'addItem'?", self.bv("ask", "cart/alice", "addItme", code=2))
        self.assertIn("quantity", self.bv("ask", "cart/alice", "addItem", '{"sku":"MUG-1","quantity":99}', code=2))
        self.assertIn("product_unknown", self.bv("ask", "cart/alice", "addItem", '{"sku":"NONE"}', code=1))
        self.assertEqual(json.loads(self.bv("get", "cart/nobody", "--json", code=1))["error"]["code"], "not_found")
        self.assertRegex(self.bv("get", "cart/alice", "--connect", "127.0.0.1:1", code=1), "node_unreachable.*RPC port")
        self.assertIn("omit the scheme", self.bv("get", "cart/alice", "--connect", "http://127.0.0.1:8080", code=2))
        self.assertIn("the port is missing", self.bv("get", "cart/alice", "--connect", "127.0.0.1", code=2))
        self.assertIn("remove everything after the port", self.bv("get", "cart/alice", "--connect", "127.0.0.1:8080/", code=2))
        self.assertIn("a number of seconds, such as 5\n", self.bv("get", "cart/alice", "--timeout", "5s", code=2))

    def test_a_place_in_the_environment_that_is_none_is_told(self):
        done = subprocess.run([binary(), "get", "cart/alice"], capture_output=True, text=True, timeout=TIMEOUT_S,
                              env={**self.environment, "BV_NODE_DATA_DIR": f'"{self.environment["BV_NODE_DATA_DIR"]}"'})
        self.assertEqual(done.returncode, 2)
        self.assertIn("BV_NODE_DATA_DIR", done.stderr)

    def test_sagas_are_listed_and_one_that_runs_is_no_dead_letter(self):
        self.bv("ask", "cart/dave", "addItem", '{"sku":"MUG-1"}')
        saga = "checkout-" + self.objects("ask", "cart/dave", "checkout")[0]["orderId"]
        with subprocess.Popen([binary(), "get", f"saga/{saga}", "--watch", "--json"], stdout=subprocess.PIPE, text=True, env=self.environment) as watch:
            ended = next(status for status in (json.loads(line)["status"] for line in watch.stdout) if status != "running")
            watch.send_signal(signal.SIGINT)
        self.assertEqual(ended, "completed")
        self.assertIn(saga, [row["id"] for row in self.objects("sagas", "--status", "completed")])
        self.assertEqual(self.bv("deadletters", "list"), "none\n")
        self.assertIn("completed", self.bv("deadletters", "show", saga))
        self.assertIn("saga_not_parked", self.bv("deadletters", "redrive", saga, code=1))

    def test_events_are_followed_as_they_come(self):
        with subprocess.Popen([binary(), "events", "--follow", "--entity", "cart/erin", "--count", "2", "--json"], stdout=subprocess.PIPE, text=True,
                              env=self.environment) as follow:
            # It is not known when it has begun: what comes is added until it has seen enough.
            while follow.poll() is None:
                self.bv("ask", "cart/erin", "clear")
                self.bv("ask", "cart/erin", "addItem", '{"sku":"MUG-1"}')
            seen = [json.loads(line) for line in follow.stdout]
        self.assertEqual(follow.returncode, 0)
        self.assertEqual({event["partitionKey"] for event in seen}, {"cart/erin"})
        self.assertEqual(len(seen), 2)

    def test_over_tls_only_a_node_whose_authority_is_trusted_is_spoken_to(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        where = Path(folder.name)
        for authority in ("ca", "other"):
            self.bv("admin", "ca", "init", "--folder", where / authority)
        self.bv("admin", "ca", "issue", "--ca", where / "ca", "--node", "node-1", "--host", "127.0.0.1", "--out", where / "certs")
        node = Node(where, {"BV_RPC_CERTIFICATE": where / "certs/node-1.crt", "BV_RPC_KEY": where / "certs/node-1.key"})
        self.addCleanup(node.close)
        node.start()
        listening = next(line for line in map(json.loads, node.log.splitlines()) if line["message"] == "listening")
        get = ("get", "inventory/MUG-1", "--tls-name", "node-1", "--connect", listening["address"])
        self.assertIn("MUG-1", self.bv(*get, "--ca", where / "ca/ca.crt"))
        self.assertIn("node_unreachable", self.bv(*get, "--ca", where / "other/ca.crt", code=1))
        self.assertIn("node_unreachable", self.bv(*get, code=1))


if __name__ == "__main__":
    unittest.main()
