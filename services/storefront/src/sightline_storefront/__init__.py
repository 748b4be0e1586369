"""The storefront service: the shop's pages and JSON API."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
