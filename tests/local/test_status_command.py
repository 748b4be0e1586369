"""`sightline local status`."""

import json

import pytest

from sightline_core.cli import run
from tests.local.kit import running


@pytest.mark.slow
@pytest.mark.parametrize("variable", ["SIGHTLINE_LOCAL_URL", "DD_HOST"])
def test_the_variables_name_the_backend(variable, tmp_path, monkeypatch, capsys):
    """The one that the other commands use, if it is on this machine."""
    monkeypatch.delenv("SIGHTLINE_LOCAL_URL", raising=False)
    with running(tmp_path) as backend:
        monkeypatch.setenv(variable, backend.addresses["api"])
        assert run(["local", "status", "--json"]) == 0
    assert json.loads(capsys.readouterr().out)["data"]["protocols"]
