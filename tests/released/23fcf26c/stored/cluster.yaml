version: sightline/vault-cluster/v1
name: vault
region: eu-central-1
zones:
- eu-central-1a
- eu-central-1b
- eu-central-1c
software:
  version: 2.2.2
  image: docker.io/hashicorp/vault
  digest: sha256:4f3d4c5e6a7b8c9d0e1f2a3b4c5d6e7f8091a2b3c4d5e6f708192a3b4c5d6e7f
  product: vault
helper:
  image: registry.example/sightline-vault-helper
  digest: sha256:5a4d4c5e6a7b8c9d0e1f2a3b4c5d6e7f8091a2b3c4d5e6f708192a3b4c5d6e80
storage:
  class_name: gp3-encrypted
  data_gib: 20
  audit_gib: 20
  encrypted: true
seal:
  key: sightline-vault-hub-seal
  deletion_window_days: 30
  retired_key: ''
  probe_every_s: 30
certificates:
  issuer: platform-ca
  issuer_kind: ClusterIssuer
  duration: 2160h
  renew_before: 720h
  min_tls: tls13
  names: []
network:
  kms_cidrs:
  - 10.0.255.16/28
  s3_cidrs:
  - 10.0.255.32/28
  dns_namespace: kube-system
  dns_labels:
    k8s-app: kube-dns
  pod_identity: 169.254.170.23/32
  injector: true
  datadog_namespace: datadog
  datadog_labels:
    agent.datadoghq.com/component: agent
clusters:
- name: hub
  api: https://kubernetes.default.svc
  api_cidrs:
  - 172.20.0.1/32
  - 10.0.254.0/28
  issuer: https://oidc.eks.eu-central-1.amazonaws.com/id/HUB
  audience: vault
  pod_cidrs: []
  local: true
  ca: ''
- name: nonprod
  api: https://nonprod.eks.sightline.example
  api_cidrs:
  - 10.1.254.0/28
  issuer: https://oidc.eks.eu-central-1.amazonaws.com/id/NONPROD
  audience: vault
  pod_cidrs:
  - 10.1.0.0/17
  local: false
  ca: |
    -----BEGIN CERTIFICATE-----
    MIIBjDCCATOgAwIBAgIUPBgkKJevXkx90lHgqRSN10qxUQEwCgYIKoZIzj0EAwIw
    IzEhMB8GA1UEAwwYc2lnaHRsaW5lIHRlc3QgYXV0aG9yaXR5MB4XDTI2MTEyNTA5
    MzgyOVoXDTI2MTEyNjA5NDMyOVowIzEhMB8GA1UEAwwYc2lnaHRsaW5lIHRlc3Qg
    YXV0aG9yaXR5MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEYdXbFZFdmLYWabjV
    iZj0NfKTZW+rftq1KJeNNH7B0vtnlEmt0MS/r67yOmEwYkCrvGoUq5FUtHAXtWC7
    Ttmh0KNFMEMwHQYDVR0OBBYEFFDuMOU2w4agk5mVGxDQkweRug7dMBIGA1UdEwEB
    /wQIMAYBAf8CAQAwDgYDVR0PAQH/BAQDAgGGMAoGCCqGSM49BAMCA0cAMEQCIC0g
    +cYG41atWZENzEEOyl5FweMvY3f/5UUkqjvnFTdqAiBhMV0id0akoXQO+v3olexj
    5QQ6JQMG8phOAONIqt6clg==
    -----END CERTIFICATE-----
