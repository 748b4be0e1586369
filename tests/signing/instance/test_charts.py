"""The upstream charts with our values. Optional: SIGHTLINE_CHARTS."""

import subprocess
from datetime import date

import pytest

from sightline_kube.checker import check_manifests
from sightline_kube.flows.checker import prove
from sightline_signing.instance.servers import AUTHORITIES, PUBLISHED, REKOR
from tests.signing.instance.examples import need_charts, render
from tests.support import fast_yaml as yaml
from tests.support.servers import program

pytestmark = [
    pytest.mark.outside_data,
    pytest.mark.real_servers,
    pytest.mark.skipif(bool(program.missing("helm")), reason=program.missing("helm")),
]


@pytest.fixture(scope="module")
def files(tmp_path_factory):
    """The rendered files of two generations, with the output of each chart in place of its values."""
    charts, folder = need_charts(), tmp_path_factory.mktemp("charts")
    found = render(folder, generations=[1, 2])
    for generation in (1, 2):
        for server in PUBLISHED:
            name = f"{generation}/values/{server.kind}.yaml"
            line = [program.need("helm"), "template", server.name(generation), charts / server.chart, "-f", "-"]
            line += ["--namespace=sigstore", *(["--skip-schema-validation"] if server == REKOR else [])]
            done = subprocess.run(
                line, input=found[name], env={"HOME": folder}, capture_output=True, text=True, check=False
            )
            assert done.returncode == 0, done.stderr
            found[name] = done.stdout
    return found


def select_manifests(files):
    return {name: text for name, text in files.items() if name.endswith(".yaml") and name != "flows.yaml"}


@pytest.mark.parametrize("server", PUBLISHED, ids=lambda each: each.kind)
def test_a_chart_has_the_names_labels_and_ports_that_the_rest_relies_on(files, server):
    """The Ingress names its Service, Pod Identity its account, and policies and affinities its labels and port."""
    assert yaml.safe_load((need_charts() / server.chart / "Chart.yaml").read_text())["version"] == server.version
    objects = {each["kind"]: each for each in yaml.safe_load_all(files[f"2/values/{server.kind}.yaml"]) if each}
    assert objects.keys() - {"ConfigMap"} == {"Deployment", "Service", "ServiceAccount"}
    assert {each["metadata"]["namespace"] for each in objects.values()} == {"sigstore"}
    pod, service = objects["Deployment"]["spec"]["template"], objects["Service"]
    assert service["metadata"]["name"] == pod["spec"]["serviceAccountName"] == server.name(2)
    assert service["spec"]["selector"] == server.select(2)
    assert {port["port"]: port["targetPort"] for port in service["spec"]["ports"]}[80] == server.port
    assert not pod["spec"].get("nodeSelector")
    (container,) = pod["spec"]["containers"]
    assert "@sha256:" in container["image"]
    assert any(each.endswith(f"port={server.port}") for each in container["args"])
    assert any(each.endswith(f"=awskms:///alias/{server.key(2)}") for each in container["args"]) == (
        server in AUTHORITIES
    )
    assert "AWS_ACCESS_KEY_ID" not in str(container)


def test_all_objects_pass_the_checks_of_manifests(files):
    """With the restricted Pod Security Standard. The chart tsa has no value for a probe."""
    found = [finding.message for finding in check_manifests(select_manifests(files), date(2026, 1, 1)).findings]
    assert found == [f"no container of Deployment/tsa-{each} has a readinessProbe" for each in (1, 2)]


def test_the_policies_allow_exactly_the_flows_of_the_charts_pods(files):
    """The pods are those of the charts, not only the declared labels."""
    assert list(prove(select_manifests(files), files["flows.yaml"], "flows.yaml").findings) == []
