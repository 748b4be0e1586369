"""SLOs as code: generates SLOs and burn-rate alerts for Datadog and Prometheus from YAML."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
