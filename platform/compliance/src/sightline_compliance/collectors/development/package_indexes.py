"""Asks package indexes when versions were released: Python's simple API (PEP 691 and 700) and npm's registry."""

import hashlib
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import closing
from dataclasses import dataclass
from datetime import datetime
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from packaging.utils import parse_sdist_filename, parse_wheel_filename
from packaging.version import InvalidVersion, Version

from sightline_compliance.collectors.development.input_files import parse_time
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.http_client import HttpClient, RetryPolicy, is_http_url, without_credentials
from sightline_core.parallel import ordered
from sightline_core.typed_values import pick, pick_list, pick_text

if TYPE_CHECKING:
    from sightline_compliance.project.model import Project

_ACCEPT = {"pypi": "application/vnd.pypi.simple.v1+json", "npm": "application/json"}
_NAME = re.compile(r"(@[\w-][\w.-]*/)?[\w-][\w.-]*")
_RETRY = RetryPolicy(attempts=3, first_s=0.5, statuses=frozenset({429, 502, 503, 504}), methods=frozenset({"GET"}))


@dataclass(frozen=True, slots=True)
class Release:
    """A version. It is `withdrawn` if it was yanked or deprecated."""

    time: datetime
    withdrawn: bool


def parse_version(text: str, kind: str) -> Version | None:
    """Return a version that can be ordered; None if it is invalid."""
    try:
        # In npm, all after a hyphen marks a pre-release; Python would read `1.0.0-1` as a later release.
        return Version(re.sub(r"-.*", ".dev0", text.partition("+")[0]) if kind == "npm" else text.partition("+")[0])
    except InvalidVersion, ValueError:
        return None


def fetch_releases(project: Project, kind: str, index: str, names: Iterable[str]) -> dict[str, dict[Version, Release]]:
    """Return the dated releases of each package; none if the index does not know it.

    `index` is a URL, or a folder with `NAME.json` for each package.

    Raises:
        SightlineError: The index cannot be read.
    """
    wanted = sorted(filter(_NAME.fullmatch, set(names)))
    shown = without_credentials(index)
    if not is_http_url(index) and not (project.root / index).is_dir():
        raise SightlineError("not a URL or a folder", where=shown, help=f"correct `development.dependencies.{kind}`")
    http = HttpClient(
        "the package index", timeout_s=60, retry=_RETRY, redirects=3, environment_proxy=True, connections=8
    )

    def fetch(name: str) -> tuple[bytes, dict[Version, Release]]:
        if is_http_url(index):
            content = _download(http, kind, index, name)
        else:
            file = project.root / index / f"{name}.json"
            content = read_text(file).encode() if file.is_file() else b"{}"
        try:
            document = json.loads(content)
        except ValueError, RecursionError:
            why = f"its response for {name} is not JSON"
            raise SightlineError("the index has no release dates", where=shown, why=why, help="use another") from None
        return hashlib.sha256(content).digest(), _merge(_list_pypi(document) if kind == "pypi" else _list_npm(document))

    with closing(http):
        fetched = list(ordered(fetch, wanted, 8))
    project.record(f"{shown} (responses)", b"".join(digest for digest, _ in fetched))
    return {name: releases for name, (_, releases) in zip(wanted, fetched, strict=True)}


def _download(http: HttpClient, kind: str, index: str, name: str) -> bytes:
    url = f"{index.rstrip('/')}/{quote(name, safe='@')}{'/' if kind == 'pypi' else ''}"
    response = http.request("GET", url, headers={"Accept": _ACCEPT[kind], "User-Agent": "sightline"})
    if not response.ok and response.status != 404:
        raise SightlineError(f"the index responded with status {response.status}", where=without_credentials(url))
    return response.data if response.ok else b"{}"


def _merge(files: Iterable[tuple[Version | None, datetime | None, bool]]) -> dict[Version, Release]:
    releases: dict[Version, Release] = {}
    for version, time, withdrawn in files:
        if version and time:
            known = releases.get(version, Release(time, withdrawn))
            releases[version] = Release(min(time, known.time), withdrawn and known.withdrawn)
    return releases


def _list_pypi(document: Any) -> Iterator[tuple[Version | None, datetime | None, bool]]:
    for file in pick_list(document, "files"):
        name = pick_text(file, "filename")
        try:
            version = parse_wheel_filename(name)[1] if name.endswith(".whl") else parse_sdist_filename(name)[1]
        except ValueError:
            continue
        yield Version(version.public), parse_time(pick(file, "upload-time")), bool(pick(file, "yanked"))


def _list_npm(document: Any) -> Iterator[tuple[Version | None, datetime | None, bool]]:
    listed = pick(document, "versions")
    versions: Mapping[str, Any] = listed if isinstance(listed, dict) else {}
    for text, version in versions.items():
        yield parse_version(text, "npm"), parse_time(pick(document, "time", text)), bool(pick(version, "deprecated"))
