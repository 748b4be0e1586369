version: sightline/v1
service: payments
slos:
  - name: success
    objective: 99.5
    windows: google
    sli:
      http: {method: POST}
    alerting: {notify: ["@pagerduty-shop"]}
