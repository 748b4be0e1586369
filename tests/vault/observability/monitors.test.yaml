# Every monitor of the hub cluster fires on what it is for, calls whom it should, and recovers.
# `test_monitors.py` renders the documents beside a copy of this file and runs `sightline datadog test` on it.
documents: documents

tests:
  - name: a server is sealed and unsealed again
    lasts: 30m
    series:
      - {check: vault.unsealed, tags: &node [env:prod, service:vault, "pod_name:vault-1"], interval: 1m, statuses: OKx9 CRITICALx10 OKx10}
      - {check: vault.can_connect, tags: *node, interval: 1m, statuses: OKx9 CRITICALx10 OKx10}
      - {check: vault.in_cluster, tags: *node, interval: 1m, statuses: OKx9 CRITICALx10 OKx10}
    expect:
      - {monitor: vault-detached, group: "pod_name:vault-1", states: {9m: OK, 14m..18m: ALERT, 22m: OK}}
      - monitor: vault-sealed
        group: pod_name:vault-1
        states: {9m: OK, 13m..18m: ALERT, 22m: OK}
        notifications:
          - {at: 10m..12m, state: ALERT, contains: "vault-1 is sealed", handles: "@pagerduty-vault"}
          - {at: 19m..21m, state: OK}
      - {monitor: vault-silent, group: "pod_name:vault-1", states: {9m: OK, 14m..18m: ALERT, 22m: OK}}

  - name: a server is restarted again and again
    lasts: 40m
    series:
      - {metric: kubernetes.containers.restarts, tags: [env:prod, service:vault, "kube_namespace:vault", "kube_container_name:server", "pod_name:vault-1"], type: gauge, interval: 20s, values: 0x59 1x14 2x44}
    expect:
      - {monitor: vault-restarts, group: "pod_name:vault-1", states: {19m: OK, 21m: ALERT, 36m: OK}}

  - name: nobody leads for three minutes
    lasts: 30m
    series:
      - {metric: vault.is_leader, tags: [env:prod, service:vault, "pod_name:vault-0"], type: gauge, interval: 15s, values: 1x39 0x12 1x60}
      - {metric: vault.is_leader, tags: [env:prod, service:vault, "pod_name:vault-1"], type: gauge, interval: 15s, values: 0x111}
    expect:
      - monitor: vault-no-leader
        states: {9m: OK, 12m: ALERT, 15m: OK}
        notifications:
          - {at: 10m..12m, state: ALERT, contains: no-leader.md, handles: "@pagerduty-vault"}
          - {at: 12m..15m, state: OK}
          - {at: 28m..30m, state: NO DATA}

  - name: the leader changes six times
    lasts: 3h
    series:
      - {metric: vault.is_leader, tags: [env:prod, service:vault, "pod_name:vault-0"], type: gauge, values: 1x29 0 1 0 1 0 1x145}
      - {metric: vault.is_leader, tags: [env:prod, service:vault, "pod_name:vault-1"], type: gauge, values: 0x29 1 0 1 0 1 0x145}
    expect:
      - {monitor: vault-leader-changes, states: {29m: OK, 40m: ALERT, 110m: OK}}

  - name: autopilot finds a server that is not healthy
    lasts: 60m
    series:
      - {metric: vault.vault.autopilot.healthy, tags: &leads [env:prod, service:vault, "is_leader:true"], type: gauge, interval: 15s, values: 1x79 0x80 1x80}
      - {metric: vault.vault.autopilot.failure_tolerance, tags: *leads, type: gauge, interval: 15s, values: 2x79 1x80 2x80}
    expect:
      - {monitor: vault-autopilot, states: {19m: OK, 24m..39m: ALERT, 45m: OK}}
      - {monitor: vault-tolerance, states: {19m: OK, 37m: ALERT, 59m: OK}}

  - name: commits are slow for a quarter of an hour
    lasts: 60m
    series:
      - {metric: vault.vault.raft.commit_time.quantile, tags: [env:prod, service:vault, "quantile:0.99"], type: gauge, values: 20x19 900x15 20x26}
    expect:
      - {monitor: vault-slow-commits, states: {19m: OK, 30m: ALERT, 45m: OK}}

  - name: audit devices fail, one and then all
    lasts: 60m
    series:
      - {check: vault.openmetrics.health, tags: *node, interval: 1m, statuses: OKx19 CRITICALx10 OKx30}
      - {metric: vault.vault.audit.sink.failure.count, tags: &all [env:prod, service:vault], type: count, values: 0x9 3x20 0x31}
      - {metric: vault.vault.audit.log.request.failure.count, tags: *all, type: count, values: 0x19 3x10 0x31}
      - {metric: vault.vault.audit.log.response.failure.count, tags: *all, type: count, values: 0x60}
    expect:
      - {monitor: vault-audit-device, states: {9m: OK, 12m..30m: ALERT, 40m: OK}}
      - {monitor: vault-audit-blocked, states: {19m: OK, 22m..30m: ALERT, 40m: OK}}
      - {monitor: vault-metrics-refused, group: "pod_name:vault-1", states: {19m: OK, 24m..28m: ALERT, 40m: OK}}

  - name: the audit volume fills, is cleared, and then nobody tells of it
    lasts: 90m
    series:
      - {metric: vault.audit.volume.used, tags: *all, type: gauge, values: 40+2x19 78x10 30x20 _x40}
      - {metric: vault.audit.behind, tags: *all, type: gauge, values: 0x9 99000000x20 0x61}
    expect:
      - {monitor: vault-audit-volume, states: {5m: OK, 12m: WARN, 19m..30m: ALERT, 40m: OK, 65m: NO DATA}}
      - {monitor: vault-audit-behind, states: {9m: OK, 25m: ALERT, 40m: OK}}

  - name: a device writes tokens as they are, and somebody tries doors
    lasts: 40m
    series:
      - {metric: vault.audit.raw, tags: *all, type: count, values: 0x9 4x5 0x26}
      - {metric: vault.audit.denied, tags: [env:prod, service:vault, "mount_type:kv"], type: count, values: 1x9 60x10 1x21}
    expect:
      - {monitor: vault-audit-raw, states: {9m: OK, 12m: ALERT, 25m: OK}}
      - monitor: vault-denied
        states: {9m: OK, 15m..19m: ALERT, 30m: OK}
        notifications:
          - {at: 9m..11m, state: WARN}
          - {at: 11m..13m, state: ALERT, contains: denied-requests.md, handles: "@pagerduty-vault"}
          - {at: 19m..25m, state: WARN}
          - {at: 22m..28m, state: OK}

  - name: leases explode and are cleared
    lasts: 12h
    series:
      - {metric: vault.vault.expire.num_leases, tags: *leads, type: gauge, values: 1000x359 1000+1000x119 120000x60 1000x182}
      - {metric: vault.vault.expire.num_irrevocable_leases, tags: *leads, type: gauge, values: 0x359 2x60 0x301}
      - {metric: vault.vault.token.creation.count, tags: *all, type: count, values: 5x359 200x120 5x241}
      - {metric: vault.vault.token.create_root.count, tags: *all, type: count, values: 0x359 1x1 0x360}
    expect:
      - {monitor: vault-leases, states: {359m: OK, 530m: ALERT, 600m: OK}}
      - {monitor: vault-lease-growth, states: {359m: OK, 420m: ALERT, 660m: OK}}
      - {monitor: vault-irrevocable-leases, states: {359m: OK, 400m: ALERT, 450m: OK}}
      - {monitor: vault-token-growth, states: {359m: OK, 500m: ALERT, 719m: OK}}
      - {monitor: vault-root-token, states: {359m: OK, 365m: ALERT, 400m: OK}}

  - name: snapshots stop for an hour
    lasts: 4h
    series:
      - {metric: vault.snapshot.taken, tags: *all, type: count, interval: 15m, values: 1x6 _x4 1x6}
      - {metric: vault.snapshot.failed, tags: *all, type: count, interval: 15m, values: 0x6 1x4 0x6}
    expect:
      - monitor: vault-snapshot-missing
        states: {100m: OK, 130m..150m: ALERT, 170m: OK}
        notifications:
          - {at: 105m..125m, state: ALERT, contains: snapshot-missing.md, handles: "@pagerduty-vault"}
          - {at: 150m..170m, state: OK}
      - {monitor: vault-snapshot-failed, states: {80m: OK, 120m: ALERT, 220m: OK}}

  - name: drills fail, are slow, and pass again
    lasts: 8d
    series:
      - {metric: vault.drill.passed, tags: *all, type: count, interval: 1d, values: 1x2 _x3 1x3}
      - {metric: vault.drill.failed, tags: *all, type: count, interval: 1h, values: 0x40 1x1 0x150}
      - {metric: vault.drill.seconds, tags: *all, type: gauge, interval: 10m, values: 60x240 300x12 60x800}
    expect:
      - {monitor: vault-drill-failed, states: {40h: OK, 41h30m: ALERT, 44h: OK}}
      - {monitor: vault-drill-missing, states: {47h: OK, 5d: ALERT, 7d: OK}}
      - {monitor: vault-restore-slow, states: {39h: OK, 41h: ALERT, 44h: OK}}

  - name: KMS refuses for ten minutes
    lasts: 40m
    series:
      - {metric: vault.kms.probe.ok, tags: *all, type: gauge, interval: 30s, values: 1x19 0x20 1x40}
      - {metric: vault.vault.seal.unreachable_time, tags: *all, type: gauge, values: 0x9 600x11 0x20}
    expect:
      - monitor: vault-kms
        states: {9m: OK, 11m..19m: ALERT, 24m: OK}
        notifications:
          - {at: 10m..11m, state: ALERT, contains: kms-key-unusable.md, handles: "@pagerduty-vault"}
          - {at: 19m..22m, state: OK}
      - {monitor: vault-seal-unreachable, states: {9m: OK, 16m: ALERT, 30m: OK}}

  - name: a certificate is renewed at last
    lasts: 6h
    series:
      - {metric: tls.days_left, tags: [env:prod, service:vault, "pod_name:vault-2"], type: gauge, values: 25x60 20x60 14x120 89x120}
      - {metric: vault.certificate.stale, tags: *all, type: gauge, values: 0x59 1x60 0x240}
    expect:
      - {monitor: vault-certificate, group: "pod_name:vault-2", states: {59m: OK, 90m: WARN, 200m: ALERT, 300m: OK}}
      - {monitor: vault-certificate-stale, states: {59m: OK, 90m: ALERT, 200m: OK}}
