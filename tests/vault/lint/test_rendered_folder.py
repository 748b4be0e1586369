"""The folder of `sightline vault render` has no finding, and a change that is made in it by hand has one."""

from functools import cache
from pathlib import Path

import pytest
from click.testing import CliRunner

from sightline_core.diagnostic_printer import render
from sightline_core.diagnostics import Severity
from sightline_core.rendered_folder import write
from sightline_vault.commands.lint import command
from sightline_vault.lint import lint
from sightline_vault.model import read_spec
from sightline_vault.render.output_files import MANIFEST, render_all
from tests.support.check_pages import EXAMPLES, hold_answer
from tests.vault.lint.rendered_cluster import MINIMAL, SPECS, TODAY

HUB = (Path(__file__).resolve().parents[3] / "platform/vault/clusters/hub.yaml").read_text()


@cache
def rendered(text: str) -> dict[str, str]:
    spec, findings = read_spec(text, "cluster.yaml")
    assert spec is not None, findings
    return render_all(spec)


def edited(text: str, name: str, before: str, after: str) -> dict[str, str]:
    """Return the values, the chart's description and one changed file of a spec's folder."""
    files = {each: rendered(text)[each] for each in ("values.yaml", "chart/Chart.yaml", name)}
    assert before in files[name]
    files[name] = files[name].replace(before, after, 1)
    return {f"rendered/{each}": content for each, content in files.items()}


@pytest.mark.parametrize(
    "text",
    [
        pytest.param(HUB, id="hub"),
        *(pytest.param(text, id=name, marks=pytest.mark.slow) for name, text in SPECS.items()),
    ],
)
def test_the_folder_has_no_finding(text: str, tmp_path: Path) -> None:
    """No file is skipped, and the points of the configuration, the network and the spec are seen."""
    write(tmp_path, rendered(text), MANIFEST)
    done = CliRunner().invoke(command, ["--strict", "--format", "text", str(tmp_path)], standalone_mode=False)
    assert done.return_value == 0, done.output
    assert "8 of 20 points, 12 unseen" in done.stderr
    assert "skipped" not in done.stderr


@pytest.mark.slow
def test_the_score_names_what_the_spec_asks_for() -> None:
    """The UI, the missing replica, the policy `admin` and generate-root; also with the folder beside the spec."""
    result = lint({"cluster.yaml": SPECS["wishes"], "values.yaml": rendered(SPECS["wishes"])["values.yaml"]}, TODAY)
    assert result.findings == []
    assert {code for each in result.score.results for code in each.wanted} == {"VLT123", "VLT147", "VLT151", "VLT164"}


def test_an_exception_of_one_cluster_does_not_cover_another() -> None:
    """A configuration belongs to a spec by its `cluster_name`."""
    other = rendered(SPECS["wishes"])["servers/vault-0.json"].replace('"cluster_name": "vault"', '"cluster_name": "b"')
    found = lint({"cluster.yaml": SPECS["wishes"], "b.json": other.replace("vault-hub-seal", "b")}, TODAY).findings
    assert {(each.code, each.span and each.span.file) for each in found} == {("VLT147", "b.json"), ("VLT164", "b.json")}


@pytest.mark.parametrize(
    ("name", "before", "after", "code"),
    [
        ("values.yaml", "ui: false", "ui: true", "VLT147"),
        ("values.yaml", "cidr: 10.0.255.16/28", "cidr: 0.0.0.0/0", "VLT134"),
        ("values.yaml", "enable_unauthenticated_access", "unknown", "VLT164"),
        ("servers/vault-1.json", '"tls13"', '"tls10"', "VLT102"),
        ("network/policies.json", '"port": 8201', '"port": 8202', ""),
        ("aws/needs.json", '"rotation": true', '"rotation": false', "VLT119"),
        ("aws/roles/vault.json", '"kms:Decrypt"', '"*"', ""),
        ("aws/cloudformation.json", '"Deny"', '"Allow"', ""),
        ("chart/templates/services.yaml", "publishNotReadyAddresses: true", "", ""),
    ],
)
@pytest.mark.slow
def test_a_change_by_hand_is_found(name: str, before: str, after: str, code: str) -> None:
    """In its file, as a difference from the spec, and by its rule if there is one."""
    found = lint(edited(SPECS["IPC_LOCK"], name, before, after), TODAY).findings
    assert {each.code for each in found} == {"VLT165", code} - {""}
    assert {(each.span and each.span.file, each.severity) for each in found} == {(f"rendered/{name}", Severity.ERROR)}


@pytest.mark.slow
def test_the_page_shows_a_change() -> None:
    """With the path and the position of the value."""
    files = edited((EXAMPLES / "VLT165.yaml").read_text(), "values.yaml", "maxUnavailable: 2", "maxUnavailable: 3")
    hold_answer("VLT165", render(lint(files, TODAY).findings, files))


@pytest.mark.slow
def test_formatting_is_no_change() -> None:
    """Comments and indentation do not change what is installed."""
    assert (
        lint(edited(MINIMAL, "values.yaml", "maxUnavailable: 2", "maxUnavailable:   2  # of 5"), TODAY).findings == []
    )


@pytest.mark.parametrize(
    ("before", "after", "codes"),
    [
        ('"alert",\n      "no data"', '"alert"', []),
        ('"runbook:no-leader",\n    "service:vault"', '"service:vault", "runbook:no-leader"', []),
        ('@pagerduty-vault"', '@pagerduty-vault\\n\\n"', []),
        ('"alert",\n      "no data"', '"no data"', ["VLT165"]),
        ('"runbook:no-leader",', "", ["VLT165"]),
        ("@pagerduty-vault", "", ["VLT165"]),
        ('"alert",\n      "no data"\n    ],', '"alert"], "timeout_h": 1,', ["VLT165"]),
    ],
)
@pytest.mark.slow
def test_monitors_of_an_older_version_are_no_change(before, after, codes):
    """Other changes of the same fields, and changes after them, are still found."""
    files = edited(MINIMAL, "observability/datadog/monitor.vault-no-leader.json", before, after)
    assert [finding.code for finding in lint(files, TODAY).findings] == codes


@pytest.mark.slow
def test_the_output_of_an_older_version_is_one_warning() -> None:
    """Its copy of the spec lacks today's fields."""
    files = edited(MINIMAL, "values.yaml", "  unauthenticated_generate_root: false\n", "")
    assert [(each.code, each.severity) for each in lint(files, TODAY).findings] == [("VLT165", Severity.WARNING)]
