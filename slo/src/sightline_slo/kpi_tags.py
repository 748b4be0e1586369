"""The tag by which an SLO or a monitor names a business KPI: `sightline_kpi:shop.orders.placed/outcome:accepted`.

The compiler writes it, and an investigation reads it. Its value has only characters that Datadog keeps in a tag.
"""

import re
from collections.abc import Iterable, Mapping

from sightline_datadog.names import normalize_tag

KPI_TAG = "sightline_kpi:"
_KPI = re.compile(r"[A-Za-z][A-Za-z0-9_.]*(/\w[\w.-]*:[\w.:-]*[\w.-])*")


def format_kpi(metric: str, where: Mapping[str, str]) -> str:
    """Return the value of the tag, with the attributes as Datadog stores them."""
    return "/".join([metric, *(normalize_tag(f"{key}:{value}") for key, value in where.items())])


def parse_kpi(kpi: str) -> tuple[str, dict[str, str]] | None:
    """Return the metric and the attributes in the value of a tag, which are safe in a query; None if it is invalid."""
    if not _KPI.fullmatch(kpi):
        return None
    metric, *pairs = kpi.split("/")
    return metric, dict(pair.split(":", 1) for pair in pairs)


def find_kpis(tags: Iterable[str]) -> tuple[str, ...]:
    """Return the values of the tags that name a KPI, each once. They may be invalid."""
    return tuple(dict.fromkeys(tag.removeprefix(KPI_TAG) for tag in tags if tag.startswith(KPI_TAG)))


def is_kept(kpi: str) -> bool:
    """Whether the value is valid, and reads the same after Datadog has stored it on an SLO."""
    parsed = parse_kpi(kpi)
    return parsed is not None and format_kpi(*parsed) == kpi and normalize_tag(KPI_TAG + kpi) == KPI_TAG + kpi
