"""What a sync of Argo CD does to pods, objects, Karpenter's nodes and Vault."""

from sightline_eks.operations.changes.effects.components import list_component_effects
from sightline_eks.operations.changes.effects.vault import list_vault_effects
from sightline_eks.operations.rendered_files import Rendering
from tests.eks.effects.builders import NODES, assert_effects, build_files, manifest, workload
from tests.support.tables import table

UPDATED = "in place: changes shop"
RESTARTED = "restarts pods: restarts pods of shop"
CHART = "restarts pods: may restart pods of shop"
MAP = manifest("ConfigMap")


def render(contents=None, **summary):
    return Rendering("hub", build_files("hub", contents, **summary))


def shop(*objects, file="manifests/objects.yaml"):
    return render({f"kubernetes/shop/{file}": list(objects)})


def images(**tags):
    overlay = {"images": [{"name": name, "newTag": tag} for name, tag in tags.items()]}
    return shop(overlay, file="manifests/kustomization.yaml")


def source(**fields):
    return shop({"source": {"chart": "a", "path": "a", "targetRevision": "1"} | fields}, file="application.json")


def ingress(**annotations):
    annotations = {f"alb.ingress.kubernetes.io/{name}": value for name, value in annotations.items()}
    return shop({"kind": "Ingress", "metadata": {"name": "cart", "annotations": annotations}})


def based(image, component="shop"):
    base = build_files("bases", {f"{component}/cart.yaml": workload(image)})
    return Rendering("hub", shop(MAP).files | base)


def beside(image):
    return Rendering("hub", shop(MAP).files | build_files("hub-2", {"kubernetes/shop/a.yaml": workload(image)}))


def webhooks(*ports):
    return render(webhooks=[{"port": port} for port in ports])


def claim(storage):
    return shop(manifest("PersistentVolumeClaim", spec={"storageClassName": storage}))


@table(
    ("before", "after", "expected"),
    {
        "no change": (shop(MAP), shop(MAP), []),
        "a new component": (render(), shop(workload("a")), [UPDATED]),
        "a removed component": (shop(MAP), render(), ["needs an order: removes the component shop"]),
        "a ConfigMap": (shop(MAP), shop(MAP | {"data": {"a": "b"}}), [UPDATED]),
        "a removed ConfigMap": (shop(MAP, workload("a")), shop(workload("a")), [UPDATED]),
        "a removed namespace": (
            shop(MAP, manifest("Namespace")),
            shop(MAP),
            ["needs an order: removes Namespace", UPDATED],
        ),
        "more replicas": (shop(workload("a")), shop(workload("a", replicas=3)), [UPDATED]),
        "an image beside other changes": (shop(workload("a")), shop(MAP, workload("b", replicas=3)), [RESTARTED]),
        "a StatefulSet": (shop(workload("a", "StatefulSet")), shop(workload("b", "StatefulSet")), [RESTARTED]),
        "a DaemonSet": (shop(workload("a", "DaemonSet")), shop(workload("b", "DaemonSet")), [RESTARTED]),
        "Datadog's agent": (
            shop(manifest("DatadogAgent", spec={"a": 1})),
            shop(manifest("DatadogAgent", spec={"a": 2})),
            [RESTARTED],
        ),
        "a removed Deployment": (shop(MAP, workload("a")), shop(MAP), [RESTARTED]),
        "an image of an overlay": (images(cart="1.0"), images(cart="2.0"), [RESTARTED]),
        "an image of its base": (based("a"), based("b"), [RESTARTED]),
        "the base of a component that it lacks": (based("a", "mail"), based("b", "mail"), []),
        "another environment": (beside("a"), beside("b"), []),
        "Helm values": (shop({"a": 1}, file="values.yaml"), shop({"a": 2}, file="values.yaml"), [CHART]),
        "a chart": (source(), source(chart="b"), [CHART]),
        "a chart's version": (source(), source(targetRevision="2", name="b"), [CHART]),
        "a folder": (source(), source(path="b"), [CHART]),
        "another field of the application": (source(), source(name="b"), [UPDATED]),
        "an immutable field": (
            claim("gp2"),
            claim("gp3"),
            ["refused: Kubernetes cannot update PersistentVolumeClaim", UPDATED],
        ),
        "a public host": (
            ingress(scheme="internal"),
            ingress(scheme="internet-facing", tags="a"),
            ["cannot be undone: replaces the load balancer of Ingress cart", UPDATED],
        ),
        "another annotation": (ingress(tags="a"), ingress(tags="b"), [UPDATED]),
        "a new webhook": (webhooks(443), webhooks(443, 9443), ["needs an order: adds a webhook on port 9443,"]),
        "a removed webhook": (webhooks(443, 9443), webhooks(443), []),
        "a minor version of PostgreSQL": (images(postgres="17.1"), images(postgres="17.2"), [RESTARTED]),
        "a newer major": (
            images(postgres="17.1"),
            images(postgres="18.1"),
            [RESTARTED, "refused: PostgreSQL 18 cannot open the shop's data of version 17"],
        ),
        "an older major": (images(postgres="17.1"), images(postgres="16.1"), [RESTARTED, "refused: PostgreSQL 16"]),
    },
)
def test_a_component(before, after, expected):
    assert_effects(list_component_effects(before, after), expected)


