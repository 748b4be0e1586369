"""`--backend grafana`: a dashboard that finds its SLOs in the recorded series, and so is the same for all specs.

`make update` builds `grafana.json` from `tests/project/prometheus/dashboard.py`, so that users need not install an SDK.
"""

from collections.abc import Iterator, Sequence
from importlib.resources import files

from sightline_slo.backends.output import Output
from sightline_slo.model import Backend, Spec


def _read_dashboard(_specs: Sequence[Spec]) -> str:
    return files("sightline_slo.backends.prometheus").joinpath("grafana.json").read_text(encoding="utf-8")


def _list_files(specs: Sequence[Spec]) -> Iterator[tuple[str, str]]:
    yield "grafana.json", _read_dashboard(specs)


OUTPUT = Output(Backend.PROMETHEUS, _list_files, _read_dashboard)
