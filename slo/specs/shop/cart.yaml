version: sightline/v1
service: cart
labels:
  team: web
vars:
  runbooks: https://git.example.com/sightline/blob/main/docs/runbooks/shop
  max_silence: 1m # for a visit a second; a shop with quiet hours needs more
slos:
  # Failed requests page in storefront.yaml.
  - name: availability
    description: Customers' requests for their carts that were answered.
    objective: 99.5
    runbook: ${runbooks}/errors.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {}
    expect_traffic:
      within: ${max_silence}
      name: CartNoTraffic
      runbook: ${runbooks}/no-traffic.md
    alerting:
      name: CartErrors
      page_alert: {disable: true}
    tests:
      - name: one in forty requests fail for most of a day
        traffic: 800/m
        errors: 2.5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: an outage of twenty minutes does not open a ticket
        traffic: 800/m
        errors: 100%x20m 0x4h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the alert
        on: datadog
        traffic: 800/m
        errors: 1.5%x26h 0x1h
        expect: {page: none, ticket: none}
      - name: the service is dead for ten minutes
        traffic: 30/mx5m 0x10m 30/mx5m
        errors: 0%
        expect: {ticket: "1m..2m, resets 1m..1m"}

  - name: latency
    description: Customers' requests for their carts that were answered within 300 ms.
    objective: 95
    runbook: ${runbooks}/slow.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {measure: latency, within: 300ms}
    alerting:
      name: CartSlow
      page_alert: {disable: true}
    tests:
      - name: every fourth request is slow for most of a day
        traffic: 800/m
        errors: 25%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: slow responses for three hours do not open a ticket
        traffic: 800/m
        errors: 100%x3h 0x4h
        expect: {page: none, ticket: none}

  # Adding a product asks the catalog, for whose slowness BrowsingSlow pages. So this pages only for a longer wait.
  - name: change-latency
    description: Customers' changes of their carts that were answered within a second.
    objective: 95
    runbook: ${runbooks}/slow.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {measure: latency, within: 1s, method: POST}
    suppress: [{code: SLO048, reason: nobody is on call for the sample shop}]
    alerting:
      name: CartChangesSlow
      combine: true
      impact: Customers wait for their carts.
    tests:
      - name: every request is slow for an hour
        traffic: 800/m
        errors: 100%x1h 0x3h
        expect: {page: "43m..44m, resets 2m..2m"}
      - name: requests are slow again after a pause
        traffic: 800/m
        errors: 100%x40m 0x6m 100%x10m 0x3h
        expect: {page: 49m..50m}
      - name: six of ten requests are slow for hours
        traffic: 800/m
        errors: 60%x4h 0x3h
        expect: {page: "180m..181m, resets 14m..16m"}
      - name: every fourth request is slow for most of a day
        traffic: 800/m
        errors: 25%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: slow responses for 42 minutes do not alert
        traffic: 800/m
        errors: 100%x42m 0x2h
        expect: {page: none, ticket: none}
