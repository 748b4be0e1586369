"""Any text in any field: it is refused, or every output is what its readers accept."""

import json
import subprocess

import pytest
import yaml

from sightline_core.yaml_writer import dump
from sightline_datadog.checks import check
from sightline_slo.backends.output import output
from sightline_slo.backends.terraform import escape_interpolation
from sightline_slo.compiler import Options, compile_specs
from tests.slo.status.prometheus import find_promtool
from tests.support.servers.fixtures import require
from tests.support.servers.program import need

TEXTS = [
    "{{x}}",
    "{{ $value }}",
    "${slo:x",
    "$${",
    "%{if}",
    "R&D, b OR c",
    "'\"\\",
    "a\nb\n",
    "\t#",
    "1e3",
    "é",
    "*",
    "::error::x",
    "`|",
    "{",
    "}",
    "x" * 210,
    "\x7f",
    "a\u2028b",
    "\x1b[1m",
    " a ",
    "\r\n",
    "<b>",
    "-",
]
FIELDS = {
    "owner": lambda text: {"owner": text},
    "runbook": lambda text: {"runbook": text},
    "description": lambda text: {"description": text},
    "label": lambda text: {"labels": {"a": text}},
    "name of a label": lambda text: {"labels": {text: "a"}},
    "name of the alerts": lambda text: {"alerting": {"name": text}},
    "annotation": lambda text: {"alerting": {"annotations": {"a": text}}},
    "label of the alerts": lambda text: {"alerting": {"labels": {"a": text}}},
    "route": lambda text: {"sli": {"http": {"route": text}}},
    "maintenance": lambda text: {"maintenance": [{"start": "2026-01-04T02:00", "duration": "2h", "description": text}]},
}


def accepted(field, form):
    """Return the compiled specs that have no errors for an output, with one of the texts in a field."""
    backend = output(form).backend
    for index, text in enumerate(TEXTS):
        slo = {"name": f"s{index}", "objective": 99.5, "sli": {"http": {}}, **FIELDS[field](text)}
        spec = dump({"version": "sightline/v1", "service": "pay", "slos": [slo]})
        made = compile_specs({"a.yaml": spec}, Options(backends=(backend,)))
        if not made.broken:
            yield text, made


@pytest.mark.slow
@pytest.mark.parametrize("field", FIELDS)
def test_datadog_terraform_and_openslo(field):
    """What `validate` accepts, `plan` does not refuse."""
    for text, made in accepted(field, "datadog"):
        assert [finding for finding in check(made.documents) if finding.is_error] == [], text
        json.loads(output("terraform").text(made.specs))
        list(yaml.safe_load_all(output("openslo").text(made.specs)))


@pytest.mark.slow
def test_prometheus(tmp_path):
    """One text that is not accepted would cost the file."""
    tool = find_promtool()
    files = []
    for field in FIELDS:
        for _, made in accepted(field, "prometheus"):
            files.append(f"{len(files)}.yaml")
            (tmp_path / files[-1]).write_text(output("prometheus").text(made.specs))
    done = subprocess.run([tool, "check", "rules", *files], cwd=tmp_path, capture_output=True, check=False, text=True)
    assert done.returncode == 0, done.stderr


@pytest.mark.slow
def test_terraform_shows_every_text_as_it_is(tmp_path):
    """`${` and `%{` would be filled in."""
    require("tofu")
    terraform = need("tofu")
    texts = [*TEXTS, "${x}", "$${x}", "$$${x}", "%%{x}", "$%{x}", "~${x~}"]
    outputs = {f"o{index}": {"value": escape_interpolation(text)} for index, text in enumerate(texts)}
    (tmp_path / "main.tf.json").write_text(json.dumps({"output": outputs}))

    def run(*arguments):
        environment = {"CHECKPOINT_DISABLE": "1", "PATH": "/usr/bin:/bin", "HOME": str(tmp_path)}
        return subprocess.run([terraform, *arguments], cwd=tmp_path, capture_output=True, check=True, env=environment)

    run("apply", "-auto-approve")
    shown = json.loads(run("output", "-json").stdout)
    assert [shown[f"o{index}"]["value"] for index in range(len(texts))] == texts
