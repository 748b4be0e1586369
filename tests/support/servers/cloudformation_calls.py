"""What the handlers of resource types share: a call, its result, and properties as the parameters of an API."""

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

Json = dict[str, Any]


@dataclass
class Made:
    """A resource of a stack, with the attributes that moto reads. `remove` deletes it."""

    physical_resource_id: str
    arn: str = ""
    remove: Callable[[], object] | None = None
    attributes: Json = field(default_factory=dict)
    logical_resource_id: str = ""
    cf_resource_type: str = ""
    resolved: Json = field(default_factory=dict)

    def get_cfn_attribute(self, name: str) -> Any:
        value = {"Arn": self.arn, **self.attributes}.get(name)
        assert value, f"{self.cf_resource_type} has no {name}"
        return value


@dataclass(frozen=True)
class Call:
    """One creation or update; `name` is for a resource that has none."""

    client: Callable[..., Any]
    account: str
    region: str
    name: str
    given: Json
    old: Made | None

    def take(self, *names: str, **renamed: str) -> Json:
        """Take properties out of `given`; a keyword is the name in the API."""
        wanted = {**{name: name for name in names}, **renamed}
        return {name: self.given.pop(source) for name, source in wanted.items() if source in self.given}

    def send(self, service: str, operation: str, **more: Any) -> Any:
        """Call an operation with all properties that are left; one that it does not have fails."""
        client = self.client(service)
        shape = client.meta.service_model.operation_model(client.meta.method_to_api_mapping[operation]).input_shape
        return getattr(client, operation)(**fit(shape, self.take(*self.given) | more))


def fit(shape: Any, value: Any) -> Any:
    """Return a value of a template in the spelling and with the types of a shape of botocore."""
    if shape.type_name == "structure":
        names = {name.lower(): name for name in shape.members}
        assert not (unknown := [key for key in value if key.lower() not in names]), f"{unknown} would be skipped"
        return {names[key.lower()]: fit(shape.members[names[key.lower()]], each) for key, each in value.items()}
    if shape.type_name == "list":
        return [fit(shape.member, each) for each in value]
    if shape.type_name == "map":
        pairs = value.items() if isinstance(value, dict) else ((each["Key"], each["Value"]) for each in value)
        return {key: fit(shape.value, each) for key, each in pairs}
    if shape.type_name == "string":
        return value if isinstance(value, str) else json.dumps(value)
    return int(value) if shape.type_name in {"integer", "long"} else value


def recreating(handler: Callable[[Call], Made]) -> Callable[[Call], Made]:
    """Return a handler that updates a resource by deleting it and creating another."""

    def update(call: Call) -> Made:
        if call.old:
            assert call.old.remove, "cannot be updated here"
            call.old.remove()
        return handler(call)

    return update