def nodes(types="c m", *, operator="In", subnets="a b", role="node", expiry="720h", cpus=64):
    node_class = {"role": role, "subnetSelectorTerms": [{"id": name} for name in subnets.split()]}
    pool = {"expireAfter": expiry, "requirements": [{"key": "category", "operator": operator, "values": types.split()}]}
    pool = {"limits": {"cpu": cpus}, "template": {"spec": pool}}
    return render({NODES: [manifest("EC2NodeClass", spec=node_class), manifest("NodePool", spec=pool)]})


NARROWED = "replaces nodes: replaces Karpenter's nodes that no longer match the "
DRIFTED = "replaces nodes: replaces all nodes of Karpenter, because of the "


@table(
    ("before", "after", "expected"),
    {
        "the first nodes": (render(), nodes(), []),
        "no nodes any more": (nodes(), render({NODES: MAP}), []),
        "a limit": (nodes(), nodes(cpus=32), []),
        "a further type": (nodes(), nodes("r m c"), []),
        "a type less": (nodes(), nodes("c"), [NARROWED + "requirements of its NodePool"]),
        "the opposite types": (nodes(), nodes(operator="NotIn"), [NARROWED + "requirements"]),
        "a further subnet": (nodes(), nodes(subnets="a b c"), []),
        "another subnet": (nodes(), nodes(subnets="a c"), [NARROWED + "subnetSelectorTerms of its EC2NodeClass"]),
        "another role": (nodes(), nodes(role="other"), [DRIFTED + "role of its EC2NodeClass"]),
        "another lifetime": (nodes(), nodes(expiry="72h"), [DRIFTED + "expireAfter of its NodePool"]),
    },
)
def test_karpenters_nodes(before, after, expected):
    assert_effects(list_component_effects(before, after), ["in place: changes karpenter", *expected])


def vault(count=3, key="a", retired="", proxy="off", chart="", **values):
    server = {"config": "" if proxy == "off" else "proxy_protocol_behavior"}
    balancer = {"service.beta.kubernetes.io/aws-load-balancer-proxy-protocol": "*"} if proxy == "send" else {}
    values = {"version": "2.9.0", "servers": [server] * count, "loadBalancer": {"annotations": balancer}} | values
    contents = {"kubernetes/vault/values.yaml": values, "vault/chart/templates/statefulset.yaml": chart}
    return render(contents | {"vault/cluster.yaml": {"seal": {"key": key, "retired_key": retired}}})


ROLLOUT = "needs an order: Vault's servers keep their old settings"
SEAL = "needs an order: changes the keys of Vault's seal"
SEALED = "refused: Vault's servers could no longer decrypt with a,"
HEADERS = "refused: the load balancer would send PROXY headers"
VOLUMES = "refused: Kubernetes cannot change the volumes"
OF_SERVERS = ("image", "helperImage", "resources", "podAnnotations", "auditShippers")


@table(
    ("before", "after", "expected"),
    {
        "no change": (vault(), vault(), []),
        "a new Vault": (render(), vault(), []),
        "no Vault any more": (vault(), render(), []),
        "a value that no server reads": (vault(), vault(networkPolicy=True), []),
        "an upgrade": (vault(), vault(version="2.10.0"), ["cannot be undone: upgrades Vault from 2.9.0 to 2.10.0"]),
        "a downgrade": (vault(), vault(version="2.8.5"), ["refused: Vault 2.8.5 may not be able to read"]),
        "3 servers to 5": (vault(3), vault(5), [ROLLOUT]),
        "5 servers to 3": (vault(5), vault(3), ["needs an order: Vault goes from 5 to 3 servers", ROLLOUT]),
        "7 servers to 3": (vault(7), vault(3), ["refused: Vault would lose its quorum with 3 of 7", ROLLOUT]),
        "a new key alone": (vault(), vault(key="b"), [SEALED]),
        "a new key with another retired one": (vault(retired="z"), vault(key="b", retired="z"), [SEALED]),
        "a new key with the old one": (vault(), vault(key="b", retired="a"), [SEAL]),
        "the retired key goes": (vault(retired="z"), vault(), [SEAL]),
        "larger volumes": (vault(), vault(storage={"dataGib": 40}), [VOLUMES]),
        "the labels of the volumes": (vault(), vault(labels={"team": "sre"}), [VOLUMES]),
        "PROXY from off to send": (vault(), vault(proxy="send"), [HEADERS, ROLLOUT]),
        "PROXY from send to off": (vault(proxy="send"), vault(), [HEADERS, ROLLOUT]),
        "PROXY from off to accept": (vault(), vault(proxy="accept"), [ROLLOUT]),
        "PROXY from accept to send": (vault(proxy="accept"), vault(proxy="send"), []),
        "the chart's StatefulSet": (vault(), vault(chart="new"), [ROLLOUT]),
        **{name: (vault(), vault(**{name: "new"}), [ROLLOUT]) for name in OF_SERVERS},
    },
)
def test_vault(before, after, expected):
    assert_effects(list_vault_effects(before, after), expected)


def test_vaults_values_restart_no_pod_by_themselves():
    assert_effects(list_component_effects(vault(), vault(image="new")), ["in place: changes vault", ROLLOUT])
