"""Converts audit events to log records without secrets.

A record only has the fields that are listed here, and their values must have a known form or be in the vocabulary. So
it is safe with `log_raw`, too, and with everything that Vault never hashes: error messages, paths, headers, metadata
and the keys of data. Of other fields, only the number is kept. With a key, a record has what `sightline secops` needs:
hashes of the hidden names, risky switches, and those error messages that are fixed texts.
"""

import json
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from sightline_vault.observability.audit import value_formats
from sightline_vault.observability.audit.vocabulary import HIDDEN, Vocabulary, words

SOURCE = "vault-audit"
_CLASSES = ("secret", "auth", "system")
_TOKENS = ("service", "batch", "default", "default-service", "default-batch")
_LEVELS = {"ok": "info", "denied": "warning", "error": "error"}
_REFUSALS = frozenset({"denied", "invalid_token", "no_token", "bad_login"})


@dataclass(frozen=True, slots=True)
class Scrubber:
    """Converts the events of one cluster. `tags` (`key:value`) are added to every record as fields."""

    vocabulary: Vocabulary
    tags: tuple[str, ...]

    def line(self, line: bytes) -> dict[str, Any]:
        """Return the record for a line of an audit log. The line may have any content."""
        try:
            event = json.loads(line)
        except ValueError, RecursionError:
            event = None
        return self.event(event if isinstance(event, dict) else {})

    def event(self, event: Mapping[str, Any]) -> dict[str, Any]:
        """Return the record for an event. If it is not an audit event, the record has the outcome `unknown`."""
        kind = value_formats.one_of("request", "response")(event.get("type"))
        request, time = _mapping(event.get("request")), value_formats.time(event.get("time"))
        base = {**dict(tag.partition(":")[::2] for tag in self.tags), "source": SOURCE, "ddsource": SOURCE}
        if kind is None or not request:
            return {**base, "level": "error", "message": "not an audit event", "outcome": "unknown"}
        scrubbed = self._request(request)
        errors = sorted({_classify(error) for error in _split_errors(event.get("error"))})
        auth, response = _mapping(event.get("auth")), _mapping(event.get("response"))
        outcome = _outcome(errors, auth)
        record: dict[str, Any] = {
            **({"timestamp": time} if time else {}),
            **base,
            "level": _LEVELS[outcome],
            "message": f"{outcome} {scrubbed.get('operation', HIDDEN)} {scrubbed['path']}",
            "type": kind,
            "outcome": outcome,
            "request": scrubbed,
            **({"errors": errors} if errors else {}),
            **({"auth": self._auth(auth)} if auth else {}),
            **({"response": self._response(response)} if response else {}),
        }
        if self.vocabulary.read_key and errors:
            record["error"] = "; ".join(text for text in _split_errors(event["error"]) if text in words()["errors"])
        if _has_plain_token(event):
            record["raw"] = True
        return record | _trace(request)

    def _request(self, request: Mapping[str, Any]) -> dict[str, Any]:
        record = _select(request, _REQUEST)
        operation = request.get("operation")
        if isinstance(operation, str) and operation in self.vocabulary.operations:
            record["operation"] = operation
        record["path"] = self.vocabulary.path(request.get("path"))
        record |= self._mount(request)
        if isinstance(request.get("data"), Mapping):
            record["data_fields"] = len(request["data"])
            if self.vocabulary.read_key and (switches := _select(request["data"], _SWITCHES)):
                record["data"] = switches
        return record

    def _mount(self, event: Mapping[str, Any]) -> dict[str, Any]:
        record: dict[str, Any] = _select(event, {"mount_class": value_formats.one_of(*_CLASSES)})
        kind = event.get("mount_type")
        if isinstance(kind, str) and kind in self.vocabulary.types:
            record["mount_type"] = kind
        if isinstance(event.get("mount_point"), str):
            record["mount_point"] = self.vocabulary.path(event["mount_point"])
        return record

    def _auth(self, auth: Mapping[str, Any]) -> dict[str, Any]:
        record = _select(auth, _AUTH)
        if "display_name" in auth:
            record["display_name"] = self.vocabulary.display_name(auth["display_name"])
        for name in ("policies", "token_policies", "identity_policies"):
            if isinstance(auth.get(name), list):
                record[name] = sorted({self.vocabulary.name(policy) for policy in auth[name]})
        metadata = _mapping(auth.get("metadata"))
        record |= {
            name: self.vocabulary.name(metadata[name])
            for name in ("role", "service_account_name", "service_account_namespace")
            if name in metadata
        }
        if self.vocabulary.read_key:
            names = ("username", "role_name")
            record["metadata"] = {name: self.vocabulary.name(metadata[name]) for name in names if name in metadata}
        results = _mapping(auth.get("policy_results"))
        if isinstance(results.get("allowed"), bool):
            record["allowed"] = results["allowed"]
        return record

    def _response(self, response: Mapping[str, Any]) -> dict[str, Any]:
        record = self._mount(response)
        if isinstance(response.get("auth"), Mapping):
            record["auth"] = self._auth(response["auth"])
        if isinstance(response.get("data"), Mapping):
            record["data_fields"] = len(response["data"])
        wrapped = _mapping(response.get("wrap_info"))
        if wrapped:
            path = self.vocabulary.path(wrapped.get("creation_path"))
            record["wrap"] = _select(wrapped, _WRAP) | {"creation_path": path}
        if isinstance(response.get("warnings"), list):
            record["warnings"] = len(response["warnings"])
        return record


