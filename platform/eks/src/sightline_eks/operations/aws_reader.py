"""Asks AWS, page by page and each question once."""

from functools import cached_property
from typing import Any

import boto3  # type: ignore[import-untyped]  # boto3 ships none
from botocore import exceptions, parsers  # type: ignore[import-untyped]  # botocore ships none
from botocore.config import Config  # type: ignore[import-untyped]  # botocore ships none

from sightline_core.errors import SightlineError
from sightline_eks.model.component import Json

_NOT_FOUND = {
    "NoSuchEntity",
    "NoSuchHostedZone",
    "NoSuchResourceException",
    "ParameterNotFound",
    "ResourceNotFoundException",
}


class AwsError(SightlineError):
    """A request that failed. Its cause is botocore's error."""


class AwsReader:
    """A region of an account. Its methods raise `AwsError` if they are refused or get no answer."""

    def __init__(self, region: str, profile: str | None) -> None:
        self._region, self._profile = region, profile
        self._clients: dict[str, Any] = {}
        self._answers: dict[str, Json] = {}

    def get(self, service: str, operation: str, **parameters: Any) -> Json:
        """Return all pages of an answer as one; empty if what it asks for does not exist.

        `PaginationConfig={"MaxItems": N}` stops a long answer.
        """
        key = repr((service, operation, parameters))
        if key not in self._answers:
            try:
                self._answers[key] = self._call(service, operation, parameters)
            except exceptions.ClientError as error:
                if not _is_not_found(error):
                    raise AwsError("AWS refused a request", why=str(error)) from error
                self._answers[key] = {}
            except (exceptions.BotoCoreError, parsers.ResponseParserError, ValueError) as error:
                raise AwsError("cannot ask AWS", why=str(error)) from error
        return self._answers[key]

    def list_items(self, service: str, operation: str, field: str, **parameters: Any) -> list[Any]:
        """Return a list in an answer."""
        return list(self.get(service, operation, **parameters).get(field, ()))

    def describe(self, noun: str, **filters: list[str]) -> list[Json]:
        """Return objects of EC2: `describe("route_tables", vpc_id=[…])`. A filter may name IDs that do not exist."""
        conditions = [{"Name": name.replace("_", "-"), "Values": values} for name, values in filters.items()]
        parameters = {"Filters": conditions} if conditions else {}
        return self.list_items("ec2", f"describe_{noun}", noun.title().replace("_", ""), **parameters)

    @cached_property
    def _session(self) -> Any:
        return boto3.session.Session(profile_name=self._profile, region_name=self._region)

    def _call(self, service: str, operation: str, parameters: Json) -> Json:
        if service not in self._clients:
            config = Config(retries={"mode": "standard", "total_max_attempts": 3}, connect_timeout=5, read_timeout=30)
            self._clients[service] = self._session.client(service, config=config)
        client = self._clients[service]
        if not client.can_paginate(operation):
            return dict(getattr(client, operation)(**parameters))
        # Without a size, EC2 tries to answer in one page, which times out in a large account.
        paging = {"PageSize": 100} if service == "ec2" else {}
        pages = client.get_paginator(operation).paginate(**{"PaginationConfig": paging, **parameters})
        return dict(pages.build_full_result())


def read_tags(resource: Json) -> dict[str, str]:
    """Return the tags of an object of EC2, or of a resource's properties."""
    return {tag["Key"]: tag["Value"] for tag in resource.get("Tags", ())}


def _is_not_found(error: Any) -> bool:
    code = error.response.get("Error", {}).get("Code")
    return code in _NOT_FOUND or (code == "ValidationError" and "does not exist" in str(error))