- name: prod
  api: https://prod.eks.sightline.example
  api_cidrs:
  - 10.2.254.0/28
  issuer: https://oidc.eks.eu-central-1.amazonaws.com/id/PROD
  audience: vault
  pod_cidrs:
  - 10.2.0.0/17
  local: false
  ca: |
    -----BEGIN CERTIFICATE-----
    MIIBjDCCATOgAwIBAgIUPBgkKJevXkx90lHgqRSN10qxUQEwCgYIKoZIzj0EAwIw
    IzEhMB8GA1UEAwwYc2lnaHRsaW5lIHRlc3QgYXV0aG9yaXR5MB4XDTI2MTEyNTA5
    MzgyOVoXDTI2MTEyNjA5NDMyOVowIzEhMB8GA1UEAwwYc2lnaHRsaW5lIHRlc3Qg
    YXV0aG9yaXR5MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEYdXbFZFdmLYWabjV
    iZj0NfKTZW+rftq1KJeNNH7B0vtnlEmt0MS/r67yOmEwYkCrvGoUq5FUtHAXtWC7
    Ttmh0KNFMEMwHQYDVR0OBBYEFFDuMOU2w4agk5mVGxDQkweRug7dMBIGA1UdEwEB
    /wQIMAYBAf8CAQAwDgYDVR0PAQH/BAQDAgGGMAoGCCqGSM49BAMCA0cAMEQCIC0g
    +cYG41atWZENzEEOyl5FweMvY3f/5UUkqjvnFTdqAiBhMV0id0akoXQO+v3olexj
    5QQ6JQMG8phOAONIqt6clg==
    -----END CERTIFICATE-----
audit:
- name: file
  kind: file
  path: /vault/audit/audit.log
  address: ''
- name: stdout
  kind: stdout
  path: ''
  address: ''
snapshots:
  bucket: sightline-vault-hub-snapshots
  schedule: '*/15 * * * *'
  prefix: raft/
  keep_days: 35
  lock_days: 30
  replica_region: eu-west-1
  drill_schedule: 20 4 * * *
  recovery_point_minutes: 15
  recovery_time_s: 120
  canary: secret/data/sightline/canary
operators:
- name: ada
  pgp_key: |
    -----BEGIN PGP PUBLIC KEY BLOCK-----
    Comment: C4EB B58F FBAD E9C7 B113  6F93 8BAF 11AF 9843 C091
    Comment: ada <ada@sightline.example>

    xjMEawathRYJKwYBBAHaRw8BAQdAXsuCvn8TUIXs9hA5ujVy6ZRTv1KGApI8nN6C
    9uon3fDCwBEEHxYKAIMFgmsGrYUFiQWfpgADCwkHCRCLrxGvmEPAkUcUAAAAAAAe
    ACBzYWx0QG5vdGF0aW9ucy5zZXF1b2lhLXBncC5vcmfh1nQ96ikiiyNZfy4IQMpq
    5LQtJ5Gqr7ESNQmxOE9aIgMVCggCmwECHgkWIQTE67WP+63px7ETb5OLrxGvmEPA
    kQAAVosBAJ3BCycC8WGIk/fHL5gfO8/9eOP2VDDjYfgg9zObji1fAQDFVNSDv1Wi
    /U8Ak9FZLAds16wul4+h2DHUwYvKXXszC80bYWRhIDxhZGFAc2lnaHRsaW5lLmV4
    YW1wbGU+wsAUBBMWCgCGBYJrBq2FBYkFn6YAAwsJBwkQi68Rr5hDwJFHFAAAAAAA
    HgAgc2FsdEBub3RhdGlvbnMuc2VxdW9pYS1wZ3Aub3Jnr9sh2TCKF+NfhbZpHAG6
    lfgTHIbDNp2nqY0NhbJMHM0DFQoIApkBApsBAh4JFiEExOu1j/ut6cexE2+Ti68R
    r5hDwJEAAFD8AQCrXAlfNCCtLBTMKqA3qLBExjKdTngEh+6v/kPSEbQMFAD+KWdH
    R/dbUpaGO13G28FnyjNYRkvvuVwuqfZ/B28s/wTOMwRrBq2FFgkrBgEEAdpHDwEB
    B0BbOIHjLnCwyBA7noXqIzbkl01KsgLdUCprw+eTbrHCT8LAxQQYFgoBNwWCawat
    hQWJBZ+mAAkQi68Rr5hDwJFHFAAAAAAAHgAgc2FsdEBub3RhdGlvbnMuc2VxdW9p
    YS1wZ3Aub3JnQDoohfLwP3yQJuJp9dp6L04K91UT9+KXIZwfGgxvpp4CmwK+oAQZ
    FgoAbwWCawathQkQYmqKUbbwIBZHFAAAAAAAHgAgc2FsdEBub3RhdGlvbnMuc2Vx
    dW9pYS1wZ3Aub3JnRTfRyUuhUiv9kabeLlNvuD6Cda6ifnadewCRAMzmM7oWIQR6
    gE40QsA2VtKGUQ9iaopRtvAgFgAAX/UBAP4grNvzqqIQiX1iHEUjO0YrVsp4cP+M
    DuazW0NUWAL3AQDd8xE5ApUyEms1VhS3O/Oq/YZ9BVfpzwl4YEejTkkxCxYhBMTr
    tY/7renHsRNvk4uvEa+YQ8CRAAApKQEAysvLYantjnjD3U60eL+ZKAFAUfr0+Egd
    PtHs8cR30soA/AnI6p2oncw6uJ+RmFPpnGZFrXUsWGzQhKjp1Y1UkIIAzjgEawat
    hRIKKwYBBAGXVQEFAQEHQMP74s+QEByCwd6NQAQ3sBNFvmAMN7o8Ch99OBvMW+E4
    AwEIB8LABgQYFgoAeAWCawathQWJBZ+mAAkQi68Rr5hDwJFHFAAAAAAAHgAgc2Fs
    dEBub3RhdGlvbnMuc2VxdW9pYS1wZ3Aub3JnDgE0n+oz1i3eLBMGlJK6HcuCJ7nd
    4vyCNwDlom/9tCMCmwwWIQTE67WP+63px7ETb5OLrxGvmEPAkQAAGGUA/2UuBoh7
    rGbg+Dvisfc6A4d0Itgn8iEOPeWz4DVE3xosAQDTA5bIRJm5ccAcWirEy2wBy6Ko
    k8jnhNbdsi/7gjFdAg==
    =Lol8
    -----END PGP PUBLIC KEY BLOCK-----
