version: datadog/v1
service: payments
vars:
  env: prod
slos:
  - name: success
    objective: 99.9
    sli:
      events:
        error_query: sum:payments.failed{env:${enf}}.as_count()
        total_query: sum:payments.attempted{env:${env}}.as_count()
    alerting: {notify: ["@pagerduty-shop"]}
