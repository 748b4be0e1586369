"""`/api/v1/synthetics/tests` and `/api/v2/synthetics/tests`. Tests are stored, but never run."""

import secrets
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_local.api import fields, synthetics_results, users
from sightline_local.api.json_api import attributes, iso
from sightline_local.api.json_patch import apply_patch
from sightline_local.api.responses import ApiError, Handlers, read_int, read_json, respond
from sightline_local.api.synthetics_body import add_bucket_keys, build_monitor, short_id, validate_test
from sightline_local.api.synthetics_locations import format_location

if TYPE_CHECKING:
    from sightline_local.backend import Backend

KIND = "synthetics"
KINDS = ("api", "browser", "mobile")
FIRST_MONITOR = 1_000_001
_READ_FIELDS = (
    "public_id", "name", "status", "type", "subtype", "tags", "created_at", "modified_at", "config", "message",
    "options", "locations", "monitor_id",
)  # fmt: skip
_PATCHABLE_FIELDS = ("name", "status", "subtype", "tags", "config", "message", "options", "locations", "steps")
_NETWORK_FIELDS = (
    "public_id", "name", "status", "type", "subtype", "tags", "config", "message", "options", "locations",
    "creation_source",
)  # fmt: skip
NO_DATA = 2
"""The state of a test that was not run, as Datadog numbers them."""


def routes(backend: Backend) -> list[Route]:
    """Return the routes; the fixed paths come before the one with an ID."""
    handlers = Synthetics(backend)
    base = "/api/v1/synthetics/tests"
    return [
        Route(base, handlers.list, methods=["GET"]),
        Route(base + "/search", handlers.search, methods=["GET"]),
        Route(base + "/delete", handlers.delete, methods=["POST"]),
        Route(base + "/trigger", handlers.trigger, methods=["POST"]),
        *(Route(f"{base}/{kind}", handlers.creator(kind), methods=["POST"]) for kind in KINDS),
        *(Route(f"{base}/{kind}/{{id}}", handlers.update, methods=["PUT"]) for kind in KINDS),
        *(Route(f"{base}/{kind}/{{id}}", handlers.get, methods=["GET"]) for kind in KINDS),
        *synthetics_results.routes(backend),
        Route(base + "/{id}", handlers.get_any, methods=["GET"]),
        Route(base + "/{id}", handlers.patch, methods=["PATCH"]),
        Route(base + "/{id}/status", handlers.pause, methods=["PUT"]),
        Route("/api/v2/synthetics/tests/network", handlers.create_network, methods=["POST"]),
        Route("/api/v2/synthetics/tests/network/{id}", handlers.get_network, methods=["GET"]),
        Route("/api/v2/synthetics/tests/network/{id}", handlers.update_network, methods=["PUT"]),
        Route("/api/v2/synthetics/tests/bulk-delete", handlers.bulk_delete, methods=["POST"]),
    ]


