"""Installs components as Argo CD would: `helm template`, then a server-side apply. No Helm release is left behind."""

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core import yaml_writer
from sightline_core.errors import SightlineError
from sightline_core.programs import check_output
from sightline_core.yaml_document import load_all
from sightline_eks.bootstrap.kubectl import ARGOCD_MANAGER, Cluster

if TYPE_CHECKING:
    from sightline_eks.model.component import Component, Release
    from sightline_eks.model.fleet import Environment
    from sightline_eks.model.versions import Chart

_PAUSE_S = 2
_TRANSIENT_ERRORS = (
    "failed calling webhook",  # Its pod is starting, or its CA is not injected yet.
    "no matches for kind",  # Not all API servers know a new CRD yet.
    ".status.conditions accessor error",  # `kubectl wait` fails for a CRD without conditions.
)


def render_chart(env: Environment, part: Component, release: Release, charts: Path | None) -> str:
    """Return the objects of a component's chart, which is downloaded unless `charts` is given.

    Raises:
        SightlineError: The chart is missing or has another version, or helm failed.
    """
    chart = env.fleet.versions.charts[release.chart]
    if charts:
        source = [str(_find_chart(charts, release.chart, chart))]
    elif chart.repository.startswith("oci://"):
        source = [f"{chart.repository}/{chart.chart}", f"--version={chart.version}"]
    else:
        source = [chart.chart, f"--repo={chart.repository}", f"--version={chart.version}"]
    options = ("--include-crds", "--no-hooks", "--skip-tests", f"--kube-version={env.spec.cluster.version}.0")
    fix = "" if charts else "without access to the chart's repository, use --charts"
    command = ("helm", "template", part.name, *source, *_name_namespace(part), *options, "--values=-")
    return check_output(*command, stdin=yaml_writer.dump(release.values), fix=fix)


def _find_chart(folder: Path, name: str, chart: Chart) -> Path:
    fix = f"helm pull {chart.chart} --repo {chart.repository} --version {chart.version}"
    places = (folder / f"{chart.chart}-{chart.version}.tgz", folder / name, folder / chart.chart)
    path = next((place.absolute() for place in places if place.exists()), None)
    if path is None:
        raise SightlineError(f"the chart `{chart.chart}` is missing", where=str(folder), help=f"run there: {fix}")
    documents, _ = load_all(check_output("helm", "show", "chart", str(path)), str(path))
    has = " ".join(str(document.value.get(key)) for document in documents for key in ("name", "version"))
    if has != f"{chart.chart} {chart.version}":
        raise SightlineError(f"the chart is {has}, not {chart.chart} {chart.version}", where=str(path), help=fix)
    return path


def _name_namespace(part: Component) -> list[str]:
    return [f"--namespace={part.namespace.name}"] if part.namespace else []


@dataclass(frozen=True, slots=True)
class Installer:
    """Installs into one cluster. Each wait takes at most `timeout_s`."""

    cluster: Cluster
    timeout_s: float
    clock: Callable[[], float] = time.monotonic
    sleep: Callable[[float], None] = time.sleep

    def install(self, part: Component, chart: str, *, wait: bool) -> None:
        """Apply a component's rendered chart, then its own objects. With `wait`, return when its pods are ready.

        Raises:
            SightlineError: kubectl failed, or the time is up.
        """
        applied = self._apply(chart, *_name_namespace(part)) if chart else []
        self._wait(part, applied, "customresourcedefinition.", "wait", "--for=condition=Established")
        if objects := [manifest for objects in part.manifests.values() for manifest in objects]:
            applied += self._apply(yaml_writer.dump(*objects))
        if wait:
            self._wait(part, applied, ("certificate.", "clusterissuer."), "wait", "--for=condition=Ready")
            self._wait(part, applied, ("deployment.", "statefulset."), "rollout", "status")

    def _apply(self, text: str, *options: str) -> list[str]:
        return self._retry(lambda: self.cluster.apply(text, ARGOCD_MANAGER, *options))

    def _retry[T](self, attempt: Callable[[], T]) -> T:
        deadline = self.clock() + self.timeout_s
        while True:
            try:
                return attempt()
            except SightlineError as error:
                if not any(text in error.why for text in _TRANSIENT_ERRORS) or self.clock() >= deadline:
                    raise
            self.sleep(_PAUSE_S)

    def _wait(self, part: Component, applied: Sequence[str], kinds: str | tuple[str, ...], *verb: str) -> None:
        if chosen := [name for name in applied if name.startswith(kinds)]:
            scope = _name_namespace(part)
            fix = (
                f"see `kubectl --context {self.cluster.context} get pods,events {' '.join(scope)}`, then run this again"
            )
            command = (*verb, *chosen, *scope, f"--timeout={self.timeout_s:.0f}s")
            self._retry(lambda: self.cluster.run(*command, timeout_s=self.timeout_s * len(chosen) + 60, fix=fix))
