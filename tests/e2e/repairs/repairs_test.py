"""An operator repairs parked runs with `bv deadletters`: one at a time and as a filtered set, with an audit record."""
# covers: tools/cli/sagas/repair_commands.cpp
import json
import os
import pty
import subprocess
import unittest

from bv_node import Node, binary, eventually
from checked import Checked, bearer
from mock_service import Request, Response
from workflow_case import workflow_case

ORDER = """
saga("order", {
  input = {id = "text"},
  run = function(run, input)
    run:call(http("provider", "POST", {"charges"}), {name = "charge",
      compensate = function(charge) return http("provider", "POST", {"voids", charge.json.id}) end})
    run:call(http("provider", "POST", {"jobs", input.id}), {name = "courier " .. input.id, attempts = 1,
      compensate = http("provider", "DELETE", {"jobs", input.id}) --[[accepts]]})
  end})

saga("payout", {
  input = {final = "boolean"},
  run = function(run, input)
    run:call(http("provider", "POST", {"charges"}), {compensate = http("provider", "POST", {"voids", "c1"})})
    if input.final then run:point_of_no_return() else error("a bug") end
    return run:call(http("provider", "POST", {"transfers"}), {name = "transfer"}).json
  end})
"""


def provider(request: Request) -> Response:
    """The courier's service is down, and does not know the job that it failed to create."""
    if request.path.startswith("/jobs/"):
        return Response(503 if request.method == "POST" else 404)
    return Response(422) if request.path == "/transfers" else Response(200, b'{"id": "c1"}')


class repairs_case(workflow_case):
    def setUp(self) -> None:
        super().setUp()
        self.mock.respond = provider
        self.deploy(ORDER)

    def parked_order(self, business_id: str) -> str:
        run = self.start("order", business_id, id=business_id)
        self.rests(run, "parked")
        return run

    def repairs_of(self, run: str) -> list[str]:
        repairs: list[str] = self.lines("deadletters", "show", run)[0]["repairs"]
        return repairs


