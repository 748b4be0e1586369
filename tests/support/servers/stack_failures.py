"""One CloudFormation stack that can fail, for the states that moto lacks. It creates nothing.

It follows these pages, and refuses what they rule out:

- https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/stack-failure-options.html
- https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_RollbackStack.html
- https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_ContinueUpdateRollback.html

They do not say whether a change set with the same template retries a failed stack, so here it has no changes.
Resources are made one at a time in the template's order, and a new `Name` replaces one.
"""

import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qsl
from xml.sax.saxutils import escape

Json = dict[str, Any]
_STABLE = {"CREATE_COMPLETE", "UPDATE_COMPLETE", "UPDATE_ROLLBACK_COMPLETE", "IMPORT_COMPLETE"}
_STABLE |= {"IMPORT_ROLLBACK_COMPLETE"}
_PAUSED = {"CREATE_FAILED", "UPDATE_FAILED"}
_PAGE = 100


class RefusedError(Exception):
    """What AWS answers with a ValidationError."""


class FailingStack:
    """A stack. `faults` has the reason why a resource fails, and `stuck` why it cannot be rolled back or deleted."""

    def __init__(self, name: str, account: str) -> None:
        self.name = name
        self.account = account
        self.faults: dict[str, str] = {}
        self.stuck: dict[str, str] = {}
        self.denied: set[str] = set()
        self._forget()

    def _forget(self) -> None:
        self.status = ""
        self.reason = ""
        self.protected = False
        self.template: Json = {"Resources": {}}
        self.parameters: dict[str, str] = {}
        self.stable: Json | None = None
        self.resources: dict[str, str] = {}
        self.events: list[Json] = []
        self._change: tuple[Json, dict[str, str]] = ({}, {})

    def record(self, resource: str, status: str, reason: str = "") -> None:
        """Add an event, which sets the status of a resource or of the stack."""
        event = {"LogicalResourceId": resource, "ResourceStatus": status}
        self.events.insert(0, event | ({"ResourceStatusReason": reason} if reason else {}))
        if resource != self.name:
            self.resources[resource] = status
            return
        self.status = status
        if status in _STABLE:
            self.stable = self.template

    def deploy(self, template: Json, parameters: dict[str, str], *, disable_rollback: bool) -> None:
        """Create or update the stack."""
        if self.status in _PAUSED and not disable_rollback:
            raise RefusedError(f"This stack is currently in a non-terminal [{self.status}] state.")
        verb = "CREATE" if self.status in {"", "REVIEW_IN_PROGRESS"} else "UPDATE"
        if verb == "UPDATE":
            self._require(_STABLE | _PAUSED)
        old, self.template, self.parameters = self.template["Resources"], template, parameters
        self.record(self.name, f"{verb}_IN_PROGRESS", "User Initiated")
        for name, resource in template["Resources"].items():
            status = self.resources.get(name, "CREATE_FAILED")
            if status.endswith("_COMPLETE") and old[name] == resource:
                continue
            step, fault = "CREATE" if status == "CREATE_FAILED" else "UPDATE", self.faults.get(name)
            if (
                step == "UPDATE"
                and disable_rollback
                and old[name]["Properties"]["Name"] != resource["Properties"]["Name"]
            ):
                fault = "Replacement type updates not supported on stack with disable-rollback."
            self.record(name, f"{step}_FAILED" if fault else f"{step}_COMPLETE", fault or "")
            if fault:
                self._fail(verb, disable_rollback=disable_rollback)
                return
        self.record(self.name, f"{verb}_COMPLETE")

    def _fail(self, verb: str, *, disable_rollback: bool) -> None:
        if disable_rollback:
            self.record(self.name, f"{verb}_FAILED")
        elif verb == "UPDATE":
            self._roll_back()
        else:
            self.record(self.name, "ROLLBACK_IN_PROGRESS")
            self.record(self.name, "ROLLBACK_COMPLETE" if self._delete_resources() else "ROLLBACK_FAILED")

    def _roll_back(self) -> None:
        assert self.stable
        self.record(self.name, "UPDATE_ROLLBACK_IN_PROGRESS")
        for name, reason in self.stuck.items():
            self.record(name, "UPDATE_FAILED", reason)
        if self.stuck:
            self.record(self.name, "UPDATE_ROLLBACK_FAILED")
            return
        self.template = self.stable
        self.resources = dict.fromkeys(self.stable["Resources"], "UPDATE_COMPLETE")
        self.record(self.name, "UPDATE_ROLLBACK_COMPLETE")

    def _delete_resources(self) -> bool:
        for name in list(self.resources):
            self.record(name, "DELETE_FAILED" if name in self.stuck else "DELETE_COMPLETE", self.stuck.get(name, ""))
        return not self.stuck

    def delete(self) -> None:
        """Delete the stack."""
        if self.protected:
            raise RefusedError(f"Stack [{self.name}] cannot be deleted while TerminationProtection is enabled")
        self.record(self.name, "DELETE_IN_PROGRESS", "User Initiated")
        if self._delete_resources():
            self._forget()
        else:
            self.record(self.name, "DELETE_FAILED")

    def _require(self, states: set[str]) -> None:
        if self.status not in states:
            raise RefusedError(f"Stack:{self.name} is in {self.status} state and can not be updated.")

    def _read_parameters(self, asked: dict[str, str], template: Json) -> dict[str, str]:
        values = {}
        for key in (key.removesuffix("ParameterKey") for key in asked if key.endswith(".ParameterKey")):
            name = asked[f"{key}ParameterKey"]
            values[name] = asked.get(f"{key}ParameterValue") or self.parameters[name]
        if missing := template.get("Parameters", {}).keys() - values.keys():
            raise RefusedError(f"Parameters: {sorted(missing)} must have values")
        return values

    def answer(self, action: str, asked: dict[str, str]) -> Json:
        """Return the result of a request."""
        if action in {"GetCallerIdentity", "ListStacks"}:
            return {"Account": self.account}
        if action == "CreateChangeSet" and asked["ChangeSetType"] == "CREATE":
            self._require({"", "REVIEW_IN_PROGRESS"})
            self.record(self.name, "REVIEW_IN_PROGRESS")
        elif action == "CreateChangeSet":
            self._require(_STABLE | _PAUSED)
        if not self.status:
            raise RefusedError(f"Stack with id {self.name} does not exist")
        if action.startswith(("Describe", "Get", "List")):
            return self._read(action, asked)
        self._write(action, asked)
        return {"Id": "change"}

    def _read(self, action: str, asked: dict[str, str]) -> Json:
        parameters = [{"ParameterKey": key, "ParameterValue": value} for key, value in self.parameters.items()]
        stack = {"StackStatus": self.status, "StackStatusReason": self.reason, "Parameters": parameters}
        stack |= {"Outputs": [{"OutputKey": "VpcId", "OutputValue": "vpc-2"}]} if self.stable else {}
        start = int(asked.get("NextToken", 0))
        more = {"NextToken": start + _PAGE} if start + _PAGE < len(self.events) else {}
        resources = [
            {"LogicalResourceId": name, "ResourceStatus": status}
            | {"PhysicalResourceId": self.template["Resources"][name]["Properties"]["Name"]}
            for name, status in self.resources.items()
        ]
        is_empty = self._change == (self.template, self.parameters)
        empty = {"Status": "FAILED", "StatusReason": "The submitted information didn't contain changes."}
        results: dict[str, Json] = {
            "DescribeStacks": {"Stacks": [stack | {"EnableTerminationProtection": str(self.protected).lower()}]},
            "DescribeStackEvents": {"StackEvents": self.events[start : start + _PAGE], **more},
            "ListStackResources": {"StackResourceSummaries": resources},
            "GetTemplate": {"TemplateBody": json.dumps(self.template)},
            "GetTemplateSummary": {"Parameters": parameters},
            "DescribeChangeSet": empty if is_empty else {"Status": "CREATE_COMPLETE"},
        }
        return results[action]

    def _write(self, action: str, asked: dict[str, str]) -> None:
        disable_rollback = asked.get("DisableRollback") == "true"
        match action:
            case "CreateChangeSet":
                template = json.loads(asked["TemplateBody"])
                self._change = (template, self._read_parameters(asked, template))
            case "ExecuteChangeSet":
                self.deploy(*self._change, disable_rollback=disable_rollback)
            case "UpdateStack":
                assert asked["UsePreviousTemplate"] == "true"
                self._require(_PAUSED)
                parameters = self._read_parameters(asked, self.template)
                self.deploy(self.template, parameters, disable_rollback=disable_rollback)
            case "RollbackStack":
                self._require(_PAUSED)
                (self._roll_back if self.stable else self.delete)()
            case "ContinueUpdateRollback":
                self._require({"UPDATE_ROLLBACK_FAILED"})
                self._roll_back()
            case "UpdateTerminationProtection":
                self.protected = asked["EnableTerminationProtection"] == "true"
            case "DeleteStack":
                self.delete()
            case _:
                raise RefusedError(f"{action} is not known here")


def _format(value: Any) -> str:
    if isinstance(value, dict):
        return "".join(f"<{key}>{_format(item)}</{key}>" for key, item in value.items())
    if isinstance(value, list):
        return "".join(_format({"member": item}) for item in value)
    return escape(str(value))


@contextmanager
def serving(stack: FailingStack) -> Iterator[str]:
    """Serve the stack on 127.0.0.1, and give its URL."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            asked = dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
            action, status = asked["Action"], 400
            body: Json = {"ErrorResponse": {"Error": {"Code": "AccessDenied", "Message": f"not authorized: {action}"}}}
            try:
                if action not in stack.denied:
                    body, status = {f"{action}Response": {f"{action}Result": stack.answer(action, asked)}}, 200
            except RefusedError as error:
                body = {"ErrorResponse": {"Error": {"Code": "ValidationError", "Message": str(error)}}}
            self.send_response(status)
            self.end_headers()
            self.wfile.write(_format(body).encode())

        def log_message(self, *_: Any) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
