"""What compiling again takes over from the earlier file of a test, and when it leaves that file alone."""

from dataclasses import replace

from sightline_core.typed_values import pick_list
from sightline_synthetics.datadog_tests.model import Compiled, Destination, Json

DEFAULT_LOCATION = "aws:us-east-2"


def fill_destination(given: Destination, earlier: Json | None) -> Destination:
    """Return a destination that has the locations and IDs of the earlier test, where none were given."""
    ids = {}
    for variable in (*pick_list(earlier, "config", "configVariables"), *pick_list(earlier, "config", "variables")):
        match variable:
            case {"type": "global", "name": str(name), "id": str(identity)}:
                ids[name] = identity
    locations = given.locations or tuple(map(str, pick_list(earlier, "locations"))) or (DEFAULT_LOCATION,)
    return Destination(locations=locations, variable_ids={**ids, **given.variable_ids})


def protect_live_test(compiled: Compiled, earlier: Json | None) -> Compiled:
    """Refuse a result that would pause the earlier test, or that leaves it running as it was without an error."""
    if compiled.error or earlier is None or earlier.get("status") == "paused":
        return compiled
    if compiled.body is not None and compiled.body["status"] != "paused":
        return compiled
    error = "its live test stays as it was; remove what is unsupported, or delete its file to give that test up"
    return replace(compiled, body=None, error=error)
