"""Restores CloudTrail's records from Athena's rows and from OCSF, so that marks and Sigma rules apply to them.

The mapping of OCSF is that of `mappings/markdown/AWS` in https://github.com/ocsf/examples.
"""

from contextlib import suppress
from typing import Any

from sightline_core.outputs.times import format_timestamp
from sightline_core.typed_values import mapping, pick, pick_list, pick_text
from sightline_secops.events.formats.json_text import load
from sightline_secops.events.sources.fields import read_time

_JSON_FIELDS = ("requestParameters", "responseElements", "additionalEventData", "serviceEventDetails")
_OCSF = {
    "metadata.uid": "eventID",
    "metadata.event_code": "eventType",
    "api.service.name": "eventSource",
    "api.operation": "eventName",
    "api.request.data": "requestParameters",
    "api.response.data": "responseElements",
    "api.response.error": "errorCode",
    "api.response.message": "errorMessage",
    "cloud.region": "awsRegion",
    "cloud.account.uid": "recipientAccountId",
    "src_endpoint.domain": "sourceIPAddress",
    "src_endpoint.ip": "sourceIPAddress",
    "http_request.user_agent": "userAgent",
    "actor.user.type": "userIdentity.type",
    "actor.user.name": "userIdentity.userName",
    "actor.user.uid": "userIdentity.arn",
    "actor.user.uid_alt": "userIdentity.principalId",
    "actor.user.account.uid": "userIdentity.accountId",
    "actor.user.credential_uid": "userIdentity.accessKeyId",
    "actor.invoked_by": "userIdentity.invokedBy",
    "actor.idp.name": "userIdentity.identityProvider",
    "actor.session.issuer": "userIdentity.sessionContext.sessionIssuer.arn",
}
_OTHER_NAMES = (
    "eventVersion eventCategory requestID sharedEventID readOnly managementEvent vpcEndpointId sourceIdentity userId "
    "onBehalfOf identityStoreArn creationDate mfaAuthenticated webIdFederationData federatedProvider ec2RoleDelivery "
    "sessionCredentialFromConsole tlsDetails tlsVersion cipherSuite clientProvidedHostHeader apiVersion eventTime"
)
_NAMES = {name.lower(): name for name in (*_JSON_FIELDS, *".".join(_OCSF.values()).split("."), *_OTHER_NAMES.split())}


def from_athena(row: dict[str, Any]) -> dict[str, Any]:
    """Return the record for a row, which has names in lower case, and JSON as text."""
    if not mapping(row.get("useridentity")):
        raise ValueError("Athena's row lacks `useridentity`; use `UNLOAD (SELECT * …) … WITH (format = 'JSON')`")
    record = _restore_names(row, 4)
    if isinstance(resources := record.get("resources"), list):
        record["resources"] = [{"ARN": pick(item, "arn"), "type": pick(item, "type")} for item in resources]
    return _load_texts(record)


def from_ocsf(event: dict[str, Any]) -> dict[str, Any]:
    """Return the record for an event of OCSF; raise a ValueError if it is not CloudTrail's."""
    is_old = pick_text(event, "metadata", "version").startswith(("0.", "1.0."))
    if pick(event, "metadata", "product", "name") != "CloudTrail" or is_old:
        raise ValueError("of OCSF, only CloudTrail's events in version 1.1 or later are read; give the original log")
    fields = dict(mapping(event.get("unmapped")))
    fields |= {name: value for path, name in _OCSF.items() if (value := pick(event, *path.split("."))) is not None}
    fields["resources"] = [{"ARN": pick(item, "uid")} for item in pick_list(event, "resources")]
    if isinstance(event.get("is_mfa"), bool):
        fields["additionalEventData.MFAUsed"] = "Yes" if event["is_mfa"] else "No"
    # Copies and sessions are recognised by the text of these times.
    with suppress(ValueError, OverflowError):
        fields["eventTime"] = format_timestamp(read_time(event.get("time"), "time"))
        created = read_time(pick(event, "actor", "session", "created_time_dt"), "created_time_dt")
        fields["userIdentity.sessionContext.attributes.creationDate"] = format_timestamp(created)
    record: dict[str, Any] = {}
    for name, value in fields.items():
        parent, (*keys, last) = record, name.split(".", 8)
        for key in keys:
            if not isinstance(parent.get(key), dict):
                parent[key] = {}
            parent = parent[key]
        parent[last] = value
    return _load_texts(record)


def _restore_names(row: dict[str, Any], depth: int) -> dict[str, Any]:
    return {
        _NAMES.get(key, key): _restore_names(value, depth - 1) if depth and isinstance(value, dict) else value
        for key, value in row.items()
        if value is not None
    }


def _load_texts(record: dict[str, Any]) -> dict[str, Any]:
    for name in _JSON_FIELDS:
        if isinstance(record.get(name), str):
            with suppress(ValueError):  # CloudTrail itself writes a text in place of what it hides
                record[name] = load(record[name].encode())[0]
    return record
