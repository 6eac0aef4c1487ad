"""Runs the examples of the REST guide against a node with sample data."""
import unittest

from bv_node import Node, temporary_folder
from page_blocks import follow_page


class rest_guide_test(unittest.TestCase):
    def test_the_examples_print_the_documented_output(self):
        directory = temporary_folder()
        self.addCleanup(directory.cleanup)
        node = Node(directory.name, {"BV_PAYMENTS_APPROVE_PERCENT": 100, "BV_NODE_SAMPLE_DATA": "true"})
        node.start()
        self.addCleanup(node.close)
        self.assertGreaterEqual(follow_page(node, "api/rest.md"), 10)


if __name__ == "__main__":
    unittest.main()
