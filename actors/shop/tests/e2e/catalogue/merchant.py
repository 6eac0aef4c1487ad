"""A merchant with an empty shop of his own, a terminal and a browser."""
import json
import os
import subprocess
import unittest
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from bv_node import Node, binary, hosting, temporary_folder

TIMEOUT_S = 200


class Merchant:
    def __init__(self, test: unittest.TestCase, **settings: str) -> None:
        folder = temporary_folder()
        test.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.node = Node(self.folder, hosting("shop") | {"BV_NODE_SAMPLE_DATA": "false", **settings}).start()
        test.addCleanup(self.node.close)

    def start(self, *arguments: object) -> "subprocess.Popen[bytes]":
        return subprocess.Popen([binary(), "catalog", *map(str, arguments)], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                env={**os.environ, "BV_NODE_DATA_DIR": str(self.folder / "data")})

    def catalog(self, *arguments: object, code: int = 0) -> tuple[bytes, str]:
        """What `bv catalog` prints, and what it remarks."""
        with self.start(*arguments) as process:
            printed, remarked = process.communicate(timeout=TIMEOUT_S)
        assert process.returncode == code, (process.returncode, printed, remarked)
        return printed, remarked.decode()

    def imported(self, *arguments: object, code: int = 0) -> list[Any]:
        """Its faults, and then its counts."""
        return [json.loads(line) for line in self.catalog("import", *arguments, "--json", code=code)[0].splitlines()]

    def file(self, name: str, content: bytes) -> Path:
        (self.folder / name).write_bytes(content)
        return self.folder / name

    def get(self, path: str, **query: object) -> Any:
        answer = self.node.request("GET", f"/api/catalog/{path}?{urlencode(query, doseq=True)}")
        assert answer.status == 200, answer.body
        return answer.json
