"""Declares the AWS resources of a component, and makes their policies and their template. Nothing here calls AWS."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
