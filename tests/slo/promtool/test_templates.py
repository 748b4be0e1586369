"""Templates in labels and annotations: Prometheus' own parser says the same as ours, and text stays text."""

import json
import re
import subprocess

import pytest

from sightline_slo.promql.templates import escape_template, find_template_error
from tests.slo.status.prometheus import find_promtool

GOOD = [
    "plain }} text",
    "{{ $value }}",
    "{{$labels.instance}} is {{ $value | humanizePercentage }}",
    "{{- $value -}}",
    "{{/* a comment */}}x",
    "{{- /* a comment */ -}}",
    '{{ printf "%.2f" $value }}',
    "{{ `a` }}",
    '{{ "}}" }}',
    "{{ if gt $value 1.0 }}a{{ else if eq $value 0.5 }}b{{ else }}c{{ end }}",
    '{{ range query "up" }}{{ .Labels.instance }}{{ else }}none{{ end }}',
    '{{ with query "up" }}{{ . | first | value | humanize }}{{ end }}',
    "{{ $x := $value }}{{ $x }}",
    "{{ range $i, $each := query `up` }}{{ $i }}{{ end }}",
    "{{ .Labels.a }}",
    "{{ . }}",
    "{{ $externalURL }}",
    '{{ define "a" }}x{{ end }}{{ template "a" }}',
    '{{ template "a" . }}',
    '{{ (query "up" | first).Value }}',
    "{{ len (query `up`) }}",
    "{{ eq 'a' 1 }}",
    "{{ true }}",
    "{{ externalURL }}/x",
    "{{ $x := 1 }}{{ $x = 2 }}",
    '{{ index $labels "a" }}',
    "{{ $labels.a.b }}",
    '{{ reReplaceAll "(.*):.*" "$1" $labels.instance }}',
    "{{ if true }}{{ $y := 1 }}{{ $y }}{{ end }}",
    "{{\n$value\n}}",
    "{{ 1 }}",
    "{{ -1 }}",
    "{{ 1.5e3 }}",
    "{{ if and (gt $value 1.0) (lt $value 2.0) }}x{{ end }}",
    '{{ block "a" . }}x{{ end }}',
    "{{ $value|humanize }}",
    "{{ $x = 1 }}",
]
BAD = [
    "Team {{beta}}",
    "{{",
    "{{ }}",
    "{{}}",
    "{{ $value",
    "{{ if }}x{{ end }}",
    "{{ if $value }}x",
    "{{ end }}",
    "{{ else }}",
    "{{ $labels.a-b }}",
    "{{ $unknown }}",
    '{{ "a }}',
    "{{ | humanize }}",
    "{{ (1 }}",
    "{{ 1) }}",
    "{{ #is_alert }}",
    "{{ $value | 1 }}",
    "{{ $value | | humanize }}",
    "{{ template a }}",
    "{{ range $value }}",
    "{{ a.b }}",
    "{{/* a comment }}",
    "{{ if true }}{{ $y := 1 }}{{ end }}{{ $y }}",
    "{{ ${a} }}",
    "{{ @ }}",
    "{{{ $value }}}",
    "{{ () }}",
    "{{ $value, 1 }}",
    "{{ if true }}a{{ else }}b{{ else }}c{{ end }}",
    "{{ end }}{{ if true }}",
]
TEXTS = ["{{", "{{{", "{{{{", "a {{x}} b", "}}", "{{`", '{{"', "{{- x -}}", "{", "{{/*"]


def refused(templates, folder):
    """Return the templates that promtool refuses."""
    tool = find_promtool()
    rules = [
        {"alert": f"n{index}", "expr": "vector(1)", "annotations": {"text": template}}
        for index, template in enumerate(templates)
    ]
    (folder / "rules.yaml").write_text(json.dumps({"groups": [{"name": "a", "rules": rules}]}))
    done = subprocess.run(
        [tool, "check", "rules", "rules.yaml"], cwd=folder, capture_output=True, check=False, text=True
    )
    return {templates[int(found)] for found in re.findall(r"__alert_n(\d+)", done.stdout + done.stderr)}


@pytest.mark.real_servers
@pytest.mark.parametrize("templates", [GOOD, BAD])
def test_our_parser_agrees_with_prometheus(templates, tmp_path):
    """Of each template."""
    assert {template for template in templates if find_template_error(template)} == refused(templates, tmp_path)


def test_the_samples_are_what_they_are_called():
    """Without promtool, too."""
    assert [each for each in GOOD if find_template_error(each)] == []
    assert [each for each in BAD if not find_template_error(each)] == []


@pytest.mark.real_servers
def test_escaped_text_is_shown_as_it_is(tmp_path):
    """Prometheus fills in the template."""
    tool = find_promtool()
    texts = {f"text{index}": text for index, text in enumerate(TEXTS)}
    rule = {
        "alert": "a",
        "expr": "vector(1)",
        "annotations": {name: escape_template(text) for name, text in texts.items()},
    }
    (tmp_path / "rules.yaml").write_text(json.dumps({"groups": [{"name": "a", "rules": [rule]}]}))
    expected = [{"eval_time": "1m", "alertname": "a", "exp_alerts": [{"exp_annotations": texts}]}]
    tests = {"rule_files": ["rules.yaml"], "tests": [{"interval": "1m", "alert_rule_test": expected}]}
    (tmp_path / "tests.yaml").write_text(json.dumps(tests))
    done = subprocess.run(
        [tool, "test", "rules", "tests.yaml"], cwd=tmp_path, capture_output=True, check=False, text=True
    )
    assert done.returncode == 0, done.stdout + done.stderr
