version: sightline/v1
service: payments
slos:
  - name: success
    objective: 99.5
    windows:
      - {name: fast, severity: page, long: 1h, short: 1m, burn_rate: 14.4}
      - {name: slow, severity: ticket, long: 1d, short: 2h, burn_rate: 3}
    sli:
      http: {method: POST}
    alerting: {notify: ["@pagerduty-shop"]}
