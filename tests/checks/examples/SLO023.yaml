version: sightline/v1
service: payments
slos:
  - name: success
    objective: 99.5
    suppress:
      - {code: SLO016, reason: it was a report once}
    sli:
      http: {method: POST}
    alerting: {notify: ["@pagerduty-shop"]}
