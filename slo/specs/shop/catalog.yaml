version: sightline/v1
service: catalog
labels:
  team: web
vars:
  runbooks: https://git.example.com/sightline/blob/main/docs/runbooks/shop
  max_silence: 1m # for a visit a second; a shop with quiet hours needs more
slos:
  - name: availability
    description: Customers' requests for products that were answered.
    objective: 99.5
    runbook: ${runbooks}/errors.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {}
    suppress: [{code: SLO048, reason: nobody is on call for the sample shop}]
    expect_traffic:
      within: ${max_silence}
      name: CatalogNoTraffic
      runbook: ${runbooks}/no-traffic.md
    alerting:
      name: CatalogErrors
      combine: true
      impact: Some customers cannot see products.
    tests:
      - name: every request fails for ten minutes
        traffic: 2000/m
        errors: 100%x10m 0x3h
        expect: {page: "5m..5m, resets 4m..5m"}
      - name: a fifth of the requests fails
        traffic: 2000/m
        errors: 20%x30m 0x3h
        expect: {page: "22m..22m, resets 3m..4m"}
      - name: six in a hundred fail for hours
        traffic: 2000/m
        errors: 6%x4h 0x3h
        expect: {page: "180m..181m, resets 14m..16m"}
      - name: one in forty fails for most of a day
        traffic: 2000/m
        errors: 2.5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: an outage of four minutes does not alert
        traffic: 2000/m
        errors: 100%x4m 0x2h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the medium alert
        on: datadog
        traffic: 2000/m
        errors: 3%x8h 0x1h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the slow alert
        on: datadog
        traffic: 2000/m
        errors: 1.5%x26h 0x1h
        expect: {page: none, ticket: none}
      - name: the service is dead for ten minutes
        traffic: 30/mx5m 0x10m 30/mx5m
        errors: 0%
        expect: {page: "1m..2m, resets 1m..1m"}

  - name: latency
    description: Customers' requests for products that were answered within 300 ms.
    objective: 95
    runbook: ${runbooks}/slow.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {measure: latency, within: 300ms}
    suppress: [{code: SLO048, reason: nobody is on call for the sample shop}]
    alerting:
      name: CatalogSlow
      combine: true
      impact: Customers wait for products.
    tests:
      - name: every request is slow for an hour
        traffic: 2000/m
        errors: 100%x1h 0x3h
        expect: {page: "43m..44m, resets 2m..2m"}
      - name: requests are slow again after a pause
        traffic: 2000/m
        errors: 100%x40m 0x6m 100%x10m 0x3h
        expect: {page: 49m..50m}
      - name: six of ten requests are slow for hours
        traffic: 2000/m
        errors: 60%x4h 0x3h
        expect: {page: "180m..181m, resets 14m..16m"}
      - name: every fourth request is slow for most of a day
        traffic: 2000/m
        errors: 25%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: slow responses for 42 minutes do not alert
        traffic: 2000/m
        errors: 100%x42m 0x2h
        expect: {page: none, ticket: none}

  # Every visit begins with a list, but lists are only a third of the requests: the SLO above would take five hours to page.
  - name: list-latency
    description: Customers' lists and searches of products that were answered within 300 ms.
    objective: 95
    runbook: ${runbooks}/slow.md
    sli:
      http: {measure: latency, within: 300ms, route: /products}
    suppress: [{code: SLO048, reason: nobody is on call for the sample shop}]
    alerting:
      name: ProductListSlow
      combine: true
      impact: Customers wait for lists and searches of products.
    tests:
      - name: every request is slow for an hour
        traffic: 700/m
        errors: 100%x1h 0x3h
        expect: {page: "43m..44m, resets 2m..2m"}
      - name: requests are slow again after a pause
        traffic: 700/m
        errors: 100%x40m 0x6m 100%x10m 0x3h
        expect: {page: 49m..50m}
      - name: six of ten requests are slow for hours
        traffic: 700/m
        errors: 60%x4h 0x3h
        expect: {page: "180m..181m, resets 14m..16m"}
      - name: every fourth request is slow for most of a day
        traffic: 700/m
        errors: 25%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: slow responses for 42 minutes do not alert
        traffic: 700/m
        errors: 100%x42m 0x2h
        expect: {page: none, ticket: none}
