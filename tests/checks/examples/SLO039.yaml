version: datadog/v1
service: payments
slos:
  - name: success
    objective: 99.9
    sli:
      events:
        error_query: sum:payments.attempted{env:prod}.as_count()
        total_query: sum:payments.attempted{env:prod}.as_count()
    alerting: {notify: ["@pagerduty-shop"]}
