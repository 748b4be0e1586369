"""CloudFormation for moto, which by itself skips most properties of a bucket, and some types, without a word.

moto still has the API, the parameters, conditions, functions and outputs. Added here:

- Each resource is made by `cloudformation_types`. A type or a property that is not handled fails the deployment, and
  so do a cycle, a parameter that its pattern refuses, a rule that does not hold, and the replacement of a resource.
- Updates follow parameters and conditions, and keep what is to be retained. There is no rollback.
- Termination protection refuses a deletion, and a deleted stack lists what it has retained.
- Networks, node groups, add-ons and other resources without data are updated by creating them again.
- EKS has add-ons, access entries and Pod Identity associations (`cloudformation_eks`).
- There are quotas, versions of add-ons and blackholes (`account_facts`).
- The access key `ACCOUNT0` + 12 digits belongs to that account, and any other key to `ACCOUNT`.
- Multi-Region keys decrypt, and replication rules are read back whole. No object is copied.
- Bucket policies are stored but not enforced, as moto would deny every request for which a condition is not met.

`in_process()` is for boto3 in this process. `serving(folder)` is a server, also for `aws cloudformation deploy`; so is
`python -m tests.support.servers.cloudformation 127.0.0.1 PORT`. For the aws CLI, give each account a profile with such
a key, any secret, and `endpoint_url = http://127.0.0.1:PORT`.
"""

import copy
import json
import re
import sys
import uuid
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from functools import cache, partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import patch

import yaml

from tests.support.servers import account_facts, ports
from tests.support.servers.cloudformation_calls import Call, Json, Made
from tests.support.servers.cloudformation_eks import list_patches
from tests.support.servers.cloudformation_types import FIXED, HANDLERS
from tests.support.servers.json_requests import ask
from tests.support.servers.moto import CREDENTIALS, Moto
from tests.support.servers.process import Server
from tests.support.waiting import DEADLINE_S

ACCOUNT = "123456789012"
KEY_PREFIX = "ACCOUNT0"
_ATTRIBUTES = {"Type", "Properties", "Condition", "DependsOn", "DeletionPolicy", "UpdateReplacePolicy"}


@dataclass(frozen=True)
class Account:
    """The account of a moto with this CloudFormation: at a URL, or in this process."""

    url: str | None
    number: str = ACCOUNT

    def client(self, service: str, region: str) -> Any:
        return _client(self.url, service, region, self.number)

    def create_cluster(self, name: str, region: str) -> None:
        """Make an EKS cluster for the associations."""
        role = f"arn:aws:iam::{self.number}:role/eks"
        self.client("eks", region).create_cluster(name=name, roleArn=role, resourcesVpcConfig={})

    def deploy(self, template: str, stack: str, region: str, **parameters: str) -> dict[str, str]:
        """Create or update a stack by a change set, as the aws CLI does; return its outputs."""
        api = self.client("cloudformation", region)
        old = [each for each in api.describe_stacks()["Stacks"] if each["StackName"] == stack]
        kept = {each["ParameterKey"] for one in old for each in one.get("Parameters", ())}
        kept &= json.loads(template).get("Parameters", {}).keys() - parameters.keys()
        change = api.create_change_set(
            StackName=stack,
            ChangeSetName=f"deploy-{uuid.uuid4().hex}",
            ChangeSetType="UPDATE" if old else "CREATE",
            TemplateBody=template,
            Capabilities=["CAPABILITY_NAMED_IAM"],
            Parameters=[{"ParameterKey": key, "ParameterValue": value} for key, value in parameters.items()]
            + [{"ParameterKey": key, "UsePreviousValue": True} for key in kept],
        )
        if api.describe_change_set(ChangeSetName=change["Id"])["ExecutionStatus"] == "AVAILABLE":
            api.execute_change_set(ChangeSetName=change["Id"])
        (made,) = api.describe_stacks(StackName=stack)["Stacks"]
        return {each["OutputKey"]: each["OutputValue"] for each in made.get("Outputs", ())}

    def associations(self, cluster: str, region: str) -> dict[tuple[str, str], str]:
        """Return the ARN of the role of each namespace and service account."""
        eks = self.client("eks", region)
        found = [
            eks.describe_pod_identity_association(clusterName=cluster, associationId=association["associationId"])
            for association in eks.list_pod_identity_associations(clusterName=cluster)["associations"]
        ]
        described = [each["association"] for each in found]
        return {(each["namespace"], each["serviceAccount"]): each["roleArn"] for each in described}


