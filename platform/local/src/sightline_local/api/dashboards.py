"""`/api/v1/dashboard`."""

import datetime as dt
import secrets
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.documents import Kind
from sightline_local.api import fields
from sightline_local.api.fields import check_document
from sightline_local.api.responses import ApiError, Handlers, read_int, read_json, respond
from sightline_local.api.synthetics_body import short_id
from sightline_local.api.users import HANDLE

if TYPE_CHECKING:
    from sightline_local.backend import Backend

KIND = "dashboard"
DELETED = "dashboard_deleted"
_SUMMARY_FIELDS = (
    "id",
    "title",
    "description",
    "layout_type",
    "url",
    "is_read_only",
    "created_at",
    "modified_at",
    "author_handle",
    "deleted_at",
)
_LIST_FIELDS = ("template_variables", "template_variable_presets", "notify_list", "restricted_roles", "tabs")
_OPTIONAL_FIELDS = (*_LIST_FIELDS, "reflow_type", "default_timeframe", "experience_type")
_MAX_WIDGETS = 500


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""
    handlers = Dashboards(backend)
    return [
        Route("/api/v1/dashboard", handlers.create, methods=["POST"]),
        Route("/api/v1/dashboard", handlers.list, methods=["GET"]),
        Route("/api/v1/dashboard", handlers.delete_many, methods=["DELETE"]),
        Route("/api/v1/dashboard", handlers.restore, methods=["PATCH"]),
        Route("/api/v1/dashboard/{id}", handlers.get, methods=["GET"]),
        Route("/api/v1/dashboard/{id}", handlers.update, methods=["PUT"]),
        Route("/api/v1/dashboard/{id}", handlers.delete, methods=["DELETE"]),
    ]


class Dashboards(Handlers):
    """The handlers."""

    async def create(self, request: Request) -> Response:
        """Create a dashboard with Datadog's defaults; each widget gets an ID."""
        body = self._validate(await read_json(request))
        new_id = short_id()
        now = self._format_now()
        dashboard = {
            **body,
            "id": new_id,
            "url": f"/dashboard/{new_id}/{_slug(body['title'])}",
            "author_handle": HANDLE,
            "author_name": None,
            "created_at": now,
            "modified_at": now,
        }
        await run_in_threadpool(self._objects.put, KIND, new_id, dashboard)
        return respond(dashboard)

    async def get(self, request: Request) -> Response:
        """Return a dashboard."""
        return respond(await self._load(request))

    async def list(self, request: Request) -> Response:
        """Return summaries."""
        count = read_int(request, "count", 100, maximum=1000) or 100
        start = read_int(request, "start", 0, maximum=10**9)
        dashboards = await run_in_threadpool(self._objects.all, KIND)
        if request.query_params.get("filter[deleted]") == "true":
            dashboards = await run_in_threadpool(self._objects.all, DELETED)
        if request.query_params.get("filter[shared]") == "true":
            dashboards = []  # nothing is shared beyond this machine
        summaries = [
            {key: dashboard.get(key) for key in _SUMMARY_FIELDS} for dashboard in dashboards[start : start + count]
        ]
        return respond({"dashboards": summaries})

    async def update(self, request: Request) -> Response:
        """Replace a dashboard. Widgets without an ID get a new one."""
        body = self._validate(await read_json(request))
        old = await self._load(request)
        fields.check_fixed(Kind.DASHBOARD, body, old)
        body = {**{key: old[key] for key in ("tags",) if key in old}, **body}
        kept = {key: old[key] for key in ("id", "url", "author_handle", "author_name", "created_at")}
        dashboard = {**body, **kept, "modified_at": self._format_now()}
        await run_in_threadpool(self._objects.put, KIND, old["id"], dashboard)
        return respond(dashboard)

    async def delete(self, request: Request) -> Response:
        """Delete a dashboard."""
        dashboard = await self._load(request)
        await run_in_threadpool(self._delete, [dashboard])
        return respond({"deleted_dashboard_id": dashboard["id"]})

    async def delete_many(self, request: Request) -> Response:
        """Delete several dashboards, or none if one is missing."""
        dashboards = await run_in_threadpool(self._load_all, await read_json(request), KIND)
        await run_in_threadpool(self._delete, dashboards)
        return Response(status_code=204)

    async def restore(self, request: Request) -> Response:
        """Restore deleted dashboards."""
        for dashboard in await run_in_threadpool(self._load_all, await read_json(request), DELETED):
            await run_in_threadpool(self._objects.put, KIND, dashboard["id"], {**dashboard, "deleted_at": None})
            await run_in_threadpool(self._objects.delete, DELETED, dashboard["id"])
        return Response(status_code=204)

    def _delete(self, dashboards: Sequence[dict[str, Any]]) -> None:
        for dashboard in dashboards:
            self._objects.delete(KIND, dashboard["id"])
            self._objects.put(DELETED, dashboard["id"], {**dashboard, "deleted_at": self._format_now()})

    def _load_all(self, body: Mapping[str, Any], kind: str) -> Sequence[dict[str, Any]]:
        data = body.get("data")
        if not isinstance(data, list) or not data or not all(isinstance(entry, dict) for entry in data):
            raise ApiError(400, "Required parameter 'data' is missing")
        ids = [str(entry.get("id")) for entry in data]
        dashboards = {entry: self._objects.get(kind, entry) for entry in ids}
        missing = next((entry for entry, dashboard in dashboards.items() if dashboard is None), None)
        if missing is not None:
            raise ApiError(404, f"Dashboard with ID {missing} not found")
        return [entry for entry in dashboards.values() if entry is not None]

    async def _load(self, request: Request) -> dict[str, Any]:
        dashboard_id = request.path_params["id"]
        return await self._require(KIND, dashboard_id, ApiError(404, f"Dashboard with ID {dashboard_id} not found"))

    def _format_now(self) -> str:
        return dt.datetime.fromtimestamp(self._backend.now_s(), dt.UTC).isoformat()

    def _validate(self, body: Mapping[str, Any]) -> dict[str, Any]:
        if not isinstance(body.get("title"), str):
            raise ApiError(400, "'title' should be string")
        layout = body.get("layout_type")
        if layout not in ("ordered", "free"):  # not a set: the value may be unhashable
            raise ApiError(400, "Value of parameter 'layout_type' should be any of these ['ordered', 'free']")
        widgets = body.get("widgets")
        if not isinstance(widgets, list):
            raise ApiError(400, "Required parameter 'widgets' is missing")
        if len(widgets) > _MAX_WIDGETS:
            raise ApiError(400, f"A dashboard has {_MAX_WIDGETS} widgets at most")
        fields.tags(body)
        given: dict[str, Any] = {key: body.get(key) for key in _OPTIONAL_FIELDS if body.get(key) is not None}
        for key in _LIST_FIELDS:
            if not isinstance(given.get(key, []), list):
                raise ApiError(400, f"'{key}' is invalid")
        _check_variables(given)
        kept = [self._validate_widget(widget) for widget in widgets]
        if "notify_list" in given:
            given["notify_list"] = sorted(given["notify_list"], key=str)
        if "tabs" in given:
            given["tabs"] = [_resolve_tab(tab, kept) for tab in given["tabs"]]
        check_document(Kind.DASHBOARD, body)
        return {
            "title": _read_title(body),
            "description": fields.free_text(body, "description"),
            "layout_type": layout,
            "is_read_only": bool(body.get("is_read_only")),
            "template_variables": None,
            "notify_list": None,
            "restricted_roles": [],
            **given,
            **({"tags": list(body["tags"])} if body.get("tags") is not None else {}),
            "widgets": kept,
        }

    def _validate_widget(self, widget: Any) -> dict[str, Any]:
        definition = widget.get("definition") if isinstance(widget, dict) else None
        if not isinstance(definition, dict) or not isinstance(definition.get("type"), str):
            raise ApiError(400, "Invalid widget definition: it has no type")
        if isinstance(definition.get("widgets"), list):
            definition = {**definition, "widgets": [self._validate_widget(child) for child in definition["widgets"]]}
        number = widget.get("id")
        if isinstance(number, bool) or not isinstance(number, int):
            number = secrets.randbelow(2**53)
        return {**widget, "id": number, "definition": definition}


