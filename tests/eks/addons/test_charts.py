"""What each component declares is true of its real chart.

Optional: SIGHTLINE_CHARTS names a folder with a subfolder for each chart of the table of versions.
"""

from contextlib import closing

import pytest

from sightline_eks.component_registry import components_of
from sightline_eks.model.component import SYSTEM_NODES, Pods
from sightline_kube.label_selectors import equals, matches
from sightline_kube.podsecurity import violations
from sightline_kube.podsecurity.control_model import Profile
from tests.eks.addons.charts import find_charts, list_unknown_values, render
from tests.eks.api_server.client import Client
from tests.eks.api_server.objects import group_of, make_pod, name_of, read_definitions
from tests.eks.deployed_forms import FORMS, build_fleet
from tests.support import fast_yaml as yaml
from tests.support.servers.fixtures import require
from tests.support.servers.kube_apiserver import kube_apiserver
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.outside_data, pytest.mark.real_servers]
CALLERS = ("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration", "APIService")
WITHOUT_NETWORK = {"datadog-csi-driver-node-server"}
WITHOUT_RESOURCES = {"csi-node-driver-registrar"}  # Its chart has no value for them.


@pytest.fixture(scope="module", params=FORMS)
def renderings(request, helm, tmp_path_factory):
    charts, fleet = find_charts(), build_fleet(request.param, tmp_path_factory.mktemp("specs"))
    found = [
        render(helm, env, part, charts / part.release.chart)
        for env in fleet.environments
        for part in components_of(env)
        if part.release and not part.release.local and (charts / part.release.chart).is_dir()
    ]
    assert found, f"{charts} has none of our charts"
    return found


def list_peers(env, namespace):
    """Return the peers in a namespace that any component names."""
    parts = components_of(env)
    named = [peer for part in parts for flow in part.flows for peer in (flow.source, flow.target)]
    named += [hook.pods for part in parts for hook in part.webhooks]
    named += [pods for part in parts for role in part.vault_roles for pods in role.pods]
    return [each for each in named if isinstance(each, Pods) and each.namespace == namespace]


def select(pods, labels):
    return [pod for pod in pods if labels.items() <= pod.labels.items()]


def list_called(rendering):
    """Yield the Service and the port that each webhook and aggregated API names."""
    for each in rendering.bundle.of(*CALLERS):
        for target in [one["clientConfig"]["service"] for one in each.items("webhooks")] or [
            each.get("spec", "service")
        ]:
            service = next(one for one in rendering.bundle.of("Service") if one.name == target["name"])
            assert target["namespace"] == rendering.part.namespace.name
            yield service, next(one for one in service.items("spec", "ports") if one["port"] == target.get("port", 443))


def test_the_folder_has_the_versions_of_the_table(renderings):
    """Another version would prove nothing."""
    found = {str(each): yaml.safe_load((each.chart / "Chart.yaml").read_text())["version"] for each in renderings}
    assert found == {str(each): each.env.fleet.versions.charts[each.part.release.chart].version for each in renderings}


def test_the_charts_know_our_values(renderings):
    """Helm ignores a misspelt key."""
    assert [(str(rendering), key) for rendering in renderings for key in list_unknown_values(rendering)] == []


def test_a_second_render_is_the_same(renderings, helm):
    """A generated certificate would keep Argo CD out of sync."""
    last = {rendering.part.name: rendering for rendering in renderings}.values()
    assert [str(each) for each in last if render(helm, each.env, each.part, each.chart).text != each.text] == []


def test_webhooks_lead_to_the_declared_pods_and_ports(renderings):
    """Security groups and network policies open what is declared, and the control plane calls what is rendered."""
    found, declared = set(), set()
    for rendering in renderings:
        for service, port in list_called(rendering):
            for pod in (pod for pod in rendering.pods if equals(service.get("spec", "selector"), pod.labels)):
                target = port.get("targetPort", port["port"])
                number = next((number for name, _, number in pod.ports() if name == target), target)
                found.add((str(rendering), pod.owner.name, number))
        # Kyverno registers its webhooks when it runs, for the port 443 of this Service.
        for service in (one for one in rendering.bundle.of("Service") if one.name == "kyverno-svc"):
            (target,) = (one["targetPort"] for one in service.items("spec", "ports") if one["port"] == 443)
            for pod in (pod for pod in rendering.pods if equals(service.get("spec", "selector"), pod.labels)):
                found |= {(str(rendering), pod.owner.name, number) for name, _, number in pod.ports() if name == target}
        for hook in rendering.part.webhooks:
            names = [pod.owner.name for pod in select(rendering.pods, hook.pods.labels)] or ["no pod"]
            declared |= {(str(rendering), name, hook.port) for name in names}
    assert found == declared


def test_no_webhook_can_block_the_pods_or_services_of_the_platform(renderings):
    """One that fails closed is for namespaces or objects that ask for it."""
    blocking = [
        (str(rendering), hook["name"])
        for rendering in renderings
        for configuration in rendering.bundle.of(*CALLERS)
        for hook in configuration.items("webhooks")
        if hook.get("failurePolicy", "Fail") == "Fail"
        and any(
            {"pods", "services", "*"} & set(rule["resources"]) and "" in rule["apiGroups"] for rule in hook["rules"]
        )
        and all(matches(hook.get(key) or {}, {}) for key in ("namespaceSelector", "objectSelector"))
    ]
    assert blocking == []


