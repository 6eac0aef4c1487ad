"""The runs that 7629ad82 left waiting finish (tests/released/write_runs.py)."""
import json
import tarfile
import unittest
from pathlib import Path

from workflow_case import workflow_case

ARCHIVE = Path(__file__).resolve().parents[2] / "released/1/7629ad82/runs.tar.xz"


class released_runs_test(workflow_case):
    applications = {"BV_NODE_SAMPLE_DATA": "false"}

    def test_every_run_finishes_and_a_repeated_call_keeps_its_key(self) -> None:
        with tarfile.open(ARCHIVE) as archive:
            archive.extractall(self.folder)
        self.deploy((self.folder / "node.lua").read_text())
        for run in ("trip-signal", "leg-1", "approval-1"):
            self.bv("sagas", "signal", run, "go", "late")
        results = {"signal": "late", "timeout": "timed out", "sleep": "early", "child": {"number": 2}, "retry": 2}
        for wait, result in results.items():
            self.assertEqual(json.loads(self.rests(f"trip-{wait}", "completed")["output"]), {"result": result})
        self.rests("approval-1", "completed")

        self.rests("trip-parked", "parked")
        self.bv("deadletters", "skip", "trip-parked", "--reason", "the hotel has no such booking")
        self.rests("trip-parked", "compensated")

        earlier_keys = json.loads((self.folder / "keys.json").read_text())
        keys = {name: request.headers["Idempotency-Key"] for name, request in zip(self.requests(), self.mock.requests)}
        repeated = keys.keys() & earlier_keys.keys()
        self.assertEqual({name: keys[name] for name in repeated}, {name: earlier_keys[name] for name in repeated})
        self.assertEqual(repeated - {"POST /trip-retry/seat"}, {"POST /trip-retry/busy"})
        self.assertCountEqual([name for name in self.requests() if name not in repeated],
                              [*(f"POST /trip-{wait}/confirm" for wait in results), "DELETE /trip-parked/charge"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
