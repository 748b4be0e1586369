version: sightline/v1
service: vault
labels:
  team: platform
  env: prod
slos:
- name: availability
  description: Requests without a server error (5xx). Denied requests count as successful.
  objective: 99.9
  runbook: https://runbooks.example/vault/no-leader.md
  sli:
    events:
      datadog:
        error_query: sum:vault.vault.core.response_status_code.count{env:prod,service:vault,type:5xx}.as_count()
        total_query: sum:vault.vault.core.response_status_code.count{env:prod,service:vault}.as_count()
  alerting:
    name: VaultUnavailable
    page_alert:
      notify:
      - '@pagerduty-vault'
    ticket_alert:
      notify:
      - '@slack-vault'
  tests:
  - name: no leader for 5 minutes
    traffic: 600/m
    errors: 100%x5m 0x3h
    expect:
      page: 1m..1m
      ticket: 10m..10m
- name: latency
  description: Time in which the 99th percentile of the latency was at most 500 ms.
  objective: 99.5
  runbook: https://runbooks.example/vault/slow-commits.md
  sli:
    time_slice:
      datadog: max:vault.vault.core.handle.request.quantile{env:prod,service:vault,quantile:0.99} * clamp_max(cutoff_min(sum:vault.vault.core.handle.request.count{env:prod,service:vault}.as_count(),
        300), 1)
      comparator: <=
      threshold: 500
  alerting:
    name: VaultSlow
    page_alert:
      notify:
      - '@pagerduty-vault'
    ticket_alert:
      notify:
      - '@slack-vault'
