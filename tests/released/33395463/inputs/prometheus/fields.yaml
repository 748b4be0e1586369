# The fields of `sightline/v1` for Prometheus that are new since 23fcf26c.
version: sightline/v1
service: search
dialect: promql
slos:
  - name: availability
    objective: 99.9
    sli: {otel: {env: prod, exclude_routes: [/health]}}
  - name: latency
    objective: 99
    by: [version]
    sli:
      otel:
        metric: http_server_duration_milliseconds
        service: search-api
        env: prod
        measure: latency
        within: 250ms
        routes: [/api/*]
        where: {http.method: GET}
        service_label: exported_job
        env_label: deployment_environment
        route_label: http_target
  - name: imports
    objective: 99
    dialect: metricsql
    sli:
      events:
        prometheus:
          error_query: sum(rate(imports_total{result="failed"}[{{.window}}])) default 0
          total_query: sum(rate(imports_total[{{.window}}]))
  - name: native-latency
    objective: 99
    sli: {otel: {native: true, measure: latency, within: 300ms}}
