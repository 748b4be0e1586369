import pytest
from billing import provider
from billing.app import app


@pytest.fixture
def client():
    return app.test_client()


@pytest.fixture
def broken_provider(monkeypatch):
    def time_out(_amount):
        raise TimeoutError

    monkeypatch.setattr(provider, "charge", time_out)
