import logging

from traffic import serve_ten, statsd


def test_service(sightline):
    serve_ten(broken=True)
    [_, *_] = sightline.spans("service:chekout status:error")


def test_hidden_level(sightline):
    logging.getLogger("checkout").error("no answer", extra={"status": 503})
    assert sightline.logs("status:error")


def test_field(sightline):
    serve_ten(broken=True)
    assert sightline.logs("status:error @reasons:timeout")


def test_metric(sightline):
    serve_ten(broken=True)
    assert sightline.metric("sum:checkout.decline{*}") == 5


def test_alert_without_data(sightline):
    statsd.increment("checkout.declines")
    assert "declined-by-provider" in sightline.alerts(requests=1)


def test_alert(sightline):
    serve_ten(broken=True)
    assert "too-many-errors" in sightline.alerts(after="5m", rate="2/s")
