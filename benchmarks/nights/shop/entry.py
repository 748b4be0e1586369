"""What gunicorn and Celery load: pretix, the shop's own additions, and the patches that SHOP_PATCHES names."""

import os
import pkgutil
from pathlib import Path

import integrations
from celery import signals
from django.template.loader import get_template
from django.urls import get_resolver
from pretix.celery_app import app
from pretix.wsgi import application

__all__ = ["app", "application"]


def warm_up() -> None:
    """Load what the first request would, so that a release does not slow users down."""
    get_resolver("pretix.multidomain.maindomain_urlconf").reverse_dict  # noqa: B018 - reading it loads all views
    for name in ("pretixpresale/base.html", "pretixpresale/event/base.html", "pretixpresale/event/index.html"):
        get_template(name)


def report_ready(**_: object) -> None:
    Path(os.environ["SHOP_READY_FILE"]).touch()


integrations.install()
for patch in os.environ["SHOP_PATCHES"].split():
    pkgutil.resolve_name(patch)()
warm_up()
# Celery would remove OpenTelemetry's handler of logs.
app.conf.worker_hijack_root_logger = False
if os.environ["OTEL_SERVICE_NAME"] == "worker":
    signals.worker_ready.connect(report_ready)
else:
    report_ready()