_Forms = Mapping[str, "Callable[[object], object]"]

_REQUEST: _Forms = {
    "id": value_formats.uuid,
    "client_id": value_formats.uuid,
    "client_token": value_formats.hashed,
    "client_token_accessor": value_formats.hashed,
    "remote_address": value_formats.address,
    "remote_port": value_formats.port,
    "wrap_ttl": value_formats.seconds,
    "policy_override": value_formats.flag,
}
_AUTH: _Forms = {
    "accessor": value_formats.hashed,
    "client_token": value_formats.hashed,
    "entity_id": value_formats.uuid,
    "entity_created": value_formats.flag,
    "token_type": value_formats.one_of(*_TOKENS),
    "token_ttl": value_formats.seconds,
    "token_issue_time": value_formats.time,
    "no_default_policy": value_formats.flag,
}
_SWITCHES: _Forms = dict.fromkeys(
    ("allow_plaintext_backup", "deletion_allowed", "exportable", "lockout_disable", "no_parent"), value_formats.flag
)
_WRAP: _Forms = {
    "ttl": value_formats.seconds,
    "token": value_formats.hashed,
    "accessor": value_formats.hashed,
    "wrapped_accessor": value_formats.hashed,
    "creation_time": value_formats.time,
}


def _select(event: Mapping[str, Any], allowed: _Forms) -> dict[str, Any]:
    values = {name: form(event.get(name)) for name, form in allowed.items()}
    return {name: value for name, value in values.items() if value is not None}


def _mapping(value: object) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}


def _split_errors(text: object) -> Iterator[str]:
    """Yield the errors in a message, which may be a list in the format of Go's multierror."""
    if isinstance(text, str) and text:
        head, *rest = text.split("\n\t* ")
        yield from (error.strip() for error in rest or [head])


def _classify(text: str) -> str:
    """Return the class of an error, as its message may contain secrets."""
    return str(words()["errors"].get(text, "other"))


def _outcome(errors: list[str], auth: Mapping[str, Any]) -> str:
    if not errors:
        return "ok"
    refused = _mapping(auth.get("policy_results")).get("allowed") is False
    return "denied" if refused or _REFUSALS & {*errors} else "error"


def _has_plain_token(event: Mapping[str, Any]) -> bool:
    """Return whether an event has a token that is not hashed, which is only possible with `log_raw`."""
    response = _mapping(event.get("response"))
    places = (event.get("auth"), event.get("request"), response.get("auth"), response.get("wrap_info"))
    return any(
        place.get(name) and value_formats.hashed(place[name]) is None
        for place in map(_mapping, places)
        for name in ("client_token", "token")
    )


def _trace(request: Mapping[str, Any]) -> dict[str, str]:
    """Return the trace ID and span ID of the request, if its `traceparent` header is in the event and not hashed."""
    given = _mapping(request.get("headers")).get("traceparent")
    ids = value_formats.traced(given[0]) if isinstance(given, list) and given else None
    return {"trace_id": ids[0], "span_id": ids[1]} if ids else {}
