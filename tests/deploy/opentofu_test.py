"""deploy/opentofu, applied to a real API server. The Helm provider comes from conda-forge, so no registry is contacted."""
import json
import re
import shutil
import unittest
from typing import Any

from control_plane import PROGRAMS, ControlPlaneCase, Namespace, require_programs
from local import ROOT, folder_for

OLD, NEW = "registry.example/bitvelocity:1", "registry.example/bitvelocity:2"
PLAN_HAS_CHANGES = 2
PROVIDER = PROGRAMS / "plugins/registry.terraform.io/hashicorp/helm"


class opentofu_test(ControlPlaneCase):
    @classmethod
    def setUpClass(cls) -> None:
        require_programs("tofu")
        if not PROVIDER.is_dir():
            raise unittest.SkipTest("the Helm provider is missing: `tools/test --group conda` fetches it with micromamba")
        super().setUpClass()
        # OpenTofu resolves hashicorp/helm to its own registry's name, so the local mirror needs that path.
        shutil.copytree(PROVIDER, cls.plane.folder / "plugins/registry.opentofu.org/hashicorp/helm")

    def setUp(self) -> None:
        super().setUp()
        self.deploy = folder_for(self)
        working_files = shutil.ignore_patterns(".terraform*", "*.tfstate*", "*.auto.tfvars", "terraform.tfvars")
        for name in ("opentofu", "helm"):
            shutil.copytree(ROOT / "deploy" / name, self.deploy / name, ignore=working_files)
        self.root = self.deploy / "opentofu/root"

    def tofu(self, command: str, *arguments: object, code: int = 0, pods_start: bool = True) -> str:
        """The output is on one line, because OpenTofu wraps its messages."""
        output = self.namespace.run("tofu", f"-chdir={self.root}", command, "-no-color", *arguments, code=code, pods_start=pods_start)
        return " ".join(output.split())

    def initialize(self) -> None:
        self.tofu("init", f"-plugin-dir={self.plane.folder / 'plugins'}")

    def provider(self) -> dict[str, Any]:
        return {"terraform": {"required_providers": {"helm": {"source": "hashicorp/helm"}}},
                "provider": {"helm": {"kubernetes": {"config_path": str(self.plane.kubeconfig)}}}}

    def configure(self, **inputs: Any) -> None:
        """Writes a root configuration that calls the module with these inputs."""
        is_new = not self.root.exists()
        self.root.mkdir(exist_ok=True)
        module = {"source": "../cluster", "namespace": self.namespace.name, "image": OLD, "url": "https://shop.example", **inputs}
        (self.root / "main.tf.json").write_text(json.dumps({**self.provider(), "module": {"bitvelocity": module}}))
        if is_new:
            self.initialize()

    def apply(self, **inputs: Any) -> None:
        self.configure(**inputs)
        self.tofu("apply", "-auto-approve")
        self.namespace.wait_for_rollout()

    def node_variables(self) -> dict[str, Any]:
        variables = self.namespace.objects("pods")["bv-0"]["spec"]["containers"][0]["env"]
        return {variable["name"]: variable.get("value", variable.get("valueFrom")) for variable in variables}

    def test_the_files_are_formatted(self) -> None:
        self.root = self.deploy / "opentofu"
        self.assertEqual(self.tofu("fmt", "-check", "-diff", "-recursive"), "")

    def test_apply_deploys_a_cluster_the_next_plan_is_empty_and_destroy_keeps_the_volumes(self) -> None:
        self.apply(nodes=4, storage_size="5Gi", chart_values={"cluster": {"shards": 8}},
                   env={"BV_BACKUP_SCHEDULE": "0 3 * * *", "BV_BACKUP_KEEP": 14, "OTEL_SERVICE_NAME": "no"},
                   secret_env={"AWS_SECRET_ACCESS_KEY": {"secret": "backup", "key": "secret-key"}})
        self.assertEqual((self.namespace.images(), self.namespace.ingresses()), ([OLD] * 4, {}))
        self.assertIn("shards = 8\n", self.namespace.objects("configmaps")["bv"]["data"]["node.toml"])
        expected = {"BV_BACKUP_SCHEDULE": "0 3 * * *", "BV_BACKUP_KEEP": "14", "OTEL_SERVICE_NAME": "no",
                    "AWS_SECRET_ACCESS_KEY": {"secretKeyRef": {"name": "backup", "key": "secret-key"}}}
        variables = self.node_variables()
        self.assertEqual({name: variables.get(name) for name in expected}, expected)
        self.tofu("plan", "-detailed-exitcode")
        self.tofu("destroy", "-auto-approve")
        self.plane.wait_for("the pods are deleted", lambda: not self.namespace.objects("pods"))
        claims = self.namespace.objects("persistentvolumeclaims").values()
        self.assertEqual([(claim["spec"]["resources"]["requests"]["storage"], claim["metadata"].get("deletionTimestamp")) for claim in claims],
                         [("5Gi", None)] * 4)

    def test_the_example_applies_with_each_platform(self) -> None:
        self.root = self.deploy / "opentofu/example"
        self.initialize()
        expected = {"aks": ("managed-csi-premium", "webapprouting.kubernetes.azure.com", True, "10.244.0.0/16"),
                    "eks": ("gp3", "alb", False, "10.0.0.0/20"),
                    "gke": ("premium-rwo", None, True, "130.211.0.0/22,35.191.0.0/16")}
        self.assertEqual(sorted(file.stem for file in self.root.glob("*.tfvars")), sorted(expected))
        for cloud, settings in expected.items():
            with self.subTest(cloud):
                self.namespace = Namespace(self.plane)
                self.tofu("apply", "-auto-approve", f"-state={cloud}.tfstate", f"-var-file={cloud}.tfvars", f"-var=image={OLD}",
                          f"-var=kubeconfig={self.plane.kubeconfig}", f"-var=namespace={self.namespace.name}", "-var=url=https://shop.example")
                ingress = self.namespace.ingresses()["bv"]["spec"]
                self.assertEqual(ingress["rules"][0]["host"], "shop.example")
                self.assertEqual((self.namespace.objects("persistentvolumeclaims")["data-bv-0"]["spec"]["storageClassName"],
                                  ingress.get("ingressClassName"), "tls" in ingress, self.node_variables()["BV_HTTP_TRUSTED_PROXIES"]), settings)

    def test_the_module_call_in_the_guide_applies_and_sets_the_variables_of_the_helm_guide(self) -> None:
        self.root = folder_for(self)
        shutil.copytree(self.deploy, self.root / "bitvelocity/deploy")
        (call,) = re.findall(r"(?s)```hcl\n(.*?)```", (ROOT / "docs/operating/opentofu.md").read_text())
        (self.root / "main.tf").write_text(call.replace('"shop"', f'"{self.namespace.name}"'))
        (self.root / "provider.tf.json").write_text(json.dumps(self.provider()))
        self.initialize()
        self.tofu("apply", "-auto-approve", "-var-file=bitvelocity/deploy/opentofu/example/eks.tfvars")
        expected = dict(re.findall(r'name: ((?:BV_BACKUP|BV_STRIPE|OTEL)_\w+), value: "(.*)"', (ROOT / "docs/operating/kubernetes.md").read_text()))
        self.assertIn("BV_BACKUP_URL", expected)
        variables = self.node_variables()
        self.assertEqual({name: variables.get(name) for name in expected}, expected)

    def test_a_canary_replaces_only_the_last_pod_and_the_others_follow(self) -> None:
        self.apply()
        self.apply(image=NEW, canary=True)
        self.assertEqual(self.namespace.images(), [OLD, OLD, NEW])
        self.apply(image=NEW)
        self.assertEqual(self.namespace.images(), [NEW] * 3)

    def test_an_upgrade_whose_pod_does_not_start_fails_without_a_rollback_and_can_be_resumed(self) -> None:
        self.apply()
        self.configure(image=NEW, timeout_s=5)
        self.tofu("apply", "-auto-approve", code=1, pods_start=False)
        self.plane.wait_for("only the last pod is replaced", lambda: self.namespace.images() == [OLD, OLD, NEW])
        self.tofu("plan", "-detailed-exitcode", code=PLAN_HAS_CHANGES, pods_start=False)
        self.apply(image=NEW)
        self.assertEqual(self.namespace.images(), [NEW] * 3)

    def test_a_changed_template_is_planned_and_applied(self) -> None:
        self.apply()
        budget = self.deploy / "helm/bitvelocity/templates/budget.yaml"
        budget.write_text(budget.read_text().replace("maxUnavailable: 1", "maxUnavailable: 0"))
        self.tofu("plan", "-detailed-exitcode", code=PLAN_HAS_CHANGES)
        self.apply()
        self.assertEqual(self.namespace.objects("poddisruptionbudgets", "policy")["bv"]["spec"]["maxUnavailable"], 0)

    def test_invalid_inputs_are_rejected_by_the_plan(self) -> None:
        misspelled = {"storage_clas": "", "ingress_class": None, "ingress_annotations": {}, "tls_secret": "", "trusted_proxies": []}
        cases: list[tuple[dict[str, Any], str]] = [
            ({"nodes": 2}, "an integer of at least 3"),
            ({"image": ""}, "must not be empty"),
            ({"url": "shop.example"}, "must begin with https://"),
            ({"platform": misspelled}, '"storage_class" is required'),
            ({"chart_values": {"env": []}}, "without env"),
            ({"chart_values": {"apartt": True}}, "apartt"),
            ({"storage_size": "40GB"}, "not match pattern"),
            ({"env": {"A": "1"}, "secret_env": {"A": {"secret": "s", "key": "k"}}}, "in both env and secret_env")]
        self.configure()
        for inputs, message in cases:
            with self.subTest(inputs):
                self.configure(**inputs)
                self.assertIn(message, self.tofu("plan", code=1))


if __name__ == "__main__":
    unittest.main(verbosity=2)
