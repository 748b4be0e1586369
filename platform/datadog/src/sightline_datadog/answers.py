"""Reads the answer to a search, or to a request for a list of names. It is complete, partial, or has failed.

Datadog can answer a search with status 200 although it gave up or left something out, and only says so in `meta`.
No records are then no proof that there are none, so a caller has to decide what `Partial` means.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_datadog.names import normalize_service
from sightline_datadog.series import Failed
from sightline_datadog.transport_protocol import Answer

DEPENDENCIES_PATH = "/api/v1/service_dependencies"


@dataclass(frozen=True, slots=True)
class Complete[Value]:
    """All that Datadog has, which may be nothing."""

    value: Value


@dataclass(frozen=True, slots=True)
class Partial[Value]:
    """What Datadog found before it gave up. `warnings` has the detail of each code, such as `unknown_index`."""

    value: Value
    warnings: Mapping[str, str]

    @property
    def reason(self) -> str:
        """Why something may be missing."""
        details = "; ".join(f"{code}: {detail}" if detail else code for code, detail in self.warnings.items())
        return f"Datadog's answer is incomplete ({details})"


def read_answer[Value](answer: Answer, parse: Callable[[Any], Value]) -> Complete[Value] | Partial[Value] | Failed:
    """Return what `parse` finds in the body. A body that it cannot read is a failure, and never an empty result."""
    if not answer.ok:
        return Failed(answer.errors, answer, refused=answer.status == 400)
    try:
        value = parse(answer.body)
    except AttributeError, LookupError, TypeError, ValueError:
        return Failed("unexpected form of the answer", answer)
    warnings = {
        pick_text(warning, "code") or "warning": pick_text(warning, "detail") or pick_text(warning, "title")
        for warning in pick_list(answer.body, "meta", "warnings")
    }
    if pick(answer.body, "meta", "status") == "timeout":
        warnings["timeout"] = ""
    return Partial(value, warnings) if warnings else Complete(value)


def parse_metric_names(body: Any) -> list[str]:
    """Return the sorted names in an answer of `/api/v1/metrics`."""
    return sorted(map(str, body["metrics"] or ()))


def parse_tags(body: Any) -> list[str]:
    """Return the sorted tags that can be queried, from an answer of `/api/v2/metrics/NAME/all-tags`."""
    return sorted(map(str, body["data"]["attributes"]["tags"] or ()))


def parse_calls(body: Any) -> frozenset[tuple[str, str]]:
    """Return each caller with a service that it calls, other than itself, from an answer of `DEPENDENCIES_PATH`."""
    calls = (
        (normalize_service(caller), normalize_service(callee))
        for caller, entry in body.items()
        for callee in entry["calls"] or ()
    )
    return frozenset((caller, callee) for caller, callee in calls if caller != callee)
