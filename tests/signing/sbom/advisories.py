"""A database for grype, in its schema 6, with invented advisories about invented packages."""

import json
import sqlite3
import subprocess
from contextlib import closing

from tests.support.servers.program import need

ADVISORIES = [
    # Name, alias, ecosystem, package, first fixed version, severity.
    ("GHSA-test-0001", "CVE-0000-0001", "python", "widget", "1.2.0", "critical"),
    ("GHSA-test-0002", "CVE-0000-0002", "python", "gadget", "3.0", "low"),
    ("GHSA-test-0003", "CVE-0000-0003", "python", "widget", "0.5", "high"),
    ("TEST-DEBIAN-0004", "CVE-0000-0004", "deb", "libwidget", "2.0-2", "high"),
]
_METADATA = "CREATE TABLE db_metadata (build_timestamp datetime, model integer, revision integer, addition integer)"


def install_database(folder, built, advisories=ADVISORIES):
    """Import a database into a cache in `folder`, and return the variables with which grype finds it."""
    environ = {"GRYPE_DB_CACHE_DIR": str(folder / "cache"), "GRYPE_CHECK_FOR_APP_UPDATE": "false"}
    file = folder / "advisories.db"
    with closing(sqlite3.connect(file)) as database, database:
        database.execute(_METADATA)
        database.execute("INSERT INTO db_metadata VALUES (?, 6, 1, 4)", [built.isoformat(" ")])
    # The first import makes grype create its own tables.
    _import(file, environ)
    (folder / "cache/6/vulnerability.db").replace(file)
    with closing(sqlite3.connect(file)) as database, database:
        _insert(database, "providers", id="test", version="1", date_captured=built.isoformat(" "))
        debian = {"name": "debian", "release_id": "debian", "major_version": "12", "minor_version": "", "channel": ""}
        system = _insert(database, "operating_systems", **debian)
        for advisory in advisories:
            _add_advisory(database, system, advisory)
    _import(file, environ)
    return environ


def _add_advisory(database, system, advisory):
    name, alias, ecosystem, package, fixed, severity = advisory
    about = {"id": name, "aliases": [alias], "severities": [{"scheme": "CHMLN", "value": severity, "rank": 1}]}
    blob = _insert(database, "blobs", value=json.dumps(about))
    handle = _insert(database, "vulnerability_handles", name=name, status="active", provider_id="test", blob_id=blob)
    versions = {"version": {"type": ecosystem, "constraint": f"<{fixed}"}, "fix": {"version": fixed, "state": "fixed"}}
    known = database.execute("SELECT id FROM packages WHERE name = ?", [package]).fetchone()
    _insert(
        database,
        "affected_package_handles",
        vulnerability_id=handle,
        operating_system_id=system if ecosystem == "deb" else None,
        package_id=known[0] if known else _insert(database, "packages", ecosystem=ecosystem, name=package),
        blob_id=_insert(database, "blobs", value=json.dumps({"cves": [alias], "ranges": [versions]})),
    )


def _insert(database, table, **row):
    statement = f"INSERT INTO {table} ({', '.join(row)}) VALUES ({', '.join('?' * len(row))})"  # noqa: S608 - constants
    return database.execute(statement, list(row.values())).lastrowid


def _import(file, environ):
    command, home = [need("grype"), "db", "import", str(file)], {"HOME": str(file.parent)}
    done = subprocess.run(command, env=environ | home, cwd=file.parent, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
