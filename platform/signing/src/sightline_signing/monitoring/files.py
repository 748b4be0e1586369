"""The files with which Datadog watches admission.

datadog/monitor.KEY.json        for `sightline datadog push`
admission/monitors.test.yaml    for `sightline datadog test`
admission/slos.yaml             for `sightline slo push` and `sightline slo test`
admission/agent.yaml            the options of the Datadog Agent's two checks
"""

import json
from collections.abc import Sequence
from typing import Any

from sightline_core import yaml_writer
from sightline_datadog.document_files import file_name, to_json
from sightline_signing.monitoring.metrics import API_SERVER_OPTIONS, build_kyverno_options
from sightline_signing.monitoring.monitor_tests import list_tests
from sightline_signing.monitoring.monitors import Routing, build_document, build_slos, list_monitors
from sightline_signing.policy.model import Policy

TESTS, SLOS, AGENT = "admission/monitors.test.yaml", "admission/slos.yaml", "admission/agent.yaml"
_ABOUT_AGENT = """\
# Options for the Datadog Agent's instances of two checks. The first is for the container `kyverno` of Kyverno's
# admission controller. The metrics of both need the tag kube_cluster_name.
"""


def render_monitoring(policy: Policy, clusters: Sequence[str], routing: Routing | None = None) -> dict[str, str]:
    """Return the files by their path; none if Kyverno checks nothing.

    Args:
        policy: its `admission` is that of all clusters.
        clusters: their values of the tag `kube_cluster_name`.
        routing: the recipients, and the address of the runbooks.
    """
    admission, routing, clusters = policy.spec.admission, routing or Routing(), list(dict.fromkeys(clusters))
    if not (clusters and admission.namespaces and any(rule.images for rule in policy.spec.rules)):
        return {}
    documents = [build_document(item, name, routing) for name in clusters for item in list_monitors(admission, name)]
    monitors = {f"datadog/{file_name(document)}": to_json(document) for document in documents}
    tests = [test for name in clusters for test in list_tests(admission, name)]
    checks = {
        "kyverno": {"openmetrics_endpoint": "http://%%host%%:8000/metrics", **build_kyverno_options(admission)},
        "kube_apiserver_metrics": API_SERVER_OPTIONS,
    }
    return {
        **monitors,
        TESTS: _format_tests([f"../{path}" for path in monitors], tests),
        SLOS: yaml_writer.dump(build_slos(admission, clusters, routing)),
        AGENT: _ABOUT_AGENT + yaml_writer.dump(checks),
    }


def _format_tests(documents: list[str], tests: list[dict[str, Any]]) -> str:
    """Return YAML with a line for each series and each expectation."""
    lines = ["tests:"]
    for test in tests:
        lines += [f"- name: {json.dumps(test['name'])}", f"  lasts: {test['lasts']}"]
        for key in ("series", "expect"):
            lines += [f"  {key}:", *(f"  - {json.dumps(entry)}" for entry in test[key])]
    return yaml_writer.dump({"documents": documents}) + "\n".join(lines) + "\n"
