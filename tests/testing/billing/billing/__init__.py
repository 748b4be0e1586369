import ddtrace.auto

SERVICE = "billing"

ddtrace.config.service = SERVICE