@contextmanager
def in_process() -> Iterator[Account]:
    """Give boto3 in this process an empty account."""
    from moto import mock_aws

    with _adapted(None), mock_aws():
        yield Account(None)


@contextmanager
def serving(folder: Path, within: float = DEADLINE_S, *, host: str = "127.0.0.1") -> Iterator[Moto]:
    """Serve an empty account, like `moto.moto`; `Account(made.url)` deploys to it."""
    (port,) = ports.free(1)
    command = [sys.executable, "-m", __name__, host, str(port)]
    environment = {**CREDENTIALS, "AWS_EC2_METADATA_DISABLED": "true", "PYTHONPATH": str(Path(__file__).parents[3])}
    made = Moto(f"http://{host}:{port}", Server("moto", command, folder, environment))
    try:
        made.server.start()
        made.server.until(lambda: ask("GET", f"{made.url}/moto-api/", timeout=5).ok, within)
        yield made
    finally:
        made.server.close()


@cache
def _client(url: str | None, service: str, region: str, account: str) -> Any:
    import boto3  # type: ignore[import-untyped]  # boto3 ships none

    key = KEY_PREFIX + account
    return boto3.client(service, region, endpoint_url=url, aws_access_key_id=key, aws_secret_access_key="testing")


@contextmanager
def _adapted(url: str | None) -> Iterator[None]:
    from moto.cloudformation import models, parsing
    from moto.cloudformation.responses import CloudFormationResponse
    from moto.iam import models as iam
    from moto.iam.access_control import PermissionResult
    from moto.s3.models import FakeBucket

    find_account = iam.get_account_id_from
    patches: list[Any] = [
        patch.object(parsing, "parse_and_create_resource", partial(_make, url)),
        patch.object(parsing.ResourceMap, "validate_outputs", lambda _: None),
        patch.object(parsing.ResourceMap, "create", lambda self, template: _converge(self, template, None)),
        patch.object(parsing.ResourceMap, "update", _converge),
        patch.object(models.Stack, "delete", _delete_stack),
        patch.object(CloudFormationResponse, "delete_stack", _unless_protected(CloudFormationResponse.delete_stack)),
        patch.object(
            CloudFormationResponse, "list_stack_resources", _with_deleted(CloudFormationResponse.list_stack_resources)
        ),
        patch.object(models.ChangeSet, "apply", lambda self: self.stack.update(self.template, None, self.parameters)),
        patch.object(models.Stack, "stack_resources", property(lambda self: _made(self.resource_map).values())),
        patch.object(models.Stack, "stack_parameters", property(_list_parameters)),
        patch.object(models.Stack, "has_parameters", lambda self, other: self.stack_parameters == other),
        # moto parses a template several times for each call, and as YAML that takes a second.
        patch.object(models, "yaml", SimpleNamespace(**vars(yaml) | {"load": _parse_template})),
        patch("moto.kms.models.decrypt", _decrypt),
        patch("moto.s3.responses.S3Response.get_bucket_replication", _get_replication),
        patch("moto.cloudformation.responses.CloudFormationResponse._validate_different_update", lambda *_: None),
        patch.object(CloudFormationResponse, "update_termination_protection", _protect_stack, create=True),
        patch.object(FakeBucket, "get_permission", lambda *_: PermissionResult.NEUTRAL),
        patch("moto.cloudformation.responses.get_stack_from_s3_url", _read_template),
        patch.object(iam, "get_account_id_from", lambda key: key.partition(KEY_PREFIX)[2] or find_account(key)),
        *list_patches(),
        *account_facts.list_patches(),
    ]
    with ExitStack() as stack:
        for each in patches:
            stack.enter_context(each)
        yield


def _protect_stack(response: Any) -> Any:
    from moto.core.responses import ActionResult

    stack = response.cloudformation_backend.get_stack(response._get_param("StackName"))
    stack.enable_termination_protection = response._get_param("EnableTerminationProtection")
    return ActionResult({"StackId": stack.stack_id})


