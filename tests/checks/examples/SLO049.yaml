version: sightline/v1
service: payments
slos:
  - name: success
    objective: 99.9
    sli:
      events:
        datadog:
          error_query: sum:payments.failed{env:prod}.as_count()
          total_query: sum:payments.attempted{env:prod}.as_count()
    alerting: {notify: ["@pagerduty-shop"]}
    windows: [{name: fast, severity: page, long: 150m, short: 5m, budget: 2}]