class Synthetics(Handlers):
    """The handlers."""

    def creator(self, kind: str) -> Any:
        """Return the handler that creates tests of a kind."""

        async def create(request: Request) -> Response:
            body = validate_test(await read_json(request), kind)
            test = await run_in_threadpool(self._create, body)
            return respond({**test, "creation_source": _detect_source(request)})

        return create

    def _create(self, body: Mapping[str, Any]) -> dict[str, Any]:
        now = iso(self._backend.now_s())
        public_id = short_id()
        number = self._objects.next_number("monitor", FIRST_MONITOR)
        test = {
            "public_id": public_id,
            **add_bucket_keys(body, f"api-upload-file/{public_id}/{now}"),
            "created_at": now,
            "modified_at": now,
            "deleted_at": None,
            "monitor_id": number,
            "org_id": 1,
            "created_by": users.AUTHOR,
            "modified_by": users.AUTHOR,
        }
        self._objects.put(KIND, str(test["public_id"]), test)
        self._objects.put("monitor", str(number), build_monitor(test, self._backend.now_s()))
        return test

    async def get(self, request: Request) -> Response:
        """Return a test with its steps."""
        test = await self._load(request)
        steps: dict[str, Any] = {"steps": []} if test["type"] == "browser" else {}
        return respond({**steps, **_format_read(test, ("steps",))})

    async def get_any(self, request: Request) -> Response:
        """Return a test of any type, without its steps."""
        return respond(_format_read(await self._load(request)))

    async def list(self, request: Request) -> Response:
        """Return a page of summaries."""
        size = read_int(request, "page_size", 100, maximum=1000) or 100
        page = read_int(request, "page_number", 0, maximum=10**6)
        tests = await run_in_threadpool(self._objects.all, KIND)
        result = [_summary(test) for test in tests[page * size : (page + 1) * size]]
        # Only a paginated request gets a total.
        counted = {"total": len(tests)} if "page_size" in request.query_params else {}
        return respond({"tests": result, **counted})

    async def search(self, request: Request) -> Response:
        """List the tests that have each word in their name, or as `tag:value` among their tags."""
        count = read_int(request, "count", 50, maximum=1000) or 50
        start = read_int(request, "start", 0, maximum=10**9)
        words = request.query_params.get("text", "").lower().split()
        kept = await run_in_threadpool(self._objects.derive, KIND, _search, *words)
        only_facets = request.query_params.get("facets_only") == "true"
        result = [] if only_facets else [_summary(test) for test in kept[start : start + count]]
        return respond({"tests": result, "total": len(kept), "facets": []})

    async def update(self, request: Request) -> Response:
        """Replace a test."""
        given = await read_json(request)
        old = await self._load(request)
        return respond({**_format_update(await self._change(old, given)), "creation_source": _detect_source(request)})

    async def patch(self, request: Request) -> Response:
        """Change the parts that a JSON Patch names."""
        operations = fields.items(await read_json(request), "data", dict)
        old = await self._load(request)
        given = apply_patch({key: old[key] for key in _PATCHABLE_FIELDS if key in old}, operations)
        return respond(_format_update(await self._change(old, given)))

    async def _change(self, old: Mapping[str, Any], given: Mapping[str, Any]) -> dict[str, Any]:
        now = iso(self._backend.now_s())
        body = add_bucket_keys(
            validate_test(given, old["type"], new=False), f"api-upload-file/{old['public_id']}/{now}"
        )
        emptied: dict[str, Any] = {"steps": []} if "steps" in old and given.get("steps") == [] else {}
        test = {**old, **emptied, **body, "modified_at": now, "modified_by": users.AUTHOR}
        await run_in_threadpool(self._save, test)
        return test

    async def pause(self, request: Request) -> Response:
        """Pause or resume a test."""
        status = fields.one_of(await read_json(request), "new_status", ("live", "paused"))
        test = await self._load(request)
        await run_in_threadpool(self._save, {**test, "status": status})
        return respond(body=True)

    def _save(self, test: Mapping[str, Any]) -> None:
        self._objects.put(KIND, test["public_id"], test)
        self._objects.put("monitor", str(test["monitor_id"]), build_monitor(test, self._backend.now_s()))

    async def delete(self, request: Request) -> Response:
        """Delete tests and their monitors, or none if one is missing."""
        ids = fields.items(await read_json(request), "public_ids", str)
        deleted = await run_in_threadpool(self._delete, ids)
        return respond({"deleted_tests": deleted})

    async def bulk_delete(self, request: Request) -> Response:
        """Delete tests (v2)."""
        ids = fields.items(attributes(await read_json(request)), "public_ids", str)
        deleted = await run_in_threadpool(self._delete, ids)
        return respond(
            {"data": [{"type": "delete_tests", "id": test["public_id"], "attributes": test} for test in deleted]}
        )

    def _delete(self, ids: Sequence[str]) -> Sequence[dict[str, str]]:
        tests = {public_id: self._objects.get(KIND, public_id) for public_id in ids}
        missing = [public_id for public_id, test in tests.items() if test is None]
        if missing:
            raise ApiError(404, f"Synthetics test not found: {', '.join(missing)}")
        for public_id, test in tests.items():
            self._objects.delete(KIND, public_id)
            self._objects.delete("monitor", str((test or {})["monitor_id"]))
        return [{"public_id": public_id, "deleted_at": iso(self._backend.now_s())} for public_id in ids]

    async def trigger(self, request: Request) -> Response:
        """Return new result IDs, without running the tests."""
        ids = [str(entry.get("public_id")) for entry in fields.items(await read_json(request), "tests", dict)]
        tests = [await run_in_threadpool(self._objects.get, KIND, entry) for entry in ids]
        known = [test for test in tests if test is not None]
        if not known or len(known) < len(ids):
            raise ApiError(404, "Synthetics test not found")
        places = list(dict.fromkeys(location for entry in known for location in entry["locations"]))
        numbers = {location: number for number, location in enumerate(places, 30_001)}
        results = [
            {
                "public_id": entry["public_id"],
                "location": numbers[location],
                "result_id": str(secrets.randbelow(9 * 10**18) + 10**18),
            }
            for entry in known
            for location in entry["locations"]
        ]
        locations = [format_location(name, number) for name, number in numbers.items()]
        return respond({"batch_id": None, "results": results, "triggered_check_ids": ids, "locations": locations})

    async def create_network(self, request: Request) -> Response:
        """Create a network path test."""
        body = validate_test(attributes(await read_json(request)), "network")
        test = await run_in_threadpool(self._create, body)
        return respond(_format_network({**test, "creation_source": _detect_source(request)}))

    async def get_network(self, request: Request) -> Response:
        """Return a network path test."""
        return respond(_format_network(await self._load(request)))

    async def update_network(self, request: Request) -> Response:
        """Replace a network path test."""
        given = attributes(await read_json(request))
        changed = await self._change(await self._load(request), given)
        return respond(_format_network({**changed, "creation_source": _detect_source(request)}))

    async def _load(self, request: Request) -> dict[str, Any]:
        return await self._require(KIND, request.path_params["id"], ApiError(404, "Synthetics test not found"))


