"""Signed in-toto statements in DSSE envelopes. Keys in files need the extra `vault`."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
