"""The monitors and SLOs of admission by Kyverno, with their tests."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_datadog.directory import file_name, to_json
from sightline_eks.components.datadog.runbooks import link_runbooks
from sightline_signing.monitoring.files import AGENT, SLOS, render_monitoring
from sightline_signing.monitoring.monitors import Routing
from sightline_slo.compile import compile_builtin_specs

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment


def render_admission(env: Environment) -> dict[str, str]:
    """Return the files by their path below the environment's folder; none without `signing`."""
    shared, policy = env.fleet.shared, env.admission
    routing = Routing(shared.notify, link_runbooks(shared.repository, "signing"), shared.team, env.spec.production)
    files = render_monitoring(policy, [env.name], routing) if policy else {}
    if files:
        # `checks` configures the agents.
        del files[AGENT]
        documents = compile_builtin_specs({SLOS: files[SLOS]}).documents
        files |= {f"datadog/{file_name(document)}": to_json(document) for document in documents}
    return files
