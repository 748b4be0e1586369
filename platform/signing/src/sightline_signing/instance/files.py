"""The files of a private Sigstore."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_aws.cloudformation import format_template
from sightline_core.yaml_text import dump
from sightline_signing.instance import manifests
from sightline_signing.instance.aws import make_template
from sightline_signing.instance.backup import make_backup, make_restore
from sightline_signing.instance.network import declare_flows, make_policies
from sightline_signing.instance.scripts import render_scripts
from sightline_signing.instance.servers import LOGS
from sightline_signing.instance.values import make_values

if TYPE_CHECKING:
    from sightline_signing.instance.issuers import Issuers
    from sightline_signing.policy.instance import Instance


def render_instance(instance: Instance, issuers: Issuers) -> dict[str, str]:
    """Return the text of each file by its path. None depends on a key or a certificate."""
    instance = replace(instance, generations=tuple(sorted(set(instance.generations))))
    files = {
        "cloudformation.json": format_template(make_template(instance)),
        "namespace.yaml": dump(*manifests.make_shared(instance), *make_policies(instance)),
        "ingress.yaml": dump(manifests.make_ingress(instance)),
        "flows.yaml": dump(declare_flows(instance)),
        **render_scripts(instance),
    }
    for generation in instance.generations:
        backups = [make_backup(instance, log, generation) for log in LOGS]
        files[f"{generation}/volumes.yaml"] = dump(*manifests.make_volumes(instance, generation))
        files[f"{generation}/servers.yaml"] = dump(*manifests.make_servers(instance, generation), *backups)
        for log in LOGS:
            files[f"{generation}/restore/{log.kind}.yaml"] = dump(make_restore(instance, log, generation))
        for server, values in make_values(instance, generation, issuers).items():
            files[f"{generation}/values/{server.kind}.yaml"] = dump(values)
    return files
