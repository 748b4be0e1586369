"""The accounts of the shop's customers reach the demo's storefront."""

import pytest

from sightline_demo import launcher, stack
from sightline_demo.interrupt import Interrupt
from sightline_demo.options import Options


@pytest.mark.parametrize("variable", ["SIGHTLINE_ACCOUNTS", "SIGHTLINE_ACCOUNTS_FILE"])
def test_only_the_storefront_gets_the_accounts(variable, tmp_path, monkeypatch):
    monkeypatch.setenv(variable, "given")
    options = Options(
        "otel", fault=False, at_least_s=0, stay=False, free_ports=True, seed=1, rate=1, folder=tmp_path, playground=True
    )
    with launcher.open_run(options, None, Interrupt()) as context:
        given = {spec.name: spec.env[variable] for spec in stack.specs(context) if variable in spec.env}
    assert given == {"storefront": "given"}
