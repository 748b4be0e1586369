"""The servers and SLOs of an environment whose traces are in Jaeger."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from sightline_core.errors import SightlineError
from sightline_core.project.model import Environment, Project
from sightline_investigation.sources.jaeger.api import NAME_JAEGER, JaegerApi
from sightline_investigation.sources.prometheus.alertmanager import AlertmanagerApi
from sightline_investigation.sources.prometheus.slos import is_in_environment
from sightline_slo.model import Slo
from sightline_slo.project_parts import compile_prometheus_slos
from sightline_slo.status.prometheus_api import IN_PROJECT, PrometheusApi
from sightline_slo.status.server_connection import choose_named

_PROMETHEUS_TIMEOUT_S = 15


@dataclass(frozen=True, slots=True)
class Stack:
    """`name` is that of the project's environment, and `env` its tag. It `is_alone` if the project has no other."""

    jaeger: JaegerApi
    prometheus: PrometheusApi | None = None
    alertmanagers: Sequence[AlertmanagerApi] = ()
    slos: Sequence[Slo] = ()
    name: str = ""
    env: str = ""
    is_alone: bool = False

    def includes(self, labels: Mapping[str, str]) -> bool:
        """Whether an alert or a recorded series may be of this environment."""
        return is_in_environment(labels, self.name, self.env, is_alone=self.is_alone)


def open_stack(project: Project | None, env: Environment | None, url: str | None) -> Stack:
    """Return the servers of an environment, with the Jaeger at `url` if there is one. No request is sent.

    Raises:
        SightlineError: no Jaeger is named, a server's settings cannot be used, or the specs have errors.
    """
    named = env.jaeger if env else None
    if url:
        jaeger = JaegerApi(choose_named(url, named), "--jaeger")
    elif named:
        jaeger = JaegerApi(named)
    else:
        raise SightlineError("Jaeger is not configured", why="finding a cause requires traces", help=NAME_JAEGER)
    if project is None or env is None:
        return Stack(jaeger)
    slos = compile_prometheus_slos(env, project.file.parent)
    # The counters of all requests come before those of some routes.
    slos.sort(key=lambda slo: bool(slo.requests and slo.requests.included))
    return Stack(
        jaeger,
        PrometheusApi(env.prometheus, IN_PROJECT, _PROMETHEUS_TIMEOUT_S) if env.prometheus else None,
        [AlertmanagerApi(replica) for replica in env.alertmanagers],
        slos,
        env.name,
        env.variables.get("env", ""),
        env.is_alone,
    )
