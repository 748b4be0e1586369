"""The routes of the catalog service."""

from typing import TYPE_CHECKING

from flask import Flask, request
from flask.typing import ResponseReturnValue

from sightline_catalog.store import Store
from sightline_service.app import make_app
from sightline_service.background import Background
from sightline_service.database import OUTAGES, Database
from sightline_service.faults import Faults
from sightline_service.problems import invalid, not_found
from sightline_telemetry import get_logger

if TYPE_CHECKING:
    from sightline_service.settings import ServiceSettings

SLOW_QUERY = "slow_query"
N_PLUS_ONE = "n_plus_one"
EMPTY_RESULTS = "empty_results"
MAX_QUERY_LENGTH = 100
MAX_RESULTS = 100
_log = get_logger(__name__)


def create(settings: ServiceSettings) -> Flask:
    """Return the Flask app of the catalog service."""
    database = Database(settings.database_url)
    app, telemetry = make_app(settings, __package__ or "", {"database": database.is_available}, outages=OUTAGES)
    telemetry.instrument_engine(database.engine)
    store = Store(database)
    Background(app).at_end(database.dispose)
    faults = Faults((SLOW_QUERY, N_PLUS_ONE, EMPTY_RESULTS), settings.admin_token)
    app.register_blueprint(faults.blueprint())

    def delay_query(occasion: str) -> None:
        fault = faults.check(SLOW_QUERY, occasion)
        if fault is not None:
            store.delay_query(fault.delay_ms / 1000)

    @app.get("/products")
    def products() -> ResponseReturnValue:
        """List the products that contain every word of `q`."""
        words = request.args.get("q", "").replace("\x00", "")
        if len(words) > MAX_QUERY_LENGTH:
            raise invalid(f"`q` is longer than {MAX_QUERY_LENGTH} characters.", member="q")
        limit = request.args.get("limit", str(MAX_RESULTS))
        if not limit.isascii() or not limit.isdigit() or not 1 <= int(limit[:9]) <= MAX_RESULTS:
            raise invalid(f"`limit` must be a whole number from 1 to {MAX_RESULTS}.", member="limit")
        delay_query(words)
        matches = store.search(words, 0 if faults.check(EMPTY_RESULTS, words) else int(limit))
        if fault := faults.check(N_PLUS_ONE, words):
            # `delay_ms` is the round trip to the database, which a local file does not have.
            matches = [store.find(str(row["id"]), delay_s=fault.delay_ms / 1000) or row for row in matches]
        _log.info("products listed", words=words, found=len(matches))
        return {"products": matches}

    @app.get("/products/<id:product_id>")
    def product(product_id: str) -> ResponseReturnValue:
        """Return one product."""
        delay_query(product_id)
        details = store.find(product_id)
        if details is None:
            raise not_found(f"product `{product_id}`")
        _log.info("product shown", product=product_id)
        return details

    return app
