"""Sends results to Datadog or the local backend, and keeps them in a spool while the intake is down."""

from sightline_synthetics.delivery.outbox import Outbox
from sightline_synthetics.delivery.report import FlushReport

__all__ = ["FlushReport", "Outbox"]
