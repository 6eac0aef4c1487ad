"""Real nodes report settings that have no effect, or that differ between nodes."""
import subprocess
import unittest
from pathlib import Path

from bv_node import FIXTURE, Node, binary, eventually, long_only, temporary_folder
from cluster import Cluster
from ports import free_ports


def output_of(node, *words, exit_code=0):
    done = subprocess.run([binary(), *words], env=node.environment(), cwd=node.folder, capture_output=True, text=True, timeout=60)
    assert done.returncode == exit_code, done
    return done.stdout + done.stderr


def admin(node, command, exit_code=0):
    return output_of(node, "admin", "--data-dir", node.folder / "data", command, exit_code=exit_code)


class settings_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))
        self.config = self.folder / "node.toml"

    def start(self, text, **variables):
        self.config.write_text(text)
        node = Node(self.folder, FIXTURE | variables, config=self.config)
        self.addCleanup(node.close)
        return node.start()

    def test_the_log_the_check_a_reload_and_the_doctor_name_the_same_settings(self):
        text = "cluster.shards = 1\nrates.reads_per_address = 5\nnode.threads = 1\n"
        node = self.start(text, BV_NODE_THREADS=2, BV_STORGE_DURABILITY="os", BV_TLS_CERTIFICATE="")
        self.assertNotIn("BV_NODE_THREADS", admin(node, "doctor", 1))
        self.config.write_text(text.replace("threads = 1", "threads = 3"))
        for report in (node.log, output_of(node, "node", "--config", self.config, "--check"), admin(node, "reload"), admin(node, "doctor", 1)):
            words = " ".join(report.split())
            self.assertIn("node.toml:2: [rates] reads_per_address has no effect, because [auth] mode", words)
            self.assertIn("node.toml:3: [node] threads has no effect, because BV_NODE_THREADS overrides it", words)
            self.assertIn("did you mean BV_STORAGE_DURABILITY?", words)
            self.assertIn("BV_TLS_CERTIFICATE: the variable is empty", words)
        self.config.write_text("cluster.shards = 2\ngraphql.depth_max = 5\n")
        self.assertIn("[graphql] depth_max", admin(node, "doctor", 1))
        reloaded = admin(node, "reload")
        self.assertIn("[cluster] shards has changed, but it applies only at the first start", reloaded)
        self.assertNotRegex(reloaded, "after a restart:.*shards")

    def test_a_reload_raises_the_size_limit_of_grpc_messages(self):
        node = self.start("cluster.shards = 1\nhttp.body_size_bytes_max = 1024\n")
        self.config.write_text("cluster.shards = 1\n")
        self.assertEqual(admin(node, "reload"), "applied: [http] body_size_bytes_max\n")
        message = b"\x7a\x80\x10" + bytes(2048)  # the unknown field 15
        response = node.request("POST", "/grpc.health.v1.Health/Check", b"\0" + len(message).to_bytes(4, "big") + message,
                                headers={"Content-Type": "application/grpc-web"})
        self.assertIn(b"grpc-status: 0", response.body)

    @long_only
    def test_a_changed_start_of_a_connector_is_logged_after_a_restart(self):
        node = self.start(f"cluster.shards = 1\n[amqp]\nbrokers = ['127.0.0.1:{free_ports(1)[0]}']\nusername = 'u'\npassword = 'env:SECRET'\n"
                          "[amqp.out.x]\nevents = ['*']\nexchange = 'e'\n", SECRET="secret")
        eventually("the connector is declared", lambda: "amqp.x" in output_of(node, "connectors", "list"))
        node.close()
        self.assertNotIn("setting_ignored", node.log)
        node.settings["BV_AMQP_OUT_X_START"] = "beginning"
        node.start()
        eventually("the node warns", lambda: "setting_ignored" in node.log)

    def test_nodes_name_a_shared_setting_until_it_is_equal(self):
        cluster = Cluster(self.folder, shards=1, names=("a", "b"), settings=FIXTURE)
        self.addCleanup(cluster.close)
        a, b = cluster.nodes.values()
        a.settings["BV_RETENTION_WAY_BACK"] = "2d"
        cluster.start()
        b.expect_logged("node a and this node differ in [retention] way_back;")
        self.assertIn("[retention] way_back", admin(a, "doctor", 1))
        b.close()
        b.settings["BV_RETENTION_WAY_BACK"] = "48h"
        b.start()
        self.assertNotIn("settings_differ", b.log)
        self.assertNotIn("[retention] way_back", admin(a, "doctor", 1))  # two voters remain a finding


if __name__ == "__main__":
    unittest.main(verbosity=2)
