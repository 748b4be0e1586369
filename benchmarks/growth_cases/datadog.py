"""The commands of `sightline datadog` that need no server."""

from __future__ import annotations

import json

from datadog_check import body

from growth_cases.running import on_files


def generate_documents(count: int) -> dict[str, str]:
    bodies = enumerate(map(body, range(count)))
    return {f"in/{kind}.key{number}.json": json.dumps(content, indent=2) for number, (kind, content) in bodies}


WORKLOADS = [on_files("files", 300, generate_documents, {"datadog check in": 0})]
