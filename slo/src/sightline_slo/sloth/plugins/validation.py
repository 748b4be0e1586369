"""Validates SLOs with the same checks and messages as Sloth."""

import re
from collections.abc import Callable, Mapping
from functools import lru_cache

from sightline_slo.promql import find_error
from sightline_slo.sloth import templates
from sightline_slo.sloth.model import AlertMeta, Process, Request, Rules, Slo, SlothError

_NAME = re.compile(r"[A-Za-z0-9][-A-Za-z0-9_.]*[A-Za-z0-9]")
_WINDOW = re.compile(r"\{\{ *\.window *\}\}")
_EXAMPLE = {"window": "1m"}
_MAX_OBJECTIVE = 100


def build_validator(find_query_error: Callable[[str], str | None] = find_error) -> Process:
    """Return a plugin that raises a `SlothError` for the first error of an SLO."""

    def process(request: Request, _rules: Rules) -> None:
        try:
            _check_slo(request.slo, find_query_error)
        except SlothError as error:
            raise SlothError(f'invalid slo "{request.slo.id}": {error}') from error

    return process


def _check_slo(slo: Slo, find_query_error: Callable[[str], str | None]) -> None:
    for value, what in ((slo.id, "SLO ID"), (slo.name, "SLO name"), (slo.service, "SLO service")):
        if _NAME.fullmatch(value) is None:
            raise SlothError(f"invalid {what}: {_explain_name(value)}")
    if slo.period_ms == 0:
        raise SlothError("time window is required")
    if not 0 < slo.objective <= _MAX_OBJECTIVE:
        raise SlothError("objective must >0 and <=100")
    _check_pairs(slo.labels, "SLO label", labels=True)
    _check_sli(slo, find_query_error)
    for meta, what in ((slo.page, "page alert"), (slo.ticket, "ticket alert")):
        _check_alert(meta, what)
    if slo.override_plugins and not slo.plugins:
        raise SlothError("invalid plugins: override plugins is set but no plugins are defined")
    if not all(plugin.id for plugin in slo.plugins):
        raise SlothError("invalid plugins: plugin ID is required")


def _explain_name(value: str) -> str:
    if not value:
        return "required"
    return "name must start and end with an alphanumeric and can only contain alphanumeric, '.', '_', and '-'"


def _check_pairs(values: Mapping[str, str], what: str, *, labels: bool) -> None:
    for key, value in values.items():
        if not key or (labels and key == "__name__"):
            raise SlothError(f'invalid {what} key "{key}": the key is not valid')
        if not value:
            raise SlothError(f'invalid {what} value "{value}": the value is required')


def _check_sli(slo: Slo, find_query_error: Callable[[str], str | None]) -> None:
    if slo.events is None and slo.raw is None:
        raise SlothError("invalid SLI: at least one SLI type is required")
    if slo.events is not None and slo.raw is not None:
        raise SlothError("invalid SLI: only one SLI type is allowed")
    if slo.events is not None and slo.events[0] == slo.events[1]:
        raise SlothError("invalid SLI: both error and total queries can't be the same")
    names = ("error", "total") if slo.events is not None else ("raw",)
    queries = slo.events if slo.events is not None else (slo.raw or "",)
    for name, query in zip(names, queries, strict=True):
        if not query:
            raise SlothError(f"invalid SLI: sli {name} query template: query template is required: required")
        if _WINDOW.search(query) is None:
            raise SlothError(
                f"invalid SLI: sli {name} query template: template must contain the {{{{ .window }}}} variable"
            )
    for name, query in zip(names, queries, strict=True):
        try:
            problem = find_query_error(_rendered(query))
        except templates.TemplateError as error:
            problem = str(error)
        if problem is not None:
            raise SlothError(f"invalid SLI: sli {name} query expression: {problem}")


@lru_cache(maxsize=256)
def _rendered(query: str) -> str:
    return templates.fill(templates.parse(query), _EXAMPLE, strict=False)


def _check_alert(meta: AlertMeta, what: str) -> None:
    if meta.disable:
        return
    if not meta.name:
        raise SlothError(f"invalid alert: {what}: alert name is required")
    _check_pairs(meta.labels, f"alert: {what}: alert label", labels=True)
    _check_pairs(meta.annotations, f"alert: {what}: alert annotation", labels=False)
