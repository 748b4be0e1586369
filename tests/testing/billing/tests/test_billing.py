# ruff: noqa: ARG001 - pytest passes fixtures as arguments
def test_a_failing_provider_pages(sightline, client, broken_provider):
    for _ in range(20):
        client.post("/pay").close()
    [span, *_] = sightline.spans("service:billing status:error")
    assert sightline.logs(f"trace_id:{span.trace_id}")
    assert "billing-availability-page-fast" in sightline.alerts(after="15m", rate="200/m")


def test_accepted_payments_alert_nobody(sightline, client):
    for _ in range(20):
        client.post("/pay").close()
    assert sightline.metric("sum:billing.payments{outcome:accepted}") == 20
    assert not sightline.alerts(after="15m", rate="200/m")


# These tests do not use the fixture, but what they send counts for the coverage.
def test_a_payment_over_the_limit_is_declined(client):
    with client.post("/pay", data={"amount": 20_000}) as response:
        assert response.json == {"outcome": "declined"}


def test_a_refund_is_accepted(client):
    with client.post("/refunds") as response:
        assert response.status_code == 202
