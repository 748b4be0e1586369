"""A script that reads `--json` sees the warnings about the specs that a person sees."""

import json

import pytest
from click.testing import CliRunner

from sightline_eks.cli import main
from tests.eks.fleets import EXTERNAL_VAULT, copy_external_specs


@pytest.mark.slow
@pytest.mark.parametrize("command", ["access", "bootstrap --dry-run", "lock --offline"])
def test_a_missing_ca_is_among_the_diagnostics(command, tmp_path):
    (copy_external_specs(tmp_path) / EXTERNAL_VAULT["ca"]).unlink()
    arguments = [*command.split(), str(tmp_path), "--env", "prod", "--json"]
    result = CliRunner().invoke(main, arguments, catch_exceptions=False)
    assert "EKS003" in [finding["code"] for finding in json.loads(result.stdout)["diagnostics"]]
