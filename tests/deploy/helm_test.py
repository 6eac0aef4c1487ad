"""The Helm procedures of docs/operating/kubernetes.md, against a real API server and its controllers."""
import unittest

from control_plane import ControlPlaneCase, require_programs
from local import ROOT

CHART = ROOT / "deploy/helm/bitvelocity"
OLD, NEW = "registry.example/bitvelocity:1", "registry.example/bitvelocity:2"


class helm_test(ControlPlaneCase):
    @classmethod
    def setUpClass(cls) -> None:
        require_programs("helm")
        super().setUpClass()

    def helm(self, *arguments: object, code: int = 0) -> str:
        return self.namespace.run("helm", "--namespace", self.namespace.name, *arguments, code=code, pods_start=False)

    def install(self, *values: str) -> None:
        self.helm("install", "bv", CHART, "--set", ",".join([f"image={OLD}", "auth.url=https://shop.example:8443", *values]))
        self.namespace.wait_for_rollout()

    def upgrade(self, values: str, code: int = 0) -> str:
        return self.helm("upgrade", "bv", CHART, "--reuse-values", "--set", values, code=code)

    def test_install_creates_three_restricted_pods_and_uninstall_keeps_their_volumes(self) -> None:
        self.install()
        self.assertEqual(sorted(self.namespace.objects("pods")), ["bv-0", "bv-1", "bv-2"])
        self.assertEqual(sorted(self.namespace.objects("services")), ["bv", "bv-nodes"])
        self.assertEqual(self.namespace.ingresses(), {})
        self.helm("uninstall", "bv")
        self.plane.wait_for("the pods are deleted", lambda: not self.namespace.objects("pods"))
        claims = self.namespace.objects("persistentvolumeclaims")
        self.assertEqual({name: claim["metadata"].get("deletionTimestamp") for name, claim in claims.items()},
                         {"data-bv-0": None, "data-bv-1": None, "data-bv-2": None})

    def test_a_canary_replaces_only_the_last_pod_and_the_others_follow(self) -> None:
        self.install()
        before = self.namespace.pod_ids()
        self.upgrade(f"image={NEW},partition=2")
        self.namespace.wait_for_rollout()
        self.assertEqual((self.namespace.images(), self.namespace.pod_ids()[:2]), ([OLD, OLD, NEW], before[:2]))
        self.upgrade("partition=0")
        self.namespace.wait_for_rollout()
        self.assertEqual(self.namespace.images(), [NEW] * 3)

    def test_adding_a_node_restarts_no_pod(self) -> None:
        self.install()
        before = self.namespace.pod_ids()
        self.upgrade("nodes=4")
        self.namespace.wait_for_rollout()
        self.assertEqual(self.namespace.pod_ids()[:-1], before)

    def test_the_budget_allows_one_eviction_at_a_time(self) -> None:
        self.install()
        self.plane.wait_for("the budget counts all pods",
                            lambda: self.namespace.objects("poddisruptionbudgets", "policy")["bv"]["status"]["currentHealthy"] == 3)
        statuses = [self.plane.request("POST", f"{self.namespace.core}/pods/{pod}/eviction",
                                       {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})[0] for pod in ("bv-0", "bv-1")]
        self.assertEqual(statuses, [201, 429])

    def test_a_new_volume_size_needs_a_new_stateful_set_which_adopts_the_pods(self) -> None:
        self.install()
        before = self.namespace.pod_ids()
        self.assertIn("Forbidden", self.upgrade("storage.size=40Gi", code=1))
        self.plane.call("DELETE", self.namespace.stateful_set_path + "?propagationPolicy=Orphan")
        self.plane.wait_for("the StatefulSet is deleted", lambda: not self.namespace.objects("statefulsets", "apps"))
        self.upgrade("storage.size=40Gi")
        self.namespace.wait_for_rollout()
        (template,) = self.plane.call("GET", self.namespace.stateful_set_path)["spec"]["volumeClaimTemplates"]
        self.assertEqual((template["spec"]["resources"]["requests"]["storage"], self.namespace.pod_ids()), ("40Gi", before))

    def test_the_api_server_accepts_the_ingress_the_zones_and_the_restore_container(self) -> None:
        self.install("ingress.enabled=true", "ingress.tlsSecret=shop-tls", "spreadZones=true", "restore.from=s3://backups/shop/latest",
                     "backup.url=s3://backups/new", "env[0].name=AWS_REGION", "env[0].value=eu-west-1")
        ingress = self.namespace.ingresses()["bv"]["spec"]
        self.assertEqual(ingress["tls"], [{"hosts": ["shop.example"], "secretName": "shop-tls"}])
        backend = ingress["rules"][0]["http"]["paths"][0]["backend"]["service"]
        self.assertEqual([port["name"] for port in self.namespace.objects("services")[backend["name"]]["spec"]["ports"]], [backend["port"]["name"]])
        pod = self.namespace.objects("pods")["bv-0"]["spec"]
        self.assertEqual([rule["topologyKey"] for rule in pod["topologySpreadConstraints"]], ["topology.kubernetes.io/zone"])
        self.assertEqual([container["name"] for container in pod["initContainers"]], ["keys", "restore"])
        self.assertIn({"name": "AWS_REGION", "value": "eu-west-1"}, pod["initContainers"][1]["env"])
        self.assertIn({"name": "BV_BACKUP_CONTINUOUS", "value": "true"}, pod["containers"][0]["env"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
