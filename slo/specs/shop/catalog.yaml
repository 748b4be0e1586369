version: sightline/v1
service: catalog
labels:
  team: web
vars:
  runbooks: https://git.example.com/sightline/blob/main/docs/runbooks/shop
  max_silence: 1m # for a visit a second; a shop with quiet hours needs more
# These open tickets. What customers feel of them pages in storefront.yaml.
slos:
  - name: availability
    description: Customers' requests for products that were answered.
    objective: 99.5
    runbook: ${runbooks}/errors.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {}
    expect_traffic:
      within: ${max_silence}
      name: CatalogNoTraffic
      runbook: ${runbooks}/no-traffic.md
    alerting:
      name: CatalogErrors
      page_alert: {disable: true}
    tests:
      - name: one in forty requests fail for most of a day
        traffic: 2000/m
        errors: 2.5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: an outage of twenty minutes does not open a ticket
        traffic: 2000/m
        errors: 100%x20m 0x4h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the alert
        on: datadog
        traffic: 2000/m
        errors: 1.5%x26h 0x1h
        expect: {page: none, ticket: none}
      - name: the service is dead for ten minutes
        traffic: 30/mx5m 0x10m 30/mx5m
        errors: 0%
        expect: {ticket: "1m..2m, resets 1m..1m"}

  - name: latency
    description: Customers' requests for products that were answered within 300 ms.
    objective: 95
    runbook: ${runbooks}/slow.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {measure: latency, within: 300ms}
    alerting:
      name: CatalogSlow
      page_alert: {disable: true}
    tests:
      - name: every fourth request is slow for most of a day
        traffic: 2000/m
        errors: 25%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: slow responses for three hours do not open a ticket
        traffic: 2000/m
        errors: 100%x3h 0x4h
        expect: {page: none, ticket: none}

  # Every visit begins with a list, but lists are less than half of the requests.
  - name: list-latency
    description: Customers' lists and searches of products that were answered within 300 ms.
    objective: 95
    runbook: ${runbooks}/slow.md
    sli:
      http: {measure: latency, within: 300ms, route: /products}
    alerting:
      name: ProductListSlow
      page_alert: {disable: true}
    tests:
      - name: every fourth request is slow for most of a day
        traffic: 700/m
        errors: 25%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: slow responses for three hours do not open a ticket
        traffic: 700/m
        errors: 100%x3h 0x4h
        expect: {page: none, ticket: none}
