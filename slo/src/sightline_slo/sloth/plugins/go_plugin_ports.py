"""Python versions of the Go plugins in Sloth's tutorial and integration tests.

They are used if the Go source is found in a plugin directory.
"""

import re
from typing import Any

from sightline_slo.sloth.model import INFO_METRIC, Process, SliPlugin
from sightline_slo.sloth.plugins.contrib import add_metadata_labels
from sightline_slo.sloth.specs.decoder import Config

_FILTER = re.compile(r'([^=]+="[^=,"]+",)+')


def availability(metric: str) -> SliPlugin:
    """Return an SLI plugin for the ratio of responses with status 5xx or 429 that `metric` counts for a job."""

    def make(_meta: dict[str, str], labels: dict[str, str], options: dict[str, str]) -> str:
        if "job" not in options:
            raise ValueError("job options is required")
        for label in ("owner", "tier"):
            if not labels.get(label):
                raise ValueError(f'invalid labels: "{label}" label is required')
        matchers = options.get("filter", "")
        if matchers:
            matchers = matchers.strip("{}").strip(",") + ","
            if _FILTER.search(matchers) is None:
                raise ValueError(f"invalid prometheus filter: {matchers}")
        job = f'{matchers}job="{options["job"]}"'
        window = "[{{.window}}]"
        return f'\nsum(rate({metric}{{ {job},code=~"(5..|429)" }}{window}))\n/\nsum(rate({metric}{{ {job} }}{window}))'

    return make


def add_info_labels(config: Any) -> Process:
    """Return an SLO plugin that adds labels to the info metric."""
    labels = Config(config, known=frozenset({"labels"})).texts("labels") or {}
    return add_metadata_labels(INFO_METRIC, labels)


SLI = {
    "getting_started_availability": availability("http_request_duration_seconds_count"),
    "integration_test": availability("integration_test"),
}
SLO = {"integration-tests/plugin1": add_info_labels}
