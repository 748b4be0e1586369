"""If nothing explains a denial, `why` names the missing evidence and the option that gets it."""

import json
import re
from dataclasses import asdict, replace
from pathlib import Path

import pytest
from click.testing import CliRunner

from sightline_vault.auth.evidence import Access, Evidence, Login, Mount, Review, Role, Token
from sightline_vault.auth.explanation import find_gaps, findings
from sightline_vault.commands.why import command

KNOWN = Evidence(
    mount=Mount("kubernetes/hub", "yes", "https://hub.example", "set"),
    role=Role("r", "yes", ("a",), ("n",), source="Vault"),
    token=Token(namespace="n", service_account="a"),
    review=Review(asked=True, where="https://hub.example", status=201, authenticated=True),
    login=Login(tried=True, status=400, errors=("something new",)),
)
DENIED = Login(tried=True, status=403, errors=("permission denied",))
GAPS = {
    "--kube-token": replace(KNOWN, review=Review(), login=DENIED),
    "--kube-server": replace(KNOWN, review=Review(asked=True, where="https://kubernetes.default.svc"), login=DENIED),
    "auth/kubernetes/hub/role/r": replace(KNOWN, role=replace(KNOWN.role, source="the model")),
    "auth/kubernetes/hub/config": replace(KNOWN, mount=Mount("kubernetes/hub", "yes")),
    "--no-login": replace(KNOWN, login=Login()),
    "sightline vault status": replace(KNOWN, login=Login(tried=True, status=503, errors=("Vault is sealed",))),
    "rate-limit": replace(KNOWN, login=Login(tried=True, status=429)),
    "vault monitor": KNOWN,
    "--want": Evidence(access=Access("secret/data/x", capabilities=("read",))),
    "--token-file": replace(KNOWN, login=Login(tried=True, status=200), unchecked_path="secret/data/x"),
    "--cluster": Evidence(),
}


@pytest.mark.parametrize("words", GAPS)
def test_each_gap_is_named_with_options_that_exist(words: str) -> None:
    """One gap gives one line, and no reason is made up."""
    assert findings(GAPS[words]) == []
    (gap,) = find_gaps(GAPS[words])
    assert words in gap.help
    options = {name for param in command.params for name in param.opts}
    assert set(re.findall(r"--[a-z-]+", re.sub("`.*?`", "", gap.help))) <= options


def test_a_login_that_succeeds_lacks_nothing() -> None:
    """Not even if the API server cannot be asked from here."""
    evidence = replace(KNOWN, login=Login(tried=True, status=200), review=Review(asked=True, where="https://x.example"))
    assert (findings(evidence), find_gaps(evidence)) == ([], [])


def test_the_command_prints_the_gaps(tmp_path: Path) -> None:
    """As text and as JSON, with exit code 3."""
    file = tmp_path / "evidence.json"
    file.write_text(json.dumps(asdict(GAPS["--kube-token"])))
    done = CliRunner().invoke(command, ["--evidence", str(file)], standalone_mode=False)
    assert done.return_value == 3
    assert "help: add --kube-token FILE" in done.stdout
    done = CliRunner().invoke(command, ["--evidence", str(file), "--json"], standalone_mode=False)
    assert "--kube-token" in json.loads(done.stdout)["data"]["gaps"][0]["help"]