- name: grace
  pgp_key: |
    -----BEGIN PGP PUBLIC KEY BLOCK-----
    Comment: 695F 02A4 9C79 7E4C AA60  9A8E 3454 F8DC 9674 F6E9
    Comment: grace <grace@sightline.example>

    xjMEawathRYJKwYBBAHaRw8BAQdAgnjFbEcaRNuTPZ5SXlkGKo0MpWSB69oKmqo9
    Y6zwyCPCwBEEHxYKAIMFgmsGrYUFiQWfpgADCwkHCRA0VPjclnT26UcUAAAAAAAe
    ACBzYWx0QG5vdGF0aW9ucy5zZXF1b2lhLXBncC5vcmfyBoPf3BruVrBtuPvAvcgo
    SK8F76F8iP7Iwb468d0v5wMVCggCmwECHgkWIQRpXwKknHl+TKpgmo40VPjclnT2
    6QAAMq0BAMcLsKxXuHixanQ7V/dYtZC6zr1kQZ749CQ+FyqTXUcPAQDVWO+cojPo
    wdEXp5dS3FKeulR+VV2orz086ZHmB1K4As0fZ3JhY2UgPGdyYWNlQHNpZ2h0bGlu
    ZS5leGFtcGxlPsLAFAQTFgoAhgWCawathQWJBZ+mAAMLCQcJEDRU+NyWdPbpRxQA
    AAAAAB4AIHNhbHRAbm90YXRpb25zLnNlcXVvaWEtcGdwLm9yZ5CanQ2ADXmOZHVJ
    wkQlz13g0N73lMfjzjsq3Vn+c448AxUKCAKZAQKbAQIeCRYhBGlfAqSceX5MqmCa
    jjRU+NyWdPbpAACqKgD/eqvoU804esymKOfvLZeQGyE/+j2koFSVZxyfOYiUkf4B
    AL2yqHyJZcMUJgC7hw/ToO351baXpUQvJ+Ht4x8rsl4DzjMEawathRYJKwYBBAHa
    Rw8BAQdAnpVa+96nV7kY14PUgQAmJJ91JYrP0pYm9B+ZaFIZID3CwMUEGBYKATcF
    gmsGrYUFiQWfpgAJEDRU+NyWdPbpRxQAAAAAAB4AIHNhbHRAbm90YXRpb25zLnNl
    cXVvaWEtcGdwLm9yZ3eBfaZBU0YuIKx8pLp9wBhGCftMklbeRVKxFXAmZiCTApsC
    vqAEGRYKAG8FgmsGrYUJEJ002C+7IHztRxQAAAAAAB4AIHNhbHRAbm90YXRpb25z
    LnNlcXVvaWEtcGdwLm9yZzCkhuc3ijHT08GQeUZnZXqukQU3ttBCk8xpEZCIa36Z
    FiEEDCl0EC/6J+e6kNlpnTTYL7sgfO0AAN89AQDCxTigUF1XWbRrhk102/YnD0Dh
    4z4sEgbz/tj2QhyTWgEAwYqHmGWb+nqGS0Cj+e0ZYWqr51S4ACEhFnQrnrwvUAMW
    IQRpXwKknHl+TKpgmo40VPjclnT26QAAOe0A/jwHdFINCgF8OmQL6WrDg9yctRuU
    WFCjlKroqZ0F9sDwAQDLiK/hymeur8QGW7ggGXpkbIUuIQHtBPD+EZPgyViHAs44
    BGsGrYUSCisGAQQBl1UBBQEBB0DFtzLzZmHuH2mwtkFmI6rc12PE2VP8HOS3xPOg
    uEFbGwMBCAfCwAYEGBYKAHgFgmsGrYUFiQWfpgAJEDRU+NyWdPbpRxQAAAAAAB4A
    IHNhbHRAbm90YXRpb25zLnNlcXVvaWEtcGdwLm9yZxiGyM7HfPQeijo0d2gX8uk8
    ENG/awAn4TOQf07Z5eDbApsMFiEEaV8CpJx5fkyqYJqONFT43JZ09ukAABXpAP9G
    Sypc5vx0aAmV/K828yKspuTIkYLksvWIsYCuNPqi9gEA3ZsOII3nssudLt2FC1/6
    ZqaZA9js4EXeo08SyNWVzgE=
    =qQil
    -----END PGP PUBLIC KEY BLOCK-----
