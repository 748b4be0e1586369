"""A local Datadog-compatible backend with a console."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
