"""The company's operations: two EKS clusters and a plain one, Vault, and monitoring on a loopback server.

The server is a thread of the process that calls `build`.
"""

import json
import shutil
from datetime import timedelta

from tests.compliance.operations.company import servers, writing
from tests.compliance.operations.company.writing import FOLDER

CRITICAL = ("billing", "payments")
_OTHERS = ("storefront", "catalog", "cart", "orders", "fulfilment", "postgres", "redis")


def build(root, now, *, eks=True):
    """Write the files; return the section `operations`. Without `eks`, that is quick."""
    shutil.copytree(servers.HERE / "files", root / FOLDER)
    if eks:
        for name, text in writing.render_fleet().items():
            writing.write(root, f"eks/rendered/{name}", text)
        writing.write_versions(root, now + timedelta(days=300))
    writing.write_review(root, now - timedelta(days=20), eks=eks)
    writing.write_snapshot(root, now - timedelta(minutes=10))
    writing.write_drill(root, now - timedelta(hours=8))
    writing.write(root, "vault/token", "not-a-real-token\n")
    writing.write(root, "prowler.json", json.dumps([writing.describe_finding(now)]))
    address = servers.serve(servers.make_answers(now, CRITICAL))
    services = {name: {"owner": "Team Checkout", "critical": name in CRITICAL} for name in (*CRITICAL, *_OTHERS)}
    return {
        "services": services,
        "clusters": {"billing": {"manifests": [f"{FOLDER}/kubernetes"]}},
        **({"eks": f"{FOLDER}/eks/rendered"} if eks else {}),
        "access_review": f"{FOLDER}/access-review.yaml",
        "vault": {
            "spec": f"{FOLDER}/vault/spec.yaml",
            "manifests": [f"{FOLDER}/vault/servers.yaml"],
            "address": address,
            "token_file": f"{FOLDER}/vault/token",
            "public_keys": [f"{FOLDER}/vault/signer.key.pub"],
            "snapshots": [f"{FOLDER}/vault/snapshot.log"],
            "drills": [f"{FOLDER}/vault/drills"],
        },
        "slos": [f"{FOLDER}/slos"],
        "runbooks": [f"{FOLDER}/runbooks"],
        "datadog": {
            "address": address,
            "env": "prod",
            "documents": {"shop": [f"{FOLDER}/monitors"]},
            "audit_logs": {"vault": "sum:vault.audit.events{env:prod}.as_count()"},
            "clocks": True,
            "gates": True,
            "detector": True,
        },
        "cloud": {"findings": [f"{FOLDER}/prowler.json"], "accounts": [writing.ACCOUNT]},
        "console": address,
    }
