"""The fields of `instance` in a policy file."""

from __future__ import annotations

from sightline_core.spec import spec_class


@spec_class
class Instance:
    """A private Sigstore."""

    domain: str
