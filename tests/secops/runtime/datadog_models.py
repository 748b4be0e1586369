"""Checks a body with a model of Datadog's client."""

import copy

from datadog_api_client import Configuration
from datadog_api_client.model_utils import validate_and_convert_types


def check_body(model, body, *, attributes=False):
    """Fail for a missing field, a wrong type or value and, unless the model takes `attributes`, an unknown field."""
    made = validate_and_convert_types(copy.deepcopy(body), (model,), ["body"], True, True, Configuration())  # noqa: FBT003 - Datadog's signature
    assert not made._unparsed
    assert attributes or set(body) <= set(model.attribute_map.values())
