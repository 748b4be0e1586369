"""Images with several platforms."""

import hashlib
import json

from sightline_signing.registry.manifests import INDEX


def push_index(registry, repository, *architectures):
    """Push an index as BuildKit does, with its attestations as a platform `unknown`, and return its digest's name.

    The image of each architecture has the package `only-ARCHITECTURE`.
    """
    entries = []
    for architecture in (*architectures, "unknown"):
        metadata = f"Metadata-Version: 2.1\nName: only-{architecture}\nVersion: 1\n".encode()
        files = {"app/only-1.dist-info/METADATA": metadata}
        image = registry.push(repository, architecture, files, architecture)
        manifest = registry.ask("GET", f"{repository}/manifests/{architecture}")
        platform = {"os": "unknown" if architecture == "unknown" else "linux", "architecture": architecture}
        entry = {"mediaType": json.loads(manifest)["mediaType"], "digest": image.partition("@")[2]}
        entries.append(entry | {"size": len(manifest), "platform": platform})
    index = json.dumps({"schemaVersion": 2, "mediaType": INDEX, "manifests": entries}).encode()
    registry.ask("PUT", f"{repository}/manifests/latest", index, INDEX)
    return f"{registry.host}/{repository}@sha256:{hashlib.sha256(index).hexdigest()}"
