version: sightline/v1
service: orders
labels:
  team: checkout
vars:
  runbooks: https://git.example.com/sightline/blob/main/docs/runbooks/shop
  max_silence: 1m # for a visit a second; a shop with quiet hours needs more
slos:
  # Failed checkouts page as BuyingErrors.
  - name: checkout-availability
    description: Customers' checkouts that were answered; a declined card is an answer.
    objective: 99.5
    runbook: ${runbooks}/checkout.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {method: POST}
    expect_traffic:
      within: ${max_silence}
      name: OrdersNoTraffic
      runbook: ${runbooks}/no-traffic.md
    alerting:
      name: CheckoutErrors
      page_alert: {disable: true}
    tests:
      - name: one in forty requests fail for most of a day
        traffic: 200/m
        errors: 2.5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: an outage of twenty minutes does not open a ticket
        traffic: 200/m
        errors: 100%x20m 0x4h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the alert
        on: datadog
        traffic: 200/m
        errors: 1.5%x26h 0x1h
        expect: {page: none, ticket: none}
      - name: the service is dead for ten minutes
        traffic: 30/mx5m 0x10m 30/mx5m
        errors: 0%
        expect: {ticket: "1m..2m, resets 1m..1m"}

  - name: checkout-latency
    description: Customers' checkouts that were answered within 300 ms.
    objective: 95
    runbook: ${runbooks}/slow.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {measure: latency, within: 300ms, method: POST}
    suppress: [{code: SLO048, reason: nobody is on call for the sample shop}]
    alerting:
      # 20 is the fastest that 95 % can burn, so that 14.4 needs three checkouts of four to be slow.
      name: CheckoutSlow
      combine: true
      impact: Customers wait at the checkout.
    tests:
      - name: every checkout is slow for an hour
        traffic: 200/m
        errors: 100%x1h 0x3h
        expect: {page: "43m..44m, resets 2m..2m"}
      - name: checkouts are slow again after a pause
        traffic: 200/m
        errors: 100%x40m 0x6m 100%x10m 0x3h
        expect: {page: 49m..50m}
      - name: six of ten checkouts are slow for hours
        traffic: 200/m
        errors: 60%x4h 0x3h
        expect: {page: "180m..181m, resets 14m..16m"}
      - name: every fourth checkout is slow for most of a day
        traffic: 200/m
        errors: 25%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: slow responses for 42 minutes do not alert
        traffic: 200/m
        errors: 100%x42m 0x2h
        expect: {page: none, ticket: none}

  # Who reads an order has bought already: what breaks here waits for the morning.
  - name: availability
    description: Customers' requests for orders, checkouts among them, that were answered.
    objective: 99.5
    runbook: ${runbooks}/errors.md
    sli:
      http: {}
    alerting:
      name: OrdersErrors
      page_alert: {disable: true}
    tests:
      - name: one in forty requests fail for most of a day
        traffic: 600/m
        errors: 2.5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: an outage of twenty minutes does not open a ticket
        traffic: 600/m
        errors: 100%x20m 0x4h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the alert
        on: datadog
        traffic: 600/m
        errors: 1.5%x26h 0x1h
        expect: {page: none, ticket: none}

  - name: latency
    description: Customers' requests for orders, checkouts among them, that were answered within 300 ms.
    objective: 95
    runbook: ${runbooks}/slow.md
    sli:
      http: {measure: latency, within: 300ms}
    alerting:
      name: OrdersSlow
      page_alert: {disable: true}
    tests:
      - name: every fourth request is slow for most of a day
        traffic: 600/m
        errors: 25%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: slow responses for three hours do not open a ticket
        traffic: 600/m
        errors: 100%x3h 0x4h
        expect: {page: none, ticket: none}