def _format_network(test: Mapping[str, Any]) -> dict[str, Any]:
    result = {key: test[key] for key in _NETWORK_FIELDS if key in test}
    result["options"] = {key: value for key, value in test["options"].items() if key != "httpVersion"}
    return {"data": {"type": "network_test", "id": test["public_id"], "attributes": result}}


def _format_read(test: Mapping[str, Any], also: Sequence[str] = ()) -> dict[str, Any]:
    """Return a test for a read: with its creator, and without the fields that only writes return."""
    return {**{key: test[key] for key in (*_READ_FIELDS, *also) if key in test}, "creator": test["created_by"]}


def _format_update(test: Mapping[str, Any]) -> dict[str, Any]:
    """Return a test for the response to an update, which has no `deleted_at`."""
    result = {key: value for key, value in test.items() if key != "deleted_at"}
    return {**result, "overall_state": NO_DATA, "overall_state_modified": None}


def _detect_source(request: Request) -> str:
    """Return the `creation_source`, by the user agent."""
    return "terraform" if "terraform" in request.headers.get("user-agent", "").lower() else "api"


def _summary(test: Mapping[str, Any]) -> dict[str, Any]:
    return {key: test[key] for key in (*_READ_FIELDS, "steps") if key in test}


def _search(tests: Sequence[dict[str, Any]], *words: str) -> list[dict[str, Any]]:
    return [test for test in tests if all(_matches(test, word) for word in words)]


def _matches(test: Mapping[str, Any], word: str) -> bool:
    return word in test["name"].lower() or word.removeprefix("tag:") in test["tags"]
