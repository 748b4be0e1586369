"""What `kubectl get` prints is read like the files that were applied."""

import json
from typing import Any

import pytest
import yaml

from sightline_slo.backends.output import output
from sightline_slo.compiler import compile_specs
from tests.slo.native.texts import WEEK
from tests.slo.sloth.command import CRD

OPENSLO = """\
apiVersion: openslo/v1
kind: SLO
metadata: {name: answered, annotations: {sightline/runbook: "https://runbooks.example/a"}}
spec:
  service: shop
  budgetingMethod: Occurrences
  objectives: [{target: 0.99}]
  indicator:
    spec:
      ratioMetric:
        good: {metricSource: {type: Prometheus, spec: {query: "sum(rate(good_total[{{.window}}]))"}}}
        total: {metricSource: {type: Prometheus, spec: {query: "sum(rate(all_total[{{.window}}]))"}}}
"""


def printed(text: str) -> dict[str, Any]:
    """Return an object as the API server returns it."""
    value = yaml.safe_load(text)
    applied = {"kubectl.kubernetes.io/last-applied-configuration": json.dumps(value)}
    server = {"creationTimestamp": None, "generation": 2, "resourceVersion": "8", "uid": "3f", "managedFields": [{}]}
    meta = value.get("metadata") or {"name": "windows"}
    value["metadata"] = {**meta, **server, "annotations": {**(meta.get("annotations") or {}), **applied}}
    return {**value, "status": {"observedGeneration": 2}}


@pytest.mark.parametrize("text", [CRD, OPENSLO, WEEK])
def test_an_object_or_a_list_as_yaml_or_json(text: str) -> None:
    """The SLOs and the findings are those of the object alone."""
    whole = printed(text)
    listed = {"apiVersion": "v1", "kind": "List", "metadata": {"resourceVersion": ""}, "items": [whole]}
    wanted = compile_specs({"a.yaml": text})
    for value in (whole, listed):
        for written in (yaml.safe_dump(value), json.dumps(value, indent=4)):
            made = compile_specs({"a.yaml": written})
            assert made.slos == wanted.slos
            assert [finding.code for finding in made.findings] == [finding.code for finding in wanted.findings]


def test_the_copy_of_kubectl_apply_is_not_passed_on() -> None:
    """It would be applied with the rules."""
    specs = compile_specs({"a.yaml": yaml.safe_dump(printed(CRD))}).specs
    assert "last-applied" not in output("prometheus-rule").text(specs)
