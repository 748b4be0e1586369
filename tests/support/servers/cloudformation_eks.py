"""EKS for `cloudformation`: the handlers of its resource types, and the parts of its API that moto lacks.

moto has clusters and node groups, but drops their newer fields. Add-ons, access entries and Pod Identity associations
are stored here as they are asked for, with their cluster. Nothing runs.
"""

import base64
import json
import tempfile
import uuid
from collections.abc import Callable
from functools import cache
from pathlib import Path
from typing import Any
from unittest.mock import patch
from urllib.parse import unquote, urlsplit

from tests.support.servers.cloudformation_calls import Call, Json, Made, recreating
from tests.support.servers.tls import Authority

_COLLECTIONS = {
    # path: the operations' noun, the fields of one and of all in answers, and the field that identifies one
    "addons": ("addon", "addon", "addons", "addonName"),
    "access-entries": ("access_entry", "accessEntry", "accessEntries", "principalArn"),
    "pod-identity-associations": ("pod_identity_association", "association", "associations", "associationId"),
}
_DROPPED = {
    "cluster": ("accessConfig", "deletionProtection", "upgradePolicy", "zonalShiftConfig"),
    "nodegroup": ("updateConfig", "nodeRepairConfig"),
}


def list_patches() -> list[Any]:
    """Return the patches that complete moto's EKS."""
    from moto.eks import urls
    from moto.eks.responses import EKSResponse

    operations = ["list_addons", "list_access_entries", "list_pod_identity_associations", "update_cluster_version"]
    operations += ["update_cluster_config", "associate_access_policy", "list_associated_access_policies"]
    operations += [f"{verb}_{each[0]}" for each in _COLLECTIONS.values() for verb in ("create", "describe", "delete")]
    paths = [
        f"{{0}}/clusters/(?P<name>[^/]+)/{collection}{end}$"
        for collection in (*_COLLECTIONS, "updates", "update-config")
        for end in ("", "/(?P<id>.+)")
    ]
    return [
        patch.dict(urls.url_paths, dict.fromkeys(paths, EKSResponse.dispatch)),
        *(patch.object(EKSResponse, operation, _answer, create=True) for operation in operations),
        *(
            patch.object(EKSResponse, f"create_{noun}", _keeping(getattr(EKSResponse, f"create_{noun}"), noun))
            for noun in _DROPPED
        ),
    ]


def _keeping(create: Callable[[Any], Any], noun: str) -> Callable[[Any], Any]:
    def keep(response: Any) -> Any:
        from moto.core.utils import camelcase_to_underscores

        answer, asked = create(response), json.loads(response.body)
        vars(answer.result[noun]).update({camelcase_to_underscores(key): asked.get(key) for key in _DROPPED[noun]})
        return answer

    return keep


def _refuse(code: str, message: str) -> Exception:
    from moto.core.exceptions import JsonRESTError

    return JsonRESTError(code, message)


def _answer(response: Any) -> str:
    """Answer all added operations, by their method and path."""
    _, _, name, collection, *rest = unquote(urlsplit(response.uri).path).split("/")
    cluster, asked = response.eks_backend.describe_cluster(name), json.loads(response.body or "{}")
    if collection in {"updates", "update-config"}:
        _update_cluster(cluster, asked)
        return json.dumps({"update": {"status": "Successful"}})
    _, one, many, field = _COLLECTIONS[collection]
    known, key = vars(cluster).setdefault(collection, {}), "/".join(rest).removesuffix("/access-policies")
    if not rest:
        if response.method == "POST":
            return json.dumps({one: _add(cluster, collection, asked)})
        return json.dumps({many: list(known.values() if field == "associationId" else known)})
    if key not in known:
        raise _refuse("ResourceNotFoundException", f"{key} is not in {name}")
    if rest[-1] == "access-policies":
        policies = known[key].setdefault("policies", [])
        policies += [asked] if response.method == "POST" else []
        return json.dumps({"associatedAccessPolicies": policies})
    if response.method == "DELETE" and collection == "addons":
        for arn in known[key]["podIdentityAssociations"]:
            del vars(cluster)["pod-identity-associations"][arn.rpartition("/")[2]]
    return json.dumps({one: known.pop(key) if response.method == "DELETE" else known[key]})


def _update_cluster(cluster: Any, asked: Json) -> None:
    if "version" in asked:
        if int(asked["version"][2:]) != int(cluster.version[2:]) + 1:
            raise _refuse("InvalidParameterException", "Unsupported Kubernetes minor version update")
        cluster.version = asked["version"]
    elif asked.keys() - {"clientRequestToken"} == {"deletionProtection"}:
        cluster.deletion_protection = asked["deletionProtection"]
    else:
        raise _refuse("InvalidParameterException", "Only the deletion protection can be changed here")


