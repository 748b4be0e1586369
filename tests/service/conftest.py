"""Databases of a team that records KPIs."""

import pytest

from tests.service.kpi_kit import open_team


@pytest.fixture
def team(database_url, monkeypatch):
    yield from open_team(database_url, monkeypatch)


@pytest.fixture
def postgres_team(postgres_url, monkeypatch):
    yield from open_team(postgres_url, monkeypatch)


@pytest.fixture
def sqlite_team(tmp_path, monkeypatch):
    yield from open_team(f"sqlite:///{tmp_path}/site.db", monkeypatch)
