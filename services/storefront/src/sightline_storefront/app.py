"""The storefront's app: HTML pages and a JSON API."""

import os

from flask import Flask, Response, request

from sightline_service.app import make_app
from sightline_service.faults import Faults
from sightline_service.problems import Problem
from sightline_service.secret_key import load_secret_key
from sightline_service.settings import ServiceSettings, number
from sightline_storefront import account, api, pages
from sightline_storefront.access import Access
from sightline_storefront.csrf import Forms
from sightline_storefront.service_client import CATALOG_CANARY, Owners, Shop
from sightline_storefront.sign_in import SignIn, load_accounts

_HEADERS = {
    "Content-Security-Policy": (
        "default-src 'none'; style-src 'self'; img-src 'self' data:; form-action 'self';"
        " frame-ancestors 'none'; base-uri 'none'"
    ),
    # Back would otherwise show a page of a cart that has since been paid, or of a customer who has signed out.
    "Cache-Control": "no-store",
    "X-Content-Type-Options": "nosniff",
    "Referrer-Policy": "same-origin",
}
_JSON_PATHS = ("/api/", "/admin/", "/healthz", "/readyz")


def create(settings: ServiceSettings) -> Flask:
    """Return the Flask app of the storefront."""
    app, telemetry = make_app(settings, __package__ or "", {}, _render_problem)
    app.config["SEND_FILE_MAX_AGE_DEFAULT"] = 86400
    switches = Faults((CATALOG_CANARY,) if CATALOG_CANARY in settings.peers else (), settings.admin_token)
    forms = Forms(load_secret_key(settings))
    owners = Owners(telemetry.http, settings)
    proxies = number(os.environ, "SIGHTLINE_PROXIES", 0, highest=8)
    sign_in = SignIn(load_accounts(os.environ), forms.sign, owners, proxies)
    access = Access(owners, sign_in)
    shop = Shop(telemetry.http, settings, switches, access.require)
    app.register_blueprint(switches.blueprint())
    app.register_blueprint(api.blueprint(shop))
    app.register_blueprint(pages.blueprint(shop, forms, access))
    app.register_blueprint(account.blueprint(shop, forms, sign_in, owners))

    @app.after_request
    def harden(response: Response) -> Response:
        for name, value in _HEADERS.items():
            response.headers.setdefault(name, value)
        return response

    return app


def _render_problem(problem: Problem) -> Response:
    """Render a problem as HTML if the client prefers it, else as problem+json."""
    wants_page = request.accept_mimetypes.best_match(["application/json", "text/html"]) == "text/html"
    if wants_page and not request.path.startswith(_JSON_PATHS):
        return pages.show_problem(problem)
    return problem.response()