def _unless_protected(delete: Callable[[Any], Any]) -> Callable[[Any], Any]:
    """Refuse both protections before moto forgets the stack. For the cluster's, AWS ends in DELETE_FAILED instead."""

    def answer(response: Any) -> Any:
        from moto.eks.models import eks_backends

        name = response._get_param("StackName")
        for stack in response.cloudformation_backend.stacks.values():
            if name not in {stack.name, stack.stack_id}:
                continue
            if stack.enable_termination_protection:
                raise _refusal(f"Stack [{name}] cannot be deleted while TerminationProtection is enabled")
            owned = {each.physical_resource_id for each in stack.stack_resources}
            for cluster in eks_backends[stack.account_id][stack.region_name].clusters.values():
                if cluster.name in owned and vars(cluster).get("deletion_protection"):
                    raise _refusal(f"The cluster {cluster.name} has deletion protection")
        return delete(response)

    return answer


def _delete_stack(stack: Any) -> None:
    """Delete the resources, and keep the events and summaries that AWS has of a deleted stack."""
    from moto.cloudformation.models import Event

    stack.summaries = []
    for name, made in _made(stack.resource_map).items():
        kind, physical = made.cf_resource_type, made.physical_resource_id
        stack.events.append(Event(stack.stack_id, stack.name, name, physical, kind, "CREATE_COMPLETE", None, None))
        status = "DELETE_SKIPPED" if made.resolved.get("DeletionPolicy", "").startswith("Retain") else "DELETE_COMPLETE"
        summary = {"LogicalResourceId": name, "PhysicalResourceId": physical, "ResourceType": kind}
        stack.summaries.append(summary | {"ResourceStatus": status})
    _converge(stack.resource_map, {"Resources": {}}, None)
    stack.status = "DELETE_COMPLETE"


def _with_deleted(list_resources: Callable[[Any], Any]) -> Callable[[Any], Any]:
    def answer(response: Any) -> Any:
        from moto.core.responses import ActionResult

        deleted = response.cloudformation_backend.deleted_stacks.get(response._get_param("StackName"))
        return ActionResult({"StackResourceSummaries": deleted.summaries}) if deleted else list_resources(response)

    return answer


def _parse_template(text: str, **options: Any) -> Any:
    return json.loads(text) if text.startswith("{") else yaml.load(text, **options)  # noqa: S506 - moto's own loader


def _list_parameters(stack: Any) -> Json:
    """Return the parameters as CloudFormation does: for one from SSM, its name there and not its value."""
    resources = stack.resource_map
    names = {
        name: resources.input_parameters.get(name, declared.get("Default"))
        for name, declared in resources._template.get("Parameters", {}).items()
        if declared["Type"].startswith("AWS::SSM::Parameter::")
    }
    return {**resources.resolved_parameters, **names}


def _read_template(url: str, account_id: str, partition: str) -> str:
    """Read a template that the aws CLI has uploaded; moto knows its URL only with the host `localhost`."""
    from moto.cloudformation.utils import get_stack_from_s3_url

    return get_stack_from_s3_url(url.replace("//127.0.0.1:", "//localhost:"), account_id, partition)


def _decrypt(master_keys: Mapping[str, Any], **arguments: Any) -> tuple[bytes, str]:
    """Decrypt also with a multi-Region key, whose ID moto cuts short in the ciphertext."""
    from moto.kms.utils import KEY_ID_LEN, decrypt

    keys = {name[:KEY_ID_LEN]: key for name, key in master_keys.items()}
    plaintext, short = decrypt(keys, **arguments)
    return plaintext, keys[short].id


def _get_replication(response: Any) -> Any:
    """Return the rules as they were put; moto's answer has constants for some of their fields."""
    from moto.core.responses import ActionResult
    from moto.s3.exceptions import ReplicationConfigurationNotFoundError

    response.data["Action"] = "GetBucketReplication"
    found = response.backend.get_bucket_replication(response.bucket_name)
    if not found:
        raise ReplicationConfigurationNotFoundError(bucket_name=response.bucket_name)
    rules = [{**each, "Filter": {"Prefix": each["Filter"]["Prefix"] or ""}} for each in found["Rule"]]
    return response.serialized(ActionResult({"ReplicationConfiguration": {"Role": found["Role"], "Rules": rules}}))


def _made(stack: Any) -> dict[str, Made]:
    return {name: resource for name, resource in stack._parsed_resources.items() if isinstance(resource, Made)}


