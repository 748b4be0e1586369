"""What a change does to the link between a cluster and its hub. A principal accepts only agents of its version."""

from sightline_eks.operations.changes.effects.hub import list_hub_effects
from tests.eks.effects.builders import assert_effects, build_env, build_files, compare, workload
from tests.support.tables import table

MANIFESTS = "kubernetes/argocd-agent/manifests"


def deploy(tag):
    return workload(f"registry.example:5000/argocd-agent:{tag}@sha256:{tag * 2}") if tag else {}


def fleet(principal, agent, pin="main", *, hub_pin="main", elsewhere=False):
    """Return the files with the versions of the principal and of prod's agent. nonprod has no agent."""
    path = "argocd/manifests" if elsewhere else MANIFESTS
    hub = build_files("hub", {f"{path}/principal.yaml": deploy(principal)}, revision=hub_pin)
    return hub | build_files("prod", {f"{MANIFESTS}/agent.yaml": deploy(agent)}, revision=pin)


TAGS = {"v1.0": fleet("v1", "v1"), "v2.0": fleet("v2", "v2")}
LOCKED_OUT = "refused: the principal v2 would refuse the agent v1 of prod"
CHANGED = "needs an order: argocd-agent goes from v1 to v2"


@table(
    ("before", "after", "expected"),
    {
        "the same principal": (fleet("v2", "v1"), fleet("v2", "v1"), []),
        "the principal first": (fleet("v1", "v1"), fleet("v2", "v1"), [LOCKED_OUT]),
        "both, and prod follows main": (fleet("v1", "v1"), fleet("v2", "v2"), []),
        "both, and prod is pinned": (fleet("v1", "v1", "v1.0"), fleet("v2", "v2", "v1.0"), [LOCKED_OUT]),
        "both, with the promotion": (fleet("v1", "v2", "v1.0"), fleet("v2", "v2", "v2.0"), [LOCKED_OUT]),
        "both, with a first pin": (fleet("v1", "v1"), fleet("v2", "v2", "v1.0"), [LOCKED_OUT]),
        "after the promotion": (fleet("v1", "v2", "v2.0"), fleet("v2", "v2", "v2.0"), []),
        "the folder stands for a missing pin": (fleet("v1", "v1", "v9.0"), fleet("v2", "v2", "v9.0"), [LOCKED_OUT]),
        "a pinned hub keeps its principal": (fleet("v1", "v1", hub_pin="v1.0"), fleet("v2", "v1", hub_pin="v1.0"), []),
        "the hub is promoted": (fleet("v2", "v1", hub_pin="v1.0"), fleet("v2", "v1", hub_pin="v2.0"), [LOCKED_OUT]),
        "the hub's pin is missing": (
            fleet("v1", "v1", hub_pin="v9.0"),
            fleet("v2", "v1", hub_pin="v9.0"),
            [LOCKED_OUT],
        ),
        "a first principal": (fleet("", "v1"), fleet("v2", "v1"), []),
        "no principal any more": (fleet("v1", "v1"), fleet("", "v1"), []),
    },
)
def test_a_new_principal(before, after, expected):
    assert_effects(list_hub_effects(build_env("hub"), compare(before, after, TAGS)), expected)


@table(
    ("deployed", "expected"),
    {"prod": (("hub", "prod"), [LOCKED_OUT]), "only the hub": (("hub",), []), "none is known": ((), [LOCKED_OUT])},
)
def test_only_a_deployed_agent_is_locked_out(deployed, expected):
    comparison = compare(fleet("v1", "v1"), fleet("v2", "v1"))
    assert_effects(list_hub_effects(build_env("hub", deployed=deployed), comparison), expected)


def test_a_principal_elsewhere_is_judged_with_each_environment():
    comparison = compare(fleet("v1", "v1", elsewhere=True), fleet("v2", "v1", elsewhere=True))
    effects = list_hub_effects(build_env("prod", elsewhere=True), comparison)
    assert_effects(effects, [LOCKED_OUT, "needs an order: changes files for the owner of Argo CD"])


