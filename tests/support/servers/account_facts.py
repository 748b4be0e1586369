"""What `sightline eks preflight` reads and moto lacks, for `cloudformation`. Answers must fit botocore's models.

- The quotas of EC2 and EKS are those of a new account. `request-service-quota-increase` is granted at once.
- EKS offers the add-on versions of Sightline's own table, one on each page. So this proves nothing about that table.
- SSM has the AMIs of that table, for x86 and the standard variant, and no others.
- A route whose gateway or peering is gone is a blackhole.
- The ID of a hosted zone begins with Z.
"""

import json
import secrets
from functools import cache
from typing import Any
from unittest.mock import patch

from sightline_eks.model.versions import read_builtin_versions
from tests.support.servers.cloudformation_calls import Json

DEFAULT_QUOTAS = {
    ("ec2", "L-1216C47A"): 5,
    ("ec2", "L-34B43A08"): 5,
    ("ec2", "L-DB2E81BA"): 0,
    ("ec2", "L-417A185B"): 0,
    ("ec2", "L-0263D0A3"): 5,
    ("eks", "L-1194D53C"): 100,
}


def list_patches() -> list[Any]:
    """Return the patches that complete moto."""
    from moto.ec2.models.route_tables import Route
    from moto.eks import urls
    from moto.eks.responses import EKSResponse
    from moto.servicequotas.responses import ServiceQuotasResponse
    from moto.ssm.responses import SimpleSystemManagerResponse

    get_other_parameter = SimpleSystemManagerResponse.get_parameter

    def get_parameter(response: Any) -> Any:
        name = json.loads(response.body)["Name"]
        if value := _list_ami_parameters().get(name):
            return _dump("ssm", "GetParameter", {"Parameter": {"Name": name, "Type": "String", "Value": value}})
        return get_other_parameter(response)

    return [
        patch.object(SimpleSystemManagerResponse, "get_parameter", get_parameter),
        patch.dict(urls.url_paths, {"{0}/addons/supported-versions$": EKSResponse.dispatch}),
        patch.object(EKSResponse, "describe_addon_versions", _describe_addon_versions, create=True),
        patch.object(ServiceQuotasResponse, "get_service_quota", _get_applied_quota),
        patch.object(ServiceQuotasResponse, "get_aws_default_service_quota", _get_default_quota, create=True),
        patch.object(ServiceQuotasResponse, "request_service_quota_increase", _grant_quota, create=True),
        patch.object(Route, "state", property(_find_route_state)),
        patch("moto.route53.models.create_route53_zone_id", lambda **_: f"Z{secrets.token_hex(10).upper()}"),
    ]


@cache
def _load_model(service: str) -> Any:
    from botocore.session import get_session  # type: ignore[import-untyped]  # botocore ships none

    return get_session().get_service_model(service)


def _dump(service: str, operation: str, answer: Json) -> str:
    from botocore.validate import validate_parameters  # type: ignore[import-untyped]  # botocore ships none

    validate_parameters(answer, _load_model(service).operation_model(operation).output_shape)
    return json.dumps(answer)


def _describe_addon_versions(response: Any) -> str:
    query = {key: values[0] for key, values in response.querystring.items()}
    addons = [
        {
            "addonName": name,
            "addonVersions": [{"addonVersion": version, "compatibilities": [{"clusterVersion": minor}]}],
        }
        for name, addon in read_builtin_versions().addons.items()
        for minor in read_builtin_versions().kubernetes
        for version in ("v0.1.0-eksbuild.1", addon.versions.get(minor))
        if version and (name, minor) == (query.get("addonName", name), query.get("kubernetesVersion", minor))
    ]
    index = int(query.get("nextToken", 0))
    more = {"nextToken": str(index + 1)} if index + 1 < len(addons) else {}
    return _dump("eks", "DescribeAddonVersions", {"addons": addons[index : index + 1], **more})


def _list_ami_parameters() -> dict[str, str]:
    """See https://docs.aws.amazon.com/eks/latest/userguide/retrieve-ami-id.html."""
    table, parameters = read_builtin_versions(), {}
    for minor in table.kubernetes:
        image = f"amazon-eks-node-al2023-x86_64-standard-{minor}-{table.amis['al2023'].version}"
        path = f"/aws/service/eks/optimized-ami/{minor}/amazon-linux-2023/x86_64/standard/{image}"
        parameters[f"{path}/image_id"] = "ami-0123456789abcdef0"
        if release := table.amis.get(f"node-groups-{minor}"):
            parameters[f"{path}/release_version"] = release.version
    return parameters


def _name_quota(response: Any) -> tuple[str, str]:
    request = json.loads(response.body)
    return request["ServiceCode"], request["QuotaCode"]


def _dump_quota(operation: str, key: tuple[str, str], value: float) -> str:
    return _dump("service-quotas", operation, {"Quota": {"ServiceCode": key[0], "QuotaCode": key[1], "Value": value}})


def _get_applied_quota(response: Any) -> str:
    from moto.servicequotas.exceptions import NoSuchResource

    key, applied = _name_quota(response), vars(response.backend).get("applied", {})
    if key not in applied:
        raise NoSuchResource
    return _dump_quota("GetServiceQuota", key, applied[key])


def _get_default_quota(response: Any) -> str:
    key = _name_quota(response)
    value = DEFAULT_QUOTAS[key] if key in DEFAULT_QUOTAS else response.backend.get_service_quota(*key)["Value"]
    return _dump_quota("GetAWSDefaultServiceQuota", key, value)


def _grant_quota(response: Any) -> str:
    value = json.loads(response.body)["DesiredValue"]
    vars(response.backend).setdefault("applied", {})[_name_quota(response)] = value
    answer = {"RequestedQuota": {"DesiredValue": value, "Status": "APPROVED"}}
    return _dump("service-quotas", "RequestServiceQuotaIncrease", answer)


def _find_route_state(route: Any) -> str:
    gone = (
        route.nat_gateway and route.nat_gateway.state == "deleted",
        route.vpc_pcx and route.vpc_pcx.status["Code"] != "active",
        route.transit_gateway and route.transit_gateway.id not in route.transit_gateway.ec2_backend.transit_gateways,
        route.gateway and route.gateway.id.startswith("igw-") and route.gateway.vpc is None,
    )
    return "blackhole" if any(gone) else "active"
