"""Converts the attributes of `datadog_synthetics_test` to the JSON of Datadog's API. Only HTTP tests are supported."""

from __future__ import annotations

from typing import Any

from sightline_datadog.importer.terraform_blocks import Block, blocks, first_block, take

_TARGETS = {
    "targetjsonpath": "v1.SyntheticsAssertionJSONPathTargetTarget",
    "targetjsonschema": "v1.SyntheticsAssertionJSONSchemaTargetTarget",
    "targetxpath": "v1.SyntheticsAssertionXPathTargetTarget",
}


def test_body(given: Block) -> dict[str, Any] | None:
    """Take the body of an HTTP test out of its attributes; return None for any other test."""
    if given.get("type") != "api" or given.get("subtype") not in {"http", None, ""}:
        return None
    request = take(first_block(given.get("request_definition")), "v1.SyntheticsTestRequest")
    for name in ("headers", "query"):
        if values := given.pop(f"request_{name}", None):
            request[name] = values
    return {
        "subtype": "http",
        "message": "",
        **take(given, "v1.SyntheticsAPITest"),
        "config": {"request": request, "assertions": [_assertion(block) for block in blocks(given.get("assertion"))]},
        "options": take(first_block(given.get("options_list")), "v1.SyntheticsTestOptions"),
    }


def _assertion(given: Block) -> dict[str, Any]:
    if given.get("type") == "javascript":
        return take(given, "v1.SyntheticsAssertionJavascript")
    assertion = take(given, "v1.SyntheticsAssertionTarget")
    if str(assertion.get("target")).isdecimal():
        # Terraform's state has every target as a string, but Datadog expects numbers.
        assertion["target"] = int(assertion["target"])
    for name, reference in _TARGETS.items():
        if target := take(first_block(given.get(name)), reference):
            assertion["target"] = target
    return assertion
