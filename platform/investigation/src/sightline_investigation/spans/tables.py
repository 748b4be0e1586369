"""The tables that the analysis reads. A source fills them, or has views with their names and columns.

`reference` marks the rows of a baseline that was given apart, whatever their time is. Of a span, `parent_id` is 0 for a
root, `kind` is OpenTelemetry's in lower case (`internal` if unknown), and `entry` is true if it is known to be the
first of its service. `tags` and `attributes` are flat JSON objects that include those of the resource.
"""

TABLES = """
CREATE TABLE input_spans (
    trace_lo UBIGINT, trace_hi UBIGINT, span_id UBIGINT, parent_id UBIGINT, service VARCHAR, resource VARCHAR,
    kind VARCHAR, start_ns BIGINT, duration_ns BIGINT, error BOOLEAN, entry BOOLEAN, status_code USMALLINT,
    env VARCHAR, version VARCHAR, tags VARCHAR, reference BOOLEAN
);
CREATE TABLE input_logs (
    at_ns BIGINT, service VARCHAR, level VARCHAR, message VARCHAR, trace_lo UBIGINT, trace_hi UBIGINT, span_id UBIGINT,
    env VARCHAR, attributes VARCHAR, reference BOOLEAN
);
CREATE TABLE input_usage (
    at_ns BIGINT, service VARCHAR, instance VARCHAR, metric VARCHAR, value DOUBLE, env VARCHAR, reference BOOLEAN
);
"""