@table(
    ("before", "after", "expected"),
    {
        "the same agent": (fleet("v1", "v1"), fleet("v2", "v1"), []),
        "a first agent": (fleet("v1", ""), fleet("v1", "v1"), []),
        "it follows main": (fleet("v1", "v1"), fleet("v1", "v2"), [CHANGED]),
        "it is only rendered": (fleet("v1", "v1", "v1.0"), fleet("v1", "v2", "v1.0"), [CHANGED]),
        "it is promoted": (fleet("v1", "v2", "v1.0"), fleet("v1", "v2", "v2.0"), [CHANGED]),
        "to the principal's version": (fleet("v2", "v3", "v1.0"), fleet("v2", "v3", "v2.0"), [CHANGED]),
        "to a missing pin": (fleet("v1", "v1", "v1.0"), fleet("v1", "v1", "v9.0"), []),
        "it is rolled back": (
            fleet("v2", "v2", "v2.0"),
            fleet("v2", "v2", "v1.0"),
            ["refused: v1.0 has the agent v1, which the principal v2 refuses"],
        ),
        "back, as the principal leaves that version": (
            fleet("v1", "v2", "v2.0"),
            fleet("v2", "v2", "v1.0"),
            ["refused: v1.0 has"],
        ),
        "back, with an unknown principal": (
            fleet("", "v2", "v2.0"),
            fleet("", "v2", "v1.0"),
            ["needs an order: argocd-agent goes from v2 to v1"],
        ),
    },
)
def test_a_new_agent(before, after, expected):
    assert_effects(list_hub_effects(build_env("prod"), compare(before, after, TAGS)), expected)


SUMMARY = {"repository": "git", "path": "rendered", "hosts": {"vault": "a"}, "ports": {"vault": 8200}}
HUB_MOVED = "needs an order: the cluster is to reach vault at "


@table(
    ("name", "elsewhere", "summary", "file", "expected"),
    {
        "no change": ("hub", False, {}, None, []),
        "no change of a hub elsewhere": ("prod", True, {}, None, []),
        "the hub's domain": (
            "hub",
            False,
            {"hosts": {"vault": "b"}},
            None,
            ["refused: the hub would stop answering at a:8200"],
        ),
        "is not refused again for a spoke": ("prod", False, {"hosts": {"vault": "b"}}, None, []),
        "a host elsewhere": ("prod", True, {"hosts": {"vault": "b"}}, None, [HUB_MOVED + "b:8200 instead of a:8200"]),
        "a port elsewhere": ("prod", True, {"ports": {"vault": 443}}, None, [HUB_MOVED + "a:443"]),
        "a further service": ("hub", False, {"hosts": {"vault": "a", "argocd": "b"}}, None, []),
        "Vault's paths": ("prod", True, {"vault": {"mount": "kv"}}, None, ["needs an order: pods are to log in"]),
        "the repository": (
            "prod",
            False,
            {"repository": "new"},
            None,
            ["needs an order: Argo CD is to read rendered in new"],
        ),
        "its folder": ("prod", False, {"path": "new"}, None, ["needs an order: Argo CD is to read new in git"]),
        "Vault's spec": ("hub", False, {}, "hub/vault/cluster.yaml", ["needs an order: changes Vault's configuration"]),
        "is not a spoke's": ("prod", False, {}, "hub/vault/cluster.yaml", []),
        "the script of Vault's owner": (
            "prod",
            True,
            {},
            "hub/vault/a.sh",
            ["needs an order: changes files for the owner of Vault"],
        ),
        "its monitors": ("prod", False, {}, "prod/datadog/a.yaml", ["in place: changes monitors or SLOs"]),
        "the monitors of another": ("prod", False, {}, "nonprod/datadog/a.yaml", []),
    },
)
def test_addresses_and_files(name, elsewhere, summary, file, expected):
    same = {"hub/vault/same.sh": "", "prod/datadog/same.yaml": ""}
    before, after = (
        build_files(name, **SUMMARY),
        build_files(name, **SUMMARY | summary) | ({file: "new"} if file else {}),
    )
    comparison = compare(before | same, after | same)
    assert_effects(list_hub_effects(build_env(name, elsewhere=elsewhere), comparison), expected)
