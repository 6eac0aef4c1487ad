"""Seven nodes hold more data than any one of them. The data is random, so no compression can make it fit."""
import base64
import random
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

from bv_node import Answer, Node, eventually, hosting, long_only, temporary_folder
from cluster import Cluster
from shop import UNDECIDED

NAMES = "abcdefg"
SHARDS = 21
MIB = 1 << 20
PIECE_BYTES = 128 << 10
PATIENCE_S = 120


def piece(number: int) -> str:
    return base64.b64encode(random.Random(number).randbytes(PIECE_BYTES)).decode()


def decided(node: Node, *request: object) -> Answer:
    response: Answer = eventually(f"{request[1]} is decided", lambda: (sent := node.request(*request)).status not in UNDECIDED and sent, PATIENCE_S)
    return response


class SmallDisksTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))

    def limit_disks(self, size_mib: int) -> None:
        for name in NAMES:
            data = self.folder / name / "data"
            data.mkdir(parents=True)
            if subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size_mib}m,mode=700", "bv-e2e", data], capture_output=True).returncode:
                self.skipTest("mounting a small file system is not permitted here")
            self.addCleanup(subprocess.call, ["umount", "-l", data])

    def start(self) -> list[Node]:
        settings = {**hosting(), "BV_LUA_FILES": Path(__file__).with_name("blobs.lua")}
        cluster = self.enterContext(closing(Cluster(self.folder, SHARDS, tuple(NAMES), copies="replicas", settings=settings)))
        return list(cluster.start().nodes.values())

    def write(self, nodes: list[Node], size_mib: int) -> int:
        def write_piece(number: int) -> None:
            node = nodes[number % len(nodes)]
            response = decided(node, "POST", f"/api/actors/blob/{number}/append", {"text": piece(number)},
                               "writer", str(number))
            self.assertTrue(response.ok, response.body)

        pieces = size_mib * MIB // PIECE_BYTES
        with ThreadPoolExecutor(4) as writers:
            list(writers.map(write_piece, range(pieces)))
        return pieces

    def read(self, nodes: list[Node], pieces: int) -> None:
        for number in range(pieces):
            events = decided(nodes[(number + 1) % len(nodes)], "GET", f"/api/actors/blob/{number}/events").json["items"]
            self.assertTrue([event["payload"]["text"] for event in events] == [piece(number)], f"blob {number}")

    def test_each_data_directory_is_smaller_than_the_data(self) -> None:
        size_mib = 32
        nodes = self.start()
        self.read(nodes, self.write(nodes, size_mib))
        for node in nodes:
            self.assertEqual(node.stop(), 0)
        sizes = [sum(file.stat().st_size for file in (node.folder / "data").rglob("*") if file.is_file()) / MIB for node in nodes]
        self.assertLess(max(sizes), size_mib, sizes)
        self.assertGreater(sum(sizes), 3 * size_mib, sizes)

    @long_only
    def test_the_data_is_larger_than_a_disk_and_survives_a_kill_of_all_nodes(self) -> None:
        self.limit_disks(512)
        nodes = self.start()
        pieces = self.write(nodes, 528)
        for node in nodes:
            node.kill()
        for node in nodes:
            node.spawn()
        for node in nodes:
            node.wait_until_ready()
        self.read(nodes, pieces)


if __name__ == "__main__":
    unittest.main()
