"""Gives a CycloneDX document a form that depends on its content alone."""

import json
import uuid
from typing import Any

SPEC_VERSION = "1.6"


def normalise(bom: dict[str, Any], timestamp: str = "") -> dict[str, Any]:
    """Return the document sorted, with this time or none, and with a serial number that is derived from the rest."""
    made = {name: value for name, value in bom.items() if name != "serialNumber"}
    made["metadata"] = {name: value for name, value in bom.get("metadata", {}).items() if name != "timestamp"}
    if timestamp:
        made["metadata"]["timestamp"] = timestamp
    made["components"] = sorted(bom.get("components", []), key=lambda entry: (entry["name"].lower(), entry["bom-ref"]))
    made["dependencies"] = sorted(bom.get("dependencies", []), key=lambda entry: entry["ref"])
    text = json.dumps(made, sort_keys=True)
    return {**json.loads(text), "serialNumber": uuid.uuid5(uuid.NAMESPACE_URL, text).urn}
