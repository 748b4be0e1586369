version: datadog/v1
service: payments
vars: {team: R&D}
slos:
  - name: success
    objective: 99.9
    sli:
      events:
        error_query: sum:payments.failed{team:${team}}.as_count()
        total_query: sum:payments.attempted{*}.as_count()
    alerting: {notify: ["@pagerduty-shop"]}