- name: edsger
  pgp_key: |
    -----BEGIN PGP PUBLIC KEY BLOCK-----
    Comment: BF96 B8EB BC75 1FA6 6513  BD8B 4F25 1F42 8721 7ADC
    Comment: edsger <edsger@sightline.example>

    xjMEawathRYJKwYBBAHaRw8BAQdAX8pzApFPqMEwH5NeJ3dXDgVW7VxcoKURwUEC
    g8qJpf/CwBEEHxYKAIMFgmsGrYUFiQWfpgADCwkHCRBPJR9ChyF63EcUAAAAAAAe
    ACBzYWx0QG5vdGF0aW9ucy5zZXF1b2lhLXBncC5vcmcBCkGH0uFBc+Yh6BvRacZ0
    ZN5TkqHasLBFkYVSkKuL7AMVCggCmwECHgkWIQS/lrjrvHUfpmUTvYtPJR9ChyF6
    3AAAyTwA/joPjJuwkgNN/CAp9+yoJpnSaugYvdWSQm4fwC4FYas4AP41rNV7Rn10
    nWLEwiap8E2uxM2SB8lfAky6OtfNPZJrA80hZWRzZ2VyIDxlZHNnZXJAc2lnaHRs
    aW5lLmV4YW1wbGU+wsAUBBMWCgCGBYJrBq2FBYkFn6YAAwsJBwkQTyUfQochetxH
    FAAAAAAAHgAgc2FsdEBub3RhdGlvbnMuc2VxdW9pYS1wZ3Aub3JnX+7+aYNwIeQC
    H3LgNwqC5R0toWCqBKA2LSiRUuJSo2QDFQoIApkBApsBAh4JFiEEv5a467x1H6Zl
    E72LTyUfQochetwAAP/PAQDtQ1zQUCXP4ub0C6Yk79xRACNIrkBSBKQZ3unjJg1P
    EQEAtLjedDiw7nZC9vFtbCxlFimZbNJOqhoKOZcjgNTuyQLOMwRrBq2FFgkrBgEE
    AdpHDwEBB0DT44CEO8MJp7AxLkos+vHZDdLke5CAGeHLv4kYMoWtE8LAxQQYFgoB
    NwWCawathQWJBZ+mAAkQTyUfQochetxHFAAAAAAAHgAgc2FsdEBub3RhdGlvbnMu
    c2VxdW9pYS1wZ3Aub3JnnBOlK/PXbkRZcNKqgc19EQlUbEG7GpgV6itk1+13Bb8C
    mwK+oAQZFgoAbwWCawathQkQdjjQbdPgnApHFAAAAAAAHgAgc2FsdEBub3RhdGlv
    bnMuc2VxdW9pYS1wZ3Aub3Jn+K3rkKZf+VIl+wdpA+ehyJCVh7f0ZU1x+6F3HipZ
    VE8WIQR/yTNoANLMenFuIot2ONBt0+CcCgAA4FwA/2vm0gdENo/jFvHuW81xbBYl
    Q6jjwWYKGy4HrELtnrU0AQC5oC7nDZXjwBwnNl16ig2AMf6bYbk5Pm5E+DeQ43pR
    ARYhBL+WuOu8dR+mZRO9i08lH0KHIXrcAAD7uQEAyn1IfxbfeDqy1d86wyZJYJqI
    cWZYs9SgadygMMvAwvABAJkDKjJMI5WuwqnuGNBgA4AzoqWSX0GP+uwn1YqjHbsL
    zjgEawathRIKKwYBBAGXVQEFAQEHQKVqNv2a3h1okT30Wvk7wua5dRX7NTBVgYX8
    P6busn9mAwEIB8LABgQYFgoAeAWCawathQWJBZ+mAAkQTyUfQochetxHFAAAAAAA
    HgAgc2FsdEBub3RhdGlvbnMuc2VxdW9pYS1wZ3Aub3JnsXaNNBe1LrNodKnfk+y8
    mzY40IUI75k6lonWjd4Pv1QCmwwWIQS/lrjrvHUfpmUTvYtPJR9ChyF63AAA/QAB
    ANTiVzElCs6bZa/hCBNDK7ZunPe+QkHX65uhA2eTbEeRAP0bKno0IAOKt7c+uOlO
    IHrvfJt3B6YC8CU3Fg2P7dJmCw==
    =xquK
    -----END PGP PUBLIC KEY BLOCK-----