def _add(cluster: Any, collection: str, asked: Json) -> Json:
    known, field = vars(cluster).setdefault(collection, {}), _COLLECTIONS[collection][3]
    made = {**asked, "clusterName": cluster.name}
    unique = ("namespace", "serviceAccount") if field == "associationId" else (field,)
    if any(all(each[key] == asked[key] for key in unique) for each in known.values()):
        raise _refuse("ResourceInUseException", f"{'/'.join(asked[key] for key in unique)} already exists")
    if field == "associationId":
        made[field] = f"a-{uuid.uuid4().hex[:17]}"
        made["associationArn"] = f"{cluster.arn.replace(':cluster/', ':podidentityassociation/')}/{made[field]}"
    elif collection == "addons":
        own = [{"namespace": "kube-system", **each} for each in asked.get("podIdentityAssociations", ())]
        arns = [_add(cluster, "pod-identity-associations", each)["associationArn"] for each in own]
        made |= {"status": "ACTIVE", "podIdentityAssociations": arns}
    known[made[field]] = made
    return made


def _cluster(call: Call) -> Made:
    eks, name = call.client("eks"), call.given["Name"]
    if call.old:
        # All else stays in `given` if it has changed, and so fails.
        call.take(*(key for key, value in call.old.resolved["Properties"].items() if call.given.get(key) == value))
        if version := call.given.pop("Version", None):
            eks.update_cluster_version(name=name, version=version)
    else:
        types = [each["Type"] for each in call.given.pop("Logging")["ClusterLogging"]["EnabledTypes"]]
        call.send("eks", "create_cluster", logging={"clusterLogging": [{"types": types, "enabled": True}]})
    made = eks.describe_cluster(name=name)["cluster"]
    attributes = {
        # Unlike moto, EKS has no slash at the end of an endpoint, and a real certificate.
        "Endpoint": made["endpoint"].rstrip("/"),
        "CertificateAuthorityData": _make_authority(made["arn"]),
        # moto gives all clusters of a region one issuer.
        "OpenIdConnectIssuerUrl": made["identity"]["oidc"]["issuer"] + uuid.uuid5(uuid.NAMESPACE_URL, made["arn"]).hex,
    }
    return Made(name, made["arn"], lambda: eks.delete_cluster(name=name), attributes)


@cache
def _make_authority(cluster: str) -> str:
    with tempfile.TemporaryDirectory() as folder:
        return base64.b64encode(Authority(Path(folder), cluster.rpartition("/")[2]).ca.read_bytes()).decode()


def _node_group(call: Call) -> Made:
    # It only says how CloudFormation updates the group.
    call.take("ForceUpdateEnabled")
    made = call.send("eks", "create_nodegroup")["nodegroup"]
    where = {key: made[key] for key in ("clusterName", "nodegroupName")}
    return Made("/".join(where.values()), made["nodegroupArn"], lambda: call.client("eks").delete_nodegroup(**where))


def _addon(call: Call) -> Made:
    made = call.send("eks", "create_addon")["addon"]
    where = {key: made[key] for key in ("clusterName", "addonName")}
    return Made("|".join(where.values()), remove=lambda: call.client("eks").delete_addon(**where))


def _access_entry(call: Call) -> Made:
    policies = call.given.pop("AccessPolicies", ())
    made = call.send("eks", "create_access_entry")["accessEntry"]
    where = {key: made[key] for key in ("clusterName", "principalArn")}
    for policy in policies:
        call.send("eks", "associate_access_policy", **where, **policy)
    return Made("|".join(where.values()), remove=lambda: call.client("eks").delete_access_entry(**where))


def _association(call: Call) -> Made:
    made = call.send("eks", "create_pod_identity_association")["association"]
    where = {key: made[key] for key in ("clusterName", "associationId")}
    return Made(made["associationArn"], remove=lambda: call.client("eks").delete_pod_identity_association(**where))


HANDLERS: dict[str, Callable[[Call], Made]] = {
    "AWS::EKS::Cluster": _cluster,
    "AWS::EKS::Nodegroup": recreating(_node_group),
    "AWS::EKS::Addon": recreating(_addon),
    "AWS::EKS::AccessEntry": recreating(_access_entry),
    "AWS::EKS::PodIdentityAssociation": recreating(_association),
}
