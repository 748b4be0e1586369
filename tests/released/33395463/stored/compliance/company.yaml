version: sightline/compliance/v1
system: Example Shop
keys:
- public: compliance.key.pub
  private: compliance.key
development:
  source: development/source
  github:
    repository: example/shop
    security_checks:
    - CodeQL
    environments:
    - production
    alerts:
    - dependabot
    - code-scanning
    - secret-scanning
    responses: development/github.json
  releases:
    policy: development/signing.yaml
    files:
    - development/release/*.whl
    archive:
    - development/archive/*
    rebuild: development/rebuild
  dependencies:
    sboms:
    - development/sbom.json
    shipped:
    - development/source/requirements.txt
    licences:
    - MIT
    - Apache-2.0
    pypi: development/pypi
  vulnerabilities:
    scans:
      pkg:pypi/shop: development/scans/*.json
    vex:
    - development/vex.json
  tests:
    reports:
    - development/junit.xml
    coverage:
    - development/coverage.xml
    security:
    - tests.security.*
    abuse:
    - tests.abuse.*
    fuzz:
    - tests.fuzz.*
    regression:
    - tests.regression.*
    stress:
    - tests.stress.*
    requirements:
      Sessions expire:
      - '*.test_session_expires'
    threats:
      A customer reads another's order:
      - '*.test_foreign_order'
  analysis:
    static:
    - development/static.sarif
    dynamic:
    - development/dynamic.sarif
    targets:
    - shop.test
  scorecard:
    results: development/scorecard.json
operations:
  services:
    billing:
      owner: Team Checkout
      critical: true
    payments:
      owner: Team Checkout
      critical: true
    storefront:
      owner: Team Checkout
      critical: false
    catalog:
      owner: Team Checkout
      critical: false
    cart:
      owner: Team Checkout
      critical: false
    orders:
      owner: Team Checkout
      critical: false
    fulfilment:
      owner: Team Checkout
      critical: false
    postgres:
      owner: Team Checkout
      critical: false
    redis:
      owner: Team Checkout
      critical: false
  clusters:
    billing:
      manifests:
      - operations/kubernetes
  eks: operations/eks/rendered
  access_review: operations/access-review.yaml
  vault:
    spec: operations/vault/spec.yaml
    manifests:
    - operations/vault/servers.yaml
    address: http://127.0.0.1:34725/0
    token_file: operations/vault/token
    public_keys:
    - operations/vault/signer.key.pub
    snapshots:
    - operations/vault/snapshot.log
    drills:
    - operations/vault/drills
  slos:
  - operations/slos
  runbooks:
  - operations/runbooks
  datadog:
    address: http://127.0.0.1:34725/0
    env: prod
    documents:
      shop:
      - operations/monitors
    audit_logs:
      vault: sum:vault.audit.events{env:prod}.as_count()
    clocks: true
    gates: true
    detector: true
  cloud:
    findings:
    - operations/prowler.json
    accounts:
    - '111111111111'
  console: http://127.0.0.1:34725/0
