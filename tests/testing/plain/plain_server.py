"""Serves the application with OpenTelemetry over gRPC, which is the default of some SDKs."""

import logging
import os

from opentelemetry.exporter.otlp.proto.grpc.trace_exporter import OTLPSpanExporter
from opentelemetry.instrumentation.flask import FlaskInstrumentor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor
from plain_app import app

provider = TracerProvider()
provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
FlaskInstrumentor().instrument_app(app, tracer_provider=provider)
logging.getLogger("werkzeug").setLevel(logging.INFO)
app.run(port=int(os.environ["PORT"]))
