"""A highly available Vault cluster from one typed model."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
