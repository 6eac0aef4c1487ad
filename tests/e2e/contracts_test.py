"""`bv contracts` against a real data folder and its backup, before and after the contract that they were written under was another one."""
import json
import re
import subprocess
import unittest
from pathlib import Path

from bv_node import Node, binary, temporary_folder

TIMEOUT_S = 60
# Two events of a product whose names are of one length, so that the folder's file can be made to say that they were numbered the other way round.
SWAPPED = (b"created\0", b"updated\0")


def bv(*arguments, code=0):
    done = subprocess.run([binary(), *map(str, arguments)], capture_output=True, text=True, timeout=TIMEOUT_S)
    assert done.returncode == code, f"bv {' '.join(map(str, arguments))}: exit {done.returncode}\n{done.stdout}\n{done.stderr}"
    return done.stdout + done.stderr


def renumber(folder: Path) -> None:
    """As if who wrote the folder had had another contract."""
    file = folder / "contracts"
    one, other = SWAPPED
    content = file.read_bytes()
    assert one in content and other in content
    file.write_bytes(re.sub(one + b"|" + other, lambda found: other if found.group() == one else one, content))


class contracts_test(unittest.TestCase):
    def setUp(self) -> None:
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.node = Node(self.folder / "node")
        self.addCleanup(self.node.close)
        self.node.start()
        self.data, self.backup = self.node.folder / "data", self.folder / "backup"

    def test_a_folder_and_its_backup_are_compared_before_a_program_takes_them(self) -> None:
        self.assertIn("can read all stored data", bv("contracts", "check", self.data))
        bv("admin", "--data-dir", self.data, "backup", "--to", self.backup)
        self.assertEqual(self.node.stop(), 0)
        self.assertEqual((self.backup / "contracts").read_bytes(), (self.data / "contracts").read_bytes())
        bv("admin", "verify", "--from", self.backup)
        bv("admin", "restore", "--from", self.backup, "--data-dir", self.folder / "again")
        self.assertEqual((self.folder / "again" / "contracts").read_bytes(), (self.data / "contracts").read_bytes())
        self.assertIn("can read all stored data", bv("contracts", "check", self.backup))

        renumber(self.data)
        told = bv("contracts", "check", self.data, code=1)
        self.assertIn("product.Event.updated would be read as created", told)
        self.assertIn("product.Event.updated would be read as created", json.loads(bv("contracts", "check", "--json", self.data, code=1))["misread"])
        self.node.spawn()
        self.assertEqual(self.node.process.wait(TIMEOUT_S), 1)
        self.node.expect_logged("contract_changed")
        self.node.process = None  # it ended as it should

        # A backup whose contracts were changed is not as it was made.
        renumber(self.backup)
        self.assertIn("backup_damaged", bv("admin", "verify", "--from", self.backup, code=1))

    def test_what_a_program_would_misread_it_does_not_restore(self) -> None:
        self.assertEqual(self.node.stop(), 0)
        renumber(self.data)
        (self.data / "contracts").rename(self.folder / "contracts")
        self.node.start()
        # The running node does not look at it again.
        (self.folder / "contracts").replace(self.data / "contracts")
        bv("admin", "--data-dir", self.data, "backup", "--to", self.backup)
        for command in (("verify",), ("restore", "--data-dir", self.folder / "none")):
            self.assertIn("contract_changed", bv("admin", *command, "--from", self.backup, code=1))
        self.assertFalse((self.folder / "none").exists())

    def test_a_folder_of_a_version_that_kept_no_contracts_is_fine_and_what_is_no_folder_is_not(self) -> None:
        self.assertEqual(self.node.stop(), 0)
        (self.data / "contracts").unlink()
        self.assertIn("has no record of its contracts", bv("contracts", "check", self.data))
        self.assertIn("no_data_folder", bv("contracts", "check", self.folder, code=2))
        bv("contracts", "check", code=2)

    def test_what_the_program_knows_is_listed(self) -> None:
        self.assertIn("product\n  events created updated removed", bv("contracts", "show"))
        self.assertEqual(bv("contracts", "show", "--json", self.data).splitlines()[0], bv("contracts", "show", "--json").splitlines()[0])


if __name__ == "__main__":
    unittest.main(verbosity=2)
