version: sightline/v1
service: fulfilment
labels:
  team: warehouse
vars:
  runbooks: https://git.example.com/sightline/blob/main/docs/runbooks/shop
slos:
  # The total is counted by orders: fulfilment cannot count what never reaches it.
  - name: fulfilment-time
    description: Customers' orders that were shipped within a minute of their acceptance.
    objective: 99
    runbook: ${runbooks}/shipping.md
    kpis: [{metric: shop.orders.fulfilled}]
    sli:
      kpi:
        good: {metric: shop.orders.fulfilment.duration, within: 1m}
        total: {metric: shop.orders.placed, where: {service: orders, outcome: accepted}}
    # Shipments are reported up to ten seconds after their orders. In a new shop, those under way would page.
    guard: {min_failures: 40}
    suppress:
      - {code: SLO022, reason: Datadog needs composite monitors for the guard}
      - {code: SLO047, reason: two services count the same orders}
      - {code: SLO048, reason: nobody is on call for the sample shop}
    alerting:
      name: OrdersShipLate
      combine: true
      impact: Customers' orders ship late, or not at all.
    tests:
      - name: nothing is shipped for a quarter of an hour
        traffic: 200/m
        errors: 100%x15m 0x3h
        expect: {page: "9m..9m, resets 4m..5m"}
      - name: orders under way in a new shop do not alert
        traffic: 0x1h 100/m
        errors: 0x1h 39x1m 0x1h
        expect: {page: none, ticket: none}
      - name: forty lost orders in a new shop alert
        on: datadog
        traffic: 0x1h 100/m
        errors: 0x1h 40x1m 0x1h
        expect: {page: 1m, ticket: 10m}
      - name: four in ten orders are lost
        traffic: 200/m
        errors: 40%x30m 0x3h
        expect: {page: "22m..22m, resets 3m..4m"}
      - name: twelve in a hundred ship late for hours
        traffic: 200/m
        errors: 12%x4h 0x3h
        expect: {page: "180m..181m, resets 14m..16m"}
      - name: one in twenty orders ship late for most of a day
        traffic: 200/m
        errors: 5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: late orders for eight minutes do not alert
        traffic: 200/m
        errors: 100%x8m 0x2h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the medium alert
        on: datadog
        traffic: 200/m
        errors: 6%x8h 0x1h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the slow alert
        on: datadog
        traffic: 200/m
        errors: 3%x26h 0x1h
        expect: {page: none, ticket: none}

  # Nobody waits at the screen for these answers: they are for the morning.
  - name: availability
    description: Customers' questions about a shipment that were answered.
    objective: 99.5
    runbook: ${runbooks}/errors.md
    sli:
      http: {}
    alerting:
      name: FulfilmentErrors
      page_alert: {disable: true}
    tests:
      - name: one in forty questions fail for most of a day
        traffic: 400/m
        errors: 2.5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: an outage of twenty minutes does not open a ticket
        traffic: 400/m
        errors: 100%x20m 0x4h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the alert
        on: datadog
        traffic: 400/m
        errors: 1.5%x26h 0x1h
        expect: {page: none, ticket: none}

  - name: latency
    description: Customers' questions about a shipment that were answered within 300 ms.
    objective: 95
    runbook: ${runbooks}/slow.md
    sli:
      http: {measure: latency, within: 300ms}
    alerting:
      name: FulfilmentSlow
      page_alert: {disable: true}
    tests:
      - name: every fourth question is slow for most of a day
        traffic: 400/m
        errors: 25%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: slow responses for three hours do not open a ticket
        traffic: 400/m
        errors: 100%x3h 0x4h
        expect: {page: none, ticket: none}
