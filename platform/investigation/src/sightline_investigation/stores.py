"""Calls a database, cache or queue by its kind and name."""

import re
from collections.abc import Mapping
from dataclasses import replace

from sightline_investigation.model import Cause

_SYSTEMS = {
    "postgresql": "PostgreSQL",
    "postgres": "PostgreSQL",
    "mysql": "MySQL",
    "mariadb": "MariaDB",
    "sqlite": "SQLite",
    "mssql": "SQL Server",
    "microsoft.sql_server": "SQL Server",
    "oracle.db": "Oracle",
    "cockroachdb": "CockroachDB",
    "mongodb": "MongoDB",
    "dynamodb": "DynamoDB",
    "aws.dynamodb": "DynamoDB",
    "clickhouse": "ClickHouse",
    "opensearch": "OpenSearch",
    "rabbitmq": "RabbitMQ",
    "nats": "NATS",
    "aws_sqs": "SQS",
    "other_sql": "SQL database",
}


def name_store(peer: str, system: str, database: str | None) -> str:
    """Return "PostgreSQL `store` at 10.0.0.7:6543". The `peer` is its address, or else its system or database."""
    name = _SYSTEMS.get(system, system.capitalize())
    # Redis numbers its databases, and SQLite's is a path.
    if database and not database.isdecimal():
        name += f" `{database.rpartition('/')[2]}`"
    if peer not in {system, database} and _SYSTEMS.get(peer) != _SYSTEMS.get(system, system):
        name += f" at {peer}"
    return name


def name_stores(cause: Cause, stores: Mapping[str, str]) -> Cause:
    """Return a cause whose title has the names of the `stores`, which are given by their peer."""
    if not stores:
        return cause
    peers = "|".join(map(re.escape, sorted(stores, key=len, reverse=True)))
    # A statement may follow a colon.
    head, colon, statement = cause.title.partition(": ")
    head = re.sub(rf"(?<!\S)({peers})(?![^\s,])", lambda found: stores[found[1]], head)
    return replace(cause, title=head + colon + statement, store=stores.get(cause.service, ""))
