"""SLI plugins in specs that are read strictly."""

import json
from pathlib import Path

import pytest

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_slo.compiler import Options, compile_specs
from sightline_slo.model import Backend, Ratio
from tests.slo.native.texts import slo

PLUGIN = """\
SLI_PLUGIN_VERSION = "prometheus/v1"
SLI_PLUGIN_ID = "acme/jobs"

def sli_plugin(meta, labels, options):
    if "job" not in options:
        raise ValueError("it wants a job")
    of = f'{{job="{options["job"]}",team="{labels["team"]}",slo="{meta["slo"]}"}}[{{{{.window}}}}]'
    return f"\\nsum(rate(failed{of})) / (sum(rate(tried{of})) > 0)"
"""
NATIVE = slo("plugin: {id: acme/jobs, options: {job: billing}}", more="    labels: {team: pay}\n")
SLOTH = """\
version: prometheus/v1
service: pay
labels: {team: pay}
slos:
  - name: success
    objective: 99.5
    sli: {plugin: {id: acme/jobs, options: {job: billing}}}
    alerting: {name: Burns}
"""


@pytest.fixture
def plugins(tmp_path: Path) -> Path:
    folder = tmp_path / "plugins"
    folder.mkdir()
    (folder / "jobs_plugin.py").write_text(PLUGIN)
    return folder


@pytest.mark.parametrize("text", [NATIVE, SLOTH])
def test_a_plugin_makes_the_query(text: str, plugins: Path) -> None:
    """It gets its options, the labels and the SLO's metadata."""
    answer = compile_specs({"a.yaml": text}, Options(plugins=(str(plugins),)))
    assert answer.findings == ()
    sli = answer.slos[0].sli[Backend.PROMETHEUS]
    assert isinstance(sli, Ratio)
    of = '{job="billing",team="pay",slo="success"}[{{.window}}]'
    assert sli.error.text == f"sum(rate(failed{of})) / (sum(rate(tried{of})) > 0)"


@pytest.mark.parametrize("text", [NATIVE, SLOTH])
def test_a_failed_plugin_is_reported_at_its_id(text: str, plugins: Path) -> None:
    """With its own message. Unknown plugins and invalid queries are reported, too."""
    for wrong, said in (
        (text.replace("job: billing", "jab: x"), "it wants a job"),
        (text.replace("acme/jobs", "acme/gone"), 'plugin "acme/gone" not found'),
    ):
        (found,) = compile_specs({"a.yaml": wrong}, Options(plugins=(str(plugins),))).findings
        assert found.code == "SLO029"
        assert said in found.message
        assert found.span is not None
        assert wrong.splitlines()[found.span.line - 1][found.span.column - 1 :].startswith("acme/")
    (plugins / "jobs_plugin.py").write_text(PLUGIN.replace("sum(rate(failed", "sum((rate(failed"))
    (found,) = compile_specs({"a.yaml": text}, Options(plugins=(f"{plugins}/.",))).findings
    assert found.code == "SLO030"


def test_plugin_directories_are_set_by_option_or_environment(
    plugins: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    """Without either, the SLI cannot be measured."""
    spec = tmp_path / "a.yaml"
    spec.write_text(NATIVE)
    command = ["slo", "compile", str(spec), "--backend", "prometheus", "--json"]
    assert run([*command, "--plugins", str(plugins)]) == 0
    (made,) = json.loads(capsys.readouterr().out)["data"]
    assert 'failed{job=\\"billing\\"' in json.dumps(made)
    assert run(command) == 1
    assert "--plugins" in capsys.readouterr().out
    monkeypatch.setenv("SIGHTLINE_SLO_PLUGINS", str(plugins))
    assert run(command) == 0
    with pytest.raises(SightlineError, match="cannot load the plugins"):
        compile_specs({"a.yaml": NATIVE}, Options(plugins=(str(tmp_path / "nowhere"),)))
