"""The commands of `sightline kube`."""

from functools import partial

from growth_cases.running import on_files, repeat

WORKLOAD = """\
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app-<n>, namespace: shop}
spec:
  selector: {matchLabels: {app: app-<n>}}
  template:
    metadata: {labels: {app: app-<n>, team: shop}}
    spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: app-<n>, namespace: shop}
spec: {selector: {app: app-<n>}, ports: [{port: 80, targetPort: http}]}
"""
MISSPELT_BUDGET = """\
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: app-<n>, namespace: shop}
spec: {minAvailable: 1, selector: {matchLabels: {app: ap-<n>}}}
"""
POLICY = "---\napiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: %s, namespace: shop}\nspec:\n"
DENY = POLICY % "deny" + "  {podSelector: {}, policyTypes: [Ingress, Egress]}\n"
RING = (
    POLICY % "app-<n>"
    + """\
  podSelector: {matchLabels: {app: app-<n>}}
  ingress: [{from: [{podSelector: {matchLabels: {app: app-<previous>}}}], ports: [{port: http}]}]
  egress: [{to: [{podSelector: {matchLabels: {app: app-<next>}}}], ports: [{port: http}]}]
"""
)
HUB = (
    POLICY % "client-<n>"
    + """\
  podSelector: {matchLabels: {app: app-0}}
  ingress: [{from: [{ipBlock: {cidr: "2001:db8:<n>::/48"}}], ports: [{port: http}]}]
"""
)
PEER = "  app-<n>: {namespace: shop, service: app-<n>}\n"
STEP = "## Step <n>\n\nSee [the next](#stpe-<next>).\n\n```console\n$ kubectl gte pod app-<n>\n```\n"


def format_declaration(peers: str, flows: str) -> str:
    return f"version: sightline/flows/v1\npeers:\n{peers}flows:\n{flows}"


def generate_ring(count: int, default: str = DENY, target: str = "app-<next>") -> dict[str, str]:
    flows = repeat(f"  - {{from: app-<n>, to: {target}, ports: [80]}}\n", count)
    return {
        "in/all.yaml": default + repeat(WORKLOAD + RING, count),
        "flows": format_declaration(repeat(PEER, count), flows),
    }


def generate_hub(count: int) -> dict[str, str]:
    peers = repeat(PEER, 1) + repeat('  client-<n>: {cidrs: ["2001:db8:<n>::/48"]}\n', count)
    flows = repeat("  - {from: client-<n>, to: app-0, ports: [80]}\n", count)
    return {"in/all.yaml": DENY + repeat(WORKLOAD, 1) + repeat(HUB, count), "flows": format_declaration(peers, flows)}


def generate_runbooks(count: int) -> dict[str, str]:
    return {f"in/{number}.md": f"{repeat(STEP, 1)}[first](0.md#step-0)\n" for number in range(count)}


FLOWS = "kube flows in --declared flows"
WORKLOADS = [
    on_files(
        "services",
        40,
        lambda count: {"in/all.yaml": repeat(WORKLOAD + RING + MISSPELT_BUDGET, count)},
        {"kube check in --format junit": 1},
    ),
    on_files("services", 50, generate_ring, {FLOWS: 0, f"{FLOWS} --mutate": 1}),
    on_files("services, no default policy", 40, partial(generate_ring, default=""), {f"{FLOWS} --mutate": 0}),
    on_files("blocked flows", 50, partial(generate_ring, target="app-<previous>"), {FLOWS: 1}),
    on_files("unknown peers", 50, partial(generate_ring, target="ap-<n>"), {FLOWS: 1}),
    on_files("networks that reach one service", 80, generate_hub, {f"{FLOWS} --mutate": 0}),
    on_files("runbooks", 100, generate_runbooks, {"kube runbooks in": 1}),
    on_files("steps of one runbook", 100, lambda count: {"in/all.md": repeat(STEP, count)}, {"kube runbooks in": 1}),
]
