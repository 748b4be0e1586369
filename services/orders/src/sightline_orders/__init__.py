"""The orders service: idempotent orders with a transactional outbox."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
