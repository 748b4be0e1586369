"""Lets Prometheus' own engine evaluate the rules of specs over given series."""

import subprocess

from sightline_core.yaml_writer import dump
from sightline_slo.backends.prometheus.files import RULES
from sightline_slo.compiler import compile_specs
from tests.slo.status.prometheus import find_promtool

LASTS_M = 100


def compile_rules(text):
    """Return the rule file of a spec that has no errors."""
    made = compile_specs({"spec.yaml": text})
    assert not made.broken, made.findings
    return RULES.text(made.specs)


def run(folder, rules, series, expected, *, lasts_m=LASTS_M):
    """Return what promtool says against `expected`, the number of results of each expression; "" if all is right.

    `series` are the increases a minute of counters, by their selectors.
    """
    tool = find_promtool()
    (folder / "rules.yaml").write_text(rules)
    checks = [
        {
            "expr": f"count({expression})",
            "eval_time": f"{lasts_m}m",
            "exp_samples": [{"labels": "{}", "value": number}] if number else [],
        }
        for expression, number in expected.items()
    ]
    inputs = [{"series": name, "values": f"0+{each}x{lasts_m}"} for name, each in series.items()]
    test = {"interval": "1m", "input_series": inputs, "promql_expr_test": checks}
    (folder / "tests.yaml").write_text(
        dump({"rule_files": ["rules.yaml"], "evaluation_interval": "1m", "tests": [test]})
    )
    done = subprocess.run(
        [tool, "test", "rules", "tests.yaml"], cwd=folder, capture_output=True, check=False, text=True
    )
    return "" if done.returncode == 0 else done.stdout + done.stderr
