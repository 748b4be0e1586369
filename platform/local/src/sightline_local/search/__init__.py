"""Datadog's search syntax over stored logs and spans: conditions, pages, totals and facets."""
