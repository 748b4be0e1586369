version: sightline/v1
service: payments
slos:
  - name: success
    objective: 99.5
    maintenance:
      - {start: "2026-01-04T02:00", duration: 2h, timezone: Europa/Rom}
    sli:
      http: {method: POST}
    alerting: {notify: ["@pagerduty-shop"]}
