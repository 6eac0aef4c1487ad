"""`bv admin doctor` finds each danger on real nodes, and finds nothing after its remedy."""
# covers: tools/cli/maintenance/doctor_command.cpp, tools/server/node/doctor_facts.cpp, tools/server/node/doctor/file_facts.cpp
# covers: tools/server/node/operations/doctor_operation.cpp, tools/server/node/doctor/fact_collector.cpp
import json
import shutil
import signal
import subprocess
import unittest
from datetime import datetime, timedelta, timezone
from pathlib import Path

from bv_node import FIXTURE, Node, eventually, long_only, suspend, temporary_folder
from cluster import Cluster, admin
from regions import Regions, run_bv


def examine(node, *options):
    """Ignores a nearly full disk of the machine that runs the test."""
    done = run_bv(node, "admin", "doctor", "--ignore", "disk_nearly_full", "--json", *options)
    assert done.stdout, done.stderr
    report = json.loads(done.stdout)
    assert done.returncode == (1 if report["findings"] else 0), done
    return report


def findings(node, *options):
    return {"@".join([finding["code"], *finding["nodes"]]) for finding in examine(node, *options)["findings"]}


def codes(node, *options):
    return {finding.partition("@")[0] for finding in findings(node, *options)}


class DoctorTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))

    def started(self, deployment):
        self.addCleanup(deployment.close)
        return deployment.start()

    def back_up(self, node):
        admin("backup", "--data-dir", node.folder / "data", "--to", self.folder / "backup")

    def test_a_single_node(self):
        config = self.folder / "node.toml"
        config.write_text("[cluster]\nshards = 2\n")
        node = self.started(Node(self.folder / "node", dict(FIXTURE), config=config))
        self.assertEqual(findings(node), {"no_recent_backup"})
        self.assertEqual(findings(node, "--ignore", "no_recent_backup"), set())
        text = run_bv(node, "admin", "doctor").stdout
        self.assertRegex(text, r"no_recent_backup: no backup is known\n +remedy: run `bv admin backup")
        self.assertIn("the days left are not known", text)
        self.assertEqual(run_bv(node, "admin", "doctor", "--disk-days", 0).returncode, 2)

        self.back_up(node)
        node.kill()
        self.assertIn("no_node", run_bv(node, "admin", "doctor").stderr)
        self.assertEqual(findings(node.start()), set())

        config.write_text("[cluster]\nshards = 2\n[node]\nthreads = 3\n")
        self.assertEqual(codes(node), {"setting_ignored"})

        now, hourly_bytes = datetime.now(timezone.utc), shutil.disk_usage(self.folder).free // 84  # full in 3.5 days
        samples = [f"{(now - timedelta(hours=7 - hour)).isoformat()} {hour * hourly_bytes}\n" for hour in range(7)]
        (node.folder / "data/disk-history").write_text("".join(samples))
        self.assertRegex(run_bv(node, "admin", "doctor").stdout, r"disk_(full_soon|nearly_full) on node-1: .* MB per day: 3\n")

    def test_one_member_reports_for_the_whole_cluster(self):
        a, b, c = self.started(Cluster(self.folder, shards=2, settings=FIXTURE)).nodes.values()
        self.back_up(b)
        self.assertEqual(findings(a), set())
        renew = ("ca", "renew", "--ca", self.folder / "ca", "--certificate", self.folder / "certs/c.crt")
        admin(*renew, "--days", 3)
        self.assertEqual(findings(a), {"certificate_expiring@c"})
        admin(*renew)
        self.assertEqual(findings(a), set())
        self.assertIn("authority_expiring@a@b@c", findings(a, "--certificate-days", 10000))
        (c.folder / "data/cluster.json").unlink()
        self.assertEqual(findings(a), {"identity_missing@c"})
        c.kill()
        eventually("only the dead member is reported", lambda: findings(a) == {"member_unreachable@c"})
        self.assertIn(("node", ["c"]), [(entry["check"], entry["nodes"]) for entry in examine(a)["unchecked"]])

    @long_only
    def test_one_replica_and_a_suspended_member(self):
        a, _, c = self.started(Cluster(self.folder, shards=3, replicas=1, settings=FIXTURE)).nodes.values()
        self.back_up(a)
        self.assertEqual(findings(a), {"too_few_voters"})
        suspend(c.process.pid)
        try:
            self.assertLessEqual({"member_unreachable@c", "shard_without_leader"}, findings(a))
        finally:
            c.process.send_signal(signal.SIGCONT)
        eventually("the member is back", lambda: findings(a) == {"too_few_voters"})
        admin("replicas", 3, "--data-dir", a.folder / "data")
        eventually("only the configs are outdated", lambda: findings(a) == {"replicas_differ@a@b@c"})

    @long_only
    def test_the_ca_of_outgoing_connections(self):
        authority = self.folder / "ca.crt"

        def issue(days):
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=ca", "-days", str(days),
                            "-keyout", self.folder / "ca.key", "-out", authority], check=True, capture_output=True, timeout=60)

        issue(3)
        node = self.started(Node(self.folder / "node", {**FIXTURE, "BV_OUTBOUND_AUTHORITY": authority}))
        self.back_up(node)
        self.assertEqual(codes(node), {"authority_expiring"})
        issue(150_000)  # beyond the range of a timestamp
        self.assertEqual(codes(node), set())
        authority.unlink()
        self.assertIn("certificate_unreadable", codes(node))

    @long_only
    def test_a_follower_without_a_majority(self):
        regions = self.started(Regions(self.folder, size=3, shards=2, **FIXTURE))
        asked = (regions.east.first, regions.west.first)
        self.back_up(regions.east.first)
        for node in asked:
            eventually("the region is healthy", lambda: not findings(node))
        for node in regions.west.nodes[1:]:
            node.kill()
        for node in asked:
            eventually("the follower is reported", lambda: {"follower_not_promotable", "member_unreachable"} <= codes(node))


if __name__ == "__main__":
    unittest.main(verbosity=2)