namespace: vault
env: prod
team: platform
nodes: 5
recovery_threshold: 2
ui: false
administrators:
  groups:
  - platform-admins
  users: []
  ttl: 1h
unauthenticated_generate_root: false
load_balancer:
  names:
  - vault.sightline.example
  cidrs:
  - 10.0.253.0/24
  client_cidrs: []
  class_name: service.k8s.aws/nlb
  annotations: {}
resources:
  cpu_millis: 1000
  memory_mib: 2048
autopilot:
  cleanup_dead_servers: true
  dead_server_last_contact_threshold: 24h
  last_contact_threshold: 10s
  max_trailing_logs: 1000
  min_quorum: 3
  server_stabilization_time: 10s
alerts:
  page:
  - '@pagerduty-vault'
  ticket:
  - '@slack-vault'
  runbooks: https://runbooks.example/vault
  denied_in_5m: 100
  leases: 100000
  leases_in_4h: 20000
  tokens_in_4h: 20000
  commit_ms: 500
  audit_used_percent: 70
  latency_ms: 500
clients:
- name: argocd
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-repo-server
  why: reads the deploy keys
- name: cert-manager
  namespace: cert-manager
  labels:
    app.kubernetes.io/name: cert-manager
  why: requests the certificates of the services
- name: external-secrets
  namespace: external-secrets
  labels:
    app.kubernetes.io/name: external-secrets
  why: copies secrets into namespaces that ask for them
