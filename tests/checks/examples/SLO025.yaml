version: sightline/v1
service: payments
slos:
  - name: success
    objective: 94
    sli:
      http: {method: POST}
    alerting: {notify: ["@pagerduty-shop"]}
