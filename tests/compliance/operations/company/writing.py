"""Writes and changes the company's files."""

import json
import tempfile
from datetime import timedelta
from functools import cache
from pathlib import Path

from sightline_core import yaml_writer
from sightline_eks.render.files import TEMPLATE, render_kubernetes
from sightline_signing.key_files import generate, load_signer
from sightline_vault.snapshots import manifest, reports
from sightline_vault.snapshots.drill import DrillResult
from tests.eks import fleets
from tests.vault.snapshots.makes import manifest_of

FOLDER = "operations"
ACCOUNT = "111111111111"
PROD = "eks/rendered/prod"


@cache
def render_fleet():
    """Return the files of the sample's hub and prod with digests for all images. The templates are the sample's."""
    with tempfile.TemporaryDirectory() as folder:
        fleet = fleets.fleet_of(fleets.write_test_lock(fleets.copy_specs(Path(folder))))
        files = {}
        for env in fleet.select(["hub", "prod"]):
            files |= render_kubernetes(env)
            files[f"{env.name}/{TEMPLATE}"] = (fleets.RENDERED / env.name / TEMPLATE).read_text()
    return files


def write(root, name, text):
    file = root / FOLDER / name
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)


def replace_text(root, name, old, new):
    text = (root / FOLDER / name).read_text()
    assert old in text, f"{name} has no {old!r}"
    write(root, name, text.replace(old, new, 1))


def append_text(root, name, text):
    write(root, name, (root / FOLDER / name).read_text() + text)


def change_json(root, name, change):
    value = json.loads((root / FOLDER / name).read_text())
    change(value)
    write(root, name, json.dumps(value, indent=1))


def write_versions(root, last_day):
    """Write the table of versions, so that the company does not age."""
    version = json.loads(render_fleet()["prod/environment.json"])["kubernetes"]
    minor = {"standard_support": f"{last_day:%Y-%m-%d}", "extended_support": "2999-01-01", "source": "invented"}
    write(
        root, "eks/versions.yaml", json.dumps({"version": "sightline/eks-versions/v1", "kubernetes": {version: minor}})
    )


def write_review(root, day, *, eks=False):
    approved = [{"cluster": "billing", "holder": "Group/support", "role": "view", "namespace": "billing"}]
    for env in fleets.sample().select(["hub", "prod"]) if eks else ():
        approved += [
            {"cluster": env.name, "holder": grant.role, "role": grant.persona} for grant in env.spec.access.grants
        ]
    review = {"version": "sightline/access-review/v1", "date": f"{day:%Y-%m-%d}", "reviewer": "Head of security"}
    write(root, "access-review.yaml", yaml_writer.dump({**review, "approved": approved}))


def describe_finding(time, verdict="PASS", controls=(), **fields):
    """Return a result of Prowler."""
    return {
        "class_uid": 2004,
        "time": int(time.timestamp()),
        "severity": "High",
        "status_code": verdict,
        "metadata": {"event_code": "root_mfa", "product": {"name": "Prowler"}},
        "cloud": {"account": {"uid": ACCOUNT}},
        "resources": [{"uid": "root"}],
        "unmapped": {"compliance": {"ISO27001-2022": list(controls), "ISO27001-2013": ["A.6.1"]}},
    } | fields


def find_signer(root):
    key = root / FOLDER / "vault/signer.key"
    return load_signer(key) if key.exists() else generate(key)


def write_snapshot(root, taken_at, name="vault"):
    signed = manifest.sign(manifest_of(b"raft", at=taken_at, name=name), [find_signer(root)])
    write(root, "vault/snapshot.log", f"stored and verified\nsigned manifest: {signed.decode()}")


def write_drill(root, began_at, findings=(), file="vault/drills/newest.json", name="vault"):
    taken = manifest_of(b"raft", at=began_at - timedelta(minutes=5), name=name)
    outcome = DrillResult(taken, taken.name, began_at, 300, 41.5, None, tuple(findings))
    write(root, file, reports.sign(outcome, [find_signer(root)]).decode())
