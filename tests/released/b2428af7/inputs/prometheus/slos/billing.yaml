version: sightline/v1
service: billing
labels: {team: payments}
slos:
  - name: availability
    objective: 99.9
    period: 7d
    sli:
      events:
        prometheus:
          error_query: sum(rate(requests_total{job="billing",env="${env}",code="500"}[{{.window}}]))
          total_query: sum(rate(requests_total{job="billing",env="${env}"}[{{.window}}]))
