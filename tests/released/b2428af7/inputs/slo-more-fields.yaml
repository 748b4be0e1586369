# The fields of `sightline/v1` that are new since 23fcf26c. Those for Prometheus are in prometheus/slos.
version: sightline/v1
service: billing
slos:
  - name: availability
    objective: 99.9
    sli:
      events:
        datadog:
          error_query: sum:aws.elb.httpcode_elb_5xx{*}.as_count() + sum:aws.elb.httpcode_backend_5xx{*}.as_count()
          total_query: sum:aws.elb.request_count{*}.as_count()
    kpis: [{metric: billing.invoices, where: {outcome: sent}}]
    alerting: {notify: ["@pagerduty-billing"], evaluation_delay: 20m}
    expect_traffic: {within: 30m, evaluation_delay: 30m}
