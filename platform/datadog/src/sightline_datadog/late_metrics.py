"""The metrics that Datadog polls from cloud providers, so that their points arrive late.

https://docs.datadoghq.com/integrations/guide/cloud-metric-delay/
"""

_LATENESS_S = {"alibabacloud": 8 * 60, "aws": 12 * 60, "azure": 5 * 60, "cloudflare": 15 * 60, "gcp": 8 * 60}
"""By the first part of a metric's name."""
RECOMMENDED_DELAY_S = 15 * 60
"""https://docs.datadoghq.com/monitors/configuration/#evaluation-delay"""


def get_lateness_s(metric: str) -> int:
    """Return the usual age of a metric's newest point in seconds; 0 unless Datadog polls it."""
    # Datadog's own code in a function or container sends those such as `aws.lambda.enhanced.errors` at once.
    if ".enhanced." in metric:
        return 0
    return _LATENESS_S.get(metric.partition(".")[0], 0)
