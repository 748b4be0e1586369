"""The health check endpoints, which have no spans, metrics or access logs."""

HEALTH_PATHS = frozenset({"/healthz", "/readyz", "/livez"})
EXCLUDED_URLS = ",".join(
    rf"^[a-z]+://[^/]+{path}($|\?)" for path in sorted(HEALTH_PATHS)
)  # OpenTelemetry matches whole URLs


def is_health_check(path: str) -> bool:
    """Whether `path` is a health or readiness endpoint."""
    return path in HEALTH_PATHS
