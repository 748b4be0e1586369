# The fields of `sightline/v1` that are new since d3369c5d.
version: sightline/v1
service: billing
service_tag: billing_api
vars: {env: prod, quiet: false}
env_vars:
  staging: {quiet: true}
slos:
  - name: availability
    objective: 99.9
    runbook: https://runbooks.example/billing
    sli:
      apm: {env: "${env}", operation: http.request, exclude_outgoing: true}
    alerting:
      name: BillingErrors
      combine: true
      impact: Some customers get no invoice.
      page_alert: {notify: ["@pagerduty-billing"]}
      ticket_alert: {notify: ["@slack-billing"], disable: "${quiet}"}
    title: Invoices
    warning: 99.95
    timeframes: [{period: 7d, objective: 99.5, warning: 99.8}]
    monitors:
      ticket-slow: {name: Invoices fail slowly, priority: 4, options: {renotify_interval: 120}}
    tests:
      - name: an outage pages
        env: [prod]
        traffic: 800/m
        errors: 100%x10m 0x3h
        expect: {page: "0m..5m"}
