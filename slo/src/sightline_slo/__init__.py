"""SLOs as code: generates SLOs and burn-rate alerts for Datadog and Prometheus from YAML."""
