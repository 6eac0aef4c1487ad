"""deploy/argo-cd without Argo CD: Helm renders the Application's chart and values, and a real API server stores the result."""
import json
import unittest
from collections.abc import Iterator
from typing import Any

import yaml

from control_plane import ControlPlaneCase, require_programs
from local import ROOT, folder_for

APPLICATION = yaml.safe_load((ROOT / "deploy/argo-cd/application.yaml").read_text())
SPEC = APPLICATION["spec"]


def differences(desired: Any, live: Any, pointer: str) -> Iterator[str]:
    """The JSON pointers at which the two differ. A missing field equals null."""
    if isinstance(desired, dict) and isinstance(live, dict):
        for key in desired.keys() | live.keys():
            yield from differences(desired.get(key), live.get(key), f"{pointer}/{key}")
    elif isinstance(desired, list) and isinstance(live, list) and len(desired) == len(live):
        for index, (left, right) in enumerate(zip(desired, live)):
            yield from differences(left, right, f"{pointer}/{index}")
    elif desired != live:
        yield pointer


class policy_test(unittest.TestCase):
    def test_nothing_is_pruned_or_deleted_with_the_application(self) -> None:
        self.assertIs(SPEC["syncPolicy"]["automated"]["prune"], False)
        self.assertEqual(SPEC["syncPolicy"]["syncOptions"], ["Prune=false", "Delete=false"])
        self.assertNotIn("finalizers", APPLICATION["metadata"])

    def test_a_stopped_cluster_is_not_restarted(self) -> None:
        self.assertIs(SPEC["syncPolicy"]["automated"]["selfHeal"], False)

    def test_the_release_has_the_name_of_the_application(self) -> None:
        # Tracking by label overwrites app.kubernetes.io/instance with this name, and the chart's selectors use that label.
        self.assertNotIn("releaseName", SPEC["source"]["helm"])


class chart_test(ControlPlaneCase):
    @classmethod
    def setUpClass(cls) -> None:
        require_programs("helm")
        super().setUpClass()

    def setUp(self) -> None:
        super().setUp()
        values = folder_for(self) / "values.json"
        values.write_text(json.dumps(SPEC["source"]["helm"]["valuesObject"]))
        rendered = self.namespace.run("helm", "template", APPLICATION["metadata"]["name"], ROOT / SPEC["source"]["path"],
                                      "--namespace", self.namespace.name, "--values", values)
        (self.desired,) = [manifest for manifest in yaml.safe_load_all(rendered) if manifest["kind"] == "StatefulSet"]
        self.live = self.plane.call("POST", self.namespace.stateful_set_path.removesuffix("/bv"), self.desired)

    def test_exactly_the_fields_that_the_api_server_adds_to_the_claim_template_are_ignored(self) -> None:
        (ignored,) = SPEC["ignoreDifferences"]
        self.assertEqual(f"{ignored['group']}/v1 {ignored['kind']}", "{apiVersion} {kind}".format(**self.desired))
        desired, live = (manifest["spec"]["volumeClaimTemplates"] for manifest in (self.desired, self.live))
        self.assertCountEqual(ignored["jsonPointers"], differences(desired, live, "/spec/volumeClaimTemplates"))

    def test_the_claims_have_no_owner_whose_deletion_would_remove_them(self) -> None:
        self.namespace.wait_for_rollout()
        claims = self.namespace.objects("persistentvolumeclaims")
        self.assertEqual({name: claim["metadata"].get("ownerReferences") for name, claim in claims.items()},
                         {"data-bv-0": None, "data-bv-1": None, "data-bv-2": None})


if __name__ == "__main__":
    unittest.main(verbosity=2)