def _resolve_tab(tab: Any, widgets: Sequence[Mapping[str, Any]]) -> Any:
    """Replace `@1`, `@2`, … with the IDs of the widgets at these positions."""
    if not isinstance(tab, dict) or not isinstance(tab.get("widget_ids"), list):
        raise ApiError(400, "'tabs' is invalid")
    ids = {f"@{number}": widget["id"] for number, widget in enumerate(widgets, 1)}
    return {**tab, "widget_ids": [ids.get(str(reference), reference) for reference in tab["widget_ids"]]}


def _read_title(body: Mapping[str, Any]) -> str:
    """Return the title, which may be empty but not missing."""
    return "" if body.get("title") == "" else str(fields.text(body, "title", max_length=fields.MAX_NAME_LENGTH))


def _check_variables(given: Mapping[str, Any]) -> None:
    for variable in given.get("template_variables", []):
        if not isinstance(variable, dict) or not isinstance(variable.get("name"), str):
            raise ApiError(400, "'template_variables' is invalid")
        defaults = variable.get("defaults")
        if defaults is not None and not isinstance(defaults, list):
            raise ApiError(400, "'template_variables' is invalid")
        if any(default == "" for default in defaults or []):
            raise ApiError(400, "Minimum length of parameter 'defaults' should be 1")
    for preset in given.get("template_variable_presets", []):
        variables = preset.get("template_variables") if isinstance(preset, dict) else None
        for variable in variables if isinstance(variables, list) else []:
            if isinstance(variable, dict) and variable.get("values") == []:
                raise ApiError(400, "Minimum number of elements in parameter 'values' should be 1")


def _slug(title: str) -> str:
    kept = "".join(char for char in title.lower() if char.isalnum() or char in " -")
    return "-".join(kept.split())[:80]
