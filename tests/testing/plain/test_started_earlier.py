"""For `ddtrace-run`, `opentelemetry-instrument` and a plugin that is loaded late."""

import datadog
import plain_app


def test_spans_arrive(sightline):
    plain_app.app.test_client().post("/pay").close()
    assert sightline.spans("env:prod service:billing")
    datadog.statsd.increment("sent")
    assert sightline.metric("sum:sent{env:prod}") == 1
    assert sightline.metric("sum:sent{env:laptop}") is None