policies:
- name: payments
  paths:
    secret/data/payments/*:
    - read
    transit/encrypt/orders:
    - update
    transit/decrypt/orders:
    - update
- name: orders
  paths:
    secret/data/orders/*:
    - read
    transit/encrypt/orders:
    - update
- name: certificates
  paths:
    pki/sign/services:
    - create
    - update
- name: metrics
  paths:
    sys/metrics:
    - read
- name: snapshot
  paths:
    sys/storage/raft/snapshot:
    - read
    sys/storage/raft/autopilot/state:
    - read
    secret/data/sightline/canary:
    - create
    - update
- name: admin
  paths:
    '*':
    - create
    - read
    - update
    - patch
    - delete
    - list
    - sudo
    sys/leases/lookup:
    - list
    - update
    - sudo
mounts:
- path: secret
  type: kv
  description: secrets of the services
  default_lease_ttl: ''
  max_lease_ttl: ''
  options:
    version: '2'
  config: {}
- path: transit
  type: transit
  description: keys that never leave
  default_lease_ttl: ''
  max_lease_ttl: ''
  options: {}
  config: {}
- path: pki
  type: pki
  description: certificates of the services
  default_lease_ttl: ''
  max_lease_ttl: 8760h
  options: {}
  config:
    urls:
      issuing_certificates:
      - https://vault.vault.svc:8200/v1/pki/ca
      crl_distribution_points:
      - https://vault.vault.svc:8200/v1/pki/crl
roles:
- name: payments
  cluster: prod
  service_accounts:
  - payments
  namespaces:
  - shop
  policies:
  - payments
  ttl: 15m
  max_ttl: 1h
  audience: ''
- name: orders
  cluster: prod
  service_accounts:
  - orders
  namespaces:
  - shop
  policies:
  - orders
  ttl: 15m
  max_ttl: 1h
  audience: ''
- name: payments
  cluster: nonprod
  service_accounts:
  - payments
  namespaces:
  - shop
  policies:
  - payments
  ttl: 15m
  max_ttl: 1h
  audience: ''
- name: cert-manager
  cluster: hub
  service_accounts:
  - cert-manager-vault
  namespaces:
  - cert-manager
  policies:
  - certificates
  ttl: 15m
  max_ttl: 1h
  audience: ''
- name: datadog
  cluster: hub
  service_accounts:
  - datadog-agent
  namespaces:
  - datadog
  policies:
  - metrics
  ttl: 15m
  max_ttl: 1h
  audience: ''
- name: snapshot
  cluster: hub
  service_accounts:
  - vault-snapshot
  namespaces:
  - vault
  policies:
  - snapshot
  ttl: 10m
  max_ttl: 10m
  audience: ''
- name: admin
  cluster: hub
  service_accounts:
  - vault-admin
  namespaces:
  - vault
  policies:
  - admin
  ttl: 1h
  max_ttl: 1h
  audience: ''
quotas:
- name: everything
  rate: 2000
  path: ''
transit:
- name: orders
  mount: transit
  type: aes256-gcm96
  auto_rotate_period: 720h
pki_roles:
- name: services
  mount: pki
  allowed_domains:
  - svc.cluster.local
  allow_subdomains: true
  max_ttl: 72h
  key_type: ec
  key_bits: 256