def _converge(stack: Any, template: Json, parameters: Mapping[str, Any] | None) -> bool:
    """Make the resources of a stack (moto's `ResourceMap`) those of a template."""
    stack.previous, stack.making = _made(stack), set()
    stack._parsed_resources = {name: resource for name, resource in stack._parsed_resources.items() if "::" in name}
    stack._parsed_resources["AWS::Partition"] = _partition(stack._region_name)
    stack._template, stack._resource_json_map, stack.resolved_parameters = template, template["Resources"], {}
    # A previous value comes back as the list that it was parsed to.
    given = (parameters or stack.input_parameters).items()
    stack.input_parameters = {name: ",".join(each) if isinstance(each, list) else each for name, each in given}
    try:
        stack.load()
        _check_parameters(stack, template)
        for name in template["Resources"]:
            stack[name]
    except Exception:
        stack._parsed_resources = stack.previous | stack._parsed_resources
        raise
    for name, old in reversed(stack.previous.items()):
        if name not in _made(stack) and old.remove and not old.resolved.get("DeletionPolicy", "").startswith("Retain"):
            old.remove()
    return True


def _partition(region: str) -> str:
    from moto.utilities.utils import get_partition

    return get_partition(region)


def _check_parameters(stack: Any, template: Json) -> None:
    from moto.cloudformation.parsing import clean_json

    for name, declared in template.get("Parameters", {}).items():
        value = stack.resolved_parameters[name]
        for each in value if isinstance(value, list) else [value]:
            if not re.fullmatch(declared.get("AllowedPattern", ".*"), each) or each not in declared.get(
                "AllowedValues", [each]
            ):
                raise _refusal(
                    f"Parameter {name} failed to satisfy constraint: {declared.get('ConstraintDescription')}"
                )
    for rule in template.get("Rules", {}).values():
        for assertion in rule["Assertions"]:
            ((function, (first, second)),) = clean_json(assertion["Assert"], stack).items()
            if second not in {"Fn::Contains": first, "Fn::Equals": [first]}[function]:
                raise _refusal(assertion["AssertDescription"])


def _make(url: str | None, name: str, declared: Json, stack: Any, *, account_id: str, region_name: str) -> Made | None:
    """Create or update one resource; moto calls this when the resource is first referred to."""
    from botocore.exceptions import BotoCoreError, ClientError  # type: ignore[import-untyped]  # botocore ships none
    from moto.cloudformation.parsing import clean_json

    if "Condition" in declared and not stack.lazy_condition_map[declared["Condition"]]:
        if stack.making:
            raise _refusal(f"Unresolved resource dependencies [{name}]")
        return None
    if name in stack.making:
        raise _refusal(f"Circular dependency between resources: {sorted(stack.making)}")
    stack.making.add(name)
    clean_json([{"Ref": other} for other in declared.get("DependsOn", ())], stack)
    resolved = clean_json(declared, stack)
    stack.making.remove(name)
    kind, old = resolved["Type"], stack.previous.get(name)
    if old and old.resolved == resolved:
        return old  # type: ignore[no-any-return]  # moto's object has no type for it
    if kind not in HANDLERS:
        raise _refusal(f"{name}: the type {kind} would be skipped")
    given = copy.deepcopy(resolved["Properties"])
    if old and (old.cf_resource_type != kind or any(old.resolved["Properties"].get(e) != given.get(e) for e in FIXED)):
        raise _refusal(f"{name} would be replaced")
    generated = f"{stack['AWS::StackName'][:25]}-{name[:25]}-{uuid.uuid4().hex[:12]}"

    def connect(service: str, region: str = region_name, account: str = account_id) -> Any:
        return _client(url, service, region, account)

    try:
        made = HANDLERS[kind](Call(connect, account_id, region_name, generated, given, old))
    except (AssertionError, BotoCoreError, ClientError) as error:
        raise _refusal(f"{name}: {error}") from error
    if skipped := [*given, *(resolved.keys() - _ATTRIBUTES)]:
        raise _refusal(f"{name}: {', '.join(skipped)} would be skipped")
    made.logical_resource_id, made.cf_resource_type, made.resolved = name, kind, resolved
    return made


def _refusal(message: str) -> Exception:
    from moto.cloudformation.exceptions import ValidationError

    return ValidationError(message=message)


def _serve(host: str, port: str) -> None:
    from moto.server import main

    with _adapted(f"http://{host}:{port}"):
        main(["-H", host, "-p", port])


if __name__ == "__main__":
    _serve(*sys.argv[1:])
