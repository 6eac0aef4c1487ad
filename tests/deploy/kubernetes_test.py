# mypy: allow-untyped-calls
"""deploy/helm without Kubernetes: what the chart renders is held against the types of the API, and its pods are started as processes.
Only the tests of the templates need helm; the others take deploy/helm/example.yaml. Run by Debian's Python, which has the two libraries."""
import json
import os
import re
import shutil
import socket
import subprocess
import unittest
from collections.abc import Iterator
from contextlib import closing
from typing import Any

import yaml
from kubernetes.client import models  # type: ignore[import]

from local import ROOT, folder_for, key_of, moved, output_of, require_loopback  # before what it makes importable

from bv_node import Node, binary, eventually
from cluster import admin
from mock_s3 import ACCESS_KEY_ID, BUCKET, SECRET_ACCESS_KEY, MockS3
from mock_service import MockService
from ports import free_ports
from span_collector import new_trace

CHARTS = ROOT / "deploy/helm"
HELM = shutil.which("helm") or shutil.which("helm", path=str(ROOT / "build-conda/bin"))  # tools/install.sh puts it there
RENDER = [str(HELM), "template", "bv", str(CHARTS / "bitvelocity"), "--namespace", "shop", "--values", str(CHARTS / "example-values.yaml")]
KINDS = {("v1", "ConfigMap"), ("v1", "Service"), ("apps/v1", "StatefulSet"), ("policy/v1", "PodDisruptionBudget")}
PLAIN: dict[str, tuple[type, ...]] = {"str": (str,), "int": (int,), "bool": (bool,), "object": (str, int)}  # "object": a number or a name
needs_helm = unittest.skipUnless(HELM, "helm is missing: `tools/test --group conda` fetches it with micromamba")


def mistakes(value: Any, kind: str, place: str) -> Iterator[str]:
    """Unknown, missing and mistyped fields. `kind` as the client library writes it, which is made from the API's schema."""
    inner = re.fullmatch(r"list\[(.*)\]|dict\(str, (.*)\)", kind)
    if type(value) not in PLAIN.get(kind, (list,) if inner and inner[1] else (dict,)):
        yield f"{place}: {value!r} is no {kind}"
    elif inner:
        for key, one in enumerate(value) if inner[1] else value.items():
            yield from mistakes(one, inner[1] or inner[2], f"{place}.{key}")
    elif kind not in PLAIN:
        model = getattr(models, kind)
        names = {written: name for name, written in model.attribute_map.items()}
        for key, one in value.items():
            yield from mistakes(one, model.openapi_types[names[key]], f"{place}.{key}") if key in names else [f"{place}: {kind} has no {key}"]
        try:
            model(**{names[key]: one for key, one in value.items() if key in names})
        except ValueError as why:
            yield f"{place}: {why}"


