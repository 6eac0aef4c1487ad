"""deploy/alertmanager.yml: its routes under amtool, and its inhibitions in a real Alertmanager."""
import re
import unittest
from contextlib import closing

import yaml

from local import ROOT, folder_for, output_of  # first: it extends the import path

from bv_node import REQUEST_TIMEOUT_S, Connection, eventually
from prometheus import MISSING, PROGRAMS, RULE_FILES, WITH_TEMPLATES, Alertmanager

CONFIG = ROOT / "deploy/alertmanager.yml"
SEVERITIES = {rule["alert"]: rule["labels"]["severity"] for path in RULE_FILES
              for group in yaml.safe_load(path.read_text())["groups"] for rule in group["rules"] if "alert" in rule}
# A critical alert, a warning that it mutes, and the labels besides `job` that identify their common problem.
INHIBITIONS = [
    ("NodeDown", "MemberNotReached", []),
    ("NodeDown", "FollowerBehind", []),
    ("DiskNearlyFull", "DiskFullSoon", ["instance"]),
    ("CertificateEnds", "CertificateEndsSoon", ["instance", "certificate"]),
    ("ConnectorFailing", "ConnectorLagging", ["connector"]),
    ("ConnectorPositionLost", "ConnectorStalled", ["connector"]),
    ("BackupLagging", "BackupFailing", []),
    ("BackupOverdue", "BackupFailing", []),
    ("MqttPartitionFull", "MqttPartitionNearLimit", []),
    ("ErrorBudgetBurnFast", "ErrorBudgetBurnSlow", ["slo"]),
]


def alert(name: str, labels: dict[str, str]) -> dict[str, str]:
    return {"alertname": "BitVelocity" + name, "severity": SEVERITIES["BitVelocity" + name], **labels}


@unittest.skipIf(MISSING, MISSING)
class alertmanager_test(unittest.TestCase):
    def amtool(self, *arguments: object) -> str:
        return output_of(*WITH_TEMPLATES, PROGRAMS / "amtool", *arguments).strip()

    def test_amtool_accepts_the_config(self) -> None:
        self.amtool("check-config", CONFIG)

    def test_critical_alerts_page_and_all_others_become_tickets(self) -> None:
        self.assertEqual(set(SEVERITIES.values()), {"critical", "warning"})
        for severity, receiver in {"critical": "page", "warning": "ticket", "unknown": "ticket"}.items():
            self.assertEqual(self.amtool("config", "routes", "test", f"--config.file={CONFIG}", f"severity={severity}"), receiver)

    def test_inhibitions_name_existing_critical_alerts_as_sources_and_warnings_as_targets(self) -> None:
        for rule in yaml.safe_load(CONFIG.read_text())["inhibit_rules"]:
            for side, severity in {"source_matchers": "critical", "target_matchers": "warning"}.items():
                self.assertEqual({SEVERITIES.get(name) for name in re.findall(r"BitVelocity\w+", str(rule[side]))}, {severity}, rule)

    def test_a_critical_alert_mutes_only_the_warning_about_the_same_problem(self) -> None:
        muted, active = [], []
        for number, (critical, warning, names) in enumerate(INHIBITIONS):
            labels = {name: f"case-{number}" for name in ["job", *names]}
            muted.append(alert(warning, labels))
            active += [alert(critical, labels), *(alert(warning, {**labels, name: f"other-{number}"}) for name in labels)]
        server = self.enterContext(closing(Alertmanager(folder_for(self))))
        (server.folder / "config.yml").write_text(CONFIG.read_text())
        server.start()
        with Connection(server.port, REQUEST_TIMEOUT_S) as connection:
            self.assertTrue(connection.request("POST", "/api/v2/alerts", [{"labels": labels} for labels in muted + active]).ok)

        def inhibited() -> list[dict[str, str]]:
            return [received["labels"] for received in server.alerts() if received["status"]["inhibitedBy"]]

        eventually("the warnings are muted", lambda: len(inhibited()) >= len(muted))
        self.assertCountEqual(inhibited(), muted)


if __name__ == "__main__":
    unittest.main(verbosity=2)