def test_peers_select_pods_and_each_pod_is_a_peer(renderings):
    """A pod that is no peer has no network. An operator's pods are not rendered, so its namespace has further peers."""
    wrong = set()
    for each in renderings:
        namespace = each.part.namespace
        peers = list_peers(each.env, namespace.name)
        wrong |= {
            (str(each), f"{pod.owner} is no peer")
            for pod in each.pods
            if pod.owner.get("spec", "replicas") != 0
            and pod.owner.name not in WITHOUT_NETWORK
            and not any(select([pod], peer.labels) for peer in peers)
        }
        if [part for part in components_of(each.env) if part.namespace == namespace] == [each.part]:
            wrong |= {(str(each), f"{peer.name} has no pod") for peer in peers if not select(each.pods, peer.labels)}
    assert wrong == set()


def test_flows_go_to_ports_of_the_pods(renderings):
    """A Service's port would not be allowed by a policy."""
    wrong = {
        (str(rendering), flow.source.name, port)
        for rendering in renderings
        for part in components_of(rendering.env)
        for flow in part.flows
        if isinstance(flow.target, Pods) and flow.target.namespace == rendering.part.namespace.name
        for pod in select(rendering.pods, flow.target.labels)
        for port in flow.ports
        if int(str(port).partition("/")[0]) not in {number for *_, number in pod.ports()}
    }
    assert wrong == set()


def test_the_images_are_the_declared_ones(renderings):
    """Each container's image is declared with its digest. A declared one may be a setting, such as a sidecar's."""
    wrong = set()
    for each in renderings:
        used = {container.get("image") for pod in each.pods for container in pod.containers()}
        declared = {form for image in each.part.images for form in (str(image), f"{image.repository}@{image.digest}")}
        text = each.text + str(each.part.manifests)
        wrong |= {(str(each), "not declared", image) for image in used - declared}
        wrong |= {(str(each), "not used", image.name) for image in each.part.images if image.digest not in text}
    assert wrong == set()


def test_the_service_accounts_of_roles_run_pods(renderings):
    """A role for another name gives no pod its rights."""
    wrong = set()
    for each in renderings:
        part = each.part
        wanted = {role.service_account for role in (*part.pod_roles, *(part.needs.roles if part.needs else ()))}
        wanted |= {name for role in part.vault_roles for name in role.service_accounts}
        used = {pod.service_account for pod in each.pods} & {one.name for one in each.bundle.of("ServiceAccount")}
        wrong |= {(str(each), name) for name in wanted - used}
    assert wrong == set()


def test_the_cluster_scoped_kinds_are_declared(renderings):
    """Argo CD refuses any other."""
    assert [(str(each), kind) for each in renderings for kind in each.list_cluster_kinds() - {*each.part.kinds}] == []


def test_pods_meet_the_level_of_their_namespace(renderings):
    """The API server would refuse them."""
    found = [
        (str(rendering), pod.owner.name, finding.message)
        for rendering in renderings
        for pod in rendering.pods
        for _, finding in violations(pod, Profile(rendering.part.namespace.level))
    ]
    assert found == []


def test_pods_have_resources_and_run_on_the_system_nodes(renderings):
    """Only a DaemonSet runs elsewhere, and several replicas have a disruption budget."""
    wrong = set()
    for rendering in renderings:
        budgets = [one.get("spec", "selector") for one in rendering.bundle.of("PodDisruptionBudget")]
        for pod in rendering.pods:
            on_system = SYSTEM_NODES.items() <= (pod.spec.get("nodeSelector") or {}).items()
            tolerated = any(one.get("key") == "CriticalAddonsOnly" for one in pod.spec.get("tolerations") or ())
            containers = [one for one in pod.containers() if one.name not in WITHOUT_RESOURCES]
            claims = {
                "system nodes": pod.owner.kind == "DaemonSet" or (on_system and tolerated),
                "requests": all(one.get("resources", "requests", "cpu") for one in containers),
                "limits": all(one.get("resources", "limits", "memory") for one in containers),
                "budget": (pod.owner.get("spec", "replicas") or 1) < 2
                or any(matches(one, pod.labels) for one in budgets),
            }
            wrong |= {(str(rendering), pod.owner.name, claim) for claim, holds in claims.items() if not holds}
    assert wrong == set()


@pytest.mark.timeout(600)
def test_an_api_server_accepts_the_addons(renderings, tmp_path):
    """With strict validation and the charts' own CRDs, whose rules also check the NodePool and the Schedules."""
    require("etcd", "kube-apiserver")
    definitions = {name_of(one): one for each in renderings for one in each.definitions}
    definitions |= {name_of(one): one for (group, _), one in read_definitions().items() if group == "cert-manager.io"}
    groups, complaints = {definition["spec"]["group"] for definition in definitions.values()}, []
    with kube_apiserver(tmp_path, within=180) as server, closing(Client(server)) as client:
        assert [name for name, definition in definitions.items() if client.apply(definition).status >= 300] == []
        for each in renderings:
            namespace, own = each.part.namespace.name, [one for found in each.part.manifests.values() for one in found]
            labels = {"pod-security.kubernetes.io/enforce": each.part.namespace.level}
            client.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace, "labels": labels}})
            client.apply({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "default"}}, namespace)
            for one in (*each.objects, *own):
                if group_of(one) in groups:
                    wait_until(lambda one=one: client.find_path(one), name_of(one))
                elif group_of(one) == "cert-manager.io":
                    continue
                replies = [client.apply(one, namespace, dry_run=one["kind"] != "ServiceAccount")]
                replies += [client.try_create(pod) for pod in [make_pod(one, namespace)] if pod]
                complaints += [(str(each), name_of(one), text) for reply in replies for text in reply.complaints]
    assert complaints == []
