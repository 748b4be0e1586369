"""The commands of `sightline vault` that need no server."""

import re
from functools import partial
from pathlib import Path

from growth_cases.running import on_files, repeat

ROOT = Path(__file__).resolve().parents[2]
ROLES = {
    "roles": "  - {name: app-<n>, cluster: prod, service_accounts: [app], namespaces: [shop], policies: [app-<n>]}\n",
    "policies": "  - {name: app-<n>, paths: {secret/data/app-<n>/*: [read]}}\n",
}
CLIENTS = {"clients": "  - {name: app-<n>, namespace: team-<n>, labels: {app: app-<n>}, why: reads secrets}\n"}
MOUNTS = {
    "mounts": "  - {path: keys-<n>, type: transit}\n",
    "transit": "  - {name: orders, mount: keys-<n>, type: aes256-gcm96}\n",
}


def generate_spec(entries: dict[str, str], count: int) -> dict[str, str]:
    """Return the example cluster with so many more entries in some of its lists."""
    text = (ROOT / "platform/vault/clusters/hub.yaml").read_text(encoding="utf-8")
    for field, entry in entries.items():
        text = text.replace(f"\n{field}:\n", f"\n{field}:\n{repeat(entry, count)}")
    return {"hub.yaml": text}


def generate_clusters(count: int) -> dict[str, str]:
    text = (ROOT / "tests/vault/lint/upstream.yaml").read_text(encoding="utf-8")
    return {"all.yaml": repeat("---\n" + re.sub(r"namespace: \w+", "namespace: vault-<n>", text), count)}


LINT, RENDER, RIGHTS = "vault lint hub.yaml", "vault render hub.yaml --out out", "vault apply hub.yaml --rights"
WORKLOADS = [
    on_files("roles and policies", 150, partial(generate_spec, ROLES), {LINT: 0, RENDER: 0, RIGHTS: 0}),
    on_files("clients", 300, partial(generate_spec, CLIENTS), {LINT: 0, RENDER: 0}),
    on_files("mounts", 200, partial(generate_spec, MOUNTS), {RIGHTS: 0}),
    on_files("clusters in manifests", 20, generate_clusters, {"vault lint all.yaml": 1}),
]
