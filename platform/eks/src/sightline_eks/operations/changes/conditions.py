"""Fills the values of parameters into a template, and decides its conditions."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_eks.model.component import Json

_NO_VALUE = {"Ref": "AWS::NoValue"}


def resolve(template: Json, parameters: Mapping[str, str]) -> Json:
    """Return the template as it is deployed with these parameters. One without a value or default stays a `Ref`."""
    declared = template.get("Parameters", {})
    defaults = {name: str(parameter["Default"]) for name, parameter in declared.items() if "Default" in parameter}
    scope = _Scope(
        defaults | {name: parameters[name] for name in declared if name in parameters}, template.get("Conditions", {})
    )
    sections = {
        section: {
            name: scope.fill({key: value for key, value in entry.items() if key != "Condition"})
            for name, entry in template.get(section, {}).items()
            if "Condition" not in entry or scope.holds(entry["Condition"])
        }
        for section in ("Resources", "Outputs")
    }
    return template | sections


@dataclass(frozen=True, slots=True)
class _Scope:
    parameters: Mapping[str, str]
    conditions: Json

    def holds(self, condition: Any) -> bool:
        match condition:
            case str(name) | {"Condition": name}:
                return self.holds(self.conditions[name])
            case {"Fn::Equals": [left, right]}:
                return bool(self.fill(left) == self.fill(right))
            case {"Fn::Not": [inner]}:
                return not self.holds(inner)
            case {"Fn::And": parts}:
                return all(map(self.holds, parts))
        return any(map(self.holds, condition["Fn::Or"]))

    def fill(self, value: Any) -> Any:
        match value:
            case {"Ref": str(name)}:
                return self.parameters.get(name, value)
            case {"Fn::If": [condition, then, otherwise]}:
                return self.fill(then if self.holds(condition) else otherwise)
            case {"Fn::Sub": str(text)}:
                return {"Fn::Sub": re.sub(r"\$\{(\w+)\}", lambda match: self.parameters.get(match[1], match[0]), text)}
            case dict():
                return {key: filled for key, item in value.items() if (filled := self.fill(item)) != _NO_VALUE}
            case list():
                return [filled for item in value if (filled := self.fill(item)) != _NO_VALUE]
        return value
