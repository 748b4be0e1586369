"""Checks that Vault's snapshots are taken and can be restored, by what its jobs have signed."""

from collections.abc import Iterator, Mapping
from datetime import datetime
from typing import Any

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.accepted_problems import Objection, conclude
from sightline_compliance.collectors.development.binding import Origin, Subject, bind
from sightline_compliance.collectors.operations.snapshot_reports import load_keys, read_envelopes
from sightline_compliance.collectors.operations.vault import list_specs
from sightline_compliance.project.model import Project, require
from sightline_compliance.project.time_values import parse_time
from sightline_core.outputs.times import format_time
from sightline_core.quantities import count_of


@check(
    "vault-snapshots",
    "Running system: a recent snapshot of Vault has a manifest with a valid signature",
    controls={"iso27001:A.8.13": "Backups of the secrets are really made."},
    fix="Export the log of the newest snapshot job; if it failed, see the monitor for snapshots and its runbook.",
    max_age="2d",
)
def check_snapshots(project: Project) -> Result:
    """Verify all manifests, and check the age of the newest."""
    paths = require(project.operations.vault.snapshots, "operations.vault.snapshots")

    from sightline_vault.snapshots import manifest
    from sightline_vault.snapshots.errors import SnapshotError

    keys, problems, valid = load_keys(project), [], []
    for where, content in read_envelopes(project, paths):
        try:
            valid.append(manifest.read(content, keys, where))
        except SnapshotError as error:
            problems.append(f"{where}: {error.message}")
    if not valid:
        return Result("no valid manifest", problems)
    newest = max(valid, key=lambda snapshot: snapshot.taken_at)
    unbound = _bind_newest(project, "snapshot", newest.cluster_name, newest.taken_at, newest.size)
    facts = {"name": newest.name, "sha256": newest.sha256, "bytes": newest.size, "cluster": newest.cluster_name}
    summary = f"{count_of(len(valid), 'signed manifest')}, the newest of {format_time(newest.taken_at)}"
    return conclude(project, "", summary, [*problems, *unbound], **facts)


@check(
    "vault-restore-drill",
    "Running system: the latest drill, a recent one, restored Vault within its recovery objectives",
    controls={
        "iso27001:A.8.13": "A backup was restored, and its data was read.",
        "iso27001:A.5.30": "The recovery of the secret store is tested against objectives for time and data loss.",
    },
    fix="Export the log of the newest drill; if it failed, `sightline rule CODE` explains why.",
)
def check_drills(project: Project) -> Result:
    """Verify all reports, and check the newest."""
    paths = require(project.operations.vault.drills, "operations.vault.drills")

    from sightline_signing import dsse, intoto
    from sightline_vault.snapshots.reports import PREDICATE

    keys, problems = load_keys(project), []
    reports: list[tuple[datetime, str, Mapping[str, Any]]] = []
    for where, content in read_envelopes(project, paths):
        try:
            report = intoto.verified(content, keys, predicate_type=PREDICATE, where=where).predicate
            began = parse_time(report["began_at"])
            reports.append((began, report["snapshot"]["cluster_name"], report))
        except dsse.VerificationError as error:
            problems.append(f"{where}: untrusted report: {error.message}")
        except KeyError, TypeError, ValueError:
            problems.append(f"{where}: incomplete report")
    if not reports:
        return Result("no valid report", problems)
    began, cluster, report = max(reports, key=lambda entry: entry[0])
    unbound = _bind_newest(project, "drill", cluster, began, len(reports))
    if report.get("ok") is not True:
        reasons = "; ".join(f"{finding['message']} ({finding['code']})" for finding in report.get("findings") or ())
        problems.append(f"the newest drill failed: {reasons or 'no reason given'}")
    facts = {name: report.get(name) for name in ("rpo_s", "rto_s", "restored")}
    summary = f"{count_of(len(reports), 'signed report')}, the newest of {format_time(began)}"
    return conclude(project, "", summary, [*problems, *unbound], **facts)


def _bind_newest(project: Project, what: str, cluster: str, time: datetime, covered: int) -> Iterator[Objection]:
    vault, limit = project.operations.vault, getattr(project.operations.limits, what)
    names = [spec.name for spec in list_specs(project)] if vault.spec else []
    subject = Subject(cluster in names, f"another cluster, {cluster}") if names else Subject()
    advice = "export the log of the cluster that `operations.vault.spec` names"
    return bind(project, Origin(f"the newest {what}", time, subject, covered, advice, max_age=limit))