class repairs_test(repairs_case):
    def test_a_skipped_compensation_lets_the_earlier_ones_run(self) -> None:
        run = self.parked_order("a")
        self.assertEqual(self.requests(), ["POST /charges", "POST /jobs/a", "DELETE /jobs/a"])
        self.assertEqual(self.repairs_of(run), ["redrive", "skip", "discard"])
        self.assertRegex(self.bv("deadletters", "show", run).stderr, r"\n  skip +go on with the remaining compensations\n")
        self.assertIn("--reason is required", self.bv("deadletters", "skip", run, code=2).stderr)
        self.assertIn("redrive or skip it", self.bv("deadletters", "compensate", run, "--reason", "wrong", code=1).stderr)
        self.bv("deadletters", "skip", run, "--reason", "no job", "--dry-run")
        self.assertEqual(self.state(run)["status"], "parked")

        self.bv("deadletters", "skip", run, "--reason", "no job", "--user", "boss")
        self.rests(run, "compensated")
        self.assertEqual(self.requests()[3:], ["POST /voids/c1"])
        [skipped] = [entry for entry in self.timeline(run) if entry["kind"] == "compensationSkipped"]
        self.assertEqual((skipped["name"], skipped["by"]), ("no job", "boss"))
        self.assertIn("saga_not_parked", self.bv("deadletters", "skip", run, "--reason", "again", code=1).stderr)

    def test_a_redrive_uses_a_corrected_compensation_and_accepted_codes(self) -> None:
        corrected, accepted = self.parked_order("a"), self.parked_order("b")
        self.deploy(ORDER.replace('"DELETE", {"jobs"', '"DELETE", {"deliveries"'))
        self.bv("deadletters", "redrive", corrected, "--reason", "new path")
        self.rests(corrected, "compensated")
        self.assertEqual(self.requests()[6:], ["DELETE /deliveries/a", "POST /voids/c1"])
        entries = self.timeline(corrected)
        compensations = [entry for entry in entries if entry.get("attempt", {}).get("compensation")]
        self.assertEqual([(entry["kind"], entry["attempt"]["calls"][0]["action"]) for entry in compensations],
                         [("parked", "DELETE /jobs/a"), ("stepCompensated", "DELETE /deliveries/a"), ("stepCompensated", "POST /voids/c1")])
        self.assertEqual([entry["name"] for entry in entries if entry["kind"] == "redriven"], ["new path"])

        self.deploy(ORDER.replace("--[[accepts]]", ', compensation_accepts = {"http_404"}'))
        self.bv("deadletters", "redrive", accepted)
        self.rests(accepted, "compensated")
        self.rests(self.start("order", "c", id="c"), "compensated")

    def test_a_result_is_supplied_and_a_failed_function_is_compensated(self) -> None:
        final, buggy = self.start("payout", "final", final=True), self.start("payout", "buggy", final=False)
        self.rests(final, "parked")
        self.rests(buggy, "parked")
        self.assertEqual(self.repairs_of(final), ["redrive", "supply", "discard"])
        self.assertEqual(self.repairs_of(buggy), ["redrive", "compensate", "discard"])
        self.mock.requests.clear()

        self.assertIn("must be JSON", self.bv("deadletters", "supply", final, "--reason", "paid", "--result", "{", code=1).stderr)
        self.assertIn("supply one", self.bv("deadletters", "supply", final, "--reason", "paid", code=1).stderr)
        self.assertIn("no run of 'ordre'", self.bv("deadletters", "redrive", "--definition", "ordre", "--yes", code=1).stderr)
        self.bv("deadletters", "supply", final, "--reason", "paid", "--result", "-", text='{"transfer": 7}')
        self.assertEqual(json.loads(self.rests(final, "completed")["output"]), {"transfer": 7})
        [supplied] = [entry for entry in self.timeline(final) if entry["kind"] == "resultSupplied"]
        self.assertEqual(supplied["data"]["body"], {"transfer": 7})
        self.bv("deadletters", "compensate", buggy, "--reason", "give up")
        self.rests(buggy, "cancelled")
        self.assertEqual(self.requests(), ["POST /voids/c1"])

    def test_a_filtered_set_is_previewed_confirmed_and_repaired_once(self) -> None:
        orders = [self.parked_order(f"o{number:03}") for number in range(105)]  # more than one page
        payout = self.start("payout", "final", final=True)
        self.rests(payout, "parked")
        skip = ("deadletters", "skip", "--reason", "no jobs")
        self.assertIn("either saga IDs, or a filter", self.bv(*skip, code=2).stderr)
        self.assertIn("either saga IDs, or a filter", self.bv(*skip, orders[0], "--all", code=2).stderr)
        unconfirmed = self.bv(*skip, "--code", "http_404", code=2)
        self.assertIn("this would skip 105 runs; add --yes", unconfirmed.stderr)
        self.assertRegex(unconfirmed.stdout, r"order-o000 .*courier o000 .*http_404[^$]*and 85 more\n")
        for selection, count in [(("--step", "courier o01*"), 10), (("--version", 2), 0), (("--definition", "order", "--version", 1), 105)]:
            self.assertEqual(self.lines(*skip, *selection, "--dry-run")[-1],
                             {"matched": count, "repaired": count, "changed": 0, "failed": 0, "dryRun": True})
        self.assertNotIn("POST /voids/c1", self.requests())

        *outcomes, totals = self.lines(*skip, "--all", "--yes", code=1)
        self.assertEqual((totals["repaired"], totals["failed"]), (105, 1))
        self.assertEqual((outcomes[-1]["id"], outcomes[-1]["error"]["code"]), (payout, "saga_repair_invalid"))
        for run in orders:
            self.rests(run, "compensated")
        self.assertEqual(self.bv(*skip, "--code", "http_404", "--yes").stdout, "0 matched, 0 repaired, 0 changed meanwhile, 0 failed\n")
        self.assertEqual(self.requests().count("POST /voids/c1"), 105)

    def test_a_terminal_is_asked_for_confirmation(self) -> None:
        run = self.parked_order("a")
        for answer, code, status in [(b"n\n", 1, "parked"), (b"y\n", 0, "discarded")]:
            keyboard, terminal = pty.openpty()
            self.addCleanup(os.close, keyboard)
            self.addCleanup(os.close, terminal)
            os.write(keyboard, answer)
            done = subprocess.run([binary(), "deadletters", "discard", "--all", "--reason", "obsolete"], env=self.node.environment(),
                                  stdin=terminal, capture_output=True, text=True, timeout=120)
            self.assertIn("discard 1 run? [y/N]", done.stderr)
            self.assertEqual((done.returncode, self.state(run)["status"]), (code, status))


class audit_test(repairs_case):
    node: Checked

    def new_node(self) -> Node:
        return Checked.at(self.folder)

    def test_each_repair_has_an_audit_record_with_the_operator_and_the_reason(self) -> None:
        key = self.node.key("olga", "--role", "admin")
        self.operator = bearer(key)
        skipped, discarded = self.parked_order("a"), self.parked_order("b")
        supplied, compensated = self.start("payout", "final", final=True), self.start("payout", "buggy", final=False)
        for repair, run, event, detail in [("skip", skipped, "repaired", "skip: why skip"), ("redrive", discarded, "redriven", "why redrive"),
                                           ("discard", discarded, "discarded", "why discard"), ("supply", supplied, "repaired", "supply: why supply"),
                                           ("compensate", compensated, "repaired", "compensate: why compensate")]:
            eventually(f"{run} is parked", lambda: self.state(run)["status"] == "parked")
            self.bv("deadletters", repair, run, "--reason", f"why {repair}", "--token", key, *(["--result={}"] if repair == "supply" else []))
            entry = self.node.audited(action=f"sagas.saga.{event}.v1", about=f"saga/{run}", detail=detail)
            self.assertIn("olga", entry["who"])
        self.bv("audit", "verify")

    def test_a_check_without_the_right_to_read_histories_says_so(self) -> None:
        key = self.node.key("olga", "--role", "admin")
        self.operator = bearer(key)
        self.parked_order("a")
        check = ("sagas", "check", "--config", self.node.config, "--token")
        self.assertIn("requires the scope bv_fields:internal", self.bv(*check, key, code=1).stderr)
        deployer = self.node.key("deployer", "--role", "admin", "--scope", "saga:read:any", "--scope", "bv_fields:internal")
        self.assertIn("1 replayed, 0 would break", self.bv(*check, deployer).stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
