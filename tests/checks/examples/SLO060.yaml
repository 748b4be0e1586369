version: datadog/v1
service: payments
slos:
  - name: success
    objective: 99.9
    sli:
      events:
        error_query: sum:payments.failed{env:prod}.as_count()
        total_query: sum:payments.attempted{env:prod}.as_count()
    tests:
      - name: everything fails
        traffic: 600/m
        errors: 0x1h 100% for 10m
        expect:
          page: 0m..5m
    alerting: {notify: ["@pagerduty-shop"]}
