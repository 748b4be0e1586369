"""Small SBOMs."""

import base64
import json

from sightline_signing.predicates import SBOM


def make_component(purl, licence="", digest=""):
    """Return a component of CycloneDX."""
    name, _, version = purl.partition("?")[0].rpartition("/")[2].partition("@")
    component = {"type": "library", "name": name, "version": version, "purl": f"pkg:{purl}"}
    component["licenses"] = [{"license": {"id": licence}}] if licence else []
    return component | {"hashes": [{"alg": "SHA-256", "content": digest * 64}] if digest else []}


def write_sbom(file, *components, root="pypi/shop@1", attested=False):
    """Write an SBOM, or an unsigned bundle with it, and return its path as text."""
    listed = [make_component(component) if isinstance(component, str) else component for component in components]
    document = {"bomFormat": "CycloneDX", "specVersion": "1.6", "version": 1, "components": listed}
    document["metadata"] = {"component": make_component(root)}
    if attested:
        payload = base64.b64encode(json.dumps({"predicateType": SBOM, "predicate": document}).encode()).decode()
        document = {"dsseEnvelope": {"payloadType": "application/vnd.in-toto+json", "payload": payload}}
    file.parent.mkdir(exist_ok=True)
    file.write_text(json.dumps(document))
    return str(file)
