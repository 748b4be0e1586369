"""Makes thresholds of the SLOs that count requests, and applies them to the endpoints that each SLO covers."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.project.discovery import find_part
from sightline_synthetics.load.endpoint_limits import check_endpoints
from sightline_synthetics.load.measurements import OTHER, Tally, Timings
from sightline_synthetics.load.thresholds import FAIL_RATIO, Check, Limit

if TYPE_CHECKING:
    from sightline_slo.model import Requests, Slo
    from sightline_synthetics.load.settings import LoadSettings

_BY_ENDPOINT = frozenset({"http.route", "resource_name"})
_PARAMETER = re.compile(r"(?<=/)(?:[:{<\[_][^/]*|[0-9]+(?=/|$))")


@dataclass(frozen=True, slots=True)
class Objectives:
    """The SLOs that give a threshold, and why the others do not."""

    usable: tuple[tuple[Slo, Requests], ...] = ()
    skipped: tuple[str, ...] = ()

    def check(self, tally: Tally, thresholds: Sequence[Limit] = ()) -> tuple[list[Check], list[str]]:
        """Return the results, and what was not checked. For `thresholds`, see `check_endpoints`."""
        checks, notes = [], list(self.skipped)
        for slo, requests in self.usable:
            goal = (f"p{slo.objective:.12g}", round((requests.within_s or 0) * 1000, 6))
            measure, value = (FAIL_RATIO, slo.budget) if requests.within_s is None else goal
            limit = Limit.of(measure, value, "--slo", f"SLO {slo.key}")
            scope, groups = ", ".join(requests.included), dict[str, Timings]()
            together = f"all but {', '.join(requests.excluded)}" if requests.excluded and not scope else scope
            covered = {}
            for key, timings in sorted(tally.endpoints.items()):
                name = " ".join(key).strip()
                if name == OTHER and (scope or requests.excluded):
                    notes.append(f"SLO {slo.key}: not checked for the endpoints in {OTHER}; group URLs with `name=`")
                elif _matches(name, requests.included or ("*",)) and not _matches(name, requests.excluded):
                    groups.setdefault(name if _BY_ENDPOINT & set(slo.by) else together, Timings()).merge(timings)
                    covered[key] = timings
            results = [check for name, timings in groups.items() if (check := limit.apply(name, timings))]
            checks += results
            if not any(check.reason for check in results):
                checks += check_endpoints(limit, covered, thresholds)
            if not results:
                notes.append(f"SLO {slo.key}: not checked: no endpoint matches `{scope or '*'}`")
            elif labels := sorted(set(slo.by) - _BY_ENDPOINT):
                notes.append(f"SLO {slo.key}: not checked for each {', '.join(labels)}, only for all together")
        return checks, notes


def read_objectives(settings: LoadSettings) -> Objectives:
    """Read the specs that the settings name, with the variables of their project.

    Raises:
        SightlineError: they are invalid, give no threshold, or are about several services.
    """
    # Loaded here, because workers and most runs do not need the compiler.
    from sightline_slo.compiler import Options, compile_specs
    from sightline_slo.files.specs import read

    where, given = ", ".join(settings.slos), dict(text.split("=", 1) for text in settings.slo_vars)
    _, env = find_part(map(Path, settings.slos), "", given.get("env", ""), any_env=True)
    if env.name and "env" not in given:
        Console.detect().note(f"variables of the environment `{env.name}`")
    compiled = compile_specs(read(settings.slos), Options(variables={**env.variables, **given}))
    if compiled.broken:
        Console.detect().findings(compiled.findings, compiled.sources)
        raise SightlineError("invalid SLOs", where=where, help="correct the errors above")
    usable, skipped = [], []
    for slo in compiled.slos:
        if slo.requests is None:
            skipped.append(f"SLO {slo.key}: no threshold: an SLI of the kind `{slo.kind}` names no requests")
        elif settings.slo_service not in {"", slo.requests.service}:
            skipped.append(f"SLO {slo.key}: no threshold: it is about the service {slo.requests.service}")
        else:
            usable.append((slo, slo.requests))
    if not usable:
        why, advice = "; ".join(skipped[:10]) or "there is none", "use `http:` or `apm:` SLIs, or --threshold"
        raise SightlineError("no SLO gives a threshold", where=where, why=why, help=advice)
    if len(services := sorted({requests.service for _, requests in usable})) > 1:
        advice = f"name the target with --slo-service: {', '.join(services)}"
        raise SightlineError("the SLOs are about several services", where=where, help=advice)
    return Objectives(tuple(usable), tuple(skipped))


def _matches(endpoint: str, patterns: tuple[str, ...]) -> bool:
    return any(fnmatchcase(_normalise(endpoint), _normalise(pattern).replace("[", "[[]")) for pattern in patterns)


def _normalise(endpoint: str) -> str:
    """Return the same for `GET /a/[id]`, `GET /a/7?b`, Django's `GET a/<int:pk>` and Datadog's tag `get_/a/_id`."""
    return _PARAMETER.sub(":", re.sub(r"^([a-z*]+)[ _]/?", r"\1 /", endpoint.lower().partition("?")[0]))
