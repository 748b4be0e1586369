"""The payments service. For its SLO, declined cards are good events and failures bad ones."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
