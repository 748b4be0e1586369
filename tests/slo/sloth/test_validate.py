"""`validate`: errors of all files, duplicates, and exit codes."""

from pathlib import Path

import pytest

from tests.slo.sloth.command import CRD, OPENSLO, SPEC, sloth


def _written(root: Path, **texts: str) -> str:
    for name, text in texts.items():
        (root / f"{name}.yml").write_text(text)
    return str(root)


def test_valid_specs_pass(tmp_path: Path) -> None:
    """One of each format."""
    other = CRD.replace("service: cart", "service: orders")
    assert sloth("validate", "-i", _written(tmp_path, a=SPEC, b=other, c=OPENSLO)).code == 0


def test_duplicate_slos_are_errors(tmp_path: Path) -> None:
    """In several files or documents, unless duplicates are allowed."""
    root = _written(tmp_path, a=SPEC, b=CRD)
    answer = sloth("validate", "-i", root)
    assert answer.code == 1
    assert "cart-availability already exists" in answer.err
    assert sloth("validate", "-i", root, "--ignore-slo-duplicates").code == 0
    (tmp_path / "b.yml").write_text(f"{OPENSLO}---\n{OPENSLO}")
    assert sloth("validate", "-i", root).code == 1


@pytest.mark.parametrize(
    ("good", "bad"),
    [
        ("99.9", "0"),
        ("99.9", "100.1"),
        ("99.9", '"99.9"'),
        ('"availability"', '"-availability"'),
        ('"cart"', '""'),
        ("[{{.window}}]))\n        total", "[5m]))\n        total"),
        ('sum(rate(http_requests_total{service="cart"}', "sum(rate(http_requests_total{service=cart}"),
        ("name: CartAvailability", "labels: {}"),
        ("severity: pageteam", "severity: ''"),
        ("      events:", "      raw: {error_ratio_query: 'x[{{.window}}]'}\n      events:"),
        ("      events:", "      other:"),
        ("prometheus/v1", "prometheus/v2"),
        ("service:", "\tservice:"),
    ],
)
def test_invalid_specs_are_reported(good: str, bad: str, tmp_path: Path) -> None:
    """With the file's name. The other files are still validated."""
    assert good in SPEC
    root = _written(tmp_path, a=SPEC.replace(good, bad, 1), b=SPEC.replace("99.9", "777"))
    answer = sloth("validate", "-i", root)
    assert answer.code == 1
    assert "a.yml" in answer.err
    assert "b.yml" in answer.err


def test_without_specs_validation_fails(tmp_path: Path) -> None:
    """For example if a filter excludes all files."""
    root = _written(tmp_path, a=SPEC)
    assert sloth("validate", "-i", root, "-e", ".*").code == 1
    assert sloth("validate", "-i", root, "-n", "nothing").code == 1
    assert sloth("validate", "-i", root, "-n", "a.y").code == 0


@pytest.mark.parametrize("pattern", ["(", "(?=x)", r"(x)\1"])
def test_filters_use_the_syntax_of_go(pattern: str, tmp_path: Path) -> None:
    """Expressions that only Python supports are errors."""
    answer = sloth("validate", "-i", _written(tmp_path, a=SPEC), "-e", pattern)
    assert answer.code == 1
    assert "regex" in answer.err
