"""The payments service runs in pytest's own process."""

from uuid import uuid4

import pytest

from sightline_payments.app import create
from sightline_service.settings import from_env

ADMIN = {"Authorization": "Bearer test"}
GOOD_CARD = "4242424242424242"
EXPIRED_CARD = "4000000000000069"


@pytest.fixture(scope="session")
def client(tmp_path_factory):
    own = {"SIGHTLINE_DATA": str(tmp_path_factory.mktemp("payments")), "SIGHTLINE_ADMIN_TOKEN": "test"}
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("SIGHTLINE_TELEMETRY", "otel")
        return create(from_env("payments", own)).test_client()


@pytest.fixture
def broken_provider(client):
    client.put("/admin/faults/failing_payment", headers=ADMIN).close()
    yield
    client.delete("/admin/faults/failing_payment", headers=ADMIN).close()


def pay(client, card):
    client.post("/payments", json={"key": uuid4().hex, "amount": 2500, "currency": "EUR", "card": card}).close()


@pytest.mark.usefixtures("broken_provider")
def test_a_failing_provider_opens_a_ticket(client, sightline):
    for _ in range(20):
        pay(client, GOOD_CARD)
    [span, *_] = sightline.spans("service:payments status:error")
    assert sightline.logs(f"trace_id:{span.trace_id} status:error @reason:processor_error")
    assert sightline.metric("sum:shop.payments.failed{failure_class:system}") == 20
    assert "payments-payment-success-ticket-slow" in sightline.alerts(after="1h", rate="200/m")


def test_a_declined_card_alerts_nobody(client, sightline):
    for _ in range(20):
        pay(client, EXPIRED_CARD)
    assert sightline.metric("sum:shop.payments.attempted{*}") == 20
    assert "payments-payment-success-ticket-slow" not in sightline.alerts(after="1h", rate="200/m")
