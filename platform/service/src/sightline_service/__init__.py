"""What every reference service shares: problem+json, database, outbox, faults, health, runner."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