class kubernetes_test(unittest.TestCase):
    def checked(self, text: str) -> dict[str, Any]:
        """By kind and name."""
        objects = {f"{one['kind']}/{one['metadata']['name']}": one for one in yaml.safe_load_all(text)}
        self.assertEqual({(one["apiVersion"], one["kind"]) for one in objects.values()}, KINDS)
        self.assertEqual([found for name, one in objects.items() for found in mistakes(one, "V1" + one["kind"], name)], [])
        nodes = objects["StatefulSet/bv"]["spec"]
        between = objects["Service/" + nodes["serviceName"]]["spec"]
        for selector in (nodes["selector"]["matchLabels"], between["selector"], objects["Service/bv"]["spec"]["selector"],
                         objects["PodDisruptionBudget/bv"]["spec"]["selector"]["matchLabels"]):
            self.assertEqual(selector, nodes["template"]["metadata"]["labels"])
        # With another of these the first pod waits for the others, and they for it.
        self.assertEqual((between["clusterIP"], between["publishNotReadyAddresses"], nodes["podManagementPolicy"]), ("None", True, "Parallel"))
        return objects

    def start_pods(self, objects: dict[str, Any]) -> tuple[list[Node], Any]:
        """As a kubelet would, but for the places: a volume is a folder, a pod's name and port are a name and a port of this machine."""
        folder, nodes = folder_for(self), objects["StatefulSet/bv"]["spec"]
        pod, names = nodes["template"]["spec"], [f"bv-{number}" for number in range(nodes["replicas"])]
        (main,) = pod["containers"]
        ports = {one["name"]: one["containerPort"] for one in main["ports"]}
        secrets = {"bitvelocity-cluster": folder / "certs", "bitvelocity-access": folder / "access"}  # as docs/operating/kubernetes.md makes them
        admin("ca", "init", "--folder", folder / "ca")
        for name in names:
            admin("ca", "issue", "--ca", folder / "ca", "--node", name, "--out", folder / "certs")
        shutil.copy(folder / "ca/ca.crt", folder / "certs")
        (folder / "access").mkdir()
        output_of(binary(), "access", "init", folder / "access/access.keys")
        # Written so it is looked up like any name.
        hosts = {f"{name}.{nodes['serviceName']}.shop.svc.cluster.local:{ports['cluster']}": f"LocalHost:{port}"
                 for name, port in zip(names, free_ports(len(names)))}
        started = []
        for name in names:
            node = Node(folder / name, port=free_ports(1)[0], starts=1)
            volumes = {one["name"]: secrets[one["secret"]["secretName"]] if "secret" in one else folder / name / one["name"]
                       for one in pod["volumes"] + [claim["metadata"] for claim in nodes["volumeClaimTemplates"]]}
            for volume in volumes.values():
                volume.mkdir(parents=True, exist_ok=True)

            def places(container: Any) -> dict[str, str]:
                return {**hosts, f"0.0.0.0:{ports['http']}": f"127.0.0.1:{node.port}", **{one["mountPath"]: str(volumes[one["name"]]) for one in container["volumeMounts"]}}

            for one in pod["volumes"]:
                for file, text in objects["ConfigMap/" + one["configMap"]["name"]]["data"].items() if "configMap" in one else ():
                    (volumes[one["name"]] / file).write_text(require_loopback(moved(text, places(main))))
            for first in pod.get("initContainers", []):
                command = [moved(word, places(first)) for word in first["command"]]
                output_of(*command)
                made = (volumes["data"] / "access.keys").stat().st_ino
                output_of(*command)
                self.assertEqual((volumes["data"] / "access.keys").stat().st_ino, made, "a pod that starts again keeps its keys")
            variables: dict[str, str] = {}
            for one in main["env"]:
                value = one["value"] if "value" in one else {"metadata.name": name, "status.podIP": "127.0.0.1"}[one["valueFrom"]["fieldRef"]["fieldPath"]]
                variables[one["name"]] = re.sub(r"\$\((\w+)\)", lambda found: variables[found[1]], value)
            settings = {key: moved(value, places(main)) for key, value in variables.items()}
            settings["BV_PAYMENTS_ALLOW_MOCK"] = "true"  # the example leaves the payment provider to the operator
            require_loopback(json.dumps(settings))
            with node.log_file.open("wb") as log:
                node.process = subprocess.Popen([binary(), *(moved(word, places(main)) for word in main["args"])], stdout=log, stderr=log,
                                                cwd=volumes["data"], env={**os.environ, "BV_NODE_STOP_DELAY_MS": "0", **settings})
            self.addCleanup(node.close)
            started.append(node)
            if name == names[0]:  # alone it must be neither ended nor sent requests
                eventually("the first pod waits, or has ended", lambda: "waiting for the seeds" in node.log or node.process.poll() is not None, 120)
                self.assertIsNone(node.process.poll(), node.log)
                self.assertEqual([node.request("GET", main[probe]["httpGet"]["path"]).status for probe in ("startupProbe", "livenessProbe", "readinessProbe")],
                                 [200, 200, 503])
        return started, main

    def test_the_pods_of_the_example_are_one_cluster_that_lets_in_who_has_a_key(self) -> None:
        nodes, container = self.start_pods(self.checked((CHARTS / "example.yaml").read_text()))
        for node in nodes:
            node.wait_until_ready()
            self.assertEqual(node.request("GET", container["readinessProbe"]["httpGet"]["path"]).status, 200)
        data = nodes[0].folder / "data/data"
        members = json.loads(output_of(binary(), "admin", "--data-dir", data, "nodes", "--json"))["nodes"]
        self.assertEqual(sorted((one["name"], one["address"].split(":")[0]) for one in members), [(f"bv-{number}", "LocalHost") for number in range(3)])
        key = key_of(binary(), data)
        eventually("another pod takes the key", lambda: nodes[2].request("GET", "/api/cart", headers={"Authorization": f"Bearer {key}"}).ok)
        self.assertEqual(nodes[2].request("GET", "/api/cart", user="ada").status, 401)

    def test_a_pod_starts_while_its_name_is_not_in_dns(self) -> None:
        container = self.checked((CHARTS / "example.yaml").read_text())["StatefulSet/bv"]["spec"]["template"]["spec"]["containers"][0]
        self.assertIn({"name": "BV_CLUSTER_BIND", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}}, container["env"])
        own, absent = free_ports(2)
        node = Node(folder_for(self), {"BV_CLUSTER_LISTEN": f"bv-3.invalid:{own}", "BV_CLUSTER_BIND": "127.0.0.1", "BV_CLUSTER_SEEDS": f"127.0.0.1:{absent}",
                                       "BV_CLUSTER_INSECURE": "true"})
        self.addCleanup(node.close)
        node.spawn()

        def listens() -> bool:
            self.assertIsNone(node.process.poll(), node.log)
            with socket.socket() as peer:
                return peer.connect_ex(("127.0.0.1", own)) == 0

        eventually("the cluster port accepts connections", listens, 120)

    def test_the_image_has_the_user_and_the_program_that_the_pods_count_on(self) -> None:
        pod = self.checked((CHARTS / "example.yaml").read_text())["StatefulSet/bv"]["spec"]["template"]["spec"]
        lines = (ROOT / "deploy/container/Containerfile").read_text().splitlines()
        self.assertIn("USER {runAsUser}:{runAsGroup}".format(**pod["securityContext"]), lines)
        self.assertIn('ENTRYPOINT ["/usr/bin/bv"]', lines)
        self.assertIn("CMD " + json.dumps(pod["containers"][0]["args"]), lines)

    def test_the_check_of_types_finds_what_is_unknown_missing_or_of_another_type(self) -> None:
        found = list(mistakes({"imag": "x", "ports": [{"containerPort": "80"}]}, "V1Container", "c"))
        self.assertEqual(len(found), 3, found)

    @needs_helm
    def test_the_example_is_what_the_chart_renders(self) -> None:
        output_of(HELM, "lint", "--strict", CHARTS / "bitvelocity", "--values", CHARTS / "example-values.yaml")
        self.assertEqual(self.checked(output_of(*RENDER)), self.checked((CHARTS / "example.yaml").read_text()), "example-values.yaml tells how to renew it")

    @needs_helm
    def test_other_values_render_what_they_say(self) -> None:
        chosen = "auth.mode=dev,auth.url=,nodes=5,partition=4,apart=false,storage.class=fast,env[0].name=BV_LOG_LEVEL,env[0].value=debug"
        objects = self.checked(output_of(*RENDER, "--set", chosen))
        nodes = objects["StatefulSet/bv"]["spec"]
        self.assertEqual((nodes["replicas"], nodes["updateStrategy"]["rollingUpdate"]["partition"], nodes["volumeClaimTemplates"][0]["spec"]["storageClassName"]),
                         (5, 4, "fast"))
        self.assertEqual(nodes["template"]["spec"]["containers"][0]["env"][-1], {"name": "BV_LOG_LEVEL", "value": "debug"})
        self.assertNotIn("access", json.dumps(objects).replace("accessModes", ""))
        self.assertEqual(objects["ConfigMap/bv"]["data"]["node.toml"].count(":9100"), 3, "who comes later is no seed")

    @needs_helm
    def test_pods_can_get_files_registry_credentials_and_names_that_look_like_other_types(self) -> None:
        chosen = ("imagePullSecrets[0].name=registry,extraVolumes[0].name=push,extraVolumes[0].secret.secretName=push,extraVolumeMounts[0].name=push,"
                  "extraVolumeMounts[0].mountPath=/run/secrets/push,cluster.bindPodIP=false,payments.allowMock=true")
        rendered = output_of(*RENDER, "--set", chosen, "--set-string", "cluster.secret=2026,storage.class=1,env[0].name=BV_NODE_THREADS,env[0].value=30")
        pod = self.checked(rendered)["StatefulSet/bv"]["spec"]["template"]["spec"]
        self.assertEqual((pod["imagePullSecrets"], pod["volumes"][-1], pod["containers"][0]["volumeMounts"][-1]),
                         ([{"name": "registry"}], {"name": "push", "secret": {"secretName": "push"}}, {"name": "push", "mountPath": "/run/secrets/push"}))
        self.assertEqual(pod["containers"][0]["env"][-2:], [{"name": "BV_PAYMENTS_ALLOW_MOCK", "value": "true"}, {"name": "BV_NODE_THREADS", "value": "30"}])
        self.assertNotIn("BV_CLUSTER_BIND", rendered)

    @needs_helm
    def test_the_variables_of_the_guide_export_spans_and_upload_a_backup_which_only_an_empty_first_pod_restores(self) -> None:
        folder, storage, collector = folder_for(self), self.enterContext(closing(MockS3())), self.enterContext(closing(MockService()))
        (values,) = re.findall(r"(?s)## Tracing and scheduled backups.*?```yaml\n(.*?)```", (ROOT / "docs/operating/kubernetes.md").read_text())
        places = {"https://collector.example:4318": collector.url, "https://s3.example": storage.endpoint, "s3://backups/": f"s3://{BUCKET}/"}
        (folder / "values.yaml").write_text(moved(values, places))
        rendered = output_of(*RENDER, "--values", folder / "values.yaml",
                             "--set", f"auth.mode=dev,restore.from=s3://{BUCKET}/shop/latest,restore.options[0]=--json")
        (container,) = self.checked(rendered)["StatefulSet/bv"]["spec"]["template"]["spec"]["initContainers"]
        pod_name, *entries = container["env"]
        self.assertEqual(pod_name["valueFrom"], {"fieldRef": {"fieldPath": "metadata.name"}})
        secret = {"access-key-id": ACCESS_KEY_ID, "secret-access-key": SECRET_ACCESS_KEY}
        variables = {entry["name"]: entry.get("value") or secret[entry["valueFrom"]["secretKeyRef"]["key"]] for entry in entries}
        self.assertNotIn(".example", json.dumps(variables))

        source = self.enterContext(closing(Node(folder / "source", {"BV_NODE_SAMPLE_DATA": "false"}))).start()
        product = {"sku": "MUG-1", "name": "Mug", "category": "Kitchen", "price": {"minor": 1250, "currency": "EUR"}, "initialStock": 20}
        self.assertTrue(source.request("POST", "/api/catalog/products", product, user="ada").ok)
        source.stop()
        source.settings.update(variables)
        source.start()
        self.assertTrue(source.request("GET", "/api/cart", user="ada", headers={"traceparent": new_trace().header}).ok)
        eventually("the collector receives spans", lambda: any(request.path == "/v1/traces" for request in collector.requests), 120)
        eventually("the first scheduled backup is complete", lambda: any(key.endswith("/manifest.json") for key in storage.keys()), 120)

        def initialize(pod: str) -> str:
            (folder / pod).mkdir(exist_ok=True)
            command = [moved(word, {"/var/lib/bitvelocity": str(folder / pod), "exec bv": f"exec {binary()}"}) for word in container["command"]]
            return output_of(*command, environment={**variables, pod_name["name"]: pod})

        initialize("bv-1")
        self.assertEqual(list((folder / "bv-1").iterdir()), [])
        self.assertGreater(json.loads(initialize("bv-0"))["events"], 0)
        self.assertIn("nothing is restored", initialize("bv-0"))
        restored = self.enterContext(closing(Node(folder / "bv-0", {"BV_NODE_SAMPLE_DATA": "false"}))).start()
        self.assertEqual([item["sku"] for item in restored.request("GET", "/api/catalog/products", user="ada").json["items"]], ["MUG-1"])

    @needs_helm
    def test_a_release_name_that_kubernetes_would_reject_is_rejected_when_rendering(self) -> None:
        for name in ("1shop", "shop.eu", "s" * 53):
            done = subprocess.run([*RENDER[:2], name, *RENDER[3:]], capture_output=True, text=True, timeout=120)
            self.assertNotEqual(done.returncode, 0, name)
            self.assertIn(f'release name "{name}"', done.stderr)
        for name in ("no", "s" * 52):
            self.assertIn(name, [one["metadata"]["name"] for one in yaml.safe_load_all(output_of(*RENDER[:2], name, *RENDER[3:]))])

    @needs_helm
    def test_values_that_cannot_work_are_refused_by_name(self) -> None:
        for wrong, named in {"image=": "image", "auth.url=": "auth.url", "nodes=2": "nodes", "auth.mod=dev": "mod", "storage.size=40GB": "size",
                             "env[0].name=BV_NODE_THREADS,env[0].value=30": "value", "extraVolumeMounts[0].name=push": "mountPath",
                             "extraVolumes[0].name=data": "extraVolumes", "ingress.enabled=true,auth.mode=dev": "ingress.enabled",
                             "ingress.enabled=true,auth.url=shop.example": "auth.url", "restore.form=x": "form"}.items():
            done = subprocess.run([*RENDER, "--set", wrong], capture_output=True, text=True, timeout=120)
            self.assertNotEqual(done.returncode, 0, wrong)
            self.assertIn(named, done.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
