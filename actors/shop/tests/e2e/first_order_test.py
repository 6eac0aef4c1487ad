"""The first stage of the quickstart delivers an order."""
# covers: tools/first_order/main.cpp
import subprocess
import unittest

from bv_node import ROOT, binary, temporary_folder


class FirstOrderTest(unittest.TestCase):
    def test_the_demo_is_delivered_and_the_node_stops_at_the_end_of_its_input(self):
        program = binary().parent / "tools/first_order/first_order"
        with temporary_folder() as folder, subprocess.Popen([program, folder], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as node:
            demo = subprocess.run([ROOT / "tools/demo", node.stdout.readline().strip()], capture_output=True, text=True)
        self.assertIn("is DELIVERED", demo.stdout, demo.stderr)
        self.assertEqual(node.returncode, 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
