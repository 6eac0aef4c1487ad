"""`bv repl` at a terminal, as somebody who types sees it: completion, chunks of several lines, Ctrl-C, history, and a node that goes and comes back."""
import shlex
import subprocess
import unittest
from pathlib import Path

from bv_node import Node, binary, temporary_folder
from checked import Checked
from screen import Screen


class terminal_test(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def repl(self, *arguments, **how):
        screen = Screen(shlex.join([str(binary()), "repl", *arguments]), **how)
        self.addCleanup(screen.close)
        screen.prompt()
        return screen

    def test_what_is_typed_is_completed_answered_and_cancelled(self):
        screen = self.repl("--embedded")
        screen.wait_for(", as dev. Type :help")

        # Completion: a type, an id that was seen, a command, its fields with what the contract says of them.
        screen.enter('cart("alice"):add_item{sku = "MUG-1", quantity = 2}')
        screen.wait_for("itemAdded")
        screen.prompt()
        screen.type("car")
        screen.key("Tab")
        screen.wait_for('bv> cart("', last_line=True)
        screen.key("Tab")
        screen.wait_for('bv> cart("alice")', last_line=True)
        screen.type(":set")
        screen.key("Tab")
        screen.wait_for('bv> cart("alice"):set_quantity{', last_line=True)
        screen.key("Tab")
        listed = screen.wait_for("number · 1 to 10")
        self.assertIn("\n  sku ", listed)
        screen.wait_for('bv> cart("alice"):set_quantity{', last_line=True)

        # Ctrl-C gives up the line, then what runs; the session goes on.
        screen.key("C-c")
        screen.prompt()
        screen.enter('print("it waits") sleep(1000)')
        screen.wait_for("\nit waits")
        screen.key("C-c")
        screen.wait_for("interrupted")
        screen.prompt()

        # A chunk of several lines, and the same from the history with one key.
        for line in ("for i = 1, 2 do", '  print("Tür", i * 21)'):
            screen.enter(line)
            screen.wait_for("..>", last_line=True)
        screen.enter("end")
        screen.wait_for("Tür     42")
        screen.prompt()
        screen.key("Up")
        screen.wait_for("bv> for i = 1, 2 do\n")
        screen.key("Enter")
        screen.prompt()
        self.assertEqual(screen.text().count("Tür     42"), 2)

        screen.key("C-d")
        screen.wait_for("ended with 0")

    def test_what_is_typed_has_its_colours(self):
        screen = self.repl("--embedded", settings={"NO_COLOR": ""})
        screen.type('print("x", 12')
        screen.wait_for('\x1b[32m"x"', styled=True)
        screen.wait_for("\x1b[36m12", styled=True)
        screen.key("BSpace")
        screen.type("3)")
        screen.key("Enter")
        screen.wait_for("\nx       13")

    def test_a_session_becomes_a_scenario_that_the_simulator_replays(self):
        screen = self.repl("--embedded", width=160)
        scenario = f"{self.folder}/mine.toml"
        screen.enter(f":record --scenario {scenario}")
        screen.wait_for("recording a scenario")
        screen.enter('cart("alice"):add_item{sku = "MUG-1", quantity = 2}')
        screen.wait_for("itemAdded")
        screen.prompt()
        screen.enter('o = order(cart("alice"):checkout().order_id) return await(o, function(o) return o.status == "paid" end).status')
        screen.wait_for("\npaid")
        screen.prompt()
        screen.enter(":record off")
        screen.wait_for("is complete")
        text = Path(scenario).read_text()
        self.assertIn('command = "checkout"', text)
        self.assertIn('in = ["paid"]', text)
        self.assertNotIn("omitted from the expectations", screen.text())
        replay = subprocess.run([binary(), "sim", "run", scenario, "--out", self.folder], capture_output=True, text=True, timeout=60)
        self.assertEqual(replay.returncode, 0, replay.stdout + replay.stderr)

    def test_the_banner_names_no_principal_that_a_token_overrides(self):
        node = Checked.at(Path(self.folder))
        self.addCleanup(node.close)
        node.start()
        address = f"{self.folder}/data/rpc.sock"
        self.repl("--connect", address, "--token", node.key("adm", "--role", "admin"), width=200).wait_for(", as the token's principal. Type :help")

    def test_a_node_that_goes_and_comes_back_is_told_and_the_session_goes_on(self):
        node = Node(self.folder)
        node.start()
        self.addCleanup(node.close)
        screen = self.repl("--connect", f"{self.folder}/data/rpc.sock")
        screen.enter("mine = 42")
        screen.prompt()
        node.kill()
        screen.wait_for("no connection to")
        screen.enter('cart("alice").version')  # it waits for the node
        node.start()
        screen.wait_for("reconnected")
        screen.prompt()
        screen.enter("mine")
        screen.wait_for("\n42")


if __name__ == "__main__":
    unittest.main()
