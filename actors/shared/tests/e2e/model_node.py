"""A node for the tests of `bv model`, and the files that they give it."""
import csv
import json
import subprocess
import unittest
from pathlib import Path

from bv_node import Node, binary, hosting, temporary_folder


class ModelTest(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.node = Node(self.folder, hosting("wallet"))
        self.addCleanup(self.node.close)
        self.node.start()

    def model(self, *arguments, code=0):
        """The standard output of `bv model ARGUMENTS`, or its standard error if it is expected to fail."""
        done = subprocess.run([binary(), "model", *map(str, arguments)], capture_output=True, text=True, timeout=300,
                              env=self.node.environment())
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout if code == 0 else done.stderr

    def objects(self, *arguments):
        return [json.loads(line) for line in self.model(*arguments, "--json").splitlines()]

    def write_table(self, name, heading, rows):
        with open(self.folder / name, "w", newline="") as file:
            csv.writer(file).writerows([heading, *rows])
        return self.folder / name

    def scores(self, name, version, table):
        self.model("evaluate", name, version, "--csv", table, "--scores", self.folder / "scores.csv")
        return [float(line.split(",")[-1]) for line in (self.folder / "scores.csv").read_text().splitlines()[1:]]
